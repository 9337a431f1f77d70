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

// This file determines the currency of an amount in a spreadsheet. A sign such as $ or kr can stand for several currencies, so the
// evidence is combined: the cell itself, the line's currency column, the column's header, the user's choice, and the event's
// currency.

// Currencies holds what is known about an amount's currency, apart from its own cell. Each field is an ISO code or a sign, and may
// be empty.
type Currencies struct {
	Line, Header string // what the file says
	Chosen       string // what the user says
	Event        string // a code
}

// defaultBySign maps signs that several currencies share to their most likely currency.
var defaultBySign = map[string]string{"£": "GBP", "₩": "KRW", "₡": "CRC", "¥": "JPY"}

// resolve returns the currency of an amount, and whether it had to be assumed. The cell, the line and the header narrow down the
// candidates. The user's choice, and then the event's currency, decide among the rest.
func (c Currencies) resolve(amount amountText) (code string, assumed bool, _ error) {
	candidates, sign, err := c.candidates(amount)
	if err != nil {
		return "", false, err
	}

	switch {
	case payment.IsCurrency(sign): // the file gives an ISO code
		return sign, false, nil
	case candidates != nil:
		return c.choose(amount, sign, candidates)
	}

	// The file gives no sign at all.
	switch {
	case c.Chosen != "": // treat the user's choice as if the line had said it
		return Currencies{Line: c.Chosen, Event: c.Event}.resolve(amount)
	case c.Event != "":
		return c.Event, true, nil
	}
	return "", false, Needs("currency", "the amount %s has no currency: add a currency column, or choose the currency", Quote(amount.text))
}

// choose decides among the candidates, which are the currencies that an amount's sign can stand for.
func (c Currencies) choose(amount amountText, sign string, candidates []string) (code string, assumed bool, _ error) {
	chosen := currenciesOfSign(c.Chosen)
	choiceApplies := c.Chosen != "" && c.Line == "" // a line's own currency overrides the user's choice
	mayBeYuan := sign == "¥" && c.Event != ""       // for an event in a third currency, yen is not a safe guess
	switch {
	case len(chosen) == 1 && slices.Contains(candidates, chosen[0]): // the user's choice fits the sign
		return chosen[0], false, nil
	case slices.Contains(candidates, c.Event): // the event's currency fits; it is assumed unless the sign can mean nothing else
		return c.Event, len(candidates) != 1, nil
	case choiceApplies && plainSign(c.Chosen) != sign: // the user's choice contradicts the sign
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

// candidates returns the currencies that fit all signs in the file: those after and before the number in the cell, and those of
// the line and the header. It returns nil if there is no sign. sign is the first of these signs, or an ISO code if there is one.
func (c Currencies) candidates(amount amountText) (candidates []string, sign string, _ error) {
	for i, unit := range []string{amount.after, amount.before, c.Line, c.Header} {
		outsideCell := i >= 2                                 // Line or Header
		overridden := outsideCell && payment.IsCurrency(sign) // by an ISO code that was found earlier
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

	// Look in the brackets at the end of the header first.
	unit := strings.TrimPrefix((&Column{Header: header}).Unit(), "in ")
	if currenciesOfSign(unit) != nil {
		return unit
	}
	if unit != "" && !c.Mapped() {
		s.Ask(s.Header.Number, "column", c.Header, "column %s: %s is not a currency such as EUR. If its amounts are in whole units, such as 42.50, confirm that by choosing %s",
			Quote(c.Header), Quote(unit), Choice(s.Use(at)))
	}

	// Otherwise take the header's last word, or any currency symbol in it.
	_, sign := cutCurrency(strings.TrimSpace(inBrackets.ReplaceAllString(header, "")))
	return cmp.Or(sign, symbol.FindString(header))
}
