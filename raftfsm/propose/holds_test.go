package propose

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// holdsOf returns a hold for each seat.
func holdsOf(seats ...uint32) *Holds {
	h := new(Holds)
	for _, s := range seats {
		h.Add(&claimOf(s).Envelope)
	}
	return h
}

// TestHoldsShareAnEntry checks that each command of an entry gets its own result, whether it came alone or with others.
func TestHoldsShareAnEntry(t *testing.T) {
	b := newBench(t)
	first := holdsOf(1, 2, 3)
	second := holdsOf(4, 3)
	alone := claimOf(5, 6)
	if !b.ProposeHolds(first) || !b.ProposeHolds(second) || b.enqueue(alone) != nil {
		t.Fatal("not queued")
	}
	if b.queued != 6 || b.outstanding.Load() != 5 {
		t.Errorf("%d commands are queued, %d holds in progress", b.queued, b.outstanding.Load())
	}
	e := b.fly(b.pending...)
	if e.head.Count != 6 || e.work != 6 {
		t.Fatalf("the entry has %d commands and costs %d", e.head.Count, e.work)
	}
	b.commit(e)
	for _, h := range []*Holds{first, second} {
		if err := h.Await(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	var all []*command.Result
	for _, h := range []*Holds{first, second} {
		for i := range h.Results {
			all = append(all, &h.Results[i])
		}
	}
	lost := all[4]
	if !errors.Is(lost.Err, inventory.ErrSeatsUnavailable) || len(lost.Conflicts) != 1 || lost.Conflicts[0].Seat != 3 {
		t.Errorf("the second claim of a seat: %+v", lost)
	}
	numbers := []uint32{alone.Result.Number}
	for _, r := range slices.Delete(all, 4, 5) {
		numbers = append(numbers, r.Number)
	}
	if alone.Result.Err != nil || !slices.Equal(numbers, []uint32{1, 2, 3, 4, 5}) {
		t.Errorf("the holds have the numbers %v", numbers)
	}
	if b.outstanding.Load() != 0 {
		t.Errorf("%d holds are still in progress", b.outstanding.Load())
	}
	b.earlyCredit.Store(0)
	second.Reset()
	if b.earlyCredit.Load() != creditPerRefusal || len(second.Results) != 0 {
		t.Errorf("credit %d, %d results", b.earlyCredit.Load(), len(second.Results))
	}
}

// TestHoldsFail checks that holds without a result have the outcome of a request.
func TestHoldsFail(t *testing.T) {
	over, cancel := context.WithCancel(context.Background())
	cancel()
	for name, c := range map[string]struct {
		ctx  context.Context
		fail func(b *bench)
		err  error
		want outcome.Outcome
	}{
		"withdrawn in the queue":  {over, func(*bench) {}, context.Canceled, outcome.NotApplied},
		"withdrawn in flight":     {over, func(b *bench) { b.fly(b.pending...) }, context.Canceled, outcome.Unknown},
		"the lead was lost":       {t.Context(), func(b *bench) { b.settle(b.fly(b.pending...), deadFuture{raft.ErrLeadershipLost}) }, outcome.ErrNoQuorum, outcome.Unknown},
		"another leads":           {t.Context(), func(b *bench) { b.settle(b.fly(b.pending...), deadFuture{raft.ErrNotLeader}) }, outcome.ErrNotLeader, outcome.NotApplied},
		"closed before the entry": {t.Context(), func(b *bench) { b.failQueued(outcome.ErrClosed) }, outcome.ErrClosed, outcome.NotApplied},
		"closed in flight":        {t.Context(), func(b *bench) { b.fly(b.pending...); b.failInFlight(outcome.ErrClosed) }, outcome.ErrClosed, outcome.Unknown},
	} {
		b := newBench(t)
		h := holdsOf(1, 2)
		if !b.ProposeHolds(h) {
			t.Fatal(name, "not queued")
		}
		c.fail(b)
		err := h.Await(c.ctx)
		if !errors.Is(err, c.err) || outcome.Of(err) != c.want || b.outstanding.Load() != 0 {
			t.Errorf("%s: %v (%v), %d in progress", name, err, outcome.Of(err), b.outstanding.Load())
		}
		if name == "withdrawn in the queue" && b.fly(b.pending...) != nil {
			t.Errorf("%s: they went into an entry", name)
		}
	}
}

// TestHoldsNotQueued checks that holds that cannot all be queued leave no trace.
func TestHoldsNotQueued(t *testing.T) {
	for name, stop := range map[string]func(b *bench){
		"too many in progress": func(b *bench) { b.outstanding.Store(99) },
		"too many queued":      func(b *bench) { b.queued = 99 },
		"closed":               func(b *bench) { b.stopTaking(outcome.ErrClosed) },
		"halted":               func(b *bench) { b.fsm.HaltQuietly(outcome.ErrHalted) },
	} {
		b := newBench(t)
		stop(b)
		was := b.outstanding.Load()
		if b.ProposeHolds(holdsOf(1, 2)) || b.outstanding.Load() != was || len(b.pending) != 0 {
			t.Errorf("%s: %d in progress, %d pending", name, b.outstanding.Load(), len(b.pending))
		}
	}
}

// TestHoldsFitAnEntry checks that claims are not packed beyond the room that an entry keeps for one request.
func TestHoldsFitAnEntry(t *testing.T) {
	var h Holds
	large := claimOf(make([]uint32, 2*largeWork)...)
	for h.Add(&large.Envelope) {
	}
	if size := len(h.commands); size > command.MaxCommand || size < command.MaxCommand/2 || size != len(h.Results)*len(command.AppendCommand(nil, &large.Envelope)) {
		t.Errorf("%d claims in %d bytes", len(h.Results), size)
	}
	if tooLarge := claimOf(make([]uint32, seating.MaxSeatsPerHold+1)...); new(Holds).Add(&tooLarge.Envelope) {
		t.Error("a claim that does not fit the log was packed")
	}
}
