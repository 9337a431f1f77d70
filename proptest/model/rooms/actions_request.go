package rooms

import (
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// beginEntry resets the budget of work for offers. Commands share an entry until time passes, the rooms do their timed work, or a
// restart happens.
func (x *Run) beginEntry() {
	x.rooms.BeginEntry()
	x.replica.BeginEntry()
	x.worked = 0
}

// apply applies c to the rooms and the replica, and effect to the model. All three errors must match.
func (x *Run) apply(c waitroom.Command, m *Model, effect func() error) error {
	a, b := both(x, func(rs *waitroom.Rooms) error { return rs.Apply(x.now, c).Err })
	want := waitroom.ErrUnknownRoom
	if m != nil {
		want = effect()
	}
	return sameErrors(a, b, want, "%T %+v", c, c)
}

func (x *Run) allowRequests(no uint32, m *Model) error {
	name := uint64(1 + x.Roll(4))
	return x.apply(&waitroom.AllowRequests{Room: no, Names: waitroom.Names{Categories: []uint64{name}}}, m, func() error {
		m.TakesRequests = true
		if !slices.Contains(m.Names.Categories, name) {
			m.Names.Categories = append(slices.Clip(m.Names.Categories), name)
		}
		return nil
	})
}

func (x *Run) request(m *Model) waitroom.PackedRequest {
	if m == nil {
		return waitroom.PackedRequest{}
	}
	mayAsk := m.TakesRequests || property.OneIn(x.Dice, 40)
	if !mayAsk || x.Roll(3) == 0 {
		return waitroom.PackedRequest{}
	}

	q := property.Pick(x.Dice, waitroom.Request{}, waitroom.Request{Categories: [4]uint8{2, 1}, HasMaxPrice: true}, waitroom.Request{
		Accessible: 7, Companion: 5, Categories: [4]uint8{63, 1, 32, 62}, HasMaxPrice: true, MaxPrice: 262_142_000,
		Types: [3]waitroom.TypeCount{{Type: 1, Count: 15}, {Type: 8, Count: 1}, {Type: 15, Count: 9}},
	})
	q.Quantity = property.Pick[uint8](x.Dice, 1, 2, 4, 15)
	q.Apart = property.OneIn(x.Dice, 2)
	x.packed[q.Pack()] = q
	return q.Pack()
}

func (x *Run) setRequest() error {
	no, m := x.room()
	c := &waitroom.SetRequest{Room: no, Ticket: x.ticket(m, waitroom.InLobby, waitroom.Waiting), Request: x.request(m)}
	return x.apply(c, m, func() error { return m.SetRequest(c.Ticket, x.packed[c.Request]) })
}

func (x *Run) setContact() error {
	no, m := x.room()
	c := &waitroom.SetContact{Room: no, Ticket: x.ticket(m, waitroom.InLobby, waitroom.Waiting, waitroom.Admitted)}
	c.Contact.Email = property.Pick(x.Dice, "a@example.com", "b@example.com", "")
	return x.apply(c, m, func() error { return m.SetContact(c.Ticket, c.Contact.Email != "") })
}

// useOffer accepts an offer as the group does, which may fail at a limit, or changes the hold of one that is accepted.
func (x *Run) useOffer() error {
	offers := slices.DeleteFunc(x.heldHolds(), func(hold Hold) bool {
		_, ticket := x.sessionOf(hold)
		return ticket == nil || hold != Hold{ticket.Offer.Event, ticket.Offer.Hold} || ticket.Deadline <= x.now
	})
	if len(offers) == 0 {
		return nil
	}
	hold := property.Pick(x.Dice, offers...)
	m, ticket := x.sessionOf(hold)

	// Changing the seats of an accepted offer replaces its hold.
	if !ticket.Offer.Pending {
		next := x.stock.newHold(x.stock.Kept[hold])
		x.stock.release(hold)
		both(x, func(rs *waitroom.Rooms) int { rs.NoteReplacement(hold.Event, hold.Hold, next.Hold); return 0 })
		ticket.Holds[0] = next
		ticket.Offer = waitroom.Offer{Event: hold.Event, Hold: next.Hold}
		x.seen["offer replaced"]++
		return nil
	}

	// Accepting a pending offer begins the session.
	ticketRef := waitroom.TicketRef{Room: m.No, Ticket: ticket.No}
	offerEnd := ticket.Deadline
	miss := property.Pick(x.Dice, 0, 0, 0, waitroom.MissLimit)

	// An earlier visit to a guarded website has begun the session already, with a short idle timeout.
	if property.OneIn(x.Dice, 4) {
		if err := x.applyVisit(m, &waitroom.Visit{TicketRef: ticketRef, Event: hold.Event, Idle: 300}); err != nil {
			return err
		}
	}
	a, b := both(x, func(rs *waitroom.Rooms) error {
		_, err := rs.Enter(x.now, ticketRef, hold.Event)
		rs.SettleOffer(ticketRef, miss, offerEnd)
		return err
	})

	// The session lasts at least as long as the offer would have.
	sessionEnd, want := m.Enter(x.now, ticket.No, hold.Event)
	x.sawIf(offerEnd > sessionEnd, "offer extends the session")
	m.sawIf(sessionEnd < ticket.SessionEnd && ticket.SessionEnd < offerEnd, "offer extends an idle session")
	ticket.SessionEnd = max(ticket.SessionEnd, offerEnd)
	ticket.Deadline = max(sessionEnd, offerEnd)
	ticket.Offer.Pending = false
	if miss != 0 {
		ticket.Offer = waitroom.Offer{Miss: miss}
		x.stock.release(hold)
	}
	return sameErrors(a, b, want, "ticket %d accepts its offer", ticket.No)
}
