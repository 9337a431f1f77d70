package stripe

import (
	"errors"
	"strings"

	stripego "github.com/stripe/stripe-go/v84"

	"github.com/usherhq/usher/engine/payment"
)

// This file explains to buyers why Stripe has refused a request to charge them, for example because the amount is too small. A card
// that the bank declines is not an error, and is handled in decline.go.

const unusableCard = "this card cannot be used: enter it again, or use another card"

// refusal is an error with an explanation for buyers.
type refusal struct {
	error
	forBuyer string
}

func (r *refusal) Unwrap() error { return r.error }

// refused returns the result of Authorize for a charge that failed with err. The payment's Reason tells the buyer what to do, if that
// is known.
func refused(err error) (payment.Payment, error) {
	var known *refusal
	var price *payment.PriceError
	switch {
	case errors.As(err, &known):
		return payment.Payment{Reason: known.forBuyer}, err
	case errors.As(err, &price):
		return payment.Payment{Reason: price.Error()}, err
	}
	return payment.Payment{}, err
}

// buyerText explains to buyers why Stripe refuses a charge, or returns "" if that would not help
// them. The codes are those of https://docs.stripe.com/error-codes.
func buyerText(e *stripego.Error) string {
	switch {
	case isTemporary(e):
		return payment.ReasonTryAgain
	case e.Code == stripego.ErrorCodeAmountTooSmall:
		return "the amount is too small to be charged"
	case e.Code == stripego.ErrorCodeAmountTooLarge:
		return "the amount is too large to be charged at once"
	case e.Param == "currency":
		return "this currency is not accepted"
	case strings.HasPrefix(e.Param, "payment_method"), e.Param == "confirmation_token":
		return unusableCard
	}
	return ""
}
