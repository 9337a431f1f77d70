package cli

import (
	"strings"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/bookinglist"
)

// InCurrency returns a currency code, such as an event's, or "". Its methods add it to amounts such as $25.00, for ParseAmount.
type InCurrency func() string

// Amount rewrites an amount. A bare whole number stays, since it may be meant in minor units.
func (currency InCurrency) Amount(text string) string {
	plain, problem := ParseAmount(text)
	hasCode := payment.IsCurrency(plain.Currency) && strings.Contains(strings.ToUpper(text), plain.Currency)
	if hasCode || strings.Trim(text, "0123456789 ") == "" || currency() == "" {
		return text
	}
	if m, err := bookinglist.ParseAmount(text, currency()); err == nil && (problem != "" || m.Currency != plain.Currency) {
		return m.String()
	}
	return text
}

// Prices rewrites the values of --price.
func (currency InCurrency) Prices(values []string) []string {
	return splitPrices(values, func(price string) string {
		i := strings.LastIndexByte(price, '=') + 1
		return price[:i] + currency.Amount(price[i:])
	})
}
