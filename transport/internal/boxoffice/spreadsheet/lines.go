package spreadsheet

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

func (s *Sheet) Below() iter.Seq[Row] {
	return func(yield func(Row) bool) {
		for row := range s.Rows() {
			if row.Number > s.Header.Number && !yield(row) {
				return
			}
		}
	}
}

// Lines returns the rows with data: those below the header, except what Skips matches and remarks at the end. A row with too many
// cells has a Flaw. The rows can be iterated again, and Finish reports what the last iteration left out.
func (s *Sheet) Lines() iter.Seq[Row] {
	return func(yield func(Row) bool) {
		s.Totals = Repeated{}
		s.remarks = Repeated{}
		s.ragged = Repeated{}
		end := s.lastLine()
		for row := range s.Below() {
			if row.Flaw == "" && s.Skips(row) {
				continue
			}
			if row.Number > end {
				s.remarks.Add(row.Number, ListNames(QuoteAll(row.Cells))+" is a remark below the list and was ignored")
				continue
			}
			if !yield(s.checkWidth(row)) {
				return
			}
		}
	}
}

func (s *Sheet) checkWidth(row Row) Row {
	switch flaw := s.Overflow(row); {
	case flaw == "":
	case s.layout.Ragged:
		s.ragged.Add(row.Number, "the cells beyond the header's were ignored")
	default:
		row.Flaw = flaw
	}
	return row
}

func (s *Sheet) Finish() { s.Report(s.Totals, s.remarks, s.ragged) }

// lastLine returns the number of the row that ends the list. Only remarks, totals and rules follow it.
func (s *Sheet) lastLine() int {
	if s.lastLineNumber == 0 {
		for row := range s.Below() {
			if row.Flaw != "" || !s.mayFollowList(row) {
				s.lastLineNumber = row.Number
			}
		}
	}
	return s.lastLineNumber
}

func (s *Sheet) mayFollowList(row Row) bool { return s.isRemark(row) || s.isTotal(row) || isRule(row) }

// isRemark reports whether a row is a sentence in a single cell. In a sheet with only one column the sentence must contain a
// colon, since codes may contain spaces.
func (s *Sheet) isRemark(row Row) bool {
	cell := Only(row)
	if strings.Contains(cell, ": ") {
		return true
	}
	hasThreeWords := strings.Count(cell, " ") >= 2
	return len(s.Columns) > 1 && hasThreeWords && strings.ToUpper(cell) != cell
}

func Only(row Row) (text string) {
	for _, cell := range row.Cells {
		if cell != "" && text != "" {
			return ""
		} else if cell != "" {
			text = cell
		}
	}
	return text
}

// Skips reports whether a row is a rule of dashes, a repeated header, or a total. It counts the totals, and asks about a repeated
// header whose columns have moved.
func (s *Sheet) Skips(row Row) bool {
	switch {
	case isRule(row):
	case s.isHeader(row):
		moved := func(columns []int) bool {
			return slices.ContainsFunc(columns, func(at int) bool { return row.Cell(at) != s.Header.Cell(at) })
		}

		// A report repeats its header on every page, and Ask does not deduplicate questions without an option.
		alreadyAsked := s.asked[[2]string{noOption, noKey}]
		if slices.ContainsFunc(s.columnsOf, moved) && !alreadyAsked {
			s.Ask(row.Number, noOption, noKey, "is a header with other columns than that in %s: put each list into a file of its own", s.Location(s.Header.Number))
		}
	case s.isTotal(row):
		s.Totals.Add(row.Number, ListNames(QuoteAll(row.Cells))+" is a total and was ignored")
	default:
		return false
	}
	return true
}

// isHeader reports whether a row has more than half of the headers that name fields, in any order.
func (s *Sheet) isHeader(row Row) bool {
	if s.fieldHeaders == nil {
		s.fieldHeaders = map[string]bool{}
		for _, at := range slices.Concat(s.columnsOf...) {
			s.fieldHeaders[s.Columns[at].Header] = true
		}
	}

	missing := len(s.fieldHeaders)/2 + 1
	for i := 0; missing > 0 && missing <= len(row.Cells)-i; i++ {
		if s.fieldHeaders[row.Cells[i]] {
			missing--
		}
	}
	return missing == 0
}

// isTotal reports whether a row is a total. If one of the layout's Keys has text and the row is not a Group, only the first key
// can hold the label. Otherwise any cell can.
func (s *Sheet) isTotal(row Row) bool {
	if s.layout.Group == nil || !s.layout.Group(s, row) {
		for rank, field := range s.layout.Keys {
			if key := s.Text(row, field); key != "" {
				return rank == 0 && s.labelsTotal(s.At(field), key)
			}
		}
	}
	for at, cell := range row.Cells {
		if s.labelsTotal(at, cell) {
			return true
		}
	}
	return false
}

// labelsTotal reports whether a cell labels a total or a subtotal. "1001 Total" is a subtotal if "1001" occurs elsewhere in the column.
func (s *Sheet) labelsTotal(at int, cell string) bool {
	if IsTotal(cell) {
		return true
	}
	subject := TotalOf(cell)
	if subject == "" {
		return false
	}

	if s.texts == nil {
		s.texts = map[int]map[string]bool{}
	}
	if s.texts[at] == nil && len(s.texts) < maxSubtotalColumns {
		s.texts[at] = map[string]bool{}
		for row := range s.Below() {
			if text := row.Cell(at); !s.texts[at][text] {
				s.texts[at][strings.Clone(text)] = true
			}
		}
	}
	return totalSubjects[Word(subject)] || s.texts[at][subject]
}

// maxSubtotalColumns bounds the work for subtotals, since each of their columns takes a walk through the sheet.
const maxSubtotalColumns = 4

// TotalOf returns "Stalls" for "Total Stalls" or "Stalls total", and "" without such a word. A match may be an ordinary name.
func TotalOf(cell string) string {
	first := strings.IndexByte(cell, ' ')
	last := strings.LastIndexByte(cell, ' ')
	switch {
	case first < 0:
		return ""
	case IsTotal(cell[last+1:]):
		return cell[:last]
	case IsTotal(cell[:first]):
		return trailingNumber.ReplaceAllString(cell[first+1:], "")
	}
	return ""
}

var (
	totals = WordSet("total, totals, grand total, subtotal, sum, Summe, Gesamt, Gesamtsumme, insgesamt, Zwischensumme, Endsumme, Ergebnis, Gesamtergebnis, Teilergebnis, " +
		"somme, sous-total, suma, total général, total general")
	// totalSubjects lists the nouns of labels such as "Total tickets".
	totalSubjects = WordSet("tickets, tickets sold, seats, places, capacity, orders, bookings, sales, amount, codes, vouchers, invitations, Karten, Plätze, Bestellungen, Buchungen, billets, entradas")
	// trailingNumber matches the number in "Total: 1,200". TOTAL10 and TOTAL-10 are codes.
	trailingNumber = regexp.MustCompile(`[: ][^\pL]*$`)
)

func IsTotal(cell string) bool {
	if len(cell) < 3 || len(cell) > 40 {
		return false
	}
	lowerInitial := cell[0] | 0x20
	if cell[0] < utf8.RuneSelf && lowerInitial >= 'a' && !strings.Contains("egistz", string(lowerInitial)) {
		return false // fast path: every word in totals begins with one of these letters
	}
	if strings.ContainsAny(cell, ": ") {
		cell = trailingNumber.ReplaceAllString(cell, "")
	}
	return totals[Word(cell)]
}

// isRule reports whether a row has only dashes and units, as below the header of a table made for reading.
func isRule(row Row) bool {
	return row.Flaw == "" && !slices.ContainsFunc(row.Cells, func(cell string) bool {
		return !isBracketedUnit(cell) && strings.Trim(cell, "-:=+_` $€£") != ""
	})
}

// isBracketedUnit reports whether a cell is only a short text in brackets, such as "(EUR)". "(5.00)" is a negative amount instead.
func isBracketedUnit(cell string) bool {
	if len(cell) <= 2 || len(cell) >= 20 {
		return false
	}
	allInBrackets := strings.ContainsAny(cell[:1], "([") && Word(cell) == "" // Word leaves out text in brackets
	return allInBrackets && !IsAmount(cell)
}

// Overflow returns a message if a line of a text file has more cells than the header, and otherwise "".
func (s *Sheet) Overflow(row Row) string {
	n, width := len(row.Cells), len(s.Header.Cells)
	if s.Sheet != "" || n <= width || !slices.ContainsFunc(row.Cells[width:], func(cell string) bool { return cell != "" }) {
		return ""
	}
	return fmt.Sprintf("has %d fields; the header has %d: a cell that contains the separator must be in quotes", n, width)
}
