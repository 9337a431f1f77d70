package spreadsheet

import (
	"slices"
	"strings"
)

const (
	maxSamples = 3
	sampleRows = 100 // how many rows are searched for samples, or for a likely header
)

func (s *Sheet) Samples() [][]string {
	samples := make([][]string, len(s.Columns))
	seen := 0
	for at, c := range s.Columns {
		if c.First != "" {
			samples[at] = []string{c.First}
		}
	}
	for row := range s.Below() {
		seen++
		if seen > sampleRows {
			break
		}
		if isRule(row) {
			continue
		}
		for at, have := range samples {
			if cell := row.Cell(at); cell != "" && len(have) < maxSamples && !slices.Contains(have, cell) {
				samples[at] = append(have, strings.Clone(cell))
			}
		}
	}
	return samples
}

// Likely guesses the header of a sheet in which none was recognized, so that the user can map the columns. It returns a copy of
// the sheet. mapping is Options.Columns.
func (s *Sheet) Likely(mapping map[string]string) *Sheet {
	t := *s.Table
	headerCells := 0
	seen := 0
	for row := range s.Rows() {
		filled := len(slices.DeleteFunc(slices.Clone(row.Cells), func(cell string) bool { return cell == "" }))

		// A later row must have over 1.5 times as many filled cells: a header may lack a name or two, but a title lacks most.
		if 2*filled > 3*headerCells {
			t.Header = Row{Number: row.Number, Cells: slices.Clone(row.Cells)}
			headerCells = filled
		}
		seen++
		if seen == sampleRows {
			break
		}
	}
	return newSheet(&t, s.layout, Keyed(mapping))
}

// A Reading says how a column was read.
type Reading struct {
	Header  string   `json:"header"`
	Field   string   `json:"field"`
	Example string   `json:"example,omitempty"` // its first value
	Samples []string `json:"samples,omitempty"`
}

func (s *Sheet) Readings() []Reading {
	const headerBytes, cellBytes = 512, 64
	all := make([]Reading, len(s.Columns))
	for at, samples := range s.Samples() {
		for i, cell := range samples {
			samples[i] = Clip(cell, cellBytes)
		}
		all[at] = Reading{Clip(s.Columns[at].Header, headerBytes), s.Use(at), Clip(s.Columns[at].First, cellBytes), samples}
	}
	return all
}

// Clip returns a copy of at most n bytes of a text, ending with a whole character.
func Clip(text string, n int) string {
	return strings.Clone(strings.TrimSpace(strings.ToValidUTF8(text[:min(len(text), n)], "")))
}
