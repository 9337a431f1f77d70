package cli

import (
	"strings"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/bookinglist"
)

// This file lets users type an amount without a currency code, such as $25.00 or 25,00, when the currency is known from the event
// or booking. It rewrites such amounts to the form that ParseAmount reads.

// InCurrency returns the currency code to assume, or "" if there is none. It is a function because the lookup may call the server.
type InCurrency func() string

// Amount returns text with the currency code added. It returns text unchanged if it already has a code, cannot be parsed, or is a
// bare whole number, which may be meant in minor units.
func (currency InCurrency) Amount(text string) string {
	// Leave the text alone if it needs no currency, or none is known. ParseAmount reads only amounts that name their currency.
	asTyped, problem := ParseAmount(text)
	hasCode := payment.IsCurrency(asTyped.Currency) && strings.Contains(strings.ToUpper(text), asTyped.Currency)
	isBareNumber := strings.Trim(text, "0123456789 ") == ""
	if hasCode || isBareNumber || currency() == "" {
		return text
	}

	// Read the text as the spreadsheet importer does, which knows local notations and takes a default currency.
	inCurrency, err := bookinglist.ParseAmount(text, currency())
	if err != nil {
		return text
	}
	if problem == "" && inCurrency.Currency == asTyped.Currency { // ParseAmount already reads the text in the right currency
		return text
	}
	return inCurrency.String()
}

// Prices splits the values of --price into single prices of the form CATEGORY=AMOUNT, and adds the currency code to each amount.
func (currency InCurrency) Prices(values []string) []string {
	return splitPrices(values, func(price string) string {
		i := strings.LastIndexByte(price, '=') + 1
		return price[:i] + currency.Amount(price[i:])
	})
}
