package commands

import (
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// This file prints an event's settings after usher event create or change, so that the user can see what the server has understood.

// printSettings prints an event that was created or changed. prices holds the values of --price, which are checked for likely
// errors.
// The functions named …Words each describe one setting in a few words. A guest is a buyer without an account, and a standalone event
// is only a waiting room, without seats.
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

// printWarnings prints the probable errors in an event's settings, and in the values of --price.
func printWarnings(t *cli.Term, e *engine.Event, prices []string) {
	t.Warn(e.Warnings)
	for _, text := range cli.SplitPrices(prices) {
		if warning := cli.DoubtfulPrice(text); warning != "" {
			t.Notef("warning: %s", warning)
		}
	}
}

// saleWords describes when an event is on sale.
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

// printSale prints when sales begin and end, in the venue's time zone. It includes the weekday, which helps to notice a mistyped
// date.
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
