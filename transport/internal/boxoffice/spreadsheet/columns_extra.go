package spreadsheet

import (
	"fmt"
	"slices"
	"strings"
)

// This file examines a sheet's extras: the columns with text that no field takes. Most only cause a warning. But the Layout lists
// Risks, each a pattern for headers of columns that could change what is imported, such as a status column. If such a column has a
// cell that matters, the user is asked, and the import stops until the column is mapped.

// checkExtras asks about the extra columns that are a risk, and warns of the others.
func (s *Sheet) checkExtras() {
	// Pair each extra column with the risks that its header suggests.
	type suspect struct {
		at   int
		risk *Risk
	}
	var suspects []suspect
	for at, column := range s.Columns {
		if !column.Extra || column.Mapped() {
			continue
		}
		phrase := Phrase(column.Header[:min(len(column.Header), maxHeader)])
		isSurvey := strings.Contains(column.Header, "?") && strings.Count(phrase, " ") >= 3 // a question that buyers were asked
		// The layout lists some headers as harmless. A second column for a known field has been dealt with when the field's columns
		// were chosen, unless its header is only a weak match.
		isKnown := column.Field == harmless || s.layout.harmless[Word(column.Header)] || column.Field >= 0 && !column.Weak
		for i := range s.layout.Risks {
			r := &s.layout.Risks[i]

			// A risk without a pattern applies to every extra column. A risk with a pattern spares known headers and survey questions.
			// Either kind is dropped if the sheet has one of the fields in Unless, which settle the matter.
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
		suspects = slices.DeleteFunc(suspects, func(candidate suspect) bool {
			column := &s.Columns[candidate.at]
			cell := row.Cell(candidate.at)
			if cell == "" || !candidate.risk.Matters(cell, column.First) {
				return false
			}

			// A risk with advice in Warn only causes a warning. Any other risk causes a question, which suggests the risk's Fields if it
			// has any. Could says what the column might do.
			if candidate.risk.Warn != "" {
				s.Warn(row.Number, "column %s has %s, and could %s. %s", Quote(column.Header), Quote(cell), candidate.risk.Could, candidate.risk.Warn)
				return true
			}
			found := fmt.Sprintf("column %s has %s, and could %s", Quote(column.Header), Quote(cell), candidate.risk.Could)
			if candidate.risk.Fields == "" {
				s.Ask(row.Number, "column", column.Header, "%s. Delete the lines that must not be imported, and choose %s for the column", found, Choice(keepAsIs))
			} else {
				s.Ask(row.Number, "column", column.Header, "%s. Choose %s: %s; or choose %s if it changes nothing", found, AnyField, candidate.risk.Fields, Choice(keepAsIs))
			}
			return true
		})
	}
	s.warnOfExtras()
}

// warnOfExtras adds one warning that lists the extra columns, except those that the user has mapped. A column without a header is listed
// only if the layout keeps extra columns as metadata.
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
