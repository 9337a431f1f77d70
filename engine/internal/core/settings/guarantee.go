package settings

import (
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
)

func (s *Settings) Guarantees() bool { return s.WaitingRoom != nil && s.WaitingRoom.Guarantee }

// tourLimit returns the limit per holder over all events that share the waiting room, or 0.
func (s *Settings) tourLimit() int {
	if s.WaitingRoom == nil {
		return 0
	}
	return s.WaitingRoom.PerHolder
}

// MostPerHolder returns the stricter of the event's and its waiting room's limits, or 0 if there is neither.
func (s *Settings) MostPerHolder() int {
	tour := s.tourLimit()
	switch {
	case s.Limits == nil || s.Limits.PerHolder == 0:
		return tour
	case tour == 0:
		return s.Limits.PerHolder
	}
	return min(tour, s.Limits.PerHolder)
}

// checkRoomLimits rejects a room's limit or guarantee that could not work. The room's defaults must be filled in.
func (s *Settings) checkRoomLimits() error {
	if tour := s.tourLimit(); tour != 0 && s.Limits != nil && tour < s.Limits.MinPerClaim {
		return input.Invalid("limits.min_per_claim", "%d is more than waiting_room.per_holder, %d: nothing could be sold", s.Limits.MinPerClaim, tour)
	}
	const field = "waiting_room.guarantee"
	switch {
	case !s.Guarantees():
		return nil
	case s.WaitingRoom.Scope == eventspec.ScopeSeries:
		return input.Invalid(field, `needs a waiting room of one event: set its scope to "event"`)
	case s.MostPerHolder() == 0:
		return input.Invalid(field, "needs limits.per_holder or waiting_room.per_holder, which says how many places a turn promises")
	case s.Orphans == eventspec.OrphansForbid:
		return input.Invalid(field, `cannot be combined with orphans "forbid", which can refuse the last free seats: use "avoid"`)
	}
	return nil
}

func (s *Settings) CheckGuarantee(x *chart.Index) error {
	if s.Guarantees() && x.Chart().HasWhole() {
		return input.Invalid("waiting_room.guarantee", "cannot be kept on a chart with tables or boxes that are sold whole, since their seats cannot be promised one by one")
	}
	return nil
}
