package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file defines a booking as callers see it, and has the methods that read one, change its order details and search for
// bookings. A booking may cover several events, which are its items, or its nights if they belong to one series. A span is a
// booking of consecutive nights, such as a hotel stay.

// BookingStatus is the state of a booking.
type BookingStatus string

// The states of a booking.
const (
	BookingBooked    BookingStatus = "booked"
	BookingCancelled BookingStatus = "cancelled"
)

// ItemStatus says why one night of a booking has no tickets any more.
type ItemStatus string

// The states of a night that has ended.
const (
	ItemCancelled ItemStatus = "cancelled" // by staff, or with its event
	ItemExchanged ItemStatus = "exchanged" // for another night
)

// PaymentStatus is the state of a booking's payment.
type PaymentStatus string

// The states of a booking's payment.
const (
	PaymentAuthorized  PaymentStatus = "authorized" // authorized; the capture is in flight
	PaymentCaptured    PaymentStatus = "captured"
	PaymentRefunding   PaymentStatus = "refunding" // a partial or full refund is in progress, or the counter owes some of a full one
	PaymentRefunded    PaymentStatus = "refunded"  // fully refunded
	PaymentUncollected PaymentStatus = "uncollected"
	PaymentElsewhere   PaymentStatus = "elsewhere"    // collected by another system; Usher cannot refund it
	PaymentDisputed    PaymentStatus = "disputed"     // a chargeback is open, and refunds wait for its outcome
	PaymentChargedBack PaymentStatus = "charged_back" // a chargeback was lost, and no refund is in progress
)

// Booking is a paid hold.
type Booking struct {
	BookingID     string        `json:"booking_id"`
	Code          string        `json:"code"` // short, for people to read out, such as 7K3QM-X9TD4; see BookingQuery.Code
	HoldID        string        `json:"hold_id"`
	EventID       string        `json:"event_id"`
	SeatIDs       []string      `json:"seat_ids"` // without cancelled seats
	Areas         []AreaRequest `json:"areas,omitempty"`
	Items         []HoldItem    `json:"items,omitempty"` // one for each event, if there are several; the three fields above are those of the first that has not ended
	HolderID      string        `json:"holder_id"`
	PaymentID     string        `json:"payment_id"`               // the provider's id
	PaymentMethod string        `json:"payment_method,omitempty"` // as in BookRequest
	PaymentStatus PaymentStatus `json:"payment_status,omitempty"` // empty for bookings of versions without checkouts in the log
	Amount        *Money        `json:"amount,omitempty"`         // the price of all items, and of changes; nil when no seat has a price
	Refunded      *Money        `json:"refunded,omitempty"`       // what providers have refunded or, if the shop collected the sale, the shop's refunds, even those in Owed; nil if none
	Owed          *Money        `json:"owed,omitempty"`           // the refunds that no provider makes, and that have yet to be paid out; nil if none
	Tickets       []Ticket      `json:"tickets,omitempty"`        // for the seats and places that are not cancelled
	Status        BookingStatus `json:"status"`
	BookedAt      time.Time     `json:"booked_at"`
	CancelledAt   *time.Time    `json:"cancelled_at,omitempty"` // nil unless Status is cancelled
	Version       uint64        `json:"version,omitempty"`      // the event's version after this change; 0 when read
	Imported      bool          `json:"imported,omitempty"`     // the booking came from another system, which has its money
	ToReturn      *Money        `json:"to_return,omitempty"`    // what is owed to the buyer and not in Refunded, as for an imported booking; nil if nothing
	Seller        string        `json:"seller,omitempty"`       // see BookRequest.Seller; buyers are not told
	// Series is the series that all its events belong to, or empty if they have none in common. Within a series, tickets can change
	// night by night.
	Series string `json:"series,omitempty"`
	// Package is the name of the package that the booking was sold as, if any.
	Package string `json:"package,omitempty"`
	// Through is the last event of a span that has not ended. It is empty if the booking was neither sold as a span nor extended to
	// one. The Items and Tickets of a span are ordered by date.
	Through string `json:"through,omitempty"`

	// Tax is the tax in Amount; nil if there is none. Ledger.Tax is what refunds have left of it.
	Tax *tax.Breakdown `json:"tax,omitempty"`
	// Ledger lists every payment and refund. It is nil if nothing has a price, and in the result of Book.
	Ledger   *ledger.Ledger   `json:"ledger,omitempty"`
	Disputes []ledger.Dispute `json:"disputes,omitempty"`
	// Warnings lists the event's rules that a change by staff has overridden. Only CancelBooking and MoveBooking set it.
	Warnings []chart.Problem `json:"warnings,omitempty"`
	OrderDetails
	// TermsAcceptedAt is when the payment with AcceptedTerms began; nil without them. For an imported booking it is BookedAt.
	TermsAcceptedAt *time.Time `json:"terms_accepted_at,omitempty"`
}

// BookingByID returns a booking. Errors: ErrUnknownBooking, read errors.
func (eng *Engine) BookingByID(ctx context.Context, bookingID string) (Booking, error) {
	ref, n, err := instanceOf(eng).find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return Booking{}, err
	}
	return readBooking(ctx, ref, n, txn.Fresh, false)
}

// OrderDetails is a shop's own data about a booking. Usher only stores and searches it. Leading and trailing white
// space is removed.
type OrderDetails struct {
	OrderReference string            `json:"order_reference,omitempty"` // the shop's order number, up to 128 bytes; need not be unique
	Names          map[string]string `json:"names,omitempty"`           // by seat_id, or as pit#2 for the second place in an area, which responses name by its ticket_id; up to 128 bytes each
	Email          string            `json:"email,omitempty"`           // up to 254 bytes
	Metadata       map[string]any    `json:"metadata,omitempty"`        // up to 50 strings, numbers and bools, with keys of up to 64 bytes and values of up to 512
	BuyerName      string            `json:"buyer_name,omitempty"`      // up to 128 bytes
	AcceptedTerms  []string          `json:"accepted_terms,omitempty"`  // the addresses of the terms that the buyer has accepted, as in Checkout.TermsURL; they never change
	Language       string            `json:"language,omitempty"`        // of the buyer's mail, as a BCP 47 tag such as de-AT; empty: the venue's
}

// BookingChange updates a booking's order details. Nil and absent fields are unchanged.
type BookingChange struct {
	BookingID      string
	OrderReference *string           // empty: remove it
	Email          *string           // empty: remove it
	BuyerName      *string           `json:",omitempty"` // empty: remove it. The tag keeps idempotency fingerprints stable
	Names          map[string]string // as in OrderDetails, or by ticket_id; an empty name is removed
	NoNames        bool              // remove all existing names first
	Metadata       map[string]any    // a field with the value nil is removed
	NoMetadata     bool              // remove all existing metadata first
	IdempotencyKey string
	IfRevision     string `json:"-"` // as in CancelRequest. The tag keeps it out of the fingerprint
}

// ChangeBooking updates a booking's order details. The feed then shows the booking as changed. Errors:
// ErrUnknownBooking, ErrBookingChanged, *InvalidError, idempotency errors, and consensus errors.
func (eng *Engine) ChangeBooking(ctx context.Context, r BookingChange) (Booking, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return Booking{}, err
	}

	// Note which details the request sets, and collect their new values.
	cmd := &boxoffice.ChangeOrder{Event: ref.No, Booking: n}
	c := &cmd.Change
	d := billing.OrderDetails{Names: r.Names, Metadata: r.Metadata}
	c.SetReference = r.OrderReference != nil
	if c.SetReference {
		d.OrderReference = *r.OrderReference
	}
	c.SetEmail = r.Email != nil
	if c.SetEmail {
		d.Email = *r.Email
	}
	c.SetBuyerName = r.BuyerName != nil
	if c.SetBuyerName {
		d.BuyerName = *r.BuyerName
	}
	c.NoNames, c.NoFree = r.NoNames, r.NoMetadata

	// The whole request, as JSON, tells a retry from another request with the same idempotency key.
	request, err := json.Marshal(r)
	if err != nil {
		return Booking{}, err
	}
	return commit(ctx, ifRevision(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "change order", r.IdempotencyKey), Fields: []string{string(request)},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			nameable, err := tickets.Nameable(ctx, ref, n)
			cmd.Key = key
			if err == nil {
				c.Order, err = billing.ConvertOrder(ctx, e.catalog, &d, nameable)
			}
			if err == nil {
				err = checkNewEmail(ctx, ref, n, c.Order.Email)
			}
			return cmd, err
		},
		Rejected: func(_ *catalog.Event, res *shard.Result) error {
			if errors.Is(res.Err, inventory.ErrBadRequest) {
				return billing.ErrOrderTooLarge
			}
			return nil
		},
		ReadBack: bookingAfter(ctx, n),
	}, n, r.IfRevision))
}

// checkNewEmail rejects an address to which no mail can be sent. It accepts the address that booking n already has, because a form
// sends that address back unchanged.
func checkNewEmail(ctx context.Context, ref *catalog.Event, n uint32, email string) error {
	invalid := input.CheckRecipient("email", email)
	if invalid == nil {
		return nil
	}
	return txn.Read(ctx, ref, func(v txn.View) error {
		if v.Office.Order(v.No, n).Email == email {
			return nil
		}
		return invalid
	})
}

// seatsToName returns the places of a hold that can have names, by event.
func seatsToName(first HoldItem, items []HoldItem) []billing.OrderSeats {
	if len(items) == 0 {
		items = []HoldItem{first}
	}
	return convert(items, func(it HoldItem) billing.OrderSeats {
		s := billing.OrderSeats{EventID: it.EventID, SeatIDs: it.SeatIDs}
		if len(it.Areas) > 0 {
			s.Areas = make(map[string]int)
		}
		for _, a := range it.Areas {
			s.Areas[a.AreaID] += a.Quantity
		}
		return s
	})
}

// addOrder adds to a booking what its shop has stored with it. Names come with the tickets.
func addOrder(b *Booking, c *catalog.Catalog, o *boxoffice.OrderInfo) {
	b.OrderReference = o.Reference
	b.Email = o.Email
	b.BuyerName = o.BuyerName
	b.Language = o.Language
	if len(o.Terms) > 0 {
		b.AcceptedTerms = slices.Clone(o.Terms)
		b.TermsAcceptedAt = new(unixMilli(o.TermsAt))
	}
	b.Imported = o.Imported
	if o.Imported {
		b.BookedAt = unixMilli(o.BookedAt)
	}

	// The log stores metadata as text. Give booleans and numbers their types back.
	for _, f := range o.Free {
		if b.Metadata == nil {
			b.Metadata = make(map[string]any)
		}
		switch {
		case f.Kind == boxoffice.FreeText:
			b.Metadata[f.Key] = f.Value
		case f.Value == "true", f.Value == "false":
			b.Metadata[f.Key] = f.Value == "true"
		case billing.OrderOverflows(f.Value): // an earlier release has stored it
			b.Metadata[f.Key] = f.Value
			c.Logger.Warn("usher: a booking's metadata has a number beyond ±1.8e308, which is shown as a string: change or remove it", "booking", b.BookingID, "key", f.Key)
		default:
			b.Metadata[f.Key] = json.Number(f.Value)
		}
	}
}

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

	// Search is what staff type or scan: a booking's id or code, a ticket, with EventID a seat, or parts of the names, the e-mail
	// address and the order number. Exact matches come first, and it implies Newest. Without EventID, archived events are searched
	// only for exact matches and for whole words of names.
	Search string
	// Newest lists the newest bookings first, over all events. It and Search can be combined only with EventID, HolderID, Status
	// and Owed.
	Newest bool

	After string // BookingPage.Next of the previous page of the same query
	Limit int    // 1…1000; 0 means 100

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
// There is no index by holder: a holder's list over all events scans every booking. Errors: ErrUnknownEvent,
// *InvalidError, read errors.
func (eng *Engine) Bookings(ctx context.Context, q BookingQuery) (BookingPage, error) {
	e := instanceOf(eng)
	query, err := q.check()
	if err := e.checkReady(ctx, err); err != nil {
		return BookingPage{}, err
	}
	ctx = replicas.OneRead(ctx)

	// The scan calls read for each record that it finds. A record may be one event's part of a larger booking, so read loads the
	// whole booking, and checks it against the query again.
	read := func(r records.Ref) (b Booking, ok bool, err error) {
		whole, err := records.WholeBooking(ctx, r)
		if err == nil {
			reader := txn.AsIs // the scan has waited for this group
			if whole.Event.Group != r.Event.Group {
				reader = txn.Fresh
			}
			b, err = readBooking(ctx, whole.Event, whole.Number, reader, false)
		}
		if errors.Is(err, ErrUnknownBooking) {
			return b, false, nil // the first event's group has lost it, or does not know it yet
		}
		if err != nil || !q.selects(&b) {
			return b, false, err
		}
		return b, true, replicas.Use(ctx, bookingBytes+ticketBytes*len(b.Tickets))
	}

	// Free text and the newest-first order need a search. Every other query walks the bookings event by event.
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

// bookingBytes and ticketBytes estimate the memory that a Booking and each of its tickets take.
const bookingBytes, ticketBytes = 1 << 10, 400

// maxSearch is the most bytes of BookingQuery.Search. A signed ticket fits.
const maxSearch = 2048

func (q *BookingQuery) searches() bool { return q.Search != "" || q.Newest }

// check validates the query, and converts it for the scan.
func (q *BookingQuery) check() (out records.BookingQuery, err error) {
	if err := cmp.Or(input.PageLimit(&q.Limit), input.OneOf("status", q.Status, BookingBooked, BookingCancelled)); err != nil {
		return out, err
	}
	hasCodeOrDetails := q.Code+q.OrderReference+q.Email+q.Name+q.Metadata != ""
	if q.SeatID != "" && (q.EventID == "" || hasCodeOrDetails) {
		return out, input.Invalid("seat_id", "requires event_id, and cannot be combined with code, order_reference, email, name or metadata")
	}
	switch {
	case len(q.Search) > maxSearch:
		return out, input.Invalid("q", "must be at most %d bytes", maxSearch)
	case q.searches() && (q.SeatID != "" || hasCodeOrDetails):
		return out, input.Invalid("q", "and sort can be combined only with event_id, holder_id, status and owed")
	case !q.searches() && q.EventID == "" && q.HolderID == "" && !hasCodeOrDetails:
		return out, input.Invalid("event_id", "is required, unless the query has holder_id, code, order_reference, email, name or metadata")
	}

	// Normalize what the caller has typed.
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

	// List identifies the query, so that a page's cursor is not accepted for another query.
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

var bookingStates = map[BookingStatus]inventory.BookingState{BookingBooked: inventory.BookingBooked, BookingCancelled: inventory.BookingCancelled}

// selects checks what the scan could not: the booking may have been cancelled since, or be of other events.
func (q *BookingQuery) selects(b *Booking) bool {
	if !InScope(q.Scope, b.HolderID, b.EventID, b.Items) {
		return false
	}
	statusMatches := q.Status == "" || b.Status == q.Status
	owedMatches := !q.Owed || b.Ledger != nil && b.Ledger.Owed > 0
	eventMatches := q.EventID == "" || b.EventID == q.EventID ||
		slices.ContainsFunc(b.Items, func(it HoldItem) bool { return it.EventID == q.EventID })
	return statusMatches && owedMatches && eventMatches
}
