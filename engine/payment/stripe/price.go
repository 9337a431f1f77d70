package stripe

import "github.com/usherhq/usher/engine/payment"

// minimums are Stripe's smallest charges, in the minor units of ISO 4217, from
// https://docs.stripe.com/currencies#minimum-and-maximum-charge-amounts. If an account is paid out in another currency, Stripe
// applies the minimum of that currency, so a price above these may still be too low.
var minimums = map[string]int64{
	"AED": 200, "ARS": 50, "AUD": 50, "BRL": 50, "CAD": 50, "CHF": 50, "COP": 50, "CZK": 1500, "DKK": 250, "EUR": 50,
	"GBP": 30, "HKD": 400, "HUF": 17500, "IDR": 50, "ILS": 50, "INR": 50, "JPY": 50, "KRW": 50, "MXN": 1000, "MYR": 200,
	"NOK": 300, "NZD": 50, "PHP": 50, "PLN": 200, "RON": 200, "RUB": 50, "SEK": 300, "SGD": 50, "THB": 1000, "USD": 50,
	"ZAR": 50,
}

// CheckPrice returns a *payment.PriceError for amounts that Stripe never charges: less than the
// currency's minimum, or with decimals that Stripe does not support.
func (p *Provider) CheckPrice(price payment.Money) error {
	if least := minimums[price.Currency]; price.Amount < least {
		return &payment.PriceError{Price: price, Minimum: least}
	}
	_, err := toStripe(price)
	return err
}
