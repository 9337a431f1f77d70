//go:build slow

package engine_test

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/shard"
)

// TestFeedHoldsBackABookingWithoutALeader: the feed cannot confirm the booking's other parts, but still has the other groups' changes.
func TestFeedHoldsBackABookingWithoutALeader(t *testing.T) {
	t.Parallel()
	m := newMembers(t)
	cfgs := m.three(func(c *engine.Config) { c.Groups = 3 })
	nodes := m.open(cfgs...)
	e := nodes[0]
	refs := nightsIn(t, e)
	several := book(t, e, claim(t, e, engine.HoldRequest{Items: items(eventIDs(refs[:2]), "A-1")})).BookingID
	single := book(t, e, hold(t, e, refs[2].ID, "A-1")).BookingID
	// The capture of a payment is another change in the feed, so both must be done before the first read.
	for _, id := range []string{several, single} {
		eventually(t, "the payment is captured", func() bool {
			return must(e.BookingByID(t.Context(), id))(t).PaymentStatus == engine.PaymentCaptured
		})
	}
	awaitApplied(t, nodes)

	noError(t, nodes[1].Close())
	noError(t, nodes[2].Close())
	// A leader that has lost its followers still confirms reads until its lease ends.
	for _, ref := range refs {
		eventually(t, "the last node steps down", func() bool { return e.Parts().Replicas.Leader(ref.Group) == nil })
	}
	got, page := readFeed(t, e, "")
	if !slices.Equal(got, []string{single}) || !page.Incomplete {
		t.Errorf("without a leader the feed has %q, want %q; incomplete: %v", got, single, page.Incomplete)
	}

	awaitApplied(t, append(m.open(cfgs[1:]...), e))
	got, page = readFeed(t, e, page.Next)
	if !slices.Equal(got, []string{several}) || page.Incomplete {
		t.Errorf("with leaders the feed has %q, want %q; incomplete: %v", got, several, page.Incomplete)
	}
}

// TestLocalReadPassesADeletedPart: a local read fails while a replica lacks a part, but a deleted part will never come.
func TestLocalReadPassesADeletedPart(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 3)
	e := nodes[0]
	refs := nightsIn(t, e)
	home, other := refs[0], refs[1]
	claim(t, e, engine.HoldRequest{Items: items(eventIDs(refs), "A-1")})
	commit(t, e, other.Group, &shard.Resolve{Txn: shard.Txn{Home: uint16(home.Group), Bundle: 1}, State: shard.BundleCancelled})
	commit(t, e, home.Group, &shard.Book{Event: home.No, Hold: 1})
	commit(t, e, home.Group, &shard.CancelSeats{Event: home.No, Booking: 1})
	awaitApplied(t, nodes)
	must(e.BookingByID(t.Context(), home.BookingID(1)))(t) // this read tells the third group
	noError(t, e.DeleteEvent(t.Context(), engine.EventDeletion{EventID: other.ID}))
	awaitApplied(t, nodes)

	b := must(e.BookingByID(engine.WithConsistency(t.Context(), engine.Local), home.BookingID(1)))(t)
	if b.Status != engine.BookingCancelled || len(b.Items) != len(refs) {
		t.Errorf("the booking is %+v", b)
	}
}
