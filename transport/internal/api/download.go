package api

import (
	"io"
	"net/http"

	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/api/parts"
	"github.com/usherhq/usher/transport/internal/codelist"
	"github.com/usherhq/usher/transport/internal/exports"
)

// listRequest is a request for one page of a list as JSON, or for all of it in another format.
type listRequest[Query any] struct {
	query Query
	media string
}

// exportRequest is a request for a list that package exports can write.
type exportRequest[Query any] struct {
	query Query
	exports.Format
	entries bool // a row for each entry of the bookings' ledgers
}

var readFormat, attachment = parts.ReadFormat, parts.Attachment

// download returns a response that streams a file. If write fails after the first byte, the connection is dropped, so that the
// client sees that the file is incomplete. what names the content in the log. The pipeline gives each download a slot.
func (a *API) download(what, kind string, header http.Header, write func(io.Writer) error) Response {
	return Response{Type: kind, Stream: func(w http.ResponseWriter, r *http.Request) error {
		body := answer.NewStream(w, kind, header)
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

const csvWithHeader = parts.CSVWithHeader

// readPaging reads the page of a list of codes. The list as CSV has no pages.
func readPaging(c *Request, media string) (after string, limit int) {
	after, limit = c.Query().Page()
	c.Consistency()
	if media == answer.TypeCSV && (limit != 0 || after != "") {
		c.Query().Refuse("limit", "cannot be used with "+media+", and neither can after")
	}
	return after, limit
}

// downloadCodes responds with all pages of an event's list as CSV.
func downloadCodes[T any](a *API, what, eventID string, open func(io.Writer) (codelist.Writer[T], error),
	page func(after string) (items []T, next string, err error),
) Response {
	return a.download(what, csvWithHeader, attachment(what+"-"+eventID, answer.TypeCSV), func(w io.Writer) error {
		return exports.Pages(w, func(w io.Writer) (exports.Writer[T], error) { return open(w) }, page)
	})
}
