//go:build slow

package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A node of version 18 could not undo the scans for an event's former date.
func TestPostponementAfterAScanWaitsForNewNodes(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a")
	e, event := open(t, m.old(boxoffice.UndoScansVersion-1))
	ticket := book(t, e, hold(t, e, event, "A-1")).Tickets[0].TicketID
	must(e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: ticket, EventID: event}))(t)
	postpone := func(s *engine.EventSpec) { s.EventDate = "2099-12-01" }
	err := changeSpec(t, e, event, postpone)
	wantRefusal(t, "beside old nodes", err, engine.ErrStarting)
	wantIs(t, "the cause", err, engine.ErrOldNodes)

	e = reopen(t, e, m.old(0))
	wantIs(t, "once all nodes are new", changeSpec(t, e, event, postpone), nil)
}

// old returns the configuration of a cluster of one node, which supports cluster versions up to version, like an older
// release; 0 means all.
func (m *members) old(version uint32) engine.Config {
	cfg := m.config("a", 1, "a")
	cfg.Groups = 1
	cfg.Cluster.Reads(version)
	return cfg
}
