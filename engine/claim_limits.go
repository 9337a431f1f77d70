package engine

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	defaultLease = 30 * time.Second
	// longestHold is the longest TTL that needs no special permission.
	longestHold = time.Hour
)

func (c *claim) chooseTTL(r *HoldRequest) error {
	switch {
	case r.TTL != 0:
		c.ttl = r.TTL
	case r.Mode == ModeLease:
		c.ttl = defaultLease
	default:
		// This includes a lease that the event's default mode or ModeAuto chose. A caller that did not ask for a lease will not
		// renew it.
		c.ttl = time.Duration(c.parts[0].ref.Settings.HoldSeconds) * time.Second
	}
	if err := checkTTL("ttl_seconds", c.ttl); err != nil {
		return err
	}

	// If a buyer asks for a longer TTL than an event allows, the hold is shortened without an error.
	if c.buyer {
		for i := range c.parts {
			c.ttl = min(c.ttl, buyerTTL(c.parts[i].ref))
		}
	}
	return nil
}

func checkTTL(field string, d time.Duration) error {
	if d < time.Second || d > MaxLongHold || d%time.Millisecond != 0 {
		return input.Invalid(field, "%v is not between 1 second and 1 hour, or 45 days with the permission to run sales, in whole milliseconds", d)
	}
	return nil
}

func checkLongHold(ctx context.Context, d time.Duration) error {
	if d <= longestHold {
		return nil
	}
	if !CallerFrom(ctx).Identity.May(access.Run) {
		return input.Invalid("ttl_seconds", "%v is more than 1 hour, which needs the permission to run sales", d)
	}
	return checkTTL("ttl_seconds", d)
}

func buyerTTL(ref *catalog.Event) time.Duration {
	return time.Duration(ref.Settings.HoldSeconds) * time.Second
}

// lifeOf returns the strictest of the parts' limits on a hold's life, including extensions.
func lifeOf(parts ...claimPart) (life inventory.Life) {
	for i := range parts {
		life = life.And(parts[i].ref.Settings.HoldLife())
	}
	return life
}

// upgradeLimits tells the log that an event allows buyers to make large claims. An older release may have stored the event's settings
// without that limit, and the log would then apply the default.
func (c *claim) upgradeLimits(ctx context.Context, ref *catalog.Event) error {
	if !c.buyer {
		return nil
	}
	lacks, err := lacksBuyerSeats(ref)
	if err != nil || !lacks {
		return err
	}
	if c.isBatched() {
		return errMustWait
	}
	return storeBuyerSeats(ctx, ref)
}

// lacksBuyerSeats reports whether the log lacks an event's raised limit for buyers. Once the log has it, no lock is taken.
func lacksBuyerSeats(ref *catalog.Event) (lacks bool, err error) {
	if ref.Settings.HoldLimits().BuyerSeats == 0 || ref.BuyerSeatsStored.Load() {
		return false, nil
	}
	err = txn.Group(ref.Replicas, ref.Group, func(s *shard.State) { lacks = s.Event(ref.No).HoldLimits().BuyerSeats == 0 })
	ref.BuyerSeatsStored.Store(err == nil && !lacks)
	return lacks, err
}

func storeBuyerSeats(ctx context.Context, ref *catalog.Event) error {
	cmd := &boxoffice.LimitHolds{Event: ref.No, IfVersion: ref.Version, Limits: ref.Settings.LimitsToStore()}
	_, err := ref.Replicas.Commit(ctx, ref.Group, cmd)
	if _, hasOutcome := errors.AsType[*outcome.Error](err); hasOutcome {
		return replicas.NotApplied(err) // Whatever became of the command, the buyer's request was not made.
	}
	return err
}

// pairCompanions rejects companion seats without an accessible seat. A changed hold may keep as many lone companion seats as it
// had in replaced, its old seats.
func (c *claim) pairCompanions(ctx context.Context, ref *catalog.Event, it *inventory.Item, replaced []uint32, atCounter bool) error {
	switch {
	case !ref.Settings.PairCompanions:
		return nil
	case atCounter && c.isBatched():
		return errMustWait
	case atCounter && identityFrom(ctx).May(access.Run): // Staff at the counter are exempt.
		return nil
	case it.Best != nil:
		return checkCompanions(ref, int(it.Best.Accessible), int(it.Best.Companion))
	}

	// The seats are named. Reject the item if it has more companion seats without a wheelchair space than the old hold had.
	const noAccessibleSeats = 0
	added := loneCompanions(ref, it.Seats) - loneCompanions(ref, replaced)
	return checkCompanions(ref, noAccessibleSeats, added)
}

// loneCompanions counts the companion seats in a list without an accessible seat. Those of a table that is sold whole do not
// count, since nobody could leave them out.
func loneCompanions(ref *catalog.Event, seats []uint32) (n int) {
	for _, code := range seats {
		if code >= uint32(ref.Chart.Len()) { // Places in areas have higher codes, and come last.
			break
		}
		switch seat := ref.Chart.Seat(code); {
		case seat.Accessible:
			return 0
		case seat.Companion && !ref.Chart.SoldWhole(code):
			n++
		}
	}
	return n
}
