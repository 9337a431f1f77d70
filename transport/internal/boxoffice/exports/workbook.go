package exports

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// workbook streams an Office Open XML workbook (ECMA-376) with one sheet. Its cells have types, so that no spreadsheet guesses
// an encoding or a separator, takes 007 for a number, or runs a formula. Money is in major units.
type workbook struct {
	zip   *zip.Writer
	sheet io.Writer    // the archive's last file, to which rows are appended
	rows  int          // written so far
	bold  bool         // whether the header row is bold
	buf   bytes.Buffer // the XML of the current row
}

const (
	xmlMain       = `xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`
	xmlRels       = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">`
	xmlRelType    = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	xmlTypePrefix = "application/vnd.openxmlformats-officedocument.spreadsheetml"

	maxCell = 32_767 // characters; Excel rejects a file with more
)

// looksEscaped matches the start of text such as _x0020_, which stands for a character unless its own underscore is escaped.
var looksEscaped = regexp.MustCompile(`_x[0-9A-Fa-f]{4}`)

// workbookEntries are the files of the archive. The sheet's rows continue the last one.
var workbookEntries = [][2]string{
	{"[Content_Types].xml", `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">` +
		`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
		`<Override PartName="/xl/workbook.xml" ContentType="` + xmlTypePrefix + `.sheet.main+xml"/>` +
		`<Override PartName="/xl/styles.xml" ContentType="` + xmlTypePrefix + `.styles+xml"/>` +
		`<Override PartName="/xl/worksheets/sheet1.xml" ContentType="` + xmlTypePrefix + `.worksheet+xml"/></Types>`},
	{"_rels/.rels", xmlRels + `<Relationship Id="rId1" Type="` + xmlRelType + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
	{"xl/workbook.xml", `<workbook ` + xmlMain + ` xmlns:r="` + xmlRelType + `"><sheets><sheet name="Usher" sheetId="1" r:id="rId1"/></sheets></workbook>`},
	{"xl/_rels/workbook.xml.rels", xmlRels + `<Relationship Id="rId1" Type="` + xmlRelType + `/worksheet" Target="worksheets/sheet1.xml"/>` +
		`<Relationship Id="rId2" Type="` + xmlRelType + `/styles" Target="styles.xml"/></Relationships>`},
	{"xl/styles.xml", `<styleSheet ` + xmlMain + `>` +
		`<numFmts count="2"><numFmt numFmtId="164" formatCode="0.000"/><numFmt numFmtId="165" formatCode="yyyy\-mm\-dd\ hh:mm"/></numFmts>` +
		`<fonts count="2"><font/><font><b/></font></fonts>` +
		`<fills count="2"><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>` +
		`<borders count="1"><border/></borders><cellStyleXfs count="1"><xf/></cellStyleXfs>` +
		`<cellXfs count="5"><xf/><xf numFmtId="2" applyNumberFormat="1"/><xf numFmtId="164" applyNumberFormat="1"/>` +
		`<xf numFmtId="165" applyNumberFormat="1"/><xf fontId="1" applyFont="1"/></cellXfs>` +
		`<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>`},
	{"xl/worksheets/sheet1.xml", `<worksheet ` + xmlMain + `>`},
}

// The attributes that select a style of cellXfs.
const timeStyle, boldStyle = ` s="3"`, ` s="4"`

// styleByDecimals maps a currency's number of decimals to the attribute that selects the style for its amounts.
var styleByDecimals = map[int]string{2: ` s="1"`, 3: ` s="2"`}

// newWorkbook writes the fixed files of the archive, and the start of the sheet. readable adds formatting for people.
func newWorkbook(to io.Writer, readable bool, columns []string) (_ *workbook, err error) {
	w := &workbook{zip: zip.NewWriter(to), bold: readable}
	for _, entry := range workbookEntries {
		w.sheet, err = w.zip.Create(entry[0])
		if err != nil {
			return nil, err
		}
		if _, err = io.WriteString(w.sheet, xml.Header+entry[1]); err != nil {
			return nil, err
		}
	}
	if readable { // the headings stay in view, and a time fits its column, which would otherwise show ####
		w.buf.WriteString(`<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>`)
		fmt.Fprintf(&w.buf, `<cols><col min="1" max="%d" width="18" customWidth="1"/></cols>`, len(columns))
	}
	w.buf.WriteString(`<sheetData>`)
	_, err = w.buf.WriteTo(w.sheet)
	return w, err
}

func (w *workbook) row(cells []any) error {
	w.rows++
	w.buf.Reset()
	fmt.Fprintf(&w.buf, `<row r="%d">`, w.rows)
	for i, cell := range cells {
		if cell == nil || cell == "" {
			continue
		}
		fmt.Fprintf(&w.buf, `<c r="%s%d"`, columnName(i), w.rows)
		w.endCell(cell)
	}
	w.buf.WriteString(`</row>`)
	_, err := w.buf.WriteTo(w.sheet)
	return err
}

// endCell writes a cell's style and value.
func (w *workbook) endCell(cell any) {
	switch cell := cell.(type) {
	case engine.Money:
		fmt.Fprintf(&w.buf, `%s><v>%s</v></c>`, styleByDecimals[payment.Decimals(cell.Currency)], majorUnits(cell))
	case count:
		fmt.Fprintf(&w.buf, `><v>%d</v></c>`, cell)
	case time.Time:
		const unixEpoch = 25569 // a spreadsheet counts days from 1899-12-30, and knows no zones
		_, offset := cell.Zone()
		localDays := float64(cell.Unix()+int64(offset)) / (24 * 60 * 60)
		fmt.Fprintf(&w.buf, `%s><v>%.10f</v></c>`, timeStyle, unixEpoch+localDays)
	default:
		if w.bold && w.rows == 1 {
			w.buf.WriteString(boldStyle)
		}
		w.buf.WriteString(` t="inlineStr"><is><t xml:space="preserve">`)
		text := looksEscaped.ReplaceAll(fmt.Appendf(nil, "%.*s", maxCell, cell), []byte("_x005F$0"))
		_ = xml.EscapeText(&w.buf, text) // a buffer does not fail
		w.buf.WriteString(`</t></is></c>`)
	}
}

// columnName returns A for 0, Z for 25, and AA for 26.
func columnName(i int) string {
	if i < 0 {
		return ""
	}
	return columnName(i/26-1) + string(rune('A'+i%26))
}

func (w *workbook) Close() error {
	if _, err := io.WriteString(w.sheet, `</sheetData></worksheet>`); err != nil {
		return err
	}
	return w.zip.Close()
}
