package api

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/bookinglist"
	"github.com/usherhq/usher/transport/internal/boxoffice/codelist"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file defines the two routes that import bookings from another system. One takes the bookings as JSON. The other takes a
// spreadsheet, which package bookinglist converts to the same items. Both report a result for each booking.

// importRoutes returns the routes for the bookings of other systems.
func (a *API) importRoutes() []Route {
	return []Route{
		dispatch.Define("POST", "/v1/bookings/import", access.Run, importInScope, readImport, a.importAll, dispatch.Items).If(a.Backend.ImportBookings != nil),
		dispatch.Define("POST", "/v1/bookings/import-file", access.Run, fileInScope, a.readBookingFile, a.importFile, dispatch.OK).Long().If(a.Backend.ImportBookings != nil),
	}
}

// maxImportBody is the most bytes of an import: 1,000 bookings with long orders.
const maxImportBody = 8 << 20

func readImport(c *Request) engine.ImportRequest {
	body := c.BodyOf(maxImportBody)
	body.AtMost("items", engine.MaxImport)
	r := engine.ImportRequest{DryRun: body.Flag("dry_run", false), Items: request.Objects(body, "items", readImportItem)}
	r.Override = readOverride(c, body.Flag("override", false))
	_ = c.IdempotencyKey() // the order references make an import safe to retry
	return r
}

func readImportItem(body *request.Fields) engine.ImportItem {
	it := engine.ImportItem{EventID: body.Text("event_id"), HolderID: body.OptionalText("holder_id"), PaymentID: body.TextOrEmpty("payment_id")}
	if body.Has("seat_ids") || !body.Has("areas") {
		it.SeatIDs = body.Texts("seat_ids")
	}
	it.Areas = request.OptionalObjects(body, "areas", request.Area)
	if at := body.OptionalText("booked_at"); at != "" {
		t, err := time.Parse(time.RFC3339, at)
		if err != nil {
			body.Refuse("booked_at", "must be a time such as 2029-11-30T18:05:00Z")
		}
		it.BookedAt = t
	}
	it.Amount = optionalAmount(body)
	body.AtMost("tickets", engine.MaxSeatsPerHold)
	it.Tickets = request.OptionalObjects(body, "tickets", readImportTicket)
	it.OrderDetails = readOrder(body)
	return it
}

func readImportTicket(body *request.Fields) engine.ImportTicket {
	return engine.ImportTicket{
		SeatID: body.OptionalText("seat_id"), AreaID: body.OptionalText("area_id"), TicketType: body.TextOrEmpty("ticket_type"), Name: body.TextOrEmpty("name"), Amount: optionalAmount(body),
	}
}

func optionalAmount(body *request.Fields) *engine.Money {
	if !body.Has("amount") {
		return nil
	}
	amount := body.Object("amount")
	m := request.Money(amount)
	_ = amount.Done()
	return &m
}

type importedItem struct {
	OrderReference string              `json:"order_reference"`
	Status         engine.ImportStatus `json:"status"`
	BookingID      string              `json:"booking_id,omitempty"`
	Error          *importError        `json:"error,omitempty"`
	Warning        string              `json:"warning,omitempty"`
}

// importError says why an item was not imported.
type importError struct {
	Code   string `json:"code"` // as in a problem document, like detail
	Detail string `json:"detail"`
}

func importInScope(c *Request, r engine.ImportRequest) error {
	for i := range r.Items {
		if err := scope.CheckEvents(c.Caller.Identity, r.Items[i].EventID); err != nil {
			return err
		}
	}
	return nil
}

// importAll returns a result for each item, in their order.
func (a *API) importAll(ctx context.Context, r engine.ImportRequest) ([]importedItem, error) {
	results, err := a.Backend.ImportBookings(ctx, r)
	if err != nil {
		return nil, err
	}
	list := make([]importedItem, len(results))
	for i, it := range results {
		list[i] = importedItem{OrderReference: r.Items[i].OrderReference, Status: it.Status, BookingID: it.BookingID, Warning: it.Warning}
		if it.Err != nil {
			p := problem.Of(it.Err)
			list[i].Error = &importError{p.Code, p.Detail}
		}
	}
	return list, nil
}

// maxFileTickets bounds the memory and the response for one file. It is more than the largest stadiums have.
const maxFileTickets = 120_000

// bookingFile is a request with a file of bookings as its body.
type bookingFile struct {
	*bookinglist.List
	dryRun   bool
	override bool
}

func (a *API) readBookingFile(c *Request) bookingFile {
	// Read the options in the query, and check the scope before the file is read.
	q := c.Query()
	r := bookingFile{dryRun: q.Flag("dry_run"), override: readOverride(c, q.Flag("override"))}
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
	if r.dryRun {
		c.SkipAudit() // a person who maps columns sends many
	}
	c.IdempotencyKey() // checked, but not used: the order references make an import safe to retry
	if options.EventID != "" {
		c.Deny(scope.CheckEvents(c.Caller.Identity, options.EventID))
	}

	// Read the file. Its rows may name events, which are looked up only if they are in the caller's scope.
	data, about, ok := readUpload(c)
	if !ok {
		return r
	}
	options.Charset = about.Charset
	options.Sheet = about.Sheet
	options.Columns = about.Columns
	lookUp := bookinglist.EventsOf(c.Context(), a.Backend)
	options.Event = func(id string) (engine.Event, *chart.Chart, error) {
		if err := scope.CheckEvents(c.Caller.Identity, id); err != nil {
			return engine.Event{}, nil, err
		}
		return lookUp(id)
	}

	// Parse the bookings, and turn an ambiguous or oversized file into a problem document.
	var err error
	r.List, err = bookinglist.ReadContext(c.Context(), data, options)
	if p := unclearFile(err, readingOf(r.List)); p != nil {
		err = p
	} else if errors.Is(err, bookinglist.ErrTooLong) {
		err = &problem.Problem{Kind: problem.TooLarge, Detail: err.Error() + "; usher bookings import has no such limit"}
	}
	c.Reject(err)
	return r
}

func fileInScope(c *Request, r bookingFile) error {
	for i := range r.Bookings {
		if err := scope.CheckEvents(c.Caller.Identity, r.Bookings[i].EventID); err != nil {
			return err
		}
	}
	return nil
}

// importedFile says how a file was read, and what became of its bookings.
type importedFile struct {
	Sheet  string   `json:"sheet,omitempty"`
	Sheets []string `json:"sheets,omitempty"`
	codelist.Reading
	Warnings []chart.Problem `json:"warnings"`
	Problems []chart.Problem `json:"problems"`
	Unread   int             `json:"problems_total,omitempty"`
	Items    []importedRow   `json:"items"`
}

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

// importedRow is the result for a booking in a file, with enough of the booking for a preview.
type importedRow struct {
	Where   string               `json:"where"`
	EventID string               `json:"event_id"`
	SeatIDs []string             `json:"seat_ids,omitempty"`
	Areas   []engine.AreaRequest `json:"areas,omitempty"`
	Amount  *engine.Money        `json:"amount,omitempty"`
	importedItem
}

func (a *API) importFile(ctx context.Context, r bookingFile) (*importedFile, error) {
	out := &importedFile{
		Sheet:    r.Sheet,
		Sheets:   r.Sheets,
		Reading:  readingOf(r.List),
		Warnings: response.NeverNull(r.Warnings),
		Problems: []chart.Problem{},
		Unread:   len(r.Problems),
		Items:    make([]importedRow, 0, len(r.Bookings)),
	}
	for _, q := range r.Grouped {
		out.Problems = append(out.Problems, chart.Problem{Where: q.Where, Problem: q.Problem})
	}

	// Import the bookings in batches of the engine's maximum size. If a later batch fails, the earlier batches stay imported.
	for batch := range slices.Chunk(r.Bookings, engine.MaxImport) {
		call := engine.ImportRequest{DryRun: r.dryRun, Override: r.override, Items: make([]engine.ImportItem, len(batch))}
		for i := range batch {
			call.Items[i] = batch[i].ImportItem
		}
		results, err := a.importAll(ctx, call)
		if err != nil {
			p := *problem.Of(err)
			p.Partial = len(out.Items) > 0 && !r.dryRun
			return nil, &p
		}
		for i, it := range results {
			b := &batch[i]
			if !r.override {
				it.Warning = "" // the file's warnings have it, once
			}
			out.Items = append(out.Items, importedRow{b.Where, b.EventID, b.SeatIDs, b.Areas, b.Amount, it})
		}
	}
	return out, nil
}
