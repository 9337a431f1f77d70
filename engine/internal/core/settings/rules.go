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

var modes = [...]eventspec.Mode{eventspec.ModeDirect, eventspec.ModeSkipLocked, eventspec.ModeOptimistic, eventspec.ModeLease, eventspec.ModeQueue, eventspec.ModeAuto}

// ModeNumber returns -1 for an unknown mode.
func ModeNumber(m eventspec.Mode) int { return slices.Index(modes[:], m) }

func ModeNames() []string {
	names := make([]string, len(modes))
	for i, m := range modes {
		names[i] = string(m)
	}
	return names
}

func CheckMode(field string, m eventspec.Mode) error { return input.OneOf(field, m, modes[:]...) }

// OrphanPolicies maps each policy to its form in the log.
var OrphanPolicies = map[eventspec.Orphans]seating.Orphans{
	"": seating.OrphansAllow, eventspec.OrphansAllow: seating.OrphansAllow, eventspec.OrphansAvoid: seating.OrphansAvoid, eventspec.OrphansForbid: seating.OrphansForbid,
}

func CheckOrphans(o eventspec.Orphans) error {
	return input.OneOf("orphans", o, eventspec.OrphansAllow, eventspec.OrphansAvoid, eventspec.OrphansForbid)
}

const maxPerHolder = 1000

func (s *Settings) Rules() inventory.Rules {
	r := inventory.Rules{Orphans: OrphanPolicies[s.Orphans], Gated: s.WaitingRoom != nil || s.Strategy == eventspec.ModeQueue}
	if s.Limits != nil && s.Limits.PerHolder > 0 {
		r.PerHolder = uint32(s.Limits.PerHolder)
	} else if s.roomCountsHolders() {
		r.PerHolder = inventory.CountHolders // count, but set no limit
	}
	return r
}

func (s *Settings) roomCountsHolders() bool {
	if s.WaitingRoom == nil {
		return false
	}
	return s.WaitingRoom.InvitedOnly || s.WaitingRoom.PerHolder != 0
}

func (s *Settings) HoldLife() inventory.Life {
	if s.Limits == nil {
		return inventory.LifeOf(0)
	}
	return inventory.LifeOf(uint32(s.Limits.MaxHoldSeconds))
}

// HoldLimits returns the limits on holds in the log's form. BuyerSeats is the highest of the limits per claim and the waiting
// room's limit per holder, if that can exceed some buyer's default.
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

// LimitsToStore returns HoldLimits with the limits of ticket types and the presales, which are too costly to compute for each
// claim. It leaves out OfferRules and ProductLimits, which depend on the chart.
func (s *Settings) LimitsToStore() inventory.HoldLimits {
	l := s.HoldLimits()
	l.NeedsTerms = s.Narrowed
	if types := s.TypeLimits(); len(types) > 0 {
		l.Types = &types
	}
	if presales := s.StoredPresales(); len(presales) > 0 {
		l.Presales = &presales
	}
	return l
}

// Narrows reports whether s forbids a claim without terms that was allowed under old, and that the log would grant.
func (s *Settings) Narrows(old *Settings) bool {
	least, most := s.claimSizes()
	oldLeast, oldMost := old.claimSizes()
	narrowsSizes := least > oldLeast || most < oldMost
	narrowsGuests := old.GuestCheckout && (!s.GuestCheckout || s.ConfirmEmail && !old.ConfirmEmail)
	return narrowsSizes || narrowsGuests || s.PairCompanions && !old.PairCompanions
}

func (s *Settings) claimSizes() (least, most int) {
	l := cmp.Or(s.Limits, new(eventspec.Limits))
	return max(l.MinPerClaim, 1), cmp.Or(l.MaxPerClaim, seating.MaxSeatsPerHold)
}

// GuestRules returns what the log needs to limit a network's share, and to hold no seats for a waiting guest who could not buy them.
func (s *Settings) GuestRules() network.Rules {
	rules := network.Rules{NoAnonymous: s.ConfirmEmail && !s.returnsToGate(), NoGuests: !s.GuestCheckout}
	if s.Limits != nil {
		rules.Percent = uint32(s.Limits.NetworkPercent)
	}
	return rules
}

// IsUnprotected reports whether a script can become any number of buyers at no cost.
func (s *Settings) IsUnprotected() bool { return s.GuestCheckout && !s.ConfirmEmail }

func (s *Settings) GuestWarnings() []chart.Problem {
	if !s.IsUnprotected() || s.IsStandalone() {
		return nil
	}
	return []chart.Problem{{
		Where:   "guest_checkout",
		Problem: "guests are anonymous, so a script with many IP addresses can hold the seats or win a draw: if the event may sell out, set confirm_email and limits.per_holder",
	}}
}

func AllowsClaim(l *eventspec.Limits, people int) bool {
	if l == nil {
		return true
	}
	withinMax := l.MaxPerClaim == 0 || people <= l.MaxPerClaim
	return people >= l.MinPerClaim && withinMax
}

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
