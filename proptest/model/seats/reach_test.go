package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// reachable lists every result that the generators must produce, since a random test says nothing about
// what it never reaches. Missing are only results that cannot occur here: four billion holds
// (ErrTooManyHolds), and a bad chunk, which shard's own tests send.
var reachable = map[string][]error{
	"Hold": {
		nil, shard.ErrUnknownEvent, inventory.ErrUnknownSeat, inventory.ErrDuplicateSeat, inventory.ErrBadRequest, inventory.ErrSeatsUnavailable,
		inventory.ErrNotOnSale, inventory.ErrSaleOver, inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull, inventory.ErrUnknownArea, inventory.ErrAdmissionRequired,
		inventory.ErrLimitExceeded, inventory.ErrOrphanSeats,
	},
	"Claim": {
		nil, shard.ErrUnknownEvent, inventory.ErrUnknownSeat, inventory.ErrDuplicateSeat, inventory.ErrBadRequest, inventory.ErrSeatsUnavailable,
		inventory.ErrNotOnSale, inventory.ErrSaleOver, inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull, inventory.ErrUnknownArea, inventory.ErrAdmissionRequired,
		inventory.ErrLimitExceeded, inventory.ErrOrphanSeats, inventory.ErrNoPlan, inventory.ErrUnknownChannel, inventory.ErrVersionConflict,
		shard.ErrUnknownBundle, shard.ErrBundleEnded,
	},
	"Extend": {
		nil, shard.ErrUnknownEvent, inventory.ErrUnknownHold, inventory.ErrBadRequest, inventory.ErrHoldExpired, inventory.ErrHoldReleased,
		inventory.ErrAlreadyBooked, inventory.ErrStaleFencingToken, inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull,
	},
	"Release": {
		nil, inventory.ErrUnknownHold, inventory.ErrAlreadyBooked, inventory.ErrStaleFencingToken, inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull,
		inventory.ErrTokenRequired,
	},
	"Book": {
		nil, inventory.ErrUnknownHold, inventory.ErrBadRequest, inventory.ErrHoldExpired, inventory.ErrHoldReleased, inventory.ErrTokenRequired,
		inventory.ErrAlreadyBooked, inventory.ErrStaleFencingToken, inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull,
	},
	"Cancel": {nil, inventory.ErrUnknownBooking, inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull},
	"Block": {
		nil, inventory.ErrUnknownSeat, inventory.ErrDuplicateSeat, inventory.ErrBadRequest, inventory.ErrSeatsUnavailable,
		inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull, inventory.ErrUnknownArea,
	},
	"Allot": {
		nil, inventory.ErrUnknownSeat, inventory.ErrDuplicateSeat, inventory.ErrBadRequest, inventory.ErrSeatsUnavailable,
		inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull,
	},
	"Begin":       {nil, inventory.ErrBadRequest, inventory.ErrIdempotencyMismatch, inventory.ErrIdempotencyFull},
	"Decide":      {nil, inventory.ErrBadRequest, shard.ErrUnknownBundle, shard.ErrBundleEnded, inventory.ErrIdempotencyFull},
	"Resolve":     {nil, inventory.ErrBadRequest},
	"Ack":         {nil, shard.ErrUnknownBundle},
	"CreateEvent": {nil, inventory.ErrBadRequest, shard.ErrEventExists, shard.ErrUnknownChart, seating.ErrBadPlan},
	"Expire":      {nil},
}

// outcomes lists what else must occur; see count.
var outcomes = []string{
	"replays", "lazy expiry by a claim", "forgotten holds", "forgotten answers", "swept holds", "cut sweeps", "cancelled bookings",
	"granted: several events", "granted: any, not the first", "granted: the same on all", "granted: the best", "granted: apart",
	"granted: substitutes", "granted: wanted with fan", "granted: areas", "granted: a lease", "granted: by a channel", "granted: as read",
	"granted: for a bundle here", "granted: for a bundle elsewhere", "suggested", "undecided conflicts", "a bundle's claim again",
	"bundle open", "bundle held", "bundle ended", "bundle booked", "bundle cancelled", "guest held", "guest booked", "guest cancelled",
	"forgotten bundles", "acknowledged", "old news", "granted after a restore", "used over a restore",
	"answered under the former key", "answered by a link", "granted: a span",
}

// reach returns how often each of them must occur.
func reach() property.Tally {
	const often = 5
	least := property.Tally{}
	for op, errs := range reachable {
		for _, err := range errs {
			least[answerName(op, err)] = often
		}
	}
	for _, what := range outcomes {
		least[what] = often
	}
	least[beyondTable] = 1
	least[answerName("Decide", inventory.ErrIdempotencyFull)] = 1 // the table of keys was filled between begin and commit
	return least
}

// playAndCount makes one run and counts what occurs.
func playAndCount(d property.Dice) (property.Tally, error) {
	x, err := NewRun(d)
	if err != nil {
		return nil, err
	}
	counts := property.Tally{}
	step := property.Stepper(x)
	var was stateBefore
	x.OnOp = func(_ int64, op Op) { was = x.stateBefore(op) }
	x.OnResult = func(op Op, out shard.Result) {
		x.count(op, out, counts)
		x.countPayments(op, out, was, counts)
	}
	for i := range 300 {
		keys := x.answers()
		if err := step(); err != nil {
			return nil, fmt.Errorf("step %d: %w", i, err)
		}
		counts["forgotten answers"] += max(0, keys-x.answers())
	}
	for _, e := range x.m.Events {
		for _, h := range e.Holds {
			counts["forgotten holds"] += one(h.Forgotten)
		}
		for _, b := range e.Bookings {
			counts["cancelled bookings"] += one(b.Cancelled)
		}
	}
	x.countEnds(counts)
	for _, b := range x.m.Bundles {
		counts["bundle "+stateNames[b.State]] += one(b.Home == 0)
		counts["forgotten bundles"] += one(b.Forgotten)
	}
	return counts, x.Thaw()
}

var stateNames = []string{"", "open", "held", "ended", "booked", "cancelled"}

func one(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// count counts the outcomes of a command.
func (x *Run) count(op Op, out shard.Result, counts map[string]int) {
	counts[answerName(commandName(op), out.Err)]++
	counts["replays"] += one(out.Replayed)
	for _, f := range out.Conflicts {
		counts["undecided conflicts"] += one(f.Undecided)
	}
	x.countRepeated(op, out, counts)
	counts["granted after a restore"] += one(out.Err == nil && !out.Replayed && x.grantedNow(op, out))
	counts["used over a restore"] += one(out.Err == nil && !out.Replayed && x.usedOver(op))
	switch c := op.(type) {
	case *shard.Expire:
		counts["swept holds"] += int(out.Count)
		counts["cut sweeps"] += one(out.More)
	case *shard.Hold:
		counts["lazy expiry by a claim"] += one(out.Err == nil && !out.Replayed && int(out.Version)-len(c.Seats) > x.versionBefore)
	case *shard.Claim:
		countClaim(c, out, counts)
	case *shard.Resolve:
		counts["guest "+stateNames[out.Bundle]] += one(out.Bundle == c.State)
	case *shard.Ack:
		counts["acknowledged"] += one(out.Err == nil && out.Bundle == c.State)
		counts["old news"] += one(out.Err == nil && out.Bundle != c.State)
	}
}

// countRepeated counts first answers that a command got although it had another key than before.
func (x *Run) countRepeated(op Op, out shard.Result, counts map[string]int) {
	plain := op
	former := ""
	if c, ok := op.(*Repeated); ok {
		plain = c.Op
		former = "answered under the former key"
	}
	no, ok := eventOf(plain)
	if !ok || !out.Replayed {
		return
	}
	switch a := x.m.Events[no].newest(x.now, keyOf(plain).Hash); {
	case a == nil && former != "":
		counts[former]++
	case a != nil && a.Link != [16]byte{}:
		counts["answered by a link"]++
	}
}

// grantedNow reports a grant in a later era than the first.
func (x *Run) grantedNow(op Op, out shard.Result) bool {
	_, hold := op.(*shard.Hold)
	return hold && len(x.m.Events[out.Event].Eras) > 0
}

// usedOver reports that a hold is extended or booked in a later era than its own.
func (x *Run) usedOver(op Op) bool {
	var no, hold uint32
	switch c := op.(type) {
	case *shard.Extend:
		no, hold = c.Event, c.Hold
	case *shard.Book:
		no, hold = c.Event, c.Hold
	default:
		return false
	}
	eras := x.m.Events[no].Eras
	return len(eras) > 0 && int(hold) <= eras[len(eras)-1].Holds
}

func countClaim(c *shard.Claim, out shard.Result, counts map[string]int) {
	if out.Err != nil {
		counts["suggested"] += one(len(out.Granted) > 0)
		return
	}
	if out.Replayed {
		counts["a bundle's claim again"] += one(c.Txn != shard.Txn{})
		return
	}
	counts["granted: several events"] += one(len(out.Granted) > 1)
	counts["granted: any, not the first"] += one(c.Any && out.Count > 0)
	counts["granted: the same on all"] += one(c.Same && len(out.Granted) > 1)
	counts["granted: a span"] += one(len(c.Adjacent) > 0)
	counts["granted: a lease"] += one(c.Lease)
	counts["granted: for a bundle here"] += one(c.Txn != shard.Txn{} && c.Txn.Home == 0)
	counts["granted: for a bundle elsewhere"] += one(c.Txn.Home != 0)
	if c.Any {
		return
	}
	for i, g := range out.Granted {
		it := &c.Items[i]
		seats := seatsIn(g.Seats)
		counts["granted: areas"] += one(len(seats) < len(g.Seats))
		counts["granted: by a channel"] += one(it.Channel != [16]byte{})
		counts["granted: as read"] += one(it.IfSince || it.Versions != nil)
		counts["granted: the best"] += one(it.Best != nil)
		counts["granted: apart"] += one(it.Best != nil && int(seats[len(seats)-1]-seats[0]) >= len(seats))
		counts["granted: substitutes"] += one(it.IfGone != inventory.GoneRefuse && !slices.Equal(g.Seats, it.Seats))
		counts["granted: wanted with fan"] += one(it.IfGone != inventory.GoneRefuse && slices.Equal(g.Seats, it.Seats))
	}
}

func (x *Run) answers() (n int) {
	for _, e := range x.m.Events {
		n += len(e.Answers)
	}
	return n
}
