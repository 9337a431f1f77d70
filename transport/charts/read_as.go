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

// choose returns the user's choice for an option, or else the guess, and records the result for ReadAs.
func (in *sheetReader) choose(option string, userChoice *bool, guess bool, example string) bool {
	if userChoice != nil {
		guess = *userChoice
	}
	in.choices = append(in.choices, Choice{option, guess, shortened(example)})
	return guess
}

// readAs describes how the sheet was read. If no header was recognized, it previews the sheet with the line that looks most like one,
// so that the user can say what the columns are.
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

// fieldOf returns the field, such as "section", that the column with index at was read as. That can differ from the field that its header
// suggests, because the sheetReader has chosen among the columns. fieldOf returns "" for a disputed column, which is one that the import
// has asked the user about.
func (in *sheetReader) fieldOf(at int) string {
	t := in.table
	switch field := t.Columns[at].Field; {
	case slices.Contains(in.disputed, t.Columns[at].Header):
		return ""
	// Several columns can name the section together. The column from which the floors are read does not count here.
	case slices.Contains(in.sectionAt, at) && at != in.floors.at:
		return columnNames[colSection]
	case at == in.at[colCategory]:
		return columnNames[colCategory]
	case field == colSection: // the header suggests the section, but the section is read from other columns
		return spreadsheet.Ignore
	case field == colView && at != in.viewAt: // the header suggests the view, but the views are read from another column
		return spreadsheet.Ignore
	}
	return fieldName(t, at)
}

// previewFieldOf returns what a column would be used for, in a sheet whose header is only a guess.
func previewFieldOf(t *spreadsheet.Sheet, at int) string {
	// A header that was made up ("column A" and so on) is on no line of the file, and has the line number −1.
	if headerIsMadeUp := t.Header.Number < 0; headerIsMadeUp {
		return spreadsheet.Ignore
	}
	return fieldName(t, at)
}

// fieldName returns the field that package spreadsheet has given a column (Sheet.Use), as Options.Columns spells it.
func fieldName(t *spreadsheet.Sheet, at int) string { return strings.ReplaceAll(t.Use(at), " ", "_") }

// shortened returns the first 200 characters of a cell, which are enough to recognize it.
func shortened(cell string) string { return fmt.Sprintf("%.200s", cell) }
