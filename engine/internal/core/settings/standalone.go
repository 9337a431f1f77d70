package settings

import (
	"cmp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/input"
)

const (
	standaloneMaxActive    = 500
	standaloneNewPerMinute = 600
)

// IsStandalone reports whether the event has no seats, and exists only for a waiting room that guards another website.
func (s *Settings) IsStandalone() bool { return s.WaitingRoom != nil && s.WaitingRoom.Standalone }

func (s *Settings) NeedSeats(field string) error {
	if s.IsStandalone() {
		return input.Invalid(field, "is not possible with waiting_room.standalone, which means that the event has no seats")
	}
	return nil
}

func (s *Settings) fillStandalone(old *Settings) error {
	if !s.IsStandalone() {
		// An event cannot cease to be standalone. Report the changed room rather than the missing chart.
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

// gatePath is where the gate receives visitors who return from the queue.
const gatePath = "/.usher/"

// returnsToGate reports whether a gate joins the waiting room for its visitors. They cannot confirm an e-mail address for such a
// place, so ConfirmEmail must not end it.
func (s *Settings) returnsToGate() bool {
	return s.IsStandalone() && slices.ContainsFunc(s.WaitingRoom.ReturnURLs, func(url string) bool { return strings.HasSuffix(url, gatePath) })
}
