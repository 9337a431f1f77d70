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
	// defaultLease is the TTL of a lease whose request names none. A lease is a hold that its holder keeps renewing.
	defaultLease = 30 * time.Second
	// longestHold is the longest TTL that needs no special permission.
	longestHold = time.Hour
)

// chooseTTL sets how long the claim's hold will last.
func (c *claim) chooseTTL(r *HoldRequest) error {
	switch {
	case r.TTL != 0:
		c.ttl = r.TTL
	case r.Mode == ModeLease:
		c.ttl = defaultLease
	default:
		// This also covers a claim that became a lease through the event's default mode or through ModeAuto. A caller that did not
		// ask for a lease will not renew it, so it lasts as long as a normal hold.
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

// checkTTL rejects a TTL that no caller may have. field is its name in the error.
func checkTTL(field string, d time.Duration) error {
	if d < time.Second || d > MaxLongHold || d%time.Millisecond != 0 {
		return input.Invalid(field, "%v is not between 1 second and 1 hour, or 45 days with the permission to run sales, in whole milliseconds", d)
	}
	return nil
}

// checkLongHold rejects a TTL beyond longestHold, unless the caller may run sales.
func checkLongHold(ctx context.Context, d time.Duration) error {
	if d <= longestHold {
		return nil
	}
	if !CallerFrom(ctx).Identity.May(access.Run) {
		return input.Invalid("ttl_seconds", "%v is more than 1 hour, which needs the permission to run sales", d)
	}
	return checkTTL("ttl_seconds", d)
}

// buyerTTL returns the longest TTL that a buyer gets in an event.
func buyerTTL(ref *catalog.Event) time.Duration {
	return time.Duration(ref.Settings.HoldSeconds) * time.Second
}

// lifeOf returns the maximum lifetime of a hold with these parts, including extensions: the strictest limit of their events.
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
		return errMustWait // A commit would block the batch, so the claim is run again on its own.
	}
	return storeBuyerSeats(ctx, ref)
}

// lacksBuyerSeats reports whether an event's settings raise the limit of buyers, but the log does not know that. Once the log does, it
// takes no lock.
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

// pairCompanions rejects an item, the seats that a claim asks of one event, if it has companion seats but no accessible seat.
// If a hold is being changed, replaced lists its old seats, and the item may keep as many lone companion seats as the hold had.
func (c *claim) pairCompanions(ctx context.Context, ref *catalog.Event, it *inventory.Item, replaced []uint32, atCounter bool) error {
	switch {
	case !ref.Settings.PairCompanions:
		return nil
	case atCounter && c.isBatched():
		return errMustWait // The claim is run again outside its batch, where the permissions of staff are checked.
	case atCounter && identityFrom(ctx).May(access.Run): // Staff at the counter are exempt.
		return nil
	case it.Best != nil:
		return checkCompanions(ref, int(it.Best.Accessible), int(it.Best.Companion))
	}

	// The seats are named. Reject the item if it has more companion seats without a wheelchair space than the old hold had.
	const noAccessibleSeats = 0 // loneCompanions has already taken them into account.
	added := loneCompanions(ref, it.Seats) - loneCompanions(ref, replaced)
	return checkCompanions(ref, noAccessibleSeats, added)
}

// loneCompanions counts the companion seats in a list, but returns 0 if the list has an accessible seat. The seats of a table that
// is sold whole do not count, since nobody could leave them out.
func loneCompanions(ref *catalog.Event, seats []uint32) (n int) {
	for _, code := range seats {
		if code >= uint32(ref.Chart.Len()) { // Higher codes stand for places in standing areas, and come last in the list.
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
