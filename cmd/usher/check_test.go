package main

import (
	"bytes"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/machine"
)

// TestRoomsAreReported: each group with waiting rooms has a line for them, other groups have none.
func TestRoomsAreReported(t *testing.T) {
	var out bytes.Buffer
	tm := cli.NewTerm(nil, &out, io.Discard)
	groups := []engine.GroupTotals{{Group: 0}, {Group: 1, Rooms: 1, Tickets: 1200, Waiting: 900, Admitted: 20}, {Group: 2}}
	printTotals(tm, groups)
	want := "  Group 1 has 1 waiting room: 1200 tickets, 900 waiting, 20 admitted.\n"
	if got := out.String(); !strings.HasSuffix(got, want) || strings.Count(got, "waiting room") != 1 {
		t.Errorf("%q, want %q at its end", got, want)
	}
	out.Reset()
	rep := &inspect.Report{Replicas: []inspect.ReplicaReport{{Dir: "x", Groups: []inspect.GroupReport{{Group: 1, Totals: machine.Totals(groups[1].Totals)}}}}}
	printReport(tm, rep)
	if strings.Count(out.String(), want) != 1 {
		t.Errorf("%q", out.String())
	}
}

// TestOpenCheckoutsAreReported: both tables have open checkouts in their last column.
func TestOpenCheckoutsAreReported(t *testing.T) {
	var out bytes.Buffer
	tm := cli.NewTerm(nil, &out, io.Discard)
	totals := engine.Totals{Bookings: 5, Checkouts: 3}
	row := regexp.MustCompile(`bookings +open checkouts\n .* 5 +3\n`)
	printTotals(tm, []engine.GroupTotals{{Group: 1, Totals: totals}})
	if !row.MatchString(out.String()) {
		t.Errorf("%q", out.String())
	}
	out.Reset()
	rep := &inspect.Report{Replicas: []inspect.ReplicaReport{{Dir: "x", Groups: []inspect.GroupReport{{Group: 1, Digest: "d", Totals: machine.Totals(totals)}}}}}
	printReport(tm, rep)
	if !row.MatchString(out.String()) {
		t.Errorf("%q", out.String())
	}
}
