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

// On the command line, "25.00 EUR" is in whole euros, but "2500EUR", a whole number directly followed by its currency, is in
// minor units. Any text that could be read either way is refused.

// ParsePrice reads CATEGORY=AMOUNT. The last = separates, because a category's name may contain one.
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
	numberForm   = regexp.MustCompile(`^([0-9]+)(?:([.,])([0-9]+))?$`)
	currencyForm = regexp.MustCompile(`^[A-Za-z]{3}$`)
	// restOfNumber tells that the first comma in "₩55,000,Pit=…" separates thousands, and not two prices.
	restOfNumber  = regexp.MustCompile(`^[0-9][0-9.]*,`)
	currencySigns = strings.NewReplacer("€", "EUR", "£", "GBP")
)

const lettersAndSpace = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz "

// ParseAmount reads an amount with its currency before or after it. The result is in minor units. If the text is invalid or
// ambiguous, problem says what to write instead.
func ParseAmount(text string) (m engine.Money, problem string) {
	typed := text
	text = strings.Join(strings.Fields(currencySigns.Replace(text)), " ")
	digits := strings.Trim(text, lettersAndSpace)
	before, behind, _ := strings.Cut(text, digits)
	code := strings.TrimSpace(before + behind)
	groups := numberForm.FindStringSubmatch(digits)

	// The spreadsheet importer's parser knows local notations.
	if groups == nil || !payment.IsCurrency(strings.ToUpper(code)) {
		local, err := bookinglist.ParseAmount(typed, "")

		// That parser would have to guess in two cases: ¥ may mean yen or yuan, and a whole number with letters directly after it
		// may be in minor units.
		yenOrYuan := strings.ContainsAny(typed, "¥￥")
		isWhole := !strings.ContainsAny(digits, ".,")
		lettersFollowDirectly := code != "" && strings.HasSuffix(text, digits+code)
		maybeMinorUnits := isWhole && lettersFollowDirectly
		if err == nil && !yenOrYuan && !maybeMinorUnits {
			return local, ""
		}
	}

	if groups == nil || !currencyForm.MatchString(code) {
		return m, "want an amount and its currency, e.g. 25.00EUR, with no more decimals than the currency has"
	}
	inMinorUnits := before == "" && behind == code
	return simpleAmount(groups, strings.ToUpper(code), inMinorUnits)
}

// simpleAmount converts a match of numberForm to minor units. It refuses a whole number such as "25 EUR", which may mean euros or
// cents.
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

// DoubtfulPrice returns a warning, or "", about a price such as 45EUR, which means 0.45 EUR although the user probably meant 45.00 EUR.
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

// SplitPrices splits lists of prices. Categories and amounts may contain commas too, so a comma separates only behind a whole price.
func SplitPrices(values []string) []string {
	return splitPrices(values, func(price string) string { return price })
}

// splitPrices is [SplitPrices], but applies rewrite to each price before it is parsed and returned.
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
