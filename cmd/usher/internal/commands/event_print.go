package commands

import (
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// printSettings shows what the server has understood. prices, the values of --price, are checked for likely errors.
func printSettings(t *cli.Term, e *engine.Event, prices []string) {
	printPrices(t, e.Prices)
	if len(e.Taxes) > 0 {
		t.Line("tax: %s", taxWords(e.Taxes))
	}
	printChannels(t, e)
	for _, words := range presaleWords(e) {
		t.Line("presale %s", words)
	}
	printSale(t, e)
	if e.Checkout != nil {
		t.Line("checkout: %s", checkoutWords(e.Checkout))
	}
	if e.GuestCheckout && !isStandalone(e) {
		t.Line("guests %s", guestWords(e))
	}
	if e.PairCompanions {
		t.Line("companion seats are sold only with an accessible seat")
	}
	if words := resaleWords(e); words != "" {
		t.Line("resale: %s", words)
	}
	printWarnings(t, e, prices)
}

func printWarnings(t *cli.Term, e *engine.Event, prices []string) {
	t.Warn(e.Warnings)
	for _, text := range cli.SplitPrices(prices) {
		if warning := cli.DoubtfulPrice(text); warning != "" {
			t.Notef("warning: %s", warning)
		}
	}
}

func saleWords(e *engine.Event, now time.Time) string {
	if e.OffsaleAt != nil && !now.Before(*e.OffsaleAt) {
		return "not on sale: sales ended " + cli.Time(e.Local(*e.OffsaleAt))
	}
	words := "on sale now"
	if e.OnsaleAt != nil && e.OnsaleAt.After(now) {
		words = "on sale from " + cli.Time(e.Local(*e.OnsaleAt))
	}
	if e.Unpublished {
		return "unpublished, for staff " + words
	}
	return words
}

// printSale includes the weekday, which helps to notice a mistyped date.
func printSale(t *cli.Term, e *engine.Event) {
	for _, bound := range []struct {
		what string
		at   *time.Time
	}{{"begin", e.OnsaleAt}, {"end", e.OffsaleAt}} {
		if bound.at != nil {
			at := e.Local(*bound.at)
			t.Printf("sales %s %s, %s\n", bound.what, at.Weekday(), cli.Time(at))
		}
	}
}

func printPrices(t *cli.Term, prices map[string]engine.Money) {
	if len(prices) == 0 {
		return
	}
	rows := make([][]string, 0, len(prices))
	for _, category := range slices.Sorted(maps.Keys(prices)) {
		rows = append(rows, []string{category, prices[category].String()})
	}
	for _, line := range cli.Align(rows) {
		t.Printf("  %s\n", line)
	}
}
