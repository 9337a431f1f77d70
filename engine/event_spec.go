package engine

import (
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
)

// EventSpec describes a new event: a venue, a date and, if the venue has several events a day, a time. The
// event's id is venue_id:event_date[:show_time][~space]. VenueID and EventDate are required, and ChartID unless it is standalone.
type EventSpec struct {
	VenueID   string `json:"venue_id"`
	EventDate string `json:"event_date"`          // YYYY-MM-DD, a real date
	ShowTime  string `json:"show_time,omitempty"` // HH:MM, 24 hours; empty for a hotel night
	// Space names a screen, a room or a vehicle of the venue, in the alphabet of VenueID. Events in different spaces can start at the
	// same time. Empty is a space too. If it is changed, the event's id stays.
	Space    string `json:"space,omitempty"`
	Timezone string `json:"timezone,omitempty"` // IANA name; empty means that of the venue's other events, or UTC for its first
	ChartID  string `json:"chart_id"`
	// StockID makes the event a [Stock] with this id, which has no date, chart or series. VenueID may then be empty. Prices are by item,
	// and add these items.
	StockID string `json:"stock_id,omitempty"`
	Name    string `json:"name,omitempty"`
	// IDSuffix, 2…99, follows the time in the event's id after an underscore; 0 means none. A postponed or cancelled event keeps its id, so
	// another event at its old date and time needs a suffix. With a suffix, an event can also start with one that has another chart.
	IDSuffix int `json:"id_suffix,omitempty"`
	// Unpublished hides the event from all callers but staff with an API key for it: see access.Identity.IsStaffOf. For the others
	// its id is unknown. They keep the holds, bookings and tickets that they already have.
	Unpublished bool `json:"unpublished,omitempty"`
	// Series ties events together, for example the nights of a residency. All events of a series share one Raft log. It has the same
	// alphabet as VenueID; empty means none.
	Series string `json:"series,omitempty"`
	// OnsaleAt is when the sale begins; nil or a past time means immediately.
	OnsaleAt *time.Time `json:"onsale_at,omitempty"`
	// OffsaleAt is when the sale ends; seats held by then can still be paid. Nil means the end of EventDate
	// in Timezone, even if that has passed, unless OffsaleBeforeSeconds is set.
	OffsaleAt *time.Time `json:"offsale_at,omitempty"`
	// OnsaleLocal and OffsaleLocal are for a caller that leaves Timezone empty, and so cannot convert local times. They have a form of
	// ParseTime, such as 2097-05-01 10:00, and stand in for an OnsaleAt and an OffsaleAt that are nil.
	OnsaleLocal, OffsaleLocal string `json:"-"`
	// OffsaleBeforeSeconds ends the sale this many seconds before the start, and moves with it. 0 is the start itself, and a negative value is
	// after it. Without a ShowTime it counts from midnight on the venue's clock: -28 hours is always 04:00 the next morning.
	// OffsaleAt must then be nil.
	OffsaleBeforeSeconds *int `json:"offsale_before_seconds,omitempty"`
	// HoldSeconds is how long a hold without a TTL lasts, 1…3600; 0 means 480. It is also the longest TTL that a buyer's token gets.
	HoldSeconds int `json:"hold_seconds,omitempty"`
	// Prices are by category name of the chart. An event with any price or with GuestCheckout needs one, which may be 0, for
	// each category that has a place without a price in SeatPrices. Other events are free.
	Prices map[string]Money `json:"prices,omitempty"`
	PriceSettings
	// KeepAfterDecline leaves the seats with the buyer until the hold expires after a payment was declined. Otherwise a decline
	// releases them.
	KeepAfterDecline bool `json:"keep_after_decline,omitempty"`
	// CancelOnDispute cancels a booking when a dispute of it is "open", or only when it is "lost", unless the event has begun.
	// Empty means never.
	CancelOnDispute payment.DisputeStatus `json:"cancel_on_dispute,omitempty"`
	// Resale says when buyers can list their tickets for resale; empty means always. Tickets that are listed stay on sale whatever it says.
	Resale ResalePolicy `json:"resale,omitempty"`
	// Checkout says what buyers are asked before they pay; nil means nothing.
	Checkout *Checkout `json:"checkout,omitempty"`
	// GuestCheckout lets guests, visitors without an account at a shop, buy: the cluster issues their tokens.
	GuestCheckout bool `json:"guest_checkout,omitempty"`
	// ConfirmEmail makes guests confirm an e-mail address with a code before they join the queue or hold seats.
	ConfirmEmail bool `json:"confirm_email,omitempty"`
	// MailTo says which buyers get mail, if the engine sends any; empty means guests.
	MailTo MailTo `json:"mail_to,omitempty"`
	// Strategy is the default mode for claims; empty means direct.
	Strategy Mode `json:"strategy,omitempty"`
	// Orphans says whether claims may leave single free seats; empty means allow.
	Orphans Orphans `json:"orphans,omitempty"`
	Limits  *Limits `json:"limits,omitempty"`
	// PairCompanions sells companion seats only together with an accessible seat, except at the counter.
	PairCompanions bool `json:"pair_companions,omitempty"`
	// Channels reserve seats for buyers who know a key, like those of Engine.Block. They are listed by name: 1–64 of A-Z a-z 0-9 . _ -.
	Channels map[string]Channel `json:"channels,omitempty"`
	// WaitingRoom, if not nil, sells the event only to holders that it has admitted.
	WaitingRoom *WaitingRoom `json:"waiting_room,omitempty"`
	// WithoutWaitingRoom keeps a new event out of the waiting room of its series, which it joins otherwise if WaitingRoom is nil. It is not
	// stored, so it does not keep out a room that is added later.
	WithoutWaitingRoom bool `json:"-"`
	// AllowGuessable accepts vouchers and keys of channels that are easy to guess: see VoucherAddition. It is not stored, so a change
	// that adds such a code sets it again.
	AllowGuessable bool `json:"-"`
	// IdempotencyKey is 1–128 printable ASCII characters, or empty. A retry with the same key returns the event that the first
	// request created. With another key the error is ErrEventExists.
	IdempotencyKey string `json:"-"`
}

// The parts of an EventSpec.
type (
	// Limits restrict how many seats and places of an event one holder may have, and how many one claim may request.
	// [eventspec.Limits] has the fields.
	Limits = eventspec.Limits
	// WaitingRoom configures the queue before an event. [eventspec.WaitingRoom] has the fields.
	WaitingRoom = eventspec.WaitingRoom
	// Channel reserves seats for buyers who know its key. [eventspec.Channel] has the fields.
	Channel = eventspec.Channel
	// Presale opens seats to a channel's buyers before the general sale. [eventspec.Presale] has the fields.
	Presale = eventspec.Presale
	// Checkout says what buyers are asked before they pay. [eventspec.Checkout] has the fields.
	Checkout = eventspec.Checkout
	// Ask says whether the checkout asks for something. Empty means that it does not.
	Ask = eventspec.Ask
	// Mode is an allocation pattern: how a claim gets its seats.
	Mode = eventspec.Mode
	// Orphans is the policy on single free seats that a claim would leave between taken ones.
	Orphans = eventspec.Orphans
	// MailTo says which of an event's buyers get mail.
	MailTo = eventspec.MailTo
	// ResalePolicy says when an event's tickets can be listed for resale.
	ResalePolicy = eventspec.ResalePolicy
)

// The modes.
const (
	ModeDirect     = eventspec.ModeDirect     // exactly these seats, or none
	ModeSkipLocked = eventspec.ModeSkipLocked // substitutes similar seats for unavailable ones
	ModeOptimistic = eventspec.ModeOptimistic // only if the seats have not changed since they were read
	ModeLease      = eventspec.ModeLease      // a short hold that is renewed; every later step needs its fencing token
	ModeQueue      = eventspec.ModeQueue      // only for holders admitted by the waiting room
	ModeAuto       = eventspec.ModeAuto       // the router chooses one of the others
)

// The policies on single free seats.
const (
	OrphansAllow  = eventspec.OrphansAllow
	OrphansAvoid  = eventspec.OrphansAvoid  // leave one only if there is no other choice
	OrphansForbid = eventspec.OrphansForbid // leave none
)

// The values of MailTo.
const (
	MailToGuests   = eventspec.MailToGuests
	MailToEveryone = eventspec.MailToEveryone
	MailToNobody   = eventspec.MailToNobody
)

// The values of ResalePolicy.
const (
	ResaleAlways      = eventspec.ResaleAlways
	ResaleWhenSoldOut = eventspec.ResaleWhenSoldOut
	ResaleOff         = eventspec.ResaleOff
)

// The range of EventSpec.OffsaleBeforeSeconds.
const (
	MinOffsaleBeforeSeconds = eventspec.MinOffsaleBeforeSeconds
	MaxOffsaleBeforeSeconds = eventspec.MaxOffsaleBeforeSeconds
)

// The values of Ask.
const (
	Optional = eventspec.Optional
	Required = eventspec.Required
)

// The values of WaitingRoom.Scope.
const (
	ScopeEvent  = eventspec.ScopeEvent
	ScopeSeries = eventspec.ScopeSeries
)

// Settings of an event's prices; see the fields of EventSpec.
type (
	// PriceSettings holds all price settings besides EventSpec.Prices, which are the prices by category.
	// [eventspec.PriceSettings] has the fields.
	PriceSettings = eventspec.PriceSettings
	// ChannelPrices are the prices of a channel's seats. Anything they omit falls back to the general prices.
	// [pricing.ChannelPrices] has the fields.
	ChannelPrices = pricing.ChannelPrices
	// SeatPrice is the price of an individual seat, which overrides its category's. [pricing.SeatPrice] has the fields.
	SeatPrice = pricing.SeatPrice
	// Fee is an additional charge: an Amount, or a Percent of the discounted price of the places. [pricing.Fee] has the fields.
	Fee = pricing.Fee
	// Voucher discounts the places of one hold by a total Amount or by a Percent. [pricing.Voucher] has the fields.
	Voucher = pricing.Voucher
	// TicketRule says that tickets of one type are only sold together with others. [pricing.TicketRule] has the fields.
	TicketRule = pricing.TicketRule
	// ReservedType says who may have a ticket type besides staff. [eventspec.ReservedType] has the fields.
	ReservedType = eventspec.ReservedType
	// TicketTypeInfo holds the display name, the taxes, the dates and the cap of a ticket type. [eventspec.TicketTypeInfo] has the fields.
	TicketTypeInfo = eventspec.TicketTypeInfo
	// Percent is a percentage in hundredths: 1250 is 12.5 %.
	Percent = pricing.Percent
)

// The values of Fee.Per.
const (
	PerTicket  = pricing.PerTicket  // per place; refunded with it
	PerBooking = pricing.PerBooking // once for each event of a booking, but once for a package or a span; refunded with the last place
)

// Money is an Amount in minor units, such as cents, of a Currency by its ISO 4217 code. [payment.Money] has the fields.
type Money = payment.Money

// ParseTime parses a time with an offset, as in RFC 3339, or without one as local time in the time zone (IANA name;
// empty means UTC). It rejects a local time that daylight saving skips, or makes ambiguous unless the zone's
// abbreviation follows. Its errors describe the problem without repeating text.
func ParseTime(text, timezone string) (time.Time, error) { return localtime.Parse(text, timezone) }

// FormatTime writes a time for people, as the clocks of its location show it: 2030-05-01 19:30 CEST, with seconds unless they
// are zero. ParseTime reads it back. See also Event.Local.
func FormatTime(t time.Time) string { return localtime.Format(t) }
