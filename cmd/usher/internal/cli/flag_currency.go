package cli

import (
	"strings"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/bookinglist"
)

// InCurrency returns the currency to assume for amounts such as $25.00 or 25,00, or "" if there is none. It is a function because
// the lookup may call the server.
type InCurrency func() string

// Amount returns text with the currency code added. It returns text unchanged if it already has a code, cannot be parsed, or is a
// bare whole number, which may be meant in minor units.
func (currency InCurrency) Amount(text string) string {
	asTyped, problem := ParseAmount(text)
	hasCode := payment.IsCurrency(asTyped.Currency) && strings.Contains(strings.ToUpper(text), asTyped.Currency)
	isBareNumber := strings.Trim(text, "0123456789 ") == ""
	if hasCode || isBareNumber || currency() == "" {
		return text
	}

	// The spreadsheet importer knows local notations, and takes a default currency.
	inCurrency, err := bookinglist.ParseAmount(text, currency())
	if err != nil {
		return text
	}
	if problem == "" && inCurrency.Currency == asTyped.Currency {
		return text
	}
	return inCurrency.String()
}

func (currency InCurrency) Prices(values []string) []string {
	return splitPrices(values, func(price string) string {
		i := strings.LastIndexByte(price, '=') + 1
		return price[:i] + currency.Amount(price[i:])
	})
}
