package api

import (
	"io"
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/codelist"
	"github.com/usherhq/usher/transport/internal/boxoffice/exports"
	"github.com/usherhq/usher/transport/internal/response"
)

// listRequest is a request for one page of a list as JSON, or for all of it in another format.
type listRequest[Query any] struct {
	query Query
	media string
}

type exportRequest[Query any] struct {
	query Query
	exports.Format
	entries bool // for bookings: a row for each payment and refund, not each ticket
}

// download streams a file. If write fails after the first byte, the connection is dropped, so that the client sees that the file
// is incomplete.
func (a *API) download(what, contentType string, header http.Header, write func(io.Writer) error) Response {
	return Response{Type: contentType, Stream: func(w http.ResponseWriter, r *http.Request) error {
		body := response.NewStream(w, contentType, header)

		// A download can outlast the caller's credentials.
		body.Allowed = func() error { return a.Reauthenticate(r.Context()) }
		err := write(body)
		switch {
		case err == nil && body.Bytes == 0:
			_, err = body.Write(nil) // an empty list: send only the headers
		case err != nil && body.Bytes > 0:
			body.BreakOff(a.Log, r, "usher: a list of "+what+" was not completed", err)
		}
		return err
	}}
}

func (a *API) downloadSheet(name string, f exports.Format, write func(io.Writer) error) Response {
	contentType := f.Media
	if contentType == response.TypeCSV {
		contentType = csvWithHeader
	}
	return a.download(name, contentType, attachment(name, f.Media), write)
}

func readFormat(c *Request, offers ...string) exports.Format {
	f := exports.Format{Media: c.Format(offers...), BOM: c.Query().Flag("bom"), Readable: c.Query().Flag("readable")}
	if f.Readable && !f.IsSheet() {
		c.Query().Refuse("readable", "is only for CSV and XLSX")
	}
	if f.BOM && f.Media != response.TypeCSV {
		c.Query().Refuse("bom", "is only for CSV")
	}
	return f
}

func attachment(name, media string) http.Header {
	extension := ".ndjson"
	switch media {
	case response.TypeCSV:
		extension = ".csv"
	case response.TypeXLSX:
		extension = ".xlsx"
	}
	return http.Header{"Content-Disposition": {`attachment; filename="` + strings.ReplaceAll(name, ":", "-") + extension + `"`}}
}

const csvWithHeader = response.TypeCSV + "; charset=utf-8; header=present"

func readPaging(c *Request, media string) (after string, limit int) {
	after, limit = c.Query().Page()
	c.Consistency()
	wantsPage := limit != 0 || after != ""
	if wantsPage && media != response.TypeJSON {
		c.Query().Refuse("limit", "cannot be used with "+media+", and neither can after")
	}
	return after, limit
}

func downloadCodes[T any](a *API, what, eventID string, open func(io.Writer) (codelist.Writer[T], error),
	page func(after string) (items []T, next string, err error),
) Response {
	return a.download(what, csvWithHeader, attachment(what+"-"+eventID, response.TypeCSV), func(w io.Writer) error {
		return exports.Pages(w, func(w io.Writer) (exports.Writer[T], error) { return open(w) }, page)
	})
}
