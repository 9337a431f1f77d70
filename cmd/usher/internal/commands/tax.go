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

func printIncludedTax(t *cli.Term, b *tax.Breakdown, currency string) {
	printRates(t, "incl. tax", b, currency)
}

func printRates(t *cli.Term, name string, b *tax.Breakdown, currency string) {
	if b == nil {
		return
	}
	for _, r := range b.Rates {
		t.Field(name, fmt.Sprintf("%s (%s on %s)", inCurrency(r.Amount, currency), taxLabel(r.Key), inCurrency(r.Base, currency)))
	}
}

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

// ownTaxWords returns "" if rates is nil, which means that the event's taxes apply.
func ownTaxWords(rates *tax.Rates) string {
	if rates == nil {
		return ""
	}
	return cmp.Or(taxWords(*rates), "no tax")
}
