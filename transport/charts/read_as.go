package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// ReadAs says how a spreadsheet was interpreted. [Options] can override the sheet, each column and each choice.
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

// choose returns the user's choice or else the guess, and records it for ReadAs.
func (in *sheetReader) choose(option string, userChoice *bool, guess bool, example string) bool {
	if userChoice != nil {
		guess = *userChoice
	}
	in.choices = append(in.choices, Choice{option, guess, shortened(example)})
	return guess
}

// readAs describes how the sheet was read. If no header was recognized, it uses the likeliest one, so that the user can say what
// the columns are.
func (in *sheetReader) readAs() ReadAs {
	t := in.table
	as := ReadAs{Sheet: t.Sheet, Sheets: t.Sheets, Choices: in.choices}
	fieldOf := in.fieldOf
	if headerFound := t.Header.Number != 0; !headerFound {
		t = t.Likely(in.options.Columns)
		fieldOf = func(at int) string { return previewFieldOf(t, at) }
	}

	for at, samples := range t.Samples() {
		for i := range samples {
			samples[i] = shortened(samples[i])
		}
		if len(samples) > 0 || t.Header.Cell(at) != "" {
			as.Columns = append(as.Columns, Column{shortened(t.Columns[at].Header), fieldOf(at), samples})
		}
	}
	return as
}

// fieldOf returns the field that a column was read as, which can differ from what its header suggests. It returns "" for a
// disputed column.
func (in *sheetReader) fieldOf(at int) string {
	t := in.table
	switch field := t.Columns[at].Field; {
	case slices.Contains(in.disputed, t.Columns[at].Header):
		return ""
	case slices.Contains(in.sectionAt, at) && at != in.floors.at:
		return columnNames[colSection]
	case at == in.at[colCategory]:
		return columnNames[colCategory]
	case field == colSection:
		return spreadsheet.Ignore
	case field == colView && at != in.viewAt:
		return spreadsheet.Ignore
	}
	return fieldName(t, at)
}

func previewFieldOf(t *spreadsheet.Sheet, at int) string {
	if headerIsMadeUp := t.Header.Number < 0; headerIsMadeUp {
		return spreadsheet.Ignore
	}
	return fieldName(t, at)
}

func fieldName(t *spreadsheet.Sheet, at int) string { return strings.ReplaceAll(t.Use(at), " ", "_") }

func shortened(cell string) string { return fmt.Sprintf("%.200s", cell) }
