package charts

import (
	"strconv"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"

	"golang.org/x/text/unicode/norm"
)

// label returns a cell's label as it was typed. Spreadsheets change labels that look like numbers or dates: 1 becomes 1.0, and
// 1-2 becomes 1-Feb. If the label is lost, label records a problem and returns the cell.
func (in *sheetReader) label(line int, c column, cell string) string {
	// Most labels are untouched, and many repeat the label above.
	if cell == in.plain[c] {
		return cell
	}
	if isAsTyped(cell) {
		in.plain[c] = cell
		return cell
	}

	if whole, ok := withoutZeroDecimals(cell); ok && !in.hasDecimals(c) {
		return whole
	}
	if digits := norm.NFKC.String(cell); isDigits(digits) {
		return digits // the digits were full-width
	}

	switch {
	case isDate(cell):
		in.noteCell(line, in.at[c], "%s %s is a date; spreadsheets convert labels such as 1-2 to dates: format the column as text and enter the label again", columnNames[c], spreadsheet.Quote(cell))
	case isExponential(cell):
		if number, ok := shownWhole(cell); ok {
			return number
		}
		in.noteCell(line, in.at[c], "%s %s is a number that a spreadsheet has truncated: format the column as text and enter the label again", columnNames[c], spreadsheet.Quote(cell))
	case isFormulaError(cell) || noValue[cell]:
		in.noteCell(line, in.at[c], "%s %s is a placeholder for an error or a missing value, not a label", columnNames[c], spreadsheet.Quote(cell))
	}
	return cell
}

func withoutZeroDecimals(cell string) (string, bool) {
	whole, zeros, _ := cutAny(cell, ".,")
	return whole, isDigits(whole) && zeros != "" && strings.Trim(zeros, "0") == ""
}

func isFormulaError(cell string) bool {
	if !strings.HasPrefix(cell, "#") {
		return false
	}
	return strings.HasSuffix(cell, "!") || strings.HasSuffix(cell, "?")
}

var noValue = map[string]bool{"#N/A": true, "#NV": true, "N/A": true, "n/a": true, "NaN": true, "nan": true, "NULL": true}

// isAsTyped is a quick test that is true for nearly all unchanged labels, and never for a changed one.
func isAsTyped(s string) bool {
	hasSeparator := false
	for i := range len(s) {
		switch s[i] {
		case '-', ' ':
			hasSeparator = true
		case '.', ',', '/', '+', '#':
			return false
		default:
			if s[i] >= 0x80 {
				return false
			}
		}
	}
	mayBeDate := hasSeparator && !startsNoDate(s)
	startsWithN := strings.HasPrefix(s, "n") || strings.HasPrefix(s, "N")
	isPlaceholder := startsWithN && noValue[s] // the first letter saves most lookups
	return !mayBeDate && !isPlaceholder
}

func startsNoDate(s string) bool {
	i := strings.IndexFunc(s, isLetter)
	if i < 0 {
		return false // without letters it may be a date such as 2026-02-01
	}
	if len(s) < i+3 {
		return true
	}
	start := [3]byte{s[i] | 0x20, s[i+1] | 0x20, s[i+2] | 0x20} // in lower case
	return !isMonth(string(start[:]))
}

func isLetter(r rune) bool {
	isUpper := 'A' <= r && r <= 'Z'
	isLower := 'a' <= r && r <= 'z'
	return isUpper || isLower
}

func isDigits(s string) bool {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return s != ""
}

func cutAny(s, separators string) (before, after string, found bool) {
	if i := strings.IndexAny(s, separators); i >= 0 {
		return s[:i], s[i+1:], true
	}
	return s, "", false
}

// hasDecimals reports whether a column has labels such as 1.5, in which case 1.0 is not shortened to 1.
func (in *sheetReader) hasDecimals(c column) bool {
	if has, known := in.guesses.decimals[c]; known {
		return has
	}
	has := false
	for row := range in.table.Rows() {
		whole, rest, _ := cutAny(in.cell(row, c), ".,")
		if isDigits(whole) && isDigits(rest) && strings.Trim(rest, "0") != "" {
			has = true
			break
		}
	}
	if in.guesses.decimals == nil {
		in.guesses.decimals = map[column]bool{}
	}
	in.guesses.decimals[c] = has
	return has
}

// isMonth matches the first three letters of a month, without accents, in the languages of columnWords.
func isMonth(start string) bool {
	switch start {
	case "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec", "mrz", "mai", "okt", "dez", "fev", "avr", "jui", "aou", "ene", "abr", "ago", "dic":
		return true
	}
	return false
}

// longerMonths lists the months' names of four or five letters. A prefix would not do: "Main 1" and "Deck 2" begin like a month.
var longerMonths = spreadsheet.WordSet("March, April, June, July, Sept, Febr, März, Juni, Juli, janv, févr, mars, avril, juin, juil, août, enero, marzo, abril, mayo, junio, julio")

// isDate matches 1-Feb, 01. Feb, Feb-32, 2026-02-01, 1/2/2026 and 01.02.2026.
func isDate(s string) bool {
	if len(s) < 5 || len(s) > 25 {
		return false
	}
	s, _, _ = strings.Cut(s, " 00:00")
	fields := strings.FieldsFunc(s, func(r rune) bool { return strings.ContainsRune("-. /", r) })
	if len(fields) < 2 || len(fields) > 3 {
		return false
	}
	months := 0
	years := 0
	for _, field := range fields {
		switch {
		case isDigits(field) && len(field) <= 2: // a day, or a month or year in two digits
		case isFullYear(field):
			years++
		case isMonthName(field):
			months++
		default:
			return false
		}
	}
	if months > 0 {
		return months == 1
	}
	return years == 1 && len(fields) == 3
}

func isFullYear(s string) bool {
	if len(s) != 4 || !isDigits(s) {
		return false
	}
	return s[:2] == "19" || s[:2] == "20"
}

func isMonthName(s string) bool {
	if len(s) < 3 || len(s) > 5 {
		return false
	}
	word := spreadsheet.Word(s)
	return isMonth(word) || longerMonths[word]
}

// isExponential matches 1.23E+12, but not a label such as 1E3.
func isExponential(s string) bool {
	mantissa, power, found := strings.Cut(strings.ToUpper(s), "E+")
	return found && isDigits(power) && isDigits(strings.Replace(strings.Replace(mantissa, ",", "", 1), ".", "", 1))
}

// shownWhole converts a number such as 1.02E+02, which has lost no digit, to 102. It returns false if the number ends
// in 0, because it may have been a label such as 1E2.
func shownWhole(s string) (string, bool) {
	mantissa, power, _ := strings.Cut(strings.ToUpper(s), "E+")
	digits := strings.NewReplacer(",", "", ".", "").Replace(mantissa)
	exponent, err := strconv.Atoi(power)
	if err != nil || exponent >= len(digits) { // some of the number's digits are lost
		return "", false
	}

	end := exponent + 1
	switch {
	case strings.Trim(digits[end:], "0") != "":
		return "", false
	case end > 1 && digits[end-1] == '0':
		return "", false
	}
	return digits[:end], true
}
