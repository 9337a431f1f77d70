package api

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/botcheck"
)

// A claim, which is a request for seats, can be abused in two ways: to hold seats that are never bought, and to guess secret codes.
// Those codes are vouchers, and the channel keys that open a presale. This file limits both. A claim is counted before the engine
// decides it, so that many simultaneous claims cannot exceed a limit. What turns out to be harmless is refunded afterwards.

// chargeClaim applies bot protection to a claim, and counts it against the caller's limits on holds and on guesses. Unless it returns an
// error, the charge must be settled when the claim has been decided.
func (a *API) chargeClaim(ctx context.Context, caller engine.Caller, claim *engine.HoldRequest) (charge claimCharge, err error) {
	// If this caller has to prove that it is not a bot, verify its solution to the challenge.
	if a.People.Asks(caller, botcheck.Hold) {
		eventID := claim.EventID
		if len(claim.Items) > 0 {
			eventID = claim.Items[0].EventID // in a claim for several events, the first event's challenge counts for all
		}
		if err := a.People.Check(ctx, botcheck.Hold, claim.HolderID, eventID); err != nil {
			return charge, err
		}
	}

	charge.settleHold, err = a.Limiter.Hold(caller)
	if err != nil {
		return charge, err
	}
	charge.settleGuess, err = a.guess(caller, claim)
	if err != nil {
		charge.settleHold("") // no hold was made, so refund it
	}
	return charge, err
}

// claimCharge is what a claim has been charged. Its functions refund the charges that the claim's result does not justify.
type claimCharge struct {
	settleHold  func(holdID string)
	settleGuess func(error) // nil if no voucher or channel key was counted
}

// settle takes the claim's result. holdID is "" if the claim was rejected.
func (c claimCharge) settle(holdID string, err error) {
	c.settleHold(holdID)
	if c.settleGuess != nil {
		c.settleGuess(err)
	}
}

// guess counts a claim's vouchers and channel keys against the caller's limit on wrong guesses. The caller must call settle with the
// engine's error, which may be nil. settle itself is nil if nothing was counted.
func (a *API) guess(caller engine.Caller, claim *engine.HoldRequest) (settle func(error), err error) {
	if !hasSecretCode(claim) || !a.Limiter.Limits(caller) {
		return nil, nil
	}

	// A claim is one guess, unless it tries several keys as alternatives.
	alternativeKeys, keysDiffer := countAlternativeKeys(claim)
	reportWrong, err := a.Limiter.Guess(caller, max(alternativeKeys, 1))
	if err != nil {
		return nil, err
	}

	return func(err error) {
		provenWrong := errors.Is(err, engine.ErrUnknownVoucher) || errors.Is(err, engine.ErrUnknownChannel)
		// A claim with alternatives has only one result, which does not show whether each of its keys was right. So its keys count as
		// wrong guesses. The exception is a claim that was granted and has the same key in every alternative: that key must be right.
		provenRight := err == nil && !keysDiffer
		possiblyWrong := alternativeKeys > 0 && !provenRight
		reportWrong(provenWrong || possiblyWrong)
	}, nil
}

// hasSecretCode reports whether the claim or one of its items has a voucher or a channel key.
func hasSecretCode(claim *engine.HoldRequest) bool {
	for i := range claim.Items {
		if claim.Items[i].Voucher != "" || claim.Items[i].ChannelKey != "" {
			return true
		}
	}
	return claim.Voucher != "" || claim.ChannelKey != ""
}

// countAlternativeKeys examines a claim with AnyOf, whose items are alternatives. It returns the number of distinct channel keys in the
// items, and whether any two items differ in their key, counting a missing key as different. For other claims it returns 0 and false.
func countAlternativeKeys(claim *engine.HoldRequest) (distinct int, differ bool) {
	if !claim.AnyOf {
		return 0, false
	}
	var keys []string
	for i := range min(len(claim.Items), engine.MaxItems) {
		key := claim.Items[i].ChannelKey
		if key != claim.Items[0].ChannelKey {
			differ = true
		}
		if key != "" && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return len(keys), differ
}

// countGuess runs a call that tries a voucher or a channel key, either of which may be "". A wrong code counts against the same
// limit as in a claim.
func (a *API) countGuess(ctx context.Context, voucher, channelKey string, call func() error) error {
	settle, err := a.guess(engine.CallerFrom(ctx), &engine.HoldRequest{Voucher: voucher, ChannelKey: channelKey})
	if err != nil {
		return err
	}
	err = call()
	if settle != nil {
		settle(err)
	}
	return err
}
