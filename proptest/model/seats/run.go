package seats

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Run has a group's real state machine and its model side by side. Every action changes both, and returns an error that says how
// they differ.
type Run struct {
	gen
	state *shard.State
	now   int64        // time of the last command, in milliseconds
	stamp int64        // the leader's clock; behind now after a failover
	last  shard.Result // the model's result of the last command
	out   shard.Result // the state machine's result of the last command

	// OnOp, if set, gets each command before it runs.
	OnOp     func(stamp int64, op Op)
	OnResult func(op Op, out shard.Result)

	versionBefore int // version of a claim's event before the claim
	holdsBefore   int // number of holds before the command
	oldBookings   int // bookings to make before the first payment in the log

	property.Freezer
	saved    *backup
	restores int
	tokensGiven

	watcher
	era  uint64          // of the feed
	eras map[uint64]bool // all eras that the feed has had
}

// Time returns when the next command runs.
func (x *Run) Time() int64 { return max(x.now, x.stamp) }

func (x *Run) WaitUntil(t int64) { x.stamp = max(x.stamp, t) }

// Do runs one command on both sides and compares the results. It also checks that the reads which a node makes before writing to
// the log (Replay, RefuseHold and RefuseClaim) predicted the result.
func (x *Run) Do(op Op) error {
	if x.OnOp != nil {
		x.OnOp(x.stamp, op)
	}
	x.now = max(x.now, x.stamp)
	now := x.state.Advance(x.stamp)
	if now != x.now {
		return fmt.Errorf("the command runs at time %d, model %d", now, x.now)
	}

	keyed := x.asKnown(now, op)
	predicted := x.readBefore(now, keyed)
	x.holdsBefore = x.m.holds()
	digest := x.digestBefore(keyed)

	Apply(x.state, now, op, &x.out)
	want := x.m.Apply(now, op)
	x.last = want
	x.remember(op)
	if x.OnResult != nil {
		x.OnResult(op, want)
	}

	if err := predicted.compare(keyed, want); err != nil {
		return fmt.Errorf("a read before the command contradicts its result: %w", err)
	}
	if err := x.checkTokens(keyed, &x.out); err != nil {
		return err
	}
	if err := digest.compare(x); err != nil {
		return err
	}
	return CompareResult(keyed, x.out, want)
}

// knownBefore is what reads say about a command before it runs.
type knownBefore struct {
	known, certain     bool // the key is known; the claim's result is certain
	mustBeCertain      bool // a refusal of this claim must be certain beforehand
	recalled, answered shard.Result
}

func (x *Run) readBefore(now int64, op Op) (f knownBefore) {
	if no, ok := eventOf(op); ok && int(no) < x.state.Events() {
		f.known = x.state.Replay(now, no, keyOf(op), &f.recalled)
	}
	switch c := op.(type) {
	case *shard.Hold:
		f.certain = x.state.RefuseHold(now, c, &f.answered)
		f.mustBeCertain = !c.Buyer && x.m.dependsOnSeatsOnly(c.Event, c.Seats)
	case *shard.Claim:
		f.certain = x.state.RefuseClaim(now, c, &f.answered)
		f.mustBeCertain = x.m.isSimpleClaim(c)
	default:
		return f
	}
	x.versionBefore = int(f.answered.Version)
	return f
}

// isSimpleClaim reports whether a claim can always be judged without applying it.
func (m *Model) isSimpleClaim(c *shard.Claim) bool {
	if len(c.Items) != 1 {
		return false
	}
	it := &c.Items[0]
	claimHasConditions := c.Buyer || c.Same || c.Txn != shard.Txn{}
	itemHasConditions := searches(it) || it.Orphans != seating.OrphansAllow
	return !claimHasConditions && !itemHasConditions && m.dependsOnSeatsOnly(it.Event, it.Seats)
}

// dependsOnSeatsOnly reports whether a refusal can always be known beforehand. The early check neither searches for orphans nor
// ends expired holds.
func (m *Model) dependsOnSeatsOnly(event uint32, seats []uint32) bool {
	return int(event) >= len(m.Events) || !m.Events[event].needsWholeEvent(seats)
}

func (f *knownBefore) compare(op Op, want shard.Result) error {
	if keyOf(op) == nil {
		return nil
	}
	if _, begin := op.(*shard.Begin); begin && want.Bundle == shard.BundleOpen {
		return nil // the key is stored in the open bundle, not yet in the idempotency table
	}
	if f.isException(op, &want) {
		return nil
	}

	// A claim that is rejected or has a Txn may be decided without its idempotency key, so Replay need not agree with the result.
	keyNotReached := false
	if c, ok := op.(*shard.Claim); ok {
		f.mustBeCertain = f.mustBeCertain && !errors.Is(want.Err, inventory.ErrIdempotencyFull) // only the log checks the room for keys
		rejected := want.Err != nil && want.Err != inventory.ErrIdempotencyMismatch
		keyNotReached = rejected || c.Txn != shard.Txn{}
	}

	if known := want.Replayed || want.Err == inventory.ErrIdempotencyMismatch; f.known != known && !keyNotReached {
		return fmt.Errorf("%s\nits key is known: %v, model %v", show(op), f.known, known)
	}
	if f.known && !keyNotReached {
		f.recalled.Event = want.Event // Replay cannot tell which event a claim with Any was granted
		if err := CompareResult(op, f.recalled, want); err != nil {
			return err
		}
	}

	// An early refusal must always be right. For simple claims, it must also never be missed.
	refused := want.Err != nil || want.Replayed
	wrongRefusal := f.certain && !refused
	missedRefusal := f.mustBeCertain && refused && !f.certain
	if wrongRefusal || missedRefusal {
		return fmt.Errorf("%s\nthe read says that it will be refused: %v, model %v", show(op), f.certain, refused)
	}
	if f.certain {
		return CompareResult(op, f.answered, want)
	}
	return nil
}

// isException reports whether to skip the comparison, because the idempotency table lacks the command's whole result. A Settle
// returns the payment's present state, and a Pay's key reaches the table only when the payment ends. For a CancelSeats,
// isException fills in the checkout's state, which the table does not store.
func (f *knownBefore) isException(op Op, want *shard.Result) bool {
	switch op.(type) {
	case *shard.Settle:
		return true
	case *shard.CancelSeats:
		f.recalled.Checkout = want.Checkout
	case *shard.Pay:
		return !f.known
	}
	return false
}

func (x *Run) Verify() error {
	if err := Compare(x.state, x.m); err != nil {
		return fmt.Errorf("the state differs from its model: %w", err)
	}
	if err := x.follow(x.state); err != nil {
		return err
	}
	return errors.Join(x.compareEra(), x.compareUsable())
}

func (x *Run) compareUsable() error {
	for no, e := range x.m.Events {
		for n := uint32(max(0, len(e.Holds)-12)); int(n) <= len(e.Holds)+1; n++ {
			for _, token := range []uint64{0, e.token(n), e.token(n + 1)} {
				got := x.state.CheckUsable(x.now, uint32(no), n, token)
				want := e.checkUsable(x.now, n, token)
				if got != want {
					return fmt.Errorf("hold %d with token %d: using it returns error %v, model %v", n, token, got, want)
				}
			}
		}
	}
	return nil
}

type Entry struct {
	Stamp int64
	Ops   []Op
}
