// Package settings validates an event's settings, and converts them to their forms in the log. The log stores them as
// JSON that it cannot read, beside the few rules that it enforces. The package does no I/O.
package settings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/localtime"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard/inventory"
)

// Settings are an event's settings as the log stores them, with the defaults filled in.
type Settings struct {
	eventspec.Spec
	StartsAt time.Time `json:"starts_at"`
	// FirstChannels are the channels of a new event, as encoded inventory.ChannelChanges. Spec.Channels is always nil
	// here, because it has the keys.
	FirstChannels []byte `json:"first_channels,omitempty"`
}

const (
	// MaxName is the maximum length of an event's name, in bytes.
	MaxName = 200

	defaultHoldSeconds = 480
)

// New fills in the defaults of a spec, and rejects invalid values. It leaves out the channels, and checks nothing that
// depends on the chart.
func New(spec *eventspec.Spec) (s *Settings, err error) {
	s = &Settings{Spec: *spec}
	s.Channels = nil
	s.Timezone, s.HoldSeconds, s.Strategy = cmp.Or(s.Timezone, "UTC"), cmp.Or(s.HoldSeconds, defaultHoldSeconds), cmp.Or(s.Strategy, eventspec.ModeDirect)
	if err := cmp.Or(input.CheckID("venue_id", s.VenueID), input.CheckID("chart_id", s.ChartID), input.CheckOptionalID("series", s.Series)); err != nil {
		return nil, err
	}
	if s.StartsAt, err = s.startsAt(); err != nil {
		return nil, err
	}
	return s, cmp.Or(
		input.InRange("hold_seconds", s.HoldSeconds, 1, 3600),
		CheckMode("strategy", s.Strategy),
		input.CheckPrintable("name", s.Name, MaxName),
		input.CheckOptionalText("Idempotency-Key", s.IdempotencyKey),
		s.checkSale(),
		CheckOrphans(s.Orphans),
		input.OneOf("cancel_on_dispute", s.CancelOnDispute, payment.DisputeOpen, payment.DisputeLost),
		checkLimits(s.Limits),
		s.fillRoom(),
	)
}

// Encode returns the settings as the log stores them.
func (s *Settings) Encode() ([]byte, error) {
	meta, err := json.Marshal(s)
	if len(meta) > inventory.MaxMetaLen {
		return nil, tooLarge(meta)
	}
	return meta, err
}

// tooLarge returns the error for encoded settings that exceed the limit. It names the largest setting.
func tooLarge(meta []byte) error {
	var all map[string]json.RawMessage
	_ = json.Unmarshal(meta, &all) // it was just encoded
	field := slices.MaxFunc(input.SortedKeys(all), func(a, b string) int { return len(all[a]) - len(all[b]) })
	size, advice := len(all[field]), ""
	switch field {
	case "first_channels":
		field = "channels"
	case "vouchers":
		advice = ": add vouchers in bulk instead, which does not count"
	}
	return input.Invalid(field, "takes %d bytes, and all settings of an event together may take %d, not %d%s", size, inventory.MaxMetaLen, len(meta), advice)
}

// Onsale returns when the sale begins, in unix ms; 0 means at once.
func (s *Settings) Onsale() int64 {
	if s.OnsaleAt == nil {
		return 0
	}
	return max(s.OnsaleAt.UnixMilli(), 0)
}

// Read decodes the result of Encode.
func Read(eventID string, meta []byte) (s Settings, err error) {
	if err := json.Unmarshal(meta, &s); err != nil {
		return s, fmt.Errorf("%w: settings of event %s: %w", disk.ErrDamaged, eventID, err)
	}
	return s, nil
}

// Initial returns the settings that an event was created with.
func Initial(l *directory.Listed) (Settings, error) {
	p, err := l.Placement()
	if err != nil {
		return Settings{}, fmt.Errorf("%w: %w", disk.ErrDamaged, err)
	}
	return Read(l.ID, p.Create.Meta)
}

// EventID returns venue_id:event_date[:show_time].
func (s *Settings) EventID() string {
	id := s.VenueID + ":" + s.EventDate
	if s.ShowTime != "" {
		id += ":" + s.ShowTime
	}
	return id
}

// startsAt returns when the event starts, in UTC. It rejects a local time that the time zone skips.
func (s *Settings) startsAt() (time.Time, error) {
	day, err := input.ParseDate("event_date", s.EventDate)
	if err != nil {
		return day, err
	}
	zone, err := time.LoadLocation(s.Timezone)
	if err != nil || s.Timezone == "Local" {
		return day, input.Invalid("timezone", "%q is not an IANA time zone such as %s", s.Timezone, localtime.SuggestZone(s.Timezone))
	}
	var clock time.Time
	if s.ShowTime != "" {
		if clock, err = time.Parse("15:04", s.ShowTime); err != nil || len(s.ShowTime) != 5 {
			return day, input.Invalid("show_time", "%q is not a real time as HH:MM", s.ShowTime)
		}
	}
	t := time.Date(day.Year(), day.Month(), day.Day(), clock.Hour(), clock.Minute(), 0, 0, zone)
	if s.ShowTime != "" && t.Format("15:04") != s.ShowTime {
		return t, input.Invalid("show_time", "%s does not exist on %s in %s: clocks go forward", s.ShowTime, s.EventDate, s.Timezone)
	}
	if !localtime.InRange(t) {
		return t, input.Invalid("event_date", "%s %v", s.EventDate, localtime.ErrRange)
	}
	return t.UTC(), nil
}

// checkSale checks onsale_at and offsale_at, and rounds them to milliseconds.
func (s *Settings) checkSale() error {
	for _, f := range []struct {
		name string
		at   **time.Time
	}{{"onsale_at", &s.OnsaleAt}, {"offsale_at", &s.OffsaleAt}} {
		if *f.at == nil {
			continue
		}
		t := (*f.at).UTC().Truncate(time.Millisecond)
		if *f.at = &t; t.Year() < 1970 || t.Year() > 9999 {
			return input.Invalid(f.name, "is not between the years 1970 and 9999")
		}
	}
	if s.OnsaleAt != nil && s.OffsaleAt != nil && !s.OffsaleAt.After(*s.OnsaleAt) {
		return input.Invalid("offsale_at", "%s is not after onsale_at, %s", s.OffsaleAt.Format(time.RFC3339), s.OnsaleAt.Format(time.RFC3339))
	}
	return nil
}

// EndOfDay returns the end of the event's day in its time zone. It rejects a day whose end would be the end of the sale, and
// is out of range.
func (s *Settings) EndOfDay() (time.Time, error) {
	day, err := input.ParseDate("event_date", s.EventDate)
	if err != nil {
		return day, err
	}
	zone, err := time.LoadLocation(s.Timezone)
	if err != nil {
		return day, err
	}
	end := localtime.NextDay(day, zone)
	if s.OffsaleAt == nil && !localtime.InRange(end) {
		return end, input.Invalid("event_date", "the sale would end with %s, which is after the year 9999 in UTC: use an earlier date, or set offsale_at", s.EventDate)
	}
	return end, nil
}

// EndsAfter is how long after its start an event has ended.
const EndsAfter = 24 * time.Hour

// HasEnded reports whether an event has ended that begins at start and whose sale ends at offsale, in unix ms. An event whose
// sale has no end does not end.
func HasEnded(start time.Time, offsale int64, now time.Time) bool {
	return offsale != 0 && offsale <= now.UnixMilli() && !now.Before(start.Add(EndsAfter))
}

// DeepCopy returns a copy that shares no memory with the settings, which claims read meanwhile.
func (s *Settings) DeepCopy() (spec eventspec.Spec, err error) {
	text, err := json.Marshal(&s.Spec)
	if err == nil {
		err = json.Unmarshal(text, &spec)
	}
	return spec, err
}

// CheckImmutable returns an error if next differs in a setting that cannot be changed.
func (s *Settings) CheckImmutable(next *Settings) error {
	for _, f := range []struct {
		name string
		same bool
	}{
		{"venue_id", s.VenueID == next.VenueID}, {"chart_id", s.ChartID == next.ChartID}, {"timezone", s.Timezone == next.Timezone},
		{"series", s.Series == next.Series}, {"strategy", s.Strategy == next.Strategy}, {"waiting_room", SameRoom(s.WaitingRoom, next.WaitingRoom)},
	} {
		if !f.same {
			return input.Invalid(f.name, "cannot be changed")
		}
	}
	return nil
}

// NeedsBoxOffice names a setting that nodes before raftfsm.BoxOfficeVersion would ignore; empty: there is none.
func (s *Settings) NeedsBoxOffice() string {
	switch {
	case !s.onlyByCategory():
		return "ticket types, fees and vouchers"
	case s.FirstChannels != nil:
		return "events with channels in their settings"
	case limitsClaims(s.Limits):
		return "events with min_per_claim or max_per_claim"
	case s.KeepAfterDecline:
		return "events with keep_after_decline"
	}
	return ""
}
