package engine

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
)

// BookingStatus is the state of a booking.
type BookingStatus string

// The states of a booking.
const (
	BookingBooked    BookingStatus = "booked"
	BookingCancelled BookingStatus = "cancelled"
)

// PaymentStatus is the state of a booking's payment.
type PaymentStatus string

// The states of a booking's payment.
const (
	PaymentAuthorized  PaymentStatus = "authorized" // the capture is in flight
	PaymentCaptured    PaymentStatus = "captured"
	PaymentRefunding   PaymentStatus = "refunding" // a partial or full refund is in progress, or the counter owes some of a full one
	PaymentRefunded    PaymentStatus = "refunded"
	PaymentUncollected PaymentStatus = "uncollected"
	PaymentElsewhere   PaymentStatus = "elsewhere"    // collected by the caller of Confirm, or by another system; Usher cannot refund it
	PaymentDisputed    PaymentStatus = "disputed"     // a chargeback is open, and refunds wait for its outcome
	PaymentChargedBack PaymentStatus = "charged_back" // a chargeback was lost, and no refund is in progress
)

// Booking is a paid hold.
type Booking struct {
	BookingID     string        `json:"booking_id"`
	Code          string        `json:"code"` // short, for people to read out, such as 7K3QM-X9TD4; see BookingQuery.Code
	HoldID        string        `json:"hold_id"`
	EventID       string        `json:"event_id"`
	SeatIDs       []string      `json:"seat_ids"` // without cancelled seats
	Areas         []AreaRequest `json:"areas,omitempty"`
	Counts        Counts        `json:"counts,omitempty"` // the units of all its stocks together, by item. They have no Tickets
	Items         []HoldItem    `json:"items,omitempty"`  // one for each event, if there are several; EventID, SeatIDs and Areas are those of the first that has not ended
	HolderID      string        `json:"holder_id"`
	PaymentID     string        `json:"payment_id"`               // the provider's id
	PaymentMethod string        `json:"payment_method,omitempty"` // as in BookRequest
	PaymentStatus PaymentStatus `json:"payment_status,omitempty"` // empty for bookings of versions without checkouts in the log
	Amount        *Money        `json:"amount,omitempty"`         // the price of all items, and of changes; nil when no seat has a price
	Refunded      *Money        `json:"refunded,omitempty"`       // what providers have refunded or, if the shop collected the sale, the shop's refunds, even those in Owed; nil if none
	Owed          *Money        `json:"owed,omitempty"`           // the refunds that no provider makes, and that have yet to be paid out; nil if none
	Tickets       []Ticket      `json:"tickets,omitempty"`        // for the seats and places that are not cancelled
	Status        BookingStatus `json:"status"`
	BookedAt      time.Time     `json:"booked_at"`
	CancelledAt   *time.Time    `json:"cancelled_at,omitempty"` // nil unless Status is cancelled
	Version       uint64        `json:"version,omitempty"`      // the event's version after this change; 0 when read
	Imported      bool          `json:"imported,omitempty"`     // the booking came from another system, which has its money
	ToReturn      *Money        `json:"to_return,omitempty"`    // what is owed to the buyer and not in Refunded, as for an imported booking; nil if nothing
	Seller        string        `json:"seller,omitempty"`       // see BookRequest.Seller; buyers are not told
	// Series is the series of all its events, within which tickets can change night by night; empty if they share none.
	Series string `json:"series,omitempty"`
	// Package is the name of the package that the booking was sold as, if any.
	Package string `json:"package,omitempty"`
	// Through is the last night of a span, not counting nights that were cancelled or exchanged. It is empty if the booking was neither
	// sold as a span nor extended to one. The Items and Tickets of a span are ordered by date.
	Through string `json:"through,omitempty"`
	// Units lists what [Engine.Assign] has given the booking, such as its rooms, by their first nights. It is empty in the result of Book.
	Units []AssignedUnit `json:"units,omitempty"`

	// Tax is the tax in Amount; nil if there is none. Ledger.Tax is what refunds have left of it.
	Tax *tax.Breakdown `json:"tax,omitempty"`
	// Ledger lists every payment and refund. It is nil if nothing has a price, and in the result of Book.
	Ledger   *ledger.Ledger   `json:"ledger,omitempty"`
	Disputes []ledger.Dispute `json:"disputes,omitempty"`
	// Warnings lists the event's rules that a change by staff has overridden. Only CancelBooking and MoveBooking set it.
	Warnings []chart.Problem `json:"warnings,omitempty"`
	OrderDetails
	// TermsAcceptedAt is when the payment with AcceptedTerms began; nil without them. For an imported booking it is BookedAt.
	TermsAcceptedAt *time.Time `json:"terms_accepted_at,omitempty"`
}

// OrderDetails is a shop's own data about a booking. Usher only stores and searches it. Leading and trailing white
// space is removed.
type OrderDetails struct {
	OrderReference string            `json:"order_reference,omitempty"` // the shop's order number, up to 128 bytes; need not be unique
	Names          map[string]string `json:"names,omitempty"`           // by seat_id, or as pit#2 for the second place in an area, which responses name by its ticket_id; up to 128 bytes each
	Email          string            `json:"email,omitempty"`           // up to 254 bytes
	Metadata       map[string]any    `json:"metadata,omitempty"`        // up to 50 strings, numbers and bools, with keys of up to 64 bytes and values of up to 512
	BuyerName      string            `json:"buyer_name,omitempty"`      // up to 128 bytes
	AcceptedTerms  []string          `json:"accepted_terms,omitempty"`  // the addresses of the terms that the buyer has accepted, as in Checkout.TermsURL; they never change
	Language       string            `json:"language,omitempty"`        // of the buyer's mail, as a BCP 47 tag such as de-AT; empty: the venue's
}

// Revision returns a hash, like an ETag, of the booking's status, tickets or counts, check-ins, order details and sums. The progress
// of a capture or a refund does not change it. It is for a booking that BookingByID has returned: see CancelRequest.IfRevision.
func (b *Booking) Revision() string {
	decisive := []any{b.BookingID, b.Status, b.OrderDetails}
	for _, t := range b.Tickets {
		decisive = append(decisive, t.TicketID, t.Price, t.CheckedInAt != nil)
	}
	if b.Counts != nil {
		decisive = append(decisive, b.Counts)
	}
	if l := b.Ledger; l != nil {
		decisive = append(decisive, l.Paid, l.Refunded, l.Kept, l.ChargedBack, l.ForResale)
	}
	text, _ := json.Marshal(decisive) // it cannot fail for values that the engine has returned
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// Ticket admits to one seat of a booking, or to one place in an area. Shops print it.
type Ticket struct {
	TicketID string `json:"ticket_id"` // unguessable, even from another ticket of the booking
	EventID  string `json:"event_id"`
	SeatID   string `json:"seat_id,omitempty"` // empty for a place in an area
	AreaID   string `json:"area_id,omitempty"` // empty for a seat
	Section  string `json:"section,omitempty"` // this and the next three are as in the chart
	Row      string `json:"row,omitempty"`
	Number   string `json:"number,omitempty"`
	Category string `json:"category,omitempty"`
	// TicketType is that of the claim, such as child; empty: none.
	TicketType string `json:"ticket_type,omitempty"`
	Name       string `json:"name,omitempty"` // the attendee's name, from OrderDetails.Names
	// Price is what was paid for the ticket, with fees and taxes, minus its share of a discount. It is nil if the event has no
	// prices or the booking was imported without them, and in responses to door staff.
	Price *Money `json:"price,omitempty"`
	// Tax is the tax in Price; nil if the sale had no taxes.
	Tax *tax.Breakdown `json:"tax,omitempty"`

	CheckedInAt *time.Time `json:"checked_in_at,omitempty"` // nil: not checked in
}
