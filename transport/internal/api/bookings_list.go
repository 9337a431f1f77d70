package api

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/exports"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

var bookingStates = []engine.BookingStatus{engine.BookingBooked, engine.BookingCancelled}

func readBookingQuery(c *Request) exportRequest[engine.BookingQuery] {
	q := c.Query()
	holderValid := c.ActFor(q.Text("holder_id"))
	query := engine.BookingQuery{
		EventID:        q.Text("event_id"),
		HolderID:       c.Caller.Holder,
		Status:         engine.BookingStatus(q.Text("status")),
		Code:           q.Text("code"),
		SeatID:         q.Text("seat_id"),
		OrderReference: q.Text("order_reference"),
		Email:          q.Text("email"),
		Name:           q.Text("name"),
		Metadata:       q.Text("metadata"),
		Owed:           q.Flag("owed"),
		Search:         q.Text("q"),
	}
	if sort := q.Text("sort"); sort == "newest" {
		query.Newest = true
	} else if sort != "" {
		q.Refuse("sort", "must be newest")
	}
	query.After, query.Limit = q.Page()
	if query.Status != "" && !slices.Contains(bookingStates, query.Status) {
		q.Refuse("status", fmt.Sprintf("%q is not one of %s", query.Status, request.Joined(bookingStates)))
	}

	hasFilter := cmp.Or(query.Search, query.EventID, query.HolderID, query.Code, query.OrderReference, query.Email, query.Name, query.Metadata) != ""
	if holderValid && !query.Newest && !hasFilter {
		q.Refuse("event_id", "is missing, and so are holder_id, code, order_reference, email, name, metadata, q and sort: one of them is required")
	}

	format := readFormat(c, response.TypeJSON, response.TypeNDJSON, response.TypeCSV, response.TypeXLSX)
	media := format.Media
	entries := q.Flag("ledger") // a row for each payment and refund, instead of each ticket
	if entries && !format.IsSheet() {
		q.Refuse("ledger", "is only for CSV and XLSX: in JSON each booking has its ledger")
	}
	c.Consistency()
	if media != response.TypeJSON && query.Limit != 0 {
		q.Refuse("limit", "cannot be used with "+media)
	}
	return exportRequest[engine.BookingQuery]{query, format, entries}
}

func bookingsInScope(c *Request, r exportRequest[engine.BookingQuery]) error {
	return scope.CheckFilter(c.Caller.Identity, r.query.EventID)
}

// exportPage is the most bookings of an export that are in memory at once.
const exportPage = 100

// listBookings responds with one page as JSON, or streams all bookings in another format. Bookings that are made during an export
// may or may not be in it.
func (a *API) listBookings(ctx context.Context, r exportRequest[engine.BookingQuery]) (Response, error) {
	if r.Media == response.TypeJSON {
		page, err := a.bookingPage(ctx, r.query)
		return dispatch.OK(page), err
	}

	contentType := r.Media
	if contentType == response.TypeCSV {
		contentType = csvWithHeader
	}
	name, open := a.bookingLayout(ctx, r)
	r.query.Scan = new(engine.BookingScan) // shared by all pages of the export

	return a.download("bookings", contentType, attachment(name, r.Media), func(w io.Writer) error {
		return exports.Pages(w, open, func(after string) ([]engine.Booking, string, error) {
			r.query.After = cmp.Or(after, r.query.After)
			r.query.Limit = exportPage
			page, err := a.bookingPage(ctx, r.query)
			if err == nil && page.Incomplete {
				err = engine.ErrHalted // a file has no way to say that it is incomplete
			}
			return page.Items, page.Next, err
		})
	}), nil
}

// bookingLayout returns an export's file name, and the function that begins the file.
func (a *API) bookingLayout(ctx context.Context, r exportRequest[engine.BookingQuery]) (name string, open func(io.Writer) (exports.Writer[engine.Booking], error)) {
	if r.Readable {
		name = "orders"
		begin := (*exports.Names).Orders
		if r.entries {
			name = "ledger"
			begin = (*exports.Names).Ledgers
		}
		return name, func(w io.Writer) (exports.Writer[engine.Booking], error) {
			return begin(exports.NewNames(ctx, a.Backend), r.Format, w, r.query.EventID)
		}
	}

	name = "bookings"
	begin := exports.Bookings
	if r.entries {
		name = "ledger"
		begin = exports.Ledgers
	}
	selection := exports.Selection{EventID: r.query.EventID, Event: func(id string) (engine.Event, error) { return a.Backend.Event(ctx, id) }}
	return name, func(w io.Writer) (exports.Writer[engine.Booking], error) { return begin(r.Format, w, selection) }
}

func (a *API) bookingPage(ctx context.Context, q engine.BookingQuery) (engine.BookingPage, error) {
	q.Scope = scope.Of(ctx)
	page, err := a.Backend.Bookings(ctx, q)
	page.Items = response.List(page.Items, response.Booking)
	return page, err
}
