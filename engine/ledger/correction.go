package ledger

import "github.com/usherhq/usher/engine/payment"

// TenderCorrection is a request to correct the method of a payment at the counter, if staff have recorded the wrong one.
type TenderCorrection struct {
	BookingID      string
	Method         string // "cash" or "card"
	PaymentID      string // names the extra payment for a move to other seats; empty means the sale's payment
	IdempotencyKey string
}

// KeptRefund is a request to refund money that was kept when tickets were cancelled.
type KeptRefund struct {
	BookingID      string
	Amount         *payment.Money // nil: all of Ledger.Kept
	IfRevision     string         // as in engine.CancelRequest
	IdempotencyKey string
}
