//go:build slow

package reports

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/proptest/chance"
)

type step struct {
	name string
	take func(*venue) error
}

var allSteps = slices.Concat(
	slices.Repeat([]step{{"sell", func(v *venue) error { return v.sell(1) }}}, 8),
	slices.Repeat([]step{
		{"sell several events", func(v *venue) error { return v.sell(2 + v.d.Roll(2)) }},
		{"cancel a ticket", (*venue).cancelTicket}, {"move", (*venue).move}, {"check in", (*venue).checkIn}, {"dispute", (*venue).dispute},
		{"cancel", (*venue).cancel}, {"give back", (*venue).giveBack}, {"change a type", (*venue).changeType},
		{"wait", (*venue).wait},
	}, 3),
	[]step{
		{"import", (*venue).importOne}, {"take back", (*venue).takeBack}, {"reissue", (*venue).reissue}, {"pay out", (*venue).payOut}, {"undo", (*venue).undo},
		{"raise prices", (*venue).raisePrices}, {"end the channel", (*venue).endChannel}, {"change the chart", (*venue).changeChart},
		{"cancel an event", (*venue).cancelEvent}, {"erase", (*venue).erase},
		{"switch the bank", func(v *venue) error { v.bank.down.Store(!v.bank.down.Load()); return nil }},
	},
)

var errSkipped = errors.New("there is nothing to take this step with")

func failure[T any](_ T, err error) error { return err }

func (v *venue) anyEvent() string { return v.events[v.d.Roll(len(v.events))*v.d.Roll(2)] } // the first one sells most

func (v *venue) anyMethod() string { return chance.Pick(v.d, "bank", "bank", "cash", "card") }

func (v *venue) anySeller() string { return chance.Pick(v.d, "", "ann", "=1+1") }

// anySeat returns a seat that is not the channel's.
func (v *venue) anySeat() string { return fmt.Sprintf("%c-%d", 'A'+v.d.Roll(3), 1+v.d.Roll(5)) }

func (v *venue) anyBooking() engine.Booking {
	return must(v.BookingByID(v.ctx, chance.Pick(v.d, v.bookings...)))
}

// withTicket calls fn with a valid ticket, if a random booking has one.
func (v *venue) withTicket(fn func(bookingID string, t engine.Ticket) error) error {
	b := v.anyBooking()
	if len(b.Tickets) == 0 {
		return errSkipped
	}
	return fn(b.BookingID, chance.Pick(v.d, b.Tickets...))
}

func (v *venue) newItem(eventID string) engine.ItemRequest {
	it := engine.ItemRequest{EventID: eventID, Voucher: chance.Pick(v.d, "", "", "THIRD", "TEN")}
	for range v.d.Roll(3) {
		if seat := v.anySeat(); !slices.Contains(it.SeatIDs, seat) {
			it.SeatIDs = append(it.SeatIDs, seat)
		}
	}
	if len(it.SeatIDs) > 0 && chance.OneIn(v.d, 3) {
		it.Tickets = []engine.TicketRequest{{Type: "child", SeatID: it.SeatIDs[0]}}
	}
	if len(it.SeatIDs) == 0 || chance.OneIn(v.d, 3) {
		it.Areas = []engine.AreaRequest{{AreaID: "pit", Quantity: 1 + v.d.Roll(2)}}
	}
	if chance.OneIn(v.d, 6) {
		it.ChannelKey, it.SeatIDs = "open sesame", append(it.SeatIDs, fmt.Sprint("D-", 1+v.d.Roll(3)))
	}
	return it
}

func (v *venue) sell(events int) error {
	r, first := engine.HoldRequest{HolderID: fmt.Sprint("buyer", v.d.Roll(9))}, v.d.Roll(3)
	for i := range events {
		r.Items = append(r.Items, v.newItem(v.events[(first+i)%3]))
	}
	if events == 1 {
		r.Items[0].EventID = v.anyEvent()
	}
	return v.buy(r)
}

func (v *venue) buy(r engine.HoldRequest) error {
	hold, err := v.Hold(v.ctx, r)
	if err != nil {
		return err
	}
	pay := engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: v.anyMethod(), Seller: v.anySeller()}
	if pay.PaymentMethod == "bank" && chance.OneIn(v.d, 10) {
		pay.PaymentOptions = []byte(`{"outcome":"capture_fail"}`)
	}
	b, err := v.Book(v.ctx, pay)
	if err != nil {
		return err
	}
	v.bookings = append(v.bookings, b.BookingID)
	for _, it := range r.Items {
		if v.vouchers[[2]string{b.BookingID, it.EventID}] = it.Voucher; it.ChannelKey != "" {
			v.channels[[2]string{b.BookingID, it.EventID}] = 1
		}
	}
	return nil
}

// wait is short while the bank is down, because each retry of a refund takes real time.
func (v *venue) wait() error {
	minutes := v.d.Roll(20 * 60)
	if v.bank.down.Load() {
		minutes = 1
	}
	v.clock.Advance(time.Duration(minutes) * time.Minute)
	return nil
}

func (v *venue) importOne() error {
	item := engine.ImportItem{
		EventID: v.anyEvent(), SeatIDs: []string{v.anySeat()}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}},
		BookedAt: time.Date(2030, 1, 5, v.d.Roll(24), 0, 0, 0, time.UTC), OrderDetails: engine.OrderDetails{OrderReference: fmt.Sprint("order", len(v.bookings))},
	}
	if !chance.OneIn(v.d, 3) {
		item.Amount = &engine.Money{Amount: 10_001, Currency: chance.Pick(v.d, "EUR", "EUR", "CHF")}
	}
	r := must(v.ImportBookings(v.ctx, engine.ImportRequest{Items: []engine.ImportItem{item}}))[0]
	if r.Err == nil {
		v.bookings = append(v.bookings, r.BookingID)
	}
	return r.Err
}

// keeping sometimes keeps some or all of a cancellation's refund.
func (v *venue) keeping(r engine.CancelRequest) engine.CancelRequest {
	switch v.d.Roll(5) {
	case 0:
		r.KeepAll = true
	case 1:
		r.Keep = &engine.Money{Amount: 333, Currency: "EUR"}
	}
	return r
}

func (v *venue) cancel() error {
	return failure(v.CancelBooking(v.ctx, v.keeping(engine.CancelRequest{BookingID: v.anyBooking().BookingID})))
}

// unlessOfChannel leaves the tickets of the channel's bookings alone, so that the auditor can count them.
func (v *venue) unlessOfChannel(fn func(string, engine.Ticket) error) error {
	return v.withTicket(func(id string, t engine.Ticket) error {
		if v.channels[[2]string{id, t.EventID}] > 0 && t.Row == "D" {
			return errSkipped
		}
		return fn(id, t)
	})
}

func (v *venue) cancelTicket() error {
	return v.unlessOfChannel(func(id string, t engine.Ticket) error {
		return failure(v.CancelBooking(v.ctx, v.keeping(engine.CancelRequest{BookingID: id, TicketIDs: []string{t.TicketID}})))
	})
}

func (v *venue) move() error {
	return v.unlessOfChannel(func(id string, t engine.Ticket) error {
		to := chance.Pick(v.d, v.anySeat(), v.anySeat(), "pit")
		return failure(v.MoveBooking(v.ctx, engine.MoveRequest{BookingID: id, Seats: map[string]string{t.TicketID: to}, PaymentMethod: v.anyMethod(), Seller: v.anySeller()}))
	})
}

func (v *venue) changeType() error {
	return v.withTicket(func(id string, t engine.Ticket) error {
		types := map[string]string{t.TicketID: map[string]string{"": "child"}[t.TicketType]}
		return failure(v.MoveBooking(v.ctx, engine.MoveRequest{BookingID: id, TicketTypes: types, PaymentMethod: v.anyMethod(), Seller: v.anySeller()}))
	})
}

func (v *venue) giveBack() error {
	if v.plain {
		return errSkipped
	}
	return v.unlessOfChannel(func(id string, t engine.Ticket) error {
		_, err := v.GiveBack(v.ctx, engine.ResaleRequest{BookingID: id, TicketIDs: []string{t.TicketID}})
		if err != nil || t.SeatID == "" || chance.OneIn(v.d, 3) {
			return err
		}
		return v.buy(engine.HoldRequest{HolderID: "next", Items: []engine.ItemRequest{{EventID: t.EventID, SeatIDs: []string{t.SeatID}}}})
	})
}

func (v *venue) takeBack() error {
	for _, id := range v.bookings {
		listed, _ := v.Resale(v.ctx, id)
		if i := slices.IndexFunc(listed.Items, func(it engine.ResaleItem) bool { return it.EndedAt.IsZero() }); i >= 0 {
			return failure(v.TakeBack(v.ctx, engine.ResaleRequest{BookingID: id, TicketIDs: []string{listed.Items[i].TicketID}}))
		}
	}
	return errSkipped
}

func (v *venue) reissue() error {
	return v.withTicket(func(id string, t engine.Ticket) error {
		return failure(v.ReissueTickets(v.ctx, engine.ReissueRequest{BookingID: id, TicketIDs: []string{t.TicketID}}))
	})
}

func (v *venue) dispute() error {
	b := v.anyBooking()
	r := ledger.DisputeRequest{BookingID: b.BookingID, DisputeID: "dp", Status: chance.Pick(v.d, payment.DisputeOpen, payment.DisputeWon, payment.DisputeLost)}
	if b.Amount != nil && chance.OneIn(v.d, 2) {
		r.Amount = &engine.Money{Amount: 777, Currency: b.Amount.Currency}
	}
	return failure(v.RecordDispute(v.ctx, r))
}

func (v *venue) payOut() error {
	return failure(v.PayOut(v.ctx, engine.PayoutRequest{BookingID: v.anyBooking().BookingID, By: "bob"}))
}

func (v *venue) checkIn() error {
	return v.withTicket(func(_ string, t engine.Ticket) error {
		in, err := v.CheckIn(v.ctx, engine.CheckinRequest{Ticket: t.TicketID, Door: chance.Pick(v.d, "", "north", "south")})
		if err == nil {
			v.checkins[in.CheckinID] = in
		}
		v.clock.Advance(time.Second) // the auditor finds a ticket's door by the time of its check-in
		return err
	})
}

func (v *venue) undo() error {
	if len(v.checkins) == 0 {
		return errSkipped
	}
	byTime := slices.SortedFunc(maps.Values(v.checkins), func(a, b engine.Checkin) int { return a.CheckedInAt.Compare(b.CheckedInAt) })
	return failure(v.UndoCheckin(v.ctx, chance.Pick(v.d, byTime...).CheckinID))
}

func (v *venue) changeEvent(change func(*engine.EventSpec)) error {
	return failure(v.ChangeEvent(v.ctx, engine.EventChange{EventID: v.anyEvent(), Change: func(s *engine.EventSpec) error {
		change(s)
		return nil
	}}))
}

func (v *venue) raisePrices() error {
	return v.changeEvent(func(s *engine.EventSpec) {
		if gold, ok := s.Prices["gold"]; ok {
			s.Prices["gold"] = engine.Money{Amount: gold.Amount + 501, Currency: gold.Currency}
		}
	})
}

func (v *venue) endChannel() error {
	return v.changeEvent(func(s *engine.EventSpec) { clear(s.Channels) })
}

func (v *venue) changeChart() error {
	return failure(v.ChangeChart(v.ctx, engine.ChartChange{EventID: v.anyEvent(), ChartID: "rebuilt", Renamed: map[string]string{"D-5": "D-last"}}))
}

func (v *venue) cancelEvent() error {
	id := v.events[1+v.d.Roll(3)]
	_, err := v.CancelEvent(v.ctx, engine.EventCancellation{EventID: id, Reason: "illness", KeepBookings: chance.OneIn(v.d, 2)})
	v.cancelled[id] = cmp.Or(err == nil, v.cancelled[id])
	return err
}

func (v *venue) erase() error {
	return failure(v.Erase(v.ctx, engine.EraseRequest{HolderID: fmt.Sprint("buyer", v.d.Roll(9))}))
}
