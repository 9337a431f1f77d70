package platforms

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

const event = "stadium:2099-05-01"

func TestArm64(t *testing.T) { testPlatform(t, emulated(t, "qemu-aarch64")) }

func TestWindows(t *testing.T) {
	windows := emulated(t, "wine")
	testPlatform(t, windows)
	t.Run("writes with bbolt", func(t *testing.T) { sellAndHandOver(t, windows, native(t), "--log-store", "bolt") })
}

// openSale stores a stadium without coordinates, which the node lays out, and creates an event in a time zone. It returns the chart's hash.
func (u usher) openSale(n *process.Node) (chartSum string) {
	u.Helper()
	var csv strings.Builder
	csv.WriteString("seat_id,section,row,number,category\n")
	for _, side := range []string{"north", "east", "south", "west"} {
		for i := range 3 * 12 * 20 {
			section := 1 + i/240
			row := 1 + i/20%12
			seat := 1 + i%20
			fmt.Fprintf(&csv, "%s-%d-%d-%d,%[1]s-%d,%d,%d,seat\n", side, section, row, seat)
		}
	}
	file := filepath.Join(u.TempDir(), "stadium.csv")
	if err := os.WriteFile(file, []byte(csv.String()), 0o600); err != nil {
		u.Fatal(err)
	}
	chartSum = u.find(`[0-9a-f]{64}`, "chart", "import", file, "--chart-id", "stadium", "--server", n.API, "--json")
	u.run("event", "create", "--chart-id", "stadium", "--venue-id", "stadium", "--event-date", "2099-05-01", "--timezone", "Europe/Kyiv",
		"--price", "seat=20.00 EUR", "--server", n.API)
	return chartSum
}

// sell books the best two seats for a holder, with the command line. It returns the seats.
func (u usher) sell(n *process.Node, holder string) []string {
	u.Helper()
	var hold process.Hold
	if err := json.Unmarshal([]byte(u.run("holds", "create", event, "--best", "2", "--holder", holder, "--server", n.API, "--json")), &hold); err != nil {
		u.Fatal(err)
	}
	u.find(`book_\w+`, "bookings", "create", hold.HoldID, "--paid", "invoice of "+holder, "--server", n.API)
	return hold.SeatIDs
}

// wantBooked checks that exactly these seats are booked.
func wantBooked(t *testing.T, n *process.Node, want []string) {
	t.Helper()
	process.Eventually(t, func() error {
		seats, err := n.Public().Seats(event)
		var booked []string
		for _, s := range seats {
			if s.Status == "booked" {
				booked = append(booked, s.SeatID)
			}
		}
		return errors.Join(err, process.Unless(slices.Equal(slices.Sorted(slices.Values(booked)), slices.Sorted(slices.Values(want))), "booked: %v, want %v", booked, want))
	})
}

// wantSameState checks that two binaries find a data directory intact, and the same state in it: that of a snapshot and the log behind it.
func wantSameState(t *testing.T, dir string, a, b usher) {
	t.Helper()
	var digests [2][]string
	for i, u := range []usher{a, b} {
		out := u.run("check", "--data", dir, "--json")
		digests[i] = regexp.MustCompile(`"digest":"\w+"`).FindAllString(out, -1)
	}
	if len(digests[0]) == 0 || !slices.Equal(digests[0], digests[1]) {
		t.Errorf("the digests are %v and %v", digests[0], digests[1])
	}
	if snapshots, _ := filepath.Glob(filepath.Join(dir, "groups", "01", "snapshots", "*", "state.bin")); len(snapshots) == 0 {
		t.Error("there is no snapshot, so only the log was compared")
	}
}

// sellAndHandOver has one binary write a data directory and a backup, and the other continue with each. It returns the chart's hash and
// the seats in the order of their sale.
func sellAndHandOver(t *testing.T, first, second usher, flags ...string) (chartSum string, sold []string) {
	first.T = t
	second.T = t
	c := process.Start(t, process.Config{Alone: true, Shards: 1, Binary: first.path, Flags: append(flags, "--payments", "external", "--erase-within", "2s")})
	n := c.Nodes[0]
	chartSum = first.openSale(n)
	sold = first.sell(n, "ada")

	_, err := first.try("serve", "--data", n.Dir, "--listen", "127.0.0.1:0", "--admin-listen", "off")
	if err == nil || !strings.Contains(err.Error(), "is in use by process") {
		t.Errorf("a second process on the data directory: %v", err)
	}

	// Before the erasure: a restored node would otherwise have to remove its first snapshot, which it cannot under Wine.
	backup := filepath.Join(t.TempDir(), "backup")
	first.run("backup", "--out", backup, "--admin", n.Ops)
	inBackup := len(sold)

	// An erasure takes snapshots, and replaces or removes the log's files.
	first.run("erase", "--holder", "ada", "--wait", "--server", n.API)
	sold = append(sold, first.sell(n, "bob")...)

	n.Kill(t)
	first.serve(c, n)
	wantBooked(t, n, sold)
	sold = append(sold, first.sell(n, "cyd")...)
	n.Kill(t)
	wantSameState(t, n.Dir, first, second)

	second.serve(c, n)
	wantBooked(t, n, sold)
	sold = append(sold, second.sell(n, "dan")...)
	wantBooked(t, n, sold)
	n.Kill(t)

	n.Dir = filepath.Join(t.TempDir(), "restored")
	n.Flags = nil
	second.run("restore", "--file", backup, "--data", n.Dir)
	second.serve(c, n)
	wantBooked(t, n, sold[:inBackup])
	return chartSum, sold
}

// testPlatform runs what every platform must do.
func testPlatform(t *testing.T, foreign usher) {
	var charts [2]string
	var sales [2][]string
	t.Run("writes", func(t *testing.T) { charts[0], sales[0] = sellAndHandOver(t, foreign, native(t)) })
	t.Run("reads", func(t *testing.T) { charts[1], sales[1] = sellAndHandOver(t, native(t), foreign) })
	if !t.Failed() && (charts[0] != charts[1] || !slices.Equal(sales[0], sales[1])) {
		t.Errorf("the platforms differ in the chart's layout or the best seats: %v, %v", charts, sales)
	}

	t.Run("joins a cluster", func(t *testing.T) {
		here := native(t)
		foreign := usher{t, foreign.path}
		c := process.Start(t, process.Config{Shards: 1, Flags: []string{"--payments", "external"}})
		guest := c.Nodes[2]
		guest.Stop(t)
		here.openSale(c.Nodes[0])
		sold := here.sell(c.Nodes[0], "ada")
		foreign.serve(c, guest)
		c.AwaitApplied(c.Nodes)

		c.Nodes[0].Kill(t) // now nothing is committed without the guest
		c.WaitReady(guest)
		sold = append(sold, foreign.sell(guest, "bob")...)
		here.serve(c, c.Nodes[0])
		for _, n := range c.Nodes {
			wantBooked(t, n, sold)
		}
		c.AwaitApplied(c.Nodes)
		for _, n := range c.Nodes {
			n.Kill(t)
		}
		c.Inspect(c.Nodes)
	})
}
