package stays

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/proptest/internal/property"
)

// change is a request, with the table that it must lead to.
type change struct {
	kind string
	r    engine.MoveRequest
	next table

	before      engine.Booking
	preview     ledger.Preview
	isOvertaken bool // the booking has changed during the payment
}

func (h *hotel) shift(s *stay) error {
	first, last := s.table.ends()
	by := min(max(property.Pick(h, -5, -2, -1, -1, 1, 1, 2, 5), -first), nights-1-last)
	c := h.withEnds(s, first+by, last+by)
	c.kind = "shift"
	if len(s.table.nights()) <= last-first {
		c.kind = "shift with a gap"
	}
	return h.send(s, c)
}

// moveEnds moves each end by up to two nights, and may name another room or type.
func (h *hotel) moveEnds(s *stay) error {
	first, last := s.table.ends()
	first = min(max(first+h.Roll(5)-2, 0), nights-1)
	last = min(max(last+h.Roll(5)-2, first), nights-1)
	c := h.withEnds(s, first, last)
	if c.next.String() != s.table.String() && property.OneIn(h, 2) {
		h.nameRoom(s, c)
	}
	return h.send(s, c)
}

func (h *hotel) withEnds(s *stay, first, last int) *change {
	c := &change{kind: "other ends", next: s.table.withEnds(first, last)}
	c.r.Through = h.ids[last]
	if oldFirst, _ := s.table.ends(); first != oldFirst || property.OneIn(h, 2) {
		c.r.EventID = h.ids[first]
	}
	return c
}

// nameRoom gives a room another type, or replaces it: on the nights that the request names, or else on the new ones, or else on all.
func (h *hotel) nameRoom(s *stay, c *change) {
	meant := slices.DeleteFunc(c.next.nights(), func(night int) bool { return len(s.table[night]) > 0 })
	namesNights := property.OneIn(h, 2)
	if namesNights || len(meant) == 0 {
		meant = c.next.nights()
	}
	from := property.Pick(h, c.next[meant[0]]...).place
	to := property.Pick(h, rooms...)
	if from == dorm {
		return
	}
	replace := func(x *ticket) { x.place = to }
	if slices.ContainsFunc(meant, func(night int) bool { return c.next.count(night, to) > 0 }) || property.OneIn(h, 2) {
		kind := property.Pick(h, types...)
		replace = func(x *ticket) { x.kind = kind }
		c.kind = "new type"
		c.r.TicketTypes = map[string]string{from: kind}
	} else {
		c.kind = "other room"
		c.r.Seats = map[string]string{from: to}
	}
	for _, night := range meant {
		if i := slices.IndexFunc(c.next[night], func(x ticket) bool { return x.place == from }); i >= 0 {
			replace(&c.next[night][i])
		}
		if namesNights {
			c.r.EventIDs = append(c.r.EventIDs, h.ids[night])
		}
	}
}

// listNights asks for some nights around the stay. It names the places of some, and leaves the others to the engine.
func (h *hotel) listNights(s *stay) error {
	first, last := s.table.ends()
	first = max(first-h.Roll(2), 0)
	last = min(max(last+h.Roll(3)-1, first), first+5, nights-1)
	c := &change{kind: "night by night"}
	for night := last; night >= first; night-- {
		if night != first && night != last && property.OneIn(h, 4) {
			continue
		}
		var named []ticket
		c.next[night] = s.table.models(first, last).nearest(night)
		if property.OneIn(h, 3) {
			named = h.pickTickets()
			c.next[night] = named
		}
		c.r.Nights = append(c.r.Nights, h.request(night, named))
	}
	return h.send(s, c)
}

// send previews a change and makes it, or begins its payment.
func (h *hotel) send(s *stay, c *change) (err error) {
	h.keys++
	c.r.BookingID = s.id
	c.r.IdempotencyKey = fmt.Sprint(h.keys)
	c.r.PaymentMethod = "sandbox"
	c.before, err = h.BookingByID(h.ctx, s.id)
	if err != nil {
		return err
	}
	var ofPreview error
	c.preview, ofPreview = h.PreviewMove(h.ctx, c.r)
	if c.preview.Due > 0 && property.OneIn(h, 3) {
		h.bank.away.Store(true)
		c.r.PaymentMethod = "bank"
	}
	_, err = h.MoveBooking(h.ctx, c.r)

	refusal := h.refusal(s, c)
	switch {
	case refusal != "":
		err = errors.Join(h.checkRefusal(s, c, refusal, ofPreview), h.checkRefusal(s, c, refusal, err))
	case ofPreview != nil:
		err = ofPreview
	case c.r.PaymentMethod == "bank" && errors.Is(err, engine.ErrPaymentPending):
		s.pending = c
		return nil
	case err == nil:
		err = h.complete(s, c)
	}
	if err != nil {
		return fmt.Errorf("%+v\nof %v\nfor %v:\n%w", c.r, s.table, c.next, err)
	}
	return nil
}

// refusal returns why a change must be refused, or "".
func (h *hotel) refusal(s *stay, c *change) string {
	switch {
	case c.next.String() == s.table.String():
		return "no change"
	case s.pending != nil:
		return "payment open"
	case h.nightsInTheWay(s, &c.next) != nil:
		return "taken"
	}
	return ""
}

func (h *hotel) checkRefusal(s *stay, c *change, refusal string, err error) error {
	h.note(refusal, true)
	isRight := engine.Code(err) == "bad_request"
	switch refusal {
	case "payment open":
		isRight = errors.Is(err, engine.ErrPaymentOpen)
	case "taken":
		taken, isTaken := errors.AsType[*engine.SpanUnavailableError](err)
		isRight = isTaken && slices.Equal(taken.EventIDs, h.nightsInTheWay(s, &c.next))
	}
	if !isRight {
		return fmt.Errorf("the result is %v, and the model says %q", err, refusal)
	}
	return nil
}

// complete checks a change that was made against its preview. A night that is as it was must have kept its tickets.
func (h *hotel) complete(s *stay, c *change) error {
	enginetest.Drain(h.t, h.Engine)
	after, err := h.BookingByID(h.ctx, s.id)
	if err != nil {
		return err
	}
	paid := after.Ledger.Paid - c.before.Ledger.Paid
	refunded := after.Ledger.Refunded - c.before.Ledger.Refunded
	if paid != c.preview.Due || refunded != c.preview.Refund || paid-refunded != c.next.cost()-s.table.cost() || min(paid, refunded) > 0 {
		return fmt.Errorf("it has charged %d and refunded %d, and its preview is %+v", paid, refunded, c.preview)
	}
	first, last := s.table.ends()
	for night, had := range s.table {
		has := c.next[night]
		isSame := table{had}.String() == table{has}.String()
		stays := len(had) > 0 && len(has) > 0
		h.note("gap filled", first < night && night < last && len(had) == 0 && len(has) > 0 && c.r.Nights != nil)
		h.note("night stays with more places", stays && len(has) > len(had))
		h.note("night stays with fewer places", stays && len(has) < len(had))
		h.note("night stays with other places", len(has) == len(had) && !isSame)
		if isSame && c.r.Nights != nil && !slices.Equal(ticketIDs(&c.before, h.ids[night]), ticketIDs(&after, h.ids[night])) {
			return fmt.Errorf("%s has other tickets", h.ids[night])
		}
	}
	h.note(c.kind, true)
	s.table = c.next
	return nil
}

func ticketIDs(b *engine.Booking, eventID string) (ids []string) {
	for _, t := range b.Tickets {
		if t.EventID == eventID {
			ids = append(ids, t.TicketID)
		}
	}
	return ids
}

// finishPayments lets the buyers return from the bank, and retries their requests.
func (h *hotel) finishPayments() error {
	h.bank.away.Store(false)
	h.clock.Advance(time.Minute)
	enginetest.Drain(h.t, h.Engine)
	for _, s := range h.stays {
		c := s.pending
		if c == nil {
			continue
		}
		s.pending = nil
		_, err := h.MoveBooking(h.ctx, c.r)
		switch {
		case c.isOvertaken && errors.Is(err, engine.ErrBookingChanged):
			h.note("payment overtaken", true)
		case c.isOvertaken || err != nil:
			return fmt.Errorf("the retry of %+v gets %v, and it was overtaken: %t", c.r, err, c.isOvertaken)
		default:
			h.note("payment arrives", true)
			if err := h.complete(s, c); err != nil {
				return err
			}
		}
	}
	return nil
}
