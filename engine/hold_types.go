package engine

import (
	"slices"
	"time"
)

// HoldStatus is the state of a hold.
type HoldStatus string

// The states of a hold. The last three are final. Ended holds can be read for 24 hours of log time.
const (
	HoldHeld     HoldStatus = "held"
	HoldPaying   HoldStatus = "paying"
	HoldBooked   HoldStatus = "booked"
	HoldReleased HoldStatus = "released"
	HoldExpired  HoldStatus = "expired"
)

// HoldRequest asks for seats of one event or, with Items, of several; it gets all or none. EventID, SeatIDs
// and HolderID are enough: the event's Strategy then decides how, by default exactly these seats.
type HoldRequest struct {
	EventID  string
	SeatIDs  []string      // no seat twice; with Areas 1…MaxSeatsPerHold in all
	Areas    []AreaRequest // places in areas, besides the seats
	Best     *BestRequest  // instead of SeatIDs
	HolderID string        // 1–128 characters: see CanonicalHolderID
	TTL      time.Duration // 1 s…1 h, or MaxLongHold for who runs sales, in whole milliseconds; 0 means the event's HoldSeconds, or 30 s if Mode is ModeLease

	Mode   Mode   // empty means the event's Strategy
	Accept Accept // what to do if seats are taken; empty means the mode's default

	// With Expected or IfVersion the claim is refused if one of the seats has changed since the caller read
	// it.
	Expected  []SeatVersion // one for each of SeatIDs, in any order
	IfVersion *uint64       // the event's version at which the caller read SeatIDs and Areas

	Orphans    Orphans // a policy stricter than the event's
	ChannelKey string  // gives access to a channel's seats
	// Channels are names of channels whose seats the caller may have without their keys. A hold has seats of at most one
	// channel of an event: that of the first seat named, or for Best the first of Channels that has enough seats.
	Channels       []string
	Tickets        []TicketRequest // which places are of which ticket type; the others are of none
	Voucher        string          // a code of EventSpec.Vouchers, typed in any way; empty: none
	AdmissionToken string          // needed for an event with a waiting room, and in ModeQueue
	Tier           string          // the holder's tier, for the router

	// Items are the parts of a hold over several events, 1…MaxItems, each for another event. They replace
	// EventID, SeatIDs, Areas, Best, Expected, IfVersion, ChannelKey, Tickets and Voucher.
	Items []ItemRequest
	// AnyOf asks for only one of the items: the first that is available.
	AnyOf bool
	// SameSeats asks for the best seats that are free at all the items' events. All items must have the
	// same Best, and all events the same chart.
	SameSeats bool

	// IdempotencyKey is 1–128 printable ASCII characters, or empty. The same request with the same key gets
	// the first answer again, for 24 h of log time.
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
	// Near is a seat id; NearPoint, in its place, is a point in the chart's coordinates. Without either,
	// the chart's first focal point counts, or else its middle.
	Near      string
	NearPoint *Point
	// Apart allows a group of up to 100 to be split if there are not enough seats side by side.
	Apart bool
	// AcrossAisle allows an aisle between the seats.
	AcrossAisle bool
	// Accessible and Companion are how many of Quantity must be accessible and companion seats. Such seats
	// are never assigned without being asked for.
	Accessible, Companion int
}

// Point is a position on the chart, in its own unit: X grows to the right, Y down.
type Point struct{ X, Y float64 }

// SeatVersion is the event's version at the last change of a seat.
type SeatVersion struct {
	SeatID  string `json:"seat_id"`
	Version uint64 `json:"version"`
}

// Mode is an allocation pattern: how a claim gets its seats.
type Mode string

// The modes.
const (
	ModeDirect     Mode = "direct"      // exactly these seats, or none
	ModeSkipLocked Mode = "skip_locked" // similar seats in place of taken ones
	ModeOptimistic Mode = "optimistic"  // only if the seats have not changed since they were read
	ModeLease      Mode = "lease"       // a short hold that is renewed; every later step needs its fencing token
	ModeQueue      Mode = "queue"       // only for holders admitted by the waiting room
	ModeAuto       Mode = "auto"        // the router chooses one of the others
)

// Accept says what a claim does if wanted seats are taken.
type Accept string

// The values of Accept.
const (
	AcceptExact      Accept = "exact"      // refuse the claim
	AcceptSuggest    Accept = "suggest"    // refuse it and suggest other seats
	AcceptSubstitute Accept = "substitute" // take other seats
)

// Orphans is the policy on single free seats that a claim would leave over.
type Orphans string

// The policies.
const (
	OrphansAllow  Orphans = "allow"
	OrphansAvoid  Orphans = "avoid"  // leave one only if there is no other choice
	OrphansForbid Orphans = "forbid" // leave none
)

// Substitution is a seat that replaces a taken one.
type Substitution struct {
	Wanted string `json:"wanted"` // a seat id, as is Got
	Got    string `json:"got"`
}

// Routing says which mode the router chose for a claim, and why.
type Routing struct {
	Pattern Mode   `json:"pattern"`
	Because string `json:"because"` // the measurement that decided, for people to read
}

// HoldItem is the part of a hold for one event.
type HoldItem struct {
	EventID      string         `json:"event_id"`
	SeatIDs      []string       `json:"seat_ids"`
	Areas        []AreaRequest  `json:"areas,omitempty"`
	FencingToken uint64         `json:"fencing_token"`
	Version      uint64         `json:"version"`               // the event's version after this change
	Substituted  []Substitution `json:"substituted,omitempty"` // only in the answer to a claim
}

// Hold is a set of seats that is reserved for one holder until ExpiresAt. In a hold over several events,
// EventID, SeatIDs and FencingToken are those of the first item.
type Hold struct {
	HoldID       string         `json:"hold_id"`
	EventID      string         `json:"event_id"`
	SeatIDs      []string       `json:"seat_ids"`
	Areas        []AreaRequest  `json:"areas,omitempty"`
	HolderID     string         `json:"holder_id"`
	Status       HoldStatus     `json:"status"`
	FencingToken uint64         `json:"fencing_token"` // grows with every grant of the event; below 2^53
	HeldAt       time.Time      `json:"held_at"`
	ExpiresAt    time.Time      `json:"expires_at,omitzero"` // if released or expired, when it ended; zero once booked
	ServerTime   time.Time      `json:"server_time"`         // log time of the answer: a countdown runs from here to ExpiresAt
	Version      uint64         `json:"version"`             // the event's version after this change
	Amount       Money          `json:"amount,omitzero"`     // what booking it costs, in all events; zero if none of them has prices. Price has its parts
	BookingID    string         `json:"booking_id,omitempty"`
	Payment      *HoldPayment   `json:"payment,omitempty"`     // the latest checkout, until 24 h after its end
	Mode         Mode           `json:"mode,omitempty"`        // lease, or empty
	Items        []HoldItem     `json:"items,omitempty"`       // one for each event, if there are several
	Substituted  []Substitution `json:"substituted,omitempty"` // only in the answer to a claim
	Routing      *Routing       `json:"routing,omitempty"`     // only in the answer to a claim
	parts        holdParts
}

// ExtendRequest sets a hold's end to now + TTL. The fencing token does not change.
type ExtendRequest struct {
	HoldID         string
	FencingToken   uint64
	FencingTokens  map[string]uint64 // for a hold over several events, by event id, in place of FencingToken
	TTL            time.Duration     // as in HoldRequest
	IdempotencyKey string
}

// ReleaseRequest gives a hold's seats back. Releasing it again is no error.
type ReleaseRequest struct {
	HoldID         string
	FencingToken   uint64            // 0: not checked, unless the hold is a lease
	FencingTokens  map[string]uint64 // for a hold over several events, by event id, in place of FencingToken
	IdempotencyKey string
}

// BlockRequest takes seats off sale, or puts them back on sale; all or none.
type BlockRequest struct {
	EventID string
	SeatIDs []string
	Unblock bool   // put the seats back on sale, also those of a channel
	Reason  string // for operators, stored with the event; at most 255 bytes
	// Channel, with ChannelKey, reserves the seats for buyers who know the key, in place of blocking them
	// for everyone. 1–64 of A-Z a-z 0-9 . _ -
	Channel        string
	ChannelKey     string // 8–128 printable ASCII characters
	IdempotencyKey string
}

// BlockResult says how many seats changed. Seats already in the requested state do not count.
type BlockResult struct {
	EventID string `json:"event_id"`
	Changed int    `json:"changed"` // seats
	Version uint64 `json:"version"` // the event's version after this change
}

var modes = [...]Mode{ModeDirect, ModeSkipLocked, ModeOptimistic, ModeLease, ModeQueue, ModeAuto}

// number returns the mode's index in modes, or -1 if it is unknown.
func (m Mode) number() int { return slices.Index(modes[:], m) }

// patterns returns the names of the modes, by number.
func patterns() []string {
	names := make([]string, len(modes))
	for i, m := range modes {
		names[i] = string(m)
	}
	return names
}

const modeNames = "direct, skip_locked, optimistic, lease, queue, auto"

func (m Mode) known() bool { return m.number() >= 0 }
