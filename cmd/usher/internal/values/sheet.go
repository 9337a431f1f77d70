package values

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/usherhq/usher/transport/bookinglist"
)

// SheetFlags are the flags of every command that reads a spreadsheet.
type SheetFlags struct {
	Column []string `env:"-" sep:"none" placeholder:"HEADER=FIELD" help:"Say what a column of the spreadsheet is, or HEADER=ignore. Repeat it for each column."`
	Sheet  string   `env:"-" placeholder:"NAME" help:"The sheet of a workbook. Default: the one with such a list."`
}

// On returns a path, which may have a query, with the flags as parameters.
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
