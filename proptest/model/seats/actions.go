package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file lists the random actions of a Run, which compares a group's real state machine with its model. Most actions generate one
// command, and hand it to Do, which applies it to both and compares the results. The actions that move the clock or send many commands
// follow the list.
//
// x.m is the model, x.last is the result of the last command, and x.Roll(n) draws a number below n. x.now is the time of the last command,
// and x.stamp is the leader's clock, both in milliseconds. Records that have ended are "forgotten" (dropped) after inventory.Retention.

// Actions returns all possible actions by name. An action that is listed under several names is that much more likely.
func (x *Run) Actions() map[string]func() error {
	// one turns a generator of commands into an action.
	one := func(make func() Op) func() error { return func() error { return x.Do(make()) } }

	// paid wraps an action that needs checkouts. While the run plays a version without them, the action books a hold instead.
	paid := func(do func() error) func() error {
		return func() error {
			if x.isOldVersion() {
				return x.Do(x.book())
			}
			return do()
		}
	}

	// The "grind" actions create and end many records, so that some are forgotten.
	return map[string]func() error{
		"claim": one(x.hold), "claim again": one(x.hold), "claim more": one(x.hold),
		"extend": one(x.extend), "release": one(x.release), "book": one(x.book), "book more": one(x.book), "cancel": one(x.cancel),
		"block": one(x.block), "expire": one(x.expire), "create": one(x.create), "illegal": one(x.illegal), "illegal more": one(x.illegal),
		"choose": one(x.claim), "choose again": one(x.claim), "choose more": one(x.claim), "allot": one(x.allot),

		// These actions are the steps of the two-phase commit for bundles, which are holds over several events.
		"begin": one(x.begin), "prepare": x.prepare, "prepare more": x.prepare, "decide": one(x.decide),
		"decide more": one(x.decide), "resolve": one(x.resolve), "resolve more": one(x.resolve), "ack": one(x.ack),

		// These actions send a command again with its idempotency key.
		"retry": one(x.retry), "retry more": one(x.retry), "repeat": one(x.repeat),

		// These actions concern payments, partial cancellations ("trim") and webhooks.
		"pay": paid(one(x.pay)), "pay again": paid(one(x.payAgain)), "checkout": paid(x.checkout), "checkout more": paid(x.checkout),
		"checkout again":  paid(x.checkout),
		"untimely report": one(x.anyReport), "untimely report more": one(x.anyReport), "untimely reports": one(x.anyReport), "trim": paid(one(x.cancelSome)), "trim more": paid(one(x.cancelSome)),
		"deliver": paid(one(x.deliver)), "set dead letter": paid(one(x.setAside)), "set dead letter more": paid(one(x.setAside)), "end": paid(one(x.endPayment)),

		// These actions move the clock, let records expire, and test snapshots.
		"time": x.Wait, "clock back": x.clockBack, "sweep": x.Sweep, "grind": x.churnHolds, "grind bundles": x.churnBundles, "grind checkouts": paid(x.churnCheckouts),
		"reload": x.reload, "restore": x.restore, "freeze": x.freeze, "thaw": x.Thaw,
	}
}

// isOldVersion reports whether the run still plays a version without checkouts in the log. Some runs do so for their first x.oldBookings
// bookings, unless a command starts the feed of bookings earlier.
func (x *Run) isOldVersion() bool { return !x.m.Feed.Begun && len(x.m.bookings()) < x.oldBookings }

// Wait lets time pass: not at all, a little, until about the moment when something is due, or more than a
// day.
func (x *Run) Wait() error {
	from := max(x.now, x.stamp)
	to := from
	switch x.Roll(16) {
	case 0:
		to += inventory.Retention + int64(x.Roll(3)) - 1
	case 1, 2, 3, 4:
		to = x.dueTime(from) + int64(x.Roll(3)) - 1
	case 5, 6:
		to += int64(x.Roll(2_500))
	default:
		to += int64(x.Roll(100))
	}
	x.stamp = max(from, to)
	return nil
}

// dueTime returns one of the next three due times.
func (x *Run) dueTime(from int64) int64 {
	at := slices.DeleteFunc(x.m.Moments(), func(t int64) bool { return t < from })
	if len(at) == 0 {
		return from
	}
	slices.Sort(at)
	return at[x.Roll(min(3, len(at)))]
}

// clockBack simulates a new leader whose clock is behind: time stands still.
func (x *Run) clockBack() error {
	x.stamp = x.now - int64(x.Roll(5_000))
	return nil
}

// Sweep expires everything that is due. Then nothing may be due any more.
func (x *Run) Sweep() error {
	if err := x.Do(&shard.Expire{Limit: 1 << 30}); err != nil {
		return err
	}
	if due := x.state.NextDue(); due <= x.now {
		return fmt.Errorf("nothing may be due after a complete sweep at %d, but something is due at %d, so the leader would sweep forever", x.now, due)
	}
	return nil
}

// prepare claims seats for a bundle (a multi-event hold) that is not decided yet, in this group or another.
func (x *Run) prepare() error {
	c := *x.claim().(*shard.Claim)
	c.Any = false
	c.Key = inventory.Key{}

	// Txn names the bundle. Prefer an open one that this group decides (Home is 0) and that has no holds yet.
	c.Txn = x.txn()
	for _, b := range x.m.Bundles {
		unprepared := b.State == shard.BundleOpen && b.Home == 0 && len(b.Parts) == 0
		if unprepared && x.Roll(2) == 0 {
			c.Txn = shard.Txn{Bundle: b.Number}
		}
	}
	return x.Do(&c)
}

// churnHolds grants and releases up to 70 holds of one event, so that some are forgotten, which happens 64 at a
// time.
func (x *Run) churnHolds() error {
	no, e := x.event()
	for range x.Roll(70) {
		err := x.Do(&shard.Hold{Event: no, Seats: x.seats(e, 2), TTL: inventory.MinTTL, Holder: []byte("grinder"), Admitted: true})
		if err == nil && x.last.Err == nil {
			err = x.Do(&shard.Release{Event: no, Hold: x.last.Number})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// churnBundles grants and releases up to 70 claims on two events, so that their bundles (multi-event holds) are forgotten.
func (x *Run) churnBundles() error {
	for range x.Roll(70) {
		c := &shard.Claim{TTL: inventory.MinTTL, Holder: []byte("grinder"), Admitted: true}
		for no, e := range x.m.Events[:min(2, len(x.m.Events))] {
			c.Items = append(c.Items, inventory.Item{Event: uint32(no), Seats: x.seats(e, 1)})
		}
		err := x.Do(c)
		if err == nil && x.last.Err == nil {
			err = x.Do(&shard.Release{Event: 0, Hold: x.last.Number})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
