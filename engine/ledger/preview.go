package ledger

import (
	"github.com/usherhq/usher/engine/tax"
)

// Preview says what a change of a booking would add to its ledger. Amounts are in minor units of Currency.
type Preview struct {
	Currency string `json:"currency,omitempty"` // empty if nothing has a price
	Due      int64  `json:"due"`                // what the buyer would have to pay
	Refund   int64  `json:"refund"`
	Kept     int64  `json:"kept"`
	// Covered is what a chargeback has already returned. Refund and Kept exclude it.
	Covered int64 `json:"covered,omitempty"`
	// Fees is the part of Refund, Covered and Kept that was paid as fees. Only a cancellation has it.
	Fees int64 `json:"fees"`
	// Tax is the tax in Due or in Refund; nil if there is none.
	Tax *tax.Breakdown `json:"tax,omitempty"`

	// Refunds divides Refund among the booking's payments, the oldest first.
	Refunds []PaymentRefund `json:"refunds,omitempty"`
	// TaxChange is what the ledger's Tax would gain or, if negative, lose. Unlike Tax, it includes earlier payments whose tickets move
	// to another rate. It is nil if no rate's base or tax changes.
	TaxChange *tax.Breakdown `json:"tax_change,omitempty"`
	// Cancelled is the money of what a cancellation ends. It is zero for a move.
	Cancelled CancelledMoney `json:"cancelled,omitzero"`
}

// PaymentRefund is what one payment would give back.
type PaymentRefund struct {
	Method    string `json:"method"`
	PaymentID string `json:"payment_id,omitempty"`
	Amount    int64  `json:"amount"`
	// ByHand means that no provider has the money: staff, the shop or the selling system must pay it out.
	ByHand bool `json:"by_hand"`
	// OnHold means that nothing is refunded or owed until the payment's dispute is decided.
	OnHold bool `json:"on_hold,omitempty"`
}

// CancelledMoney itemizes what a cancellation refunds, keeps, or finds covered by a chargeback.
type CancelledMoney struct {
	Tickets     int64 `json:"tickets"` // with their own fees and taxes
	BookingFees int64 `json:"booking_fees"`
	Total       int64 `json:"total"` // also the most that can be kept
}
