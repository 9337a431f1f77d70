package spreadsheet

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// signForm matches what may be a currency: $, kr., S/, F CFA.
const signForm = `((?:[\pL\p{Sc}\x{20c1}][\pL\pM\p{Sc}./'"״]*(?: [\pL\p{Sc}.]{1,3})?)?)`

var (
	// amountForm matches a currency, a number with its separators, and a currency. "42,-", "42:-" and "42/-" have no cents.
	amountForm = regexp.MustCompile(`^` + signForm + ` ?([0-9](?:[0-9.,' ]*[0-9])?)(?:[.,:/][-–—=]+)? ?` + signForm + `\.?$`)
	// wholeForm matches the integer part with thousands separators, including Indian grouping.
	wholeForm = regexp.MustCompile(`^(?:[0-9]+|[0-9]{1,3}(?:[.,' ][0-9]{2,3})*[.,' ][0-9]{3})$`)
	// noWhole matches the beginning of ".50" and "$.50". In "Rs.50", the dot is the sign's.
	noWhole = regexp.MustCompile(`^(\pL*[$€£] ?|.+ |)(\.[0-9]+(?:[^0-9.,]|$))`)
)

type amountText struct {
	text, before, number, after string
	exact                       bool // a point in number is a decimal point
}

func splitAmount(text string) (amount amountText, ok bool) {
	amount = amountText{text: text}
	text, amount.exact = PlainNumber(text)

	if i := strings.IndexAny(text, "0123456789"); i > 0 && text[i-1] == '.' {
		text = noWhole.ReplaceAllString(text, "${1}0$2")
	}
	groups := amountForm.FindStringSubmatch(text)
	if groups == nil {
		return amount, false
	}
	amount.before = groups[1]
	amount.number = groups[2]
	amount.after = groups[3]
	return amount, true
}

// PlainNumber rewrites scientific notation, and the digits and separators of other scripts, in ASCII. exact reports whether a
// point in the result is certainly a decimal point.
func PlainNumber(cell string) (text string, exact bool) {
	if n, err := strconv.ParseFloat(cell, 64); err == nil && n >= 0 && strings.ContainsAny(cell, "Ee") {
		return strconv.FormatFloat(n, 'f', -1, 64), true
	}
	text = strings.TrimSpace(strings.Map(latin, norm.NFKC.String(cell)))
	return text, strings.Contains(cell, "٫") // the Arabic decimal separator is never ambiguous
}

func latin(r rune) rune {
	switch {
	case r < 0x80:
		return r
	case r == '’' || r == '٬':
		return '\''
	case r == '٫':
		return '.'
	case unicode.Is(unicode.Cf, r):
		return -1
	}
	for _, digits := range unicode.Nd.R16 { // each range is 0 to 9
		if rune(digits.Lo) <= r && r <= rune(digits.Hi) {
			return '0' + r - rune(digits.Lo)
		}
	}
	return r
}

// IsAmount reports whether a cell has the form of an amount, which may be negative.
func IsAmount(cell string) bool {
	amount, ok := splitAmount(cell)
	if !ok && strings.ContainsAny(cell, "-()") {
		amount, ok = splitAmount(strings.Trim(strings.Replace(cell, "-", "", 1), "()"))
	}
	if !ok {
		return false
	}
	isBareNumber := amount.before == "" && amount.after == ""
	return isBareNumber || currenciesOfSign(amount.before) != nil || currenciesOfSign(amount.after) != nil
}

// Count reads a whole number from 1 to limit. It accepts zero decimals, as in 2.00.
func Count(cell string, limit int) (n int, ok bool) {
	if i := strings.IndexAny(cell, ".,"); i > 0 && len(cell)-i <= 3 && strings.Trim(cell[i+1:], "0") == "" {
		cell = cell[:i]
	}
	n, err := strconv.Atoi(norm.NFKC.String(cell))
	return n, err == nil && 1 <= n && n <= limit
}

var signedForm = regexp.MustCompile(`^([-+−]?) ?([0-9](?:[0-9.,' ]*[0-9])?)$`)

// Whole reads a cell as a whole number, which may have a sign, thousands separators and zero decimals. It refuses 12.000, which is
// 12 in some exports and 12,000 in others. The error begins with the cell's text.
func (r Row) Whole(at int) (int, error) {
	cell := r.Cell(at)
	if n, err := strconv.ParseInt(cell, 10, 32); err == nil {
		return int(n), nil
	}
	text, exact := PlainNumber(cell)
	groups := signedForm.FindStringSubmatch(text)
	if groups == nil {
		return 0, fmt.Errorf("%s is not a whole number", Quote(cell))
	}
	sign, number := groups[1], groups[2]

	// If the decimal mark is unknown, a separator must mark thousands, since a whole number has no fraction.
	mark := decimalMark(number)
	if exact || r.Type(at).Number {
		mark = '.'
	}
	if i := strings.IndexAny(number, ".,"); mark == 0 && i >= 0 && number[i+1:] == "000" {
		return 0, fmt.Errorf("%s may be %s or %s000: write it without a separator", Quote(cell), number[:i], number[:i])
	}
	n, excess, ok := minorUnits(number, mark, 0)
	if !ok || excess > 0 || n > math.MaxInt32 {
		return 0, fmt.Errorf("%s is not a whole number of at most %d", Quote(cell), math.MaxInt32)
	}
	if sign != "" && sign != "+" {
		n = -n
	}
	return int(n), nil
}

func otherMark(mark byte) byte {
	if mark == '.' {
		return ','
	}
	return '.'
}

// decimalMark returns a number's decimal mark, inferring it from the thousands separator if necessary. It returns
// 0 if the number is ambiguous, like "42" and "1.234".
func decimalMark(number string) byte {
	last := strings.LastIndexAny(number, ".,")
	if last < 0 {
		return 0
	}
	digitsAfter := len(number) - last - 1
	switch whole := number[:last]; {
	case strings.IndexByte(whole, number[last]) >= 0:
		return otherMark(number[last]) // a separator that occurs twice separates thousands
	case digitsAfter != 3 || len(whole) > 3 || whole[0] == '0':
		return number[last] // it cannot separate thousands here
	}
	return 0
}

// minorUnits converts a number to minor units, rounding half up. excess is how many more decimals the number has than the
// currency, not counting final zeros.
func minorUnits(number string, mark byte, decimals int) (n int64, excess int, ok bool) {
	whole, fraction, _ := strings.Cut(number, string(rune(mark)))
	if !wholeForm.MatchString(whole) || strings.ContainsAny(fraction, ".,' ") {
		return 0, 0, false
	}
	isSeparator := func(r rune) bool { return r < '0' } // point, comma, apostrophe and space all sort before the digits
	digits := strings.Join(strings.FieldsFunc(whole, isSeparator), "")
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || n > 1e12 {
		return 0, 0, false
	}
	excess = max(0, len(strings.TrimRight(fraction, "0"))-decimals)

	fraction += strings.Repeat("0", decimals+1)
	for _, digit := range fraction[:decimals] {
		n = 10*n + int64(digit-'0')
	}
	if fraction[decimals] >= '5' {
		n++
	}
	return n, excess, true
}
