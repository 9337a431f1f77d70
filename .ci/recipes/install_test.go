//go:build slow

// These tests install the release that `.ci/run release` has built, so that step runs them, and the step recipes does not.

package recipes

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// tagged returns the copy of the repository that has the tags, and the release in dist.
func tagged() string { return filepath.Join(*tools, "release") }

// bootWithoutUsher starts a machine on which Usher is not installed.
func bootWithoutUsher(t *testing.T) *machine {
	m := newNetwork(t).boot("shop")
	m.run("rm /usr/local/bin/usher")
	return m
}

// installSteps returns the blocks under a heading of the guide, for this machine's architecture.
func installSteps(t *testing.T, heading string, n int) []string {
	steps := recipe(t, installPage, heading, n)
	for i := range steps {
		steps[i] = strings.ReplaceAll(steps[i], "amd64", runtime.GOARCH)
	}
	return steps
}

func releaseVersion(t *testing.T) string {
	return decode[struct{ Version string }](t, file("transport/web/package.json")).Version
}

// download returns the commands that download and verify the file with this extension.
func download(t *testing.T, extension string) string {
	return with(t, installSteps(t, "Download and verify", 1)[0],
		"https://github.com/usherhq/usher/releases/download/v"+releaseVersion(t), "file://"+tagged()+"/dist", ".tar.gz", extension)
}

// sellSeat checks that the node is of the release and has its pages, and books a seat on it.
func (m *machine) sellSeat() {
	m.t.Helper()
	version := "v" + releaseVersion(m.t)
	m.await("curl -sf 127.0.0.1:9090/readyz")
	m.run("usher --version", "usher "+version+",")
	m.run("curl -sf 127.0.0.1:9090/metrics", `version="`+version+`"`)
	m.run("for page in '' elements.js console/ console/console.js docs/operations/install; do curl -sSfL -o /dev/null " + local + "/$page; done")
	m.openSale("usher")
	held := decode[struct {
		ID string `json:"hold_id"`
	}](m.t, m.run(hold(local, "ann")))
	m.run(`curl -sS `+local+`/v1/bookings -d '{"hold_id":"`+held.ID+`","payment":{"method":"sandbox"}}'`, `"status":"booked"`)
}

// completes checks that each shell knows how to complete usher, after these commands.
func (m *machine) completes(bash, zsh, fish string) {
	m.t.Helper()
	m.write("test.bash", bash+"\ncomplete -p usher")
	m.run("bash test.bash", " usher\n")
	m.write("test.zsh", "autoload -U compinit; compinit -u\n"+zsh+"\necho completed by $_comps[usher]")
	m.run("zsh test.zsh", "completed by _")
	m.write("test.fish", fish+"\ncomplete --do-complete 'usher ser'")
	m.run("fish test.fish", "serve")
}

func TestInstallArchive(t *testing.T) {
	m := bootWithoutUsher(t)
	get := download(t, ".tar.gz")
	m.run(get, ".tar.gz: OK")
	m.run(installSteps(t, "From an archive", 1)[0])
	m.serve("usher serve --data usher-data")
	m.sellSeat()
	shells := installSteps(t, "Shell completions", 3)
	m.completes(shells[0], shells[1], shells[2])

	if out, err := m.try(with(t, get, "sha256sum", "echo >>$FILE; sha256sum")); err == nil || !strings.Contains(out, "FAILED") {
		t.Errorf("a corrupt download was not detected: %s", out)
	}
}

// nextDeb repacks the deb as a later version with another default configuration. The name of the file must follow.
const nextDeb = `dpkg-deb --raw-extract usher_*.deb next
sed -i 's/^Version: .*/&+next/' next/DEBIAN/control
echo '# new' >>next/etc/usher/usher.yaml
rm usher_*.deb
dpkg-deb -Znone --build next `

func TestInstallDeb(t *testing.T) {
	m := bootWithoutUsher(t)
	m.run(download(t, ".deb"))
	install := installSteps(t, "From a package", 3)[0]
	m.run(install, "systemctl enable --now usher")
	name := strings.TrimSpace(m.run("ls usher_*.deb"))
	m.startPackage()
	m.upgradePackage(nextDeb + name + "\n" + install)
	m.run("dpkg-query --show usher", "+next")

	m.removePackage("dpkg --remove usher")
	m.run("cat /etc/usher/usher.yaml", apiListen)
	m.run(install)
	m.removePackage(installSteps(t, "Remove a package", 2)[0])
	m.run("test ! -e /etc/usher")
	m.run(install)
	m.findsSale()
}

// TestInstallRPM uses Debian's rpm, whose database has none of the machine's packages, and so no useradd.
func TestInstallRPM(t *testing.T) {
	m := bootWithoutUsher(t)
	m.run(download(t, ".rpm"))
	install := with(t, installSteps(t, "From a package", 3)[1], "--upgrade", "--upgrade --nodeps")
	m.run(install, "systemctl enable --now usher")
	m.run("install -D -t /usr/share/zsh/vendor-completions /usr/share/zsh/site-functions/_usher") // where Debian's zsh looks
	m.startPackage()
	m.upgradePackage(with(t, install, "--upgrade", "--reinstall")) // which runs the scripts of both packages, as an upgrade does

	m.removePackage(installSteps(t, "Remove a package", 2)[1])
	m.run("cat /etc/usher/usher.yaml.rpmsave", apiListen)
	m.run(install)
	m.findsSale()
}

// apiListen is the operator's change of the configuration.
const apiListen = "api-listen: 127.0.0.1:8081"

// startPackage configures and starts a package that has just been installed, and sells a seat.
func (m *machine) startPackage() {
	m.t.Helper()
	m.run("systemctl show --property ActiveState,UnitFileState usher", "ActiveState=inactive", "UnitFileState=disabled")
	m.run("stat -c '%a %U:%G' /etc/usher /etc/usher/usher.yaml", "750 root:usher\n640 root:usher")
	m.run("echo '" + apiListen + "' >>/etc/usher/usher.yaml")
	m.run(installSteps(m.t, "From a package", 3)[2])
	m.sellSeat()
	m.run("curl -s 127.0.0.1:8081/v1/events/"+event, `"booked":1`)
	m.run(`grep ^usher: /etc/passwd; test "$(stat -c %u /var/lib/usher/data)" = "$(id -u usher)"`)
	m.completes(". /usr/share/bash-completion/bash_completion; __load_completion usher", "", "")
}

// upgradePackage checks that an upgrade leaves the node running, and keeps its configuration and its data.
func (m *machine) upgradePackage(upgrade string) {
	m.t.Helper()
	const state = "systemctl show --property MainPID,ActiveState,UnitFileState usher"
	before := m.run(state, "ActiveState=active", "UnitFileState=enabled")
	m.run(upgrade, "systemctl restart usher")
	m.run(state, before)
	m.run(installSteps(m.t, "Upgrade a package", 1)[0])
	m.await("curl -s 127.0.0.1:8081/v1/events/"+event, `"booked":1`)
}

// removePackage checks that a removal stops the node, and leaves no binary or unit.
func (m *machine) removePackage(remove string) {
	m.t.Helper()
	m.run(remove)
	m.run("systemctl show --property ActiveState,LoadState usher", "ActiveState=inactive", "LoadState=not-found")
	if left := m.run("find /usr/bin /usr/share/doc /etc/systemd /usr/lib/systemd -name 'usher*'"); left != "" {
		m.t.Errorf("%s leaves\n%s", remove, left)
	}
}

// findsSale starts a package that was removed and installed again. The seat must still be sold.
func (m *machine) findsSale() {
	m.t.Helper()
	m.run(installSteps(m.t, "From a package", 3)[2])
	m.run("curl -s "+local+"/v1/events/"+event, `"booked":1`)
}

// TestInstallWithGo has git take Usher from the tagged copy. The other modules are in the module cache. The machine's changes of
// that cache end with it, so the version that exists only here does not stay.
func TestInstallWithGo(t *testing.T) {
	m := bootWithoutUsher(t)
	dirs := goDirs()
	m.env = append(m.env, "GOMODCACHE="+dirs[1], "GOCACHE="+dirs[2], "GOPROXY=file://"+dirs[1]+"/cache/download", "GOSUMDB=off",
		"GOPRIVATE=github.com/usherhq", "CGO_ENABLED=0", "GOFLAGS=-trimpath") // as in the release, whose compiled packages it reuses
	m.run(fmt.Sprintf("git config --global url.file://%s.insteadOf https://github.com/usherhq/usher; git config --global safe.directory '*'", tagged()))
	m.run(installSteps(t, "With Go", 1)[0])
	m.run("ln -s ~/go/bin/usher /usr/local/bin")
	m.serve("usher serve --data usher-data")
	m.sellSeat()
}
