package payment

import "fmt"

// ErrWrongAmount means that the payment's amount differs from the charge's. It wraps ErrRejected. An *AmountError holds both amounts.
var ErrWrongAmount error = rejection("payment: the amount paid is not the amount due")

// AmountError (a kind of ErrRejected) rejects a payment whose amount differs from the charge's. A provider that returns
// it must not keep any of the money. The buyer is told both amounts, and the seats stay held.
type AmountError struct {
	Paid Money
	Due  Money // of the charge
}

// Error names both amounts. Do not reword it: the text is stored in the log as a checkout's reason, and package saga
// parses the amounts back out of it.
func (e *AmountError) Error() string {
	if e.Due.Amount == 0 {
		return fmt.Sprintf("payment: the payment is over %v, and nothing is due", e.Paid)
	}
	return fmt.Sprintf("payment: the payment is over %v, and %v are due", e.Paid, e.Due)
}

// Unwrap returns ErrWrongAmount.
func (e *AmountError) Unwrap() error { return ErrWrongAmount }

// Matches reports whether a payment of m settles the amount due: number and currency must be equal.
// 0 matches 0 in any currency, or without one.
func (m Money) Matches(due Money) bool {
	return m.Amount == due.Amount && (m.Amount == 0 || m.Currency == due.Currency)
}
