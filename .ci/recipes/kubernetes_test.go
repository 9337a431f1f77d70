package recipes

import (
	"strings"
	"testing"
)

// startControlPlane runs Kubernetes without nodes. Its namespace admits only pods that meet the restricted security standard.
func (m *machine) startControlPlane() {
	m.t.Helper()
	// With this gate, which 1.35 turns on, a pod that is not ready blocks the rollback too.
	const gates = " --feature-gates MaxUnavailableStatefulSet=true"
	m.env = append(m.env, "KUBECONFIG=/run/k8s/config")
	m.run(`mkdir /run/k8s; cd /run/k8s; openssl genrsa -out accounts.key 2048; echo test,admin,1,system:masters >tokens
kubectl config set-cluster test --server https://` + m.address + `:6443 --certificate-authority /run/k8s/apiserver.crt
kubectl config set-credentials admin --token test; kubectl config set-context test --cluster test --user admin; kubectl config use-context test`)
	m.start("etcd --data-dir /run/k8s/etcd --log-level error")
	m.start("cd /run/k8s; kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir . --advertise-address " + m.address +
		" --token-auth-file tokens --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/24 --disable-admission-plugins ServiceAccount" +
		" --service-account-issuer test --service-account-key-file accounts.key --service-account-signing-key-file accounts.key" + gates)
	m.await("kubectl get --raw /readyz; kubectl label namespace default pod-security.kubernetes.io/enforce=restricted")
	m.start("kube-controller-manager --kubeconfig $KUBECONFIG --leader-elect=false --secure-port 0 --controllers statefulset,deployment,replicaset,horizontalpodautoscaling,pvc-protection,disruption,garbagecollector" + gates)
}

// cluster is a machine with Kubernetes, the images usher:local and usher:next, and a copy of deploy/.
type cluster struct{ *machine }

func newCluster(t *testing.T) cluster {
	m := newNetwork(t).boot("cluster")
	m.installImage()
	m.startControlPlane()
	m.startKubelet()
	m.run("cp -r " + repository + "/deploy .; podman tag usher:local usher:next")
	return cluster{m}
}

// follow runs commands of the guide.
func (c cluster) follow(script string, prints ...string) {
	c.t.Helper()
	c.run(kubectlShim+script, prints...)
}

// keepsVolumes pastes a block whose first command fails into a shell that goes on after errors, as a reader's does.
func (c cluster) keepsVolumes(script string) {
	c.t.Helper()
	const volumes = "kubectl get pvc --output 'jsonpath={..metadata.uid} {..metadata.deletionTimestamp}'"
	before := c.run(volumes)
	if out, err := c.try(kubectlShim + "set +e\n" + script); err == nil || c.run(volumes) != before {
		c.t.Fatalf("%s\nwent on after a failure:\n%s", script, out)
	}
}

// forward follows a block whose last command forwards the API's port.
func (c cluster) forward(script string) {
	c.t.Helper()
	before, forward, _ := strings.Cut(script, "kubectl port-forward")
	c.follow(before)
	c.start(kubectlShim + "kubectl port-forward" + forward)
	c.await("curl -s " + local + "/v1/events")
}

// api returns the API's address in a pod, and the header with the key ops, for curl.
func api(pod string) string {
	return withKey + `$(podman inspect --format '{{.NetworkSettings.Networks.pods.IPAddress}}' ` + pod + "):8080"
}

// sells checks that three nodes are ready and how many seats are held, and holds one more.
func (c cluster) sells(held, holder string) {
	c.t.Helper()
	c.await("podman exec usher-1 /"+ready, "3")
	c.await("curl -s "+api("usher-2")+"/v1/events/"+event, `"held":`+held)
	c.await(hold(api("usher-2"), holder))
}

func (c cluster) awaitGateways(n string) {
	c.t.Helper()
	c.await("kubectl get deployment usher-gateway --output 'jsonpath=<{.status.replicas} {.status.readyReplicas}>'", "<"+n+" "+n+">")
}

// awaitImages waits until so many containers run usher:local and usher:next.
func (c cluster) awaitImages(local, next string) {
	c.t.Helper()
	c.await(`podman ps --format '{{.Image}}' >images; echo "<$(grep -c usher:local images) $(grep -c usher:next images)>"`, "<"+local+" "+next+">")
}

// awaitController waits until the controller has seen the last change of the StatefulSet, as a reader's typing would.
func (c cluster) awaitController() {
	c.t.Helper()
	c.await(`set -- $(kubectl get statefulset usher --output 'jsonpath={.metadata.generation} {.status.observedGeneration}'); [ "$1" = "$2" ]`)
}

const (
	gatewayPod  = `"$(podman ps --format '{{.Names}}' | grep -m1 usher-gateway)"`
	brokenImage = "kubectl get pod usher-2 --output 'jsonpath={.spec.containers[0].image}' | grep usher:missing"
)

// TestKubernetes installs the plain manifests, and takes the cluster through a failed and a good upgrade and a restore. Then it
// adds gateways, and hands everything over to Helm, which changes the image.
func TestKubernetes(t *testing.T) {
	c := newCluster(t)
	setImage := func(image string) {
		c.run("sed -i 's|image: .*|image: " + image + "|' manifests/{restore,kubernetes/statefulset,kubernetes/gateway/deployment}.yaml")
	}
	install, plain := recipe(t, kubernetesPage, "Install", 4), recipe(t, kubernetesPage, "Plain manifests", 3)

	c.follow(plain[0])
	setImage("usher:local")
	certificates, _, _ := strings.Cut(install[1], "helm install")
	c.follow(certificates + plain[1])
	c.forward(install[2])
	c.run("curl -s "+local+"/v1/bookings", "unauthenticated")
	c.openSale("USHER_KEY_FILE=ops.key usher")
	c.sells("0", "before-the-backup")
	c.await("kubectl get poddisruptionbudget usher --output 'jsonpath={.status.disruptionsAllowed}'", "1")
	c.follow(recipe(t, kubernetesPage, "Take a backup file", 1)[0])

	setImage("usher:missing")
	c.run("kubectl apply -f manifests/kubernetes")
	c.await(brokenImage)
	c.follow(recipe(t, kubernetesPage, "Upgrade the manifests", 1)[0])
	c.awaitController()
	c.follow(recipe(t, kubernetesPage, "Roll back a failed update", 2)[1])
	c.sells("1", "after-the-rollback")

	setImage("usher:next")
	c.run(`sed -i '/^  updateStrategy:/a\    rollingUpdate: {partition: 1}' manifests/kubernetes/statefulset.yaml`)
	c.follow(plain[1])
	c.awaitImages("1", "2")
	c.run("sed -i 's/partition: 1/partition: 0/' manifests/kubernetes/statefulset.yaml")
	c.follow(plain[1])
	c.awaitImages("0", "3")
	c.sells("2", "after-the-upgrade")

	restore := recipe(t, kubernetesPage, "Restore without Helm", 2)
	c.follow(restore[0])
	c.keepsVolumes(with(t, restore[1], "statefulset/usher", "statefulset/missing"))
	c.follow(restore[1])
	c.sells("1", "after-the-restore")

	c.follow(recipe(t, kubernetesPage, "Add gateways", 2)[0] + with(t, plain[2], "20", "3"))
	c.awaitGateways("3")
	c.await(hold(api(gatewayPod), "through-a-gateway"))
	c.sells("3", "after-the-gateways")

	c.write("values.yaml", "image: {repository: usher, tag: next}\ngateways: {enabled: true}\n")
	c.follow(recipe(t, kubernetesPage, "Move to the chart", 1)[0])
	c.sells("4", "after-the-move")
	c.run("curl -s $(podman inspect --format '{{.NetworkSettings.Networks.pods.IPAddress}}' usher-0):8080/v1/feed", "unauthenticated")

	// The move has left the image as kubectl set it.
	c.run("sed -i s/next/local/ values.yaml")
	c.follow(strings.Join(recipe(t, kubernetesPage, "Upgrade", 2), ""))
	c.await("podman ps --format '{{.Image}}' >images; ! grep usher:next images") // the autoscaler decides how many there are
	c.sells("5", "after-the-upgrade-by-helm")
}
