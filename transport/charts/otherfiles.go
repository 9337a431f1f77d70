package charts

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

const (
	listSeats   = ", which cannot be read: list its seats in a spreadsheet, one per line. " + forms
	saveSheet   = ": open it and save it as .xlsx or CSV. " + forms
	unpackFirst = ": unpack it first. " + forms
)

var signatures = []struct{ begins, kind string }{
	{"%PDF-", "a PDF document" + listSeats},
	{"%!PS", "a PostScript drawing" + listSeats},
	{"\x89PNG", "an image (PNG)" + listSeats},
	{"\xff\xd8\xff", "an image (JPEG)" + listSeats},
	{"GIF8", "an image (GIF)" + listSeats},
	{"II*\x00", "an image (TIFF)" + listSeats},
	{"MM\x00*", "an image (TIFF)" + listSeats},
	{"8BPS", "a Photoshop image" + listSeats},
	{`{\rtf`, "a text document (RTF)" + listSeats},
	{"\x1f\x8b", "packed (gzip)" + unpackFirst},
	{"BZh9", "packed (bzip2)" + unpackFirst},
	{"\xfd7zXZ", "packed (xz)" + unpackFirst},
	{"\x28\xb5\x2f\xfd", "packed (zstd)" + unpackFirst},
	{"7z\xbc\xaf", "an archive (7z)" + unpackFirst},
	{"Rar!", "an archive (RAR)" + unpackFirst},
	{"SQLite format 3\x00", "a database (SQLite)" + listSeats},
}

// otherFile describes a file that cannot be a chart, in words that follow "is". It returns "" for a file that may be one.
func otherFile(data []byte) string {
	text := bytes.TrimLeft(data, " \t\r\n")
	if len(text) == 0 {
		return "empty: " + forms
	}
	for _, s := range signatures {
		if bytes.HasPrefix(data, []byte(s.begins)) {
			return s.kind
		}
	}
	binary := bytes.IndexByte(data[:min(len(data), 4096)], 0) >= 0
	switch {
	case binary && bytes.HasPrefix(data, []byte("BM")):
		return "an image (BMP)" + listSeats
	case binary && bytes.HasPrefix(data, []byte("AC10")):
		return "an AutoCAD drawing (DWG)" + listSeats
	case bytes.HasPrefix(data, []byte("RIFF")) && bytes.HasPrefix(data[min(len(data), 8):], []byte("WEBP")):
		return "an image (WebP)" + listSeats
	case bytes.HasPrefix(data[min(len(data), 4):], []byte("ftyp")):
		return "an image or video (HEIC, AVIF or MP4)" + listSeats
	case bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")):
		return oldOffice(data)
	case bytes.HasPrefix(data, []byte("PK\x03\x04")) || bytes.HasPrefix(data, []byte("PK\x05\x06")):
		return archive(data)
	case text[0] == '<':
		return markup(text)
	case dxf.Match(data[:min(len(data), 4096)]):
		return "an AutoCAD drawing (DXF)" + listSeats
	case wrappedJSON.Match(text[:min(len(text), 4096)]):
		return "JSON with other text around it: keep only what is between the first { and the last }. " + forms
	}
	return ""
}

// dxf matches group codes and values on alternating lines. Comments (999) may come first.
var dxf = regexp.MustCompile(`^\s*(999\r?\n.*\r?\n\s*)*0\r?\nSECTION\r?\n`)

// wrappedJSON matches JSON inside source code, comments or chat messages. In a table, no line after such a beginning
// starts with a bracket.
var wrappedJSON = regexp.MustCompile("^(```|//|/\\*|#|(export|module|var|let|const)\\b)[^\n{]*(\n\\s*)?{")

// oldOffice identifies an Office 97 file by the UTF-16 names in its directory.
func oldOffice(data []byte) string {
	has := func(name string) bool {
		return bytes.Contains(data, []byte(strings.Join(strings.Split(name, ""), "\x00")))
	}
	switch {
	case has("EncryptedPackage"):
		return "password-protected: open it and save it without a password. " + forms
	case has("Workbook"):
		return "an old Excel workbook (.xls)" + saveSheet
	case has("WordDocument"):
		return "a Word document" + listSeats
	}
	return "an old Office document" + listSeats
}

func archive(data []byte) string {
	r, err := spreadsheet.Unzip(data)
	if err != nil {
		return strings.TrimPrefix(err.Error(), "is ") + ": copy or save it again. " + forms
	}
	has := func(begin string) bool {
		return slices.ContainsFunc(r.File, func(f *zip.File) bool { return strings.HasPrefix(f.Name, begin) })
	}
	head := data[:min(len(data), 200)] // an OpenDocument file begins with its media type, uncompressed
	switch {
	case has("xl/"):
		return ""
	case bytes.Contains(head, []byte("opendocument.spreadsheet")):
		return ""
	case bytes.Contains(head, []byte("opendocument.")):
		return "an OpenDocument text or drawing" + listSeats
	case has("Index/Document.iwa"):
		return "an Apple Numbers or Pages document: export it as Excel or CSV. " + forms
	case has("word/"):
		return "a Word document" + listSeats
	case has("ppt/"):
		return "a PowerPoint presentation" + listSeats
	case has("doc.kml"):
		return "a map (KMZ)" + listSeats
	}
	return "a ZIP archive" + unpackFirst
}

func markup(text []byte) string {
	d := xml.NewDecoder(bytes.NewReader(text[:min(len(text), 64<<10)]))
	d.Strict = false
	for {
		token, err := d.RawToken()
		if err != nil {
			return "XML, but not a chart: " + forms
		}
		switch t := token.(type) {
		case xml.Directive:
			if strings.HasPrefix(strings.ToLower(string(t)), "doctype html") {
				return webPage(text)
			}
		case xml.StartElement:
			switch name := strings.ToLower(t.Name.Local); name {
			case "svg":
				return "an SVG drawing" + listSeats
			case "kml":
				return "a map (KML)" + listSeats
			case "gpx", "osm":
				return "a map (" + strings.ToUpper(name) + ")" + listSeats
			case "workbook":
				return "an Excel 2003 workbook (XML)" + saveSheet
			case "html", "head", "body", "script", "meta", "div", "table":
				return webPage(text)
			}
			return "XML, but not a chart: " + forms
		}
	}
}

// webPage says what to do with a web page. Some applications save one as .xls.
func webPage(text []byte) string {
	if bytes.Contains(bytes.ToLower(text), []byte("<table")) {
		return "a web page with a table: open it in a spreadsheet application and save it as .xlsx or CSV. " + forms
	}
	return "a web page: if you expected a download, log in to that site first. " + forms
}
