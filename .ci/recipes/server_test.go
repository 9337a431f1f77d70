package recipes

import (
	"fmt"
	"net"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/proptest/product/guides"
)

func TestSingleNode(t *testing.T) {
	m := newNetwork(t).boot("shop")
	stop := m.serve(recipe(t, serverPage, "Run a server", 1)[0])
	m.openSale("usher")
	m.run("! "+recipe(t, serverPage, "Check the configuration", 1)[0], "No payment method is named", "The audit log records no backup")
	stop()

	steps := recipe(t, serverPage, "Use a configuration file", 3)
	m.write("/etc/usher/usher.yaml", steps[0])
	m.run(steps[1], "# Data\ndata: /var/lib/usher/data # /etc/usher/usher.yaml:1\n", "log-level: debug # --log-level\n")
	stop = m.serve(steps[2])
	m.run("curl -si "+local+"/v1/events -H 'Origin: https://www.shop.example'", "Access-Control-Allow-Origin: https://www.shop.example", event)
	stop()

	serve, call := firstLine(recipe(t, serverPage, "API-only listener", 1)[0])
	stop = m.serve(serve)
	m.run(call, `"status":"held"`)
	stop()

	m.makeCertificate()
	m.serve(recipe(t, serverPage, "With your own certificate", 2)[0])
	m.run("curl -sS https://"+domain+"/v1/events", "unauthenticated")
}

// TestCluster starts a cluster by hand, loses two nodes permanently, and recovers from the third.
func TestCluster(t *testing.T) {
	net := newNetwork(t)
	nodes := []*machine{net.boot("n1"), net.boot("n2"), net.boot("n3")}
	first := nodes[0]
	first.run(recipe(t, clusterPage, "Peer certificates", 1)[0])
	steps := recipe(t, clusterPage, "Start a cluster", 2)
	var stops []func()
	for i, m := range nodes {
		id := fmt.Sprint("n", i+1)
		first.copyTo(m, fmt.Sprintf("-C certs ca.pem %[1]s.pem %[1]s-key.pem", id))
		_, stop := m.start(with(t, steps[0], "--raft-listen 10.0.0.1", "--raft-listen "+m.address, "10.0.0.", net.prefix, "n1", id))
		stops = append(stops, stop)
	}
	first.await(ready, "3")
	first.run(steps[1])
	first.openSale("USHER_KEY_FILE=ops.key usher")
	first.run(hold(withKey+local, "ann"))
	for _, stop := range stops {
		stop()
	}

	first.await(with(t, recipe(t, clusterPage, "Recover from one node", 1)[0], "OLD", "/var/lib/usher/data", "NEW", "recovered"))
	first.serve("usher serve --data recovered")
	first.run("curl -s "+withKey+local+"/v1/events/"+event, `"held":1`)
}

// serveStripe starts a stand-in for Stripe, on the test's own address in the network.
func (n *network) serveStripe(start func(*httptest.Server)) *httptest.Server {
	s := httptest.NewUnstartedServer(fakestripe.New(fakestripe.Config{}))
	s.Listener = must(net.Listen("tcp", n.visitor()+":0"))
	start(s)
	n.t.Cleanup(s.Close)
	return s
}

// TestGoLive takes the ten steps, with a stand-in for Stripe and a certificate from a file. .ci/acme tests --acme-domain.
func TestGoLive(t *testing.T) {
	net := newNetwork(t)
	m := net.boot("shop")
	m.env = append(m.env, "USHER_STRIPE_URL="+net.serveStripe((*httptest.Server).Start).URL)
	m.makeCertificate()
	m.run("echo sk_test_yours >stripe.key; chmod 600 stripe.key; cp " + repository + "/transport/charts/sample/metalist.csv .; mkdir /backups")
	steps := recipe(t, securityPage, "Go live in ten steps", 9)

	stop := m.serve(steps[0])
	m.run(steps[1], "this is the server's first key")
	fields := map[string]string{}
	for line := range strings.Lines(m.run(steps[2])) {
		name, value, _ := strings.Cut(line, " ")
		fields[name] = strings.TrimSpace(value)
	}
	m.env = append(m.env, "SECRET="+fields["secret"], "KEY_ID="+fields["key_id"], "SIGNING_KEY="+fields["signing_key"])
	m.run(steps[3])
	stop()
	m.serve(with(t, steps[4], "--acme-domain "+domain, "--tls-cert fullchain.pem --tls-key privkey.pem"))
	m.run(steps[5], `"status":401`, `"role":"shop"`, `"venues":["metalist"]`)

	// Many shops number their buyers.
	shopPage := guides.Blocks(file("docs/guides/shop.md"))
	snippet := func(language string) string {
		for _, b := range shopPage {
			if b.Heading == "Sign tokens in other languages" && b.Language == language {
				return with(t, b.Text, "playhouse", "metalist")
			}
		}
		t.Fatalf("no token is signed in %s", language)
		return ""
	}
	m.write("sign.js", fmt.Sprintf("const jwt = require(%q), buyer = { id: 4711 };\n%sconsole.log(token);", filepath.Join(*tools, "clients/node_modules/jsonwebtoken"), steps[6]))
	m.write("sign.py", "import jwt, os, time\nkey = {'key_id': os.environ['KEY_ID'], 'signing_key': os.environ['SIGNING_KEY']}\n"+snippet("python")+"print(token)")
	m.write("sign.php", "<?php $key = ['key_id' => getenv('KEY_ID'), 'signing_key' => getenv('SIGNING_KEY')];\n"+snippet("php")+"echo $token;")
	for sign, holder := range map[string]string{"node sign.js": "4711", "/usr/bin/python3 sign.py": "ada", "php sign.php": "ada"} {
		m.run(`curl -sS https://`+domain+`/v1/reservations -H "Authorization: Bearer $(`+sign+`)" -d '{"event_id":"metalist:2030-05-01:19:30","best":{"quantity":1}}'`,
			`"status":"held"`, `"holder_id":"`+holder+`"`)
	}

	m.run(steps[7] + steps[7] + "usher restore --verify --file /backups/$(ls /backups | head -n 1)")
	m.run("! "+steps[8], "The Stripe key is a test key", "The last backup was made")

	m.env = append(m.env, "USHER_SERVER=https://"+domain, "USHER_SERVER_CA=ca/ca.pem")
	for _, b := range guides.Blocks(file("docs/guides/door.md")) {
		if b.Language == "console" { // proptest/product/guides runs the others
			scan := strings.TrimSpace(with(t, commands(b), "EVENT_ID", "metalist:2030-05-01:19:30"))
			m.run(scan+" <<<no-ticket || true", "NO  this ticket")
		}
	}
	m.run(with(t, recipe(t, securityPage, "Keys", 1)[0], "KEY_ID", "$KEY_ID"))
	m.run(steps[5], "is revoked")
	m.run(recipe(t, securityPage, "Audit log", 1)[0], "DELETE /v1/keys/"+fields["key_id"], `"items":[{`)
}

func TestCron(t *testing.T) {
	m := newNetwork(t).boot("shop")
	m.serve("usher serve --data /var/lib/usher")
	steps := recipe(t, backupPage, "Backup files", 2)
	m.run("rm -rf /etc/cron* /var/spool/cron; mkdir -p /var/spool/cron/crontabs; echo 'auth required pam_permit.so' >/etc/pam.d/cron; " + steps[0])
	m.write("/etc/cron.d/usher", with(t, steps[1], "0 * * * *", "@reboot"))
	m.start("cron -f")
	m.await("usher restore --verify --file /backups/usher-[0-2][0-9]")
}

// TestPrometheus has Prometheus scrape a node and evaluate the alerts. .ci/alerts_test.yaml tests when they fire.
func TestPrometheus(t *testing.T) {
	m := newNetwork(t).boot("shop")
	m.resolve(m.address, "n1.example n2.example n3.example")
	stop := m.serve("usher serve --data /var/lib/usher --monitor-listen :9091 --admin-listen off")
	m.write("alerts.yaml", file("deploy/alerts.yaml"))
	m.write("prometheus.yml", with(t, recipe(t, "docs/operations/monitoring.md", "Alerts", 1)[0], "15s", "1s"))
	m.start("prometheus --config.file prometheus.yml --storage.tsdb.path tsdb --web.listen-address 127.0.0.1:9099")
	const api = "curl -sf 127.0.0.1:9099/api/v1/"
	m.await(api+"query?query=usher_ready", `"job":"usher"`, `,"1"]`)
	m.await(api+`rules | grep -Eo '"(health|state)":"[a-z]+"' | sort -u | paste -sd' ' | sed 's/.*/<&>/'`, `<"health":"ok" "state":"inactive">`)
	stop()
	m.await(api+"alerts", "UsherNodeMissing")
}

// TestMailSetup starts a node whose mail server is down. Package mailer tests the delivery.
func TestMailSetup(t *testing.T) {
	m := newNetwork(t).boot("shop")
	m.resolve(m.address, "smtp.example.com tickets.example.com")
	m.write("mail.password", "secret\n")
	m.serve(recipe(t, "docs/operations/mail.md", "Set it up", 1)[0])
	m.run("! usher doctor", "Mail cannot be sent now", m.address+":465", "Links in mail lead to https://tickets.example.com")
}

func TestOrganizers(t *testing.T) {
	const page = "docs/operations/organizers.md"
	m := newNetwork(t).boot("shop")
	m.serve("usher serve --data /var/lib/usher")
	m.run("usher key create --name ops --role admin --out ops.key; usher key create --name shop --role shop --venue arena --out shop.key")
	m.write("logo.png", file("docs/yunist.png"))
	m.run(recipe(t, page, "Venue profiles", 1)[0], "City Arena", "1 Park Road", "Leeds")
	m.run(recipe(t, page, "Quotas", 1)[0], "25000000")
}
