package recipes

import (
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/usherhq/usher/proptest/product/guides"
)

// release is a cluster with the reader's values.yaml.
type release struct {
	cluster
	values map[string]any
}

// installChart follows the guide's first section, and sells a seat.
func installChart(t *testing.T) release {
	r := release{newCluster(t), map[string]any{}}
	r.write("class.yaml", storageClass)
	r.run("kubectl apply -f class.yaml")
	steps := recipe(t, kubernetesPage, "Install", 4)
	r.add("image: {repository: usher, tag: local}")
	r.add(steps[0])
	r.follow(steps[1], "It rejects all calls until there is a key")
	r.run("curl -s $(podman inspect --format '{{.NetworkSettings.Networks.pods.IPAddress}}' usher-0):8080/v1/events", "unauthenticated")
	r.forward(steps[2])
	r.await(steps[3])
	r.openSale("USHER_KEY_FILE=ops.key usher")
	r.sells("0", "after-the-installation")
	return r
}

const storageClass = `apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: disks, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: example.com/disks
allowVolumeExpansion: true
`

// add merges a block into values.yaml.
func (r release) add(block string) {
	r.t.Helper()
	var more map[string]any
	if err := yaml.Unmarshal([]byte(block), &more); err != nil {
		r.t.Fatal(err)
	}
	merge(r.values, more)
	r.write("values.yaml", string(must(yaml.Marshal(r.values))))
}

func merge(into, from map[string]any) {
	for key, v := range from {
		old, isMap := into[key].(map[string]any)
		if more, ok := v.(map[string]any); ok && isMap {
			merge(old, more)
		} else {
			into[key] = v
		}
	}
}

// apply adds blocks to values.yaml, and upgrades the release as the guide says.
func (r release) apply(blocks ...string) {
	r.t.Helper()
	for _, block := range blocks {
		r.add(block)
	}
	r.follow(recipe(r.t, kubernetesPage, "Settings and HTTPS", 3)[2])
}

const helmUpgrade = "helm upgrade usher deploy/helm/usher -f values.yaml"

// refuses checks that an upgrade with these further values fails for this reason, and leaves no revision.
func (r release) refuses(set, why string) {
	r.t.Helper()
	const revision = "helm get metadata usher | grep REVISION"
	before := r.run(revision)
	if out, err := r.try(helmUpgrade + " --set " + set); err == nil || !strings.Contains(out, why) || r.run(revision) != before {
		r.t.Fatalf("with %s, want %q, got %v: %s", set, why, err, out)
	}
}

// pods changes whenever a node's pod is replaced.
func (r release) pods() string {
	return r.run("kubectl get pods -l app.kubernetes.io/name=usher --output 'jsonpath={..metadata.uid}'")
}

// startStore runs SeaweedFS with the guide's bucket, and writes backup.env. Its endpoint keeps the AWS SDK on this machine.
func (m *machine) startStore() {
	m.t.Helper()
	variables := []string{"AWS_ACCESS_KEY_ID=key", "AWS_SECRET_ACCESS_KEY=secret", "AWS_ENDPOINT_URL=http://" + m.address + ":8333", "AWS_EC2_METADATA_DISABLED=true"}
	m.env = append(m.env, variables...)
	m.write("backup.env", strings.Join(variables, "\n"))
	m.write("store/s3.json", `{"identities":[{"name":"usher","credentials":[{"accessKey":"key","secretKey":"secret"}],"actions":["Admin"]}]}`)
	m.start("cd store; weed server -dir=. -ip=" + m.address + " -master.telemetry=false -master.peers=none -master.volumeSizeLimitMB=256" +
		" -volume.max=64 -volume.port=8081 -s3 -s3.config=s3.json -s3.port.iceberg=0")
	const put = "curl -sS --fail-with-body --aws-sigv4 aws:amz:eu-west-1:s3 --user key:secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -X PUT $AWS_ENDPOINT_URL/usher-dublin"
	m.await(put + " || true; " + put + "/probe -d data") // objects need a volume server too
}

// TestHelm adds all that the chart has to a release, and takes it through a failed and a good upgrade and a restore.
func TestHelm(t *testing.T) {
	r := installChart(t)
	r.startStore()
	r.run("kubectl create -f " + *tools + "/crds; kubectl wait --for=condition=Established crd --all; echo sk_test_yours >stripe.key")
	for _, b := range guides.Blocks(file(backupPage)) {
		if strings.HasPrefix(b.Text, "age-keygen") {
			r.run(b.Text)
		}
	}
	settings, backup := recipe(t, kubernetesPage, "Settings and HTTPS", 3), recipe(t, kubernetesPage, "Back up", 2)
	gateways := recipe(t, kubernetesPage, "Add gateways", 2)
	r.follow(settings[0] + backup[0])
	// No payment is made. If one were, it would stay in the pod.
	r.add("nodes: {extraEnv: [{name: USHER_STRIPE_URL, value: 'http://127.0.0.1:1'}]}")
	r.apply(settings[1], with(t, backup[1], "age1…", strings.TrimSpace(r.run("cat backup.pub"))))
	const doctor = "podman exec usher-0 /usher doctor || true" // the status says whether the node is fit
	r.await(doctor, "can be restored", "The Stripe key is a test key")
	r.sells("1", "after-the-settings")

	pods := r.pods()
	r.follow(gateways[0])
	r.apply(gateways[1], recipe(t, kubernetesPage, "Monitor", 1)[0])
	r.awaitGateways("2")
	r.await(hold(api(gatewayPod), "through-a-gateway"))
	r.run("kubectl get podmonitors,prometheusrules -l release=prometheus --output name | wc -l", "3")
	r.run("kubectl get ingress/usher ingress/usher-gateway configmap/usher-dashboard")
	r.apply("gateways: {autoscaling: {minReplicas: 3}}")
	r.awaitGateways("3")
	if r.pods() != pods {
		t.Error("gateways or monitoring have restarted nodes")
	}

	r.refuses("image.tag=next", "--set gateways.image=usher:local")
	r.run(helmUpgrade + " --set image.tag=missing,gateways.image=usher:local")
	r.await(brokenImage)
	rollback := recipe(t, kubernetesPage, "Roll back a failed update", 2)
	r.follow(rollback[0])
	r.awaitController()
	r.follow(rollback[1])
	r.sells("3", "after-the-rollback")

	upgrade := recipe(t, kubernetesPage, "Upgrade", 2)
	r.add("{image: {tag: next}, nodes: {partition: 1}}")
	r.follow(upgrade[0])
	r.awaitImages("4", "2")
	r.add("nodes: {partition: 0}")
	r.follow(upgrade[0])
	r.awaitImages("3", "3")
	r.follow(upgrade[1])
	r.awaitImages("0", "6")
	r.sells("4", "after-the-upgrade")
	r.await(doctor, "is 0.0 s behind")

	restore := recipe(t, kubernetesPage, "Restore a backup", 4)
	r.refuses("restore.enabled=true", "a restore needs new volumes")
	r.follow(restore[0])
	r.keepsVolumes(with(t, restore[1], "values.yaml", "missing.yaml"))
	r.follow(restore[1])
	r.add(restore[2])
	begin, rest, _ := strings.Cut(restore[3], "&&\n")
	r.follow(begin, "attach -i usher-restore < backup.key")
	r.refuses("restore.enabled=false", "has not succeeded")
	r.follow(rest)
	r.sells("5", "after-the-restore")
	r.await(doctor, "can be restored")
	r.await(with(t, restore[0], "sale-1", "sale-2"))
	r.await(hold(api(gatewayPod), "through-a-gateway-again"))
}

// TestHelmNodes changes the nodes and volumes of a release, installs a second one beside it, and installs the first again.
func TestHelmNodes(t *testing.T) {
	r := installChart(t)
	r.refuses("fullnameOverride=other", "would replace the cluster with an empty one")
	r.refuses("nodes.storage.size=100Gi", "nodes.storage cannot change")
	r.refuses("nodes.storage.className=disks", "nodes.storage cannot change")
	r.refuses("nodes.replicas=5", "has no usher-3.pem")

	grow, shrink := recipe(t, kubernetesPage, "Add nodes", 2), recipe(t, kubernetesPage, "Remove nodes", 2)
	r.follow(grow[0])
	r.refuses("nodes.replicas=5,nodes.voters=5", "was fixed at 3")
	r.apply(grow[1])
	r.await("podman exec usher-4 /"+ready, "5")
	r.await(hold(api("usher-4"), "on-a-new-node"))
	r.refuses("nodes.replicas=3", "usher-3 is still a member")
	r.follow(shrink[0])
	r.apply("nodes: {replicas: 3}")
	r.follow(shrink[1])
	r.sells("2", "after-the-removal")

	pods := r.pods()
	for i := range 3 { // as a provisioner would
		r.run(fmt.Sprintf(`kubectl patch pvc data-usher-%d --subresource status --patch '{"status":{"phase":"Bound"}}'`, i))
	}
	r.follow(recipe(t, kubernetesPage, "Grow the volumes", 1)[0])
	r.apply("nodes: {storage: {size: 100Gi}}")
	if r.pods() != pods {
		t.Error("growing the volumes has restarted nodes")
	}

	r.follow(recipe(t, kubernetesPage, "Renew the certificates", 1)[0])
	r.follow(recipe(t, kubernetesPage, "Replace a lost disk", 1)[0], "usher-0.2")
	r.sells("3", "after-the-lost-disk")

	r.installSecondRelease()

	r.apply("nodes: {stopped: true}")
	r.refuses("nodes.replicas=1", "usher-1 is still a member")
	r.run("helm uninstall usher")
	r.add("nodes: {stopped: false}")
	_, install, _ := strings.Cut(recipe(t, kubernetesPage, "Install", 4)[1], "--from-file=certs\n")
	r.follow(install)
	r.sells("4", "after-the-second-installation")
}

// installSecondRelease follows the chart's notes for a release of one node, and then for HTTPS between it and a gateway.
func (r release) installSecondRelease() {
	r.t.Helper()
	followNotes := func(flags string) {
		r.t.Helper()
		script := "mkdir -p arena; cd arena\n"
		for line := range strings.Lines(r.run("helm upgrade --install arena deploy/helm/usher --set image.repository=usher,image.tag=local,nodes.replicas=1" + flags)) {
			if command, ok := strings.CutPrefix(line, "  "); ok {
				script += strings.Replace(command, " -n default", "", 1)
			}
		}
		r.follow(script, "arena-usher-0")
	}
	followNotes("")
	r.await("kubectl get poddisruptionbudgets --output 'jsonpath=<{..expectedPods}>'", "<1 3>")

	r.run(`cd arena; usher cert ca --dir https; usher cert node tls --dir https --host arena-usher-0.arena-usher-peers
kubectl create secret generic arena-https --from-file=tls.crt=https/tls.pem --from-file=tls.key=https/tls-key.pem --from-file=ca.crt=https/ca.pem`)
	followNotes(",nodes.tls.existingSecret=arena-https,gateways.enabled=true,gateways.autoscaling.enabled=false,gateways.replicas=1")
	r.await("cd arena; curl -sS --fail-with-body "+api(gatewayPod)+"/v1/keys", `"gateways"`)
}
