package engine

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A ticket that is put up for resale is a listing, which its night stores.

// ErrNotForResale means that the booking has not listed the seat for resale, or that it has already been sold.
var ErrNotForResale = boxoffice.ErrNotForResale

// ErrResaleClosed means that an event's EventSpec.Resale allows no listings, or none until the event is sold out.
var ErrResaleClosed = bookings.ErrResaleClosed

// ResaleRequest names tickets of a booking, as CancelRequest does. None means all.
type ResaleRequest struct {
	BookingID      string
	SeatIDs        []string
	Areas          []AreaRequest
	IdempotencyKey string
	TicketIDs      []string // to take a ticket back, the id that it had: see ResaleItem
	Tickets        []TicketRequest
	// EventIDs is as in CancelRequest. If the request names neither tickets nor events, GiveBack skips the nights whose sale is over.
	EventIDs []string
	// Override lets staff break the event's rules: EventSpec.Resale, the holder's limit, the seats of its invitations, ticket rules and
	// whole tables. Resale.Warnings then says which. It has no effect for a buyer.
	Override bool
}

// ResaleStatus is the state of a seat that was listed for resale.
type ResaleStatus string

// The states of a seat for resale.
const (
	ResaleOnSale    ResaleStatus = "on_sale"
	ResaleSold      ResaleStatus = "sold" // its price is refunded
	ResaleTakenBack ResaleStatus = "taken_back"
	ResaleCancelled ResaleStatus = "cancelled" // with its booking or its night, before it was sold; it is refunded
)

var resaleStatus = map[boxoffice.ResaleStatus]ResaleStatus{
	boxoffice.ResaleOpen: ResaleOnSale, boxoffice.ResaleSold: ResaleSold, boxoffice.ResaleTakenBack: ResaleTakenBack, boxoffice.ResaleCancelled: ResaleCancelled,
}

// ResaleItem is a seat, or a place in an area, that was listed for resale.
type ResaleItem struct {
	SeatID  string       `json:"seat_id,omitempty"`
	AreaID  string       `json:"area_id,omitempty"`
	Status  ResaleStatus `json:"status"`
	Amount  *Money       `json:"amount,omitempty"` // what is refunded when it is sold; nil: nothing was paid
	GivenAt time.Time    `json:"given_at"`
	EndedAt time.Time    `json:"ended_at,omitzero"` // when it was sold, withdrawn or cancelled
	// TicketID is the id that the ticket had, if it was listed at cluster version 16 or later.
	TicketID   string `json:"ticket_id,omitempty"`
	TicketType string `json:"ticket_type,omitempty"`
	EventID    string `json:"event_id,omitempty"` // only in a booking of several nights
}

// Resale holds a booking's listed tickets, by night and in order of listing. A ticket that was listed again appears once.
// Withdrawn ones may be dropped after 24 hours, or beyond 1,000.
type Resale struct {
	BookingID string       `json:"booking_id"`
	Items     []ResaleItem `json:"items"`
	// Warnings lists the rules that GiveBack or TakeBack has overridden.
	Warnings []chart.Problem `json:"warnings,omitempty"`
}

// GiveBack lists a booking's tickets for resale, atomically. They end, and their seats are offered to the waiting list first.
// Each is refunded once another buyer's payment for its seat is captured.
//
// Errors: *InvalidError, also for a booking over several series, or a part of a table that is sold whole; *TicketsMissingError if
// the remaining tickets would break a ticket rule; *CheckedInError; ErrPaymentOpen while a move is being paid; ErrUnknownBooking,
// ErrNotOfBooking, ErrTicketEnded, *invalid.UnknownSeatError, ErrUnknownArea, ErrSaleOver, ErrResaleClosed, idempotency and
// consensus errors.
func (eng *Engine) GiveBack(ctx context.Context, r ResaleRequest) (Resale, error) {
	return instanceOf(eng).changeResale(ctx, &r, "resale", boxoffice.ActionGiveBack)
}

// TakeBack restores unsold tickets from resale to their booking, atomically and with their ids, even after the sale has ended.
//
// Errors: *SeatsUnavailableError while somebody holds or is paying for one of the seats; *LimitError and *TicketsMissingError as
// for a claim; ErrNotForResale, ErrPaymentOpen, *InvalidError, ErrUnknownBooking, *invalid.UnknownSeatError, ErrUnknownArea,
// idempotency errors, and consensus errors.
func (eng *Engine) TakeBack(ctx context.Context, r ResaleRequest) (Resale, error) {
	return instanceOf(eng).changeResale(ctx, &r, "take-back", boxoffice.ActionTakeBack)
}

func (e *instance) changeResale(ctx context.Context, r *ResaleRequest, operation string, action boxoffice.Action) (Resale, error) {
	named := selectTickets(r.TicketIDs, r.SeatIDs, r.Areas, r.Tickets)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID), named.Check())
	if err != nil {
		return Resale{}, err
	}
	change := &bookings.Change{Action: action, Booking: n, Selection: named, Override: r.Override, EventIDs: r.EventIDs}
	change.Resolve = resolver(&change.Selection)

	fields, numbered := keyFields(r.BookingID, change)
	return changeTickets(ctx, e, change, nil, txn.Op[Resale]{
		Event: ref, Key: idempotencyKey(ctx, operation, r.IdempotencyKey), Fields: fields, NumberedFields: numbered,
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Resale, error) {
			s, err := readResale(ctx, ref, n, txn.AsIs)
			if err == nil {
				s.Warnings, err = overriddenRules(ctx, ref, change)
			}
			return s, err
		},
	})
}

// Resale returns the tickets that a booking has listed for resale. Errors: ErrUnknownBooking, read errors.
func (eng *Engine) Resale(ctx context.Context, bookingID string) (Resale, error) {
	ref, n, err := instanceOf(eng).find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return Resale{}, err
	}
	return readResale(ctx, ref, n, txn.Fresh)
}

func readResale(ctx context.Context, ref *catalog.Event, booking uint32, reader txn.Reader) (resale Resale, err error) {
	if err := reader.View(ctx, ref, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, booking) {
			return ErrUnknownBooking
		}
		return nil
	}); err != nil {
		return resale, err
	}
	err = txn.WithNights(ctx, ref, booking, nil, func(v txn.View) error {
		resale = Resale{BookingID: v.BookingID(booking), Items: []ResaleItem{}}
		namesNights := billing.ExtentOf(v, booking) != billing.OneEvent
		for _, night := range bookings.NightsOf(v, booking) {
			for _, listed := range v.Office.Resales(night.No, night.Booking) {
				item := resaleItem(night.Event, &listed.Resale, night.Inventory().Booking(night.Booking))
				if namesNights {
					item.EventID = night.ID
				}
				resale.Items = append(resale.Items, item)
			}
		}
		return nil
	})
	return resale, err
}

// resaleItem may change listing.EndedAt.
func resaleItem(ref *catalog.Event, listing *boxoffice.Resale, booking *inventory.Booking) ResaleItem {
	item := ResaleItem{Status: resaleStatus[listing.Status], GivenAt: unixMilli(listing.GivenAt), TicketType: listing.Type}
	if listing.Ticket != 0 { // older listings did not record their ticket
		item.TicketID = ref.Ciphers.Ticket(ref.Group, ref.No, listing.Booking, listing.Code)
	}

	// A listing ends with its booking, even if the log ends it only later.
	cancelledLater := listing.Status == boxoffice.ResaleCancelled && listing.EndedAt > booking.CancelledAt
	outlivedBooking := listing.Status == boxoffice.ResaleOpen || cancelledLater
	if booking.State == inventory.BookingCancelled && outlivedBooking {
		item.Status = ResaleCancelled
		listing.EndedAt = booking.CancelledAt
	}

	if areaNo, _, inArea := inventory.SplitCode(listing.Seat); inArea {
		item.AreaID = ref.Chart.Areas()[areaNo].AreaID
	} else {
		item.SeatID = ref.Chart.ID(listing.Seat)
	}
	if listing.Amount > 0 {
		item.Amount = billing.Money(listing.Amount, booking.Currency)
	}
	if listing.EndedAt > 0 {
		item.EndedAt = unixMilli(listing.EndedAt)
	}
	return item
}
