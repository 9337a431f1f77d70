package boxoffice

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

const ticketPrice = 1000 // of every type

func (h *CapHouse) randomTypes(n uint32) (types []string) {
	for range n {
		types = append(types, property.Pick(h.Dice, "", "", "early", "student"))
	}
	return types
}

// typeTerms merges only adjacent tickets of one type, so that some terms list a type twice.
func typeTerms(types []string) (t boxoffice.EventTerms) {
	for i, name := range types {
		switch {
		case name == "":
		case i > 0 && name == types[i-1]:
			t.Types[len(t.Types)-1].Count++
		default:
			t.Types = append(t.Types, boxoffice.TicketType{Name: name, Count: 1})
		}
	}
	return t
}

func claimTerms(types []string) *boxoffice.Terms {
	return &boxoffice.Terms{Events: []boxoffice.EventTerms{typeTerms(types)}}
}

func (h *CapHouse) typedPlaces(codes []uint32, types []string) []boxoffice.Place {
	list := places(h.priced(codes))
	for i := range list {
		list[i].Type = types[i]
		list[i].Amount = ticketPrice
	}
	return list
}

// changeLimits draws new limits, and sometimes ends the sale until the next change.
func (h *CapHouse) changeLimits() error {
	c := &boxoffice.ChangeEvent{}
	h.limits = nil
	for _, name := range []string{"early", "student"} {
		date := func() int64 { return property.Pick(h.Dice, 0, 0, 0, 0, 0, h.now, h.now+4*minute) }
		if !property.OneIn(h.Dice, 5) {
			h.limits = append(h.limits, inventory.TypeLimit{Name: name, From: date(), Until: date(), Tickets: uint32(h.Roll(6))})
			c.Limits.Types = &h.limits
		}
	}
	h.over = property.OneIn(h.Dice, 6)
	if h.over {
		c.OffsaleAt = h.now
	}
	h.settings++
	return h.do(c)
}

func (h *CapHouse) claimTypes() error {
	types := h.randomTypes(uint32(1 + h.Roll(3)))
	c := &shard.Hold{Seats: h.randomSeats(len(types)), TTL: 5 * minute, Holder: []byte("buyer")}
	if h.over || !h.areFree(c.Seats) {
		return nil
	}
	return h.try(h.predict(types, nil, datesAndCaps), command.Envelope{Cmd: c, Terms: claimTerms(types)}, func(out *shard.Result) { h.granted[out.Number] = types })
}

func (h *CapHouse) unpaidHold() (inventory.HoldInfo, bool) {
	open := slices.DeleteFunc(slices.Sorted(maps.Keys(h.granted)), func(n uint32) bool {
		hold, _ := h.event().Hold(n)
		return !h.isHeld(n) || hold.Paying()
	})
	if len(open) == 0 || h.over {
		return inventory.HoldInfo{}, false
	}
	return h.event().HoldInfo(property.Pick(h.Dice, open...))
}

func (h *CapHouse) changeHold() error {
	hold, ok := h.unpaidHold()
	if !ok {
		return nil
	}
	types := h.randomTypes(inventory.People(hold.Seats))
	has := h.granted[hold.Number]

	var c command.Command = &boxoffice.ChangeHold{Hold: hold.Number, Seats: hold.Seats, Terms: typeTerms(types)}
	parties := h.First.Office.Parties(0, 0, boxoffice.MaxWaiting)
	switch i := slices.IndexFunc(parties, func(p boxoffice.Party) bool { return p.Hold == hold.Number }); {
	case property.OneIn(h.Dice, 2):
	case i >= 0:
		c = &boxoffice.SetPartyTerms{Party: parties[i].Number, Terms: *claimTerms(types)}
	case len(has) > 1:
		types = has[1:]
		c = &boxoffice.ChangeHold{Hold: hold.Number, Seats: codes(h.priced(hold.Seats)[1:]), Terms: typeTerms(types), Shrink: true}
	}
	// The changed hold gets the next number.
	next := h.event().LastHold() + 1
	return h.try(h.predict(types, has, datesAndCaps), command.Envelope{Cmd: c}, func(*shard.Result) { h.granted[next] = types })
}

func (h *CapHouse) payOrRelease() error {
	hold, ok := h.unpaidHold()
	if !ok {
		return nil
	}
	if property.OneIn(h.Dice, 5) {
		return h.do(&shard.Release{Hold: hold.Number})
	}
	return h.do(&shard.Pay{Hold: hold.Number, Amount: ticketPrice * int64(inventory.People(hold.Seats)), Currency: euro, Method: []byte("bank"), Grace: minute})
}

func (h *CapHouse) answerOne() error {
	if open := slices.Collect(h.First.State.OpenCheckouts(0)); len(open) > 0 {
		return h.answer(property.Pick(h.Dice, open...), providerOutcome(h.Roll(8)))
	}
	return nil
}

func (h *CapHouse) answerAll() (err error) {
	for err == nil && h.First.State.CountOpenCheckouts() > 0 {
		err = h.answer(slices.Collect(h.First.State.OpenCheckouts(0))[0], usual)
	}
	return err
}

// answer takes a payment's next step. A late payment must be booked if its seats are still free, unless that would exceed a cap.
func (h *CapHouse) answer(c shard.CheckoutInfo, outcome providerOutcome) error {
	report, err := h.provider.answer(&c, outcome)
	if err != nil {
		return err
	}

	// All outcomes from takenAtOnce on are successes.
	hold, _ := h.event().HoldInfo(c.Hold)
	types := h.granted[c.Hold]
	recordsBefore := h.records
	isPaidLate := c.State == shard.CheckoutLapsed && outcome >= takenAtOnce
	isForHold := types != nil // and not for an exchange
	isStillOnSale := !h.over && h.areFree(hold.Seats)
	isCandidate := isPaidLate && isForHold && isStillOnSale
	wantBooked := h.predict(types, nil, capsOnly).Err == nil
	if err := h.do(&report); err != nil || !isCandidate {
		return err
	}
	if booked := h.records > recordsBefore; booked != wantBooked {
		return fmt.Errorf("the late payment for %q is booked: %t", types, booked)
	}
	h.Seen[fmt.Sprint("late payment booked: ", wantBooked)]++
	return nil
}

// importTypes imports a ticket, which no limit prevents.
func (h *CapHouse) importTypes() error {
	codes := h.randomSeats(1)
	types := h.randomTypes(1)
	hold := h.event().LastHold() + 1
	if !h.areFree(codes) || !property.OneIn(h.Dice, 3) {
		return nil
	}
	h.granted[hold] = types
	return h.do(&boxoffice.ImportBookings{Items: []boxoffice.ImportedBooking{{
		Import: shard.Import{Seats: codes, Holder: []byte("old"), Sale: inventory.Sale{Amount: ticketPrice, Currency: euro}},
		Order:  boxoffice.Order{Reference: fmt.Sprint(hold)}, Places: h.typedPlaces(codes, types),
	}}})
}

// joinWithTypes puts a party on the waiting list. Its types need not be available yet.
func (h *CapHouse) joinWithTypes() error {
	size := uint32(2 + h.Roll(3))
	if h.over || h.hasRoomFor(size) {
		return nil
	}
	types := h.randomTypes(size)
	key := h.NewKey()
	c := &boxoffice.JoinWaitlist{
		Wish: boxoffice.Wish{Quantity: size, Apart: true}, Holder: fmt.Append(nil, "party ", h.Keys), Offer: 5 * minute, Key: key, Terms: *claimTerms(types),
	}
	return h.try(inventory.Outcome{}, command.Envelope{Cmd: c}, func(out *shard.Result) { h.wishes[out.Number] = types })
}

// someTicket returns a random booking, or nil, and a command for one of its valid tickets. Changes is nil if there is no such ticket.
func (h *CapHouse) someTicket(action boxoffice.Action) (*sale, *boxoffice.ChangeTickets) {
	c := &boxoffice.ChangeTickets{Action: action, Settings: h.settings}
	if len(h.sales) == 0 {
		return nil, c
	}
	c.Booking = property.Pick(h.Dice, slices.Sorted(maps.Keys(h.sales))...)
	s := h.sales[c.Booking]
	c.Hold = h.event().Booking(c.Booking).Hold
	c.From = h.First.Office.Tickets(0, c.Booking)

	// The office stores no ticket list until the first change, so the command brings the list as it was sold.
	if c.From.Revision == 0 {
		for _, p := range h.typedPlaces(h.event().BookingSeats(c.Booking), s.types) {
			t := boxoffice.SoldTicket(p.Seat)
			t.Type, t.Amount = p.Type, p.Amount
			c.From.SoldAs = c.Hold
			c.From.List = append(c.From.List, t)
		}
	}
	if valid := c.From.List.Valid(); len(valid) > 0 {
		t := property.Pick(h.Dice, valid...)
		c.Changes = []boxoffice.TicketChange{{Index: uint32(c.From.List.Find(t.Code)), Seat: t.Seat, Amount: t.Amount}}
	}
	return s, c
}

// exchange gives a ticket a random type and maybe another seat. With Override, the types' dates do not apply.
func (h *CapHouse) exchange() error {
	s, c := h.someTicket(boxoffice.ActionExchange)
	if c.Changes == nil || s.move != 0 {
		return nil
	}
	change := &c.Changes[0]
	types := slices.Clone(s.types)
	change.Type = h.randomTypes(1)[0]
	c.Override = property.OneIn(h.Dice, 3)
	c.Tax = "note"
	types[change.Index] = change.Type
	if to := h.randomSeats(1); h.areFree(to) && property.OneIn(h.Dice, 2) {
		change.Seat = to[0]
	}
	if property.OneIn(h.Dice, 2) {
		c.Payment = boxoffice.Payment{Amount: 100, Currency: euro, Method: []byte("bank"), Grace: minute, TTL: 5 * minute}
	}
	return h.try(h.predict(types, s.types, !c.Override), command.Envelope{Cmd: c}, func(out *shard.Result) {
		if c.Payment.Amount > 0 {
			s.move = out.Count
			s.pending = types
		} else {
			s.types = types
		}
	})
}

// endTicket cancels a ticket or its booking, or lists the ticket for resale. A listed ticket still counts against its cap.
// Cancelling a ticket dooms an exchange whose payment is open.
func (h *CapHouse) endTicket() error {
	s, c := h.someTicket(boxoffice.ActionCancel)
	switch {
	case s == nil:
		return nil
	case c.Changes == nil || property.OneIn(h.Dice, 4):
		return h.do(&shard.CancelSeats{Booking: c.Booking})
	case !h.over && s.move == 0 && property.OneIn(h.Dice, 2):
		c.Action = boxoffice.ActionGiveBack
		c.Tax = "note"
	default:
		s.types[c.Changes[0].Index] = ""
		s.pending = nil
	}
	return h.do(c)
}

// withdraw takes a ticket back from resale, which no limit prevents.
func (h *CapHouse) withdraw() error {
	s, c := h.someTicket(boxoffice.ActionTakeBack)
	for _, r := range h.First.Office.Resales(0, c.Booking) {
		if r.Status == boxoffice.ResaleOpen && s.move == 0 && h.areFree([]uint32{r.Seat}) {
			c.Changes = nil
			c.Resales = []uint32{r.Number}
			h.Seen["taken back"]++
			return h.do(c)
		}
	}
	return nil
}

// advanceTime lets holds expire. Sometimes so much time passes that they are forgotten, and the event can be archived.
func (h *CapHouse) advanceTime() error {
	err := h.sweepAfter(int64(1+h.Roll(7)) * minute)
	if h.over || property.OneIn(h.Dice, 10) {
		err = errors.Join(err, h.answerAll(), h.sweepAfter(3*inventory.Retention), h.sweepAfter(3*inventory.Retention))
	}
	return errors.Join(err, h.archive())
}

func (h *CapHouse) sweepAfter(ms int64) error {
	h.now += ms
	return errors.Join(h.do(&shard.Expire{Limit: 1000}), h.do(&boxoffice.Step{Limit: 1000}))
}
