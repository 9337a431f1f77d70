package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// AreaCount counts an area's places: Free + Held + Booked + Blocked == Capacity. Those who are not staff of a stock see each item as
// an area that has only its free units.
type AreaCount struct {
	AreaID   string `json:"area_id"`
	Capacity int    `json:"capacity"`
	Free     int    `json:"free"`
	Held     int    `json:"held"`
	Booked   int    `json:"booked"`
	Blocked  int    `json:"blocked,omitempty"` // blocked, or free for a channel only
}

// hideSales leaves only the free places of each area, so that its other counts do not tell what a shop has sold.
func hideSales(areas []AreaCount) {
	for i, area := range areas {
		areas[i] = AreaCount{AreaID: area.AreaID, Capacity: area.Free, Free: area.Free}
	}
}

// SeatCounts counts an event's seats by status:
// Available + Held + Booked + Blocked == Total. A cancelled event has none available: its free seats count as blocked.
type SeatCounts struct {
	Total     int `json:"total"`
	Available int `json:"available"`
	Held      int `json:"held"`
	Booked    int `json:"booked"`
	Blocked   int `json:"blocked"`
}

// Event is an event as the local replica has it.
type Event struct {
	EventID          string                `json:"event_id"`
	StockID          string                `json:"stock_id,omitempty"` // equals EventID if the event is a Stock, which has no date or start
	VenueID          string                `json:"venue_id"`
	EventDate        string                `json:"event_date"`
	ShowTime         string                `json:"show_time,omitempty"`
	Space            string                `json:"space,omitempty"` // as in EventSpec
	Timezone         string                `json:"timezone"`
	StartsAt         time.Time             `json:"starts_at,omitzero"` // UTC; without a ShowTime, the beginning of EventDate in Timezone
	ChartID          string                `json:"chart_id"`
	ChartSHA256      string                `json:"chart_sha256"` // hex; an event keeps its chart until Engine.ChangeChart
	Name             string                `json:"name,omitempty"`
	Unpublished      bool                  `json:"unpublished,omitempty"` // as in EventSpec
	Series           string                `json:"series,omitempty"`
	OnsaleAt         *time.Time            `json:"onsale_at,omitempty"`  // nil: on sale since it was created
	OffsaleAt        *time.Time            `json:"offsale_at,omitempty"` // nil: the sale has no end
	PresaleAt        *time.Time            `json:"presale_at,omitempty"` // when the first presale begins; nil: none does before OnsaleAt
	Presales         map[string]Presale    `json:"presales,omitempty"`   // by channel; a buyer sees only those of its own channels
	HoldSeconds      int                   `json:"hold_seconds"`         // how long a hold without a TTL lasts
	Prices           map[string]Money      `json:"prices,omitempty"`     // by category name of the chart
	PriceSettings                          // those that the caller may see; without Vouchers: see Engine.ListVouchers
	HasVouchers      bool                  `json:"has_vouchers,omitempty"`       // so a buyer may have a code to enter
	KeepAfterDecline bool                  `json:"keep_after_decline,omitempty"` // as in EventSpec
	CancelOnDispute  payment.DisputeStatus `json:"cancel_on_dispute,omitempty"`  // as in EventSpec
	Resale           ResalePolicy          `json:"resale,omitempty"`             // as in EventSpec
	ResaleClosed     bool                  `json:"resale_closed,omitempty"`      // Resale allows no listings at the moment
	Checkout         *Checkout             `json:"checkout,omitempty"`           // nil: buyers are asked nothing
	GuestCheckout    bool                  `json:"guest_checkout,omitempty"`     // as in EventSpec, like the next two
	ConfirmEmail     bool                  `json:"confirm_email,omitempty"`
	MailTo           MailTo                `json:"mail_to,omitempty"`
	Strategy         Mode                  `json:"strategy"`
	Orphans          Orphans               `json:"orphans,omitempty"`
	Limits           *Limits               `json:"limits,omitempty"`          // nil: none
	PairCompanions   bool                  `json:"pair_companions,omitempty"` // as in EventSpec
	WaitingRoom      *WaitingRoom          `json:"waiting_room,omitempty"`    // nil: none
	CreatedAt        time.Time             `json:"created_at"`
	// OffsaleBeforeSeconds is as in EventSpec. OffsaleAt is then the end that follows from it.
	OffsaleBeforeSeconds *int `json:"offsale_before_seconds,omitempty"`
	// SettingsVersion is 1 for a new event, and grows with each change of its settings, but not of its seats.
	SettingsVersion uint32      `json:"settings_version"`
	Epoch           string      `json:"epoch"`   // 32 hex digits; changes with a new chart, a cancellation, or a restore from a backup
	Version         uint64      `json:"version"` // grows with each change of seats
	Seats           SeatCounts  `json:"seats"`
	Areas           []AreaCount `json:"areas,omitempty"` // in chart order
	// TicketTypeStates holds the state of each ticket type that has dates or a cap, and that the caller may see.
	TicketTypeStates map[string]TicketTypeState `json:"ticket_type_states,omitempty"`
	// Stale means that this process has not heard from a leader of the event's group for a few seconds; see SeatMap.Stale.
	Stale  bool        `json:"stale,omitempty"`
	Status EventStatus `json:"status"`
	// CancelledAt, CancelReason and Refunds are set if Status is cancelled, Refunds only if bookings are refunded.
	CancelledAt  *time.Time    `json:"cancelled_at,omitempty"`
	CancelReason string        `json:"cancel_reason,omitempty"`
	Refunds      *RefundCounts `json:"refunds,omitempty"`
	// Channels counts the seats of each channel. Only CreateEvent, CopyEvent and ChangeEvent set it, because events are public.
	Channels map[string]ChannelCount `json:"channels,omitempty"`
	// Warnings lists likely configuration errors, e.g. no prices at all, or a date in the past. Only CreateEvent, CopyEvent,
	// ChangeEvent and ChangeChart set it.
	Warnings []chart.Problem `json:"warnings,omitempty"`
	// Audience is a key for caches: empty for the public view of the event, and otherwise the callers who get this view, such
	// as "staff". A cached copy must go only to them.
	Audience string `json:"-"`
	// Uniform means that no caller gets another view, so a cache need not tell callers apart.
	Uniform bool `json:"-"`
}

// Event returns an event, read from the local replica. Errors: ErrUnknownEvent, read errors.
func (eng *Engine) Event(ctx context.Context, eventID string) (Event, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return Event{}, err
	}
	return e.describe(ctx, ref, txn.Fresh, omitChannelCounts)
}

const (
	addChannelCounts  = true
	omitChannelCounts = false
)

// describe returns an event's current state. withChannels is only for callers who may change the event.
func (e *instance) describe(ctx context.Context, ref *catalog.Event, reader txn.Reader, withChannels bool) (ev Event, err error) {
	var cancelled boxoffice.Cancellation
	var current *catalog.Event // ref may have older settings
	now := e.cfg.Clock.Wall()
	if withChannels || ref.OverridesVouchers {
		// An evicted event keeps only a summary in memory, which lacks channels and vouchers.
		defer e.replicas.Reader(ref.Group).Pin(ref.No)()
	}

	if err := reader.ViewHead(ctx, ref, func(v txn.View) error {
		ev = eventOf(v, now)
		current = v.Event
		cancelled = v.Office.Cancellation(v.No)
		ev.PriceSettings, ev.Audience = pricesFor(identityFrom(ctx), v.Event)
		ev.Uniform = isUniform(v.Event)
		ev.TicketTypeStates = typeStates(v, ev.TicketTypeInfo)
		ev.Presales = presalesFor(identityFrom(ctx), v.Event)
		ev.ResaleClosed = bookings.WhyResaleIsClosed(v) != ""
		if withChannels && !v.Cancelled {
			ev.Channels = channelCounts(v.Inventory())
		}
		return nil
	}); err != nil {
		return Event{}, err
	}

	const loadArchived = false
	ev.WaitingRoom, err = events.PresentRoom(current, loadArchived)
	if err != nil {
		return Event{}, err
	}

	hidesSales := ref.Settings.IsStock() && !identityFrom(ctx).IsStaffOf(ref.ID)
	if hidesSales {
		hideSales(ev.Areas)
	}

	ev.Stale = e.replicas.StaleFor(ref.Group) > 0
	if cancelled.At != 0 {
		ev.Status = EventCancelled
		ev.CancelledAt = localtime.Optional(cancelled.At)
		ev.CancelReason = cancelled.Reason
	}
	if cancelled.Refund && !hidesSales {
		refunds, err := events.CountRefunds(e.ctx, e.payments, ref, cancelled.At)
		if err != nil {
			return Event{}, replicas.AsClosed(err)
		}
		ev.Refunds = (*RefundCounts)(refunds)
	}
	return ev, nil
}

// eventOf returns copies, since the settings are shared.
func eventOf(v txn.View, now time.Time) Event {
	seats := v.Head()
	s := &v.Settings
	counts := seats.Counts()
	if v.Cancelled {
		counts.Blocked += counts.Available
		counts.Available = 0
	}
	removed := seats.Seats() - seats.SeatsInChart() // the log counts seats that a new chart lacks as blocked
	ev := Event{
		EventID: v.ID, StockID: s.StockID, VenueID: s.VenueID, EventDate: s.EventDate, ShowTime: s.ShowTime, Space: s.Space, Timezone: s.Timezone,
		StartsAt: s.StartsAt, ChartID: s.ChartID, ChartSHA256: v.ChartSHA, Name: s.Name, Series: s.Series, OffsaleAt: localtime.Optional(v.Offsale),
		HoldSeconds: s.HoldSeconds, Prices: maps.Clone(s.Prices), Unpublished: s.Unpublished, HasVouchers: vouchers.Any(v), Resale: s.Resale,
		KeepAfterDecline: s.KeepAfterDecline, CancelOnDispute: s.CancelOnDispute, Strategy: s.Strategy, Orphans: s.Orphans,
		GuestCheckout: s.GuestCheckout, ConfirmEmail: s.ConfirmEmail, MailTo: s.MailTo, PairCompanions: s.PairCompanions, PresaleAt: localtime.Optional(s.FirstPresale()),
		SettingsVersion: v.Version, CreatedAt: unixMilli(v.Created), Epoch: v.Epoch, Status: statusAt(s.StartsAt, v.Offsale, now),
		Version: seats.Version(), Areas: areaCounts(v.Event, seats),
		Seats: SeatCounts{Total: int(seats.SeatsInChart()), Available: int(counts.Available), Held: int(counts.Held), Booked: int(counts.Booked), Blocked: int(counts.Blocked - removed)},
	}

	if s.Limits != nil {
		ev.Limits = new(*s.Limits)
		ev.Limits.PerProduct = maps.Clone(s.Limits.PerProduct)
	}
	if s.Checkout != nil {
		ev.Checkout = new(*s.Checkout)
	}
	if s.OnsaleAt != nil {
		ev.OnsaleAt = new(*s.OnsaleAt)
	}
	if s.OffsaleBeforeSeconds != nil {
		ev.OffsaleBeforeSeconds = new(*s.OffsaleBeforeSeconds)
	}
	return ev
}

func isUniform(ref *catalog.Event) bool {
	s := &ref.Settings
	return !s.Unpublished && !s.HasPrivatePrices() && len(s.Presales) == 0 && !s.IsStock()
}

// pricesFor returns the price settings that a caller may see, and the Event.Audience.
func pricesFor(caller *access.Identity, ref *catalog.Event) (PriceSettings, string) {
	switch s := &ref.Settings; {
	case isUniform(ref):
		return s.StaffPrices(), ""
	case caller.IsStaffOf(ref.ID):
		return s.StaffPrices(), "staff"
	case caller.Reaches(ref.ID) && len(caller.Channels) > 0: // other organizers may have channels of the same names
		return s.BuyerPrices(caller.Channels), fmt.Sprintf("channels %q", caller.Channels)
	default:
		return s.BuyerPrices(nil), ""
	}
}

// presalesFor returns the presales that a caller may see, which are the same for all callers of one Event.Audience.
func presalesFor(caller *access.Identity, ref *catalog.Event) map[string]Presale {
	all := maps.Clone(ref.Settings.Presales)
	maps.DeleteFunc(all, func(channel string, _ Presale) bool {
		if caller.IsStaffOf(ref.ID) {
			return false
		}
		inChannel := caller.Reaches(ref.ID) && slices.Contains(caller.Channels, channel)
		return !inChannel
	})
	return all
}

// statusAt returns the status of an event that was not cancelled. offsale is in unix ms.
func statusAt(start time.Time, offsale int64, now time.Time) EventStatus {
	if settings.HasEnded(start, offsale, now) {
		return EventEnded
	}
	return EventOpen
}

func channelCounts(ev *inventory.Event) (counts map[string]ChannelCount) {
	for name, c := range ev.ChannelSeats() {
		if counts == nil {
			counts = make(map[string]ChannelCount)
		}

		// The log counts the free seats of a channel as blocked, since the public cannot buy them.
		counts[name] = ChannelCount{Total: int(c.Blocked + c.Held + c.Booked), Available: int(c.Blocked), Held: int(c.Held), Booked: int(c.Booked)}
	}
	return counts
}

// Local returns a time in the event's time zone.
func (ev *Event) Local(t time.Time) time.Time { return t.In(localtime.Zone(ev.Timezone)) }

// EventStatus says whether an event will take place.
type EventStatus string

// The states of an event.
const (
	EventOpen      EventStatus = "open"
	EventCancelled EventStatus = "cancelled"
	EventEnded     EventStatus = "ended" // it began at least a day ago, and its sale is over
)

// RefundCounts is the refund progress of a cancelled event, counting one refund per priced booking.
type RefundCounts struct {
	Total  int `json:"total"`          // the refunds that providers or a shop make; excludes imported bookings and Owed
	Done   int `json:"done"`           // fully refunded
	Failed int `json:"failed"`         // the provider rejects them, and an operator must act: OpenPayments says why. Usher keeps retrying
	Owed   int `json:"owed,omitempty"` // staff have yet to pay them out
	// WithShop counts the refunds for which a shop had collected the payment itself. The shop was told to refund them, but has not
	// recorded a payout yet. They are included in Done.
	WithShop int `json:"with_shop,omitempty"`
}

// ChannelCount counts a channel's seats: Available + Held + Booked == Total.
type ChannelCount struct {
	Total     int `json:"total"`
	Available int `json:"available"` // to buyers who know the key
	Held      int `json:"held"`
	Booked    int `json:"booked"`
}

// Currency returns the code of the event's currency. It is empty if the event has no prices or fees that the caller may see.
func (ev *Event) Currency() string {
	return (&pricing.Settings{Prices: ev.Prices, TicketTypes: ev.TicketTypes, ChannelPrices: ev.ChannelPrices, SeatPrices: ev.SeatPrices, Fees: ev.Fees}).Currency()
}
