// Package history defines the types of a booking's history. See boxoffice.Office.BookingHistory.
//
// A history is not stored. It is derived from the ledger, the tickets, the listings for resale and the check-ins.
package history

import (
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// History says what has happened to a booking.
type History struct {
	BookingID string `json:"booking_id"`
	EventID   string `json:"event_id"` // the first, if it has several
	Items     []Item `json:"items"`    // the oldest first
	// Ended lists the places that the booking no longer has: their tickets were cancelled, resold or listed for resale. A place that
	// it has got back is not listed.
	Ended []Place `json:"ended"`
}

// Item is one thing that has happened.
type Item struct {
	Type   Type      `json:"type"`
	At     time.Time `json:"at"`
	By     string    `json:"by,omitempty"`     // a seller, or the name of a key or a person; empty: unknown
	Reason string    `json:"reason,omitempty"` // as it was given
	Door   string    `json:"door,omitempty"`   // of a scan
	Places []Place   `json:"places,omitempty"` // the tickets that it is about, if that is known
	// From and To are what a move has replaced, and with what. They come from the audit log, so only the HTTP API has them.
	From  []Place  `json:"from,omitempty"`
	To    []Place  `json:"to,omitempty"`
	Units []string `json:"units,omitempty"` // only Assigned has them
	// WaivedFees are the names of the fees that staff have waived, ascending. Only Booked has them.
	WaivedFees []string `json:"waived_fees,omitempty"`

	Method   string         `json:"method,omitempty"`   // of the payment that the amounts are about, if it is only one
	Paid     *payment.Money `json:"paid,omitempty"`     // each of these amounts is nil if the item has none
	Refunded *payment.Money `json:"refunded,omitempty"` // for PaidOut, what was handed over
	Owed     *payment.Money `json:"owed,omitempty"`     // a refund that has yet to be paid out, and is not in Refunded
	// Kept is the part of the price that was not refunded at a cancellation.
	Kept     *payment.Money `json:"kept,omitempty"`
	Disputed *payment.Money `json:"disputed,omitempty"` // by a chargeback
}

// Place is a ticket's seat, or its place in an area.
type Place struct {
	EventID    string `json:"event_id"`
	Through    string `json:"through,omitempty"` // if set, it stands for the place on each event of this span
	SeatID     string `json:"seat_id,omitempty"`
	AreaID     string `json:"area_id,omitempty"`
	TicketType string `json:"ticket_type,omitempty"` // only in moves and cancellations
}

// Type says what has happened.
type Type string

// The types of items.
const (
	Booked           Type = "booked"
	Imported         Type = "imported"
	Changed          Type = "changed" // the order details
	Moved            Type = "moved"   // to other seats or ticket types
	Reissued         Type = "reissued"
	TicketsCancelled Type = "tickets_cancelled"
	Cancelled        Type = "cancelled"
	// Returned is a refund: the buyer paid for a move to other seats or ticket types, but the move did not take place.
	Returned        Type = "returned"
	PaidOut         Type = "paid_out"
	KeptRefunded    Type = "kept_refunded"
	TenderCorrected Type = "tender_corrected" // to Method
	Listed          Type = "listed"           // for resale
	Withdrawn       Type = "withdrawn"
	Resold          Type = "resold"
	CheckedIn       Type = "checked_in"
	CheckedOut      Type = "checked_out"
	ScannedTwice    Type = "scanned_twice" // a door that was offline has admitted a ticket that was in already
	Disputed        Type = "disputed"
	DisputeWon      Type = "dispute_won"
	DisputeLost     Type = "dispute_lost"
	EventCancelled  Type = "event_cancelled"
	Assigned        Type = "assigned" // Units, such as rooms, in place of any earlier ones
	Unassigned      Type = "unassigned"
)
