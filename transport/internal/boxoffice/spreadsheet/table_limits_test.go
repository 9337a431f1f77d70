package spreadsheet

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/internal/testutil"
)

// smallBudget has the limits of a workbook in miniature.
func smallBudget(ctx context.Context) *budget {
	b := newBudget(ctx)
	b.sheets.limit = 10
	b.rows.limit = 2000
	b.cells.limit = 10_000
	b.text.limit = 200_000
	b.shared.limit = 1000
	return b
}

func repeatedSheet(rows, columns int) string {
	return fmt.Sprintf(`<table:table table:name="s"><table:table-row table:number-rows-repeated="%d"><table:table-cell table:number-columns-repeated="%d">`+
		`<text:p>x</text:p></table:table-cell></table:table-row></table:table>`, rows, columns)
}

// The limits count for all sheets together, and the error names the one that is exceeded.
func TestLimitsOfAWorkbook(t *testing.T) {
	const first, second = "xl/worksheets/sheet1.xml", "xl/worksheets/sheet2.xml"
	twoSheets := func(text string) []byte {
		return workbookOf(t, map[string]string{"xl/workbook.xml": `<w><sheets><sheet id="rId0"/><sheet id="rId1"/></sheets></w>`, first: text, second: text})
	}
	manyFiles := map[string]string{}
	for i := range maxFiles {
		manyFiles[fmt.Sprint(i)] = ""
	}
	for _, c := range []struct {
		want string
		data []byte
	}{
		{"2000 rows", documentOf(t, strings.Repeat(repeatedSheet(1500, 1), 2))},
		{"10000 cells", documentOf(t, strings.Repeat(repeatedSheet(500, 15), 2))},
		{"10 sheets", documentOf(t, strings.Repeat(`<table:table/>`, 11))},
		{"2000 rows", twoSheets(strings.Repeat(`<row><c><v>1</v></c></row>`, 1500))},
		{"10000 cells", twoSheets(strings.Repeat(`<row><c r="IV1"><v>1</v></c></row>`, 30))},
		{"10000 cells", twoSheets(strings.Repeat(`<row><c><v>1</v></c></row>`, 200) + strings.Repeat(`<mergeCell ref="A1:A200"/>`, 100))},
		{"1500000 uncompressed bytes", twoSheets(strings.Repeat(" ", 800_000))},
		{"1000 shared strings", workbookOf(t, map[string]string{"xl/sharedStrings.xml": strings.Repeat(`<si/>`, 1001)})},
		{"200000 bytes of text", workbookOf(t, map[string]string{
			"xl/sharedStrings.xml": `<si><t>` + strings.Repeat("x", 1000) + `</t></si>`, first: `<row>` + strings.Repeat(`<c r="A1" t="s"><v>0</v></c>`, 200),
		})},
		{"10 sheets", workbookOf(t, map[string]string{"xl/workbook.xml": `<w><sheets>` + strings.Repeat(`<sheet id="rId0"/>`, 11) + `</sheets></w>`})},
		{"twice", workbookOf(t, map[string]string{"xl/workbook.xml": `<w><sheets><sheet id="rId0"/><sheet id="rId0"/></sheets></w>`, first: ``})},
		{"64 levels", workbookOf(t, map[string]string{"xl/styles.xml": strings.Repeat(`<a>`, 1000)})},
		{"1048576 bytes in an XML tag", workbookOf(t, map[string]string{first: `<a b="` + strings.Repeat("x", maxToken+10_000)})},
		{"131072 bytes in a cell", workbookOf(t, map[string]string{first: `<row><c>` + strings.Repeat(`<t>`+strings.Repeat("x", 1000)+`</t>`, 200)})},
		{"10000 files", workbookOf(t, manyFiles)},
	} {
		b := smallBudget(t.Context())
		b.unpacked.limit = 1_500_000
		if _, err := readWorkbook(c.data, tableOptions{Header: seatHeader}, b); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v, want %s", err, c.want)
		}
	}
}

func TestRepeatedRowsCostNothing(t *testing.T) {
	data := documentOf(t, strings.Repeat(repeatedSheet(1_000_000, 9), 16))
	testutil.AllocatesAtMost(t, 0, func() {
		if _, err := readTable(t.Context(), data, tableOptions{Header: seatHeader}); err == nil || !strings.Contains(err.Error(), "10000000 cells") {
			t.Error(err)
		}
	})
}

func TestLimitsOfText(t *testing.T) {
	for want, body := range map[string]string{
		"2000000 lines":    strings.Repeat("\n", maxRows+1),
		"32768 separators": strings.Repeat(strings.Repeat(",", 1000)+"\"\n\"", 1000), // one row
		"1024 KiB":         `"` + strings.Repeat(strings.Repeat("x", 999)+"\n", 2000),
		"5001:a\"|":        strings.Repeat("a\",\n", 5000), // each row is read twice
	} {
		data := []byte("Row,Seat\n" + body)
		testutil.AllocatesAtMost(t, 40<<20, func() {
			table, err := readTable(t.Context(), data, tableOptions{Header: seatHeader})
			if err == nil {
				err = errors.New(text(table))
			}
			if got := err.Error(); !strings.Contains(got, want) {
				t.Errorf("%.200s, want %s", got, want)
			}
		})
	}
}

func TestReadingEndsWithItsContext(t *testing.T) {
	const rows = 5000
	for name, data := range map[string][]byte{"csv": []byte(strings.Repeat("x\n", rows)), "ods": documentOf(t, repeatedSheet(rows, 1))} {
		ctx, cancel := context.WithCancel(t.Context())
		table, err := readTable(ctx, data, tableOptions{Header: seatHeader})
		if err != nil {
			t.Fatal(err)
		}
		read := 0
		for range table.Rows() {
			read++
			cancel()
		}
		cancel()
		if read != 1 {
			t.Errorf("%s: %d rows were read", name, read)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	data := documentOf(t, strings.Repeat(`<a b="c"/>`, 100_000))
	testutil.AllocatesAtMost(t, 0, func() {
		if _, err := readTable(ctx, data, tableOptions{Header: seatHeader}); !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
}

// checkBounded reads a workbook that is not compressed. That must allocate in proportion to its size, and the result must
// stay within the limits.
func checkBounded(t *testing.T, data []byte) {
	b := smallBudget(t.Context())
	var table *Table
	testutil.AllocatesAtMost(t, 100*len(data)+64*b.cells.limit, func() { table, _ = readWorkbook(data, tableOptions{Header: func([]string) int { return 0 }}, b) })
	if table == nil {
		return
	}
	rows := 0
	cells := 0
	text := 0
	for row := range table.Rows() {
		rows++
		cells += len(row.Cells)
		text += len(strings.Join(row.Cells, ""))
		if len(row.Cells) > maxColumns || rows > b.rows.limit || cells > b.cells.limit || text > b.text.limit {
			t.Fatalf("row %d has %d cells; up to it there are %d rows, %d cells and %d bytes", row.Number, len(row.Cells), rows, cells, text)
		}
	}
}

// FuzzWorkbook checks that no .xlsx file makes the reader panic or exceed its limits. It repeats the sheet's text, so that
// short inputs reach the limits.
func FuzzWorkbook(f *testing.F) {
	const book = `<workbook><sheets><sheet name="Plan" id="rId0"/><sheet name="Other" id="rId1"/></sheets></workbook>`
	f.Add(book, sheetOf(`<row r="1"><c r="A1" t="s"><v>0</v></c></row><row r="3"><c r="B3" s="1"><v>46054</v></c></row>`)+`<mergeCell ref="A1:A3"/>`,
		`<sst><si><t>Seat</t></si></sst>`, `<styleSheet><cellXfs><xf/><xf numFmtId="14"/></cellXfs></styleSheet>`, uint8(0))
	f.Add(book, `<row><c r="XFD1"><v>1e999</v></c><c r="$A$0"/></row><mergeCell ref=":"/><mergeCell ref="A1:"/>`, ``, `<x`, uint8(1))
	f.Add(book, `<row><c r="IV1"><v>1</v></c></row><mergeCell ref="IV1:IV999"/>`, ``, `<styleSheet/>`, uint8(255))
	f.Fuzz(func(t *testing.T, book, sheet, shared, styles string, again uint8) {
		sheet = strings.Repeat(sheet, 1+int(again))
		checkBounded(t, workbookOf(t, map[string]string{
			"xl/workbook.xml": book, "xl/worksheets/sheet1.xml": sheet, "xl/worksheets/sheet2.xml": sheet, "xl/sharedStrings.xml": shared, "xl/styles.xml": styles,
		}))
	})
}

// FuzzOpenDocument is like FuzzWorkbook, for .ods.
func FuzzOpenDocument(f *testing.F) {
	f.Add(`<table:table table:name="Plan"><table:table-row><table:table-cell table:number-rows-spanned="2" table:number-columns-repeated="3"><text:p>x</text:p>`+
		`</table:table-cell></table:table-row><table:table-row table:number-rows-repeated="9"/></table:table>`, uint8(0))
	f.Add(repeatedSheet(1_000_000, 15), uint8(15))
	f.Add(repeatedSheet(100, 15), uint8(3))
	f.Fuzz(func(t *testing.T, content string, again uint8) {
		checkBounded(t, documentOf(t, strings.Repeat(content, 1+int(again))))
	})
}
