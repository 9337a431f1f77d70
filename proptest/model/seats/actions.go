package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Actions returns all possible actions by name. An action that is listed under several names is that much more likely.
func (x *Run) Actions() map[string]func() error {
	one := func(make func() Op) func() error { return func() error { return x.Do(make()) } }

	// While the run plays a version without checkouts, a paid action books a hold instead.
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

		"begin": one(x.begin), "prepare": x.prepare, "prepare more": x.prepare, "decide": one(x.decide),
		"decide more": one(x.decide), "resolve": one(x.resolve), "resolve more": one(x.resolve), "ack": one(x.ack),

		"retry": one(x.retry), "retry more": one(x.retry), "repeat": one(x.repeat),

		"pay": paid(one(x.pay)), "pay again": paid(one(x.payAgain)), "checkout": paid(x.checkout), "checkout more": paid(x.checkout),
		"checkout again":  paid(x.checkout),
		"untimely report": one(x.anyReport), "untimely report more": one(x.anyReport), "untimely reports": one(x.anyReport), "trim": paid(one(x.cancelSome)), "trim more": paid(one(x.cancelSome)),
		"deliver": paid(one(x.deliver)), "set dead letter": paid(one(x.setAside)), "set dead letter more": paid(one(x.setAside)), "end": paid(one(x.endPayment)),

		"time": x.Wait, "clock back": x.clockBack, "sweep": x.Sweep, "grind": x.churnHolds, "grind bundles": x.churnBundles, "grind checkouts": paid(x.churnCheckouts),
		"reload": x.reload, "restore": x.restore, "freeze": x.freeze, "thaw": x.Thaw,
	}
}

func (x *Run) isOldVersion() bool { return !x.m.Feed.Begun && len(x.m.bookings()) < x.oldBookings }

// Wait lets time pass: a little, until about when something is due, or beyond the retention.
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

func (x *Run) prepare() error {
	c := *x.claim().(*shard.Claim)
	c.Any = false
	c.Key = inventory.Key{}

	// Prefer an open bundle that this group decides and that has no holds yet.
	c.Txn = x.txn()
	for _, b := range x.m.Bundles {
		unprepared := b.State == shard.BundleOpen && b.Home == 0 && len(b.Parts) == 0
		if unprepared && x.Roll(2) == 0 {
			c.Txn = shard.Txn{Bundle: b.Number}
		}
	}
	return x.Do(&c)
}

// churnHolds grants and releases enough holds that some are forgotten, which happens 64 at a time.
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

// churnBundles is churnHolds for claims on two events.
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
