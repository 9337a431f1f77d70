package spreadsheet

import (
	"slices"
	"strings"
)

// This file shows the user how a spreadsheet was read: the field of each column, with a few sample values, so that they can correct
// the mapping.

const (
	maxSamples = 3
	sampleRows = 100 // how many rows are searched for samples, or for a likely header
)

// Samples returns the first few different values of each column, by which a person can tell what it is.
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

// Likely guesses the header of a sheet in which none was recognized, so that the user can see the columns and map them. It returns a copy
// of the sheet with that header. The guess is the first row that has about as many filled cells as the fullest row. mapping is
// Options.Columns.
func (s *Sheet) Likely(mapping map[string]string) *Sheet {
	t := *s.Table
	headerCells := 0
	seen := 0
	for row := range s.Rows() {
		filled := len(slices.DeleteFunc(slices.Clone(row.Cells), func(cell string) bool { return cell == "" }))

		// A later row replaces the header only if it has over 1.5 times as many cells with text. A header may lack a name or two, but a
		// title lacks most.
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

// Readings says how each column was read. Long texts are cut.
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

// Clip returns a copy of the first n bytes of a text, or fewer, so that it ends with a whole character.
func Clip(text string, n int) string {
	return strings.Clone(strings.TrimSpace(strings.ToValidUTF8(text[:min(len(text), n)], "")))
}
