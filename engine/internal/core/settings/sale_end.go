package settings

import (
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/invalid"
)

// ChosenOffsale returns the end of sale that the event sets, if any.
func (s *Settings) ChosenOffsale() (end time.Time, ok bool) {
	switch {
	case s.OffsaleAt != nil:
		return *s.OffsaleAt, true
	case s.OffsaleBeforeSeconds != nil:
		return s.relativeOffsale(), true
	}
	return time.Time{}, false
}

// relativeOffsale applies OffsaleBeforeSeconds. Without a show time, the seconds are subtracted from midnight by the local clock,
// so that the sale ends at the usual hour even on a day when clocks change.
func (s *Settings) relativeOffsale() time.Time {
	before := time.Duration(*s.OffsaleBeforeSeconds) * time.Second
	if s.ShowTime != "" {
		return s.StartsAt.Add(-before)
	}
	day, _ := time.Parse(time.DateOnly, s.EventDate) // New has checked it
	return localtime.At(day.Add(-before), localtime.Zone(s.Timezone))
}

func (s *Settings) checkRelativeOffsale() error {
	const field = "offsale_before_seconds"
	switch {
	case s.OffsaleBeforeSeconds == nil:
		return nil
	case s.OffsaleAt != nil:
		return input.Invalid(field, "cannot be combined with offsale_at: set only one of them")
	case s.IsStandalone():
		return input.Invalid(field, "is not possible with waiting_room.standalone, whose date only names the room: set offsale_at")
	}
	if err := input.InRange(field, *s.OffsaleBeforeSeconds, eventspec.MinOffsaleBeforeSeconds, eventspec.MaxOffsaleBeforeSeconds); err != nil {
		return err
	}
	end := s.relativeOffsale()
	if !localtime.InRange(end) {
		return input.Invalid(field, "ends the sale at a time that %v", localtime.ErrRange)
	}
	if s.OnsaleAt != nil && !end.After(*s.OnsaleAt) {
		return input.Refused(invalid.EndsTooEarly, field, "ends the sale %s, which is not after onsale_at, %s", s.Format(end), s.Format(*s.OnsaleAt))
	}
	return nil
}
