package spreadsheet

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

func newSheet(t *Table, l *Layout, mapped map[string]string) *Sheet {
	s := &Sheet{Table: t, layout: l, columnsOf: make([][]int, len(l.Fields)), asked: map[[2]string]bool{}}
	if t.Header.Number == 0 {
		return s
	}

	firsts, hasLines := s.firstCells()
	headers := make([]string, len(firsts))
	for i := range headers {
		headers[i] = t.Header.Cell(i)
		if headers[i] == "" {
			headers[i] = "column " + ColumnLetters(i)
		}
	}

	// A recognized header does not count if the column's first cell does not fit the field.
	for i, meaning := range l.meanings(headers, mapped) {
		isRecognized := meaning.Field >= 0 && meaning.rank >= 0
		if isRecognized && firsts[i] != "" {
			if fits := l.Fields[meaning.Field].Fits; fits != nil && !fits(firsts[i]) {
				meaning = Meaning{Field: unknownField}
			}
		}
		s.Columns = append(s.Columns, Column{Meaning: meaning, Header: headers[i], First: firsts[i], Extra: firsts[i] != "" && meaning.Field != ignored})
	}

	for f := range l.Fields {
		s.assign(f, hasLines)
	}
	return s
}

type Column struct {
	Meaning

	Header string // "column F" if it has none
	First  string // its first cell with text; empty if there is none
	Extra  bool   // it has text that no field takes, or takes only where a better column is empty
}

// Mapped reports whether the user or a preset has said what the column is.
func (c *Column) Mapped() bool { return c.rank < 0 }

var inBrackets = regexp.MustCompile(`[(\[]([^()\[\]]*)[)\]]$`)

// Unit returns the text in brackets at the end of the header: EUR for "Price (EUR)".
func (c *Column) Unit() string {
	if found := inBrackets.FindStringSubmatch(c.Header); found != nil {
		return found[1]
	}
	return ""
}

// Use returns how a column is read: the name of its field, Metadata or Ignore.
func (s *Sheet) Use(at int) string {
	switch c := &s.Columns[at]; {
	case c.Field >= 0 && slices.Contains(s.columnsOf[c.Field], at):
		return s.layout.Fields[c.Field].Name
	case c.Extra && s.layout.Metadata:
		return Metadata
	}
	return Ignore
}

// Reassign gives a column another field, after the columns that this field has.
func (s *Sheet) Reassign(at, field int) {
	s.Keep(at)
	s.Columns[at].Field = field
	s.Columns[at].Extra = false
	s.columnsOf[field] = append(s.columnsOf[field], at)
}

// Keep makes a column a harmless extra.
func (s *Sheet) Keep(at int) {
	c := &s.Columns[at]
	if c.Field >= 0 {
		s.columnsOf[c.Field] = slices.DeleteFunc(s.columnsOf[c.Field], func(other int) bool { return other == at })
	}
	c.Field = harmless
	c.Extra = c.First != ""
	s.fieldHeaders = nil
}

// firstCells returns the first text of each column. In a workbook, that includes columns to the right of the header.
func (s *Sheet) firstCells() (firsts []string, hasLines bool) {
	firsts = make([]string, len(s.Header.Cells))
	isWorkbook := s.Sheet != "" // only a workbook has named sheets
	unfilled := len(firsts)
	for row := range s.Below() {
		if isRule(row) {
			continue
		}
		if isWorkbook && len(row.Cells) > len(firsts) {
			firsts = append(firsts, make([]string, len(row.Cells)-len(firsts))...)
		}
		for i, cell := range row.Cells[:min(len(row.Cells), len(firsts))] {
			if cell != "" && firsts[i] == "" {
				firsts[i] = strings.Clone(cell)
				hasLines = true
				unfilled--
			}
		}
		if unfilled == 0 && !isWorkbook {
			break
		}
	}
	return firsts, hasLines
}

// assign chooses the columns from which field f is read.
func (s *Sheet) assign(f int, hasLines bool) {
	field := &s.layout.Fields[f]
	var strong, weak, empty []int
	for i, c := range s.Columns {
		switch {
		case c.Field != f:
		case c.First == "" && hasLines && c.rank != byUser:
			empty = append(empty, i)
		case c.Weak:
			weak = append(weak, i)
		default:
			strong = append(strong, i)
		}
	}
	switch {
	case len(strong) > 0:
		s.columnsOf[f] = s.settle(field, strong)
	case len(weak) > 0:
		s.columnsOf[f] = weak[:1]
	case len(empty) > 0 && field.EvenEmpty:
		s.columnsOf[f] = empty[:1]
	}

	// A chosen column is no longer an extra, unless it is only the fallback for a preferred column.
	for i, at := range s.columnsOf[f] {
		isFallback := i > 0 && field.Twice == Prefer
		s.Columns[at].Extra = s.Columns[at].Extra && isFallback
	}
}

func (s *Sheet) settle(field *Field, columns []int) []int {
	if field.Twice == Join || len(columns) == 1 {
		return columns
	}

	// A mapped column displaces those of a worse rank.
	slices.SortStableFunc(columns, func(a, b int) int { return s.Columns[a].rank - s.Columns[b].rank })
	best := &s.Columns[columns[0]]
	if field.Twice == Add {
		return s.settleSum(field, columns)
	}
	if best.Mapped() {
		columns = slices.DeleteFunc(columns, func(at int) bool { return s.Columns[at].rank > best.rank })
	}
	if field.Twice == Prefer {
		return columns
	}
	if field.Twice == Agree {
		s.checkAgreement(field, columns)
		return columns[:1]
	}
	return s.settleSingle(field, columns)
}

// settleSingle applies the rule Refuse.
func (s *Sheet) settleSingle(field *Field, columns []int) []int {
	line := s.Header.Number
	if own := slices.IndexFunc(columns, func(at int) bool { return s.Columns[at].Header == field.Name }); own >= 0 {
		columns[0], columns[own] = columns[own], columns[0]
	} else {
		slices.Sort(columns)
	}
	best := &s.Columns[columns[0]]
	for _, at := range columns[1:] {
		c := &s.Columns[at]
		c.Extra = false
		sameWord := Word(c.Header) == Word(best.Header)
		switch {
		case sameWord && c.Unit() == best.Unit():
			s.Ask(line, noOption, noKey, "column %s appears twice", Quote(c.Header))
		case best.Header == field.Name && !sameWord:
			s.Warn(line, "column %s was ignored: it duplicates %s", Quote(c.Header), Quote(best.Header))
		default:
			s.askWhichColumn(line, field, best, c)
		}
	}
	return columns[:1]
}

// settleSum applies the rule Add. Columns with different units are never copies of each other: "Tickets (adult)" and "Tickets
// (child)" count different things, even if their cells agree.
func (s *Sheet) settleSum(field *Field, columns []int) []int {
	if !slices.ContainsFunc(columns, func(at int) bool { return !s.Columns[at].Mapped() }) {
		return columns
	}
	best := &s.Columns[columns[0]]
	for _, at := range columns[1:] {
		c := &s.Columns[at]
		if c.Mapped() {
			continue
		}
		if best.Mapped() || c.Unit() != best.Unit() {
			s.askWhichColumn(s.Header.Number, field, best, c)
		}
	}
	s.checkAgreement(field, columns)
	return columns[:1]
}

func (s *Sheet) checkAgreement(field *Field, columns []int) {
	others := slices.Clone(columns[1:])
	for row := range s.Below() {
		others = slices.DeleteFunc(others, func(at int) bool {
			cell := row.Cell(at)
			isData := cell != "" && cell != s.Header.Cell(at) // a report may repeat its header
			differs := isData && cell != row.Cell(columns[0])
			if differs {
				s.askWhichColumn(row.Number, field, &s.Columns[columns[0]], &s.Columns[at])
			}
			return differs
		})
		if len(others) == 0 {
			return
		}
	}
}

func (s *Sheet) askWhichColumn(row int, field *Field, a, b *Column) {
	if field.Twice == Add {
		s.Ask(row, "column", b.Header, "columns %s and %s both give the %s: choose %s for both to add them up, or %s for one", Quote(a.Header), Quote(b.Header), field.Name,
			Choice(field.Name), Choice(Ignore))
		return
	}
	s.Ask(row, "column", b.Header, "columns %s and %s both give the %s: choose %s for the one that counts, or %s for the other", Quote(a.Header), Quote(b.Header),
		strings.ReplaceAll(field.Name, "_", " "), Choice(strings.ReplaceAll(field.Name, " ", "_")), Choice(Ignore))
}

// checkMapping asks about mapped headers that the file lacks, because the column that the user meant might otherwise be misread.
func (s *Sheet) checkMapping(columns map[string]string) {
	has := map[string]bool{}
	for _, c := range s.Columns {
		has[Key(c.Header[:min(len(c.Header), maxHeader)])] = true
	}
	for _, header := range slices.Sorted(maps.Keys(columns)) {
		if !has[Key(header)] {
			s.Ask(s.Header.Number, noOption, noKey, "there is no column %s: the columns are %s", Quote(header), ListNames(QuoteAll(s.Header.Cells)))
		}
	}
}
