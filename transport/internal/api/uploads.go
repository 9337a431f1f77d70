package api

import (
	"errors"
	"mime"
	"time"

	"github.com/usherhq/usher/transport/internal/boxoffice/codelist"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// This file reads the files that requests bring: charts, bookings, invitations and vouchers.

const (
	maxFile     = 32 << 20        // bytes of an uploaded file
	fileTimeout = 2 * time.Minute // for it to arrive
)

// fileTypes are the content types that clients send with a file. Windows gives CSV files Excel's type. The format is found
// from the bytes.
var fileTypes = []string{
	"application/json", "text/csv", "text/plain", "text/tab-separated-values", "application/vnd.ms-excel",
	"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", "application/vnd.oasis.opendocument.spreadsheet",
	"application/octet-stream", // from clients that do not know the type
}

// readUpload reads a body that may be a spreadsheet, and the request's options for reading it. ok is false if the request has been
// rejected; c then holds the error.
func readUpload(c *Request) (data []byte, options spreadsheet.Options, ok bool) {
	options.Sheet = c.Query().Text("sheet")
	options.Columns = readMapping(c, "column")
	c.Reject(request.CheckContentType(c.Header, fileTypes...))
	data, ok = c.Upload(maxFile, fileTimeout)
	return data, options, ok
}

// charsetOf returns the charset of the request's content type, or "".
func charsetOf(c *Request) string {
	_, params, _ := mime.ParseMediaType(request.First(c.Header.Values("Content-Type")))
	return params["charset"]
}

// readMapping reads a query parameter that is given once for each KEY=VALUE.
func readMapping(c *Request, name string) map[string]string {
	mapping, err := spreadsheet.Pairs(c.Query().Texts(name))
	if err != nil {
		c.Query().Refuse(name, err.Error())
	}
	return mapping
}

// readDateOrder reads what comes first in a date such as 03/04/2029.
func readDateOrder(c *Request) string { return readEither(c, "dates", "day", "month") }

// readDecimalMark reads what separates the decimals of amounts.
func readDecimalMark(c *Request) string { return readEither(c, "decimal", "point", "comma") }

func readEither(c *Request, name, a, b string) string {
	value := c.Query().Text(name)
	if value != "" && value != a && value != b {
		c.Query().Refuse(name, "must be "+a+" or "+b)
	}
	return value
}

// unclearFile returns the problem document for an ambiguous file, with the questions to resolve. It returns nil for any other
// error.
func unclearFile(err error, r codelist.Reading) *problem.Problem {
	file, ok := errors.AsType[*spreadsheet.UnclearError](err)
	if !ok {
		return nil
	}
	p := problem.BadField("body", file.Error())
	addQuestions(p, file.Questions)
	if r.Columns != nil {
		p.Extra["columns"] = r.Columns
	}
	if r.Sheet != "" {
		p.Extra["sheet"], p.Extra["sheets"] = r.Sheet, r.Sheets
	}
	return p
}

// addQuestions adds a file's questions to a problem. Query parameters answer all but one, so the detail says where the charset goes.
func addQuestions(p *problem.Problem, questions []spreadsheet.Question) {
	p.Extra["questions"] = questions
	if questions[0].Option == "charset" {
		p.Detail += ". Use Content-Type: text/csv; charset=NAME"
	}
}

// codeListUpload is a request with a list of invitations or vouchers as its body. Key is the request's idempotency key.
type codeListUpload[T any] struct {
	EventID, Key string
	codelist.List[T]
}

// readCodeList decodes an uploaded list of the given kind: invitations or vouchers.
func readCodeList[T any](c *Request, kind codelist.Kind[T]) codeListUpload[T] {
	r := codeListUpload[T]{EventID: c.Path("event_id"), Key: c.IdempotencyKey()}
	if data, o, ok := readUpload(c); ok {
		var err error
		r.List, err = kind.Read(c.Context(), data, charsetOf(c), o)
		if p := unclearFile(err, r.Reading); p != nil {
			err = p
		}
		c.Reject(err)
	}
	return r
}
