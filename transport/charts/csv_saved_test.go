package charts

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/usherhq/usher/engine/chart"
)

// hall is a clean table with ids, positions and marks. It has letters that each encoding writes differently.
var hall = [][]string{
	{"seat_id", "section", "row", "number", "category", "x", "y", "accessible"},
	{"P-A-1", "Großer Saal", "A", "1", "Café", "1.5", "0.25", "x"},
	{"P-A-2", "Großer Saal", "A", "2", "Café", "11.5", "0.25", ""},
	{"P-B-1", "Großer Saal", "B", "1", "Stalls, left", "1.5", "10", ""},
	{"R-1-1", "Ränge", "1", "1", "Café", "-3", "99.75", ""},
}

// encodings has the ways to save text, with the charset that the sender must name.
var encodings = map[string]struct {
	encoding.Encoding
	charset string
}{
	"UTF-8":                {encoding.Nop, ""},
	"UTF-8 with BOM":       {unicode.UTF8BOM, ""},
	"UTF-16LE with BOM":    {unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), ""},
	"UTF-16BE with BOM":    {unicode.UTF16(unicode.BigEndian, unicode.UseBOM), ""},
	"UTF-16LE without BOM": {unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "utf-16le"},
	"UTF-16BE without BOM": {unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), "utf-16be"},
	"Windows-1252":         {charmap.Windows1252, "windows-1252"},
	"Mac OS Roman":         {charmap.Macintosh, "macintosh"},
}

// layouts has the changes that people make to a table before they save it.
var layouts = map[string]func([][]string) [][]string{
	"clean":       func(t [][]string) [][]string { return t },
	"upper case":  headed(strings.ToUpper),
	"title case":  headed(func(name string) string { return strings.ToUpper(name[:1]) + name[1:] }),
	"with spaces": headed(func(name string) string { return " " + strings.ReplaceAll(name, "_", " ") + " " }),
	"title": func(t [][]string) [][]string {
		return slices.Concat([][]string{{"Stadthalle, Saison 2026/27"}, {}, {"Sitzplan", "", "Stand: 1.2.2026"}}, t)
	},
	"blank rows": func(t [][]string) [][]string {
		blank := make([]string, len(t[0]))
		return slices.Concat([][]string{blank}, t[:2], [][]string{blank, blank}, t[2:], [][]string{blank})
	},
	"blank columns": func(t [][]string) [][]string { return columnsOf(t, -1, 0, 1, 2, -1, 3, 4, 5, 6, 7, -1) },
	"other order":   func(t [][]string) [][]string { return columnsOf(t, 7, 4, 3, 6, 5, 2, 1, 0) },
	"total below": func(t [][]string) [][]string {
		return slices.Concat(t, [][]string{make([]string, len(t[0])), {"Summe", "", "", "4", "", "", "", ""}})
	},
	"remarks": func(t [][]string) [][]string { return addColumn(t, "Bemerkung", "Säule; 2 m \"frei\"") },
	"spaces in cells": func(t [][]string) [][]string {
		return each(t, func(cell string) string {
			return strings.Replace(" "+cell+"\u00a0 ", " Saal", " \u202f Saal", 1)
		})
	},
}

// TestTablesAsTheyAreSaved writes a clean table in every way in which spreadsheets and people save it. All must give
// the same chart.
func TestTablesAsTheyAreSaved(t *testing.T) {
	want := mustRead(t, []byte(separatedBy(hall, ',', "\n")))
	for layout, change := range layouts {
		for name, encoding := range encodings {
			for _, separator := range ",;\t|" {
				for _, end := range []string{"\n", "\r\n", "\r"} {
					if _, is8Bit := encoding.Encoding.(*charmap.Charmap); is8Bit && layout == "spaces in cells" {
						continue // these encodings have no thin spaces
					}
					text := separatedBy(change(hall), separator, end)
					data, _, err := transform.Bytes(encoding.NewEncoder(), []byte(text))
					if err != nil {
						t.Fatal(err)
					}
					where := fmt.Sprintf("%s, %s, separator %q, line ends %q", layout, name, separator, end)
					r, err := Read(data, "", fmt.Sprintf("text/csv; charset=%q", encoding.charset))
					if err != nil {
						t.Fatalf("%s: %v\n%s", where, err, text)
					}
					if !bytes.Equal(r.Chart.Encode(), want.Chart.Encode()) {
						t.Fatalf("%s: another chart\n%s\n%s", where, text, r.Chart.Encode())
					}
				}
			}
		}
	}
}

func TestExcelNamesTheSeparator(t *testing.T) {
	want := mustRead(t, []byte(separatedBy(hall, ',', "\n")))
	for _, first := range []string{"sep=;\r\n", "\"sep=;\"\r\n", "SEP=;\n"} {
		got := mustRead(t, []byte("\ufeff"+first+separatedBy(hall, ';', "\r\n")))
		if !bytes.Equal(got.Chart.Encode(), want.Chart.Encode()) {
			t.Errorf("%q: another chart", first)
		}
	}
	checkRefused(t, "sep=;\nseat_id;section;row;number;category\n;S;1;1;c\nb;S;1;2;c\n", "csv", `line 3: "" is not a valid id`)
}

// If a CSV is opened where another separator is usual, each line is in column A. It may be saved like this, with some
// or all lines in quotes.
func TestLinesInOneCell(t *testing.T) {
	want := mustRead(t, []byte(separatedBy(hall, ',', "\n")))
	for _, separator := range ",;" {
		for _, outer := range ",;\t" {
			var lines [][]string
			for _, line := range strings.Split(strings.TrimSpace(separatedBy(hall, separator, "\n")), "\n") {
				lines = append(lines, []string{line})
			}
			got := mustRead(t, []byte(separatedBy(lines, outer, "\r\n")))
			if !bytes.Equal(got.Chart.Encode(), want.Chart.Encode()) || len(got.Warnings) > 0 {
				t.Errorf("%q in %q: %s, %v", separator, outer, got.Chart.Encode(), got.Warnings)
			}
		}
	}
}

func TestLegacyEncodingMustBeNamed(t *testing.T) {
	for _, doc := range []string{
		"section;row;seat;category\r\nLo\xbfa;A;1;c\r\n",
		`{"categories": [{"name": "c"}],` + "\n" + `"sections": [{"name": "Lo` + "\xbf" + `a", "rows": [{"name": "A", "seats": [{"seat_id": "a", "number": "1", "category": "c"}]}]}]}`,
	} {
		checkRefused(t, doc, "", "line 2: not UTF-8")
		r, err := Read([]byte(doc), "", "text/plain; charset=windows-1250")
		if err != nil || r.Chart.Sections[0].Name != "Loża" || len(r.Warnings) > 0 {
			t.Errorf("%q: %+v, %v", doc, r, err)
		}
	}
}

func headed(change func(string) string) func([][]string) [][]string {
	return func(t [][]string) [][]string {
		header := slices.Clone(t[0])
		for i := range header {
			header[i] = change(header[i])
		}
		return slices.Concat([][]string{header}, t[1:])
	}
}

func each(t [][]string, change func(string) string) [][]string {
	changed := make([][]string, len(t))
	for i, row := range t {
		for _, cell := range row {
			changed[i] = append(changed[i], change(cell))
		}
	}
	return changed
}

// columnsOf returns the columns in another order; −1 stands for an empty one.
func columnsOf(t [][]string, order ...int) [][]string {
	changed := make([][]string, len(t))
	for i, row := range t {
		for _, c := range order {
			cell := ""
			if c >= 0 {
				cell = row[c]
			}
			changed[i] = append(changed[i], cell)
		}
	}
	return changed
}

func addColumn(t [][]string, name, cell string) [][]string {
	changed := make([][]string, len(t))
	for i, row := range t {
		changed[i] = append(slices.Clone(row), cell)
	}
	changed[0][len(t[0])] = name
	return changed
}

func separatedBy(t [][]string, separator rune, end string) string {
	var b strings.Builder
	w := csv.NewWriter(&b)
	w.Comma = separator
	if err := w.WriteAll(t); err != nil {
		panic(err)
	}
	return strings.ReplaceAll(b.String(), "\n", end)
}

func mustRead(t testing.TB, data []byte) *Reading {
	t.Helper()
	r, err := Read(data, "", "text/csv")
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// shape returns a chart in short: section/row: numbers=ids.
func shape(c *chart.Chart) string {
	var pieces []string
	for _, s := range c.Sections {
		for _, r := range s.Rows {
			var seats []string
			for _, seat := range r.Seats {
				seats = append(seats, seat.Number+"="+seat.SeatID)
			}
			pieces = append(pieces, s.Name+"/"+r.Name+": "+strings.Join(seats, " "))
		}
	}
	return strings.Join(pieces, "; ")
}

// testdata has the same hall as saved by XlsxWriter 3.0 (.xlsx) and LibreOffice 7.4 (.ods): on the second sheet, under
// a title, with merged cells and a total below.
func TestWorkbook(t *testing.T) {
	want := mustRead(t, []byte(separatedBy(hall, ',', "\n")))
	for _, format := range []string{"xlsx", "ods"} {
		for _, contentType := range []string{"", "text/csv", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"} {
			r, err := Read(file(t, "hall."+format), "", contentType)
			if err != nil || r.Format != format || !bytes.Equal(r.Chart.Encode(), want.Chart.Encode()) {
				t.Fatalf("%s: %+v, %v", format, r, err)
			}
			if len(r.Warnings) != 1 || r.Warnings[0].String() != `sheet Saalplan 2026, row 9: "Summe", "4" is a total and was ignored` {
				t.Errorf("%s: warnings %v", format, r.Warnings)
			}
		}
	}
}
