package payment

import "fmt"

// PriceChecker is a Provider that cannot charge every amount. A price that none of an engine's providers can charge is rejected
// when the event is created.
type PriceChecker interface {
	Provider
	// CheckPrice returns a *PriceError if price, which is more than 0, cannot be charged.
	CheckPrice(price Money) error
}

// PriceError says why an amount cannot be charged. It wraps ErrRejected.
type PriceError struct {
	Price   Money
	Minimum int64  // of Price.Currency, in minor units; 0: the price is not too low
	Problem string // set if Minimum is 0
}

func (e *PriceError) Error() string {
	problem := e.Problem
	if e.Minimum > 0 {
		problem = fmt.Sprintf("a charge must be at least %v", Money{e.Minimum, e.Price.Currency})
	}
	return fmt.Sprintf("%v: %s", e.Price, problem)
}

func (e *PriceError) Unwrap() error { return ErrRejected }
