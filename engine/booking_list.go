package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// BookingQuery selects bookings. All fields that are set must match, and at least one besides Status and Owed is required. Order
// details are matched regardless of letter case and white space.
type BookingQuery struct {
	EventID  string
	HolderID string
	Status   BookingStatus // empty: any
	Owed     bool          // only bookings with refunds that have yet to be paid out

	// Code is a Booking.Code as somebody has typed it. Case, spaces and dashes do not matter, O is 0, and I and L are 1. A typo
	// gives an *InvalidError. Very rarely, bookings of two events have the same code.
	Code string

	// SeatID selects the booking that has this seat of the event now. It requires EventID, and cannot be combined with Code or
	// order details. An unknown seat gives ErrUnknownSeat.
	SeatID string

	OrderReference string
	Email          string
	Name           string // one or more words from the buyer's name, or from one of the names on tickets
	Metadata       string // KEY:VALUE of a metadata entry

	// Search is text that staff type or scan. It can be a booking's id or code, a ticket, or part of a name, an e-mail address or an
	// order number. If EventID is set, it can also be a seat. Exact matches come first, and it implies Newest. Without EventID,
	// archived events are searched only for exact matches and for whole words of names.
	Search string
	// Newest lists the newest bookings first, over all events. It and Search can be combined only with EventID, HolderID, Status
	// and Owed.
	Newest bool

	After string // BookingPage.Next of the previous page of the same query
	Limit int    // 1…1000; 0 means 100. A page of large bookings is shorter

	Scope *access.Identity // list only what this caller may see; see InScope

	// Scan makes it cheap to read all pages of a query with Search or Newest: give each page the same new(BookingScan). Without
	// it, each page looks at all events again.
	Scan *BookingScan
}

// BookingScan keeps a search from one page to the next. It is not safe for concurrent use.
type BookingScan bookings.Scan

// BookingPage is one page of bookings, by event, oldest first, unless the query has Search or Newest.
type BookingPage struct {
	Items []Booking `json:"items"`
	Next  string    `json:"next,omitempty"` // empty on the last page
	// Incomplete means that items may be missing, because a group has halted: see ErrHalted.
	Incomplete bool `json:"incomplete,omitempty"`
}

// Bookings lists the bookings of an event, of a holder, or of a holder for one event. A multi-event booking is in the
// list of each event, and once in a holder's list; it always has all its items. The pages together contain every
// booking that existed when the first page was read, none twice, and some newer ones.
//
// Errors: ErrUnknownEvent, *InvalidError, read errors.
func (eng *Engine) Bookings(ctx context.Context, q BookingQuery) (BookingPage, error) {
	e := instanceOf(eng)
	query, err := q.check()
	if err := e.checkReady(ctx, err); err != nil {
		return BookingPage{}, err
	}

	// Wait for each group's replica at most once.
	ctx = replicas.OneRead(ctx)

	read := func(record records.Ref) (b Booking, ok bool, err error) {
		b, err = readBookingOfRecord(ctx, record)
		if errors.Is(err, ErrUnknownBooking) {
			return b, false, nil // the first event's group has lost it, or does not know it yet
		}
		if err != nil || !q.selects(&b) {
			return b, false, err
		}

		// The server may limit the memory of one read.
		return b, true, replicas.Use(ctx, bookingBytes+ticketBytes*len(b.Tickets))
	}

	var page records.Page[Booking]
	if q.searches() {
		page, err = bookings.Search(ctx, e.catalog, e.access, bookings.Query{BookingQuery: query, Text: strings.TrimSpace(q.Search), Owed: q.Owed, Scan: (*bookings.Scan)(q.Scan)}, read)
	} else {
		page, err = records.Bookings(ctx, e.catalog, query, read)
	}
	if err != nil {
		return BookingPage{}, err
	}
	return BookingPage(page), nil
}

// readBookingOfRecord returns a record's whole booking. The scan has already waited for the freshness of the record's group, but
// not for that of other groups.
func readBookingOfRecord(ctx context.Context, record records.Ref) (Booking, error) {
	whole, err := records.WholeBooking(ctx, record)
	if err != nil {
		return Booking{}, err
	}
	reader := txn.AsIs
	if whole.Event.Group != record.Event.Group {
		reader = txn.Fresh
	}
	return readBooking(ctx, whole.Event, whole.Number, reader, currentState)
}

// bookingBytes and ticketBytes are estimates of memory use.
const bookingBytes, ticketBytes = 1 << 10, 400

// maxSearch is in bytes. A signed ticket fits.
const maxSearch = 2048

func (q *BookingQuery) searches() bool { return q.Search != "" || q.Newest }

func (q *BookingQuery) check() (out records.BookingQuery, err error) {
	if err := cmp.Or(input.PageLimit(&q.Limit), input.OneOf("status", q.Status, BookingBooked, BookingCancelled)); err != nil {
		return out, err
	}
	if err := q.checkFilters(); err != nil {
		return out, err
	}

	if q.HolderID != "" {
		q.HolderID, err = input.Holder(q.HolderID)
		if err != nil {
			return out, err
		}
	}
	out = records.BookingQuery{EventID: q.EventID, HolderID: q.HolderID, SeatID: q.SeatID, State: bookingStates[q.Status], After: q.After, Limit: q.Limit, Scope: q.Scope}
	if q.Code != "" {
		code, err := publicid.ParseCode(q.Code)
		if err != nil {
			return out, input.Invalid("code", "%v", err)
		}
		out.Code = &code
	}
	out.Order, err = billing.OrderQuery(q.OrderReference, q.Email, q.Name, q.Metadata)

	// List keeps a page's cursor from being accepted for another query.
	out.List = func(epoch string) []string {
		list := []string{"bookings", q.EventID, q.HolderID, string(q.Status), epoch}
		if !out.Order.IsZero() {
			list = append(list, q.OrderReference, q.Email, q.Name, q.Metadata)
		}
		if out.Code != nil {
			list = append(list, "code", out.Code.String())
		}
		if q.Owed {
			list = append(list, "owed")
		}
		return list
	}
	return out, err
}

func (q *BookingQuery) checkFilters() error {
	hasCodeOrDetails := q.Code+q.OrderReference+q.Email+q.Name+q.Metadata != ""
	if q.SeatID != "" {
		if q.EventID == "" || hasCodeOrDetails {
			return input.Invalid("seat_id", "requires event_id, and cannot be combined with code, order_reference, email, name or metadata")
		}
	}

	if q.searches() {
		switch {
		case len(q.Search) > maxSearch:
			return input.Invalid("q", "must be at most %d bytes", maxSearch)
		case q.SeatID != "" || hasCodeOrDetails:
			return input.Invalid("q", "and sort can be combined only with event_id, holder_id, status and owed")
		}
		return nil
	}

	if q.EventID == "" && q.HolderID == "" && !hasCodeOrDetails {
		return input.Invalid("event_id", "is required, unless the query has holder_id, code, order_reference, email, name or metadata")
	}
	return nil
}

var bookingStates = map[BookingStatus]inventory.BookingState{BookingBooked: inventory.BookingBooked, BookingCancelled: inventory.BookingCancelled}

// selects checks the whole booking. The scan has seen only one record, and the booking may have been cancelled since, or cover
// events outside the caller's scope.
func (q *BookingQuery) selects(b *Booking) bool {
	if !InScope(q.Scope, b.HolderID, b.EventID, b.Items) {
		return false
	}
	statusMatches := q.Status == "" || b.Status == q.Status
	owesRefunds := b.Ledger != nil && b.Ledger.Owed > 0
	owedMatches := !q.Owed || owesRefunds
	eventMatches := q.EventID == "" || b.EventID == q.EventID ||
		slices.ContainsFunc(b.Items, func(it HoldItem) bool { return it.EventID == q.EventID })
	return statusMatches && owedMatches && eventMatches
}
