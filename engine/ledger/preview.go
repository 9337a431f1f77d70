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
	// Covered is money that the buyer already has back through a chargeback. It is not included in Refund or Kept.
	Covered int64 `json:"covered,omitempty"`
	// Fees is the part of Refund, Covered and Kept that was paid as fees. Only a cancellation has it.
	Fees int64 `json:"fees"`
	// Tax is the tax in Due or in Refund; nil if there is none.
	Tax *tax.Breakdown `json:"tax,omitempty"`
}
