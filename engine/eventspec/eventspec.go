// Package eventspec defines the parts of an engine.EventSpec. Package engine has an alias for each of its names, so applications
// need not import it.
package eventspec

import (
	"cmp"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
)

// The range of engine.EventSpec.OffsaleBeforeSeconds.
const (
	MinOffsaleBeforeSeconds = -7 * 24 * 60 * 60
	MaxOffsaleBeforeSeconds = 365 * 24 * 60 * 60
)

// Limits restrict what one holder may have of an event, what one claim may request, and how long a hold lasts. Each count is
// 1…1000, or 0 for no limit. A new event's Limits must set at least one.
//
// A buyer's token holds at most 100 seats and places at a time, and a guest a tenth of the event's capacity, between 20 and 100,
// unless one of the limits or the buyer's invitation is higher.
type Limits struct {
	PerHolder   int `json:"per_holder,omitempty"`    // held plus booked
	MinPerClaim int `json:"min_per_claim,omitempty"` // also applies to a party on the waiting list
	MaxPerClaim int `json:"max_per_claim,omitempty"` // also applies to a party on the waiting list
	// MaxHoldSeconds is how long a hold can last from its grant, with all extensions and payments: 1…3,888,000. It applies to every
	// caller, but not to a TTL of more than an hour. 0 means two hours for buyers' tokens, and no limit for others.
	MaxHoldSeconds int `json:"max_hold_seconds,omitempty"`
	// NetworkPercent limits what the guests of one network (IP address or prefix) may take together, 1…100. It applies separately
	// to places in unpaid holds, the waiting room, the waiting list and idempotency keys. Anonymous guests stop at half the
	// share. 0 means 5, and with 100 there is no bound. See guest.NetworkOf, and docs/reference/waiting-room.md#guests-and-networks.
	NetworkPercent int `json:"network_percent,omitempty"`
	// PerProduct limits what one holder may have of a product, held plus booked: 1…1000. The product "air" is all items or areas whose
	// ID is "air" or begins with "air.", also those that are added later.
	PerProduct map[string]int `json:"per_product,omitempty"`
}

// IsEmpty reports whether no limit is set.
func (l *Limits) IsEmpty() bool {
	return cmp.Or(l.PerHolder, l.MinPerClaim, l.MaxPerClaim, l.MaxHoldSeconds, l.NetworkPercent, len(l.PerProduct)) == 0
}

// WaitingRoom configures the queue before an event.
type WaitingRoom struct {
	// MaxActive is how many holders may be admitted at one time, including those who have not begun their session: 1…10,000,000.
	MaxActive      int `json:"max_active"`
	NewPerMinute   int `json:"new_per_minute"`            // admissions in any 60 s: 1…10,000,000
	SessionSeconds int `json:"session_seconds,omitempty"` // how long an admitted holder may shop: 1…86,400; 0 means 600
	// FirstUseSeconds is how long an admitted holder has to begin the session: 1…604,800; 0 means 120.
	FirstUseSeconds int `json:"first_use_seconds,omitempty"`
	// Lobby makes those who join before OnsaleAt wait for a draw. If it is false, they queue in order of arrival. Nil means true.
	Lobby *bool `json:"lobby,omitempty"`
	// Tiers are priority lanes. With "platinum": "3:1", one platinum buyer is admitted for every three general buyers.
	Tiers map[string]string `json:"tiers,omitempty"`
	// Pace is "fixed" to admit as NewPerMinute says, or "auto" to admit as fast as Usher, payments and the shop allow. Empty means
	// fixed.
	Pace string `json:"pace,omitempty"`
	// Scope is "event" for a waiting room of this event alone, or "series" for one room that all events of
	// the series with this scope share; their settings must then be equal. Empty means series if the event
	// has one, else event.
	Scope string `json:"scope,omitempty"`
	// ReturnURLs are where the queue page may send holders after admission, at most 16 of 500 bytes each:
	// absolute https URLs (http on loopback only) without a query. Each also allows all paths below its
	// own; see AllowsReturn. A standalone room also accepts http, and a bare path for the page's own origin.
	ReturnURLs []string `json:"return_urls,omitempty"`
	// InvitedOnly admits only holders with an invitation code; see Rooms.Invite.
	InvitedOnly bool `json:"invited_only,omitempty"`
	// Standalone makes the event only a queue, in front of a shop that has its own inventory. It has no chart, no stock and no default
	// end, and takes guests. A MaxActive of 0 then means 500, and a NewPerMinute of 0 means 600.
	Standalone bool `json:"standalone,omitempty"`
	// PerHolder limits the held and booked places of one holder in all events of the room together: 1…1,000; 0 means no limit.
	PerHolder int `json:"per_holder,omitempty"`
	// Guarantee admits a buyer only if enough places are free for all admitted buyers to reach their per-holder limit. It needs
	// PerHolder or Limits.PerHolder, and a room of one event.
	Guarantee bool `json:"guarantee,omitempty"`
}

// The values of WaitingRoom.Scope.
const (
	ScopeEvent  = "event"
	ScopeSeries = "series"
)

// AllowsReturn reports whether raw has the scheme, host and port of one of ReturnURLs, and a path at or below that URL's.
func (w *WaitingRoom) AllowsReturn(raw string) bool {
	return w != nil && input.AllowsReturn(w.ReturnURLs, raw, w.Standalone)
}

// Channel reserves seats for buyers who know its key. A new channel needs Key, and SeatIDs, Sections or a Presale of all seats.
//
// In a change, omitted fields keep their values: an empty Key keeps the key, and nil for both SeatIDs and Sections keeps the
// seats. Otherwise the two lists replace the channel's seats. Seats that leave the channel go on general sale; held and booked
// ones do so when they are freed.
type Channel struct {
	Key string `json:"key,omitempty"` // 8–128 printable ASCII characters. Only its hash is stored
	// SeatIDs are seats that the channel must get, even if they are blocked or in another channel. They must not be held or
	// booked, unless they are in this channel already.
	SeatIDs []string `json:"seat_ids,omitzero"`
	// Sections are names of sections. The channel gets their seats that are on general sale, and keeps those that it has.
	Sections []string `json:"sections,omitzero"`
	// Presale gives the channel a start of its own. In a change, nil keeps it, and the zero value removes it.
	Presale *Presale `json:"presale,omitempty"`
}

// Presale opens seats to a channel's buyers before engine.EventSpec.OnsaleAt. With a waiting room, they have a lobby and a draw of their own. An
// event can have 8. The times have the forms of TicketTypeInfo.From and Until.
type Presale struct {
	From string `json:"from"` // the channel's key opens nothing before
	// Until ends the presale: the channel's key then opens nothing until the general sale begins. Empty means OnsaleAt.
	Until    string `json:"until,omitempty"`
	AllSeats bool   `json:"all_seats,omitempty"` // the presale also has the seats of the general sale, at the general prices
}

// PriceSettings complement engine.EventSpec.Prices, the prices by category. All of an event's prices are in one currency.
type PriceSettings struct {
	// TicketTypes lists prices by ticket type, such as child, and then by category. Categories not listed fall back to
	// Prices.
	TicketTypes map[string]map[string]payment.Money `json:"ticket_types,omitempty"`
	// ChannelPrices are keyed by the name of the seat's channel.
	ChannelPrices map[string]pricing.ChannelPrices `json:"channel_prices,omitempty"`
	// SeatPrices are by seat id.
	SeatPrices map[string]pricing.SeatPrice `json:"seat_prices,omitempty"`
	// Fees are by the name that a hold's price breakdown shows.
	Fees map[string]pricing.Fee `json:"fees,omitempty"`
	// Taxes apply to every ticket and fee that has none of its own.
	Taxes tax.Rates `json:"taxes,omitempty"`
	// Vouchers are by code, in capital letters. Buyers' input is matched case-insensitively. For more than a few hundred, use
	// Engine.AddVouchers.
	Vouchers map[string]pricing.Voucher `json:"vouchers,omitempty"`
	// TicketRules say which ticket types are only sold together with others.
	TicketRules map[string]pricing.TicketRule `json:"ticket_rules,omitempty"`
	// ReservedTypes are the ticket types that not every buyer may have. For the others they do not exist.
	ReservedTypes map[string]ReservedType `json:"reserved_types,omitempty"`
	// TicketTypeInfo is by ticket type. The key "" is the base type, of tickets without one.
	TicketTypeInfo map[string]TicketTypeInfo `json:"ticket_type_info,omitempty"`
}

// TicketTypeInfo describes a ticket type. The base type can have only DisplayName and Taxes.
type TicketTypeInfo struct {
	DisplayName string `json:"display_name,omitempty"` // shown in place of the type's name, up to 128 bytes
	// Taxes apply to the type's tickets in place of the event's; nil: the event's apply. With an empty map they have no tax.
	Taxes *tax.Rates `json:"taxes,omitempty"`
	// From and Until limit when holds get the type; empty: no limit. They have the forms of pricing.Voucher.ValidUntil, and a date
	// includes that day.
	From  string `json:"from,omitempty"`
	Until string `json:"until,omitempty"`
	// Tickets is how many tickets of holds and bookings may have the type at once; 0 means unlimited.
	Tickets int `json:"tickets,omitempty"`
	// Preselect makes pages show and choose the type in place of the base type while it is on sale, as for an early-bird price. Of
	// several, they take the cheapest. A claim must still name it.
	Preselect bool `json:"preselect,omitempty"`
}

// ReservedType says who may have a ticket type besides staff: see access.Identity.IsStaffOf.
type ReservedType struct {
	// Channels are the names of the channels whose buyers may have it: those whose claim has the channel's key, or names the
	// channel in HoldRequest.Channels. Empty means only staff.
	Channels []string `json:"channels,omitempty"`
}

// MailTo says which of an event's buyers get mail. Staff can send any order's tickets, whatever it says.
type MailTo string

// The values of MailTo.
const (
	MailToGuests   MailTo = "guests"
	MailToEveryone MailTo = "everyone" // also those who have bought at the counter or through a shop
	MailToNobody   MailTo = "nobody"
)

// ResalePolicy says when an event's tickets can be listed for resale. Staff can override it.
type ResalePolicy string

// The values of ResalePolicy.
const (
	ResaleAlways ResalePolicy = "always"
	// ResaleWhenSoldOut allows listings while no seat or place is on general sale or held, other than those that are listed.
	ResaleWhenSoldOut ResalePolicy = "when_sold_out"
	ResaleOff         ResalePolicy = "off"
)

// Mode is an allocation pattern: how a claim gets its seats.
type Mode string

// The modes.
const (
	ModeDirect     Mode = "direct"      // exactly these seats, or none
	ModeSkipLocked Mode = "skip_locked" // substitutes similar seats for unavailable ones
	ModeOptimistic Mode = "optimistic"  // only if the seats have not changed since they were read
	ModeLease      Mode = "lease"       // a short hold that is renewed; every later step needs its fencing token
	ModeQueue      Mode = "queue"       // only for holders admitted by the waiting room
	ModeAuto       Mode = "auto"        // the router chooses one of the others
)

// Orphans is the policy on single free seats that a claim would leave between taken ones.
type Orphans string

// The policies.
const (
	OrphansAllow  Orphans = "allow"
	OrphansAvoid  Orphans = "avoid"  // leave one only if there is no other choice
	OrphansForbid Orphans = "forbid" // leave none
)
