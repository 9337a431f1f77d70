package ledger

import (
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// MismatchQuery selects the payments that are compared with their providers' records.
type MismatchQuery struct {
	Since time.Time // payments that were created or refunded at this time or later; required
	After string    // Next of the previous page
}

// MismatchPage is the result for one page of one provider's payments. It may be empty although more follow.
type MismatchPage struct {
	Items    []Mismatch `json:"items"`
	Compared int        `json:"compared"` // how many payments were compared
	// Unsupported lists the methods that were skipped for lack of a [payment.Lister].
	Unsupported []string `json:"unsupported,omitempty"`
	Next        string   `json:"next,omitempty"` // empty on the last page
}

// Mismatch is a payment about which its provider knows more than Usher, as after a restore from a backup.
type Mismatch struct {
	Kind      MismatchKind   `json:"kind"`
	Method    string         `json:"method"`
	PaymentID string         `json:"payment_id"`
	HoldID    string         `json:"hold_id"`              // as the provider has it; Usher may not know this hold
	EventID   string         `json:"event_id,omitempty"`   // empty if Usher does not know the hold
	BookingID string         `json:"booking_id,omitempty"` // of an UnknownRefund
	Status    payment.Status `json:"status"`               // at the provider
	Amount    payment.Money  `json:"amount"`               // of the whole payment
	// Difference is the money that the provider still has for NoBooking, and the refunds that the booking lacks for UnknownRefund.
	Difference payment.Money `json:"difference"`
	Disputed   bool          `json:"disputed,omitempty"` // the buyer's bank may have returned the money already
	CreatedAt  time.Time     `json:"created_at"`
}

// MismatchKind says how the records differ.
type MismatchKind string

// The kinds of mismatches.
const (
	NoBooking     MismatchKind = "no_booking"     // the buyer has paid, and has no seats
	UnknownRefund MismatchKind = "unknown_refund" // the buyer was refunded, and the booking does not show it
)
