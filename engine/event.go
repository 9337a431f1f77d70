package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/localtime"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// EventSpec describes a new event: a venue, a date and, if the venue has several events a day, a time. The
// event's id is venue_id:event_date[:show_time].
type EventSpec struct {
	VenueID   string `json:"venue_id"`
	EventDate string `json:"event_date"`          // YYYY-MM-DD, a real date
	ShowTime  string `json:"show_time,omitempty"` // HH:MM, 24 hours; empty for a hotel night
	Timezone  string `json:"timezone,omitempty"`  // IANA name; empty means UTC
	ChartID   string `json:"chart_id"`
	Name      string `json:"name,omitempty"`
	// Series groups events, for example the nights of a residency. All events of a series are in one group.
	// Same alphabet as VenueID; empty means none.
	Series string `json:"series,omitempty"`
	// OnsaleAt is when the sale begins; nil or a past time means at once.
	OnsaleAt *time.Time `json:"onsale_at,omitempty"`
	// OffsaleAt is when the sale ends; seats held by then can still be paid. Nil means the end of EventDate
	// in Timezone, or no end if that has already passed.
	OffsaleAt *time.Time `json:"offsale_at,omitempty"`
	// HoldSeconds is how long a hold without a TTL lasts, 1…3600; 0 means 480.
	HoldSeconds int `json:"hold_seconds,omitempty"`
	// Prices are by category name of the chart; a category without a price is free.
	Prices map[string]Money `json:"prices,omitempty"`
	PriceSettings
	// KeepAfterDecline leaves the seats with the buyer until the hold expires after a payment was declined. Otherwise a decline
	// releases them.
	KeepAfterDecline bool `json:"keep_after_decline,omitempty"`
	// Strategy is the mode of claims that name none; empty means direct.
	Strategy Mode `json:"strategy,omitempty"`
	// Orphans says whether claims may leave over single seats; empty means allow.
	Orphans Orphans `json:"orphans,omitempty"`
	Limits  *Limits `json:"limits,omitempty"`
	// Channels are by name: 1–64 of A-Z a-z 0-9 . _ -. They are the same ones that Engine.Block makes and Engine.Blocks lists.
	Channels map[string]Channel `json:"channels,omitempty"`
	// WaitingRoom, if not nil, sells the event only to holders that it has admitted.
	WaitingRoom *WaitingRoom `json:"waiting_room,omitempty"`
	// IdempotencyKey is 1–128 printable ASCII characters, or empty. The same request with the same key
	// returns the event that it created before; with another key it returns ErrEventExists.
	IdempotencyKey string `json:"-"`
}

// Limits restrict how many seats and places of an event one holder may have, and how many one claim may ask for. Each is 1…1000,
// or 0 for no limit. A new event's Limits must have one.
type Limits struct {
	PerHolder   int `json:"per_holder,omitempty"`    // held plus booked
	MinPerClaim int `json:"min_per_claim,omitempty"` // also of a party on the waiting list
	MaxPerClaim int `json:"max_per_claim,omitempty"` // likewise
}

// WaitingRoom configures the queue before an event.
type WaitingRoom struct {
	MaxActive       int               `json:"max_active"`                  // admitted holders at one time, with those who have not begun their session: 1…10,000,000
	NewPerMinute    int               `json:"new_per_minute"`              // admissions in any 60 s: 1…10,000,000
	SessionSeconds  int               `json:"session_seconds,omitempty"`   // how long an admitted holder may shop: 1…86,400; 0 means 600
	FirstUseSeconds int               `json:"first_use_seconds,omitempty"` // how long an admitted holder has to begin the session: 1…300; 0 means 120
	Lobby           *bool             `json:"lobby,omitempty"`             // nil means true: those who join before OnsaleAt wait for a draw; false: they stand in line as they came
	Tiers           map[string]string `json:"tiers,omitempty"`             // general admissions to admissions of the tier, e.g. "platinum": "3:1"
	Pace            string            `json:"pace,omitempty"`              // fixed: as NewPerMinute says; auto: slower while claims take long. Empty means fixed
	// Scope is "event" for a waiting room of this event alone, or "series" for one room that all events of
	// the series with this scope share; their settings must then be equal. Empty means series if the event
	// has one, else event.
	Scope string `json:"scope,omitempty"`
	// ReturnURLs are where the queue page may send holders after admission, at most 16 of 500 bytes each:
	// absolute https URLs (http on loopback only) without a query. Each also allows all paths below its
	// own; see AllowsReturn.
	ReturnURLs []string `json:"return_urls,omitempty"`
	// InvitedOnly lets only holders join who have the code of an invitation; see Engine.Invite.
	InvitedOnly bool `json:"invited_only,omitempty"`
}

// AreaCount counts an area's places: Free + Held + Booked == Capacity.
type AreaCount struct {
	AreaID   string `json:"area_id"`
	Capacity int    `json:"capacity"`
	Free     int    `json:"free"`
	Held     int    `json:"held"`
	Booked   int    `json:"booked"`
}

// SeatCounts counts an event's seats by status:
// Available + Held + Booked + Blocked == Total.
type SeatCounts struct {
	Total     int `json:"total"`
	Available int `json:"available"`
	Held      int `json:"held"`
	Booked    int `json:"booked"`
	Blocked   int `json:"blocked"`
}

// Event is an event in the state of the replica that answered.
type Event struct {
	EventID          string           `json:"event_id"`
	VenueID          string           `json:"venue_id"`
	EventDate        string           `json:"event_date"`
	ShowTime         string           `json:"show_time,omitempty"`
	Timezone         string           `json:"timezone"`
	StartsAt         time.Time        `json:"starts_at"` // UTC; without a ShowTime, midnight of EventDate in Timezone
	ChartID          string           `json:"chart_id"`
	ChartSHA256      string           `json:"chart_sha256"` // hex; an event keeps its chart until Engine.ChangeChart
	Name             string           `json:"name,omitempty"`
	Series           string           `json:"series,omitempty"`
	OnsaleAt         *time.Time       `json:"onsale_at,omitempty"`  // nil: on sale since it was created
	OffsaleAt        *time.Time       `json:"offsale_at,omitempty"` // nil: the sale has no end
	HoldSeconds      int              `json:"hold_seconds"`         // how long a hold without a TTL lasts
	Prices           map[string]Money `json:"prices,omitempty"`     // by category name of the chart; a category without a price is free
	PriceSettings                     // without Vouchers: see Engine.Vouchers
	KeepAfterDecline bool             `json:"keep_after_decline,omitempty"` // as in EventSpec
	Strategy         Mode             `json:"strategy"`
	Orphans          Orphans          `json:"orphans,omitempty"`
	Limits           *Limits          `json:"limits,omitempty"`       // nil: none
	WaitingRoom      *WaitingRoom     `json:"waiting_room,omitempty"` // nil: none
	CreatedAt        time.Time        `json:"created_at"`
	// SettingsVersion is 1 for a new event, and grows with each change of its settings, but not of its seats.
	SettingsVersion uint32      `json:"settings_version"`
	Epoch           string      `json:"epoch"`   // 32 hex digits; changes only when the event is restored from a backup
	Version         uint64      `json:"version"` // grows with each change of seats
	Seats           SeatCounts  `json:"seats"`
	Areas           []AreaCount `json:"areas,omitempty"` // in chart order
	// Stale means that this process has heard of no leader of the event's group for some seconds; see
	// Engine.Stale.
	Stale  bool        `json:"stale,omitempty"`
	Status EventStatus `json:"status"`
	// CancelledAt, CancelReason and Refunds are set if Status is cancelled, Refunds only if the money goes back.
	CancelledAt  *time.Time    `json:"cancelled_at,omitempty"`
	CancelReason string        `json:"cancel_reason,omitempty"`
	Refunds      *RefundCounts `json:"refunds,omitempty"`
	// Channels counts the seats of each channel. Only CreateEvent and ChangeEvent set it, because everybody may see an event.
	Channels map[string]ChannelCount `json:"channels,omitempty"`
	// Warnings has probable mistakes, e.g. categories without a price. Only CreateEvent, ChangeEvent and ChangeChart set it.
	Warnings []chart.Problem `json:"warnings,omitempty"`
}

// settings are an event's settings in the log, with the defaults filled in.
type settings struct {
	EventSpec
	StartsAt time.Time `json:"starts_at"`
	// FirstChannels are the channels of a new event, as encoded inventory.ChannelChanges. EventSpec.Channels is always nil
	// here, because it has the keys.
	FirstChannels []byte `json:"first_channels,omitempty"`
}

// readSettings reads the Meta of an event.
func readSettings(eventID string, meta []byte) (s settings, err error) {
	if err := json.Unmarshal(meta, &s); err != nil {
		return s, fmt.Errorf("%w: settings of event %s: %w", ErrDamaged, eventID, err)
	}
	return s, nil
}

// firstSettings returns the settings that an event was created with.
func firstSettings(l *directory.Listed) (settings, error) {
	p, err := l.Placement()
	if err != nil {
		return settings{}, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return readSettings(l.ID, p.Create.Meta)
}

// Event returns an event, read from the local replica. Errors: ErrUnknownEvent, those of reads.
func (e *Engine) Event(ctx context.Context, eventID string) (Event, error) {
	if err := e.check(ctx); err != nil {
		return Event{}, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return Event{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return Event{}, err
	}
	return e.describe(ref)
}

// describe combines an event's constants with its present state.
func (e *Engine) describe(ref *eventRef) (Event, error) {
	s := &ref.settings
	ev := Event{
		EventID: ref.id, VenueID: s.VenueID, EventDate: s.EventDate, ShowTime: s.ShowTime, Timezone: s.Timezone,
		StartsAt: s.StartsAt, ChartID: s.ChartID, ChartSHA256: ref.chartSHA, Name: s.Name, Series: s.Series,
		HoldSeconds: s.HoldSeconds, Prices: maps.Clone(s.Prices), Strategy: s.Strategy, Orphans: s.Orphans,
		WaitingRoom:     s.WaitingRoom,
		SettingsVersion: ref.version, CreatedAt: unixMilli(ref.created), Epoch: ref.epoch, Stale: e.replicas.StaleFor(ref.group) > 0,
	}
	ev.PriceSettings, ev.KeepAfterDecline = s.PriceSettings.clone(), s.KeepAfterDecline
	ev.Vouchers = nil
	if s.Limits != nil {
		ev.Limits = new(*s.Limits)
	}
	if s.OnsaleAt != nil {
		t := *s.OnsaleAt // a copy for the caller, like the prices: the cache is shared
		ev.OnsaleAt = &t
	}
	if ref.offsale != 0 {
		t := unixMilli(ref.offsale)
		ev.OffsaleAt = &t
	}
	err := e.replicas.Reader(ref.group).View(func(s *shard.State) {
		st := s.Event(ref.no)
		c, gone := st.Counts(), st.Seats()-st.SeatsInChart()
		ev.Version = st.Version()
		ev.Areas = ref.areaCounts(st)
		ev.Seats = SeatCounts{Total: int(st.SeatsInChart()), Available: int(c.Available), Held: int(c.Held), Booked: int(c.Booked), Blocked: int(c.Blocked - gone)}
	})
	if err == nil {
		err = e.addStatus(ref, &ev)
	}
	return ev, err
}

// ParseTime parses a time with an offset, as in RFC 3339, or without one as local time in the time zone
// (IANA name; empty means UTC). It refuses a local time that clocks skip or show twice. Its errors describe
// the problem without repeating text.
func ParseTime(text, timezone string) (time.Time, error) { return localtime.Parse(text, timezone) }
