package stripe

import (
	"fmt"
	"strings"

	stripego "github.com/stripe/stripe-go/v87"

	"github.com/usherhq/usher/engine/payment"
)

// Stripe counts amounts in the minor units of ISO 4217, except for some currencies
// (https://docs.stripe.com/currencies). Króna and Ugandan shilling have no minor unit any more, but
// Stripe still counts them in hundredths. The ariary has a minor unit, but Stripe charges only
// whole ariary. Currencies with three decimals must have a 0 as the last one.

// toStripe returns a *payment.PriceError if Stripe cannot charge the amount.
func toStripe(m payment.Money) (int64, error) {
	switch m.Currency {
	case "ISK", "UGX":
		return m.Amount * 100, nil
	case "MGA":
		if m.Amount%100 != 0 {
			return 0, fmt.Errorf("stripe: %w", &payment.PriceError{Price: m, Problem: "only whole ariary can be charged"})
		}
		return m.Amount / 100, nil
	}
	if payment.Decimals(m.Currency) == 3 && m.Amount%10 != 0 {
		return 0, fmt.Errorf("stripe: %w", &payment.PriceError{Price: m, Problem: "the last of the three decimals must be 0"})
	}
	return m.Amount, nil
}

func fromStripe(amount int64, c stripego.Currency) payment.Money {
	m := payment.Money{Amount: amount, Currency: strings.ToUpper(string(c))}
	switch m.Currency {
	case "ISK", "UGX":
		m.Amount /= 100
	case "MGA":
		m.Amount *= 100
	}
	return m
}
