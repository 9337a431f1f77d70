package charts

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// numbers returns the seats that a line stands for, by a range or list such as "1-11 odd" or "1-6, 9", or by a column with the
// last seat. It returns nil for a single seat.
func (in *sheetReader) numbers(row spreadsheet.Row, cell string) []string {
	last := in.label(row.Number, colLast, in.cell(row, colLast))
	if last == cell {
		last = ""
	}

	isPlain := isDigits(cell) || len(cell) < 3 // a range needs three characters
	if isPlain && last == "" {
		if in.countOf(row) > 1 {
			in.counts++ // checkNumbers later asks whether such numbers are really counts
		}
		return nil
	}

	if last != "" {
		cell += "-" + last
		ranges := parseRanges(cell)
		if ranges == nil {
			in.noteCell(row.Number, in.at[colNumber], "number %s is not a range of seats: write the first and the last, such as 1-24", spreadsheet.Quote(cell))
			return nil
		}
		return in.expand(row, cell, ranges)
	}

	ranges := parseRanges(cell)
	if ranges == nil {
		if in.at[colSeatID] < 0 && looksLikeSeveralSeats(cell) {
			in.unexpanded.Add(row.Number, fmt.Sprintf("number %s was treated as one seat: if it is several, write them as in \"1-6, 9\", or a line for each", spreadsheet.Quote(cell)))
		}
		return nil
	}
	if !in.expandsRanges() {
		return nil // this sheet writes row 5, seat 12 as 5-12
	}
	return in.expand(row, cell, ranges)
}

// expand returns the seat numbers of the ranges. If there are too many, it notes a problem and returns nil.
func (in *sheetReader) expand(row spreadsheet.Row, cell string, ranges []seatRange) []string {
	n := 0
	count := in.countOf(row)
	for i := range ranges {
		if len(ranges) == 1 && count > 1 {
			ranges[i].skipTo(count)
		}
		if r := ranges[i]; r.first > 100 && r.last < 100 && r.last > r.first%100 { // 101-12 may mean 101-112
			in.unexpanded.Add(row.Number, fmt.Sprintf("number %s was counted down to %d: if it goes up, write the last number in full", spreadsheet.Quote(cell), r.last))
		}
		n += ranges[i].len()
	}
	if n > maxRange {
		in.noteCell(row.Number, in.at[colNumber], "number %s expands to %d seats; the maximum per cell is %d", spreadsheet.Quote(cell), n, maxRange)
		return nil
	}
	if count > 0 && n != count {
		in.noteCell(row.Number, in.at[colNumber], "number %s expands to %d seats, but %s says %d", spreadsheet.Quote(cell), n, spreadsheet.Quote(in.table.Columns[in.at[colCount]].Header), count)
	}

	var all []string
	for _, r := range ranges {
		for i := range r.len() {
			all = append(all, r.name(i))
		}
	}
	if in.cell(row, colX) != "" || in.cell(row, colY) != "" {
		in.unplaced.Add(row.Number, fmt.Sprintf("x and y were ignored: they give one position, but number %s is %d seats", spreadsheet.Quote(cell), n))
	}
	if looksLikeSeveralRows(in.cell(row, colRow)) {
		in.unnamed.Add(row.Number, fmt.Sprintf("row %s was treated as one row: if it is several, write a line for each", spreadsheet.Quote(in.cell(row, colRow))))
	}
	return all
}

// maxRange is how many seats one cell can stand for. No row has as many.
const maxRange = 2000

// rangeForm matches ranges such as 1-12, A1–A12, 1 bis 12 and 1-11 odd. Its groups are the prefix and number of the first seat, the
// prefix and number of the last seat, and a suffix.
var rangeForm = regexp.MustCompile(`(?i)^([^\d]*?)(\d{1,6})(?: ?(?:[-‐‑‒–—−－~～〜]|\.\.+|…) ?| (?:to|through|thru|bis|à|au|al?|hasta) )([^\d]*?)(\d{1,6}) ?\(?([\p{L} ]*)\)?$`)

var (
	odd  = spreadsheet.WordSet("odd, odds, odd only, ungerade, impair, impairs, impares")
	even = spreadsheet.WordSet("even, evens, even only, gerade, pair, pairs, pares")
)

type seatRange struct {
	prefix      string
	first, last int // last is less than first if the numbers go down
	step        int
	digits      int // the minimum number of digits, padded with zeros
}

func parseRange(s string) (seatRange, bool) {
	m := rangeForm.FindStringSubmatch(s)
	if m == nil {
		return seatRange{}, false
	}
	prefix := m[1]
	first := m[2]
	secondPrefix := m[3]
	last := m[4]
	suffix := m[5]
	if secondPrefix != "" && secondPrefix != prefix {
		return seatRange{}, false
	}

	r := seatRange{prefix: prefix, step: 1}
	r.first, _ = strconv.Atoi(first) // at most six digits
	r.last, _ = strconv.Atoi(last)
	if about, known := layout.Meaning(r.prefix); known && about.Field == colNumber {
		r.prefix = "" // Seats 1-12
	}
	if first[0] == '0' {
		r.digits = len(first)
	}

	if suffixWord := spreadsheet.Word(suffix); odd[suffixWord] || even[suffixWord] {
		r.step = 2
		parity := 0
		if odd[suffixWord] {
			parity = 1
		}
		direction := r.direction()
		if r.first%2 != parity {
			r.first += direction
		}
		if r.last%2 != parity {
			r.last -= direction
		}
		if (r.last-r.first)*direction < 0 {
			return seatRange{}, false
		}
	} else if suffixWord != "" {
		return seatRange{}, false
	}
	return r, true
}

func (r seatRange) direction() int {
	if r.last < r.first {
		return -1
	}
	return 1
}

func (r seatRange) len() int { return (r.last-r.first)*r.direction()/r.step + 1 }

func (r seatRange) name(i int) string {
	return fmt.Sprintf("%s%0*d", r.prefix, r.digits, r.first+i*r.step*r.direction())
}

// likeSeats and letterRange match cells that look like several seats or rows, but are not read so.
var (
	likeSeats   = regexp.MustCompile(`\d\pL? ?(?:[-–—,;]|to|bis) ?\pL?\d|^\d+[ |+]\d|^\d+/\d+/\d`)
	letterRange = regexp.MustCompile(`^\p{Lu}{1,2}(?: ?[-–—] ?| to | bis )\p{Lu}{1,2}$`)
)

func looksLikeSeveralSeats(cell string) bool {
	return likeSeats.MatchString(cell) || letterRange.MatchString(cell)
}

func looksLikeSeveralRows(cell string) bool {
	if r, ok := parseRange(cell); ok && r.len() > 1 {
		return true
	}
	return letterRange.MatchString(cell)
}

// countOf returns the number of seats that a line states, or 0.
func (in *sheetReader) countOf(row spreadsheet.Row) int {
	if in.cell(row, colCount) == "" {
		return 0
	}
	count, _ := row.Whole(in.at[colCount]) // the count only confirms the seats, so a bad one is ignored
	return max(count, 0)
}

// skipTo leaves out every second seat if that gives the expected count. Rows often have only odd or only even numbers
// on one side of an aisle.
func (r *seatRange) skipTo(count int) {
	if everySecond := *r; r.step == 1 && (r.last-r.first)%2 == 0 {
		everySecond.step = 2
		if everySecond.len() == count {
			*r = everySecond
		}
	}
}

// parseRanges reads a range or a list, such as 1,3,5 or 1-6; 9-12. It returns nil for a single seat.
func parseRanges(cell string) []seatRange {
	if isDigits(cell) || len(cell) > maxLabel {
		return nil
	}
	cell = andToComma.Replace(cell)
	splitAt := func(separators string) []seatRange {
		return parseList(strings.FieldsFunc(cell, func(r rune) bool { return strings.ContainsRune(separators, r) }))
	}
	if ranges := splitAt(",;&"); ranges != nil {
		return ranges
	}
	// 1/2 and 1+2 may name one seat, so these separate only beside a range, or in a longer list.
	for _, separators := range []string{",;&/+|", ",;&/+| "} {
		ranges := splitAt(separators)
		mixed := slices.ContainsFunc(ranges, func(r seatRange) bool { return r.prefix != ranges[0].prefix })
		hasRange := slices.ContainsFunc(ranges, func(r seatRange) bool { return r.len() > 1 })
		isList := hasRange || len(ranges) > 3
		if isList && !mixed {
			return ranges
		}
	}
	return nil
}

var andToComma = strings.NewReplacer(", and ", ",", " and ", ",", " und ", ",", " et ", ",", " y ", ",")

func isNumbers(cell string) bool {
	if isDigits(cell) {
		return true
	}
	ranges := parseRanges(cell)
	return ranges != nil && !slices.ContainsFunc(ranges, func(r seatRange) bool { return r.prefix != "" })
}

// parseList returns nil if a piece is neither a range nor a number, or if there is only one number.
func parseList(pieces []string) (ranges []seatRange) {
	for _, piece := range pieces {
		piece = strings.TrimSpace(piece)
		r, ok := parseRange(piece)
		if !ok && len(pieces) > 1 {
			r, ok = parseSingle(piece)
		}
		if !ok {
			return nil
		}
		ranges = append(ranges, r)
	}
	return ranges
}

func parseSingle(s string) (seatRange, bool) {
	digits := strings.TrimLeft(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz")
	if !isDigits(digits) || len(digits) > 6 {
		return seatRange{}, false
	}
	n, _ := strconv.Atoi(digits) // at most six digits
	r := seatRange{prefix: s[:len(s)-len(digits)], first: n, last: n, step: 1}
	if digits[0] == '0' {
		r.digits = len(digits)
	}
	return r, true
}

func (in *sheetReader) idsOf(line int, id string, numbers []string) []string {
	ids := make([]string, len(numbers))
	if in.at[colSeatID] < 0 {
		return ids // sheetReader.seat generates each id from the seat's labels
	}
	if prefix, ok := prefixOfRange(id, numbers[0], numbers[len(numbers)-1]); ok {
		for i, n := range numbers {
			ids[i] = prefix + n
		}
		return ids
	}
	in.noteCell(line, in.at[colNumber], "the number expands to %d seats, %s to %s, but there is only one seat_id, %s: remove the id column to generate an id for each seat; if it is a single seat, write its number without \"-\" and \",\"",
		len(numbers), spreadsheet.Quote(numbers[0]), spreadsheet.Quote(numbers[len(numbers)-1]), spreadsheet.Quote(id))
	for i := range ids {
		ids[i] = fmt.Sprintf("%s-%d", id, i+1) // lets the rest of the table be checked
	}
	return ids
}

// prefixOfRange returns L-A- for L-A-1-12 and for L-A-1 – L-A-12.
func prefixOfRange(id, first, last string) (string, bool) {
	left, ok := strings.CutSuffix(id, last)
	if !ok {
		return "", false
	}
	i := strings.LastIndex(left, first)
	if i < 0 {
		return "", false
	}
	prefix, between := left[:i], left[i+len(first):]
	between = strings.TrimSpace(strings.TrimSuffix(between, prefix))
	return prefix, slices.Contains([]string{"-", "–", "..", "bis", "to"}, between)
}

// checkNumbers notes a problem if each row has only one number, in a column such as "Seats" or beside a count. Such a number says
// how many seats there are, not which.
func (in *sheetReader) checkNumbers() {
	if in.onlyAreas {
		return
	}

	at := in.at[colNumber]
	if in.at[colCount] >= 0 && in.counts > 0 {
		at = in.at[colCount]
	} else if !in.table.Columns[at].Weak {
		return
	}
	for _, section := range in.chart.Sections {
		for _, row := range section.Rows {
			if len(row.Seats) != 1 || !isDigits(row.Seats[0].Number) {
				return
			}
		}
	}
	if in.size.seats > 0 {
		in.noteCount(at)
	}
}

func (in *sheetReader) noteCount(at int) {
	in.addProblem(in.table.Header.Number, "column %s seems to give the number of seats per row: write the seat numbers instead, such as 1-24", spreadsheet.Quote(in.table.Columns[at].Header))
}
