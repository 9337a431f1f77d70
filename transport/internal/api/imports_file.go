package api

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/bookinglist"
	"github.com/usherhq/usher/transport/internal/boxoffice/codelist"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// maxFileTickets bounds the memory and the response for one file. It is more than the largest stadiums have.
const maxFileTickets = 120_000

type bookingFile struct {
	*bookinglist.List

	dryRun   bool
	override bool

	intercepted *engine.ImportRequest // the whole file, as an interceptor has left it; nil without one
}

func (f *bookingFile) request(from, to int) engine.ImportRequest {
	if f.intercepted != nil {
		r := *f.intercepted
		r.Items = r.Items[from:to]
		return r
	}
	r := engine.ImportRequest{DryRun: f.dryRun, Override: f.override, Items: make([]engine.ImportItem, to-from)}
	for i := range r.Items {
		r.Items[i] = f.Bookings[from+i].ImportItem
	}
	return r
}

var errRowsChanged = errors.New("usher: Config.Intercept has changed the number of bookings in a file, so the results would not match its rows")

func (a *API) readBookingFile(c *Request) bookingFile {
	q := c.Query()
	file := bookingFile{dryRun: q.Flag("dry_run"), override: readOverride(c, q.Flag("override"))}
	options := bookinglist.Options{
		EventID: q.Text("event_id"), Currency: q.Text("currency"), Decimal: readDecimalMark(c), Dates: readDateOrder(c), AreaID: q.Text("area"), MaxTickets: maxFileTickets,
		Statuses: readMapping(c, "status"), Products: readMapping(c, "product"), Performances: readMapping(c, "performance"),
	}
	if name := q.Text("timezone"); name != "" {
		var err error
		options.Zone, err = time.LoadLocation(name)
		if err != nil || name == "Local" {
			q.Refuse("timezone", "must be a time zone such as Europe/Berlin")
		}
	}
	if file.dryRun {
		c.SkipAudit() // a user sends many dry runs while mapping the columns
	}
	c.IdempotencyKey() // checked, but not used: the order references make an import safe to retry
	if options.EventID != "" {
		c.Deny(scope.CheckEvents(c.Caller.Identity, options.EventID))
	}

	// Events that the rows name are looked up only if they are in the caller's scope.
	data, about, ok := readUpload(c)
	if !ok {
		return file
	}
	options.Charset = charsetOf(c)
	options.Sheet = about.Sheet
	options.Columns = about.Columns
	lookUp := bookinglist.EventsOf(c.Context(), a.Engine)
	options.Event = func(id string) (engine.Event, *chart.Chart, error) {
		if err := scope.CheckEvents(c.Caller.Identity, id); err != nil {
			return engine.Event{}, nil, err
		}
		return lookUp(id)
	}
	options.Series = bookinglist.SeriesOf(c.Context(), a.Engine)

	var err error
	file.List, err = bookinglist.ReadContext(c.Context(), data, options)
	if p := unclearFile(err, readingOf(file.List)); p != nil {
		err = p
	} else if errors.Is(err, bookinglist.ErrTooLong) {
		err = &problem.Problem{Kind: problem.TooLarge, Detail: err.Error() + "; usher bookings import has no such limit"}
	}
	c.Reject(err)
	return file
}

func fileInScope(c *Request, r bookingFile) error {
	for i := range r.Bookings {
		if err := itemInScope(c, &r.Bookings[i].ImportItem); err != nil {
			return err
		}
	}
	return nil
}

func (a *API) importFile(ctx context.Context, file bookingFile) (*importedFile, error) {
	if file.intercepted != nil && len(file.intercepted.Items) != len(file.Bookings) {
		return nil, errRowsChanged
	}
	out := &importedFile{
		Sheet:    file.Sheet,
		Sheets:   file.Sheets,
		Reading:  readingOf(file.List),
		Warnings: response.NeverNull(file.Warnings),
		Problems: []chart.Problem{},
		Unread:   len(file.Problems),
		Items:    make([]importedRow, 0, len(file.Bookings)),
	}

	for _, group := range file.Grouped {
		out.Problems = append(out.Problems, chart.Problem{Where: group.Where, Problem: group.Problem})
	}

	// If a batch fails, the earlier ones stay imported.
	for len(out.Items) < len(file.Bookings) {
		from := len(out.Items)
		to := from + bookinglist.Batch(file.Bookings[from:], engine.MaxImport)
		call := file.request(from, to)
		results, err := a.importAll(ctx, call)
		if err != nil {
			p := *problem.Of(err)
			p.Partial = len(out.Items) > 0 && !call.DryRun
			return nil, &p
		}
		for i, result := range results {
			b := &file.Bookings[from+i]
			if !file.override {
				result.Warning = "" // the file's own warnings already say this, once for all bookings
			}
			out.Items = append(out.Items, importedRow{b.Where, b.EventID, b.Through, b.SeatIDs, b.Areas, b.TicketCount, b.Amount, result})
		}
	}
	return out, nil
}

type importedFile struct {
	Sheet  string   `json:"sheet,omitempty"`
	Sheets []string `json:"sheets,omitempty"`
	codelist.Reading
	Warnings []chart.Problem `json:"warnings"`
	Problems []chart.Problem `json:"problems"`
	Unread   int             `json:"problems_total,omitempty"`
	Items    []importedRow   `json:"items"`
}

// readingOf describes how a file's columns were understood. list may be nil.
func readingOf(list *bookinglist.List) codelist.Reading {
	if list == nil {
		return codelist.Reading{}
	}
	columns := make([]spreadsheet.Reading, len(list.Columns))
	for i, c := range list.Columns {
		columns[i] = spreadsheet.Reading{Header: c.Header, Field: c.Field, Example: c.Example, Samples: list.Samples[i]}
	}
	return codelist.Reading{Columns: columns, Guessed: list.Guessed, Sheet: list.Sheet, Sheets: list.Sheets}
}

type importedRow struct {
	Where   string               `json:"where"`
	EventID string               `json:"event_id"`
	Through string               `json:"through,omitempty"`
	SeatIDs []string             `json:"seat_ids,omitempty"` // of the first event, like Areas
	Areas   []engine.AreaRequest `json:"areas,omitempty"`
	Tickets int                  `json:"ticket_count"`
	Amount  *engine.Money        `json:"amount,omitempty"`
	importedItem
}
