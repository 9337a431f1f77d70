package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// ReadAs says how a spreadsheet was interpreted. [Options] can change each part.
type ReadAs struct {
	Sheet   string   `json:"sheet,omitempty"`
	Sheets  []string `json:"sheets,omitempty"` // all sheets of a workbook
	Columns []Column `json:"columns,omitempty"`
	Choices []Choice `json:"choices,omitempty"` // only those that matter for this file
}

// A Column is a column of a spreadsheet.
type Column struct {
	Header  string   `json:"header"`
	Field   string   `json:"field"`             // as in Options.Columns; empty if the user must say
	Samples []string `json:"samples,omitempty"` // its first few different values
}

// A Choice is how cells with two possible meanings were read.
type Choice struct {
	Option  string `json:"option"` // "ranges", "split" or "headings": see Options
	Value   bool   `json:"value"`
	Example string `json:"example"` // one such cell
}

// choose returns the user's choice for an option, or else the guess, and records the result for ReadAs.
func (in *sheetReader) choose(option string, userChoice *bool, guess bool, example string) bool {
	if userChoice != nil {
		guess = *userChoice
	}
	in.choices = append(in.choices, Choice{option, guess, shortened(example)})
	return guess
}

func (in *sheetReader) readAs() ReadAs {
	t := in.table
	as := ReadAs{Sheet: t.Sheet, Sheets: t.Sheets, Choices: in.choices}
	if t.Header.Number == 0 {
		t = t.Likely(in.options.Columns)
	}
	for at, samples := range t.Samples() {
		for i := range samples {
			samples[i] = shortened(samples[i])
		}
		if len(samples) > 0 || t.Header.Cell(at) != "" {
			as.Columns = append(as.Columns, Column{shortened(t.Columns[at].Header), in.fieldOf(t, at), samples})
		}
	}
	return as
}

// fieldOf returns what a column was used for.
func (in *sheetReader) fieldOf(t *spreadsheet.Sheet, at int) string {
	switch field := t.Columns[at].Field; {
	case t != in.table && t.Header.Number < 0: // the file has no header: the columns are called "column A" and so on
		return spreadsheet.Ignore
	case t != in.table: // no header was recognized, so t is only a preview
	case slices.Contains(in.disputed, t.Columns[at].Header):
		return ""
	case slices.Contains(in.sectionAt, at) && at != in.floors.at:
		return columnNames[colSection]
	case at == in.at[colCategory]:
		return columnNames[colCategory]
	case field == colSection, field == colView && at != in.viewAt:
		return spreadsheet.Ignore
	}
	return strings.ReplaceAll(t.Use(at), " ", "_")
}

// shortened returns the part of a cell that is enough to recognize it.
func shortened(cell string) string { return fmt.Sprintf("%.200s", cell) }
