package payment

import "fmt"

// ErrWrongAmount is the cause of an *AmountError. It wraps ErrRejected.
var ErrWrongAmount error = rejection("payment: the amount paid is not the amount due")

// AmountError is an ErrRejected for a payment whose amount differs from the charge's. The provider must keep none of the money.
// The buyer is told both amounts, and the seats stay held.
type AmountError struct {
	Paid Money
	Due  Money // of the charge
}

// Error must not be reworded: the log stores the text as a checkout's reason, and package saga parses the amounts out of it.
func (e *AmountError) Error() string {
	if e.Due.Amount == 0 {
		return fmt.Sprintf("payment: the payment is over %v, and nothing is due", e.Paid)
	}
	return fmt.Sprintf("payment: the payment is over %v, and %v are due", e.Paid, e.Due)
}

func (e *AmountError) Unwrap() error { return ErrWrongAmount }

// Matches reports whether m settles the amount due: number and currency must be equal, except that 0 matches 0 in any currency.
func (m Money) Matches(due Money) bool {
	return m.Amount == due.Amount && (m.Amount == 0 || m.Currency == due.Currency)
}
