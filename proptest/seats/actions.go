package seats

import (
	"github.com/usherhq/usher/proptest/chance"
)

// Actions returns all possible actions by name.
func (x *Run) Actions() map[string]func() error {
	one := func(make func() Op) func() error { return func() error { return x.Do(make()) } }
	paid := func(do func() error) func() error {
		return func() error {
			if x.isOldVersion() {
				return x.Do(x.book())
			}
			return do()
		}
	}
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
		"time": x.Wait, "clock back": x.clockBack, "sweep": x.Sweep, "grind": x.grind, "grind bundles": x.grindBundles, "grind checkouts": paid(x.grindCheckouts),
		"reload": x.reload, "restore": x.restore, "freeze": x.freeze, "thaw": x.Thaw,
	}
}

// isOldVersion reports whether this world still runs a version without checkouts in the log.
func (x *Run) isOldVersion() bool { return !x.m.Feed.Begun && len(x.m.bookings()) < x.oldBookings }

// Play creates a world and makes a number of steps in it.
func Play(d chance.Dice, s Subject, steps int) error {
	x, err := NewRun(d, s, nil)
	if err != nil {
		return err
	}
	return chance.Play(steps, chance.Stepper(x), x.Thaw)
}
