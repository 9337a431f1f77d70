// Package platforms runs the binaries of other platforms on linux/amd64: that for arm64 under qemu-user, and that for Windows under
// Wine. Each shares data directories, backups and a cluster with the native binary. `.ci/run arm64 wine` builds them.
package platforms

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

var foreignBinary = flag.String("binary", "", "the `file` that was built for the other platform")

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

// usher is a binary that this machine can start.
type usher struct {
	*testing.T
	path string
}

func native(t *testing.T) usher { return usher{t, process.Binary(t)} }

// emulated returns a script that becomes the emulator, so that a signal to its process reaches the foreign binary.
func emulated(t *testing.T, emulator string) usher {
	if *foreignBinary == "" {
		t.Fatal("the test needs -binary: use .ci/run arm64 wine")
	}
	script := filepath.Join(t.TempDir(), "usher")
	if err := os.WriteFile(script, fmt.Appendf(nil, "#!/bin/sh\nexec %s '%s' \"$@\"\n", emulator, *foreignBinary), 0o700); err != nil {
		t.Fatal(err)
	}
	return usher{t, script}
}

// try runs a command, and returns its standard output. The error has its standard error.
func (u usher) try(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(u.Context(), process.Timeout)
	defer cancel()
	var complaint bytes.Buffer
	cmd := exec.CommandContext(ctx, u.path, args...)
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("usher %s: %w: %s", strings.Join(args, " "), err, &complaint)
	}
	return string(out), err
}

func (u usher) run(args ...string) string {
	u.Helper()
	out, err := u.try(args...)
	if err != nil {
		u.Fatalf("%v\n%s", err, out)
	}
	return out
}

// find returns the first match of a pattern in the output of a command.
func (u usher) find(pattern string, args ...string) string {
	u.Helper()
	out := u.run(args...)
	found := regexp.MustCompile(pattern).FindString(out)
	if found == "" {
		u.Fatalf("usher %s printed no %s:\n%s", strings.Join(args, " "), pattern, out)
	}
	return found
}

// serve starts a node again, with this binary.
func (u usher) serve(c *process.Cluster, n *process.Node) {
	u.Helper()
	n.Binary = u.path
	n.Start(u)
	c.WaitReady(n)
}
