package cli

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/bookinglist"
)

// This file parses amounts of money on the command line. "25.00 EUR" is in whole euros, but "2500EUR", a whole number directly
// followed by its currency, is in minor units such as cents. Any text that could be read either way is refused.

// ParsePrice reads CATEGORY=AMOUNT, e.g. "Stalls=25.00 EUR", or premium=12000EUR in minor units. The last = separates,
// because a category's name may contain one.
func ParsePrice(text string) (string, engine.Money, error) {
	i := strings.LastIndexByte(text, '=')
	if i < 1 {
		return "", engine.Money{}, fmt.Errorf(`--price %q: want CATEGORY=AMOUNT, e.g. "Stalls=25.00 EUR"`, text)
	}
	price, problem := ParseAmount(text[i+1:])
	if problem != "" {
		return "", engine.Money{}, fmt.Errorf("--price %q: %s", text, problem)
	}
	return text[:i], price, nil
}

var (
	// numberForm captures the integer digits, the decimal mark and the fraction of a number.
	numberForm   = regexp.MustCompile(`^([0-9]+)(?:([.,])([0-9]+))?$`)
	currencyForm = regexp.MustCompile(`^[A-Za-z]{3}$`)
	// restOfNumber matches digits that are followed by another comma. In "₩55,000,Pit=…", it tells that the first comma separates
	// thousands, and not two prices.
	restOfNumber = regexp.MustCompile(`^[0-9][0-9.]*,`)
	// currencySigns replaces € and £ by their codes, so that they behave exactly like EUR and GBP.
	currencySigns = strings.NewReplacer("€", "EUR", "£", "GBP")
)

// lettersAndSpace is trimmed from an amount to leave its number.
const lettersAndSpace = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz "

// ParseAmount reads an amount with its currency before or after it. The result is in minor units. If the text is invalid or
// ambiguous, problem says what to write instead.
func ParseAmount(text string) (m engine.Money, problem string) {
	// Split the text into the number and the letters around it.
	typed := text
	text = strings.Join(strings.Fields(currencySigns.Replace(text)), " ")
	digits := strings.Trim(text, lettersAndSpace)
	before, behind, _ := strings.Cut(text, digits)
	code := strings.TrimSpace(before + behind)
	groups := numberForm.FindStringSubmatch(digits)

	// Unless the text is a simple number with a known currency, try the spreadsheet importer's parser, which knows local notations.
	if groups == nil || !payment.IsCurrency(strings.ToUpper(code)) {
		local, err := bookinglist.ParseAmount(typed, "")

		// Do not trust the importer's parser in two cases, in which it would have to guess. The sign ¥ may mean yen or yuan. A whole
		// number with letters directly after it may be meant in minor units.
		yenOrYuan := strings.ContainsAny(typed, "¥￥")
		isWhole := !strings.ContainsAny(digits, ".,")
		lettersFollowDirectly := code != "" && strings.HasSuffix(text, digits+code)
		maybeMinorUnits := isWhole && lettersFollowDirectly
		if err == nil && !yenOrYuan && !maybeMinorUnits {
			return local, ""
		}
	}

	// What is left must be a simple number with a code of three letters.
	if groups == nil || !currencyForm.MatchString(code) {
		return m, "want an amount and its currency, e.g. 25.00EUR, with no more decimals than the currency has"
	}
	inMinorUnits := before == "" && behind == code // the code follows the number without a space
	return simpleAmount(groups, strings.ToUpper(code), inMinorUnits)
}

// simpleAmount converts a number to minor units of a currency. groups is the number's match of numberForm, and inMinorUnits says that a
// whole number is in minor units already. Three forms are refused: a whole number such as "25 EUR", which may mean euros or cents; more
// decimals than the currency has; and a comma before three digits, which may separate thousands.
func simpleAmount(groups []string, currency string, inMinorUnits bool) (m engine.Money, problem string) {
	m.Currency = currency
	decimals := payment.Decimals(currency)
	digits := groups[0]
	integer := groups[1]
	decimalMark := groups[2]
	fraction := groups[3]
	switch {
	case decimalMark == "" && decimals > 0 && !inMinorUnits:
		whole := digits + "." + strings.Repeat("0", decimals)
		return m, fmt.Sprintf("write %s%s, or %s%s for minor units", whole, m.Currency, digits, m.Currency)
	case len(fraction) > decimals:
		return m, fmt.Sprintf("%s has %d decimals: write e.g. %v, without a thousands separator", m.Currency, decimals, engine.Money{Amount: 2500 * int64(math.Pow10(decimals)), Currency: m.Currency})
	case decimalMark == "," && len(fraction) == 3:
		return m, fmt.Sprintf("write %s.%s%s or %s%s.%s%s: a comma could be a thousands separator", integer, fraction, m.Currency, integer, fraction, strings.Repeat("0", decimals), m.Currency)
	case decimalMark != "":
		digits = integer + fraction + strings.Repeat("0", decimals-len(fraction))
	}
	amount, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		return m, "that is more than a seat can cost"
	}
	m.Amount = amount
	return m, ""
}

// DoubtfulPrice returns a warning about a price that was probably mistyped, or "". A whole number is read as minor units, so 45EUR
// means 0.45 EUR, although the user probably meant 45.00 EUR. The warning is given if a whole number comes to more than zero but less
// than one major unit, such as one euro.
func DoubtfulPrice(text string) string {
	category, price, err := ParsePrice(text)
	digits := strings.TrimRight(text[strings.LastIndexByte(text, '=')+1:], lettersAndSpace)
	if err != nil || price.Amount == 0 || strings.ContainsAny(digits, ".,") {
		return ""
	}
	minorPerUnit := int64(math.Pow10(payment.Decimals(price.Currency)))
	if price.Amount >= minorPerUnit {
		return ""
	}
	whole := engine.Money{Amount: price.Amount * minorPerUnit, Currency: price.Currency}
	return fmt.Sprintf("%s costs %v, as whole numbers are minor units; %v would be --price %q", category, price, whole, category+"="+whole.String())
}

// SplitPrices splits values that contain several prices, separated by commas. Categories and amounts may contain commas
// too, so a comma separates only behind a whole price.
func SplitPrices(values []string) []string {
	return splitPrices(values, func(price string) string { return price })
}

// splitPrices splits values at each comma that follows a complete price and is followed by another CATEGORY=AMOUNT. rewrite is applied
// to each price before it is parsed and returned, so that a caller can add the currency to an amount that lacks one.
func splitPrices(values []string, rewrite func(string) string) (all []string) {
	for _, v := range values {
		from := 0
		for i := range len(v) {
			if v[i] != ',' || !strings.Contains(v[i:], "=") {
				continue
			}
			insideNumber := i > 0 && numberForm.MatchString(v[i-1:i]) && restOfNumber.MatchString(v[i+1:])
			if insideNumber {
				continue
			}
			if _, _, err := ParsePrice(rewrite(v[from:i])); err == nil {
				all = append(all, rewrite(v[from:i]))
				from = i + 1
			}
		}
		all = append(all, rewrite(v[from:]))
	}
	return all
}

// MoneyText formats an amount. It returns "" for no money.
func MoneyText(m *engine.Money) string {
	if m == nil || m.Currency == "" {
		return ""
	}
	return m.String()
}
