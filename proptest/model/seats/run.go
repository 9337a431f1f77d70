package seats

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// This file applies one command to both sides, and checks it. The state machine also has two read-only shortcuts, which a node asks before
// it writes to the log. Replay returns the stored result of a known idempotency key, and RefuseHold and RefuseClaim return a refusal that
// is already certain. Do calls them before each command, and checks that they predicted its result.

// Run is one random test of a group's seats. It holds the real state machine and its model side by side. Every action changes both, and
// returns an error that says how they differ.
type Run struct {
	gen
	state *shard.State
	now   int64        // time of the last command
	stamp int64        // the leader's clock; behind now after a failover
	last  shard.Result // the model's result of the last command
	out   shard.Result // the state machine's result of the last command

	// OnOp, if set, gets each command with its timestamp before it runs. OnResult gets each command with its
	// result.
	OnOp     func(stamp int64, op Op)
	OnResult func(op Op, out shard.Result)

	// These counts give generators and checks their context.
	versionBefore int // version of a claim's event before the claim
	holdsBefore   int // number of holds before the command
	oldBookings   int // bookings to make before the first payment in the log

	// These fields serve the tests of snapshots and of restores from a backup.
	property.Freezer
	saved    *backup
	restores int
	tokensGiven

	// The watcher follows change notifications. The feed of bookings must get a new id, its era, with each restore.
	watcher
	era  uint64          // of the feed
	eras map[uint64]bool // all eras that the feed has had
}

// Time returns when the next command runs.
func (x *Run) Time() int64 { return max(x.now, x.stamp) }

// WaitUntil moves the time to t, unless it is later already.
func (x *Run) WaitUntil(t int64) { x.stamp = max(x.stamp, t) }

// Do runs one command on both sides and compares the results. Before a claim it also calls the check that a
// proposer makes before it writes a claim to the log.
func (x *Run) Do(op Op) error {
	if x.OnOp != nil {
		x.OnOp(x.stamp, op)
	}
	x.now = max(x.now, x.stamp)
	now := x.state.Advance(x.stamp)
	if now != x.now {
		return fmt.Errorf("the command runs at time %d, model %d", now, x.now)
	}

	// Record what the reads say before the command runs. A retried command may carry two idempotency keys, and keyed is the command with
	// the key that the state machine knows. The digest, a hash of the state, is kept to check that it changes with the data.
	keyed := x.asKnown(now, op)
	predicted := x.readBefore(now, keyed)
	x.holdsBefore = x.m.holds()
	digest := x.digestBefore(keyed)

	// Apply the command on both sides.
	Apply(x.state, now, op, &x.out)
	want := x.m.Apply(now, op)
	x.last = want
	x.remember(op)
	if x.OnResult != nil {
		x.OnResult(op, want)
	}

	// Check the earlier reads, the fencing tokens, the digest and the result.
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

// knownBefore is what reads say about a command before it runs: whether its key is known, and whether the
// result of a claim is certain already.
type knownBefore struct {
	known, certain     bool         // the key is known; the claim's result is certain
	mustBeCertain      bool         // a refusal of this claim must be certain beforehand
	recalled, answered shard.Result // the results that those two reads return
}

// readBefore asks the read-only shortcuts about a command that has not run yet.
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

// isSimpleClaim reports whether a claim asks for named seats of one event, with no further conditions. Only such a claim can always be
// judged without applying it.
func (m *Model) isSimpleClaim(c *shard.Claim) bool {
	if len(c.Items) != 1 {
		return false
	}
	it := &c.Items[0]
	claimHasConditions := c.Buyer || c.Same || c.Txn != shard.Txn{}
	itemHasConditions := searches(it) || it.Orphans != seating.OrphansAllow
	return !claimHasConditions && !itemHasConditions && m.dependsOnSeatsOnly(it.Event, it.Seats)
}

// dependsOnSeatsOnly reports whether a claim depends only on its own seats. Other refusals cannot always be known
// beforehand, because the check neither searches for orphans nor ends expired holds.
func (m *Model) dependsOnSeatsOnly(event uint32, seats []uint32) bool {
	return int(event) >= len(m.Events) || !m.Events[event].needsWholeEvent(seats)
}

// compare checks the reads that were made before a command against want, the model's result of that command.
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

	// A claim may be decided without a look at its idempotency key, and Replay then need not agree with the result. keyNotReached marks the
	// two cases: the claim was rejected, or it has a Txn. A claim with a Txn prepares a multi-event hold (a bundle), and has no key.
	keyNotReached := false
	if c, ok := op.(*shard.Claim); ok {
		f.mustBeCertain = f.mustBeCertain && !errors.Is(want.Err, inventory.ErrIdempotencyFull) // only the log checks the room for keys
		rejected := want.Err != nil && want.Err != inventory.ErrIdempotencyMismatch
		keyNotReached = rejected || c.Txn != shard.Txn{}
	}

	// Replay must have found the key if the command was a retry, and must not have found it otherwise. The results must be equal too.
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

// isException reports whether to skip the comparison, because the idempotency table does not have the command's whole result. The result
// of a Settle, a payment provider's report, has the payment's present state. The key of a Pay is kept in its checkout, the record of the
// payment, and reaches the table only when the payment ends.
//
// A CancelSeats is compared, but isException first copies the checkout's state into the recalled result, since the table does not store
// it.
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

// Verify compares everything that can be read.
func (x *Run) Verify() error {
	if err := Compare(x.state, x.m); err != nil {
		return fmt.Errorf("the state differs from its model: %w", err)
	}
	if err := x.follow(x.state); err != nil {
		return err
	}
	return errors.Join(x.compareEra(), x.compareUsable())
}

// compareUsable compares whether the latest holds of every event can be used now.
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

// Entry is an entry of the log: a batch of commands with the leader's timestamp.
type Entry struct {
	Stamp int64
	Ops   []Op
}
