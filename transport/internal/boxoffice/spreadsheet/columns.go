package spreadsheet

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file decides which column of a sheet holds which field, such as the seat or the price. The Layout has already given each
// header a Meaning, with a rank that is lower if the header is more certain, and negative if the user or a preset has mapped it. Two
// cases need more work. Several columns may claim one field, which settle resolves by the field's Twice rule. And a column that no
// field takes, an extra, may be a Risk: it looks as if it changes what is imported. Whatever cannot be decided becomes a question
// for the user (Sheet.Ask), which stops the import.

// newSheet gives a table's columns their meanings. mapped is the user's mapping from headers to fields.
func newSheet(t *Table, l *Layout, mapped map[string]string) *Sheet {
	s := &Sheet{Table: t, layout: l, columnsOf: make([][]int, len(l.Fields)), asked: map[[2]string]bool{}}
	if t.Header.Number == 0 {
		return s
	}

	// Name the columns. A column without a header is named by its letters.
	firsts, hasLines := s.firstCells()
	headers := make([]string, len(firsts))
	for i := range headers {
		headers[i] = t.Header.Cell(i)
		if headers[i] == "" {
			headers[i] = "column " + ColumnLetters(i)
		}
	}

	// Look up each header. A recognized header does not count if the column's first cell does not fit the field.
	for i, m := range l.meanings(headers, mapped) {
		if m.Field >= 0 && m.rank >= 0 && firsts[i] != "" {
			if fits := l.Fields[m.Field].Fits; fits != nil && !fits(firsts[i]) {
				m = Meaning{Field: unknownField}
			}
		}
		s.Columns = append(s.Columns, Column{Meaning: m, Header: headers[i], First: firsts[i], Extra: firsts[i] != "" && m.Field != ignored})
	}

	// Choose the columns of each field.
	for f := range l.Fields {
		s.assign(f, hasLines)
	}
	return s
}

// A Column is one column of a sheet.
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

// firstCells returns the first text of each column. In a workbook, that includes columns to the right of the header.
func (s *Sheet) firstCells() (firsts []string, hasLines bool) {
	firsts = make([]string, len(s.Header.Cells))
	left := len(firsts)
	for row := range s.Below() {
		if isRule(row) {
			continue
		}
		if s.Sheet != "" && len(row.Cells) > len(firsts) {
			firsts = append(firsts, make([]string, len(row.Cells)-len(firsts))...)
		}
		for i, cell := range row.Cells[:min(len(row.Cells), len(firsts))] {
			if cell != "" && firsts[i] == "" {
				firsts[i] = strings.Clone(cell)
				hasLines = true
				left--
			}
		}
		if left == 0 && s.Sheet == "" {
			break
		}
	}
	return firsts, hasLines
}

// assign chooses the columns from which field f is read. Columns with a certain header come first, then those with a weak header. A
// column without text is a last resort, unless the whole sheet has no lines or the user has mapped it.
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
		s.Columns[at].Extra = s.Columns[at].Extra && i > 0 && field.Twice == Prefer
	}
}

// settle chooses which of several columns with the same field are read, by the field's Twice rule.
func (s *Sheet) settle(field *Field, columns []int) []int {
	if field.Twice == Join || len(columns) == 1 {
		return columns
	}

	// Put the most certain column first. A mapped column displaces those of a worse rank.
	line := s.Header.Number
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

	// The remaining rule, Refuse, allows only one column: the one whose header is the field's own name, or else the leftmost. Each
	// other column causes a question or a warning.
	if own := slices.IndexFunc(columns, func(at int) bool { return s.Columns[at].Header == field.Name }); own >= 0 {
		columns[0], columns[own] = columns[own], columns[0]
	} else {
		slices.Sort(columns)
	}
	best = &s.Columns[columns[0]]
	for _, at := range columns[1:] {
		c := &s.Columns[at]
		c.Extra = false
		switch {
		case Word(c.Header) == Word(best.Header) && c.Unit() == best.Unit():
			s.Ask(line, "", "", "column %s appears twice", Quote(c.Header))
		case best.Header == field.Name && Word(c.Header) != Word(best.Header):
			s.Warn(line, "column %s was ignored: it duplicates %s", Quote(c.Header), Quote(best.Header))
		default:
			s.askWhichColumn(line, field, best, c)
		}
	}
	return columns[:1]
}

// settleSum chooses the columns of a field whose columns are added up. All count if all are mapped. Otherwise only the first does,
// and the user is asked unless the others merely repeat it. "Tickets (adult)" and "Tickets (child)" count different things, even if
// their cells agree.
func (s *Sheet) settleSum(field *Field, columns []int) []int {
	if !slices.ContainsFunc(columns, func(at int) bool { return !s.Columns[at].Mapped() }) {
		return columns
	}
	best := &s.Columns[columns[0]]
	for _, at := range columns[1:] {
		if c := &s.Columns[at]; !c.Mapped() && (best.Mapped() || c.Unit() != best.Unit()) {
			s.askWhichColumn(s.Header.Number, field, best, c)
		}
	}
	s.checkAgreement(field, columns)
	return columns[:1]
}

// checkAgreement asks the user about each of the columns that differs from the first in some row.
func (s *Sheet) checkAgreement(field *Field, columns []int) {
	others := slices.Clone(columns[1:])
	for row := range s.Below() {
		others = slices.DeleteFunc(others, func(at int) bool {
			differs := row.Cell(at) != "" && row.Cell(at) != row.Cell(columns[0]) && row.Cell(at) != s.Header.Cell(at)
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

// checkMapping asks about mapped headers that the file does not have. The column that was meant may be misread.
func (s *Sheet) checkMapping(columns map[string]string) {
	has := map[string]bool{}
	for _, c := range s.Columns {
		has[Key(c.Header[:min(len(c.Header), maxHeader)])] = true
	}
	for _, header := range slices.Sorted(maps.Keys(columns)) {
		if !has[Key(header)] {
			s.Ask(s.Header.Number, "", "", "there is no column %s: the columns are %s", Quote(header), ListNames(QuoteAll(s.Header.Cells)))
		}
	}
}

// checkExtras asks about the extra columns that are a risk, and warns of the others.
func (s *Sheet) checkExtras() {
	// Pair each extra column with the risks that its header suggests.
	type suspect struct {
		at   int
		risk *Risk
	}
	var suspects []suspect
	for at, c := range s.Columns {
		if !c.Extra || c.Mapped() {
			continue
		}
		phrase := Phrase(c.Header[:min(len(c.Header), maxHeader)])
		isSurvey := strings.Contains(c.Header, "?") && strings.Count(phrase, " ") >= 3 // a question that buyers were asked
		// settle has already dealt with a second column for a field, unless its header is weak.
		isKnown := c.Field == harmless || s.layout.harmless[Word(c.Header)] || c.Field >= 0 && !c.Weak
		for i := range s.layout.Risks {
			r := &s.layout.Risks[i]
			headerMatches := r.Header == nil || !isKnown && !isSurvey && r.Header.MatchString(phrase)
			if headerMatches && !s.Has(r.Unless...) {
				suspects = append(suspects, suspect{at, r})
			}
		}
	}

	// Scan the rows for a cell that confirms a risk. Each suspect is reported once, and then removed from the list.
	keepAsIs := Ignore
	if s.layout.Metadata {
		keepAsIs = Metadata
	}
	for row := range s.Below() {
		if len(suspects) == 0 {
			break
		}
		if s.isTotal(row) || s.isHeader(row) || isRule(row) {
			continue
		}
		suspects = slices.DeleteFunc(suspects, func(x suspect) bool {
			c := &s.Columns[x.at]
			cell := row.Cell(x.at)
			if cell == "" || !x.risk.Matters(cell, c.First) {
				return false
			}
			if x.risk.Warn != "" {
				s.Warn(row.Number, "column %s has %s, and could %s. %s", Quote(c.Header), Quote(cell), x.risk.Could, x.risk.Warn)
				return true
			}
			found := fmt.Sprintf("column %s has %s, and could %s", Quote(c.Header), Quote(cell), x.risk.Could)
			if x.risk.Fields == "" {
				s.Ask(row.Number, "column", c.Header, "%s. Delete the lines that must not be imported, and choose %s for the column", found, Choice(keepAsIs))
			} else {
				s.Ask(row.Number, "column", c.Header, "%s. Choose %s: %s; or choose %s if it changes nothing", found, AnyField, x.risk.Fields, Choice(keepAsIs))
			}
			return true
		})
	}
	s.warnOfExtras()
}

func (s *Sheet) warnOfExtras() {
	var extras []string
	for at, c := range s.Columns {
		if c.Extra && c.rank != byUser && (s.Header.Cell(at) != "" || s.layout.Metadata) {
			extras = append(extras, Quote(c.Header))
		}
	}
	switch {
	case len(extras) == 0:
	case s.layout.Metadata:
		s.Warn(s.Header.Number, "these columns are kept as metadata: %s", ListNames(extras))
	default:
		s.Warn(s.Header.Number, "unrecognized columns were ignored: %s", ListNames(extras))
	}
}
