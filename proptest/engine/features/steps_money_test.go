package features

import (
	"encoding/json"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/proptest/internal/property"
)

// keep picks how much of an amount a cancellation keeps.
func (w *world) keep(r *engine.CancelRequest, most int64) int64 {
	switch {
	case most == 0 || !property.OneIn(w, 3):
		return 0
	case property.OneIn(w, 2):
		r.KeepAll = true
		return most
	}
	r.Keep = new(w.money(min(most, property.Pick[int64](w, 700, 100))))
	return r.Keep.Amount
}

func (w *world) cancelTickets() {
	if o, tickets, ok := w.pickBooking(valid); ok {
		w.cancelTicketsOf(o, tickets)
	}
}

func (w *world) cancelTicketsOf(o *order, tickets []*ticket) {
	s, tickets := w.choose(o, tickets)
	r := engine.CancelRequest{
		BookingID: o.bookingID, TicketIDs: s.ticketIDs, SeatIDs: s.seatIDs, Areas: s.areas, Tickets: s.typed, EventIDs: s.eventIDs,
		Override: property.OneIn(w, 2), IdempotencyKey: w.unique("key"),
	}
	before := o.with(valid)
	after := without(o.with(valid), tickets)
	var why reasons
	if !r.Override {
		why = w.splitTables(before, after)
	}
	c := o.cancelling(tickets)
	if b, kept, ok := w.sendCancel(c, r, why); ok {
		c.carryOut(kept)
		w.saw("cancel", o, tickets...)
		w.warned(len(b.Warnings), w.broken(before, after), o)
	}
}

func (w *world) cancelNights() {
	if o, ok := pick(w, where(w.orders, func(o *order) bool { return o.isBooked() && len(o.nights) > 1 })); ok {
		w.cancelNightsOf(o, pickSome(w, o.nights)...)
	}
}

// cancelNightsOf may name nights that have ended.
func (w *world) cancelNightsOf(o *order, nights ...*night) {
	var why reasons
	why.add(o.isFrozen(), "no series", errInvalid)
	c := o.cancellingNights(nights...)
	r := engine.CancelRequest{BookingID: o.bookingID, EventIDs: idsOf(nights), IdempotencyKey: w.unique("key")}
	if _, kept, ok := w.sendCancel(c, r, why); ok {
		w.sawIf(c.isLast() && len(c.emptied) < len(o.nights), "the last night is cancelled")
		c.carryOut(kept)
		w.saw("cancel a night", o, c.gone...)
	}
}

func (w *world) cancelBooking() {
	o, ok := pick(w, where(w.orders, (*order).isBooked))
	if !ok {
		return
	}
	r := engine.CancelRequest{BookingID: o.bookingID, IdempotencyKey: w.unique("key")}
	c := o.cancellingNights(o.nights...)
	_, kept, _ := w.sendCancel(c, r, nil)
	keeps := c.keeps(kept, func(*night) bool { return true })
	for _, n := range o.nights {
		o.keep(n, keeps[n])
	}
	w.saw("cancel", o, o.with(valid)...)
	o.cancel()
}

// payOut records that staff have paid what a buyer is owed.
func (w *world) payOut() {
	o, ok := pick(w, where(w.orders, func(o *order) bool { return o.owed() > 0 }))
	if !ok {
		return
	}
	send(staff, w, "pay out", inOffice((*boxoffice.Office).PayOut), boxoffice.PayoutRequest{BookingID: o.bookingID, IdempotencyKey: w.unique("key")}, nil)
	o.paidOut += o.owed()
}

// dispute opens a chargeback of a sale, or decides one.
func (w *world) dispute() {
	candidates := where(w.orders, func(o *order) bool { return o.bookingID != "" && o.payments[0].dispute == payment.DisputeOpen })
	status := property.Pick(w, payment.DisputeWon, payment.DisputeLost)
	if len(candidates) == 0 {
		status = payment.DisputeOpen
		candidates = where(w.orders, func(o *order) bool {
			return o.bookingID != "" && o.payments[0].paid > 0 && o.payments[0].method == sandbox && o.payments[0].refunded == 0 && o.payments[0].dispute == ""
		})
		if rare := where(candidates, func(o *order) bool { return len(o.terms) > 1 || o.kept() > 0 }); len(rare) > 0 {
			candidates = rare
		}
	}
	if o, ok := pick(w, candidates); ok {
		w.recordDispute(o, status)
	}
}

// buyAndDispute makes a booking whose later changes all meet a chargeback.
func (w *world) buyAndDispute() {
	if o := w.hold(); o != nil {
		w.book(o)
		if o.total(sandbox).paid > 0 {
			w.catchUp()
			w.recordDispute(o, payment.DisputeOpen)
		}
	}
}

func (w *world) recordDispute(o *order, status payment.DisputeStatus) {
	r := ledger.DisputeRequest{BookingID: o.bookingID, DisputeID: "dispute", Status: status, IdempotencyKey: w.unique("key")}
	send(staff, w, "dispute", inOffice((*boxoffice.Office).RecordDispute), r, nil)
	w.saw("dispute", o)
	o.payments[0].dispute = status
	cancels := func(n *night) bool {
		return n.onDispute == status || n.onDispute != "" && status == payment.DisputeLost
	}
	if o.isBooked() && slices.ContainsFunc(o.nightsLeft(), cancels) && !slices.ContainsFunc(o.nightsLeft(), w.hasBegun) {
		if !cancels(o.night()) {
			w.seen["the second night cancels on a dispute"]++
		}
		o.cancel()
	}
}

// refundKept refunds some or all of what cancellations have kept.
func (w *world) refundKept() {
	o, ok := pick(w, where(w.orders, func(o *order) bool { return o.kept() > 0 && o.payments[0].dispute != payment.DisputeOpen }))
	if !ok {
		return
	}
	r := ledger.KeptRefund{BookingID: o.bookingID, IdempotencyKey: w.unique("key")}
	left := o.kept()
	if property.OneIn(w, 2) {
		left = min(left, 300)
		r.Amount = new(w.money(left))
	}
	stays := o.kept() - left
	b, _ := send(staff, w, "refund kept", inOffice((*boxoffice.Office).RefundKept), r, nil)
	if len(o.terms) == 1 && !o.imported && o.payments[0].dispute == "" {
		o.keptComponents = sameShare(flowsOf(&b).kept, o.keptComponents, func(kept pool) pool { return kept.keeping(stays) }, "what stays kept of", o.bookingID)
	}
	w.saw("refund kept", o)
	for _, c := range slices.Backward(o.payments) {
		if share := min(left, c.kept); !c.isChargedBack() {
			c.kept -= share
			c.refunded += share
			left -= share
		}
	}
}

// correctTender changes a sale from cash to card, or back.
func (w *world) correctTender() {
	other := map[string]string{cash: card, card: cash}
	o, ok := pick(w, where(w.orders, func(o *order) bool { return o.bookingID != "" && other[o.payments[0].method] != "" }))
	if !ok {
		return
	}
	o.payments[0].method = other[o.payments[0].method]
	r := ledger.TenderCorrection{BookingID: o.bookingID, Method: o.payments[0].method, IdempotencyKey: w.unique("key")}
	send(staff, w, "correct tender", inOffice((*boxoffice.Office).CorrectTender), r, nil)
	w.saw("correct tender", o)
}

// changesNoFigure returns a step that also checks that the reports by ticket stay as they are.
func changesNoFigure(take func(*world)) func(*world) {
	return func(w *world) {
		figures := func() (text string) {
			for _, by := range byTicket {
				text += string(must(json.Marshal(must(boxoffice.Of(w.e).Reports().Venue(staff, report.VenueQuery{VenueID: "hall", By: by})))))
			}
			return text
		}
		before := figures()
		take(w)
		same(figures(), before, "the reports")
	}
}
