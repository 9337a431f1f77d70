package platforms

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// windowsPackages have code of their own for Windows, or rename and remove files. enginetest is what developers run there.
var windowsPackages = []string{
	"./raftfsm/clock", "./raftfsm/disk", "./raftfsm/store", "./raftfsm/peertls", "./raftfsm/syserr", "./raftfsm/testkit",
	"./engine/objectstore/filestore", "./internal/storeurl", "./engine/internal/core/localtime", "./engine/enginetest",
}

// beyondWine are the tests that Wine 8 cannot pass. It lacks FileDispositionInformationEx, so os.RemoveAll fails on every directory
// that is not empty, and the first two need that. And it reports an aborted connection as closed.
const beyondWine = "^(TestSnapshotsBesideAReader|TestStoresHalfLost|TestConnReset)$"

// Without os.RemoveAll, go test fails each test that has called TempDir, after it has ended. harmless matches that complaint, and the
// lines that only name what has failed. Any other line is the message of a test.
var harmless = regexp.MustCompile(`^\s*(testing\.go:\d+: TempDir RemoveAll cleanup: .*: Invalid function\.|--- FAIL: \S+ \([\d.]+s\)|FAIL)$`)

var packageResult = regexp.MustCompile(`^(ok  |FAIL)\t\S+\t[\d.]+s$`)

func TestWindowsPackages(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "go", "test", "-C", "../..", "-trimpath", "-vet=off", "-count=1", "-timeout=5m", "-exec=wine", "-skip", beyondWine)
	cmd.Args = append(cmd.Args, windowsPackages...)
	cmd.Env = append(os.Environ(), "GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0")
	out, err := cmd.CombinedOutput()
	ran := 0
	for line := range strings.Lines(string(out)) {
		line = strings.TrimRight(line, "\r\n")
		if packageResult.MatchString(line) {
			ran++
		} else if !harmless.MatchString(line) {
			t.Error(line)
		}
	}
	if t.Failed() || ran != len(windowsPackages) {
		t.Errorf("%d of %d packages ran: %v\n%s", ran, len(windowsPackages), err, out)
	}
}
