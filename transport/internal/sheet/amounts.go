package sheet

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/internal/table"
)

// signs lists the currencies that each symbol can stand for. The first is the default, unless it is empty.
var signs = map[string][]string{
	"€": {"EUR"}, "£": {"GBP", "EGP"}, "¥": {"JPY", "CNY"}, "₹": {"INR"}, "₴": {"UAH"}, "ZŁ": {"PLN"}, "KČ": {"CZK"}, "FR": {"CHF"}, "KR": {"", "SEK", "NOK", "DKK", "ISK"},
	"$": {"", "USD", "CAD", "AUD", "NZD", "SGD", "HKD", "MXN", "ARS", "CLP", "COP", "TWD"}, "US$": {"USD"}, "R$": {"BRL"},
}

var (
	// amountForm matches a currency, a number with its separators, and a currency. "42,-" has no cents.
	amountForm = regexp.MustCompile(`^([\pL\p{Sc}]*)\.? ?([0-9](?:[0-9.,' ]*[0-9])?)(?:[.,][-–—]+)? ?([\pL\p{Sc}]*)\.?$`)
	// wholeForm matches the integer part with thousands separators, including Indian grouping.
	wholeForm = regexp.MustCompile(`^(?:[0-9]+|[0-9]{1,3}(?:[.,' ][0-9]{2,3})*[.,' ][0-9]{3})$`)
)

// Amounts reads the amounts of a file.
type Amounts struct {
	mark  byte // the decimal separator of those that Learn has seen; 0 if all are ambiguous
	mixed bool // they have both
}

// Learn looks at a cell for how the file writes amounts. A workbook's numbers say nothing about its texts.
func (a *Amounts) Learn(row table.Row, at int) {
	if cell := row.Cell(at); strings.ContainsAny(cell, ".,") && !a.mixed && !row.Type(at).Number {
		number, _, _ := splitAmount(cell)
		switch mark := decimalMark(number); {
		case a.mark == 0:
			a.mark = mark
		case mark != 0 && mark != a.mark:
			a.mark, a.mixed = 0, true
		}
	}
}

// Read reads the amount in a cell. currency is that of the line or file, and may be empty.
func (a *Amounts) Read(row table.Row, at int, currency string) (payment.Money, error) {
	if t := row.Type(at); t.Number {
		return readAmount(strings.TrimSpace(row.Cell(at)+" "+t.Unit), currency, '.')
	}
	return readAmount(row.Cell(at), currency, a.mark)
}

// ParseAmount reads an amount that has no other amounts beside it.
func ParseAmount(text, currency string) (payment.Money, error) { return readAmount(text, currency, 0) }

// IsAmount reports whether a cell has the form of an amount, which may be negative.
func IsAmount(cell string) bool {
	_, unit, ok := splitAmount(strings.Trim(strings.Replace(cell, "-", "", 1), "()"))
	return ok && (unit == "" || signs[unit] != nil || payment.IsCurrency(unit))
}

// Currency returns the currency of a column's amounts: the one in its header, as in "Price (€)", or else the given one. It
// asks about any other unit.
func (s *Sheet) Currency(at int, given string) string {
	c := &s.Columns[at]
	unit := strings.ToUpper(c.Unit())
	if unit == "" {
		return given
	}
	code, err := currencyOf(c.Header, unit, given)
	switch {
	case err == nil:
		return code
	case signs[unit] != nil && given != "":
		s.Ask(s.Header.Number, "", "", "column %s is not in %s", Quote(c.Header), given)
	case signs[unit] == nil && !c.Mapped():
		s.Ask(s.Header.Number, "column", c.Header, "column %s: %v. If its amounts are in whole units, such as 42.50, confirm it with %s",
			Quote(c.Header), err, Flag("column", c.Header, s.Use(at)))
	}
	return given
}

// Count reads a whole number from 1 to most, which a spreadsheet may have given decimals.
func Count(cell string, most int) (n int, ok bool) {
	if i := strings.IndexAny(cell, ".,"); i > 0 && len(cell)-i <= 3 && strings.Trim(cell[i+1:], "0") == "" {
		cell = cell[:i]
	}
	n, err := strconv.Atoi(norm.NFKC.String(cell))
	return n, err == nil && 1 <= n && n <= most
}

// splitAmount returns the number of an amount such as "1.234,50 €", and its symbol or code, which may be empty.
func splitAmount(text string) (number, unit string, ok bool) {
	if n, err := strconv.ParseFloat(text, 64); err == nil && n >= 0 && strings.ContainsAny(text, "Ee") { // a cell in scientific notation
		text = strconv.FormatFloat(n, 'f', 4, 64)
	}
	parts := amountForm.FindStringSubmatch(strings.ReplaceAll(norm.NFKC.String(text), "’", "'"))
	if parts == nil {
		return "", "", false
	}
	if unit = parts[3]; unit == "" { // in "$42 USD", the code is more specific
		unit = parts[1]
	}
	return parts[2], strings.ToUpper(unit), true
}

// decimalMark returns a number's decimal separator, inferring it from the thousands separator if necessary. It returns
// 0 if the number is ambiguous, like "42" and "1.234".
func decimalMark(number string) byte {
	last := strings.LastIndexAny(number, ".,")
	if last < 0 {
		return 0
	}
	switch whole := number[:last]; {
	case strings.IndexByte(whole, number[last]) >= 0:
		return '.' + ',' - number[last]
	case len(number)-last != 4 || len(whole) > 3 || whole[0] == '0':
		return number[last]
	}
	return 0
}

// readAmount parses an amount such as "1.234,50 €", "EUR 42" or "1'234.5" into minor units. currency is that of the
// line or file, and may be empty. mark is the decimalMark of the file's other amounts, used for ambiguous ones.
func readAmount(text, currency string, mark byte) (m payment.Money, err error) {
	notAmount := fmt.Errorf("%s is not an amount, such as 42.50", Quote(text))
	number, unit, ok := splitAmount(text)
	if !ok {
		return m, notAmount
	}
	if m.Currency, err = currencyOf(text, unit, currency); err != nil {
		return m, err
	}
	decimals := payment.Decimals(m.Currency)
	if own := decimalMark(number); own != 0 {
		mark = own
	} else if mark == 0 && decimals == 3 && strings.Contains(number, ".") {
		mark = '.'
	} else if mark == 0 && decimals > 0 && strings.ContainsAny(number, ".,") {
		return m, fmt.Errorf("the amount %q is ambiguous: write it without a thousands separator, or with a different number of decimals", text)
	}
	whole, rest, _ := strings.Cut(number, string(rune(mark)))
	digits := strings.Map(func(r rune) rune {
		if r < '0' {
			return -1
		}
		return r
	}, whole)
	n, err := strconv.ParseFloat(digits+"."+rest, 64)
	if err != nil || !wholeForm.MatchString(whole) || n > 1e12 {
		return m, notAmount
	}
	m.Amount = int64(math.Round(n * math.Pow10(decimals)))
	return m, nil
}

// currencyOf returns the currency of an amount from its own symbol or code, and from that of its line or file.
func currencyOf(amount, unit, given string) (string, error) {
	given = strings.TrimSuffix(strings.ToUpper(norm.NFKC.String(given)), ".")
	if meant := signs[given]; meant != nil {
		given = meant[0]
	}
	code := given
	switch meant := signs[unit]; {
	case meant == nil && unit != "":
		code = unit
	case meant != nil && given == "":
		code = meant[0]
	case meant != nil && !slices.Contains(meant, given):
		return "", fmt.Errorf("the amount %q is not in %s: replace the currency symbol with its code", amount, given)
	}
	switch {
	case code == "":
		return "", fmt.Errorf("the amount %q has no currency: add a currency column, or use --currency", amount)
	case !payment.IsCurrency(code):
		return "", fmt.Errorf("%q is not a currency such as EUR", code)
	}
	return code, nil
}
