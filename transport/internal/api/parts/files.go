package parts

import (
	"io"
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/exports"
)

// Download returns a response that streams a file of a content type. what names the content in the log.
type Download func(what, kind string, header http.Header, write func(io.Writer) error) dispatch.Response

// Sheet responds with a CSV or XLSX file of this name.
func (d Download) Sheet(name string, f exports.Format, write func(io.Writer) error) dispatch.Response {
	kind := f.Media
	if kind == answer.TypeCSV {
		kind = CSVWithHeader
	}
	return d(name, kind, Attachment(name, f.Media), write)
}

// ReadFormat reads which of the offered formats a list is to have.
func ReadFormat(c *dispatch.Request, offers ...string) exports.Format {
	f := exports.Format{Media: c.Format(offers...), BOM: c.Query().Flag("bom"), Readable: c.Query().Flag("readable")}
	if f.Readable && !f.IsSheet() {
		c.Query().Refuse("readable", "is only for CSV and XLSX")
	}
	if f.BOM && f.Media != answer.TypeCSV {
		c.Query().Refuse("bom", "is only for CSV")
	}
	return f
}

// Attachment returns the header that makes a browser save a CSV, XLSX or NDJSON file under this name.
func Attachment(name, media string) http.Header {
	extension := ".ndjson"
	switch media {
	case answer.TypeCSV:
		extension = ".csv"
	case answer.TypeXLSX:
		extension = ".xlsx"
	}
	return http.Header{"Content-Disposition": {`attachment; filename="` + strings.ReplaceAll(name, ":", "-") + extension + `"`}}
}

// CSVWithHeader is the content type of CSV whose first line names the columns.
const CSVWithHeader = answer.TypeCSV + "; charset=utf-8; header=present"
