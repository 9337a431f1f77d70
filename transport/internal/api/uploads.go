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

const (
	maxFile     = 32 << 20 // bytes of an uploaded file
	fileTimeout = 2 * time.Minute
)

// fileTypes includes Excel's type, which Windows gives to CSV files. The format is found from the bytes.
var fileTypes = []string{
	"application/json", "text/csv", "text/plain", "text/tab-separated-values", "application/vnd.ms-excel",
	"application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", "application/vnd.oasis.opendocument.spreadsheet",
	"application/octet-stream", // from clients that do not know the type
}

// readUpload returns false if the request has been rejected.
func readUpload(c *Request) (data []byte, options spreadsheet.Options, ok bool) {
	options.Sheet = c.Query().Text("sheet")
	options.Columns = readMapping(c, "column")
	c.Reject(request.CheckContentType(c.Header, fileTypes...))
	data, ok = c.Upload(maxFile, fileTimeout)
	return data, options, ok
}

func charsetOf(c *Request) string {
	_, params, _ := mime.ParseMediaType(request.First(c.Header.Values("Content-Type")))
	return params["charset"]
}

func readMapping(c *Request, name string) map[string]string {
	mapping, err := spreadsheet.Pairs(c.Query().Texts(name))
	if err != nil {
		c.Query().Refuse(name, err.Error())
	}
	return mapping
}

func readDateOrder(c *Request) string { return readEither(c, "dates", "day", "month") }

func readDecimalMark(c *Request) string { return readEither(c, "decimal", "point", "comma") }

func readEither(c *Request, name, a, b string) string {
	value := c.Query().Text(name)
	if value != "" && value != a && value != b {
		c.Query().Refuse(name, "must be "+a+" or "+b)
	}
	return value
}

// unclearFile returns nil unless err is about an ambiguous file.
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

// addQuestions adds a file's questions to a problem. The detail says where the charset goes, because only that answer is not a
// query parameter.
func addQuestions(p *problem.Problem, questions []spreadsheet.Question) {
	p.Extra["questions"] = questions
	if questions[0].Option == "charset" {
		p.Detail += ". Use Content-Type: text/csv; charset=NAME"
	}
}

type codeListUpload[T any] struct {
	EventID, Key string
	codelist.List[T]
}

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
