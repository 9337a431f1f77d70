package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/billing"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// ErrNotForResale means that the booking has not listed the seat for resale, or that it has already been sold.
var ErrNotForResale = boxoffice.ErrNotForResale

// ResaleRequest names seats and places of a booking. If none are given, it means all of them.
type ResaleRequest struct {
	BookingID      string
	SeatIDs        []string
	Areas          []AreaRequest
	IdempotencyKey string
}

// ResaleStatus is the state of a seat that was listed for resale.
type ResaleStatus string

// The states of a seat for resale.
const (
	ResaleOnSale    ResaleStatus = "on_sale"
	ResaleSold      ResaleStatus = "sold" // its price is refunded
	ResaleTakenBack ResaleStatus = "taken_back"
	ResaleCancelled ResaleStatus = "cancelled" // with its booking, before it was sold; the whole booking is refunded
)

var resaleStatus = map[boxoffice.ResaleStatus]ResaleStatus{
	boxoffice.ResaleOpen: ResaleOnSale, boxoffice.ResaleSold: ResaleSold, boxoffice.ResaleTakenBack: ResaleTakenBack,
}

// ResaleItem is a seat, or a place in an area, that was listed for resale.
type ResaleItem struct {
	SeatID  string       `json:"seat_id,omitempty"`
	AreaID  string       `json:"area_id,omitempty"`
	Status  ResaleStatus `json:"status"`
	Amount  *Money       `json:"amount,omitempty"` // what is refunded when it is sold; nil: nothing was paid
	GivenAt time.Time    `json:"given_at"`
	EndedAt time.Time    `json:"ended_at,omitzero"` // when it was sold, withdrawn or cancelled
}

// Resale has the tickets that a booking has listed for resale, in the order in which they were listed. A ticket
// that was withdrawn and listed again appears once. Withdrawn tickets may be dropped after 24 hours, or beyond 1,000.
type Resale struct {
	BookingID string       `json:"booking_id"`
	Items     []ResaleItem `json:"items"`
}

// GiveBack lists a booking's seats for resale, atomically. They are offered to the event's waiting list first. Each
// seat is refunded when someone else buys it. Errors: *InvalidError, also for a multi-event booking, and for a part of
// a table that is sold as a whole; *CheckedInError if one of the tickets was checked in; ErrPaymentOpen while a move of
// the booking is being paid; ErrUnknownBooking, ErrNotOfBooking, *UnknownSeatError, ErrUnknownArea, ErrSaleOver,
// idempotency errors, and consensus errors.
func (e *Engine) GiveBack(ctx context.Context, r ResaleRequest) (Resale, error) {
	return e.changeResale(ctx, &r, "resale", func(v txn.View, n uint32, codes []uint32, key inventory.Key) (_ command.Command, err error) {
		cmd := &boxoffice.GiveBack{Event: v.No, Booking: n, Seats: codes, Key: key}
		if cmd.Has, err = billing.PaidPlaces(v, n); err != nil {
			return nil, err
		}
		ev := v.Inventory()
		has := ev.BookingSeats(n)
		switch {
		case ev.Booking(n).Bundle != 0:
			return nil, input.Invalid("booking_id", "is a booking over several events, whose tickets cannot be resold. Cancel it instead")
		case len(has) == 0:
			return nil, fmt.Errorf("%w: it has no seats left", ErrNotOfBooking)
		case len(codes) == 0:
			cmd.Seats = slices.Clone(has)
		}
		return cmd, v.CheckWholeTables("seat_ids", ev, cmd.Seats, func(seat uint32) bool { return slices.Contains(has, seat) })
	})
}

// TakeBack withdraws unsold seats from resale and restores them to their booking, atomically. It also works after the
// sale has ended. Errors: *SeatsUnavailableError while somebody holds one of the seats; ErrNotForResale,
// ErrPaymentOpen, *InvalidError, ErrUnknownBooking, *UnknownSeatError, ErrUnknownArea, idempotency errors, and
// consensus errors.
func (e *Engine) TakeBack(ctx context.Context, r ResaleRequest) (Resale, error) {
	return e.changeResale(ctx, &r, "take-back", func(v txn.View, n uint32, codes []uint32, key inventory.Key) (command.Command, error) {
		listed := v.Office.Resales(v.No, n)
		onSale := func(seat uint32) bool {
			return slices.ContainsFunc(listed, func(r boxoffice.Resale) bool { return r.Seat == seat && r.Status == boxoffice.ResaleOpen })
		}
		return &boxoffice.TakeBack{Event: v.No, Booking: n, Seats: codes, Key: key}, v.CheckWholeTables("seat_ids", v.Inventory(), codes, onSale)
	})
}

// changeResale commits the command that plan builds for the places of a request.
func (e *Engine) changeResale(ctx context.Context, r *ResaleRequest, operation string, plan func(v txn.View, n uint32, codes []uint32, key inventory.Key) (command.Command, error)) (Resale, error) {
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return Resale{}, err
	}
	fields, numbered := placeFields(r.BookingID, r.SeatIDs, r.Areas)
	return commit(ctx, txn.Op[Resale]{
		Event: ref, Key: idempotencyKey(ctx, operation, r.IdempotencyKey), Fields: fields, NumberedFields: numbered, Optimistic: true,
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			codes, err := resolvePlaces(ref, r.SeatIDs, r.Areas)
			if err != nil {
				return nil, err
			}
			return txn.Get(ctx, ref, func(v txn.View) (command.Command, error) { return plan(v, n, codes, key) })
		},
		Rejected: func(ref *catalog.Event, res *shard.Result) error { return checkedInError(ctx, ref, res) },
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Resale, error) {
			return txn.Get(ctx, ref, func(v txn.View) (Resale, error) { return resaleOf(v, n) })
		},
	})
}

// Resale returns the tickets that a booking has listed for resale. Errors: ErrUnknownBooking, read errors.
func (e *Engine) Resale(ctx context.Context, bookingID string) (Resale, error) {
	return read(ctx, e, catalog.BookingID(bookingID), resaleOf)
}

func resaleOf(v txn.View, booking uint32) (Resale, error) {
	if !v.Seats().BookingIsShown(v.No, booking) {
		return Resale{}, ErrUnknownBooking
	}
	s := Resale{BookingID: v.BookingID(booking), Items: []ResaleItem{}}
	for _, r := range v.Office.Resales(v.No, booking) {
		s.Items = append(s.Items, resaleItem(v.Event, &r, v.Inventory().Booking(booking)))
	}
	return s, nil
}

func resaleItem(ref *catalog.Event, r *boxoffice.Resale, b *inventory.Booking) ResaleItem {
	it := ResaleItem{Status: resaleStatus[r.Status], GivenAt: unixMilli(r.GivenAt)}
	if b.State == inventory.BookingCancelled && (r.Status == boxoffice.ResaleOpen || r.Status == boxoffice.ResaleCancelled) {
		it.Status, r.EndedAt = ResaleCancelled, b.CancelledAt
	}
	if no, _, area := inventory.SplitCode(r.Seat); area {
		it.AreaID = ref.Chart.Areas()[no].AreaID
	} else {
		it.SeatID = ref.Chart.ID(r.Seat)
	}
	if r.Amount > 0 {
		it.Amount = billing.Money(r.Amount, b.Currency)
	}
	if r.EndedAt > 0 {
		it.EndedAt = unixMilli(r.EndedAt)
	}
	return it
}
