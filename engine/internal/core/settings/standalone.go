package settings

import (
	"cmp"

	"github.com/usherhq/usher/engine/internal/core/input"
)

// This file handles standalone events. Such an event has no chart and sells no seats: it exists only for its waiting room, which
// guards another website.

// The default limits of a standalone waiting room.
const (
	standaloneMaxActive    = 500
	standaloneNewPerMinute = 600
)

// IsStandalone reports whether the event is only a waiting room, and has no seats.
func (s *Settings) IsStandalone() bool { return s.WaitingRoom != nil && s.WaitingRoom.Standalone }

// NeedSeats returns the error for a field that is about seats if the event is standalone, and otherwise nil.
func (s *Settings) NeedSeats(field string) error {
	if s.IsStandalone() {
		return input.Invalid(field, "is not possible with waiting_room.standalone, which means that the event has no seats")
	}
	return nil
}

// fillStandalone fills in the defaults of a standalone event, and rejects settings about seats. Any other event must have a chart.
// old is nil for a new event.
func (s *Settings) fillStandalone(old *Settings) error {
	if !s.IsStandalone() {
		// An event cannot cease to be standalone. The error then names the changed room, and not the missing chart.
		if old != nil && old.IsStandalone() {
			return checkRoomChange(old.WaitingRoom, s.WaitingRoom)
		}
		return input.CheckID("chart_id", s.ChartID)
	}

	switch {
	case s.ChartID != "":
		return s.NeedSeats("chart_id")
	case len(s.Prices) > 0:
		return s.NeedSeats("prices")
	case s.WaitingRoom.PerHolder != 0:
		return s.NeedSeats("waiting_room.per_holder")
	case s.WaitingRoom.Guarantee:
		return s.NeedSeats("waiting_room.guarantee")
	}
	room := *s.WaitingRoom
	room.MaxActive = cmp.Or(room.MaxActive, standaloneMaxActive)
	room.NewPerMinute = cmp.Or(room.NewPerMinute, standaloneNewPerMinute)
	s.WaitingRoom = &room
	if old == nil {
		s.GuestCheckout = true // visitors need no account; a shop that signs its own tokens can turn this off later
	}
	return nil
}
