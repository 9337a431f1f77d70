package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// ErrNotForResale means that a booking has not given a seat back for resale, or that the seat has been sold since.
var ErrNotForResale = boxoffice.ErrNotForResale

// ResaleRequest names seats and places of a booking. None mean all.
type ResaleRequest struct {
	BookingID      string
	SeatIDs        []string
	Areas          []AreaRequest
	IdempotencyKey string
}

// ResaleStatus is the state of a seat that was given back for resale.
type ResaleStatus string

// The states of a seat for resale.
const (
	ResaleOnSale    ResaleStatus = "on_sale"
	ResaleSold      ResaleStatus = "sold" // its money goes back
	ResaleTakenBack ResaleStatus = "taken_back"
	ResaleCancelled ResaleStatus = "cancelled" // with its booking, before it was sold; all of the booking's money goes back
)

var resaleStatus = map[boxoffice.ResaleStatus]ResaleStatus{
	boxoffice.ResaleOpen: ResaleOnSale, boxoffice.ResaleSold: ResaleSold, boxoffice.ResaleTakenBack: ResaleTakenBack,
}

// ResaleItem is a seat, or a place in an area, that was given back for resale.
type ResaleItem struct {
	SeatID  string       `json:"seat_id,omitempty"`
	AreaID  string       `json:"area_id,omitempty"`
	Status  ResaleStatus `json:"status"`
	Amount  *Money       `json:"amount,omitempty"` // what goes back when it is sold; nil: nothing was paid
	GivenAt time.Time    `json:"given_at"`
	EndedAt time.Time    `json:"ended_at,omitzero"` // when it was sold, taken back or cancelled
}

// Resale has what a booking has given back for resale, in the order in which it was given.
type Resale struct {
	BookingID string       `json:"booking_id"`
	Items     []ResaleItem `json:"items"`
}

// GiveBack puts seats of a booking on sale again, all or none. They go to the event's waiting list first. What was paid for
// a seat is refunded when somebody has bought it. Errors: *InvalidError, also for a booking over several events, and for a part of
// a table that is sold whole; *CheckedInError if somebody has come in with one of the tickets; ErrPaymentOpen while a move of the
// booking is being paid; ErrUnknownBooking, ErrNotOfBooking, *UnknownSeatError, ErrUnknownArea, ErrSaleOver, those of idempotency
// keys, and those of consensus.
func (e *Engine) GiveBack(ctx context.Context, r ResaleRequest) (Resale, error) {
	return e.changeResale(ctx, &r, "resale", func(ref *eventRef, n uint32, codes []uint32, key inventory.Key) (boxoffice.Command, error) {
		cmd := &boxoffice.GiveBack{Event: ref.no, Booking: n, Seats: codes, Key: key}
		return cmd, e.readPrice(ctx, ref, func(ref *eventRef, o *boxoffice.Office) (err error) {
			if cmd.Has, err = ref.paidPlaces(o, n); err != nil {
				return err
			}
			ev := o.Seats().Event(ref.no)
			has := ev.BookingSeats(n)
			switch {
			case ev.Booking(n).Bundle != 0:
				return &InvalidError{"booking_id", "is a booking over several events, which cannot give tickets back. Cancel it"}
			case len(has) == 0:
				return fmt.Errorf("%w: it has no seats left", ErrNotOfBooking)
			case len(codes) == 0:
				cmd.Seats = slices.Clone(has)
			}
			return ref.refusePartOfTable("seat_ids", ev, cmd.Seats, func(seat uint32) bool { return slices.Contains(has, seat) })
		})
	})
}

// TakeBack gives seats that were given back, and that nobody has bought yet, to their booking again, all or none. It also
// works after the sale has ended. Errors: *SeatsUnavailableError while somebody holds one of the seats; ErrNotForResale,
// ErrPaymentOpen, *InvalidError, ErrUnknownBooking, *UnknownSeatError, ErrUnknownArea, those of idempotency keys, and those of consensus.
func (e *Engine) TakeBack(ctx context.Context, r ResaleRequest) (Resale, error) {
	return e.changeResale(ctx, &r, "take-back", func(ref *eventRef, n uint32, codes []uint32, key inventory.Key) (boxoffice.Command, error) {
		return &boxoffice.TakeBack{Event: ref.no, Booking: n, Seats: codes, Key: key}, e.readPrice(ctx, ref, func(ref *eventRef, o *boxoffice.Office) error {
			return ref.refusePartOfTable("seat_ids", o.Seats().Event(ref.no), codes, func(seat uint32) bool {
				return slices.ContainsFunc(o.Resales(ref.no, n), func(r boxoffice.Resale) bool { return r.Seat == seat && r.Status == boxoffice.ResaleOpen })
			})
		})
	})
}

// changeResale runs the command that a request makes.
func (e *Engine) changeResale(ctx context.Context, r *ResaleRequest, op string, command func(ref *eventRef, n uint32, codes []uint32, key inventory.Key) (boxoffice.Command, error)) (Resale, error) {
	if err := e.check(ctx); err != nil {
		return Resale{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Booking, r.BookingID, ErrUnknownBooking)
	if err != nil {
		return Resale{}, err
	}
	b := itemBuilder{ref: ref, in: ItemRequest{EventID: ref.id, SeatIDs: r.SeatIDs, Areas: r.Areas}}
	codes, people, err := b.places()
	switch {
	case err != nil:
		return Resale{}, err
	case people > MaxSeatsPerHold:
		return Resale{}, &InvalidError{"seat_ids", fmt.Sprintf("%d seats and places, at most %d are possible", people, MaxSeatsPerHold)}
	}
	fields := []string{r.BookingID}
	for _, code := range codes {
		fields = append(fields, strconv.FormatUint(uint64(code), 10))
	}
	key, err := officeKey(ctx, op, ref, r.IdempotencyKey, fields...)
	if err != nil {
		return Resale{}, err
	}
	run := func() (res shard.Result, err error) {
		if ref, err = e.newestEvent(ctx, ref.id); err != nil {
			return res, err
		}
		if known, err := e.wasAnswered(ref, &key); known || err != nil {
			return res, err
		}
		cmd, err := command(ref, n, codes, key)
		if err != nil {
			return res, err
		}
		return e.changeInOffice(ctx, ref, "resale", cmd)
	}
	res, err := run()
	for try := 1; try < changeTries && errors.Is(err, ErrBookingChanged); try++ {
		res, err = run()
	}
	switch {
	case errors.Is(err, ErrAlreadyCheckedIn):
		return Resale{}, e.checkedIn(ctx, ref, res.Number)
	case err != nil:
		return Resale{}, err
	}
	s, err := e.resale(ctx, ref, n)
	return s, replicas.Applied(err)
}

// Resale returns what a booking has given back for resale. Errors: ErrUnknownBooking, those of reads.
func (e *Engine) Resale(ctx context.Context, bookingID string) (Resale, error) {
	if err := e.check(ctx); err != nil {
		return Resale{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Booking, bookingID, ErrUnknownBooking)
	if err != nil {
		return Resale{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return Resale{}, err
	}
	return e.resale(ctx, ref, n)
}

func (e *Engine) resale(ctx context.Context, ref *eventRef, n uint32) (Resale, error) {
	s := Resale{BookingID: ref.bookingID(n), Items: []ResaleItem{}}
	err := e.replicas.RetryAfterCatchUp(ctx, ref.group, func() error {
		known := false
		if err := e.replicas.Reader(ref.group).ViewOffice(func(o *boxoffice.Office) {
			if known = o.Seats().BookingIsShown(ref.no, n); !known {
				return
			}
			b := o.Seats().Event(ref.no).Booking(n)
			for _, r := range o.Resales(ref.no, n) {
				s.Items = append(s.Items, ref.resaleItem(&r, b))
			}
		}); err != nil {
			return err
		}
		if !known {
			return ErrUnknownBooking
		}
		return nil
	})
	return s, err
}

func (ref *eventRef) resaleItem(r *boxoffice.Resale, b *inventory.Booking) ResaleItem {
	it := ResaleItem{Status: resaleStatus[r.Status], GivenAt: unixMilli(r.GivenAt)}
	if b.State == inventory.BookingCancelled && (r.Status == boxoffice.ResaleOpen || r.Status == boxoffice.ResaleCancelled) {
		it.Status, r.EndedAt = ResaleCancelled, b.CancelledAt
	}
	if no, _, area := inventory.SplitCode(r.Seat); area {
		it.AreaID = ref.chart.Areas()[no].AreaID
	} else {
		it.SeatID = ref.chart.ID(r.Seat)
	}
	if r.Amount > 0 {
		it.Amount = moneyOf(r.Amount, b.Currency)
	}
	if r.EndedAt > 0 {
		it.EndedAt = unixMilli(r.EndedAt)
	}
	return it
}
