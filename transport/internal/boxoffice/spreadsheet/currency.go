package spreadsheet

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/payment"
)

// Currencies is what is known about an amount's currency besides its own cell. Each field is an ISO code, a sign, or empty.
type Currencies struct {
	Line, Header string // what the file says
	Chosen       string // what the user says
	Event        string // a code
}

// defaultBySign maps signs that several currencies share to their most likely currency.
var defaultBySign = map[string]string{"£": "GBP", "₩": "KRW", "₡": "CRC", "¥": "JPY"}

// resolve returns the currency of an amount. A sign such as $ can stand for several, so the cell, the line and the header narrow
// down the candidates. The user's choice, and then the event's currency, decide among the rest.
func (c Currencies) resolve(amount amountText) (code string, assumed bool, _ error) {
	candidates, sign, err := c.candidates(amount)
	if err != nil {
		return "", false, err
	}

	switch {
	case payment.IsCurrency(sign):
		return sign, false, nil
	case candidates != nil:
		return c.choose(amount, sign, candidates)
	}

	switch {
	case c.Chosen != "":
		return Currencies{Line: c.Chosen, Event: c.Event}.resolve(amount)
	case c.Event != "":
		return c.Event, true, nil
	}
	return "", false, Needs("currency", "the amount %s has no currency: add a currency column, or choose the currency", Quote(amount.text))
}

func (c Currencies) choose(amount amountText, sign string, candidates []string) (code string, assumed bool, _ error) {
	chosen := currenciesOfSign(c.Chosen)
	choiceApplies := c.Chosen != "" && c.Line == "" // a line's own currency overrides the user's choice
	mayBeYuan := sign == "¥" && c.Event != ""       // for an event in a third currency, yen is not a safe guess
	switch {
	case len(chosen) == 1 && slices.Contains(candidates, chosen[0]):
		return chosen[0], false, nil
	case slices.Contains(candidates, c.Event):
		return c.Event, len(candidates) != 1, nil
	case choiceApplies && plainSign(c.Chosen) != sign:
		return "", false, amount.notIn(c.Chosen)
	case len(candidates) == 1 && len(sign) > 1: // a single letter can mean anything, as in 5M
		return candidates[0], false, nil
	case slices.Contains(candidates, defaultBySign[sign]) && !mayBeYuan:
		return defaultBySign[sign], true, nil
	case c.Event != "":
		return "", false, Needs("currency", "the amount %s is not in the event's currency, %s: choose the currency that it is in", Quote(amount.text), c.Event)
	}
	return "", false, Needs("currency", "the sign of the amount %s can mean several currencies: choose the currency", Quote(amount.text))
}

// candidates returns the currencies that fit all signs of the cell, the line and the header, or nil if there is no sign. sign is
// the first of them, or an ISO code if there is one.
func (c Currencies) candidates(amount amountText) (candidates []string, sign string, _ error) {
	for i, unit := range []string{amount.after, amount.before, c.Line, c.Header} {
		outsideCell := i >= 2
		overridden := outsideCell && payment.IsCurrency(sign)
		if unit == "" || overridden {
			continue
		}
		meant := currenciesOfSign(unit)
		if meant == nil {
			return nil, "", fmt.Errorf("%s is not a currency such as EUR", Quote(unit))
		}
		if candidates != nil {
			meant = slices.DeleteFunc(slices.Clone(meant), func(code string) bool { return !slices.Contains(candidates, code) })
			if len(meant) == 0 {
				return nil, "", amount.notIn(unit)
			}
		}
		unit = plainSign(unit)
		candidates = meant
		if sign == "" || payment.IsCurrency(unit) {
			sign = unit
		}
	}

	return candidates, sign, nil
}

func (w amountText) notIn(currency string) error {
	return fmt.Errorf("the amount %s is not in %s: replace the currency symbol with its code", Quote(w.text), Quote(currency))
}

var (
	lastWord = regexp.MustCompile(`^(.+?)(?:[ _](?i:in|en))?[ _,/]+([^ _]+)$`)
	symbol   = regexp.MustCompile(`\p{Sc}`)
)

// cutCurrency splits a header such as "Price in €" or "price_usd". sign is empty if it does not end with a currency.
func cutCurrency(header string) (rest, sign string) {
	if groups := lastWord.FindStringSubmatch(header); groups != nil && currenciesOfSign(groups[2]) != nil {
		word := Word(groups[2])
		isOrdinaryWord := len(word) == 1 || notCurrencies[word]
		if !isOrdinaryWord || symbol.MatchString(groups[2]) {
			return groups[1], groups[2]
		}
	}
	return header, ""
}

// notCurrencies lists currency signs that are more often ordinary words of a header.
var notCurrencies = WordSet("all, top, id, sum, up, db")

// Currency returns the sign or code in the header of a column with amounts, as in "Price (€)". It asks about any other unit.
func (s *Sheet) Currency(at int) string {
	c := &s.Columns[at]
	header := norm.NFKC.String(c.Header[:min(len(c.Header), maxHeader)])

	unit := strings.TrimPrefix((&Column{Header: header}).Unit(), "in ")
	if currenciesOfSign(unit) != nil {
		return unit
	}
	if unit != "" && !c.Mapped() {
		s.Ask(s.Header.Number, "column", c.Header, "column %s: %s is not a currency such as EUR. If its amounts are in whole units, such as 42.50, confirm that by choosing %s",
			Quote(c.Header), Quote(unit), Choice(s.Use(at)))
	}

	_, sign := cutCurrency(strings.TrimSpace(inBrackets.ReplaceAllString(header, "")))
	return cmp.Or(sign, symbol.FindString(header))
}
