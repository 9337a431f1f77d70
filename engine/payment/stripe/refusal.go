package stripe

import (
	"errors"
	"strings"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

const unusableCard = "this card cannot be used: enter it again, or use another card"

type refusal struct {
	error
	forBuyer string
}

func (r *refusal) Unwrap() error { return r.error }

// refused returns the result of Authorize for err, with a Reason for the buyer if one is known.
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

// buyerText explains a refusal to the buyer, or returns "" if that would not help. The codes are those of
// https://docs.stripe.com/error-codes.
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
