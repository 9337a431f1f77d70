package spreadsheet

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/payment"
)

const (
	// pricedWithoutDecimals have decimals in ISO 4217, but prices do not use them.
	pricedWithoutDecimals = "AFN ALL AMD ARS CDF COP CRC HUF IDR IRR KHR KZT LAK LBP MGA MMK MNT MWK NGN PKR RSD SOS SYP TZS UZS YER"
	withDecimalComma      = "AOA AZN BAM BOB BRL BYN CVE CZK DKK DZD GEL KGS MAD MDL MKD MZN NOK PLN RON RUB SEK SRD STN TJS TMT TRY UAH UYU VED VES"
)

var markNames = map[byte]string{'.': "point", ',': "comma"}

// Amounts reads the amounts of a file. The separator in 1.200 may mark decimals or thousands, so Learn must see every cell before
// Read converts any.
type Amounts struct {
	Decimal string // the decimal mark as the user has chosen it: "point", "comma" or empty

	styles           map[string]style // by currency, since a file of several events may have several
	currencies       []string
	marks            []string
	guessed, rounded Repeated
}

// style is how a file writes the amounts of one currency.
type style struct {
	mark   byte // the decimal mark; 0 if all amounts are ambiguous
	mixed  bool
	padded bool // some amount has three zero decimals, such as 7500.000 from a database
}

// Learn records the decimal mark of a cell, if it is unambiguous. It skips a workbook's numeric cells, which always have a point.
func (a *Amounts) Learn(row Row, column int, currencies Currencies) {
	if !strings.ContainsAny(row.Cell(column), ".,") || row.Type(column).Number {
		return
	}
	amount, _ := splitAmount(row.Cell(column))
	mark := decimalMark(amount.number)
	code, _, err := currencies.resolve(amount)
	if mark == 0 || amount.exact || err != nil {
		return
	}
	if a.styles == nil {
		a.styles = map[string]style{}
	}
	s := a.styles[code]
	a.styles[code] = style{
		mark:   mark,
		mixed:  s.mixed || s.mark == otherMark(mark),
		padded: s.padded || strings.HasSuffix(amount.number, string(rune(mark))+"000"),
	}
}

// markFor returns the decimal mark of an ambiguous number such as 1.200: the separator itself if the number means 1.2, the other
// mark if it means 1200, and 0 if the user must choose. The strongest evidence is tried first. The euro has no single convention.
func (s style) markFor(separator byte, currency string) byte {
	decimals := payment.Decimals(currency)
	hasWholePrices := decimals == 0 || strings.Contains(pricedWithoutDecimals, currency)
	localThousandsSeparator := byte(',')
	if strings.Contains(withDecimalComma, currency) {
		localThousandsSeparator = '.'
	}
	hasConvention := decimals == 2 && currency != "EUR"
	followsCountry := hasConvention && !s.mixed
	usualDecimalMark := separator == '.' || currency == "TND" // Tunisia writes its three decimals after a comma too

	switch {
	case !s.padded && hasWholePrices:
		return otherMark(separator)
	case s.mark != 0 && !s.mixed:
		return s.mark
	case decimals == 3 && usualDecimalMark:
		return separator
	case currency == "IQD":
		return otherMark(separator) // IQD has three decimals, but a comma separates its thousands
	case followsCountry && separator == localThousandsSeparator:
		return otherMark(separator)
	}
	return 0
}

func (a *Amounts) Read(row Row, column int, currencies Currencies) (payment.Money, error) {
	t := row.Type(column)
	return a.read(row.Number, strings.TrimSpace(row.Cell(column)+" "+t.Unit), t.Number, currencies)
}

// ParseAmount reads an amount without the context of a file. It fails instead of rounding.
func ParseAmount(text string, currencies Currencies) (payment.Money, error) {
	var a Amounts
	m, err := a.read(0, text, false, currencies)
	if a.rounded.Count > 0 {
		return payment.Money{}, tooPrecise(text, m.Currency)
	}
	return m, err
}

func notAmount(text string) error {
	return fmt.Errorf("%s is not an amount, such as 42.50", Quote(text))
}

func tooPrecise(text, currency string) error {
	return fmt.Errorf("the amount %s would have to be rounded, since %s has %d decimals", Quote(text), currency, payment.Decimals(currency))
}

// read parses an amount. It rounds only what a formula may have computed: a workbook's number, or a text with more than three
// decimals. Other excess decimals suggest another currency, or a thousands separator.
func (a *Amounts) read(line int, text string, isNumber bool, currencies Currencies) (payment.Money, error) {
	amount, ok := splitAmount(text)
	if !ok {
		return payment.Money{}, notAmount(text)
	}
	amount.exact = amount.exact || isNumber

	code, assumed, err := currencies.resolve(amount)
	if err != nil {
		return payment.Money{}, err
	}
	if assumed && !slices.Contains(a.currencies, code) {
		a.currencies = append(a.currencies, code)
	}
	mark, guessed, err := a.markOf(amount, code)
	if err != nil {
		return payment.Money{}, err
	}

	n, excess, ok := minorUnits(amount.number, mark, payment.Decimals(code))
	m := payment.Money{Amount: n, Currency: code}
	mayBeComputed := isNumber || payment.Decimals(code)+excess > 3
	assumedForeign := assumed && code != currencies.Event
	switch {
	case !ok:
		return payment.Money{}, notAmount(text)
	case excess > 0 && !mayBeComputed:
		return payment.Money{}, tooPrecise(text, code)
	case excess > 0:
		a.rounded.Add(line, fmt.Sprintf("the amount %s was rounded to %v", Quote(text), m))
	case guessed || assumedForeign:
		a.guessed.Add(line, fmt.Sprintf("the amount %s was read as %v", Quote(text), m))
	}
	return m, nil
}

// markOf returns an amount's decimal mark. guessed is true if the text alone would also allow the other mark.
func (a *Amounts) markOf(amount amountText, currency string) (mark byte, guessed bool, _ error) {
	at := strings.IndexAny(amount.number, ".,")
	mark = decimalMark(amount.number)
	switch {
	case amount.exact || at < 0:
		return '.', false, nil
	case a.Decimal != "" && mark != 0 && markNames[mark] != a.Decimal:
		return 0, false, Needs("decimal", "the amount %s is not written with a decimal %s", Quote(amount.text), a.Decimal)
	case a.Decimal == "comma":
		return ',', false, nil
	case a.Decimal == "point":
		return '.', false, nil
	case mark == 0:
		mark = a.styles[currency].markFor(amount.number[at], currency)
		guessed = true
		if mark == 0 {
			return 0, false, Needs("decimal", "the amount %s is ambiguous: choose the decimal mark, or write it without a thousands separator", Quote(amount.text))
		}
	}
	if !slices.Contains(a.marks, markNames[mark]) {
		a.marks = append(a.marks, markNames[mark])
	}
	return mark, guessed, nil
}

func (a *Amounts) Notes() []Repeated { return []Repeated{a.guessed, a.rounded} }

func Guesses(a *Amounts, d *Dates) Guessed {
	return Guessed{Currency: strings.Join(a.currencies, ", "), Decimal: strings.Join(a.marks, ", "), Dates: d.learned}
}
