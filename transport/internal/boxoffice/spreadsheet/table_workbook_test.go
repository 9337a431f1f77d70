package spreadsheet

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// workbookOf returns a workbook with these parts, by name. It adds the parts that every workbook needs if they are not
// given.
func workbookOf(t testing.TB, entries map[string]string) []byte {
	t.Helper()
	all := map[string]string{
		"_rels/.rels":     relations("officeDocument=xl/workbook.xml"),
		"xl/workbook.xml": `<workbook xmlns:r="x"><sheets><sheet name="Plan" sheetId="1" r:id="rId0"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels": relations("worksheet=worksheets/sheet1.xml", "worksheet=worksheets/sheet2.xml",
			"worksheet=worksheets/sheet3.xml", "sharedStrings=sharedStrings.xml", "styles=styles.xml"),
		"xl/sharedStrings.xml": `<sst/>`,
		"xl/styles.xml":        `<styleSheet/>`,
	}
	for name, text := range entries {
		all[name] = text
	}
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		f, err := w.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.Write([]byte(all[name])); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// relations returns a part with relationships, whose ids are rId0, rId1 and so on.
func relations(list ...string) string {
	text := `<Relationships>`
	for i, r := range list {
		kind, target, _ := strings.Cut(r, "=")
		text += fmt.Sprintf(`<Relationship Id="rId%d" Type="http://schemas/%s" Target="%s"/>`, i, kind, target)
	}
	return text + `</Relationships>`
}

func sheetOf(rows string) string { return `<worksheet><sheetData>` + rows + `</sheetData></worksheet>` }

// seatHeader rates a row as a header by its cells called Seat or Row.
func seatHeader(cells []string) int {
	return strings.Count(" "+strings.Join(cells, " ")+" ", " Seat ") + strings.Count(" "+strings.Join(cells, " ")+" ", " Row ")
}

// text returns a table in short: its rows with their numbers.
func text(t *Table) string {
	var rows []string
	for r := range t.Rows() {
		rows = append(rows, fmt.Sprintf("%d:%s%s", r.Number, strings.Join(r.Cells, "|"), r.Flaw))
	}
	return strings.Join(rows, " ")
}

func TestCells(t *testing.T) {
	const styles = `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="000"/><numFmt numFmtId="165" formatCode="[$-407]d\. mmm"/><numFmt numFmtId="166" formatCode="&quot;day &quot;0"/></numFmts>
		<cellXfs><xf numFmtId="0"/><xf numFmtId="16"/><xf numFmtId="11"/><xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="166"/></cellXfs></styleSheet>`
	const shared = `<sst><si><t>Großer  Saal </t></si><si><r><t>Row</t></r><r><rPr/><t xml:space="preserve"> A</t></r><rPh><t>pronounced</t></rPh></si><si/><si><t>a_x000D_b &amp; c_x005F_x0009_</t></si></sst>`
	for cell, want := range map[string]string{
		`<c r="A1"><v>7</v></c>`:                                   "7",
		`<c r="A1"><v>1.0</v></c>`:                                 "1",
		`<c r="A1"><v>0.30000000000000004</v></c>`:                 "0.3",
		`<c r="A1"><v>123456789012</v></c>`:                        "123456789012",
		`<c r="A1"><v>1.5E-2</v></c>`:                              "0.015",
		`<c r="A1" t="s"><v>0</v></c>`:                             "Großer Saal",
		`<c r="A1" t="s"><v>1</v></c>`:                             "Row A",
		`<c r="A1" t="s"><v>3</v></c>`:                             "a b & c_x0009_",
		`<c r="A1" t="str"><f>"A"&amp;1</f><v>A1</v></c>`:          "A1",
		`<c r="A1"><f>SUM(B1:B2)</f><v>12</v></c>`:                 "12",
		`<c r="A1" t="inlineStr"><is><t>in line</t></is></c>`:      "in line",
		`<c r="A1" t="b"><v>1</v></c>`:                             "true",
		`<c r="A1" t="e"><v>#REF!</v></c>`:                         "#REF!",
		`<c r="A1" s="1"><v>46054</v></c>`:                         "2026-02-01",
		`<c r="A1" s="4"><v>46054</v></c>`:                         "2026-02-01",
		`<c r="A1" s="2"><v>1000</v></c>`:                          "1E+03",
		`<c r="A1" s="3"><v>7</v></c>`:                             "007",
		`<c r="A1" s="5"><v>7</v></c>`:                             "7",
		`<c><v>1</v></c><c/><c r="D1"><v>4</v></c><c><v>5</v></c>`: "1|||4|5",
	} {
		data := workbookOf(t, map[string]string{"xl/styles.xml": styles, "xl/sharedStrings.xml": shared, "xl/worksheets/sheet1.xml": sheetOf(`<row>` + cell + `</row>`)})
		got, err := readTable(t.Context(), data, tableOptions{Header: seatHeader})
		if err != nil || text(got) != "1:"+want {
			t.Errorf("%s: %v, %v; want %s", cell, got, err, want)
		}
	}
}

func TestMergedCells(t *testing.T) {
	data := workbookOf(t, map[string]string{"xl/worksheets/sheet1.xml": `<worksheet><sheetData>
		<row r="2"><c r="A2"><v>1</v></c><c r="B2"><v>10</v></c></row><row r="3"><c r="B3"><v>11</v></c></row><row r="4" hidden="1"><c r="B4"><v>12</v></c></row>
		<row r="5"/><row r="7"><c r="B7"><v>13</v></c></row></sheetData><mergeCells><mergeCell ref="A2:A5"/><mergeCell ref="B7:C9"/><mergeCell ref="Z1:Z1048576"/></mergeCells></worksheet>`})
	got, err := readTable(t.Context(), data, tableOptions{Header: seatHeader})
	if err != nil || text(got) != "2:1|10 3:1|11 4:1|12 7:|13" {
		t.Fatalf("%v, %v", text(got), err)
	}
}

func TestHiddenLineStopsTheImport(t *testing.T) {
	layout := &Layout{Fields: []Field{{Name: "seat"}}, IsHeader: func(_ []bool, n int) bool { return n > 0 }}
	const header, seat = `<c t="inlineStr"><is><t>seat</t></is></c>`, `<c><v>1</v></c>`
	for rows, stops := range map[string]bool{
		`<row>` + header + `</row><row>` + seat + `</row><row hidden="1">` + seat + `</row>`: true,
		`<row>` + header + `</row><row hidden="1"/><row>` + seat + `</row>`:                  false,
		`<row hidden="1">` + header + `</row><row>` + seat + `</row>`:                        false,
	} {
		sheet, err := Open(t.Context(), workbookOf(t, map[string]string{"xl/worksheets/sheet1.xml": sheetOf(rows)}), layout, Options{})
		if err != nil || (sheet.Err() != nil) != stops {
			t.Errorf("%s: %v, %v", rows, err, sheet.Err())
		}
	}
}

// The first visible sheet with a header is read, whatever comes before it.
func TestSheetWithAHeader(t *testing.T) {
	header := sheetOf(`<row><c t="str"><v>Row</v></c><c t="str"><v>Seat</v></c></row>`)
	data := workbookOf(t, map[string]string{
		"xl/workbook.xml":          `<workbook><sheets><sheet name="Old" state="hidden" id="rId0"/><sheet name="Notes" id="rId1"/><sheet name="Seats" id="rId2"/></sheets></workbook>`,
		"xl/worksheets/sheet1.xml": header, "xl/worksheets/sheet2.xml": sheetOf(`<row><c><v>1</v></c></row>`), "xl/worksheets/sheet3.xml": header,
	})
	got, err := readTable(t.Context(), data, tableOptions{Header: seatHeader})
	if err != nil || got.Sheet != "Seats" || got.Header.Number != 1 || got.Cell(7, 27) != "sheet Seats, row 7, column AB" {
		t.Fatalf("%+v, %v", got, err)
	}
	if len(got.Warnings) != 1 || !strings.HasSuffix(got.Warnings[0].Problem, `must be in this one: "Old"`) {
		t.Errorf("warnings %v", got.Warnings)
	}
}

func TestSheetWithAllInOneColumn(t *testing.T) {
	data := workbookOf(t, map[string]string{"xl/worksheets/sheet1.xml": sheetOf(`<row><c t="str"><v>Hall; 2026</v></c></row><row><c t="str"><v>Row;Seat</v></c></row><row><c t="str"><v>"A;1";2</v></c></row>`)})
	got, err := readTable(t.Context(), data, tableOptions{Header: seatHeader})
	if err != nil || text(got) != "1:Hall|2026 2:Row|Seat 3:A;1|2" || got.Header.Number != 2 || len(got.Warnings) != 1 {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestDamagedWorkbooks(t *testing.T) {
	sheet := func(text string) map[string]string { return map[string]string{"xl/worksheets/sheet1.xml": text} }
	for want, entries := range map[string]map[string]string{
		"is a binary workbook (.xlsb)":           {"_rels/.rels": relations("officeDocument=xl/workbook.bin")},
		"but not a workbook":                     {"_rels/.rels": relations("officeDocument=word/document.xml")},
		`has no part "xl/worksheets/sheet1.xml"`: {},
		"xl/worksheets/sheet1.xml is corrupt":    sheet(`<worksheet><sheetData><row><c><v>1</row>`),
		"a cell is outside of all rows":          sheet(`<worksheet><c><v>1</v></c></worksheet>`),
		"has no sheet":                           {"xl/workbook.xml": `<workbook/>`},
		"is too large":                           {"xl/workbook.xml": strings.Repeat(" ", maxIndex+1)},
	} {
		_, err := readTable(t.Context(), workbookOf(t, entries), tableOptions{Header: seatHeader})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// A part that is larger than it says is read only up to the limit.
func TestPartThatLiesAboutItsSize(t *testing.T) {
	var packed, file bytes.Buffer
	deflate, err := flate.NewWriter(&packed, flate.BestSpeed)
	if err != nil {
		t.Fatal(err)
	}
	_, _ = deflate.Write(bytes.Repeat([]byte(" "), maxIndex+1))
	_ = deflate.Close()
	w := zip.NewWriter(&file)
	for _, name := range []string{"_rels/.rels", "xl/workbook.xml"} {
		if name == "_rels/.rels" {
			f, _ := w.Create(name)
			_, _ = f.Write([]byte(relations("officeDocument=xl/workbook.xml")))
			continue
		}
		f, err := w.CreateRaw(&zip.FileHeader{Name: name, Method: zip.Deflate, CompressedSize64: uint64(packed.Len()), UncompressedSize64: 10})
		if err != nil {
			t.Fatal(err)
		}
		_, _ = f.Write(packed.Bytes())
	}
	_ = w.Close()
	if _, err := readTable(t.Context(), file.Bytes(), tableOptions{Header: seatHeader}); err == nil || !strings.Contains(err.Error(), "not a valid zip file") {
		t.Error(err)
	}
}

func TestOpenDocument(t *testing.T) {
	const head = `<office:document-content><office:body><office:spreadsheet>`
	for rows, want := range map[string]string{
		`<table:table-row table:number-rows-repeated="3"/><table:table-row table:number-rows-repeated="2"><table:table-cell office:value-type="string"><text:p>Row <text:span>A</text:span></text:p><text:p>left</text:p></table:table-cell></table:table-row>`:                                                                                             "4:Row A left 5:Row A left",
		`<table:table-row><table:table-cell table:number-columns-repeated="2"/><table:table-cell office:value-type="float" office:value="0.5" table:number-columns-repeated="2"><text:p>0,5</text:p></table:table-cell><table:table-cell table:number-columns-repeated="16000"/></table:table-row>`:                                                         "1:||0.5|0.5",
		`<table:table-row><table:table-cell table:number-rows-spanned="2" office:value-type="float" office:value="7"><text:p>007</text:p></table:table-cell><table:table-cell><text:p>1</text:p></table:table-cell></table:table-row><table:table-row><table:covered-table-cell/><table:table-cell><text:p>2</text:p></table:table-cell></table:table-row>`: "1:007|1 2:007|2",
		`<table:table-row><table:table-cell office:value-type="date" office:date-value="2026-02-01T00:00:00"><office:annotation><text:p>a comment</text:p></office:annotation><text:p>1. Feb</text:p></table:table-cell></table:table-row>`:                                                                                                                 "1:2026-02-01",
		`<table:table-row><table:table-cell office:value-type="boolean" office:boolean-value="true"><text:p>WAHR</text:p></table:table-cell></table:table-row><table:table-row table:number-rows-repeated="1048575"><table:table-cell table:number-columns-repeated="16384"/></table:table-row>`:                                                            "1:true",
	} {
		got, err := readTable(t.Context(), documentOf(t, head+`<table:table table:name="Plan">`+rows+`</table:table>`), tableOptions{Header: seatHeader})
		if err != nil || text(got) != want {
			t.Errorf("%s:\n%v, %v; want %s", rows, got, err, want)
		}
	}
	full := `<table:table table:name="Plan"><table:table-row table:number-rows-repeated="1048576"><table:table-cell table:number-columns-repeated="256"><text:p>x</text:p></table:table-cell></table:table-row></table:table>`
	for content, want := range map[string]string{head: "without a sheet", head + full: "is too large", `<table:table-row>`: "outside of all sheets", head + `<table:table><table:table-row>`: "is corrupt"} {
		if _, err := readTable(t.Context(), documentOf(t, content), tableOptions{Header: seatHeader}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func documentOf(t testing.TB, content string) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, entry := range [][2]string{{"mimetype", "application/vnd.oasis.opendocument.spreadsheet"}, {"content.xml", content}} {
		f, err := w.CreateHeader(&zip.FileHeader{Name: entry[0], Method: zip.Store})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.Write([]byte(entry[1])); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestTypesOfCells(t *testing.T) {
	const styles = `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="#,##0.00\ [$€-407]"/><numFmt numFmtId="165" formatCode="&quot;$&quot;#,##0.00_)"/></numFmts>
		<cellXfs><xf numFmtId="0"/><xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="9"/></cellXfs></styleSheet>`
	const row = `<row><c t="str"><v>33.125</v></c><c><v>33.125</v></c><c s="1"><v>42</v></c><c s="2"><v>42</v></c><c s="3"><v>0.1</v></c></row>`
	got, err := readTable(t.Context(), workbookOf(t, map[string]string{
		"xl/workbook.xml": `<workbook><workbookPr date1904="1"/><sheets><sheet name="Plan" id="rId0"/></sheets></workbook>`, "xl/styles.xml": styles, "xl/worksheets/sheet1.xml": sheetOf(row),
	}), tableOptions{Header: seatHeader})
	if err != nil || !got.Date1904 {
		t.Fatalf("%+v, %v", got, err)
	}
	r := slices.Collect(got.Rows())[0]
	for at, want := range []CellType{{}, {true, ""}, {true, "€"}, {true, "$"}, {true, "%"}} {
		if r.Type(at) != want {
			t.Errorf("cell %d is %+v, want %+v", at, r.Type(at), want)
		}
	}
}
