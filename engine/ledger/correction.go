package ledger

import "github.com/usherhq/usher/engine/payment"

// TenderCorrection says how a payment at the counter was really made.
type TenderCorrection struct {
	BookingID      string
	Method         string // "cash" or "card"
	PaymentID      string // for the payment of a move; empty: that of the sale
	IdempotencyKey string
}

// KeptRefund refunds money that a cancellation has kept.
type KeptRefund struct {
	BookingID      string
	Amount         *payment.Money // nil: all of Ledger.Kept
	IfRevision     string         // as in engine.CancelRequest
	IdempotencyKey string
}
