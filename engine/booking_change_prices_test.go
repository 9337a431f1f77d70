package engine_test

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
)

func ticketPrices(b engine.Booking) (each []int64) {
	for _, t := range b.Tickets {
		each = append(each, t.Price.Amount)
	}
	return each
}

// TestChangedTicketsCostAsIfBought compares each change with a real purchase of its result.
func TestChangedTicketsCostAsIfBought(t *testing.T) {
	h := newTicketHall(t, func(s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"HALF": {Percent: 50_00}, "FIFTY": {Amount: new(euros(5000))}}
		s.Fees = map[string]engine.Fee{"card": {Per: "booking", Percent: 3_00}, "service": {Per: "ticket", Percent: 7_50}}
	})
	child := func(seat string) []engine.TicketRequest { return []engine.TicketRequest{{SeatID: seat, Type: "child"}} }
	for _, voucher := range []string{"", "HALF", "FIFTY"} {
		b := h.buy(engine.HoldRequest{SeatIDs: []string{"A-1", "A-2"}, Voucher: voucher})
		for _, step := range []struct {
			to, types pairs
			as        engine.HoldRequest
		}{
			{to: pairs{"A-1": "pit"}, as: engine.HoldRequest{SeatIDs: []string{"A-6"}, Areas: pit(1)}},
			{types: pairs{"A-2": "child"}, as: engine.HoldRequest{SeatIDs: []string{"A-6"}, Areas: pit(1), Tickets: child("A-6")}},
			{to: pairs{"pit": "A-1"}, as: engine.HoldRequest{SeatIDs: []string{"A-5", "A-6"}, Tickets: child("A-6")}},
			{types: pairs{"A-2": ""}, as: namedSeats("A-5", "A-6")}, // a payment without new seats
		} {
			step.as.Voucher = voucher
			changed := h.move(b, step.to, step.types)
			bought := h.buy(step.as)
			if changed.Ledger.Net != bought.Ledger.Net || !slices.Equal(ticketPrices(changed), ticketPrices(bought)) {
				t.Errorf("%q, %v %v: %d for %v, want %d for %v", voucher, step.to, step.types, changed.Ledger.Net, ticketPrices(changed), bought.Ledger.Net, ticketPrices(bought))
			}
			must(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: bought.BookingID}))(h)
		}
		if net := h.read(must(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(h)).Ledger.Net; net != 0 {
			t.Errorf("%q: %d are left after the cancellation", voucher, net)
		}
	}
}

func TestChangesKeepTheTermsOfTheSale(t *testing.T) {
	h := newTicketHall(t, func(s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"HALF": {Percent: 50_00}}
		s.Fees = map[string]engine.Fee{"service": {Per: "ticket", Amount: new(euros(100))}}
	})
	b := h.buy(engine.HoldRequest{SeatIDs: []string{"A-1"}, Voucher: "HALF"})
	must(h.e.ChangeEvent(t.Context(), engine.EventChange{EventID: h.event, Change: func(s *engine.EventSpec) error {
		s.Prices = map[string]engine.Money{"seated": euros(9000), "standing": euros(4000)}
		s.Vouchers = nil
		s.Fees = map[string]engine.Fee{"service": {Per: "ticket", Amount: new(euros(700))}}
		return nil
	}}))(h)
	for _, step := range []struct {
		from, to string
		want     int64
	}{{"A-1", "A-2", 3100}, {"A-2", "pit", 2100}, {"pit", "A-1", 4600}} {
		if net := h.move(b, pairs{step.from: step.to}, nil).Ledger.Net; net != step.want {
			t.Errorf("%s costs %d, want %d", step.to, net, step.want)
		}
	}
}

func (h *ticketHall) setPrices(seated, standing int64) {
	h.Helper()
	must(h.e.ChangeEvent(h.Context(), engine.EventChange{EventID: h.event, Change: func(s *engine.EventSpec) error {
		s.Prices = map[string]engine.Money{"seated": euros(seated), "standing": euros(standing)}
		return nil
	}}))(h)
}

func (h *ticketHall) wantNet(b engine.Booking, want int64) {
	h.Helper()
	if l := h.read(b).Ledger; l.Net != want {
		h.Errorf("the booking has cost %d, want %d: %+v", l.Net, want, l.Entries)
	}
}

// TestVoucherIsGrantedOnce: whatever happens before a move, a voucher for a fixed amount is worth that amount.
func TestVoucherIsGrantedOnce(t *testing.T) {
	sell := func(t *testing.T) (*ticketHall, engine.Booking) {
		h := newTicketHall(t, func(s *engine.EventSpec) { s.Vouchers = map[string]engine.Voucher{"FIXED": {Amount: new(euros(4500))}} })
		return h, h.buy(engine.HoldRequest{SeatIDs: []string{"A-1"}, Areas: pit(1), Voucher: "FIXED"})
	}
	t.Run("resale", func(t *testing.T) {
		h, b := sell(t)
		r := engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}
		must(h.e.GiveBack(t.Context(), r))(h)
		h.move(b, pairs{"pit": "A-2"}, nil)
		must(h.e.TakeBack(t.Context(), r))(h)
		h.wantNet(b, 6000+6000-4500)
		h.wantNet(h.move(b, pairs{"A-2": "pit"}, nil), 6000+3000-4500)
	})
	t.Run("cancellation", func(t *testing.T) {
		h, b := sell(t)
		must(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}))(h)
		h.wantNet(h.move(b, pairs{"pit": "A-2"}, nil), 6000-1500)
	})
	t.Run("new prices", func(t *testing.T) {
		h, b := sell(t)
		h.setPrices(6000, 20000)
		h.wantNet(h.move(b, nil, pairs{"A-1": "child"}), 2000+3000-4500)
	})
}

// TestFeePerBookingFollowsWhatWasPaid: the old seat counts with its price at the sale.
func TestFeePerBookingFollowsWhatWasPaid(t *testing.T) {
	h := newTicketHall(t, func(s *engine.EventSpec) { s.Fees = map[string]engine.Fee{"card": {Per: "booking", Percent: 10_00}} })
	first, second := h.buy(namedSeats("A-1")), h.buy(namedSeats("A-2"))
	h.setPrices(20000, 3000)
	h.wantNet(h.move(first, pairs{"A-1": "pit"}, nil), 3300)
	h.setPrices(1000, 3000)
	h.wantNet(h.move(second, pairs{"A-2": "pit"}, nil), 3300)
}

// TestMoveAtTheSamePriceIsFree: it needs no payment, although a sale would round the discount differently, or the old seat had a
// channel's price.
func TestMoveAtTheSamePriceIsFree(t *testing.T) {
	h := newTicketHall(t, func(s *engine.EventSpec) {
		s.Prices["seated"] = euros(2200)
		s.SeatPrices = map[string]engine.SeatPrice{"A-2": {Money: euros(1500)}}
		s.Vouchers = map[string]engine.Voucher{"TEN": {Amount: new(euros(1000))}}
		s.Fees = map[string]engine.Fee{"service": {Per: "ticket", Percent: 10_00}}
		s.Channels = map[string]engine.Channel{"fans": {Key: "fan-club-key", SeatIDs: []string{"A-5"}}}
		s.ChannelPrices = map[string]engine.ChannelPrices{"fans": {Prices: map[string]engine.Money{"seated": euros(1000)}}}
	})
	for to, r := range map[string]engine.HoldRequest{
		"A-3": {SeatIDs: []string{"A-1", "A-2"}, Voucher: "TEN"},
		"A-6": {SeatIDs: []string{"A-5"}, ChannelKey: "fan-club-key"},
	} {
		b := h.buy(r)
		h.wantNet(must(h.e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: pairs{r.SeatIDs[0]: to}}))(h), b.Ledger.Net)
	}
}

func TestImportedTicketKeepsItsDiscount(t *testing.T) {
	h := newTicketHall(t)
	item := engine.ImportItem{EventID: h.event, SeatIDs: []string{"A-1"}, Amount: new(euros(1000)), OrderReference: "1"}
	b := engine.Booking{BookingID: must(h.e.ImportBookings(t.Context(), engine.ImportRequest{Items: []engine.ImportItem{item}}))(h)[0].BookingID}
	h.wantNet(h.move(b, pairs{"A-1": "pit"}, nil), 0)
	h.wantNet(h.move(b, pairs{"pit": "A-1"}, nil), 1000)
}

// TestTicketsSwapPlaces: the booking keeps its places, but the child and the adult have other prices there.
func TestTicketsSwapPlaces(t *testing.T) {
	h := newTicketHall(t)
	b := h.buy(engine.HoldRequest{SeatIDs: []string{"A-1"}, Areas: pit(1), Tickets: []engine.TicketRequest{{SeatID: "A-1", Type: "child"}}})
	if got := ticketPrices(h.move(b, pairs{"A-1": "pit", "pit": "A-1"}, nil)); !slices.Equal(got, []int64{6000, 500}) {
		t.Errorf("the tickets cost %v", got)
	}
	h.wantNet(b, 6500)
}
