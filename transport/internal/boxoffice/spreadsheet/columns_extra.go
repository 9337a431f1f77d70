package spreadsheet

import (
	"fmt"
	"slices"
	"strings"
)

// This file examines a sheet's extras: the columns with text that no field takes. Most only cause a warning. But the Layout lists
// Risks, each a pattern for headers of columns that could change what is imported, such as a status column. If such a column has a
// cell that matters, the user is asked, and the import stops until the column is mapped.

// A suspect is an extra column whose header suggests a risk.
type suspect struct {
	at   int // the column's index
	risk *Risk
}

// checkExtras asks about the extra columns that are a risk, and warns of the others.
func (s *Sheet) checkExtras() {
	// Scan the rows for a cell that confirms a risk. Each suspect is reported once, and then removed from the list.
	suspects := s.suspects()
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
			confirmed := cell != "" && candidate.risk.Matters(cell, column.First)
			if confirmed {
				s.reportRisk(candidate.risk, row.Number, column.Header, cell)
			}
			return confirmed
		})
	}
	s.warnOfExtras()
}

// suspects pairs each extra column that is not mapped with the risks that its header suggests.
func (s *Sheet) suspects() (all []suspect) {
	for at := range s.Columns {
		column := &s.Columns[at]
		if !column.Extra || column.Mapped() {
			continue
		}
		phrase := Phrase(column.Header[:min(len(column.Header), maxHeader)])
		exempt := s.isExempt(column, phrase)
		for i := range s.layout.Risks {
			risk := &s.layout.Risks[i]
			applies := risk.Header == nil // a risk without a pattern applies to every extra column, even an exempt one
			if !applies && !exempt {
				applies = risk.Header.MatchString(phrase)
			}
			if applies && !s.Has(risk.Unless...) { // any of the fields in Unless settles the matter
				all = append(all, suspect{at, risk})
			}
		}
	}
	return all
}

// isExempt reports whether a column is not matched against the patterns of risks. phrase is the words of its header.
func (s *Sheet) isExempt(column *Column, phrase string) bool {
	listedAsHarmless := column.Field == harmless || s.layout.harmless[Word(column.Header)]
	isSurveyQuestion := strings.Contains(column.Header, "?") && strings.Count(phrase, " ") >= 3

	// A second column that certainly names a field has been dealt with when that field's columns were chosen.
	repeatsField := column.Field >= 0 && !column.Weak
	return listedAsHarmless || isSurveyQuestion || repeatsField
}

// reportRisk asks about a cell that confirms a risk, and suggests the fields to which the column could be mapped, if there are any.
func (s *Sheet) reportRisk(risk *Risk, row int, header, cell string) {
	keepAsIs := Ignore
	if s.layout.Metadata {
		keepAsIs = Metadata
	}
	found := fmt.Sprintf("column %s has %s, and could %s", Quote(header), Quote(cell), risk.Could)
	if risk.Fields == "" {
		s.Ask(row, "column", header, "%s. Delete the lines that must not be imported, and choose %s for the column", found, Choice(keepAsIs))
		return
	}
	s.Ask(row, "column", header, "%s. Choose %s: %s; or choose %s if it changes nothing", found, AnyField, risk.Fields, Choice(keepAsIs))
}

// warnOfExtras adds one warning that lists the extra columns, except those that the user has mapped. A column without a header is listed
// only if the layout keeps extra columns as metadata.
func (s *Sheet) warnOfExtras() {
	var extras []string
	for at, c := range s.Columns {
		worthListing := s.Header.Cell(at) != "" || s.layout.Metadata
		if c.Extra && c.rank != byUser && worthListing {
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
