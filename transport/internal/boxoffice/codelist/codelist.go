// Package codelist reads and writes lists in which each line has a code: [Invitations] to a waiting room, and [Vouchers]. A list
// is a spreadsheet or JSON. Start at [Kind.Read].
package codelist

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/problem"
)

// colCode is the field of codes. It must be the first of a Kind's layout.
const colCode = 0

// hasCode is the Layout.IsHeader of all lists: a row can be the header if it names a code column.
func hasCode(has []bool, _ int) bool { return has[colCode] }

// commonRisks match unrecognized columns that may restrict a code. Usher has no field for such columns, so it asks the user.
// Header matches a column's header, Matters says whether a cell is a reason to ask, and Could completes the question.
var commonRisks = []spreadsheet.Risk{
	{
		Header: regexp.MustCompile(`status|statut|cancel|revok|void|disabled|delet|expir|redeemed|\b(used|valid|active|enabled|until|from|starts?|ends?)\b|gultig|aktiv|eingelost|benutzt|verwendet|ablauf|gesperrt`),
		Matters: func(cell, _ string) bool {
			// IsBlank treats the word "no" like an empty cell. But below a header such as "Valid", "no" restricts the code, so it is a
			// reason to ask.
			saysNo := spreadsheet.No[spreadsheet.Word(cell)] && cell != "0"
			return saysNo || !spreadsheet.IsBlank(cell)
		},
		Could: "say whether or when a code is valid",
	},
	{
		Header:  regexp.MustCompile(`^(event|show|performance|date)\b|^(veranstaltung|vorstellung|termin)`),
		Matters: spreadsheet.Varies, Could: "say which event a code is for",
	},
}

// A Kind is one kind of list, with items of type T.
type Kind[T any] struct {
	Layout  *spreadsheet.Layout            // which headers name which fields
	Max     int                            // the most items in a list
	TooMany error                          // for a list with more than Max items
	JSON    func(text []byte) ([]T, error) // reads a list that is JSON
	// Lines returns the function that reads the lines of a sheet. finish, unless it is nil, is called after the last line, and
	// returns what was guessed about the sheet's amounts and dates.
	Lines func(*spreadsheet.Sheet) (read Line[T], finish func() spreadsheet.Guessed)
}

// A Line function reads one line.
type Line[T any] func(code string, row spreadsheet.Row) (T, error)

// Reading says how a spreadsheet was read. It is zero for JSON.
type Reading struct {
	Columns []spreadsheet.Reading `json:"columns,omitempty"`
	Guessed spreadsheet.Guessed   `json:"guessed,omitzero"`
	Sheet   string                `json:"-"`
	Sheets  []string              `json:"-"`
}

func readingOf(s *spreadsheet.Sheet) Reading {
	return Reading{Columns: s.Readings(), Sheet: s.Sheet, Sheets: s.Sheets}
}

// List is a list that was read.
type List[T any] struct {
	Reading
	Items    []T
	Warnings []chart.Problem
	location func(i int) string // returns the line of item i, for messages; nil for JSON
}

// Read reads a list, and detects from its content whether it is JSON or a spreadsheet. charset may be empty. Read stops when
// ctx ends.
func (k Kind[T]) Read(ctx context.Context, file []byte, charset string, o spreadsheet.Options) (l List[T], _ error) {
	data, err := spreadsheet.Decode(file, charset)
	if err != nil {
		return l, err
	}
	text := bytes.TrimLeft(data, " \t\r\n")
	if !bytes.HasPrefix(text, []byte("{")) && !bytes.HasPrefix(text, []byte("[")) {
		return k.readSheet(ctx, data, o)
	}
	if o.Sheet != "" || len(o.Columns) > 0 {
		return l, problem.BadField("body", "is JSON, but column and sheet in the query are only for spreadsheets")
	}
	l.Items, err = k.JSON(text)
	return l, err
}

// Sheet.Ask records a question for the user. Its second argument names the import option that answers the question, such as "column", and
// its third says what the option applies to, such as a column's header. These constants stand for neither.
const noOption, noKey = "", ""

// readSheet reads a list from a spreadsheet. Whatever is unclear or invalid becomes a question for the user, and the error lists
// them all.
func (k Kind[T]) readSheet(ctx context.Context, data []byte, o spreadsheet.Options) (l List[T], _ error) {
	// Find the header. Without a code column, show the user the likely columns, so that they can choose one.
	sheet, err := spreadsheet.Open(ctx, data, k.Layout, o)
	if err != nil {
		return l, spreadsheet.Explain(err)
	}
	if !sheet.Has(colCode) {
		sheet.Ask(max(1, sheet.Header.Number), "column", noKey, `the list has no column "code". A line above the codes must name the columns. If that column has another name, choose %s for it`,
			spreadsheet.Choice("code"))
		l.Reading = readingOf(sheet.Likely(o.Columns))
		return l, sheet.Err()
	}
	for _, other := range sheet.Others { // other sheets of the workbook that also have a code column
		sheet.AskWhichSheet(other)
	}

	// Read an item from each line, and remember its line number for messages.
	read, finish := k.Lines(sheet)
	var lines []int
	for row := range sheet.Lines() {
		if len(lines) == k.Max {
			return List[T]{}, k.TooMany
		}
		item, err := readLine(sheet, row, read)
		if err != nil {
			sheet.Refuse(row.Number, err)
		}
		l.Items, lines = append(l.Items, item), append(lines, row.Number)
	}
	if len(lines) == 0 {
		sheet.Ask(sheet.Header.Number, noOption, noKey, "the list has no codes")
	}
	if err := ctx.Err(); err != nil {
		return List[T]{}, err
	}

	// Report how the sheet was read, and free its rows.
	l.Reading = readingOf(sheet)
	if finish != nil {
		l.Guessed = finish()
	}
	sheet.Finish() // adds the warnings about skipped rows, such as totals
	sheet.Discard()
	l.Warnings = sheet.Warnings
	l.location = func(i int) string { return sheet.Location(lines[i]) }
	return l, sheet.Err()
}

func readLine[T any](s *spreadsheet.Sheet, row spreadsheet.Row, read Line[T]) (item T, _ error) {
	switch code := s.Text(row, colCode); {
	case row.Flaw != "": // the row could not be parsed
		return item, errors.New(row.Flaw)
	case code == "":
		return item, errors.New("the code is missing")
	case spreadsheet.IsShortened(code):
		return item, fmt.Errorf("a spreadsheet has truncated the code to %s: format the column as text, and save it again", code)
	default:
		return read(code, row)
	}
}

// parseCount reads a number from 1 to limit. It returns 0 for an empty cell.
func parseCount(name, cell string, limit int) (int, error) {
	n, ok := spreadsheet.Count(cell, limit)
	if !ok && cell != "" {
		return 0, fmt.Errorf("%s is %s, and must be a whole number from 1 to %d without separators, or empty for no limit", name, spreadsheet.Quote(cell), limit)
	}
	return n, nil
}

// Explain rewrites the engine's error about one item, whose field is named like items[3].code, so that it names the item's line in
// the spreadsheet. It returns any other error unchanged.
func (l *List[T]) Explain(err error) error {
	invalid, ok := errors.AsType[*engine.InvalidError](err)
	if !ok || l.location == nil {
		return err
	}
	i := 0
	_, rest, _ := strings.Cut(invalid.Field, "[")
	if n, _ := fmt.Sscanf(rest, "%d]", &i); n == 0 || i >= len(l.Items) {
		return err
	}
	_, field, _ := strings.Cut(rest, ".")
	return problem.BadField("body", fmt.Sprintf("%s: %s: %s", l.location(i), field, invalid.Problem))
}
