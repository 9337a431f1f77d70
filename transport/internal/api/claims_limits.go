package api

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/botcheck"
)

// chargeClaim applies bot protection, and the limits on holds and on guessed codes. It counts in advance, so that simultaneous
// claims cannot exceed a limit. Unless it fails, the charge must be settled when the claim has been decided.
func (a *API) chargeClaim(ctx context.Context, caller engine.Caller, claim *engine.HoldRequest) (charge claimCharge, err error) {
	if a.People.Asks(caller, botcheck.Hold) {
		eventID := claim.EventID
		if len(claim.Items) > 0 {
			eventID = claim.Items[0].EventID // the first event's challenge counts for all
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

type claimCharge struct {
	settleHold  func(holdID string)
	settleGuess func(error) // nil if no voucher or channel key was counted
}

// settle refunds what the result does not justify. holdID is "" if the claim was rejected.
func (c claimCharge) settle(holdID string, err error) {
	c.settleHold(holdID)
	if c.settleGuess != nil {
		c.settleGuess(err)
	}
}

// guess counts a claim's vouchers and channel keys against the limit on wrong guesses. settle must be called with the engine's
// error, and is nil if nothing was counted.
func (a *API) guess(caller engine.Caller, claim *engine.HoldRequest) (settle func(error), err error) {
	if !hasSecretCode(claim) || !a.Limiter.Limits(caller) {
		return nil, nil
	}

	alternativeKeys, keysDiffer := countAlternativeKeys(claim)
	reportWrong, err := a.Limiter.Guess(caller, max(alternativeKeys, 1))
	if err != nil {
		return nil, err
	}

	return func(err error) {
		provenWrong := errors.Is(err, engine.ErrUnknownVoucher) || errors.Is(err, engine.ErrUnknownChannel)
		// The one result of a claim with alternatives does not show which keys were right. They count as wrong, unless the claim
		// was granted and all have the same key.
		provenRight := err == nil && !keysDiffer
		possiblyWrong := alternativeKeys > 0 && !provenRight
		reportWrong(provenWrong || possiblyWrong)
	}, nil
}

func hasSecretCode(claim *engine.HoldRequest) bool {
	for i := range claim.Items {
		if claim.Items[i].Voucher != "" || claim.Items[i].ChannelKey != "" {
			return true
		}
	}
	return claim.Voucher != "" || claim.ChannelKey != ""
}

// countAlternativeKeys counts the distinct channel keys of a claim with AnyOf. differ reports whether any two items differ in
// their key, even by lacking one.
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

// countGuess applies a claim's limit on wrong codes to another call. Either code may be "".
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
