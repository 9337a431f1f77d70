package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// This file checks fencing tokens. A fencing token is a number that grows with each grant in an event, so it exposes a holder whose
// seats have since been granted to somebody else.
//
// The log identifies a hold by its event, ref, and its number there, n. A group is the events that share one Raft log.

// Fence lets another system check whether this token still owns the hold's seats, before it writes
// something on the holder's behalf. The result is linearizable. The token of a booked hold stays valid
// until the booking is cancelled. Errors: ErrStaleFencingToken if the token is not the hold's, or one of
// its seats has been granted again since; ErrHoldExpired; ErrHoldReleased; ErrUnknownHold.
func (eng *Engine) Fence(ctx context.Context, holdID string, token uint64) (Hold, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.HoldID(holdID), input.Required("token", token != 0))
	if err != nil {
		return Hold{}, err
	}

	// Only the hold's own group must be linearizable: the other groups of a multi-event hold may be without a leader.
	if err := e.replicas.CatchUp(ctx, ref.Group, replicas.Linearizable); err != nil {
		return Hold{}, err
	}

	// Read the hold before the check: if it ends in between, Fence rejects it, and never returns an ended
	// hold as valid.
	h, _, err := readHold(ctx, ref, n)
	if err != nil {
		return Hold{}, err
	}
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		// CheckUsable returns nil if the hold is active and the token is valid. Only a booked hold needs a further check.
		if err := v.Seats().CheckUsable(v.Now, v.No, n, token); err != ErrAlreadyBooked {
			return err
		}
		// The token of a booked hold is valid until the booking is cancelled.
		info, _ := v.Inventory().HoldInfo(n)
		if b, ok := v.Inventory().BookingInfo(info.Booking); ok && b.State == inventory.BookingCancelled {
			return ErrHoldReleased
		}
		return nil
	}); err != nil {
		return Hold{}, err
	}
	return h, nil
}

// fencingToken returns the token that a request presents for hold n. Most requests have a single token, which the log checks.
// A request for a hold on several events may list a token for each in byEvent instead. fencingToken then checks them itself, and
// returns the first event's. Tokens never change, so a read is enough.
func fencingToken(ctx context.Context, ref *catalog.Event, n uint32, token uint64, byEvent map[string]uint64) (uint64, error) {
	if len(byEvent) == 0 {
		return token, nil
	}

	h, _, err := readHold(ctx, ref, n)
	if err != nil {
		return 0, err
	}
	actual := map[string]uint64{h.EventID: h.FencingToken}
	for _, item := range h.Items {
		actual[item.EventID] = item.FencingToken
	}

	// The request must have the right token for each of the hold's events, and no other tokens.
	for _, id := range input.SortedKeys(byEvent) {
		want, inHold := actual[id]
		if !inHold {
			return 0, input.Invalid("fencing_tokens."+id, "is not an event of this hold")
		}
		if want != byEvent[id] {
			return 0, ErrStaleFencingToken
		}
	}
	for _, id := range input.SortedKeys(actual) {
		if _, given := byEvent[id]; !given {
			return 0, input.Invalid("fencing_tokens."+id, "is missing")
		}
	}
	if token != 0 && token != h.FencingToken {
		return 0, ErrStaleFencingToken
	}
	return h.FencingToken, nil
}
