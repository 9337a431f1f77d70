package values

import (
	"context"
	"strings"
	"sync"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/bookinglist"
)

// InCurrency rewrites amounts such as $25.00 or 25.00 with the code that it returns, so that ParseAmount can read them.
type InCurrency func() string

// InCurrencyOf uses the currency of the event or booking at a path. It asks the server only if an amount needs that. If that
// fails, the amount stays as it is.
func InCurrencyOf(ctx context.Context, server client.Target, path string) InCurrency {
	return sync.OnceValue(func() string {
		var of struct {
			Amount engine.Money
			Prices map[string]engine.Money
			engine.PriceSettings
		}
		if _, err := client.Send(ctx, server, client.Get(path), &of); err != nil || of.Amount.Currency != "" {
			return of.Amount.Currency
		}
		return (&engine.Event{Prices: of.Prices, PriceSettings: of.PriceSettings}).Currency()
	})
}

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
