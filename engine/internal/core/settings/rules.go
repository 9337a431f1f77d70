package settings

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// This file validates the rules of an event's sale, and converts them to the forms in which the log enforces them.

// modes lists the ways in which a claim can get its seats. An event's mode is its setting Strategy.
var modes = [...]eventspec.Mode{eventspec.ModeDirect, eventspec.ModeSkipLocked, eventspec.ModeOptimistic, eventspec.ModeLease, eventspec.ModeQueue, eventspec.ModeAuto}

// ModeNumber returns the mode's index in modes, or -1 if it is unknown.
func ModeNumber(m eventspec.Mode) int { return slices.Index(modes[:], m) }

// ModeNames returns the names of the modes, by number.
func ModeNames() []string {
	names := make([]string, len(modes))
	for i, m := range modes {
		names[i] = string(m)
	}
	return names
}

// CheckMode rejects an unknown mode.
func CheckMode(field string, m eventspec.Mode) error { return input.OneOf(field, m, modes[:]...) }

// OrphanPolicies maps each policy on orphans, which are single free seats between taken ones, to its form in the log.
var OrphanPolicies = map[eventspec.Orphans]seating.Orphans{
	"": seating.OrphansAllow, eventspec.OrphansAllow: seating.OrphansAllow, eventspec.OrphansAvoid: seating.OrphansAvoid, eventspec.OrphansForbid: seating.OrphansForbid,
}

// CheckOrphans rejects an unknown policy.
func CheckOrphans(o eventspec.Orphans) error {
	return input.OneOf("orphans", o, eventspec.OrphansAllow, eventspec.OrphansAvoid, eventspec.OrphansForbid)
}

// maxPerHolder is the highest Limits.PerHolder.
const maxPerHolder = 1000

// Rules returns the event's rules in the log's form. Gated means that a claim needs an admission from the waiting room. PerHolder limits
// the places of one holder, the owner of holds and bookings.
func (s *Settings) Rules() inventory.Rules {
	r := inventory.Rules{Orphans: OrphanPolicies[s.Orphans], Gated: s.WaitingRoom != nil || s.Strategy == eventspec.ModeQueue}
	if s.Limits != nil && s.Limits.PerHolder > 0 {
		r.PerHolder = uint32(s.Limits.PerHolder)
	} else if s.roomCountsHolders() {
		r.PerHolder = inventory.CountHolders // the log counts each holder's places, but sets no limit
	}
	return r
}

// roomCountsHolders reports whether the event's waiting room needs the number of each holder's places, for its invitations or for its own
// limit per holder.
func (s *Settings) roomCountsHolders() bool {
	if s.WaitingRoom == nil {
		return false
	}
	return s.WaitingRoom.InvitedOnly || s.WaitingRoom.PerHolder != 0
}

// HoldLife returns how long the event's holds can last.
func (s *Settings) HoldLife() inventory.Life {
	if s.Limits == nil {
		return inventory.LifeOf(0)
	}
	return inventory.LifeOf(uint32(s.Limits.MaxHoldSeconds))
}

// HoldLimits returns the event's limits on holds in the log's form. BuyerSeats is the highest of the event's limits per claim and its
// waiting room's limit per holder (tourLimit), if that can exceed the default of some buyer.
func (s *Settings) HoldLimits() (l inventory.HoldLimits) {
	if n := s.tourLimit(); n > inventory.LeastGuestSeats {
		l.BuyerSeats = uint32(n)
	}
	if s.Limits == nil {
		return l
	}
	l.Life = uint32(s.Limits.MaxHoldSeconds)
	if n := max(s.Limits.MinPerClaim, s.Limits.MaxPerClaim); n > inventory.LeastGuestSeats {
		l.BuyerSeats = max(l.BuyerSeats, uint32(n))
	}
	return l
}

// LimitsToStore returns the limits that are written to the log when the settings change. They are HoldLimits together with the limits of
// ticket types and the presales, which are too costly to compute for each claim. The result leaves out the OfferRules, by which the log
// holds seats for waiting buyers, and the ProductLimits, because those depend on the chart.
func (s *Settings) LimitsToStore() inventory.HoldLimits {
	l := s.HoldLimits()
	if types := s.TypeLimits(); len(types) > 0 {
		l.Types = &types
	}
	if presales := s.StoredPresales(); len(presales) > 0 {
		l.Presales = &presales
	}
	return l
}

// GuestRules returns the rules for guests, who are buyers without an account, in the log's form. One rule limits the percentage of the
// event that the guests of one IP network may take. The others say whether guests may buy at all, and whether they must confirm an email
// address. The log needs these so that it holds no seats for a waiting guest who could not buy them.
func (s *Settings) GuestRules() network.Rules {
	rules := network.Rules{NoAnonymous: s.ConfirmEmail, NoGuests: !s.GuestCheckout}
	if s.Limits != nil {
		rules.Percent = uint32(s.Limits.NetworkPercent)
	}
	return rules
}

// IsUnprotected reports whether a script can become any number of buyers at no cost. That is the case if guests may buy without
// confirming an email address.
func (s *Settings) IsUnprotected() bool { return s.GuestCheckout && !s.ConfirmEmail }

// GuestWarnings warns of a sale for which IsUnprotected is true. A standalone event is only a waiting room without seats, and gets no
// warning.
func (s *Settings) GuestWarnings() []chart.Problem {
	if !s.IsUnprotected() || s.IsStandalone() {
		return nil
	}
	return []chart.Problem{{
		Where:   "guest_checkout",
		Problem: "guests are anonymous, so a script with many IP addresses can hold the seats or win a draw: if the event may sell out, set confirm_email and limits.per_holder",
	}}
}

// AllowsClaim reports whether the limits allow a claim for this many seats and places. l may be nil.
func AllowsClaim(l *eventspec.Limits, people int) bool {
	if l == nil {
		return true
	}
	withinMax := l.MaxPerClaim == 0 || people <= l.MaxPerClaim
	return people >= l.MinPerClaim && withinMax
}

// checkLimits rejects limits that are out of range, or that no claim could satisfy. l may be nil.
func checkLimits(l *eventspec.Limits) error {
	if l == nil {
		return nil
	}
	if l.IsEmpty() {
		return input.Invalid("limits.per_holder", "is required, unless per_product, min_per_claim, max_per_claim, max_hold_seconds or network_percent is set")
	}
	if l.MaxHoldSeconds != 0 {
		if err := input.InRange("limits.max_hold_seconds", l.MaxHoldSeconds, 1, inventory.MaxLongTTL/1000); err != nil {
			return err
		}
	}
	if err := input.InRange("limits.network_percent", cmp.Or(l.NetworkPercent, network.DefaultPercent), 1, 100); err != nil {
		return err
	}

	// Each limit on the number of seats is optional. If it is set, it must allow the smallest claim.
	seatLimits := []struct {
		name     string
		v, limit int
	}{
		{"per_holder", l.PerHolder, maxPerHolder},
		{"min_per_claim", l.MinPerClaim, seating.MaxSeatsPerHold},
		{"max_per_claim", l.MaxPerClaim, seating.MaxSeatsPerHold},
	}
	for _, f := range seatLimits {
		if f.v < 0 || f.v > f.limit {
			return input.Invalid("limits."+f.name, "%d is not between 1 and %d", f.v, f.limit)
		}
		if f.v > 0 && f.v < l.MinPerClaim {
			return input.Invalid("limits.min_per_claim", "%d is more than %s, %d: nothing could be sold", l.MinPerClaim, f.name, f.v)
		}
	}
	return checkProducts(l)
}
