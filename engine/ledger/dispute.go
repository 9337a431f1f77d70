package ledger

import (
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/payment"
)

// Dispute is a chargeback. While it is open, the payment's refunds wait. If the organizer wins, they are sent. If the organizer
// loses, the disputed amount counts in their place.
type Dispute struct {
	DisputeID     string                `json:"dispute_id"` // the provider's id; unique for the payment
	EventID       string                `json:"event_id"`
	BookingID     string                `json:"booking_id,omitempty"` // empty if the payment has bought nothing
	PaymentMethod string                `json:"payment_method,omitempty"`
	PaymentID     string                `json:"payment_id,omitempty"`
	Status        payment.DisputeStatus `json:"status"`
	Amount        payment.Money         `json:"amount"`
	Covered       *payment.Money        `json:"covered,omitempty"` // the part of Amount that has replaced refunds; nil if none
	Reason        string                `json:"reason,omitempty"`
	RespondBy     *time.Time            `json:"respond_by,omitempty"` // the provider's deadline for evidence
	OpenedAt      time.Time             `json:"opened_at"`            // when Usher learned of it
	ClosedAt      *time.Time            `json:"closed_at,omitempty"`  // nil while it is open
}

// DisputeRequest records a chargeback that no provider reports, or its outcome.
type DisputeRequest struct {
	BookingID, DisputeID string // DisputeID is 1–128 printable ASCII characters; use the provider's id
	Status               payment.DisputeStatus
	// PaymentID names the disputed payment, since a move can add one. Empty means the payment that the dispute was recorded for
	// before, or else the sale's.
	PaymentID      string
	Amount         *payment.Money // nil: as recorded before, or else the whole payment
	Reason         string         // up to 255 bytes; empty: as recorded before
	IdempotencyKey string
}

// DisputeQuery selects disputes.
type DisputeQuery struct {
	EventID string                // empty: any; a multi-event booking counts for each of its events
	Status  payment.DisputeStatus // empty: any
	After   string                // Next of the previous page
	Limit   int                   // 1…1000; 0 means 100
	Scope   *access.Identity      // list only what this caller may see; see engine.InScope
}

// DisputePage is one page of disputes, the oldest first.
type DisputePage struct {
	Items []Dispute `json:"items"`
	Next  string    `json:"next,omitempty"` // empty on the last page
	// Incomplete means that items may be missing, because a group has stopped on this node: see engine.ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}
