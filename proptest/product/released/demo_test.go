//go:build slow && !race

package released

import (
	"bufio"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// TestDemoKeepsTheDataOfARelease: the data directory of a release's demo opens with its sales.
func TestDemoKeepsTheDataOfARelease(t *testing.T) {
	t.Parallel()
	released, _ := newest(t)
	dir := t.TempDir()
	run := func(binary string, args ...string) []byte {
		t.Helper()
		var stderr strings.Builder
		c := exec.Command(binary, append(args, "--data", dir, "--json")...)
		c.Stderr = &stderr
		out, err := c.Output()
		if err != nil {
			t.Fatalf("%v: %v\n%s", args, err, &stderr)
		}
		return out
	}
	bookings := func() (sum int) {
		t.Helper()
		var report struct {
			Replicas []struct {
				Groups []struct{ Bookings int }
			}
		}
		if err := json.Unmarshal(run(process.Binary(t), "check"), &report); err != nil || len(report.Replicas) != 3 {
			t.Fatalf("%+v, %v", report, err)
		}
		for _, group := range report.Replicas[0].Groups {
			sum += group.Bookings
		}
		return sum
	}
	demo := []string{"demo", "--listen", "127.0.0.1:0", "--admin-listen", "off", "--no-buyers"}

	run(released, append(demo, "--duration", "1s")...) // the theatre begins with hundreds of bookings
	before := bookings()
	interruptInTheLobby(t, exec.CommandContext(t.Context(), process.Binary(t), append(demo, "--rush", "--data", dir)...))
	if after := bookings(); after != before || before == 0 {
		t.Errorf("%d bookings before the upgrade, and %d after it", before, after)
	}
}

// interruptInTheLobby runs a demo until its rush has begun, and ends it with Ctrl-C before the sale opens.
func interruptInTheLobby(t *testing.T, demo *exec.Cmd) {
	t.Helper()
	var output strings.Builder
	pipe, err := demo.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	demo.Stderr = demo.Stdout
	if err := demo.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(io.TeeReader(pipe, &output)); lines.Scan(); {
		if strings.Contains(lines.Text(), "The sale opens in") {
			_ = demo.Process.Signal(os.Interrupt) // Wait reports a demo that has ended early
		}
	}
	if err := demo.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, &output)
	}
}
