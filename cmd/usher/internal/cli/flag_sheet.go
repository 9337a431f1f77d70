package cli

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"

	"github.com/usherhq/usher/transport/bookinglist"
	"github.com/usherhq/usher/transport/unclear"
)

type SheetFlags struct {
	Column []string `env:"-" sep:"none" placeholder:"HEADER=FIELD" help:"Say what a column of the spreadsheet is, or HEADER=ignore. Repeat it for each column."`
	Sheet  string   `env:"-" placeholder:"NAME" help:"The sheet of a workbook. Default: the one with such a list."`
	CharsetFlag
}

// On adds the flags to the query of path, which may already have one.
func (f SheetFlags) On(path string) string {
	query := url.Values{"column": f.Column}
	if f.Sheet != "" {
		query.Set("sheet", f.Sheet)
	}
	switch text := query.Encode(); {
	case text == "":
		return path
	case strings.Contains(path, "?"):
		return path + "&" + text
	default:
		return path + "?" + text
	}
}

// Mapping parses the values of a flag that have the form KEY=VALUE. A key may have equals signs.
func Mapping(flag string, list []string) (map[string]string, error) {
	mapping, err := bookinglist.ParseMapping(list)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flag, err)
	}
	return mapping, nil
}

type AmountFlags struct {
	Currency string `placeholder:"EUR" help:"The currency of amounts without one, and of shared signs such as kr. Default: the event's."`
	Decimal  string `env:"-" enum:",point,comma" default:"" placeholder:"point|comma" help:"The decimal mark of the file's amounts. Default: inferred from them and their currency."`
}

var placeholders = map[string]string{
	"currency": "CODE", "decimal": "point|comma", "dates": "day|month", "timezone": "ZONE", "event": "ID", "area": "ID", "sheet": "NAME",
	"charset": "NAME",
}

// sheetHint returns a sentence that names the flags which settle an importer's question, or "" if none does.
func sheetHint(q unclear.Question) string {
	if value := placeholders[q.Option]; value != "" {
		return fmt.Sprintf(". Use --%s %s", q.Option, value)
	}
	if q.Choices == "" {
		return ""
	}
	var flags []string
	for choice := range strings.SplitSeq(q.Choices, "|") {
		key := strings.ReplaceAll(cmp.Or(q.Key, "HEADER"), "'", `'\''`)
		flags = append(flags, fmt.Sprintf("--%s '%s=%s'", q.Option, key, choice))
	}
	return ". Use " + OnScreen(strings.Join(flags, " or "))
}

type Reading struct {
	Columns []bookinglist.Column
	Guessed unclear.Guessed // the currency and the notations
}

func (r Reading) Print(t *Term) {
	var read []string
	for _, c := range r.Columns {
		if c.Field != "metadata" && c.Field != "ignore" {
			read = append(read, c.Header+"="+c.Field)
		}
	}
	for _, guess := range []struct{ about, value, flag string }{
		{"columns", strings.Join(read, ", "), "column"}, {"currency", r.Guessed.Currency, "currency"},
		{"decimal mark", r.Guessed.Decimal, "decimal"}, {"first in dates", r.Guessed.Dates, "dates"},
	} {
		if guess.value != "" {
			t.Notef("%s: %s (change with --%s)", guess.about, guess.value, guess.flag)
		}
	}
}
