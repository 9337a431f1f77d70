package recipes

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

const (
	local = "http://127.0.0.1:8080"
	ready = "usher cluster status | grep -c 'active *ready'" // prints how many nodes are
)

// TestSystemd installs a cluster as deploy/README.md says, and takes it through an upgrade, a lost disk and a restore.
func TestSystemd(t *testing.T) {
	net := newNetwork(t)
	nodes := []*machine{net.boot("n1"), net.boot("n2"), net.boot("n3")}
	first := nodes[0]
	first.run(recipe(t, clusterPage, "Peer certificates", 1)[0])
	install := recipe(t, deployPage, "systemd", 5)
	for i, m := range nodes {
		id := fmt.Sprint("n", i+1)
		for j, peer := range nodes {
			m.resolve(peer.address, fmt.Sprintf("n%d.example", j+1))
		}
		first.copyTo(m, fmt.Sprintf("-C certs ca.pem %[1]s.pem %[1]s-key.pem", id))
		m.write("usher.service", file("deploy/usher.service"))
		m.run(install[0] + with(t, install[1], "n1", id))
		m.write("/etc/usher.env", strings.Replace(install[2], "n1", id, 4))
		m.run(install[3])
	}
	first.await(ready, "3")
	first.openSale("usher")
	first.run(hold(local, "before-the-backup"))
	first.run("curl -sf n2.example:9091/readyz")

	nodes[1].run("systemctl kill --signal KILL usher")
	nodes[1].await("systemctl show --property NRestarts usher; curl -sf 127.0.0.1:9090/readyz", "NRestarts=1")

	upgrade := recipe(t, upgradePage, "Upgrade a cluster", 3)
	first.await(ready, "3")
	first.run(upgrade[0])
	for _, m := range nodes {
		m.run("cp /usr/local/bin/usher .\n" + upgrade[1])
	}
	first.await(upgrade[2])
	first.await(hold(local, "after-the-backup"))

	nodes[2].run(recipe(t, clusterPage, "Replace a lost disk", 1)[0], "n3.2")
	nodes[2].await("curl -s "+local+"/v1/events/"+event, `"held":2`)

	restore := recipe(t, backupPage, "Restore a backup into a cluster", 3)
	for _, m := range nodes {
		m.run(restore[0])
	}
	first.run("mv before-upgrade.backup usher.backup\n" + restore[1])
	for _, m := range nodes {
		m.start(restore[2]) // each waits for the others
	}
	first.await(ready, "3")
	nodes[1].await("curl -s "+local+"/v1/events/"+event, `"held":1`)

	first.run(install[4])
	nodes[1].await("curl -s "+local+"/v1/feed", "unauthenticated")
}

// Without a user of its own and without settings, the unit runs a single node that keeps its data. It may open port 443.
func TestSystemdStandalone(t *testing.T) {
	m := newNetwork(t).boot("shop")
	m.write("/etc/systemd/system/usher.service", file("deploy/usher.service"))
	m.await("systemctl start usher; curl -sf 127.0.0.1:9090/readyz")
	m.openSale("usher")
	m.run(hold(local, "ann"))

	// The sandbox of the unit must not hide the clock's state. This machine's clock need not be synchronized.
	if f := m.examine("usher", "clock"); f.State == "unknown" {
		t.Errorf("%+v", f)
	}

	m.write("/etc/usher.env", "USHER_LISTEN=127.0.0.1:443\n")
	m.run(regexp.MustCompile("`(sysctl .*?)`").FindStringSubmatch(file(serverPage))[1] + "; systemctl restart usher")
	m.await("curl -s http://127.0.0.1:443/v1/events/"+event, `"held":1`)
}
