//go:build slow

package raftfsm

import (
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// TestPauseEndsByItself: a pause ends with its lease, because the caller may be gone.
func TestPauseEndsByItself(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1)
	ev := c.event(1, "a:2026-01-01", 10)
	p, err := c.leader(1).Pause(t.Context(), 2*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	c.do(1, seatOf(ev, 1))
	wantIs(t, "frozen after the lease", errOf(p.Freeze(t.Context())), outcome.ErrPauseEnded)
	again := must(c.leader(1).Pause(t.Context(), time.Minute))(t)
	p.Resume() // ending the old pause does not end the new one
	wantIs(t, "Freeze", errOf(again.Freeze(t.Context())), nil)
	again.Resume()
}
