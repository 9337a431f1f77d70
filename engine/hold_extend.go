package engine

import (
	"cmp"
	"context"
	"strconv"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file gives a hold more time. The TTL (time to live) of an extension counts from now, and not from the hold's old end.
//
// The log identifies a hold by its event, ref, and its number there, n. A fencing token is the number that the hold got with its
// grant, and proves that the caller's hold still owns the seats.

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

	// A buyer's extension is limited. The command carries that limit, because the hold's events may be in several Raft groups.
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

// buyerTTLOfHold returns the longest TTL that a buyer gets for hold n, in milliseconds: the shortest limit among its events.
func buyerTTLOfHold(ctx context.Context, ref *catalog.Event, n uint32) (int64, error) {
	// A hold on several events is a bundle, which lists a part for each event. Other holds have no parts.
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
