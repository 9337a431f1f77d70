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

func (s *Settings) Local(t time.Time) time.Time { return t.In(localtime.Zone(s.Timezone)) }

func (s *Settings) Format(t time.Time) string { return localtime.Format(s.Local(t)) }

func (s *Settings) When() string { return strings.TrimSpace(s.EventDate + " " + s.ShowTime) }

func (s *Settings) MovedFrom(old *Settings) bool {
	return s.When() != old.When() || !s.StartsAt.Equal(old.StartsAt)
}

// Title has the present date, which differs from that in the id after a postponement.
func (s *Settings) Title() string {
	if s.IsStock() {
		return cmp.Or(s.Name, s.StockID)
	}
	return strings.TrimPrefix(s.Name+", "+s.When(), ", ")
}

// starts returns when the event starts: two moments if daylight saving repeats the show time, and an error if it skips that time.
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

func (s *Settings) setStart(old *Settings) error {
	// An unchanged time zone is not checked again, because earlier releases accepted more zones.
	sameZone := old != nil && old.Timezone == s.Timezone
	if !sameZone {
		if err := localtime.CheckZone(s.Timezone); err != nil {
			return input.Invalid("timezone", "%v", err)
		}
	}

	// Keep the start: where daylight saving repeats a show time, earlier releases may have chosen its second occurrence.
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

// correctStart repairs the start of an event without a show time. Where daylight saving skips midnight, earlier releases stored
// 23:00 of the day before.
func (s *Settings) correctStart() {
	if s.ShowTime != "" || s.Local(s.StartsAt).Hour() != 23 {
		return
	}
	if found, err := s.starts(); err == nil {
		s.StartsAt = found[0].UTC()
	}
}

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

// saleTime converts at, or else local, to whole milliseconds in UTC. It returns a new pointer, because the caller's spec shares
// the old one.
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

func (s *Settings) StartOfDay() time.Time {
	day, _ := time.Parse(time.DateOnly, s.EventDate) // New has checked it
	return localtime.NextDay(day.AddDate(0, 0, -1), localtime.Zone(s.Timezone))
}

func (s *Settings) EndOfDay() time.Time {
	day, _ := time.Parse(time.DateOnly, s.EventDate) // New has checked it
	return localtime.NextDay(day, localtime.Zone(s.Timezone))
}

// DefaultOffsale returns the end of the event's day in Unix milliseconds, even if that has passed, for an event that sets no end
// of sale.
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

// missedAt returns when a seat becomes useless: at the show time, or else at the end of the day. If OffsaleBeforeSeconds ends the
// sale later, that end counts, because it says that late arrivals are expected.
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

// Outlasts returns a test of whether a hold expires too late for its seats to be sold again. Times are in Unix milliseconds. Only
// long holds count: a short one may well run into the show, because its buyer is still paying.
func (s *Settings) Outlasts(now int64) func(expires int64) bool {
	missed := s.missedAt().UnixMilli()
	return func(expires int64) bool { return !s.IsStock() && expires > missed && inventory.IsLong(expires-now) }
}

const EndsAfter = 24 * time.Hour

// HasEnded reports whether an event is over. offsale is in Unix milliseconds. An event whose sale has no end does not end.
func HasEnded(start time.Time, offsale int64, now time.Time) bool {
	return offsale != 0 && offsale <= now.UnixMilli() && !now.Before(start.Add(EndsAfter))
}
