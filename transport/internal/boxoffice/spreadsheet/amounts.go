package spreadsheet

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/payment"
)

// This file reads amounts of money from a spreadsheet's cells. The hard case is a number such as 1.200, whose separator may be a
// decimal mark or a thousands separator. So a file is read twice: Amounts.Learn first sees every cell and notes how the unambiguous
// ones are written, and Amounts.Read then converts each cell. If that does not settle it, the habits of the currency's country
// decide, or else the user is asked.

// These lists of currency codes say how amounts are written in each currency's country.
const (
	// pricedWithoutDecimals have decimals in ISO 4217, but prices do not use them.
	pricedWithoutDecimals = "AFN ALL AMD ARS CDF COP CRC HUF IDR IRR KHR KZT LAK LBP MGA MMK MNT MWK NGN PKR RSD SOS SYP TZS UZS YER"
	withDecimalComma      = "AOA AZN BAM BOB BRL BYN CVE CZK DKK DZD GEL KGS MAD MDL MKD MZN NOK PLN RON RUB SEK SRD STN TJS TMT TRY UAH UYU VED VES"
)

var markNames = map[byte]string{'.': "point", ',': "comma"}

// Amounts reads the amounts of a file.
type Amounts struct {
	Decimal string // the decimal mark as the user has chosen it: "point", "comma" or empty

	styles           map[string]style // by currency, since a file of several events may have several
	currencies       []string         // the currencies that were assumed, for Guesses
	marks            []string         // the decimal marks that were detected, for Guesses
	guessed, rounded Repeated         // the warnings about amounts that were guessed or rounded
}

// style is how a file writes the amounts of one currency.
type style struct {
	mark   byte // the decimal mark; 0 if all amounts are ambiguous
	mixed  bool // some amounts have a decimal point, and others a decimal comma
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

// markFor returns the decimal mark of an ambiguous number such as 1.200, given the separator in it. The result is the separator itself if
// the number means 1.2, the other mark if it means 1200, and 0 if the user must choose.
//
// The evidence is tried from the strongest: a currency whose prices have no decimals, the file's unambiguous amounts, a currency with
// three decimals, and last the convention of the currency's country. The euro has no single convention.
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
		return otherMark(separator) // prices have no decimals, so it separates thousands
	case s.mark != 0 && !s.mixed:
		return s.mark // the file's other amounts agree on it
	case decimals == 3 && usualDecimalMark:
		return separator // the currency has three decimals, so the digits after the separator are decimals
	case currency == "IQD":
		return otherMark(separator) // it has three decimals too, but a comma separates its thousands
	case followsCountry && separator == localThousandsSeparator:
		return otherMark(separator) // it is the thousands separator of the currency's country
	}
	return 0
}

// Read returns the amount in a cell. currencies is what the rest of the file, the user and the event say about its currency.
func (a *Amounts) Read(row Row, column int, currencies Currencies) (payment.Money, error) {
	t := row.Type(column)
	return a.read(row.Number, strings.TrimSpace(row.Cell(column)+" "+t.Unit), t.Number, currencies)
}

// ParseAmount reads a single amount, without the context of a file. It returns an error instead of rounding.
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

// read parses an amount such as "1.234,50 €". It rounds only what a formula may have computed: a workbook's number, or a text with
// more than three decimals. Other excess decimals suggest another currency, or a thousands separator.
func (a *Amounts) read(line int, text string, isNumber bool, currencies Currencies) (payment.Money, error) {
	amount, ok := splitAmount(text)
	if !ok {
		return payment.Money{}, notAmount(text)
	}
	amount.exact = amount.exact || isNumber // exact means that a point is certainly a decimal point

	// Determine the currency, and then the decimal mark, which can depend on the currency.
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

	// Convert the number. excess is how many more decimals it has than the currency. Rounding and guessing are reported as warnings.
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

// markOf returns the decimal mark of an amount. guessed is true if the text alone would also allow the other mark.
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

// Notes returns the warnings about the amounts that were read.
func (a *Amounts) Notes() []Repeated { return []Repeated{a.guessed, a.rounded} }

// Guesses returns what was assumed in reading amounts and dates.
func Guesses(a *Amounts, d *Dates) Guessed {
	return Guessed{Currency: strings.Join(a.currencies, ", "), Decimal: strings.Join(a.marks, ", "), Dates: d.learned}
}
