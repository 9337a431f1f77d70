package engine

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// HoldStatus is the state of a hold.
type HoldStatus string

// The states of a hold. The last three are final. Holds expire by log time, and can be read for 24 hours after they end.
const (
	HoldHeld     HoldStatus = "held"
	HoldPaying   HoldStatus = "paying"
	HoldBooked   HoldStatus = "booked"
	HoldReleased HoldStatus = "released"
	HoldExpired  HoldStatus = "expired"
)

// HoldRequest asks for seats of one event or, with Items, of several, and gets all or none. EventID, SeatIDs and HolderID are
// enough: the event's Strategy decides the rest, by default exactly these seats.
type HoldRequest struct {
	EventID  string
	SeatIDs  []string      // no seat twice; with Areas 1…MaxSeatsPerHold in all
	Areas    []AreaRequest // places in areas, besides the seats
	Counts   Counts        // the short form of Areas: units of a stock's items, or rooms by type
	Best     *BestRequest  // instead of SeatIDs
	HolderID string        // 1–128 characters: see CanonicalHolderID
	TTL      time.Duration // 1 s…1 h, or MaxLongHold with the permission to run sales, in whole milliseconds; 0 means the event's HoldSeconds, or 30 s if Mode is ModeLease. Limits may shorten it

	Mode   Mode   // empty means the event's Strategy
	Accept Accept // what to do if seats are taken; empty means the mode's default

	// Expected and IfVersion reject the claim if a seat has changed since the caller read it.
	Expected  []SeatVersion // one for each of SeatIDs, in any order
	IfVersion *uint64       // the event's version at which the caller read SeatIDs and Areas

	Orphans    Orphans // a policy stricter than the event's
	ChannelKey string  // gives access to a channel's seats
	// Channels names the channels that the caller may use without their keys. A hold uses one channel in each event: that of its
	// first seat or, for Best, the first of Channels with enough seats.
	Channels       []string
	Tickets        []TicketRequest // which places are of which ticket type; the others are of none
	Voucher        string          // the code of one of the event's vouchers, case-insensitive; empty: none
	AdmissionToken string          // needed for an event with a waiting room, and in ModeQueue
	Tier           string          // the holder's tier, for ModeAuto; it never replaces an admission

	// Package names a package of EventID's series. The hold has these seats on each of its nights still to come. It takes no
	// substitutes, and excludes Items, Expected and IfVersion.
	Package string
	// Through makes a span of the series' events from EventID through this one, at most MaxSpan. The hold has these seats on
	// each, at their usual prices. Fees per booking and a fixed voucher count once. Without a place to be near, Best prefers
	// seats that are taken just before or after the span. Otherwise Through is like Package, and excludes it. See Engine.Spans.
	Through string

	// Items are the parts of a multi-event hold, 1…MaxItems, each for a different event. They replace EventID, SeatIDs,
	// Areas, Best, Expected, IfVersion, ChannelKey, Tickets and Voucher.
	Items []ItemRequest
	// AnyOf asks for only one of the items: the first that is available.
	AnyOf bool
	// SameSeats asks for the best seats that are free at all the items' events. All items must have the
	// same Best, and all events the same chart.
	SameSeats bool

	// AtCounter is for staff who serve a customer in person: the claim needs no admission, and has the counter's fees. Never set
	// it from a buyer's input.
	AtCounter bool
	// Override, with AtCounter, takes places even if WaitingRoom.Guarantee keeps them for admitted buyers.
	Override bool
	// WaiveFees names fees that are not charged. It needs AtCounter.
	WaiveFees []string

	// IdempotencyKey is 1–128 printable ASCII characters, or empty. The same request with the same key returns the
	// original response, for 24 h of log time.
	IdempotencyKey string
}

// ItemRequest is the part of a HoldRequest for one event; see its fields.
type ItemRequest struct {
	EventID    string
	SeatIDs    []string
	Areas      []AreaRequest
	Best       *BestRequest
	Expected   []SeatVersion
	IfVersion  *uint64
	ChannelKey string
	Tickets    []TicketRequest `json:",omitempty"`
	Voucher    string          `json:",omitempty"`
}

// AreaRequest is a number of places in an area.
type AreaRequest struct {
	AreaID   string `json:"area_id"`
	Quantity int    `json:"quantity"`
}

// BestRequest asks for the best free seats: those nearest to Near.
type BestRequest struct {
	Quantity int    // 1…MaxSeatsPerHold
	Category string // empty: any
	Section  string // empty: any
	// Near is a seat id, or NearPoint a point in the chart. The default is the chart's first focal point, or else its middle.
	Near      string
	NearPoint *Point
	// Apart lets a party of up to 100 be split if too few seats are adjacent.
	Apart bool
	// AcrossAisle allows an aisle between the seats.
	AcrossAisle bool
	// Accessible and Companion are how many of Quantity must be such seats, which are never assigned unless requested.
	Accessible, Companion int
}

// Point is a position on the chart, in its own unit: X grows to the right, Y down.
type Point struct{ X, Y float64 }

// SeatVersion is the event's version at the last change of a seat.
type SeatVersion struct {
	SeatID  string `json:"seat_id"`
	Version uint64 `json:"version"`
}

// Accept says what a claim does if wanted seats are taken.
type Accept string

// The values of Accept.
const (
	AcceptExact      Accept = "exact"      // reject the claim
	AcceptSuggest    Accept = "suggest"    // reject it and suggest other seats
	AcceptSubstitute Accept = "substitute" // take other seats
)

// Substitution is a seat that replaces a taken one.
type Substitution struct {
	Wanted string `json:"wanted"` // a seat id, as is Got
	Got    string `json:"got"`
}

// Routing says which mode the router chose for a claim, and why.
type Routing struct {
	Pattern Mode   `json:"pattern"`
	Because string `json:"because"` // a human-readable account of the deciding measurement
}

// HoldItem is the part of a hold for one event.
type HoldItem struct {
	EventID      string         `json:"event_id"`
	SeatIDs      []string       `json:"seat_ids"`
	Areas        []AreaRequest  `json:"areas,omitempty"`
	Counts       Counts         `json:"counts,omitempty"` // of a stock: Areas, by item
	FencingToken uint64         `json:"fencing_token"`
	Version      uint64         `json:"version"`               // the event's version after this change
	Substituted  []Substitution `json:"substituted,omitempty"` // only in the response to a claim
	Status       ItemStatus     `json:"status,omitempty"`      // only in a booking; empty: the night has not ended
}

// Hold is a set of seats kept for one holder until ExpiresAt. With several events, EventID, SeatIDs and FencingToken are those of
// the first item.
type Hold struct {
	HoldID       string        `json:"hold_id"`
	EventID      string        `json:"event_id"`
	SeatIDs      []string      `json:"seat_ids"`
	Areas        []AreaRequest `json:"areas,omitempty"`
	Counts       Counts        `json:"counts,omitempty"` // the units of all its stocks together, by item
	HolderID     string        `json:"holder_id"`
	Status       HoldStatus    `json:"status"`
	FencingToken uint64        `json:"fencing_token"` // grows with every grant of the event; below 2^53
	HeldAt       time.Time     `json:"held_at"`
	ExpiresAt    time.Time     `json:"expires_at,omitzero"` // if released or expired, when it ended; zero once booked
	// ExtendableUntil is the latest ExpiresAt that this caller can get from Extend. It is zero if there is no limit, or the
	// status is not held.
	ExtendableUntil time.Time      `json:"extendable_until,omitzero"`
	ServerTime      time.Time      `json:"server_time"`     // log time of the response: a countdown runs from here to ExpiresAt
	Version         uint64         `json:"version"`         // the event's version after this change
	Amount          Money          `json:"amount,omitzero"` // what booking it costs, in all events; zero if none of them has prices. Price is the breakdown
	BookingID       string         `json:"booking_id,omitempty"`
	ReplacedBy      string         `json:"replaced_by,omitempty"` // the hold that ChangeHold has put in its place
	Payment         *HoldPayment   `json:"payment,omitempty"`     // the latest checkout, until 24 h after its end
	Mode            Mode           `json:"mode,omitempty"`        // lease, or empty
	Items           []HoldItem     `json:"items,omitempty"`       // one for each event, if there are several
	Package         string         `json:"package,omitempty"`     // as in HoldRequest
	Through         string         `json:"through,omitempty"`     // as in HoldRequest
	Substituted     []Substitution `json:"substituted,omitempty"` // only in the response to a claim
	Routing         *Routing       `json:"routing,omitempty"`     // only in the response to a claim
	// Warnings names each event that the hold outlasts, if it has more than an hour left, and each guarantee that Override has broken.
	Warnings []chart.Problem `json:"warnings,omitempty"`
	Renewal  bool            `json:"renewal,omitempty"` // it keeps a subscriber's seats until a deadline: see boxoffice.Office.StartRenewals
	price    holdPrice       // see Price
	offer    bool            // see IsOffer
}

// IsOffer reports whether a waiting list has offered the hold.
func (h *Hold) IsOffer() bool { return h.offer }

// ExtendRequest is the argument of Extend. The fencing token does not change.
type ExtendRequest struct {
	HoldID         string
	FencingToken   uint64
	FencingTokens  map[string]uint64 // for a multi-event hold, by event id, in place of FencingToken
	TTL            time.Duration     // as in HoldRequest
	IdempotencyKey string
}

// HoldChange describes a change to a hold. What it leaves nil stays as it is.
type HoldChange struct {
	HoldID       string
	FencingToken uint64 // 0: not checked, unless the hold is a lease

	SeatIDs *[]string      // all seats that the hold is to have
	Areas   *[]AreaRequest // all places in areas that it is to have
	Best    *BestRequest   // more seats, besides SeatIDs. They may be some that the change would otherwise drop
	// Tickets are the ticket types; each names its seat or its area, or is for some of Best. A seat, an area or Best that is named here
	// has only these types, and an empty Type names it without giving it one. Other places keep their types, and new ones get those of
	// the places that the change drops. If it matters which they replace, the error is an *InvalidError.
	Tickets []TicketRequest
	Voucher *string // an empty code removes the voucher

	// Reprice applies the current prices, even to a change that only gives seats back. Without it, a change fails with a
	// *PricesChangedError if the hold's seats cost more now than when it was made.
	Reprice bool

	// The next three are as in HoldRequest, and needed only for new seats.
	ChannelKey     string
	Channels       []string
	AdmissionToken string

	// AtCounter is as in HoldRequest, and also opens the channel that the hold has seats of. Seats can then be given back regardless of
	// ticket rules, the minimum size of a claim, and orphans. A change without it has the fees of an online sale, unless it only
	// gives seats back.
	AtCounter bool
	Override  bool      // as in HoldRequest
	WaiveFees *[]string // all fees that are to be waived, as in HoldRequest

	IdempotencyKey string // as in HoldRequest
}

// ReleaseRequest is the argument of Release.
type ReleaseRequest struct {
	HoldID         string
	FencingToken   uint64            // 0: not checked, unless the hold is a lease
	FencingTokens  map[string]uint64 // for a multi-event hold, by event id, in place of FencingToken
	IdempotencyKey string
}

// TicketRequest gives a ticket type to some places of a claim. Places without one cost what EventSpec.Prices says.
type TicketRequest struct {
	Type   string
	SeatID string // one of SeatIDs. Empty, like AreaID: some of the best seats
	AreaID string // an area of Areas
	Count  int    // how many places, unless SeatID is set; 0 means 1
}

// holdPrice is a hold's price breakdown. It is computed lazily, because nearly all claims cost the list price and few callers ask
// for it.
type holdPrice struct {
	known *pricing.Price // if nil, computed from usual
	usual any            // the *catalog.Event or a span's *catalog.Package, if each seat costs its list price; nil if all are free
}

// Price returns the breakdown of the hold's Amount; nil if none of its events has prices. The hold's SeatIDs must be as
// the engine returned them. The lines of a package or a span are sums over its nights.
//
// A stock's breakdown has no Places, and is nil without fees, discounts and taxes.
func (h *Hold) Price() *pricing.Price {
	if p := h.price.known; p != nil && h.Counts != nil && len(h.Items) == 0 {
		if len(p.Fees) == 0 && len(p.Discounts) == 0 && p.Tax == nil {
			return nil
		}
		return &pricing.Price{Places: []pricing.PlacePrice{}, Fees: p.Fees, Discounts: p.Discounts, Tax: p.Tax}
	}
	var nights []*catalog.Event
	switch usual := h.price.usual.(type) {
	case *catalog.Event:
		nights = []*catalog.Event{usual}
	case *catalog.Package:
		nights = usual.Nights
	}
	if h.price.known != nil || nights == nil {
		return h.price.known
	}
	p := &pricing.Price{Places: make([]pricing.PlacePrice, 0, len(h.SeatIDs))}
	for _, id := range h.SeatIDs {
		amount := h.Amount.Amount
		if len(h.SeatIDs) > 1 {
			amount = listPrice(nights, id)
		}
		p.Places = append(p.Places, pricing.PlacePrice{SeatID: id, Price: Money{Amount: amount, Currency: nights[0].Prices.Currency}})
	}
	return p
}

// listPrice sums a seat's prices over the events, in minor units.
func listPrice(events []*catalog.Event, seatID string) (sum int64) {
	var seat uint32
	for i, ref := range events {
		if i == 0 || ref.Chart != events[i-1].Chart {
			seat, _ = ref.Chart.Find(seatID)
		}
		sum += ref.Prices.Seats()[seat]
	}
	return sum
}

// HoldPaymentStatus is the state of a hold's checkout.
type HoldPaymentStatus string

// The states of a hold's checkout.
const (
	HoldPaymentPending   HoldPaymentStatus = "pending"   // the provider has not responded yet, or waits for the buyer
	HoldPaymentSucceeded HoldPaymentStatus = "succeeded" // the hold is booked; see the booking's payment status
	HoldPaymentDeclined  HoldPaymentStatus = "declined"
	HoldPaymentFailed    HoldPaymentStatus = "failed"    // nothing was charged; the hold can still be paid for
	HoldPaymentLate      HoldPaymentStatus = "late"      // the hold expired first; Usher is determining the payment's result
	HoldPaymentReturning HoldPaymentStatus = "returning" // there is no booking; a refund is in progress
	HoldPaymentReturned  HoldPaymentStatus = "returned"  // there is no booking; the payment was refunded, or nothing was charged
)

// HoldPayment is a hold's checkout. A payment that succeeds after the hold has expired still buys the seats if they are free:
// Status is succeeded and Late and BookingID are set, but the hold stays expired.
type HoldPayment struct {
	Status    HoldPaymentStatus `json:"status"`
	Method    string            `json:"method"`           // as in BookRequest.PaymentMethod
	Amount    *Money            `json:"amount,omitempty"` // nil: nothing is due
	Reason    string            `json:"reason,omitempty"` // human-readable
	Late      bool              `json:"late,omitempty"`
	BookingID string            `json:"booking_id,omitempty"`
	Next      json.RawMessage   `json:"next,omitempty"` // while pending: what the provider wants the buyer's page to do; only POST /v1/bookings returns it
	// DeclineCode is the machine-readable form of Reason, if the buyer can act on it: see payment.DeclineCode.
	DeclineCode string `json:"decline_code,omitempty"`
}

// Limits on requests.
const (
	MaxSeatsPerHold = seating.MaxSeatsPerHold                 // 1,000, with places in areas
	MaxSpan         = catalog.MaxSpan                         // 64 events
	MaxKeyLen       = input.MaxKeyLen                         // 128 characters of an IdempotencyKey
	MaxLongHold     = inventory.MaxLongTTL * time.Millisecond // 45 days
)

// ItemStatus says why one night of a booking has no tickets any more.
type ItemStatus string

// The states of a night that has ended.
const (
	ItemCancelled ItemStatus = "cancelled" // by staff, or with its event
	ItemExchanged ItemStatus = "exchanged" // for another night
)

func (r *HoldRequest) expandCounts() {
	if len(r.Counts) > 0 {
		r.Areas = append(r.Counts.Areas(), r.Areas...)
		r.Counts = nil
	}
}

// items returns Items, or else the request as a single item. It is inlined, so that slice needs no allocation.
func (r *HoldRequest) items() []ItemRequest {
	if len(r.Items) > 0 {
		return r.Items
	}
	return []ItemRequest{{
		EventID: r.EventID, SeatIDs: r.SeatIDs, Areas: r.Areas, Best: r.Best, Expected: r.Expected, IfVersion: r.IfVersion,
		ChannelKey: r.ChannelKey, Tickets: r.Tickets, Voucher: r.Voucher,
	}}
}

func (r *HoldRequest) pathOf(i int) string {
	if len(r.Items) == 0 {
		return ""
	}
	return fmt.Sprintf("items[%d].", i)
}

func (r *HoldRequest) hasNights() bool { return r.Package != "" || r.Through != "" }

// seatsToFind returns nil for too many seats, since the claim is rejected then.
func (r *HoldRequest) seatsToFind() []string {
	if len(r.SeatIDs) > MaxSeatsPerHold {
		return nil
	}
	return r.SeatIDs
}

// MaxItems is the most events in one hold.
const MaxItems = shard.MaxItems // 64
