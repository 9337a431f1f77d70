package ledger

import "github.com/usherhq/usher/engine/payment"

// TenderCorrection corrects the recorded method of a payment at the counter.
type TenderCorrection struct {
	BookingID      string
	Method         string // "cash" or "card"
	PaymentID      string // names the extra payment for a move to other seats; empty means the sale's payment
	IdempotencyKey string
}

// KeptRefund asks to refund money that a cancellation kept.
type KeptRefund struct {
	BookingID      string
	Amount         *payment.Money // nil: all of Ledger.Kept
	IfRevision     string         // as in engine.CancelRequest
	IdempotencyKey string
}
