// Package process runs the real binary for tests. A [Cluster] has nodes that can be killed, paused and started again,
// and certificates that can be renewed. An [API] calls a node as a client would.
//
// Begin reading at cluster.go, then node.go. A package with such tests calls [Main] in its TestMain. They are skipped on
// other systems than Linux.
package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/usherhq/usher/raftfsm/testkit"
)

var scratch string

// Main runs a package's tests, and removes the binary that they have built.
func Main(m *testing.M) int {
	var err error
	scratch, err = os.MkdirTemp("", "usher-proptest-")
	if err != nil {
		panic(err)
	}
	code := m.Run()
	if err := os.RemoveAll(scratch); err != nil {
		panic(err)
	}
	return code
}

var buildFlags []string

var build = sync.OnceValues(func() (string, error) {
	if built := os.Getenv("USHER_PROPTEST_BINARY"); built != "" {
		return built, nil
	}
	path := filepath.Join(scratch, "usher")
	args := append([]string{"build", "-o", path}, buildFlags...)
	out, err := exec.Command("go", append(args, "github.com/usherhq/usher/cmd/usher")...).CombinedOutput()
	if err != nil {
		err = fmt.Errorf("go build: %w\n%s", err, out)
	}
	return path, err
})

// Binary returns the path of the real binary, built with the race detector if the test is. USHER_PROPTEST_BINARY may name one
// already built from this source, so that each test package need not link its own.
func Binary(t testing.TB) string {
	t.Helper()
	needLinux(t)
	path, err := build()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// Patched builds a binary in which old is replaced by new in one source file. file is relative to the test's directory.
func Patched(t testing.TB, file, old, new string) string {
	t.Helper()
	return buildPatched(t, ".", file, old, new, buildFlags...)
}

func buildPatched(t testing.TB, dir, file, old, new string, flags ...string) string {
	t.Helper()
	needLinux(t)
	out := t.TempDir()
	binary := filepath.Join(out, "usher")
	patched := filepath.Join(out, "patched.go")
	overlay := filepath.Join(out, "overlay.json")
	source, err := os.ReadFile(filepath.Join(dir, file))
	if err != nil || strings.Count(string(source), old) != 1 {
		t.Fatalf("%s must have %q once: %v", file, old, err)
	}
	if err := errors.Join(
		os.WriteFile(patched, []byte(strings.Replace(string(source), old, new, 1)), 0o600),
		os.WriteFile(overlay, fmt.Appendf(nil, `{"Replace": {%q: %q}}`, file, patched), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	args := append([]string{"build", "-C", dir, "-overlay", overlay, "-o", binary}, flags...)
	if text, err := exec.Command("go", append(args, "github.com/usherhq/usher/cmd/usher")...).CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, text)
	}
	return binary
}

func Released(t testing.TB) string {
	needLinux(t)
	build := exec.Command(filepath.Join(Repository(t), ".ci/released/build"))
	build.Stderr = t.Output()
	out, err := build.Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// buildingTooOld makes parallel tests wait for one compilation, whose packages the others then find in the build cache.
var buildingTooOld sync.Mutex

// TooOld builds a binary from which no rolling upgrade is possible: the latest release, held at the cluster version before its own.
func TooOld(t testing.TB) string {
	t.Helper()
	buildingTooOld.Lock()
	defer buildingTooOld.Unlock()
	const version = "var ClusterVersion = opcode.Newest"
	return buildPatched(t, filepath.Dir(Released(t)), "raftfsm/version.go", version, version+" - 1", "-buildvcs=false", "-trimpath")
}

func Repository(t testing.TB) string {
	t.Helper()
	out, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Dir(strings.TrimSpace(string(out)))
}

// FreeAddress returns a free address on this machine, for processes that do not report which one
// they chose.
func FreeAddress(t testing.TB) string {
	t.Helper()
	return testkit.ReservePort(t)
}
