package commands

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine/tax"
)

func taxLabel(k tax.Key) string { return fmt.Sprintf("%s %v %%", k.Name, k.Percent) }

// printIncludedTax prints the tax in the amount on the line before, by rate. b may be nil.
func printIncludedTax(t *cli.Term, b *tax.Breakdown, currency string) {
	if b == nil {
		return
	}
	for _, r := range b.Rates {
		t.Field("incl. tax", fmt.Sprintf("%s (%s on %s)", inCurrency(r.Amount, currency), taxLabel(r.Key), inCurrency(r.Base, currency)))
	}
}

// taxWords describes the taxes of an event.
func taxWords(rates tax.Rates) string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(rates)) {
		how := " added"
		if rates[name].Included {
			how = " included"
			if rates[name].RoundTax {
				how += " (tax rounded)"
			}
		}
		words = append(words, taxLabel(tax.Key{Name: name, Rate: rates[name]})+how)
	}
	return strings.Join(words, " and ")
}

// ownTaxWords describes the taxes of a fee or a ticket type; empty: it has the event's.
func ownTaxWords(rates *tax.Rates) string {
	if rates == nil {
		return ""
	}
	return cmp.Or(taxWords(*rates), "no tax")
}
