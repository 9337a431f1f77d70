package engine

import (
	"cmp"
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// If the items of a claim with AnyOf are in several groups, they are tried one after the other. Each try has an idempotency key of its
// own, derived from the caller's.
//
// No group sees all tries, and several attempts of the request may be in flight at different nodes. So an attempt closes a refused try
// before it makes the next one: it logs a rejection under the try's key, for which later attempts get ErrRemembered. Each try is thus
// either granted or closed for all attempts, and no attempt gets past the granted one. If all tries are closed, a retry makes another
// round of them, with new keys.

func (c *claim) claimFirstPossible(ctx context.Context, h *Hold) error {
	// A request without an idempotency key has no other attempts, so it needs one round, and closes no tries.
	if c.key.IsZero() {
		const round = 0
		return c.tryRound(ctx, round, h)
	}

	// Look for the hold of an earlier attempt.
	if found, err := c.replayAnyItem(ctx, h); found {
		return err
	}

	// Skip the rounds that earlier attempts have closed, and run the next one.
	for round := range anyOfRounds {
		if err := c.tryRound(ctx, round, h); err != errRoundOver {
			return err
		}
	}
	return &SeatsUnavailableError{EventID: c.parts[0].ref.ID}
}

// anyOfRounds is how many rounds one idempotency key allows. After the last, every retry is refused.
const anyOfRounds = 16

// errRoundOver means that an earlier attempt began this round, and all its tries are closed. The items may have become available since.
var errRoundOver = errors.New("usher: the claim needs another round")

// tryRound tries each item until one is granted. Otherwise it returns the first item's refusal, or errRoundOver if another
// attempt had closed that try.
func (c *claim) tryRound(ctx context.Context, round int, h *Hold) error {
	refusal := errRoundOver
	for i := range c.parts {
		err := c.onlyItem(round, i).runInGroup(ctx, h)
		if errors.Is(err, ErrRemembered) {
			continue // Another attempt has closed the try.
		}

		// Only a definite refusal leads to the next item. A grant or any other error ends the claim.
		refused := OutcomeOf(err) == OutcomeNotApplied && claims.IsRefusal(err)
		if !refused {
			return err
		}
		if i == 0 {
			refusal = err
		}
		if c.key.IsZero() {
			continue
		}

		// Closing a try writes to the log, so stop at the first refusal if no later item has a chance.
		if i == 0 {
			if possible, err := c.mayGetLaterItem(ctx, round); !possible {
				return cmp.Or(err, refusal)
			}
		}
		if closed, err := c.closeTry(ctx, round, i, h); !closed {
			return err
		}
	}
	return refusal
}

// replayAnyItem writes to h the hold of an earlier attempt. It checks all rounds, because closed tries are forgotten before the
// hold that followed them.
func (c *claim) replayAnyItem(ctx context.Context, h *Hold) (found bool, _ error) {
	var res shard.Result
	for round := range anyOfRounds {
		for i := range c.parts {
			request := c.requestOfTry(round, i)
			hasResult, err := request.Recall(&res)
			if err != nil {
				return false, err
			}
			if !hasResult || res.Err == ErrRemembered {
				continue
			}
			if res.Err != nil {
				return true, res.Err
			}
			return true, c.onlyItem(round, i).replay(ctx, &res, h)
		}
	}
	return false, nil
}

// mayGetLaterItem reports whether an item after the first may be granted or replayed. It writes nothing, so that a rush on
// sold-out events does not fill their idempotency tables with closed tries.
func (c *claim) mayGetLaterItem(ctx context.Context, round int) (bool, error) {
	var res shard.Result
	for i := 1; i < len(c.parts); i++ {
		request := c.requestOfTry(round, i)
		ref := c.parts[i].ref
		if err := c.e.replicas.CatchUpToReject(ctx, ref.Group); err != nil {
			return false, err
		}

		// Ask this node's replica whether the log would refuse the try.
		cmd := c.claimOf(ref.Group, []inventory.Item{c.parts[i].item})
		now := c.e.replicas.Reader(ref.Group).Now()
		refused := false
		if err := txn.Group(c.e.replicas, ref.Group, func(s *shard.State) {
			cmd.Key = s.KnownKey(now, ref.No, request.Key, request.Former)
			refused = s.RefuseClaim(now, cmd, &res) && claims.IsRefusal(res.Err)
		}); err != nil {
			return false, err
		}
		if !refused {
			return true, nil
		}
	}
	return false, nil
}

// closeTry ensures that no attempt is granted the try of item i. If one already was, it writes that hold to h, and returns false
// and nil.
func (c *claim) closeTry(ctx context.Context, round, i int, h *Hold) (closed bool, _ error) {
	const retryable = true
	request := c.requestOfTry(round, i)
	res, err := request.Propose(ctx, &shard.Reject{Event: request.Event.No, Key: request.Key}, retryable)
	err = cmp.Or(err, res.Err)
	switch {
	case err == ErrRemembered:
		return true, nil
	case err != nil:
		return false, err
	case res.Replayed:
		return false, c.onlyItem(round, i).replay(ctx, &res, h)
	}
	return true, nil
}

func (c *claim) onlyItem(round, i int) *claim {
	request := c.requestOfTry(round, i)
	one := *c
	one.parts = c.parts[i : i+1]
	one.key, one.formerKey = request.Key, request.Former
	return &one
}

// requestOfTry derives the idempotency key of a try. Logs have these keys, so the derivation must never change.
func (c *claim) requestOfTry(round, i int) txn.Request {
	// Items count from 1, so that no try has the caller's own key.
	derive := func(hash [16]byte) [16]byte {
		hash[14] ^= byte(round)
		hash[15] ^= byte(i + 1)
		return hash
	}
	request := txn.Request{Event: c.parts[i].ref, Key: c.key}
	if !c.key.IsZero() {
		request.Key.Hash = derive(c.key.Hash)
	}

	if c.formerKey != nil {
		request.Former = new(derive(*c.formerKey))
	}
	return request
}
