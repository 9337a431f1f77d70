package changes_test

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
)

func prices(b engine.Booking) (each []int64) {
	for _, t := range b.Tickets {
		each = append(each, t.Price.Amount)
	}
	return each
}

// TestChangedTicketsCostAsIfBought compares each change with a real purchase of its result.
func TestChangedTicketsCostAsIfBought(t *testing.T) {
	h := newHall(t, func(s *engine.EventSpec) {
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
			{types: pairs{"A-2": ""}, as: seats("A-5", "A-6")}, // a payment without new seats
		} {
			step.as.Voucher = voucher
			changed, bought := h.move(b, step.to, step.types), h.buy(step.as)
			if changed.Ledger.Net != bought.Ledger.Net || !slices.Equal(prices(changed), prices(bought)) {
				t.Errorf("%q, %v %v: %d for %v, want %d for %v", voucher, step.to, step.types, changed.Ledger.Net, prices(changed), bought.Ledger.Net, prices(bought))
			}
			must(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: bought.BookingID}))(h)
		}
		if net := h.read(must(h.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(h)).Ledger.Net; net != 0 {
			t.Errorf("%q: %d are left after the cancellation", voucher, net)
		}
	}
}

func TestChangesKeepTheTermsOfTheSale(t *testing.T) {
	h := newHall(t, func(s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"HALF": {Percent: 50_00}}
		s.Fees = map[string]engine.Fee{"service": {Per: "ticket", Amount: new(euros(100))}}
	})
	b := h.buy(engine.HoldRequest{SeatIDs: []string{"A-1"}, Voucher: "HALF"})
	must(h.e.ChangeEvent(t.Context(), engine.EventChange{EventID: h.event, Change: func(s *engine.EventSpec) error {
		s.Prices, s.Vouchers = map[string]engine.Money{"seated": euros(9000), "standing": euros(4000)}, nil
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
