//go:build slow

package features

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/proptest/internal/property"
)

// unpredictedSteps leave the model behind, except for what the auditor reads of it: vouchers, channels, doors and cancelled nights.
var unpredictedSteps = []step{
	unpredicted("sell", 10, (*world).sellAny),
	unpredicted("import", 1, (*world).importAny),
	unpredicted("cancel", 5, withBooking((*world).cancelAny)),
	unpredicted("move", 3, withBooking((*world).moveAny)),
	unpredicted("dispute", 3, withBooking((*world).disputeAny)),
	unpredicted("pay out", 1, withBooking(func(w *world, b engine.Booking) error {
		return failure(boxoffice.Of(w.e).PayOut(staff, boxoffice.PayoutRequest{BookingID: b.BookingID}))
	})),
	unpredicted("refund kept", 2, withBooking(func(w *world, b engine.Booking) error {
		return failure(boxoffice.Of(w.e).RefundKept(staff, ledger.KeptRefund{BookingID: b.BookingID}))
	})),
	unpredicted("erase", 1, withBooking(func(w *world, b engine.Booking) error {
		return failure(w.e.Admin().Erase(staff, engine.EraseRequest{HolderID: b.HolderID}))
	})),
	unpredicted("end the channel", 1, (*world).endChannel),
	unpredicted("change a row's category", 1, (*world).changeCategory),
	unpredicted("cancel an event", 1, (*world).cancelAnyEvent),
	unpredicted("switch the bank", 1, func(w *world, _ *night) error { w.bank.down.Store(!w.bank.down.Load()); return nil }),
	unpredicted("wait", 3, (*world).waitHours),
}

// unpredicted returns a step for a random night that the engine may reject. It is counted if it succeeds.
func unpredicted(name string, weight int, take func(*world, *night) error) step {
	return step{name, weight, func(w *world) {
		err := take(w, property.Pick(w, w.nights...))
		w.log(name, fmt.Sprint(err))
		if err == nil {
			w.seen[name]++
		}
	}}
}

var errSkipped = errors.New("there is nothing to take this step with")

func failure[T any](_ T, err error) error { return err }

func withBooking(take func(*world, engine.Booking) error) func(*world, *night) error {
	return func(w *world, n *night) error {
		o, ok := pick(w, where(w.orders, func(o *order) bool { _, has := o.terms[n]; return has && o.bookingID != "" }))
		if !ok {
			return errSkipped
		}
		return take(w, must(w.e.BookingByID(staff, o.bookingID)))
	}
}

// sellAny sells places for up to three nights, also at a counter, or with a payment whose capture fails.
func (w *world) sellAny(n *night) error {
	o := &order{terms: map[*night]terms{}}
	r := engine.HoldRequest{HolderID: w.unique("buyer")}
	for _, n := range property.Pick(w, []*night{n}, []*night{n}, w.nights[1:3], w.nights[:3]) {
		item := engine.ItemRequest{EventID: n.id}
		tickets := w.wish(o, n)
		item.SeatIDs, item.Areas = n.layout.request(tickets)
		if w.hasChannel(n) {
			item.ChannelKey = fanClubKey
		}
		o.terms[n] = (terms{voucher: property.Pick(w, nil, nil, vouchers[0], vouchers[3])})
		if o.terms[n].voucher != nil {
			item.Voucher = o.terms[n].voucher.code
		}
		r.Items, o.tickets = append(r.Items, item), append(o.tickets, tickets...)
	}
	hold, err := w.e.Hold(staff, r)
	if err != nil {
		return err
	}
	pay := engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: w.anyMethod(), Seller: w.inTurn(sellers...)}
	if pay.PaymentMethod == sandbox && property.OneIn(w, 10) {
		pay.PaymentOptions = []byte(`{"outcome":"capture_fail"}`)
	}
	b, err := w.e.Book(staff, pay)
	if err != nil {
		return err
	}
	o.bookingID = b.BookingID
	w.noteOrder(o)
	for _, got := range b.Tickets {
		for _, t := range o.tickets {
			if t.night.id == got.EventID && t.night.layout[t.place] == got.SeatID && w.hasChannel(t.night) {
				w.codes[got.TicketID] = t
			}
		}
	}
	if len(r.Items) == 3 {
		w.seen["three nights"]++
	}
	return nil
}

// importAny imports an older booking that has one amount for all its tickets, in any currency, or none.
func (w *world) importAny(n *night) error {
	item := engine.ImportItem{
		EventID: n.id, BookedAt: time.Date(2030, 1, 5, w.Roll(24), 0, 0, 0, time.UTC), OrderReference: w.unique("order"),
		Amount: property.Pick(w, nil, new(w.money(10_001)), &engine.Money{Amount: 10_001, Currency: "CHF"}),
	}
	item.SeatIDs, item.Areas = n.layout.request(where(w.wish(nil, n), func(t *ticket) bool { return t.place.channel == "" }))
	r, err := importOne(w.e, staff, item)
	if err == nil {
		w.noteOrder(&order{bookingID: r.BookingID, terms: map[*night]terms{n: {}}})
	}
	return err
}

func (w *world) cancelAny(b engine.Booking) error {
	r := engine.CancelRequest{BookingID: b.BookingID}
	if t, ok := pick(w, b.Tickets); ok && property.OneIn(w, 2) {
		r.TicketIDs = []string{t.TicketID}
	}
	w.keep(&r, 333)
	return failure(w.e.CancelBooking(staff, r))
}

// moveAny moves a ticket that has no channel, no door and no voucher of another night, since the auditor will not know its new id.
func (w *world) moveAny(b engine.Booking) error {
	t, ok := pick(w, b.Tickets)
	if known := w.codes[t.TicketID]; !ok || known != nil && (known.channel != "" || isInside(known) || known.arrived()) {
		return errSkipped
	}
	to := map[string]string{t.TicketID: property.Pick(w, hall...).name}
	return failure(w.e.MoveBooking(staff, engine.MoveRequest{BookingID: b.BookingID, Seats: to, PaymentMethod: w.anyMethod(), Seller: w.inTurn(sellers...)}))
}

// disputeAny disputes all or part of any payment, also after refunds.
func (w *world) disputeAny(b engine.Booking) error {
	r := ledger.DisputeRequest{BookingID: b.BookingID, DisputeID: "dispute", Status: property.Pick(w, payment.DisputeOpen, payment.DisputeWon, payment.DisputeLost)}
	if b.Amount != nil && property.OneIn(w, 2) {
		r.Amount = &engine.Money{Amount: 777, Currency: b.Amount.Currency}
	}
	return failure(boxoffice.Of(w.e).RecordDispute(staff, r))
}

func (w *world) hasChannel(n *night) bool { return len(must(w.e.Event(staff, n.id)).Channels) > 0 }

func (w *world) endChannel(n *night) error {
	// An import stores no channel, so a ticket that has left the channel's seats would lose it.
	if n.cancelled || slices.ContainsFunc(n.tickets, func(t *ticket) bool { return t.order.imported && t.channel != t.place.channel }) {
		return errSkipped
	}
	w.changeEvent(n, func(s *engine.EventSpec) {
		s.Channels = nil
		s.ChannelPrices = nil
	})
	return nil
}

func (w *world) changeCategory(n *night) error {
	c := n.layout.chart(n.names)
	row := c.Sections[0].Rows[0].Seats
	for i := range row {
		row[i].Category = n.names.of("lawn")
	}
	return failure(w.e.ChangeChart(staff, engine.ChartChange{EventID: n.id, ChartID: w.store(c)}))
}

func (w *world) cancelAnyEvent(n *night) error {
	n.cancelled = true
	return failure(w.e.CancelEvent(staff, engine.EventCancellation{EventID: n.id, Reason: "illness", KeepBookings: property.OneIn(w, 2)}))
}

// waitHours waits only a minute while the bank is down, because each retry of a refund costs CPU time.
func (w *world) waitHours(*night) error {
	minutes := w.Roll(20 * 60)
	if w.bank.down.Load() {
		minutes = 1
	}
	w.clock.Advance(time.Duration(minutes) * time.Minute)
	return nil
}
