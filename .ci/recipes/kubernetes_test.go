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
	m.start("kube-controller-manager --kubeconfig $KUBECONFIG --leader-elect=false --secure-port 0 --controllers statefulset,deployment,replicaset,horizontalpodautoscaling,pvc-protection,disruption" + gates)
}

// TestKubernetes installs the manifests, and takes the cluster through a failed and a good upgrade, a lost disk and a restore.
// Then it adds gateways.
func TestKubernetes(t *testing.T) {
	m := newNetwork(t).boot("cluster")
	m.installImage()
	m.startControlPlane()
	m.startKubelet()
	m.run("cp -r " + repository + "/deploy .; podman tag usher:local usher:next")
	setImage := func(image string) {
		m.run("sed -i 's|image: .*|image: " + image + "|' deploy/restore.yaml deploy/kubernetes/statefulset.yaml deploy/kubernetes/gateway/deployment.yaml")
	}
	run := func(script string, prints ...string) {
		t.Helper()
		m.run(kubectlShim+script, prints...)
	}
	// sells checks how many seats are held, and holds one more.
	sells := func(held, holder string) {
		t.Helper()
		const server = "$(podman inspect --format '{{.NetworkSettings.Networks.pods.IPAddress}}' usher-2):8080"
		m.await("podman exec usher-1 /"+ready, "3")
		m.await("curl -s "+server+"/v1/events/"+event, `"held":`+held)
		m.await(hold(server, holder))
	}

	setImage("usher:local")
	steps := recipe(t, deployPage, "Kubernetes", 4)
	install, forward, _ := strings.Cut(steps[0], "kubectl port-forward")
	run(install)
	m.start(kubectlShim + "kubectl port-forward" + forward)
	m.await("curl -sf " + local + "/v1/events")
	m.openSale("usher")
	sells("0", "before-the-backup")
	m.await("kubectl get poddisruptionbudget usher --output 'jsonpath={.status.disruptionsAllowed}'", "1")
	run(steps[1] + "kill %1\n" + steps[2] + steps[3])
	m.run("usher feed --key-file ops.key")

	upgrade := recipe(t, upgradePage, "Kubernetes", 3)
	setImage("usher:missing")
	m.run("kubectl apply -f deploy/kubernetes")
	m.await("kubectl get pod usher-2 --output 'jsonpath={.spec.containers[0].image}'", "usher:missing")
	run(upgrade[1])
	m.await(`[ "$(kubectl get statefulset usher --output 'jsonpath={.status.observedGeneration}')" = 3 ]`)
	run(upgrade[2])
	sells("1", "after-the-rollback")

	setImage("usher:next")
	run(upgrade[0])
	m.run("podman ps --format '{{.Image}}' | grep -c usher:next", "3")
	sells("2", "after-the-upgrade")

	run(recipe(t, clusterPage, "Replace a lost disk", 2)[1], "usher-0.2")
	sells("3", "after-the-lost-disk")

	run(recipe(t, backupPage, "Restore a backup into a cluster", 4)[3])
	sells("1", "after-the-restore")

	gateways := recipe(t, deployPage, "Gateways", 2)
	const gatewaysReady = "kubectl get deployment usher-gateway --output 'jsonpath={.status.readyReplicas}'"
	run(gateways[0])
	m.await(gatewaysReady, "2")
	run(with(t, gateways[1], "20", "3"))
	m.await(gatewaysReady, "3")
	m.await(hold("$(podman inspect --latest --format '{{.NetworkSettings.Networks.pods.IPAddress}}'):8080", "through-a-gateway"))
	sells("3", "after-the-gateways")
}
