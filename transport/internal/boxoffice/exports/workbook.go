package exports

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/flate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// workbook streams an Office Open XML workbook (ECMA-376) with one sheet. Its cells have types, so that no spreadsheet guesses
// an encoding or a separator, takes 007 for a number, or runs a formula. Money is in major units.
type workbook struct {
	zip    *zip.Writer
	sheet  io.Writer
	bold   bool
	rows   int    // begun so far
	number string // rows, as text
	buf    []byte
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

var styleByDecimals = map[int]string{2: ` s="1"`, 3: ` s="2"`}

func newWorkbook(to io.Writer, readable bool, columns []string) (_ *workbook, err error) {
	w := &workbook{zip: zip.NewWriter(to), bold: readable}

	// The fastest level takes a sixth of the default's time. The files are written in turn, and so can share one compressor.
	compressor, _ := flate.NewWriter(nil, flate.BestSpeed)
	w.zip.RegisterCompressor(zip.Deflate, func(file io.Writer) (io.WriteCloser, error) {
		compressor.Reset(file)
		return compressor, nil
	})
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
		w.write(`<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>`)
		w.buf = fmt.Appendf(w.buf, `<cols><col min="1" max="%d" width="18" customWidth="1"/></cols>`, len(columns))
	}
	w.write(`<sheetData>`)
	w.beginRow()
	return w, nil
}

func (w *workbook) write(xml string) { w.buf = append(w.buf, xml...) }

func (w *workbook) beginRow() {
	w.rows++
	w.number = strconv.Itoa(w.rows)
	w.write(`<row r="`)
	w.write(w.number)
	w.write(`">`)
}

func (w *workbook) endRow(int) error {
	w.write(`</row>`)
	_, err := w.sheet.Write(w.buf)
	w.buf = w.buf[:0]
	w.beginRow() // after the last row, this is never written
	return err
}

func (w *workbook) beginCell(column int, style string) {
	w.write(`<c r="`)
	w.buf = appendColumnName(w.buf, column)
	w.write(w.number)
	w.write(`"`)
	w.write(style)
}

// appendColumnName appends A for 0, Z for 25, and AA for 26.
func appendColumnName(to []byte, i int) []byte {
	if i >= 26 {
		to = appendColumnName(to, i/26-1)
	}
	return append(to, byte('A'+i%26))
}

func (w *workbook) numberCell(column int, style, value string) {
	w.beginCell(column, style)
	w.write(`><v>`)
	w.write(value)
	w.write(`</v></c>`)
}

func (w *workbook) money(column int, m engine.Money) {
	w.numberCell(column, styleByDecimals[payment.Decimals(m.Currency)], majorUnits(m))
}

func (w *workbook) count(column int, n count) { w.numberCell(column, "", strconv.Itoa(int(n))) }

func (w *workbook) time(column int, t time.Time) {
	const unixEpoch = 25569 // a spreadsheet counts days from 1899-12-30, and knows no zones
	_, offset := t.Zone()
	localDays := float64(t.Unix()+int64(offset)) / (24 * 60 * 60)
	w.numberCell(column, timeStyle, strconv.FormatFloat(unixEpoch+localDays, 'f', 10, 64))
}

func (w *workbook) text(column int, s string) {
	style := ""
	if w.bold && w.rows == 1 {
		style = boldStyle
	}
	w.beginCell(column, style)
	w.write(` t="inlineStr"><is><t xml:space="preserve">`)
	w.buf = appendCellText(w.buf, s)
	w.write(`</t></is></c>`)
}

var escapedInXML = func() (is [256]bool) {
	for c := range is {
		is[c] = c < ' ' || c > '~' || strings.ContainsRune(`"'&<>`, rune(c))
	}
	return is
}()

func appendCellText(to []byte, s string) []byte {
	if len(s) > maxCell {
		s = fmt.Sprintf("%.*s", maxCell, s)
	}
	if strings.Contains(s, "_x") {
		s = looksEscaped.ReplaceAllString(s, "_x005F$0")
	}
	if !hasAny(s, &escapedInXML) {
		return append(to, s...)
	}
	out := bytes.NewBuffer(to)
	_ = xml.EscapeText(out, []byte(s))
	return out.Bytes()
}

func (w *workbook) Close() error {
	if _, err := io.WriteString(w.sheet, `</sheetData></worksheet>`); err != nil {
		return err
	}
	return w.zip.Close()
}
