package recipes

import (
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"testing"
)

// containersConf does without what a machine lacks: cgroup controllers, D-Bus, and the right to raise limits.
const containersConf = `[containers]
cgroups = "disabled"
pids_limit = 0
default_ulimits = ["nofile=8192:8192", "nproc=8192:8192"]
log_driver = "k8s-file"
[network]
network_backend = "netavark"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "crun"
`

// baseImage stands in for the Go image, which would have to be downloaded. Builds mount the machine's programs into it. Its
// root certificates are the machine's, and that of the tests' servers.
const baseImage = `mkdir -p base/etc/ssl/certs base/usr base/tmp
ln -s usr/bin usr/lib usr/lib64 base
cat /etc/ssl/certs/ca-certificates.crt httptest.pem >base/etc/ssl/certs/ca-certificates.crt
tar -cC base . | podman import --quiet -c 'ENV PATH=%s/bin:/usr/bin' -c 'ENV GOMODCACHE=%s' -c 'ENV GOCACHE=%s' -c 'ENV GOPROXY=off' - golang:1.27
`

// image is the saved image usher:local. The first test that needs it builds it.
var image struct {
	sync.Once
	archive string
}

// installImage sets up Podman, with the image that deploy/Containerfile builds.
func (m *machine) installImage() {
	m.t.Helper()
	m.write("/etc/containers/containers.conf", containersConf)
	image.Do(func() {
		s := httptest.NewTLSServer(nil)
		s.Close()
		m.write("httptest.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})))
		dirs := goDirs()
		m.run(fmt.Sprintf(baseImage, dirs[0], dirs[1], dirs[2]))
		build := "podman build --pull-never --isolation chroot -v /usr:/usr:ro"
		for _, dir := range dirs {
			build += " -v " + dir + ":" + dir
		}
		m.run("cd " + repository + "\n" + with(m.t, commented(m.t, "deploy/Containerfile", 3)[0], "podman build", build))
		image.archive = m.run("podman save usher:local 2>/dev/null")
	})
	if image.archive == "" {
		m.t.Fatal("another test has failed to build the image")
	}
	m.write("image.tar", image.archive)
	m.run("podman load --quiet <image.tar")
}

// commented returns the n commands in the comment at the top of a file.
func commented(t *testing.T, path string, n int) (commands []string) {
	t.Helper()
	for _, m := range regexp.MustCompile(`(?m)^#   (\S.*)$`).FindAllStringSubmatch(file(path), -1) {
		commands = append(commands, m[1])
	}
	if len(commands) != n {
		t.Fatalf("%s shows %d commands, but this test runs %d", path, len(commands), n)
	}
	return commands
}

// withKey comes before the address in a command of curl, and sends the key ops.
const withKey = `-H "Authorization: Bearer $(grep -o 'usk_[^"]*' ops.key)" `

// sell holds a seat and books it.
func (m *machine) sell(server, holder string) {
	m.t.Helper()
	held := decode[struct {
		ID string `json:"hold_id"`
	}](m.t, m.run(hold(server, holder)))
	m.run(`curl -sS `+server+`/v1/bookings -d '{"hold_id":"`+held.ID+`","payment":{"method":"cash"}}'`, `"status":"booked"`)
}

func (m *machine) refusesStrangers(server string) {
	m.t.Helper()
	m.await("curl -s -o /dev/null -w '%{http_code}' "+server+"/v1/feed", "401")
}

func TestImage(t *testing.T) {
	net := newNetwork(t)
	m := net.boot("shop")
	m.installImage()
	steps := commented(t, "deploy/Containerfile", 3)
	m.serve(steps[1])
	m.refusesStrangers(local)
	m.run(steps[2] + "; usher event list")
	m.openSale("USHER_KEY_FILE=ops.key usher")
	m.run("usher event create --chart-id hall --venue-id hall --event-date 2030-05-02 --timezone Europe/Berlin --key-file ops.key")
	m.sell(withKey+local, "ann")
	m.refusesStrangers(local)
	m.run("podman rm --force --ignore usher")

	stripe := strings.Replace(net.serveStripe((*httptest.Server).StartTLS).URL, net.visitor(), "stripe.example.com", 1)
	m.write("stripe.key", "sk_test_yours")
	paying := func(flags string) {
		m.serve("podman run --rm --read-only --network host --name usher --add-host stripe.example.com:" + net.visitor() + " -v ./stripe.key:/stripe.key " + flags +
			" usher:local serve --data /data --payments stripe --stripe-key-file /stripe.key --stripe-url " + stripe)
	}
	paying("")
	m.run("usher chart import hall.csv --chart-id hall; usher event create --chart-id hall --venue-id hall --event-date 2030-05-01 --price standard=10.00EUR")
	held := decode[struct {
		ID string `json:"hold_id"`
	}](t, m.run(hold(local, "ann")))
	m.await(`curl -sS `+local+`/v1/bookings -d '{"hold_id":"`+held.ID+`","payment":{"method":"stripe","payment_method":"pm_card_visa"}}'`, `"status":"booked"`)
	if f := m.examine("usher", "root_certificates"); f.State != "done" {
		t.Errorf("%+v", f)
	}

	m.run("podman rm --force usher; mkdir empty")
	paying("-v ./empty:/etc/ssl/certs")
	if f := m.examine("usher", "root_certificates"); f.State != "open" || !f.Required {
		t.Errorf("without root certificates: %+v", f)
	}
}

// TestCompose runs Docker Compose against Podman's Docker API.
func TestCompose(t *testing.T) {
	m := newNetwork(t).boot("laptop")
	m.installImage()
	m.env = append(m.env, "DOCKER_HOST=unix:///run/podman.sock")
	m.start("podman system service --time 0 $DOCKER_HOST")
	m.write("deploy/compose.yaml", with(t, file("deploy/compose.yaml"), "nofile: 131072", "nofile: 8192\n    nproc: 8192"))
	steps := commented(t, "deploy/compose.yaml", 3)
	m.await("docker-compose ls")
	m.start(with(t, steps[0], "docker compose", "docker-compose", "--build", "--no-build --pull never"))

	m.await("curl -sf 127.0.0.1:9091/readyz 127.0.0.1:9092/readyz 127.0.0.1:9093/readyz --fail-early")
	m.refusesStrangers("127.0.0.1:8081")
	m.run("curl -s 127.0.0.1:9092/backup", "unauthenticated")
	m.run(with(t, steps[1], "docker compose", "docker-compose"))
	m.openSale("USHER_SERVER=http://127.0.0.1:8081 USHER_KEY_FILE=ops.key usher")
	m.sell(withKey+"http://127.0.0.1:8081", "eve")
	m.await("curl -sf 127.0.0.1:9191/readyz 127.0.0.1:9192/readyz --fail-early")
	m.refusesStrangers("127.0.0.1:8091")

	m.run(with(t, steps[2], "docker compose", "docker-compose"))
	m.await(hold(withKey+"http://127.0.0.1:8082", "ann"), `"status":"held"`)
	m.await(hold(withKey+"http://127.0.0.1:8091", "bob"), `"status":"held"`)
	m.await("curl -s "+withKey+"127.0.0.1:8092/v1/events/"+event, `"held":2`)
}
