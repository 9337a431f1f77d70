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
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/tax"
)

// hotelStay is a booking at an inn.
type hotelStay struct {
	*inn
	id string
}

func (n *inn) sell(r engine.HoldRequest) hotelStay {
	n.t.Helper()
	return hotelStay{n, book(n.t, n.Engine, claim(n.t, n.Engine, r)).BookingID}
}

func (s hotelStay) read() engine.Booking {
	s.t.Helper()
	enginetest.Drain(s.t, s.Engine)
	return must(s.BookingByID(s.t.Context(), s.id))(s.t)
}

// nights asks for a stay from night first through night last. With -1, the first night stays.
func (s hotelStay) nights(first, last int) engine.MoveRequest {
	r := engine.MoveRequest{BookingID: s.id, Through: s.ids[last], PaymentMethod: "sandbox"}
	if first >= 0 {
		r.EventID = s.ids[first]
	}
	return r
}

// move makes a change that costs more, which may be negative, and compares its preview with the ledger.
func (s hotelStay) move(r engine.MoveRequest, more int64) {
	s.t.Helper()
	r.BookingID = s.id
	r.PaymentMethod = "sandbox"
	before := s.read().Ledger
	preview := must(s.PreviewMove(s.t.Context(), r))(s.t)
	must(s.MoveBooking(s.t.Context(), r))(s.t)
	after := s.read().Ledger
	want := []int64{max(more, 0), max(-more, 0)}
	s.same("charged and refunded", []int64{after.Paid - before.Paid, after.Refunded - before.Refunded}, want)
	s.same("the preview", []int64{preview.Due, preview.Refund}, want)
	noError(s.t, enginetest.Check(s.Engine))
}

// has compares the nights and places of the tickets, and what the booking has cost. The tickets' tax and the reports must agree.
func (s hotelStay) has(places string, net int64) {
	s.t.Helper()
	b := s.read()
	var got []string
	for _, t := range b.Tickets {
		got = append(got, fmt.Sprintf("%d:%s", slices.Index(s.ids, t.EventID), t.SeatID+t.AreaID))
	}
	s.same("the stay", []any{strings.Join(got, " "), b.Ledger.Net, b.Ledger.Transferred}, []any{places, net, 0})
	if len(b.Tickets) > 0 {
		s.same("its ends", []string{b.EventID, b.Through}, []string{b.Tickets[0].EventID, b.Tickets[len(b.Tickets)-1].EventID})
	}
	for _, it := range b.Items {
		if all := must(s.Bookings(s.t.Context(), engine.BookingQuery{EventID: it.EventID}))(s.t); len(all.Items) == 1 {
			r := must(boxoffice.Of(s.Engine).Reports().Event(s.t.Context(), report.EventQuery{EventID: it.EventID, By: report.ByCategory}))(s.t)
			s.same("the report of "+it.EventID, r.Total.Net.Amount, b.Ledger.OfEvent(it.EventID).Net)
		}
	}
}

func (s hotelStay) refuses(r engine.MoveRequest) error {
	s.t.Helper()
	before := s.read()
	_, ofPreview := s.PreviewMove(s.t.Context(), r)
	_, err := s.MoveBooking(s.t.Context(), r)
	s.same("the error of the preview", ofPreview, err)
	after := s.read()
	s.same("the booking after a refusal", after.Revision(), before.Revision())
	return err
}

func (s hotelStay) cancel(nights ...int) {
	s.t.Helper()
	r := engine.CancelRequest{BookingID: s.id}
	for _, night := range nights {
		r.EventIDs = append(r.EventIDs, s.ids[night])
	}
	must(s.CancelBooking(s.t.Context(), r))(s.t)
}

func (s hotelStay) scan(pass boxoffice.Pass, night int) error {
	return errOf(s.CheckIn(s.t.Context(), engine.CheckinRequest{Ticket: pass.Signed, EventID: s.ids[night]}))
}

func withStayVouchers(_ int, s *engine.EventSpec) {
	s.AllowGuessable = true
	s.Vouchers = map[string]engine.Voucher{"GIFT": {Amount: new(euros(150_00))}, "HALF": {Percent: 50_00}}
}

func TestStayIsExtendedShortenedAndShifted(t *testing.T) {
	t.Parallel()
	n := openInn(t, 12, func(_ int, s *engine.EventSpec) {
		s.Prices["double"] = euros(120_00)
		s.Fees["cleaning"] = engine.Fee{Per: engine.PerBooking, Amount: new(euros(30_00))}
	})
	s := n.sell(n.stay(1, 3, "101"))
	sold := s.read().Tickets
	unpaid := s.nights(-1, 4)
	unpaid.PaymentMethod = ""
	due, _ := errors.AsType[*engine.PaymentRequiredError](errOf(n.MoveBooking(t.Context(), unpaid)))
	n.same("without a payment", due, &engine.PaymentRequiredError{Amount: euros(120_00)})

	s.move(s.nights(-1, 4), 120_00)
	s.has("1:101 2:101 3:101 4:101", 510_00)
	n.same("the first ticket", s.read().Tickets[0].TicketID, sold[0].TicketID)
	s.move(s.nights(-1, 2), -240_00)
	s.move(s.nights(-1, 3), 120_00)
	s.move(s.nights(8, 10), 0)
	s.has("8:101 9:101 10:101", 390_00)
	s.move(s.nights(0, 1), -120_00)
	s.has("0:101 1:101", 270_00)
	s.move(s.nights(1, 4), 240_00)
	s.has("1:101 2:101 3:101 4:101", 510_00)
	n.take(n.stay(8, 10, "101"), 390_00)

	elsewhere := s.nights(-1, 5)
	elsewhere.Seats = map[string]string{"101": "201"}
	s.move(elsewhere, 200_00)
	s.cancel(2)
	s.move(s.nights(0, 6), 320_00)
	s.has("0:101 1:101 3:101 4:101 5:201 6:201", 910_00)
	s.cancel()
	s.has("", 0)
	wantIs(t, "a cancelled stay", s.refuses(s.nights(0, 1)), engine.ErrBookingChanged)
}

func TestSingleNightBecomesAStay(t *testing.T) {
	t.Parallel()
	for _, through := range []bool{false, true} {
		n := openInn(t, 4, nil)
		r := n.stay(1, 1, "101")
		if !through {
			r.Through = ""
		}
		s := n.sell(r)
		s.move(s.nights(0, 2), 200_00)
		s.has("0:101 1:101 2:101", 305_00)
		s.cancel(1)
		s.has("0:101 2:101", 205_00)
		s.cancel(0, 2)
		s.has("", 0)
	}
}

func TestStayCountsItsVoucherOnce(t *testing.T) {
	t.Parallel()
	n := openInn(t, 9, withStayVouchers)
	r := n.stay(0, 2, "101")
	r.Voucher = "GIFT"
	s := n.sell(r)
	s.move(s.nights(-1, 3), 100_00)
	s.move(s.nights(2, 5), 0)
	s.has("2:101 3:101 4:101 5:101", 255_00)
	s.move(s.nights(-1, 3), -200_00)
	s.move(s.nights(-1, 2), -50_00)
	s.has("2:101", 5_00)
	s.move(s.nights(-1, 4), 150_00)
	s.has("2:101 3:101 4:101", 155_00)
	s.move(engine.MoveRequest{Seats: map[string]string{"101": "201"}, EventIDs: n.ids[2:5]}, 300_00)
	s.move(engine.MoveRequest{Seats: map[string]string{"201": "102"}, EventIDs: n.ids[2:5]}, -300_00)
	s.move(s.nights(6, 8), 0)
	s.has("6:102 7:102 8:102", 155_00)

	r = n.stay(0, 1, "103")
	r.Voucher = "HALF"
	s = n.sell(r)
	s.move(s.nights(-1, 2), 50_00)
	s.move(engine.MoveRequest{Seats: map[string]string{"103": "201"}, EventIDs: n.ids[1:3]}, 100_00)
	s.move(engine.MoveRequest{EventID: n.ids[4], EventIDs: n.ids[2:3]}, 0)
	s.has("0:103 1:201 4:201", 255_00)
}

func TestStayHasTheTaxOfItsTickets(t *testing.T) {
	t.Parallel()
	n := openInn(t, 8, func(night int, s *engine.EventSpec) {
		withStayVouchers(night, s)
		s.Fees = map[string]engine.Fee{"linen": {Per: engine.PerTicket, Amount: new(euros(2_00))}}
		s.Taxes = tax.Rates{"VAT": {Percent: tax.Percent(10_0000 * (1 + night/4))}}
	})
	r := n.stay(0, 2, "101", "102")
	r.Voucher = "GIFT"
	s := n.sell(r)
	for _, step := range []struct {
		first, last int
		more        int64
	}{{0, 3, 224_40}, {2, 5, 30_80}, {2, 3, -479_60}, {5, 7, 270_60}} {
		s.move(s.nights(step.first, step.last), step.more)
		b := s.read()
		var ofTickets int64
		for _, ticket := range b.Tickets {
			ofTickets += ticket.Tax.Amount
		}
		n.same(fmt.Sprint("the tax after ", step), []int64{b.Ledger.Tax.Amount, b.Ledger.Tax.Untaxed}, []int64{ofTickets, 0})
	}
	s.cancel()
	n.same("the tax after the cancellation", s.read().Ledger.Tax.Amount, 0)
}

func TestStayChecksOnlyTheNightsThatItAdds(t *testing.T) {
	t.Parallel()
	n := openInn(t, 9, func(night int, s *engine.EventSpec) {
		s.OffsaleAt = new(firstNight.AddDate(9, 0, 0))
		switch night {
		case 0, 1:
			s.OffsaleAt = new(firstNight.Add(time.Hour))
		case 8:
			s.OnsaleAt = new(firstNight.AddDate(5, 0, 0))
		}
	})
	s := n.sell(n.stay(1, 2, "101"))
	n.sell(n.stay(4, 4, "101"))
	n.sell(n.stay(6, 6, "101"))
	noError(t, s.scan(must(boxoffice.Of(n.Engine).Passes(t.Context(), s.id))(t)[0], 1))
	eventually(t, "the first night's eviction", func() bool {
		n.clock.Advance(10 * 24 * time.Hour)
		return n.IsArchived(n.ids[1])
	})
	s.move(s.nights(-1, 3), 100_00)

	taken, ok := errors.AsType[*engine.SpanUnavailableError](s.refuses(s.nights(-1, 7)))
	if !ok || !slices.Equal(taken.EventIDs, []string{n.ids[4], n.ids[6]}) {
		t.Errorf("the refusal is %v, want one because of nights 4 and 6", taken)
	}
	wantIs(t, "dropping a night that is checked in", s.refuses(s.nights(2, 3)), engine.ErrAlreadyCheckedIn)
	wantIs(t, "adding a past night", s.refuses(s.nights(0, 3)), engine.ErrSaleOver)
	wantInvalid(t, "the same nights", s.refuses(s.nights(-1, 3)), "through")
	wantInvalid(t, "an end before the first night", s.refuses(s.nights(-1, 0)), "through")
	wantIs(t, "a buyer drops that night", errOf(n.MoveBooking(asBuyer(t, "ada"), s.nights(2, 3))), engine.ErrAlreadyCheckedIn)
	late := s.nights(0, 3)
	late.Override = true
	n.same("the warnings", len(must(n.MoveBooking(t.Context(), late))(t).Warnings), 1)

	s = n.sell(n.stay(3, 3, "102"))
	wantIs(t, "adding a night before its sale", s.refuses(s.nights(-1, 8)), engine.ErrNotOnSale)
	desk := &access.Identity{Role: access.Shop, Name: "desk", Events: []string{n.ids[3], n.ids[5]}}
	ctx := engine.WithCaller(t.Context(), engine.Caller{Name: desk.Scope(), Identity: desk})
	wantIs(t, "a night outside of the scope", errOf(n.MoveBooking(ctx, s.nights(-1, 5))), engine.ErrForbidden)
}

func TestStayRespectsLimits(t *testing.T) {
	t.Parallel()
	n := openInn(t, engine.MaxSpan+1, func(_ int, s *engine.EventSpec) { s.Limits = &engine.Limits{PerHolder: 1} })
	s := n.sell(n.stay(0, 1, "101"))
	other := n.sell(n.stay(2, 2, "102"))
	wantIs(t, "a second room for the holder", s.refuses(s.nights(-1, 2)), engine.ErrLimitExceeded)
	other.cancel()
	s.move(s.nights(-1, engine.MaxSpan-1), 6200_00)
	wantInvalid(t, "a span that is too long", s.refuses(s.nights(-1, engine.MaxSpan)), "through")
	wantInvalid(t, "one record too many", s.refuses(s.nights(10, engine.MaxSpan)), "through")
	s.cancel()

	items := engine.HoldRequest{Items: []engine.ItemRequest{{EventID: n.ids[0], SeatIDs: []string{"103"}}, {EventID: n.ids[1], SeatIDs: []string{"103"}}}}
	s = n.sell(items)
	wantInvalid(t, "a booking of items", s.refuses(s.nights(-1, 2)), "through")
}

func TestPassFollowsItsStay(t *testing.T) {
	t.Parallel()
	n := openInn(t, 6, nil)
	s := n.sell(n.stay(2, 3, "101", "102"))
	must(n.ChangeBooking(t.Context(), engine.BookingChange{BookingID: s.id, Names: map[string]string{s.read().Tickets[3].TicketID: "Bob"}}))(t)
	stolen := must(boxoffice.Of(n.Engine).Passes(t.Context(), s.id))(t)[1]
	must(boxoffice.Of(n.Engine).ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: s.id}))(t)
	pass := must(boxoffice.Of(n.Engine).Passes(t.Context(), s.id))(t)[1]
	must(n.CancelBooking(t.Context(), engine.CancelRequest{BookingID: s.id, SeatIDs: []string{"101"}, EventIDs: n.ids[2:4]}))(t)

	s.move(s.nights(3, 4), 0)
	n.same("the name on the added night", s.read().Tickets[1].Name, "Bob")
	wantIs(t, "a dropped night", s.scan(pass, 2), engine.ErrTicketEnded)
	s.move(s.nights(1, 4), 200_00)
	passes := must(boxoffice.Of(n.Engine).Passes(t.Context(), s.id))(t)
	n.same("the passes", []any{len(passes), passes[0].PassID, passes[0].EventIDs}, []any{1, pass.PassID, n.ids[1:5]})
	for _, night := range []int{1, 2, 4} {
		wantIs(t, "the replaced pass", s.scan(stolen, night), engine.ErrTicketEnded)
		noError(t, s.scan(pass, night))
	}

	s.move(s.nights(-1, 5), 100_00)
	must(boxoffice.Of(n.Engine).ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: s.id}))(t)
	wantIs(t, "a pass that was replaced after the extension", s.scan(pass, 5), engine.ErrTicketEnded)
	noError(t, s.scan(must(boxoffice.Of(n.Engine).Passes(t.Context(), s.id))(t)[0], 5))
}

func TestRoomIsAssignedLater(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(_ int, s *engine.EventSpec) { s.Prices["bed"] = euros(100_00) })
	s := n.sell(engine.HoldRequest{EventID: n.ids[0], Through: n.ids[1], Areas: []engine.AreaRequest{{AreaID: "dorm", Quantity: 1}}})
	pass := must(boxoffice.Of(n.Engine).Passes(t.Context(), s.id))(t)[0]
	s.move(s.nights(-1, 2), 100_00)
	s.move(engine.MoveRequest{Seats: map[string]string{"dorm": "102"}, EventIDs: n.ids[:3]}, 0)
	s.has("0:102 1:102 2:102", 305_00)
	noError(t, s.scan(pass, 2))

	must(n.CancelEvent(t.Context(), engine.EventCancellation{EventID: n.ids[0], Reason: "storm"}))(t)
	s.has("1:102 2:102", 205_00)
	s.move(s.nights(-1, 3), 100_00)
	s.has("1:102 2:102 3:102", 305_00)
}

func TestStayKeepsItsChannel(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(_ int, s *engine.EventSpec) {
		s.Channels = map[string]engine.Channel{"agency": {Key: "agency-2030", SeatIDs: []string{"103"}}}
		s.ChannelPrices = map[string]engine.ChannelPrices{"agency": {Prices: map[string]engine.Money{"double": euros(80_00)}}}
	})
	r := n.stay(0, 1, "103")
	r.ChannelKey = "agency-2030"
	s := n.sell(r)
	s.move(s.nights(-1, 2), 80_00)
	s.move(s.nights(-1, 3), 80_00)
	s.has("0:103 1:103 2:103 3:103", 325_00)
}

// openPaidInn is openInn with a provider that the test controls, and with its data in a directory.
func openPaidInn(t *testing.T, nights int) (*inn, *provider, engine.Config) {
	p := newProvider()
	cfg := engine.Config{Groups: 1, Dir: t.TempDir(), Payments: sandbox(p), Clock: enginetest.NewClock(firstNight)}
	return openInnWith(t, cfg, nights, nil), p, cfg
}

func TestStayChangesOnlyOnceItIsPaid(t *testing.T) {
	t.Parallel()
	n, p, cfg := openPaidInn(t, 6)
	s := n.sell(n.stay(0, 1, "101"))
	s.read()

	p.authorize = func(_ context.Context, c payment.Charge) (payment.Payment, error) {
		return payment.Payment{ID: "slow", Status: payment.Pending, Amount: c.Amount, Next: json.RawMessage(`{}`)}, nil
	}
	p.void = func(_ context.Context, c payment.Call) (payment.Payment, error) {
		return payment.Payment{ID: "slow", Status: payment.Voided, Amount: c.Amount}, nil
	}
	slow := s.nights(1, 3)
	slow.IdempotencyKey = "slow"
	wantIs(t, "the shift", errOf(n.MoveBooking(t.Context(), slow)), engine.ErrPaymentPending)
	n.Engine = reopen(t, n.Engine, cfg)
	n.inTheWay(n.stay(0, 4, "101"), 0, 1, 2, 3)
	wantIs(t, "another change", errOf(n.MoveBooking(t.Context(), s.nights(-1, 0))), engine.ErrPaymentOpen)
	n.clock.Advance(time.Hour)
	eventually(t, "the end of the shift", func() bool { return errors.Is(errOf(n.MoveBooking(t.Context(), slow)), engine.ErrHoldExpired) })
	s.has("0:101 1:101", 205_00)
	n.take(n.stay(2, 3, "101"), 205_00)
}

func TestStayThatChangesDuringItsPaymentIsNotExtended(t *testing.T) {
	t.Parallel()
	n, p, _ := openPaidInn(t, 6)
	s := n.sell(n.stay(0, 1, "101"))
	declined := s.nights(1, 3)
	declined.PaymentOptions = json.RawMessage(`{"method":"sandbox","outcome":"decline"}`)
	wantIs(t, "a declined card", errOf(n.MoveBooking(t.Context(), declined)), engine.ErrPaymentDeclined)
	s.has("0:101 1:101", 205_00)

	once := s.nights(-1, 2)
	once.IdempotencyKey = "once"
	for range 2 {
		must(n.MoveBooking(t.Context(), once))(t)
		s.has("0:101 1:101 2:101", 305_00)
	}

	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		if _, err := n.CancelBooking(ctx, engine.CancelRequest{BookingID: s.id, EventIDs: n.ids[2:3]}); err != nil {
			t.Error(err)
		}
		return p.Sandbox.Authorize(ctx, c)
	}
	wantIs(t, "the extension", errOf(n.MoveBooking(t.Context(), s.nights(-1, 4))), engine.ErrBookingChanged)
	s.has("0:101 1:101", 205_00)
	n.take(n.stay(2, 4, "101"), 305_00)
}

func TestStayCountsInItsTour(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	nights := s.tour(fourForTheTour)
	r := counterClaim(nights[0], "ada", "A-1", "A-2")
	r.Through = nights[1]
	id := s.sell(r).BookingID
	wantTourLimit(t, "a third night", errOf(s.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Through: nights[2], PaymentMethod: "sandbox"})), 4)
	must(s.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, EventID: nights[1], Through: nights[2]}))(t)
}

func TestAddedNightsHaveTypesAndResales(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(_ int, s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"single": {"double": euros(70_00)}}
		s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"single": {Tickets: 1}}
	})
	s, other := n.sell(n.stay(0, 1, "101")), n.sell(n.stay(3, 3, "102"))
	s.move(engine.MoveRequest{TicketTypes: map[string]string{"101": "single"}, EventIDs: n.ids[:2]}, -60_00)
	other.move(engine.MoveRequest{TicketTypes: map[string]string{"102": "single"}}, -30_00)
	wantIs(t, "a type that is sold out", s.refuses(s.nights(-1, 3)), engine.ErrTicketTypeSoldOut)
	s.move(s.nights(-1, 2), 70_00)

	must(n.GiveBack(t.Context(), engine.ResaleRequest{BookingID: s.id, EventIDs: n.ids[2:3]}))(t)
	wantInvalid(t, "dropping a night that is for resale", s.refuses(s.nights(-1, 1)), "through")
	n.sell(n.stay(2, 2, "101"))
	n.same("what the resale leaves", s.read().Ledger.Net, 145_00)
	s.move(s.nights(-1, 0), -70_00)
	s.has("0:101", 75_00)
}

func TestShiftedStayIsInTheFeedAtTheDoorAndErased(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, nil)
	s := n.sell(n.stay(2, 3, "101"))
	pass := must(boxoffice.Of(n.Engine).Passes(t.Context(), s.id))(t)[0]
	s.read()
	seen := must(n.Feed(t.Context(), engine.FeedQuery{}))(t).Next
	s.move(s.nights(0, 1), 0)
	news := must(n.Feed(t.Context(), engine.FeedQuery{After: seen}))(t).Items
	n.same("the feed", []any{len(news), news[0].Booking.BookingID, news[0].Booking.EventID, news[0].Booking.Through}, []any{1, s.id, n.ids[0], n.ids[1]})

	list := must(json.Marshal(must(boxoffice.Of(n.Engine).DoorList(t.Context(), boxoffice.DoorListQuery{EventID: n.ids[0]}))(t)))(t)
	n.same("the door's list has the pass", strings.Contains(string(list), boxoffice.PassHash(pass.PassID)), true)
	noError(t, errOf(n.CheckIn(t.Context(), engine.CheckinRequest{Ticket: pass.Signed, EventID: n.ids[0]})))

	must(n.Admin().Erase(t.Context(), engine.EraseRequest{HolderID: "ada"}))(t)
	eventually(t, "the erasure of the added night", func() bool {
		return must(boxoffice.Of(n.Engine).Guests(t.Context(), boxoffice.GuestQuery{EventID: n.ids[1]}))(t).Items[0].HolderID != "ada"
	})
}

func TestMailOfAStayThatGainsAnEarlierNight(t *testing.T) {
	r := newMailroom(t)
	nights := renewalSeason(t, r.e, "inn", r.clock.Now().Add(2*renewalDay), 3, func(s *engine.EventSpec) { s.GuestCheckout = true })
	b := r.pay("ada", engine.HoldRequest{EventID: nights[1], Through: nights[2], HolderID: guests.HolderPrefix + "ada", SeatIDs: []string{"A-1"}})
	r.want("ada tickets 2")
	must(r.e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, EventID: nights[0], Through: nights[2], PaymentMethod: "sandbox"}))(t)

	events := r.want("ada order_changed 3")[0].Orders[0].Events
	news := slices.DeleteFunc(events, func(ev mail.Event) bool { return ev.Unchanged })
	if len(news) != 1 || news[0].EventID != nights[0] {
		t.Errorf("the news are %+v, want only the added night", news)
	}
}
