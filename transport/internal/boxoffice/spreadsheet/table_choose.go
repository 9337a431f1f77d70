package spreadsheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

type unreadSheet struct {
	name   string
	hidden bool
	read   func() (*grid, error)
}

func readWorkbook(data []byte, o tableOptions, b *budget) (*Table, error) {
	a, err := openArchive(data, b)
	if err != nil {
		return nil, fileError("workbook", "%v", err)
	}
	open := openWorkbook
	if WorkbookFormat(data) == "ods" {
		open = openDocument
	}
	sheets, err := open(a)
	if err != nil {
		return nil, fileError("workbook", "%v", err)
	}
	if len(sheets) == 0 {
		return nil, fileError("workbook", "has no sheet")
	}

	var names []string
	for i := range sheets {
		s := &sheets[i]
		if len(s.name) > maxName {
			s.name = strings.ToValidUTF8(s.name[:maxName], "") + "…"
		}
		names = append(names, s.name)
	}
	sheets, err = sheetsToTry(sheets, o.Sheet)
	if err != nil {
		return nil, err
	}
	t, err := choose(sheets, o)
	if err == nil {
		t.Sheets = names
	}
	return t, err
}

func sheetsToTry(sheets []unreadSheet, requested string) ([]unreadSheet, error) {
	var visible, hidden []unreadSheet
	for _, s := range sheets {
		switch {
		case requested != "" && strings.EqualFold(Clean(s.name), Clean(requested)):
			return []unreadSheet{s}, nil
		case s.hidden:
			hidden = append(hidden, s)
		default:
			visible = append(visible, s)
		}
	}
	ordered := append(visible, hidden...)
	if requested != "" {
		return nil, fileError("workbook", "has no sheet %q, only %s", requested, namesOf(ordered))
	}
	return ordered, nil
}

// choose returns the first sheet that has a header, or the best with tableOptions.Compare. If none has one, it returns the first sheet.
func choose(sheets []unreadSheet, o tableOptions) (*Table, error) {
	var first *Table
	var found []*Table
	named := map[*Table]int{}

	for ; len(sheets) > 0; sheets = sheets[1:] {
		isCompared := o.Compare && !sheets[0].hidden
		if len(found) > 0 && !isCompared {
			break
		}
		g, err := sheets[0].read()
		if err != nil {
			return nil, fileError("sheet "+sheets[0].name, "%v", err)
		}
		t := g.table(sheets[0].name)
		if t.findHeader(o.Header) == 0 {
			t.unpack(o.Header) // perhaps all columns are in the first cell, with separators
		}
		first = cmp.Or(first, t)
		if t.Header.Number > 0 {
			found = append(found, t)
			named[t] = o.Header(t.Header.Cells)
		}
	}
	if len(found) == 0 {
		return first, nil
	}

	slices.SortStableFunc(found, func(a, b *Table) int { return named[b] - named[a] })
	t := found[0]
	t.Others = found[1:]
	if len(sheets) > 0 {
		t.Warnings = append(t.Warnings, chart.Problem{Where: "sheet " + t.Sheet, Problem: "was read; the other sheets were not, so all lines must be in this one: " + namesOf(sheets)})
	}
	return t, nil
}

func namesOf(sheets []unreadSheet) string {
	names := make([]string, len(sheets))
	for i, s := range sheets {
		names[i] = fmt.Sprintf("%q", s.name)
	}
	return ListNames(names)
}

func ListNames(names []string) string {
	if more := len(names) - 10; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:10], ", "), more)
	}
	return strings.Join(names, ", ")
}
