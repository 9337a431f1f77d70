package settings

import (
	"cmp"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard/inventory"
)

// This file works out an event's times from its date, show time and time zone: when it starts, when its sale ends, and when it is
// over. Daylight saving may skip a local time or repeat it, so each conversion handles both cases.

// Local returns a time in the venue's time zone.
func (s *Settings) Local(t time.Time) time.Time { return t.In(localtime.Zone(s.Timezone)) }

// Format writes a time for people at the venue.
func (s *Settings) Format(t time.Time) string { return localtime.Format(s.Local(t)) }

// When returns the event's date, with its show time if it has one.
func (s *Settings) When() string { return strings.TrimSpace(s.EventDate + " " + s.ShowTime) }

// MovedFrom reports whether the date, the show time or, after a change of time zone, the start differs from the old settings.
func (s *Settings) MovedFrom(old *Settings) bool {
	return s.When() != old.When() || !s.StartsAt.Equal(old.StartsAt)
}

// Title returns the event's name and its present date, which differs from the date in its id after a postponement.
func (s *Settings) Title() string {
	if s.IsStock() {
		return cmp.Or(s.Name, s.StockID)
	}
	return strings.TrimPrefix(s.Name+", "+s.When(), ", ")
}

// starts returns the moments at which the event may start, in the venue's zone. Usually there is one. There are two if daylight saving
// repeats the show time, and an error if it skips the show time. An event without a show time starts at the first moment of its day.
func (s *Settings) starts() ([]time.Time, error) {
	day, err := input.ParseDate("event_date", s.EventDate)
	if err != nil {
		return nil, err
	}
	zone := localtime.Zone(s.Timezone)
	found := []time.Time{localtime.NextDay(day.AddDate(0, 0, -1), zone)} // the first moment of the day
	if s.ShowTime != "" {
		clock, err := time.Parse(time.DateOnly+" 15:04", s.EventDate+" "+s.ShowTime)
		if err != nil || len(s.ShowTime) != 5 || strings.Contains(s.ShowTime, " ") {
			return nil, input.Invalid("show_time", "%q is not a real time as HH:MM", s.ShowTime)
		}
		found = localtime.Occurrences(clock, zone)
		if len(found) == 0 {
			return nil, input.Invalid("show_time", "%s does not exist on %s in %s: clocks go forward", s.ShowTime, s.EventDate, s.Timezone)
		}
	}
	if !localtime.InRange(found[0]) {
		return nil, input.Invalid("event_date", "%s %v", s.EventDate, localtime.ErrRange)
	}
	return found, nil
}

// setStart sets StartsAt. old holds the event's settings before a change, and is nil for a new event.
func (s *Settings) setStart(old *Settings) error {
	// An unchanged time zone is not checked again, because earlier releases accepted more zones.
	sameZone := old != nil && old.Timezone == s.Timezone
	if !sameZone {
		if err := localtime.CheckZone(s.Timezone); err != nil {
			return input.Invalid("timezone", "%v", err)
		}
	}

	// An event that has not moved keeps its start. When daylight saving repeats a show time, earlier releases may have chosen its second
	// occurrence, and computing the start again would move the event.
	if sameZone && old.EventDate == s.EventDate && old.ShowTime == s.ShowTime {
		s.StartsAt = old.StartsAt
		return nil
	}

	found, err := s.starts()
	if err == nil {
		s.StartsAt = found[0].UTC()
	}
	return err
}

// correctStart moves the start of an event without a show time to its own day. Such an event starts at midnight. On a day whose midnight
// is skipped by daylight saving, earlier releases stored 23:00 of the day before instead.
func (s *Settings) correctStart() {
	if s.ShowTime != "" || s.Local(s.StartsAt).Hour() != 23 {
		return
	}
	if found, err := s.starts(); err == nil {
		s.StartsAt = found[0].UTC()
	}
}

// checkSale checks when the sale begins and ends, and rounds these times to milliseconds.
func (s *Settings) checkSale() error {
	var err error
	s.OnsaleAt, err = s.saleTime("onsale_at", s.OnsaleAt, s.OnsaleLocal)
	if err != nil {
		return err
	}
	s.OffsaleAt, err = s.saleTime("offsale_at", s.OffsaleAt, s.OffsaleLocal)
	if err != nil {
		return err
	}
	if s.OnsaleAt != nil && s.OffsaleAt != nil && !s.OffsaleAt.After(*s.OnsaleAt) {
		return input.Refused(invalid.EndsTooEarly, "offsale_at", "%s is not after onsale_at, %s", s.Format(*s.OffsaleAt), s.Format(*s.OnsaleAt))
	}
	return s.checkRelativeOffsale()
}

// saleTime converts an optional time, or else the text local, to whole milliseconds in UTC, and checks its year. It returns a new
// pointer, because the caller's spec shares the old one.
func (s *Settings) saleTime(field string, at *time.Time, local string) (*time.Time, error) {
	if at == nil && local != "" {
		parsed, err := localtime.Parse(local, s.Timezone)
		if err != nil {
			return nil, input.Invalid(field, "%v", err)
		}
		at = &parsed
	}
	if at == nil {
		return nil, nil
	}
	t := at.UTC().Truncate(time.Millisecond)
	if t.Year() < 1970 || t.Year() > 9999 {
		return &t, input.Invalid(field, "is not between the years 1970 and 9999")
	}
	return &t, nil
}

// StartOfDay returns the first moment of the event's day in its time zone.
func (s *Settings) StartOfDay() time.Time {
	day, _ := time.Parse(time.DateOnly, s.EventDate) // New has checked it
	return localtime.NextDay(day.AddDate(0, 0, -1), localtime.Zone(s.Timezone))
}

// EndOfDay returns the end of the event's day in its time zone.
func (s *Settings) EndOfDay() time.Time {
	day, _ := time.Parse(time.DateOnly, s.EventDate) // New has checked it
	return localtime.NextDay(day, localtime.Zone(s.Timezone))
}

// DefaultOffsale returns the end of the sale for an event that sets none, in unix ms: the end of the event's day, even if that has
// passed. It rejects a sale that would begin only after it.
func (s *Settings) DefaultOffsale() (int64, error) {
	if !s.TakesPlace() {
		return 0, nil
	}
	end := s.EndOfDay()
	if !localtime.InRange(end) {
		return 0, input.Invalid("event_date", "the sale would end with %s, which is after the year 9999 in UTC: use an earlier date, or set offsale_at", s.EventDate)
	}
	if s.OnsaleAt != nil && !s.OnsaleAt.Before(end) {
		return 0, input.Invalid("onsale_at", "%s is after the day of the event, %s, with which the sale ends: use an earlier time, or set offsale_at", s.Format(*s.OnsaleAt), s.EventDate)
	}
	return max(end.UnixMilli(), 1), nil // 0 would mean never
}

// missedAt returns the time from which a seat is of no use any more: the show time, or else the end of the event's day. If
// OffsaleBeforeSeconds ends the sale even later, that end counts instead, because it says that late arrivals are expected.
func (s *Settings) missedAt() time.Time {
	missed := s.StartsAt
	if s.ShowTime == "" {
		missed = s.EndOfDay()
	}
	if s.OffsaleBeforeSeconds == nil {
		return missed
	}
	if end := s.relativeOffsale(); end.After(missed) {
		return end
	}
	return missed
}

// Outlasts returns a function that reports whether a hold expires too late for its seats to be sold again. Times are in unix ms. The
// function is true only for long holds, such as one that staff make for an invoice. A short hold may well run into the show, because its
// buyer is still paying.
func (s *Settings) Outlasts(now int64) func(expires int64) bool {
	missed := s.missedAt().UnixMilli()
	return func(expires int64) bool { return !s.IsStock() && expires > missed && inventory.IsLong(expires-now) }
}

// EndsAfter is how long after its start an event has ended.
const EndsAfter = 24 * time.Hour

// HasEnded reports whether an event has ended that begins at start and whose sale ends at offsale, in unix ms. An event whose
// sale has no end does not end.
func HasEnded(start time.Time, offsale int64, now time.Time) bool {
	return offsale != 0 && offsale <= now.UnixMilli() && !now.Before(start.Add(EndsAfter))
}
