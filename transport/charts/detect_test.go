package charts

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"image"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/usherhq/usher/engine/chart"
)

const (
	usherText  = `{"name":"h","categories":[{"name":"c"}],"sections":[{"name":"S","rows":[{"name":"1","seats":[{"seat_id":"a","number":"1","category":"c"}]}]}]}`
	pretixText = `{"name":"h","categories":[{"name":"c"}],"zones":[{"name":"S","rows":[{"row_number":"1","seats":[{"seat_guid":"a","seat_number":"1","category":"c"}]}]}]}`
	sioText    = `{"name":"h","categories":{"list":[{"key":1,"label":"c"}]},"subChart":{"rows":[{"label":"1","sectionLabel":"S","seats":[{"label":"1","x":1,"y":1,"categoryKey":1}]}]}}`
	csvText    = csvHead + "a,S,1,1,c\n"
)

// A document's format is found from its bytes, whatever its sender calls it, and in every encoding.
func TestFormatIsThatOfTheBytes(t *testing.T) {
	utf16 := func(order unicode.Endianness, text string) string {
		encoded, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		return encoded
	}
	for format, doc := range map[string]string{"usher": usherText, "pretix": pretixText, "seatsio": sioText, "csv": csvText} {
		want, err := Import([]byte(doc), format, "")
		if err != nil {
			t.Fatal(format, err)
		}
		for _, data := range []string{
			doc, "\ufeff" + doc, doc + "\r\n\r\n", "\n" + doc,
			utf16(unicode.LittleEndian, doc), utf16(unicode.BigEndian, doc),
		} {
			for _, contentType := range []string{"", "text/csv", "application/json", "text/csv; charset=utf-8"} {
				r, err := Read([]byte(data), "", contentType)
				if err != nil || r.Format != format || string(r.Chart.Encode()) != string(want.Encode()) {
					t.Errorf("%s as %q: %q, %+v, %v", format, contentType, data[:20], r, err)
				}
			}
		}
		for _, named := range Formats {
			if _, err := Read([]byte(doc), named, ""); (err == nil) != (named == format || isTable(named) && isTable(format)) {
				t.Errorf("%s named %s: %v", format, named, err)
			} else if err != nil && !strings.Contains(err.Error(), "omit the format") {
				t.Errorf("%s named %s: the error does not say what is wrong: %v", format, named, err)
			}
		}
	}
}

func TestPretixByItsAPI(t *testing.T) {
	r, err := Read([]byte(`{"id":2,"name":"Main plan","layout":`+pretixText+`}`), "", "")
	if err != nil || r.Chart.Seats() != 1 {
		t.Fatal(r, err)
	}
	checkRefused(t, `{"id":2,"name":"Main plan","layout":`+strings.Replace(pretixText, `"category":"c"`, `"category":"d"`, 1)+`}`, "",
		`layout.zones[0].rows[0].seats[0].category: "d" is not a category`)
}

func TestOtherFilesAreNamed(t *testing.T) {
	drawn := func(encode func(io.Writer, image.Image) error) string {
		var b bytes.Buffer
		if err := encode(&b, image.NewGray(image.Rect(0, 0, 9, 9))); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	zipped := func(names ...string) string {
		var b bytes.Buffer
		w := zip.NewWriter(&b)
		for _, name := range names {
			name, text, _ := strings.Cut(name, "=")
			f, _ := w.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
			_, _ = f.Write([]byte(text))
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte(csvText))
	_ = w.Close()
	ole := func(stream string) string {
		return "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + strings.Repeat("\x00", 600) + strings.Join(strings.Split(stream, ""), "\x00") + "\x00"
	}
	for _, in := range []struct{ data, want string }{
		{"", "is empty"},
		{"\ufeff \r\n", "is empty"},
		{"<?xml version=\"1.0\"?>\n<svg xmlns=\"http://www.w3.org/2000/svg\"><circle id=\"A1\" r=\"4\"/></svg>\n", "an SVG drawing"},
		{"<!-- made by hand --><!DOCTYPE svg PUBLIC \"-//W3C//DTD SVG 1.1//EN\" \"x\"><svg:svg/>", "an SVG drawing"},
		{`{"type": "FeatureCollection", "features": []}`, "GeoJSON"},
		{`{"type":"Topology","objects":{},"arcs":[]}`, "TopoJSON"},
		{"```json\n" + pretixText + "\n```", "is JSON with other text around it"},
		{"// from the designer\n" + pretixText, "is JSON with other text around it"},
		{"export default " + pretixText + ";", "is JSON with other text around it"},
		{`{"error":"not logged in"}`, "is JSON, but not a chart"},
		{`[{"row":"A","seat":1},{"row":"A","seat":2}]`, "is a list in JSON, which cannot be read: list its seats in a spreadsheet"},
		{"%PDF-1.7\n%\xe2\xe3\xcf\xd3\n", "a PDF document"},
		{drawn(png.Encode), "PNG"},
		{drawn(func(w io.Writer, i image.Image) error { return jpeg.Encode(w, i, nil) }), "JPEG"},
		{drawn(func(w io.Writer, i image.Image) error { return gif.Encode(w, i, nil) }), "GIF"},
		{"BM\x9a\x00\x00\x00\x00\x00", "BMP"},
		{"RIFF\x10\x00\x00\x00WEBPVP8 ", "WebP"},
		{"\x00\x00\x00\x18ftypheic\x00\x00\x00\x00", "HEIC"},
		{"<!DOCTYPE html>\n<html><body><form>Log in</form>", "a web page: if you expected a download, log in"},
		{"<html><body><table><tr><td>seat_id", "a web page with a table"},
		{"<kml xmlns=\"http://www.opengis.net/kml/2.2\"/>", "KML"},
		{"<?xml version=\"1.0\"?><Workbook xmlns=\"urn:schemas-microsoft-com:office:spreadsheet\">", "Excel 2003 workbook"},
		{"<seats><seat/></seats>", "is XML, but not a chart"},
		{"  0\r\nSECTION\r\n  2\r\nHEADER\r\n", "DXF"},
		{"AC1032\x00\x00\x00\x00", "DWG"},
		{`{\rtf1\ansi Seats}`, "RTF"},
		{packed.String(), "packed (gzip): unpack it first"},
		{ole("Workbook"), "an old Excel workbook (.xls)"},
		{ole("WordDocument"), "a Word document"},
		{ole("EncryptedPackage"), "password-protected"},
		{zipped("word/document.xml"), "a Word document"},
		{zipped("mimetype=application/vnd.oasis.opendocument.text", "content.xml"), "an OpenDocument text"},
		{zipped("seats.csv=" + csvText), "a ZIP archive: unpack it first"},
		{zipped("seats.csv")[:30], "a corrupt ZIP archive"},
	} {
		for _, format := range append([]string{""}, Formats...) {
			_, err := Import([]byte(in.data), format, "text/csv")
			var bad *chart.BadChart
			if !errors.As(err, &bad) || !errors.Is(err, ErrUnknownFormat) || len(bad.Problems) != 1 ||
				!strings.Contains(bad.Problems[0].Problem, in.want) || !strings.Contains(bad.Problems[0].Problem, "Usher reads") {
				t.Errorf("%q as %q: %v; want %s", in.data[:min(len(in.data), 20)], format, err, in.want)
			}
		}
	}
}

func TestUnknownBinaryFile(t *testing.T) {
	checkRefused(t, "\x01\x02\x03\x00\x05\x06\x07\x08", "", "line 1: is not text")
}

// A table remains a table even if its first cell looks like the beginning of another format.
func TestTablesThatLookOtherwise(t *testing.T) {
	for _, first := range []string{"BM", "AC10", "[Draft] Town Hall", "{Draft}", "0", "# exported", "const"} {
		if format, err := detect([]byte(first+",,,,\n"+csvText), ""); format != "csv" {
			t.Errorf("%s: %q, %v", first, format, err)
		}
	}
}
