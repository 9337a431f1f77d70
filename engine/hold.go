package engine

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Hold reserves everything in the request, or nothing. When it returns, a majority of replicas has the hold
// in its log. Errors: *InvalidError, *UnknownSeatError, *SeatsUnavailableError (with the unavailable
// seats), *VersionConflictError, *LimitError, *ClaimSizeError, *OrphanError, *PartOfWholeError, ErrUnknownEvent, ErrUnknownArea, ErrNotOnSale,
// ErrAdmissionRequired, ErrAdmissionInvalid, ErrAdmissionForeign, ErrAdmissionExpired,
// ErrAdmissionReplayed, ErrUnknownChannel, ErrNoPlan, those of idempotency keys, and those of consensus.
func (e *Engine) Hold(ctx context.Context, r HoldRequest) (h Hold, err error) {
	if err := e.check(ctx); err != nil {
		return h, err
	}
	c := singleClaims.Get().(*claim)
	if err = c.hold(ctx, e, &r, &h); err != nil {
		h = Hold{Routing: c.routing} // a rejected claim says how it was routed, too
	}
	if !c.shared {
		singleClaims.Put(c)
	}
	return h, err
}

var singleClaims = sync.Pool{New: func() any { return new(claim) }}

// hold takes a claim whose caller waits through all steps. It begins again if this node's view of an event was out of date.
func (c *claim) hold(ctx context.Context, e *Engine, r *HoldRequest, h *Hold) error {
	for try, approved := 1, false; ; try++ {
		c.reset(e)
		c.approved = approved
		err := c.findEvents(ctx, r)
		if err == nil {
			err = c.prepare(ctx, r)
		}
		if err == nil {
			err = c.openChannels(ctx, r.Channels)
		}
		prepared := err == nil
		if prepared {
			err = c.run(ctx, h)
		} else {
			err = c.replayOr(ctx, err, h) // the event's settings may have changed since the first response
		}
		again := false
		if err != nil && try < changeTries {
			again, err = c.catchUp(ctx, err, try)
		}
		switch {
		case again:
			approved = approved || prepared
		case prepared:
			return c.count(err)
		default:
			return err
		}
	}
}

// set sets the fields that follow from the hold's record. It leaves HoldID, the payment and the price to the caller, and
// SeatIDs if the caller has set them. now is the log time of the response, in unix ms.
func (h *Hold) set(ref *eventRef, info *inventory.HoldInfo, token, version uint64, now int64) {
	if h.SeatIDs == nil {
		h.SeatIDs, h.Areas = ref.places(info.Seats)
	}
	h.EventID, h.HolderID, h.Status, h.FencingToken, h.Version = ref.id, info.Holder, holdStatus[info.State], token, version
	h.HeldAt, h.ServerTime = unixMilli(info.HeldAt), unixMilli(now)
	if info.State == inventory.HoldBooked {
		h.BookingID = ref.bookingID(info.Booking)
	} else {
		h.ExpiresAt = unixMilli(info.Expires)
	}
	if info.Lease {
		h.Mode = ModeLease
	}
}

// asOfCommand sets a hold that was just read back to the state that a command left: the answer leaves out
// later changes.
func (h *Hold) asOfCommand(res *shard.Result) {
	h.Status, h.BookingID, h.Payment = HoldHeld, "", nil
	h.ExpiresAt, h.ServerTime, h.Version = unixMilli(res.Expires), unixMilli(res.Now), res.Version
}

func unixMilli(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

// HoldByID returns a hold. An ended hold can be read for 24 hours of log time. Errors: ErrUnknownHold, those of reads.
func (e *Engine) HoldByID(ctx context.Context, holdID string) (Hold, error) {
	if err := e.check(ctx); err != nil {
		return Hold{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Hold, holdID, ErrUnknownHold)
	if err != nil {
		return Hold{}, err
	}
	h, _, err := e.readHold(ctx, ref, n)
	return h, err
}

// readBack is readHold for a hold that this process has just written.
func (e *Engine) readBack(ctx context.Context, ref *eventRef, n uint32) (Hold, []uint32, error) {
	if err := e.replicas.AwaitWrites(ctx, ref.group); err != nil {
		return Hold{}, nil, err
	}
	return e.readHold(ctx, ref, n)
}

// readHold returns a hold's present state, and the codes of its seats. For a bundle only the hold in its
// first event can be read.
func (e *Engine) readHold(ctx context.Context, ref *eventRef, n uint32) (h Hold, seats []uint32, err error) {
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return Hold{}, nil, err
	}
	err = e.replicas.RetryAfterCatchUp(ctx, ref.group, func() error {
		h, seats, err = e.localHold(ctx, ref, n)
		return err
	})
	return h, seats, err
}

func (e *Engine) localHold(ctx context.Context, ref *eventRef, n uint32) (Hold, []uint32, error) {
	var info inventory.HoldInfo
	var bundle shard.BundleInfo
	var paid shard.CheckoutInfo
	var found, pays bool
	var token, version uint64
	g := e.replicas.Reader(ref.group)
	h := Hold{HoldID: ref.holdID(n)}
	err := g.View(func(s *shard.State) {
		ev := s.Event(ref.no)
		info, found = ev.HoldInfo(n)
		bundle, _ = s.Bundle(info.Bundle)
		if paid, pays = s.CheckoutOf(ref.no, n); !pays && info.State == inventory.HoldBooked {
			paid, pays = s.CheckoutOfBooking(ref.no, info.Booking), true
		}
		if moved := s.PaidFor(ref.no, paid.Booking); moved != 0 { // the hold has paid for a move, and its provider names it
			info.Booking, paid.Booking = moved, moved
		}
		token, version = ev.Token(n), ev.Version()
	})
	if err != nil {
		return Hold{}, nil, err
	}
	if !found {
		return Hold{}, nil, ErrUnknownHold
	}
	if info.Bundle != 0 {
		if bundle.Home != 0 || bundle.State == shard.BundleOpen || len(bundle.Parts) == 0 {
			return Hold{}, nil, ErrUnknownHold
		}
		if h.Items, err = e.readItems(ctx, ref.group, &bundle); err != nil {
			return Hold{}, nil, err
		}
	}
	h.set(ref, &info, token, version, g.Now())
	if pays {
		h.addPayment(ref, &paid)
	}
	if info.Bundle == 0 {
		err = e.priceHold(ctx, ref, n, info.Seats, &h)
	} else if h.Amount, h.parts.known, _, err = e.bundlePrice(ctx, ref.group, &bundle); errors.Is(err, ErrUnknownHold) {
		err = nil // a part that ended long ago has no seats any more
	}
	return h, info.Seats, err
}

var holdStatus = [...]HoldStatus{
	inventory.HoldHeld: HoldHeld, inventory.HoldBooked: HoldBooked, inventory.HoldReleased: HoldReleased, inventory.HoldExpired: HoldExpired,
}
