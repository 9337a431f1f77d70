package engine

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// BookingStatus is the state of a booking.
type BookingStatus string

// The states of a booking.
const (
	BookingBooked    BookingStatus = "booked"
	BookingCancelled BookingStatus = "cancelled"
)

// BookRequest pays for a hold and turns it into a booking.
type BookRequest struct {
	HoldID         string
	FencingToken   uint64            // 0: not checked, unless the hold is a lease
	FencingTokens  map[string]uint64 // for a hold over several events, by event id, in place of FencingToken
	PaymentMethod  string            // a key of Config.Payments, e.g. "sandbox"
	PaymentOptions json.RawMessage   // the whole payment object of the API, with the provider's own fields
	IdempotencyKey string
	OrderDetails   // stored with the booking
}

// PaymentStatus is the state of a booking's money.
type PaymentStatus string

// The states of a booking's money.
const (
	PaymentAuthorized  PaymentStatus = "authorized" // reserved; the capture is under way
	PaymentCaptured    PaymentStatus = "captured"
	PaymentRefunding   PaymentStatus = "refunding" // some or all of it is being returned
	PaymentRefunded    PaymentStatus = "refunded"  // all of it was returned
	PaymentUncollected PaymentStatus = "uncollected"
	PaymentElsewhere   PaymentStatus = "elsewhere" // another system took it: Usher can return none of it
)

// Booking is a paid hold.
type Booking struct {
	BookingID     string        `json:"booking_id"`
	HoldID        string        `json:"hold_id"`
	EventID       string        `json:"event_id"`
	SeatIDs       []string      `json:"seat_ids"` // without cancelled seats
	Areas         []AreaRequest `json:"areas,omitempty"`
	Items         []HoldItem    `json:"items,omitempty"` // one for each event, if there are several; the fields above are the first event's
	HolderID      string        `json:"holder_id"`
	PaymentID     string        `json:"payment_id"`               // the provider's id
	PaymentMethod string        `json:"payment_method,omitempty"` // as in BookRequest
	PaymentStatus PaymentStatus `json:"payment_status,omitempty"` // empty for bookings of versions without checkouts in the log
	Amount        *Money        `json:"amount,omitempty"`         // the original price of all items; nil when no seat has a price
	Refunded      *Money        `json:"refunded,omitempty"`       // the part of Amount that was returned; nil: none
	Tickets       []Ticket      `json:"tickets,omitempty"`        // for the seats and places that are not cancelled
	Status        BookingStatus `json:"status"`
	BookedAt      time.Time     `json:"booked_at"`
	CancelledAt   *time.Time    `json:"cancelled_at,omitempty"` // nil unless Status is cancelled
	Version       uint64        `json:"version,omitempty"`      // the event's version after this change; 0 when read
	// Imported means that another system made the booking. If it is cancelled, ToReturn is what the buyer has paid there: Usher
	// did not take this money, so whoever did must return it.
	Imported bool   `json:"imported,omitempty"`
	ToReturn *Money `json:"to_return,omitempty"`
	OrderDetails
}

// CancelRequest cancels a booking or some of its seats. The seats become available again, and their price
// is refunded.
type CancelRequest struct {
	BookingID      string
	SeatIDs        []string      // seats still booked; without SeatIDs and Areas the whole booking is cancelled
	Areas          []AreaRequest // how many places in each area
	IdempotencyKey string
}

// HoldPaymentStatus is the state of a hold's checkout.
type HoldPaymentStatus string

// The states of a hold's checkout.
const (
	HoldPaymentPending   HoldPaymentStatus = "pending"   // the provider has not answered yet, or waits for the buyer
	HoldPaymentSucceeded HoldPaymentStatus = "succeeded" // the hold is booked; see the booking for its money
	HoldPaymentDeclined  HoldPaymentStatus = "declined"
	HoldPaymentFailed    HoldPaymentStatus = "failed"    // no money was reserved; the hold can still be paid
	HoldPaymentLate      HoldPaymentStatus = "late"      // the hold expired before the payment was decided; Usher is finding out what happened to the money
	HoldPaymentReturning HoldPaymentStatus = "returning" // there is no booking; the money is being returned
	HoldPaymentReturned  HoldPaymentStatus = "returned"  // there is no booking; the money was returned, or none was taken
)

// HoldPayment is a hold's checkout. If the money came late but could still buy the seats, Status is
// succeeded, Late is true and BookingID is set, though the hold itself has expired.
type HoldPayment struct {
	Status    HoldPaymentStatus `json:"status"`
	Method    string            `json:"method"`           // as in BookRequest.PaymentMethod
	Amount    *Money            `json:"amount,omitempty"` // nil: nothing is due
	Reason    string            `json:"reason,omitempty"` // for people to read
	Late      bool              `json:"late,omitempty"`
	BookingID string            `json:"booking_id,omitempty"`
	Next      json.RawMessage   `json:"next,omitempty"` // while pending: what the provider wants the buyer's page to do; only POST /v1/bookings returns it
	// DeclineCode is Reason for programs, if the buyer can act on it: see payment.DeclineCode.
	DeclineCode string `json:"decline_code,omitempty"`
}

// Money is an Amount in minor units, such as cents, of a Currency by its ISO 4217 code.
type Money = payment.Money

// moneyOf converts an amount of the log; it returns nil without a currency.
func moneyOf(amount int64, currency [3]byte) *Money {
	if currency == [3]byte{} {
		return nil
	}
	return &Money{Amount: amount, Currency: string(currency[:])}
}

// BookingByID returns a booking. Errors: ErrUnknownBooking, those of reads.
func (e *Engine) BookingByID(ctx context.Context, bookingID string) (Booking, error) {
	if err := e.check(ctx); err != nil {
		return Booking{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Booking, bookingID, ErrUnknownBooking)
	if err != nil {
		return Booking{}, err
	}
	return e.readBooking(ctx, ref, n, false)
}

// readBooking returns a booking's present state. With sold, it has its tickets even if it was cancelled.
func (e *Engine) readBooking(ctx context.Context, ref *eventRef, n uint32, sold bool) (b Booking, err error) {
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return Booking{}, err
	}
	err = e.replicas.RetryAfterCatchUp(ctx, ref.group, func() error {
		b, err = e.localBooking(ctx, ref, n, sold)
		return err
	})
	return b, err
}

// bookingWith returns the booking that contains booking n of one event. That can be a booking over several
// events. The error is ErrUnknownBooking if the group of the first event does not know the booking, or not
// yet.
func (e *Engine) bookingWith(ctx context.Context, ref *eventRef, n uint32) (Booking, error) {
	var info inventory.BookingInfo
	var b shard.BundleInfo
	if err := e.replicas.Reader(ref.group).View(func(s *shard.State) {
		info, _ = s.Event(ref.no).BookingInfo(n)
		b, _ = s.Bundle(info.Bundle)
	}); err != nil {
		return Booking{}, err
	}
	if b.Number == 0 {
		return e.localBooking(ctx, ref, n, false)
	}
	home, at := ref.group, b.At
	if b.Home != 0 {
		home = int(b.Home)
		if err := e.replicas.RetryAfterCatchUp(ctx, home, func() error {
			if err := e.replicas.Reader(home).View(func(s *shard.State) { b, _ = s.Bundle(at) }); err != nil {
				return err
			}
			// After a recovery another booking may have this number.
			if !slices.ContainsFunc(b.Parts, func(p shard.Part) bool {
				return int(p.Group) == ref.group && p.Event == ref.no && p.Hold == info.Hold
			}) || b.Parts[0].Booking == 0 {
				return ErrUnknownBooking
			}
			return nil
		}); err != nil {
			return Booking{}, err
		}
	}
	ref, err := e.catalogue.eventByNumber(ctx, home, b.Parts[0].Event)
	if err != nil {
		return Booking{}, err
	}
	return e.readBooking(ctx, ref, b.Parts[0].Booking, false)
}

func (e *Engine) localBooking(ctx context.Context, ref *eventRef, n uint32, sold bool) (Booking, error) {
	var b Booking
	var bundle shard.BundleInfo
	var order boxoffice.OrderInfo
	if err := e.readPrice(ctx, ref, func(now *eventRef, o *boxoffice.Office) (err error) {
		s := o.Seats()
		info, found := s.Event(ref.no).BookingInfo(n)
		bundle, _ = s.Bundle(info.Bundle)
		if !found || s.PaidFor(ref.no, n) != 0 || info.Bundle != 0 && (bundle.Home != 0 || len(bundle.Parts) == 0) {
			return ErrUnknownBooking
		}
		ref, order = now, o.Order(ref.no, n)
		paidElsewhere := moneyOf(info.Amount, info.Currency)
		addExtraPayments(s, ref.no, &info)
		if b = ref.booking(&info); order.Imported && b.Status == BookingCancelled {
			b.ToReturn = paidElsewhere
		}
		if info.Bundle == 0 && (sold || b.Status == BookingBooked) {
			b.Tickets, err = ref.tickets(o, n)
		}
		return err
	}); err != nil {
		return Booking{}, err
	}
	if bundle.Number != 0 {
		if err := e.addParts(ctx, ref, &bundle, &b, sold); err != nil {
			return b, err
		}
	}
	return b, e.addOrder(ctx, &b, &order)
}

// addExtraPayments adds to a booking what was paid for it at its moves.
func addExtraPayments(s *shard.State, event uint32, info *inventory.BookingInfo) {
	for _, n := range s.ExtraPayments(event, info.Number) {
		paid := s.Event(event).Booking(n)
		info.Amount, info.Refunded, info.Currency = info.Amount+paid.Amount, info.Refunded+paid.Refunded, paid.Currency
		for _, state := range []inventory.MoneyState{inventory.MoneyReturning, inventory.MoneyReserved, inventory.MoneyTaken} {
			if info.Money == state || paid.Money == state { // the first of these states is the state of all
				info.Money = state
				break
			}
		}
	}
}

// booking converts the record of one event's booking.
func (ref *eventRef) booking(info *inventory.BookingInfo) Booking {
	seats, areas := ref.places(info.Seats)
	b := Booking{
		BookingID: ref.bookingID(info.Number), HoldID: ref.holdID(info.Hold), EventID: ref.id, SeatIDs: seats, Areas: areas,
		HolderID: info.Holder, Status: BookingBooked, BookedAt: unixMilli(info.BookedAt), PaymentStatus: paymentStatus[info.Money],
	}
	b.PaymentMethod, b.PaymentID, _ = strings.Cut(info.Payment, ":")
	if info.Currency != [3]byte{} {
		b.Amount = &Money{Amount: info.Amount, Currency: string(info.Currency[:])}
		if info.Refunded > 0 {
			b.Refunded = &Money{Amount: info.Refunded, Currency: b.Amount.Currency}
		}
	}
	if info.State == inventory.BookingCancelled {
		at := unixMilli(info.CancelledAt)
		b.Status, b.CancelledAt = BookingCancelled, &at
	}
	return b
}

var paymentStatus = map[inventory.MoneyState]PaymentStatus{
	inventory.MoneyTaken: PaymentCaptured, inventory.MoneyReserved: PaymentAuthorized, inventory.MoneyReturning: PaymentRefunding,
	inventory.MoneyReturned: PaymentRefunded, inventory.MoneyUncollected: PaymentUncollected,
	inventory.MoneyElsewhere: PaymentElsewhere,
}

// addParts adds the items, tickets and amounts of all events to a booking over several events.
func (e *Engine) addParts(ctx context.Context, ref *eventRef, bundle *shard.BundleInfo, b *Booking, sold bool) error {
	parts, err := e.readParts(ctx, ref.group, bundle)
	if err != nil {
		return err
	}
	for _, p := range parts {
		b.Items = append(b.Items, p.item)
		if (sold || b.Status == BookingBooked) && p.booking != 0 {
			tickets, err := e.ticketsOf(ctx, p.ref, p.booking)
			if err != nil {
				return err
			}
			b.Tickets = append(b.Tickets, tickets...)
		}
	}
	if b.Amount == nil {
		return nil
	}
	for _, p := range bundle.Parts[1:] { // the first event's record has a currency as soon as any part has a price
		b.Amount.Amount += p.Amount
	}
	if b.PaymentStatus == PaymentRefunded && b.Refunded != nil {
		b.Refunded.Amount = b.Amount.Amount // a bundle is refunded completely or not at all
	}
	return nil
}

// CancelBooking cancels a booking or some of its seats: the seats become available again, and their money
// is refunded. It waits up to 10 s for the provider; PaymentStatus says whether the refund is done.
// Cancelling a whole booking again is no error. Errors: *InvalidError (also for some of the seats of a
// booking over several events, or of a table that is sold whole), ErrUnknownBooking, ErrNotOfBooking, *UnknownSeatError, ErrUnknownArea. If
// the error comes after the seats were freed, its outcome is OutcomeApplied.
func (e *Engine) CancelBooking(ctx context.Context, r CancelRequest) (Booking, error) {
	if err := e.check(ctx); err != nil {
		return Booking{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Booking, r.BookingID, ErrUnknownBooking)
	if err != nil {
		return Booking{}, err
	}
	res, err := e.proposeCancel(ctx, ref, n, &r)
	for try := 1; try < MaxSeatsPerHold && errors.Is(err, ErrBookingChanged); try++ { // another caller was first, and took the last place
		if err = e.replicas.AwaitWrites(ctx, ref.group); err == nil {
			res, err = e.proposeCancel(ctx, ref, n, &r)
		}
	}
	if err != nil {
		return Booking{}, err
	}
	if err := e.replicas.AwaitWrites(ctx, ref.group); err != nil {
		return Booking{}, replicas.Applied(err)
	}
	e.bundles.TellOfBooking(ctx, ref.group, ref.no, n)
	if err := e.awaitRefund(ctx, ref, n); err != nil {
		return Booking{}, replicas.Applied(err)
	}
	b, err := e.readBooking(ctx, ref, n, false)
	if err != nil {
		return Booking{}, replicas.Applied(err)
	}
	b.Version = res.Version
	return b, nil
}

// proposeCancel has the log decide a cancellation. It returns a refusal as the error.
func (e *Engine) proposeCancel(ctx context.Context, ref *eventRef, n uint32, r *CancelRequest) (shard.Result, error) {
	req, err := e.cancelRequest(ctx, ref, n, r)
	if err != nil {
		return shard.Result{}, err
	}
	if err := e.replicas.AwaitCheckouts(ctx); err != nil {
		return shard.Result{}, err
	}
	res, err := e.replicas.Propose(ctx, ref.group, req, true)
	return res, cmp.Or(err, res.Err)
}

// cancelRequest returns the request for the log, with the amount to refund.
func (e *Engine) cancelRequest(ctx context.Context, ref *eventRef, n uint32, r *CancelRequest) (*propose.Request, error) {
	cmd := &shard.CancelSeats{Event: ref.no, Booking: n}
	fields := []string{r.BookingID}
	var paid []boxoffice.Place
	if len(r.SeatIDs)+len(r.Areas) > 0 {
		if err := e.checkPartial(ctx, ref, n); err != nil {
			return nil, err
		}
		b := itemBuilder{ref: ref, in: ItemRequest{EventID: ref.id, SeatIDs: r.SeatIDs, Areas: r.Areas}}
		codes, people, err := b.places()
		switch {
		case err != nil:
			return nil, err
		case people > MaxSeatsPerHold:
			return nil, &InvalidError{"seat_ids", fmt.Sprintf("%d seats and places, at most %d are possible", people, MaxSeatsPerHold)}
		}
		if err := e.checkWholeTables(ref, n, codes); err != nil {
			return nil, err
		}
		cmd.Seats = codes
		if paid, err = e.paidPlaces(ctx, ref, n); err != nil {
			return nil, err
		}
		cmd.Refund = refundFor(paid, codes)
		for _, code := range codes {
			fields = append(fields, strconv.FormatUint(uint64(code), 10))
		}
	}
	var former *[16]byte
	var err error
	if cmd.Key, former, err = requestKey(ctx, "cancel", ref, r.IdempotencyKey, fields...); err != nil {
		return nil, err
	}
	if cmd.Key.IsZero() && len(cmd.Seats) > 0 {
		// If the answer is lost, a random key tells this cancellation from one by another caller.
		if _, err := rand.Read(cmd.Key.Hash[:]); err != nil {
			return nil, err
		}
	}
	req := propose.NewRequest()
	if len(r.Areas) > 0 && differInAnArea(paid) {
		req.Cmd = &boxoffice.CancelPlaces{Cancel: *cmd, Has: boxoffice.SeatsOf(paid)}
		return req, e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "places with different prices")
	}
	req.Cmd, req.FormerKey = cmd, former
	return req, nil
}

// differInAnArea reports whether two places of one area have cost different amounts.
func differInAnArea(places []boxoffice.Place) bool {
	for i := 1; i < len(places); i++ {
		if _, ordinal, inArea := inventory.SplitCode(places[i].Seat); inArea && ordinal > 1 && places[i].Amount != places[i-1].Amount {
			return true
		}
	}
	return false
}

// checkPartial refuses to cancel only some seats of a booking over several events.
func (e *Engine) checkPartial(ctx context.Context, ref *eventRef, n uint32) error {
	b, err := e.readBooking(ctx, ref, n, false)
	if err == nil && len(b.Items) > 0 {
		err = &InvalidError{"seat_ids", "cannot be used: a booking over several events can only be cancelled as a whole"}
	}
	return err
}

// checkWholeTables refuses seats that a booking is to give up if it would keep the rest of a table that is sold whole. Nobody
// could buy them.
func (e *Engine) checkWholeTables(ref *eventRef, n uint32, codes []uint32) (err error) {
	viewErr := e.replicas.Reader(ref.group).View(func(s *shard.State) {
		if ev := s.Event(ref.no); n <= ev.Bookings() {
			err = ref.refusePartOfTable("seat_ids", ev, codes, func(seat uint32) bool { return slices.Contains(ev.BookingSeats(n), seat) })
		}
	})
	return cmp.Or(viewErr, err)
}

// refusePartOfTable returns an error if codes have only a part of a table that is sold whole, and another seat of it counts.
func (ref *eventRef) refusePartOfTable(field string, ev *inventory.Event, codes []uint32, counts func(seat uint32) bool) error {
	if ev.Plan() == nil {
		return nil
	}
	seats := slices.DeleteFunc(slices.Clone(codes), func(code uint32) bool { _, _, inArea := inventory.SplitCode(code); return inArea })
	for _, seat := range ev.Plan().RestOfWhole(seats, nil) {
		if int(seat) < ref.chart.Len() && counts(seat) {
			return &InvalidError{field, fmt.Sprintf("has only some seats of %s %s, which is sold whole: %s is missing", ref.chart.Section(seat), ref.chart.Row(seat), ref.chart.ID(seat))}
		}
	}
	return nil
}

// awaitRefund waits until the provider has returned a booking's money, that of its moves too. A slow provider is no error.
func (e *Engine) awaitRefund(ctx context.Context, ref *eventRef, n uint32) error {
	var extra []uint32
	if err := e.replicas.Reader(ref.group).View(func(s *shard.State) { extra = s.ExtraPayments(ref.no, n) }); err != nil {
		return err
	}
	for _, record := range append(extra, n) {
		if err := e.awaitRefundOf(ctx, ref, record); err != nil {
			return err
		}
	}
	return nil
}

// awaitRefundOf waits until the provider has returned the money of one booking record, at most for paymentWait. A slow
// provider is no error.
func (e *Engine) awaitRefundOf(ctx context.Context, ref *eventRef, n uint32) error {
	var info inventory.BookingInfo
	if err := e.replicas.Reader(ref.group).View(func(s *shard.State) { info, _ = s.Event(ref.no).BookingInfo(n) }); err != nil {
		return err
	}
	if info.Checkout == 0 || info.Money != inventory.MoneyReturning && info.Money != inventory.MoneyReserved {
		return nil
	}
	w := e.checkouts.Wait(ref.group, info.Checkout)
	defer w.Leave()
	timeout := w.After(paymentWait)
	for {
		select {
		case u := <-w.Updates():
			if u.Gone || !u.Info.Busy() {
				return nil
			}
		case <-timeout:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-e.done:
			return e.Err()
		}
	}
}
