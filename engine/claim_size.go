package engine

import (
	"errors"
	"fmt"
)

// ErrClaimSize means that a claim is for fewer or more seats than the event allows in one. *ClaimSizeError has the numbers.
var ErrClaimSize = errors.New("usher: the claim is for too few or too many seats")

// ClaimSizeError says that a claim, or a party of a waiting list, is outside an event's Limits.MinPerClaim and MaxPerClaim; no
// seat was taken.
type ClaimSizeError struct {
	EventID  string
	Quantity int // seats and places that were asked for
	Min, Max int // that one claim may have
}

func (e *ClaimSizeError) Error() string {
	allowed := fmt.Sprintf("at most %d", e.Max)
	switch {
	case e.Min == e.Max:
		allowed = fmt.Sprintf("exactly %d", e.Min)
	case e.Quantity < e.Min:
		allowed = fmt.Sprintf("at least %d", e.Min)
	}
	return fmt.Sprintf("usher: %s is sold %s at a time, and this claim is for %d", e.EventID, allowed, e.Quantity)
}

// Is makes errors.Is(err, ErrClaimSize) true.
func (e *ClaimSizeError) Is(target error) bool { return target == ErrClaimSize }

// allow reports whether a claim may be for so many seats and places. l may be nil.
func (l *Limits) allow(people int) bool {
	return l == nil || people >= l.MinPerClaim && (l.MaxPerClaim == 0 || people <= l.MaxPerClaim)
}

// limitClaims reports whether there is a smallest or largest claim. l may be nil.
func (l *Limits) limitClaims() bool { return l != nil && l.MinPerClaim+l.MaxPerClaim > 0 }

// check refuses limits that are out of range, or that no claim could keep. l may be nil.
func (l *Limits) check() error {
	if l == nil {
		return nil
	}
	if *l == (Limits{}) {
		return &InvalidError{"limits.per_holder", "is required, or min_per_claim, or max_per_claim"}
	}
	for _, f := range []struct {
		name    string
		v, most int
	}{{"per_holder", l.PerHolder, maxPerHolder}, {"min_per_claim", l.MinPerClaim, MaxSeatsPerHold}, {"max_per_claim", l.MaxPerClaim, MaxSeatsPerHold}} {
		if f.v < 0 || f.v > f.most {
			return &InvalidError{"limits." + f.name, fmt.Sprintf("%d is not between 1 and %d", f.v, f.most)}
		}
		if f.v > 0 && f.v < l.MinPerClaim {
			return &InvalidError{"limits.min_per_claim", fmt.Sprintf("%d is more than %s, %d: nothing could be sold", l.MinPerClaim, f.name, f.v)}
		}
	}
	return nil
}

// checkClaimSize returns a *ClaimSizeError unless a claim of the event may be for so many seats and places.
func (ref *eventRef) checkClaimSize(people int) error {
	l := ref.settings.Limits
	if l.allow(people) {
		return nil
	}
	err := &ClaimSizeError{EventID: ref.id, Quantity: people, Min: max(l.MinPerClaim, 1), Max: l.MaxPerClaim}
	if err.Max == 0 {
		err.Max = MaxSeatsPerHold
	}
	return err
}
