package engine

import (
	"cmp"
	"context"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Extend sets a hold's end to now + TTL, at most to Hold.ExtendableUntil. A buyer gets at most the event's HoldSeconds at a
// time. Errors: *NotExtendableError if the hold already lasts as long as it may; ErrHoldExpired or ErrHoldReleased if it has ended;
// ErrStaleFencingToken if the token is not the hold's, or one of its seats has been granted again since;
// ErrPaymentOpen while the hold is being paid; ErrAlreadyBooked; ErrUnknownHold.
func (eng *Engine) Extend(ctx context.Context, r ExtendRequest) (Hold, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return Hold{}, err
	}
	hasToken := r.FencingToken != 0 || len(r.FencingTokens) > 0
	ref, n, _, err := e.findHold(ctx, r.HoldID,
		input.Required("fencing_token", hasToken), checkTTL("ttl_seconds", r.TTL), checkLongHold(ctx, r.TTL))
	if err != nil {
		return Hold{}, err
	}
	token, err := fencingToken(ctx, ref, n, r.FencingToken, r.FencingTokens)
	if err != nil {
		return Hold{}, err
	}

	cmd := &shard.Extend{Event: ref.No, Hold: n, Token: token, TTL: r.TTL.Milliseconds()}

	// The command carries the buyer's limit, because the hold's events may be in several groups.
	if limitsCaller(ctx) {
		cmd.BuyerTTL, err = buyerTTLOfHold(ctx, ref, n)
		if err != nil {
			return Hold{}, err
		}
	}

	return commit(ctx, txn.Op[Hold]{
		Event: ref, Key: idempotencyKey(ctx, "extend", r.IdempotencyKey), Fields: []string{r.HoldID, strconv.FormatUint(token, 10), r.TTL.String()},
		Idempotent: true, // A second extension by the same TTL moves the end by moments only.
		Command: func(_ *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd.Key = key
			return cmd, nil
		},
		ReadBack: func(_ *catalog.Event, res *shard.Result) (Hold, error) {
			h, _, err := readHoldAfter(ctx, ref, n, res)
			return h, err
		},
	})
}

// buyerTTLOfHold returns the shortest limit for a buyer's TTL among the hold's events, in milliseconds.
func buyerTTLOfHold(ctx context.Context, ref *catalog.Event, n uint32) (int64, error) {
	var bundle shard.BundleInfo
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		_, number, found := v.Inventory().HoldState(n)
		bundle, _ = v.Seats().Bundle(number)
		if !found || bundle.State == shard.BundleOpen { // An open bundle has not been granted yet.
			return ErrUnknownHold
		}
		return nil
	}); err != nil {
		return 0, err
	}

	ttl := buyerTTL(ref)
	for _, part := range bundle.Parts {
		group := cmp.Or(int(part.Group), ref.Group) // A part in the bundle's own group has the Group 0.
		event, err := ref.Catalog.ByNumber(ctx, group, part.Event)
		if err != nil {
			return 0, err
		}
		ttl = min(ttl, buyerTTL(event))
	}
	return ttl.Milliseconds(), nil
}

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

	// Read the hold before the check, so that a hold that ends in between is never returned as valid.
	h, _, err := readHold(ctx, ref, n)
	if err != nil {
		return Hold{}, err
	}
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		if err := v.Seats().CheckUsable(v.Now, v.No, n, token); err != ErrAlreadyBooked {
			return err
		}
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

// fencingToken returns the token for the log to check. If the request has a token for each event, fencingToken checks them itself
// and returns the first event's. Tokens never change, so a read is enough.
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
