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

// colCode must be the first field of a Kind's layout.
const colCode = 0

func hasCode(has []bool, _ int) bool { return has[colCode] }

// commonRisks match columns that may restrict a code, and for which Usher has no field.
var commonRisks = []spreadsheet.Risk{
	{
		Header: regexp.MustCompile(`status|statut|cancel|revok|void|disabled|delet|expir|redeemed|\b(used|valid|active|enabled|until|from|starts?|ends?)\b|gultig|aktiv|eingelost|benutzt|verwendet|ablauf|gesperrt`),
		Matters: func(cell, _ string) bool {
			// IsBlank treats "no" like an empty cell, but below a header such as "Valid" that word restricts the code.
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
	Layout  *spreadsheet.Layout
	Max     int
	TooMany error
	JSON    func(text []byte) ([]T, error)
	// Lines returns the reader of a sheet's lines. finish, which may be nil, is called after the last line.
	Lines func(*spreadsheet.Sheet) (read Line[T], finish func() spreadsheet.Guessed)
}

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

type List[T any] struct {
	Reading
	Items    []T
	Warnings []chart.Problem
	location func(i int) string // the line of item i, for messages; nil for JSON
}

// Read reads a list, and detects whether it is JSON or a spreadsheet. charset may be empty.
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

// noOption and noKey are the arguments of Sheet.Ask for a question that no import option answers.
const noOption, noKey = "", ""

// readSheet returns all its questions for the user in one error.
func (k Kind[T]) readSheet(ctx context.Context, data []byte, o spreadsheet.Options) (l List[T], _ error) {
	// Without a code column, show the user the likely columns to choose from.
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
	for _, other := range sheet.Others {
		sheet.AskWhichSheet(other)
	}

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

	l.Reading = readingOf(sheet)
	if finish != nil {
		l.Guessed = finish()
	}
	sheet.Finish()
	sheet.Discard()
	l.Warnings = sheet.Warnings
	l.location = func(i int) string { return sheet.Location(lines[i]) }
	return l, sheet.Err()
}

func readLine[T any](s *spreadsheet.Sheet, row spreadsheet.Row, read Line[T]) (item T, _ error) {
	switch code := s.Text(row, colCode); {
	case row.Flaw != "":
		return item, errors.New(row.Flaw)
	case code == "":
		return item, errors.New("the code is missing")
	case spreadsheet.IsShortened(code):
		return item, fmt.Errorf("a spreadsheet has truncated the code to %s: format the column as text, and save it again", code)
	default:
		return read(code, row)
	}
}

// parseCount returns 0 for an empty cell.
func parseCount(name, cell string, limit int) (int, error) {
	n, ok := spreadsheet.Count(cell, limit)
	if !ok && cell != "" {
		return 0, fmt.Errorf("%s is %s, and must be a whole number from 1 to %d without separators, or empty for no limit", name, spreadsheet.Quote(cell), limit)
	}
	return n, nil
}

// Explain rewrites the engine's error about a field such as items[3].code to name the item's line in the spreadsheet. Other
// errors are returned unchanged.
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
	return &engine.InvalidError{Field: "body", Problem: fmt.Sprintf("%s: %s: %s", l.location(i), field, invalid.Problem), Subcode: invalid.Subcode}
}
