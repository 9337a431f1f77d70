package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/tax"
)

// nightsHouse has a series of three nights, whose stalls (row A and the pit) cost 10.00, 20.00 and 30.00. The circle costs 5.00. Each
// night has a fee of 1.00 per booking, and a tax of its own.
type nightsHouse struct {
	*testing.T
	e   *engine.Engine
	ids []string
	b   engine.Booking
}

func newNightsHouse(t *testing.T, cfg engine.Config, nights int, seats ...string) *nightsHouse {
	var specs []engine.EventSpec
	for i := range int64(3) {
		specs = append(specs, engine.EventSpec{
			Series: "run", Prices: map[string]engine.Money{"stalls": euros(1000 * (i + 1)), "circle": euros(500)},
		})
		specs[i].Fees = map[string]pricing.Fee{"order": {Per: pricing.PerBooking, Amount: new(euros(100))}}
		specs[i].Taxes = tax.Rates{"VAT": {Percent: tax.Percent(70_000 + 60_000*i), Included: true}}
	}
	h := &nightsHouse{T: t}
	h.e, h.ids = openHouse(t, cfg, append(specs, engine.EventSpec{})...)
	var r engine.HoldRequest
	for _, id := range h.ids[:nights] {
		r.Items = append(r.Items, engine.ItemRequest{EventID: id, SeatIDs: seats})
	}
	h.b = book(t, h.e, claim(t, h.e, r))
	enginetest.Drain(t, h.e)
	return h
}

func (h *nightsHouse) move(r engine.MoveRequest) (engine.Booking, error) {
	r.BookingID = h.b.BookingID
	return h.e.MoveBooking(h.Context(), r)
}

// cancel also checks the preview against what the cancellation then does.
func (h *nightsHouse) cancel(r engine.CancelRequest) {
	h.Helper()
	r.BookingID = h.b.BookingID
	before := must(h.e.BookingByID(h.Context(), r.BookingID))(h).Ledger
	p := must(h.e.PreviewCancel(h.Context(), r))(h)
	if after := must(h.e.CancelBooking(h.Context(), r))(h).Ledger; after.Refunded-before.Refunded != p.Refund || after.Kept-before.Kept != p.Kept {
		h.Errorf("the preview is %+v, and the ledger went from %+v to %+v", p, before, after)
	}
}

// want compares each night's seats or status, and its net. It checks that the night's tax covers that, and that its report agrees if
// the booking is its only one.
func (h *nightsHouse) want(nights string) {
	h.Helper()
	enginetest.Drain(h, h.e)
	noError(h, enginetest.Check(h.e))
	h.b = must(h.e.BookingByID(h.Context(), h.b.BookingID))(h)
	var got []string
	for _, it := range h.b.Items {
		l := h.b.Ledger.OfEvent(it.EventID)
		got = append(got, fmt.Sprintf("%d:%s%s=%d", slices.Index(h.ids, it.EventID), strings.Join(it.SeatIDs, ","), it.Status, l.Net))
		if l.Tax.Untaxed != 0 || (l.Net == 0) != (l.Tax.Amount == 0) || len(l.Tax.Rates) > 1 {
			h.Errorf("%s: a net of %d has the tax %+v", it.EventID, l.Net, l.Tax)
		}
		r := must(boxoffice.Of(h.e).Reports().Event(h.Context(), report.EventQuery{EventID: it.EventID, By: report.ByCategory}))(h)
		if all := must(h.e.Bookings(h.Context(), engine.BookingQuery{EventID: it.EventID}))(h); len(all.Items) < 2 && (r.Total.Net.Amount != l.Net || r.Total.Kept.Amount != l.Kept) {
			h.Errorf("%s: the report has %+v, the ledger %+v", it.EventID, r.Total, l)
		}
	}
	if text := strings.Join(got, " "); text != nights || h.b.Ledger.Transferred != 0 {
		h.Fatalf("the booking has %s, want %s\n%+v", text, nights, h.b.Ledger)
	}
}

func (h *nightsHouse) scan(t engine.Ticket) error {
	return errOf(h.e.CheckIn(h.Context(), engine.CheckinRequest{Ticket: t.TicketID, EventID: t.EventID}))
}

func TestNightsOfABookingChangeAlone(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Groups: 1, Dir: t.TempDir()}
	h := newNightsHouse(t, cfg, 3, "A-1", "A-2")
	sold, id := h.b.Tickets, h.b.BookingID
	wantInvalid(t, "a seat of all nights", errOf(h.move(engine.MoveRequest{Seats: map[string]string{"A-1": "B-1"}})), "event_ids")
	wantInvalid(t, "another event", errOf(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, EventIDs: h.ids[3:]})), "event_ids")

	h.cancel(engine.CancelRequest{EventIDs: h.ids[:1], Keep: new(euros(300))})
	h.cancel(engine.CancelRequest{EventIDs: h.ids[:1]})
	h.want("0:cancelled=300 1:A-1,A-2=4100 2:A-1,A-2=6100")
	if h.b.EventID != h.ids[1] || h.b.Status != engine.BookingBooked || h.b.Series != "run" {
		t.Errorf("after its first night, the booking is %+v", h.b)
	}
	wantIs(t, "a ticket of that night", h.scan(sold[0]), engine.ErrTicketEnded)

	claim(t, h.e, engine.HoldRequest{EventID: h.ids[2], SeatIDs: []string{"B-2"}})
	_, err := h.move(engine.MoveRequest{EventIDs: h.ids[1:3], Seats: map[string]string{"A-1": "B-2"}})
	if taken, ok := errors.AsType[*engine.SeatsUnavailableError](err); !ok || taken.EventID != h.ids[2] {
		t.Errorf("a seat that the last night lacks: %v", err)
	}
	must(h.move(engine.MoveRequest{EventIDs: h.ids[1:3], Seats: map[string]string{"A-1": "B-1"}}))(t)
	h.want("0:cancelled=300 1:A-2,B-1=2600 2:A-2,B-1=3600")
	must(h.move(engine.MoveRequest{EventIDs: h.ids[1:3], Seats: map[string]string{"B-1": "A-3"}, PaymentMethod: "sandbox"}))(t)
	h.want("0:cancelled=300 1:A-2,A-3=4100 2:A-2,A-3=6100")

	must(h.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: id, TicketIDs: []string{sold[3].TicketID, sold[5].TicketID}}))(t)
	noError(t, enginetest.Snapshot(h.e))
	h.e = reopen(t, h.e, cfg)
	book(t, h.e, claim(t, h.e, engine.HoldRequest{EventID: h.ids[1], SeatIDs: []string{"A-2"}, HolderID: "bob"}))
	h.want("0:cancelled=300 1:A-3=2100 2:A-3=6100")

	if p := must(h.e.PreviewCancellation(t.Context(), h.ids[2]))(t); p.SeriesBookings != 1 || p.MultiEventBookings != 0 || p.Refunds[0].ByProvider != 6100 {
		t.Errorf("the preview of the last night's cancellation is %+v", p)
	}
	must(h.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: h.ids[2], Reason: "storm"}))(t)
	must(boxoffice.Of(h.e).RefundKept(t.Context(), ledger.KeptRefund{BookingID: id}))(t)
	h.want("0:cancelled=0 1:A-3=2100 2:cancelled=0")
	if r := must(h.e.Event(t.Context(), h.ids[2]))(t).Refunds; r.Total != 1 || r.Done != 1 {
		t.Errorf("the event's refunds are %+v", r)
	}
	if s := must(h.e.Resale(t.Context(), id))(t).Items; len(s) != 2 || s[0].Status != engine.ResaleSold || s[1].Status != engine.ResaleCancelled || s[1].EventID != h.ids[2] {
		t.Errorf("the listings are %+v", s)
	}
	noError(t, h.scan(h.b.Tickets[0]))

	h.cancel(engine.CancelRequest{SeatIDs: []string{"A-3"}})
	h.want("0:cancelled=0 1:cancelled=0 2:cancelled=0")
	if h.b.Status != engine.BookingCancelled || h.b.Refunded.Amount != h.b.Amount.Amount {
		t.Errorf("without its last night, the booking is %+v", h.b)
	}
}

func TestExchangeForAnotherNight(t *testing.T) {
	t.Parallel()
	h := newNightsHouse(t, engine.Config{Groups: 1}, 1, "A-1", "A-2")
	old := h.b.Tickets
	must(h.e.ChangeBooking(t.Context(), engine.BookingChange{BookingID: h.b.BookingID, Names: map[string]string{"A-2": "Ada"}}))(t)
	wantInvalid(t, "another series", errOf(h.move(engine.MoveRequest{EventID: h.ids[3]})), "event_id")
	r := engine.MoveRequest{EventID: h.ids[2], IdempotencyKey: "k"}
	if due, ok := errors.AsType[*engine.PaymentRequiredError](errOf(h.move(r))); !ok || due.Amount != euros(4000) {
		t.Errorf("without a payment: %v", due)
	}
	r.PaymentMethod = "sandbox"
	must(h.move(r))(t)
	must(h.move(r))(t)
	h.want("0:exchanged=100 2:A-1,A-2=6000")
	if h.b.EventID != h.ids[2] || h.b.Tickets[1].Name != "Ada" || h.b.Tax.Untaxed != 0 {
		t.Errorf("after the exchange, the booking is %+v", h.b)
	}

	must(h.move(engine.MoveRequest{EventID: h.ids[1], Seats: map[string]string{"A-1": "B-5"}}))(t)
	h.want("0:exchanged=100 2:A-2=3000 1:B-5=500")
	must(h.move(engine.MoveRequest{EventID: h.ids[0], Seats: map[string]string{"A-2": "A-2"}}))(t)
	h.want("0:A-2=1100 2:exchanged=0 1:B-5=500")
	wantIs(t, "the first ticket for that seat", h.scan(old[1]), engine.ErrTicketEnded)
	noError(t, h.scan(h.b.Tickets[0]))
	wantIs(t, "a used ticket", errOf(h.move(engine.MoveRequest{EventID: h.ids[1], Seats: map[string]string{"A-2": "B-6"}})), engine.ErrAlreadyCheckedIn)

	must(h.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: h.ids[1], Reason: "storm", KeepBookings: true}))(t)
	must(h.move(engine.MoveRequest{EventID: h.ids[2], EventIDs: h.ids[1:2]}))(t)
	must(h.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: h.ids[1], Reason: "storm"}))(t)
	h.want("0:A-2=1100 2:B-5=500 1:exchanged=0")
	wantIs(t, "a cancelled night", errOf(h.move(engine.MoveRequest{EventID: h.ids[1], EventIDs: h.ids[2:3]})), engine.ErrEventCancelled)
	h.cancel(engine.CancelRequest{})
	h.want("0:A-2=0 2:B-5=0 1:exchanged=0")
}

func TestExchangeKeepsBothSeatsUntilItIsPaid(t *testing.T) {
	t.Parallel()
	p := newProvider()
	clock := enginetest.NewClock(time.Now())
	h := newNightsHouse(t, engine.Config{Groups: 1, Payments: sandbox(p), Clock: clock}, 2, "A-1")
	p.authorize = func(_ context.Context, c payment.Charge) (payment.Payment, error) {
		return payment.Payment{ID: "slow", Status: payment.Pending, Amount: c.Amount, Next: json.RawMessage(`{}`)}, nil
	}
	p.void = func(_ context.Context, c payment.Call) (payment.Payment, error) {
		return payment.Payment{ID: "slow", Status: payment.Voided, Amount: c.Amount}, nil
	}
	r := engine.MoveRequest{EventID: h.ids[2], EventIDs: h.ids[1:2], PaymentMethod: "sandbox", IdempotencyKey: "k"}
	wantIs(t, "the exchange", errOf(h.move(r)), engine.ErrPaymentPending)
	rival := engine.HoldRequest{SeatIDs: []string{"A-1"}, HolderID: "bob"}
	for _, rival.EventID = range h.ids[1:3] {
		wantIs(t, rival.EventID, errOf(h.e.Hold(t.Context(), keyed(rival))), engine.ErrSeatsUnavailable)
	}
	wantIs(t, "another change", errOf(h.move(engine.MoveRequest{EventIDs: h.ids[:1], Seats: map[string]string{"A-1": "A-2"}})), engine.ErrPaymentOpen)
	clock.Advance(time.Hour)
	eventually(t, "the end of the exchange", func() bool { return errors.Is(errOf(h.move(r)), engine.ErrHoldExpired) })
	claim(t, h.e, rival)
	h.want("0:A-1=1100 1:A-1=2100")
}

// A surcharge is stored with the booking's first night, but must not depend on that night's sale.
func TestSurchargeOutlastsTheFirstNight(t *testing.T) {
	t.Parallel()
	for name, first := range map[string]string{"cancelled": "0:cancelled=0", "over, and paid late": "0:A-1=1100"} {
		t.Run(name, func(t *testing.T) {
			p := newProvider()
			clock := enginetest.NewClock(time.Now())
			h := newNightsHouse(t, engine.Config{Groups: 1, Payments: sandbox(p), Clock: clock}, 2, "A-1")
			must(change(t, h.e, h.ids[0], func(s *engine.EventSpec) { s.OffsaleAt = new(clock.Now().Add(time.Minute)) }))(t)
			p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
				if name != "cancelled" {
					clock.Advance(time.Hour)
				} else if _, err := h.e.CancelEvent(ctx, engine.EventCancellation{EventID: h.ids[0], Reason: "storm"}); err != nil {
					t.Error(err)
				}
				return p.Sandbox.Authorize(context.WithoutCancel(ctx), c)
			}
			must(h.move(engine.MoveRequest{EventID: h.ids[2], EventIDs: h.ids[1:2], PaymentMethod: "sandbox"}))(t)
			h.want(first + " 1:exchanged=100 2:A-1=3000")
		})
	}
}

func TestChargebackCoversTheRefundOfItsNight(t *testing.T) {
	t.Parallel()
	h := newNightsHouse(t, engine.Config{Groups: 1}, 3, "A-1")
	must(boxoffice.Of(h.e).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: h.b.BookingID, DisputeID: "d", Status: "lost", Amount: new(euros(2500))}))(t)
	h.cancel(engine.CancelRequest{EventIDs: h.ids[1:2]})
	h.want("0:A-1=700 1:cancelled=0 2:A-1=3100")
}

func TestNightsChangeAfterTheFirstIsEvicted(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(time.Now())
	h := newNightsHouse(t, engine.Config{Groups: 1, Clock: clock}, 3, "A-1")
	must(change(t, h.e, h.ids[0], func(s *engine.EventSpec) { s.OffsaleAt = new(clock.Now().Add(time.Hour)) }))(t)
	evict := func() {
		eventually(t, "the first night's eviction", func() bool {
			clock.Advance(10 * 24 * time.Hour)
			return h.e.IsArchived(h.ids[0])
		})
	}
	evict()
	must(h.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: h.ids[1], Reason: "storm"}))(t)
	h.want("0:A-1=1100 1:cancelled=0 2:A-1=3100")
	evict()
	must(h.move(engine.MoveRequest{EventIDs: h.ids[2:3], Seats: map[string]string{"A-1": "B-1"}}))(t)
	evict()
	must(h.move(engine.MoveRequest{Seats: map[string]string{"B-1": "A-2"}, PaymentMethod: "sandbox"}))(t)
	h.want("0:A-1=1100 1:cancelled=0 2:A-2=3100")
	if h.b.Refunded.Amount != 2100+2500 {
		t.Errorf("the provider has refunded %v", h.b.Refunded)
	}
}

func TestExchangeOfAnImportedBooking(t *testing.T) {
	t.Parallel()
	h := newNightsHouse(t, engine.Config{Groups: 1}, 1, "A-1")
	item := engine.ImportItem{EventID: h.ids[1], SeatIDs: []string{"B-1", "B-2"}, OrderReference: "old", Amount: new(euros(800))}
	must(h.e.ImportBookings(t.Context(), engine.ImportRequest{Items: []engine.ImportItem{item}}))(t)
	h.b = must(h.e.Bookings(t.Context(), engine.BookingQuery{OrderReference: "old"}))(t).Items[0]
	must(h.move(engine.MoveRequest{EventID: h.ids[2]}))(t)
	h.cancel(engine.CancelRequest{SeatIDs: []string{"B-1"}, Keep: new(euros(100))})
	l := must(boxoffice.Of(h.e).RefundKept(t.Context(), ledger.KeptRefund{BookingID: h.b.BookingID}))(t).Ledger
	noError(t, enginetest.Check(h.e))
	if l.Owed != 400 || l.OfEvent(h.ids[2]).Net != 400 {
		t.Errorf("the ledger is %+v", l)
	}
}

func TestDisputeOfASurchargeFollowsTheNewNight(t *testing.T) {
	t.Parallel()
	h := newNightsHouse(t, engine.Config{Groups: 1}, 1, "A-1")
	must(change(t, h.e, h.ids[1], func(s *engine.EventSpec) { s.CancelOnDispute = payment.DisputeLost }))(t)
	surcharge := must(h.move(engine.MoveRequest{EventID: h.ids[1], PaymentMethod: "sandbox"}))(t).Ledger.Entries[1]
	must(boxoffice.Of(h.e).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: h.b.BookingID, PaymentID: surcharge.PaymentID, DisputeID: "d", Status: "lost"}))(t)
	h.want("0:exchanged=0 1:A-1=0")
	if all := must(boxoffice.Of(h.e).Disputes(t.Context(), ledger.DisputeQuery{EventID: h.ids[1]}))(t); len(all.Items) != 1 {
		t.Errorf("the new night's disputes are %+v", all)
	}
}

func TestLongHoldOutlastsOneOfItsNights(t *testing.T) {
	t.Parallel()
	h := newNightsHouse(t, engine.Config{Groups: 1}, 3, "A-1")
	long := claim(t, h.e, engine.HoldRequest{Items: items(h.ids[:3], "A-2"), TTL: 24 * time.Hour})
	for i, keep := range []bool{true, false} {
		must(h.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: h.ids[i], Reason: "storm", KeepBookings: keep}))(t)
	}
	h.b = book(t, h.e, long)
	h.want("0:cancelled=0 1:cancelled=0 2:A-2=3100")
}
