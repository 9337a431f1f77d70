package spreadsheet

import (
	"fmt"
	"slices"
	"strings"
)

type suspect struct {
	at   int
	risk *Risk
}

func (s *Sheet) checkExtras() {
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
			applies := risk.Header == nil
			if !applies && !exempt {
				applies = risk.Header.MatchString(phrase)
			}
			if applies && !s.Has(risk.Unless...) {
				all = append(all, suspect{at, risk})
			}
		}
	}
	return all
}

func (s *Sheet) isExempt(column *Column, phrase string) bool {
	listedAsHarmless := column.Field == harmless || s.layout.harmless[Word(column.Header)]
	isSurveyQuestion := strings.Contains(column.Header, "?") && strings.Count(phrase, " ") >= 3

	// settle has already dealt with a second column of a field.
	repeatsField := column.Field >= 0 && !column.Weak
	return listedAsHarmless || isSurveyQuestion || repeatsField
}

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
