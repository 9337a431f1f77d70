package engine

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// A late payment succeeds after its hold has expired. The events of a bundle may be in different groups, so the engine claims
// their seats anew. If that succeeds the payment books them, and otherwise it is refunded.

const lateTTL = time.Minute

// reserveAgain claims the seats of an expired bundle again if settle reports that it was paid. After an error the result is
// unknown, and the provider's response must be recorded later.
//
// If the process crashes before settle is in the log, the next call finds the same hold by its key, or makes a new one if that
// has expired.
func (e *instance) reserveAgain(ctx context.Context, ref *catalog.Event, checkout *shard.CheckoutInfo, settle *shard.Settle) error {
	paid := settle.Word == shard.ReportAuthorized || settle.Word == shard.ReportCaptured
	if checkout.State != shard.CheckoutLapsed || !paid {
		return nil
	}
	return e.replaceHold(ctx, ref, checkout.Hold, strconv.Itoa(int(checkout.Number)), settle)
}

// replaceHold claims an expired bundle's seats again, and sets settle.Anew or settle.Gone. Calls with the same name share their
// new hold.
func (e *instance) replaceHold(ctx context.Context, ref *catalog.Event, expired uint32, name string, settle *shard.Settle) error {
	again, err := e.claimAgain(ctx, ref, expired)
	if errors.Is(err, ErrUnknownHold) {
		settle.Gone = true
		return nil
	}
	if err != nil || again == nil {
		return err
	}

	// A key that an earlier call has used returns that call's hold. If that hold has ended, try the next key.
	for try := 0; ; try++ {
		key := txn.Key{Operation: "late money", Value: name + "." + strconv.Itoa(try)} // wording:keep. The same for every caller
		again.key, _, err = key.For(ref, "")
		if err != nil {
			return err
		}

		var granted Hold
		err := again.run(ctx, &granted)
		err = again.count(err)
		switch {
		case cannotClaimAgain(err):
			settle.Gone = true
			return nil
		case err != nil:
			return err
		}

		number, h, err := e.rereadLateHold(ctx, ref, granted.HoldID)
		if err != nil {
			return err
		}
		switch {
		case h.Status == HoldHeld && !h.ExpiresAt.After(h.ServerTime): // after a restart, for example
			return errors.New("usher: the new hold for a late payment has expired, and its seats are not free yet")
		case h.Status != HoldReleased && h.Status != HoldExpired:
			return e.bookLateHold(ctx, ref, number, settle)
		}

		// This hold has ended. All groups must know that before the next claim.
		if err := e.bundles.AwaitEnd(ctx, ref.Group, ref.No, number); err != nil {
			return err
		}
	}
}

// bookLateHold makes settle book a new hold. If the series of a span has gained an event in between, the payment is refunded
// instead, and the hold expires after lateTTL.
func (e *instance) bookLateHold(ctx context.Context, ref *catalog.Event, hold uint32, settle *shard.Settle) error {
	events, err := txn.Get(ctx, ref, func(v txn.View) ([]uint32, error) { return eventsOfSpan(v, hold), nil })
	if err == nil {
		err = e.catalog.CheckUnbroken(ctx, ref.Group, events)
	}
	switch {
	case errors.Is(err, catalog.ErrSpanBroken):
		settle.Gone = true
	case err != nil:
		return err
	default:
		settle.Anew = hold
	}
	return nil
}

// rereadLateHold returns a hold's current state, because the claim's response may have been replayed.
func (e *instance) rereadLateHold(ctx context.Context, ref *catalog.Event, holdID string) (uint32, Hold, error) {
	_, number, err := catalog.HoldID(holdID)(ctx, e.catalog)
	if err != nil {
		return 0, Hold{}, err
	}
	if err := e.replicas.AwaitWrites(ctx, ref.Group); err != nil {
		return 0, Hold{}, err
	}
	h, _, err := readHold(ctx, ref, number)
	return number, h, err
}

func cannotClaimAgain(err error) bool {
	if errors.Is(err, ErrIdempotencyFull) { // A full store of idempotency keys may stay full for a day.
		return true
	}
	return claims.IsRefusal(err) && !undecided(err)
}

func undecided(err error) bool {
	taken, ok := errors.AsType[*SeatsUnavailableError](err)
	return ok && taken.Undecided
}

// claimAgain returns a claim for the seats of an ended bundle, or nil for a hold of one event, which the log grants again by
// itself. The error is ErrUnknownHold if the hold's record is gone.
func (e *instance) claimAgain(ctx context.Context, ref *catalog.Event, hold uint32) (*claim, error) {
	if err := e.bundles.AwaitEnd(ctx, ref.Group, ref.No, hold); err != nil {
		return nil, err
	}
	info, parts, err := records.HoldParts(ctx, records.Ref{Event: ref, Number: hold}, nil)
	if err != nil || len(parts) == 1 {
		return nil, err
	}

	// The claim needs no admission by a waiting room.
	c := &claim{e: e, holder: info.Holder, mode: ModeDirect, ttl: lateTTL, admission: claimAdmission{ok: true}}
	if info.Lease {
		c.mode = ModeLease
	}
	for _, part := range parts {
		if len(part.Seats) == 0 {
			return nil, ErrUnknownHold
		}
		terms, err := billing.TermsForLatePayment(ctx, part.Event, part.Hold)
		if err != nil {
			return nil, err
		}

		// Seats of a channel have gone back to it, so the claim needs the channel's key.
		key, err := txn.Get(ctx, part.Event, func(v txn.View) ([16]byte, error) {
			return v.Inventory().KeyOf(v.Office.PriceTerms(v.No, part.Hold).Channel.Name), nil
		})
		if err != nil {
			return nil, err
		}
		c.parts = append(c.parts, claimPart{ref: part.Event, item: inventory.Item{Event: part.Event.No, Seats: part.Seats, Channel: key}, terms: terms})
	}
	return c, nil
}
