package rooms

import (
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// These actions of a Run test requests. A buyer who waits may request seats, and on admission gets an "offer": a hold that is pending
// until they accept it. The real rooms and their replica must agree with the model, and x.stock stands in for the seats.

// beginEntry begins a log entry. Commands share one until time passes, or there is a step or a restart.
func (x *Run) beginEntry() {
	x.rooms.BeginEntry()
	x.replica.BeginEntry()
	x.worked = 0
}

// apply applies a command to the rooms and the replica, and calls effect to apply it to the model m. All three errors must match. m is
// nil for a room that does not exist.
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

// request returns a random request, which may be empty. A room that takes no requests only rarely gets one.
func (x *Run) request(m *Model) waitroom.PackedRequest {
	if m == nil || !m.TakesRequests && !property.OneIn(x.Dice, 40) || x.Roll(3) == 0 {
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
	c := &waitroom.SetRequest{TicketRef: waitroom.TicketRef{Room: no, Ticket: x.ticket(m, waitroom.InLobby, waitroom.Waiting)}, Request: x.request(m)}
	return x.apply(c, m, func() error { return m.SetRequest(c.Ticket, x.packed[c.Request]) })
}

func (x *Run) setContact() error {
	no, m := x.room()
	c := &waitroom.SetContact{TicketRef: waitroom.TicketRef{Room: no, Ticket: x.ticket(m, waitroom.InLobby, waitroom.Waiting, waitroom.Admitted)}}
	c.Contact.Email = property.Pick(x.Dice, "a@example.com", "b@example.com", "")
	return x.apply(c, m, func() error { return m.SetContact(c.Ticket, c.Contact.Email != "") })
}

// useOffer accepts an offer as the group does, which may fail at a limit, or changes the hold of one that is accepted.
func (x *Run) useOffer() error {
	offers := slices.DeleteFunc(x.heldHolds(), func(h Hold) bool {
		_, t := x.sessionOf(h)
		return t == nil || h != Hold{t.Offer.Event, t.Offer.Hold} || t.Deadline <= x.now
	})
	if len(offers) == 0 {
		return nil
	}
	h := property.Pick(x.Dice, offers...)
	m, t := x.sessionOf(h)

	// An accepted offer has its hold replaced.
	if !t.Offer.Pending {
		next := x.stock.newHold(x.stock.Kept[h])
		x.stock.release(h)
		both(x, func(rs *waitroom.Rooms) int { rs.NoteReplacement(h.Event, h.Hold, next.Hold); return 0 })
		t.Holds[0] = next
		t.Offer = waitroom.Offer{Event: h.Event, Hold: next.Hold}
		x.seen["offer replaced"]++
		return nil
	}

	// A pending offer is accepted, which begins the session. miss is why the acceptance fails, or 0.
	ticketRef := waitroom.TicketRef{Room: m.No, Ticket: t.No}
	until := t.Deadline
	miss := property.Pick(x.Dice, 0, 0, 0, waitroom.MissLimit)
	if property.OneIn(x.Dice, 4) { // a gate has let the buyer into the shop
		if err := x.applyVisit(m, &waitroom.Visit{TicketRef: ticketRef, Event: h.Event, Idle: 300}); err != nil {
			return err
		}
	}
	a, b := both(x, func(rs *waitroom.Rooms) error {
		_, err := rs.Enter(x.now, ticketRef, h.Event)
		rs.SettleOffer(ticketRef, miss, until)
		return err
	})

	// In the model, the session lasts at least as long as the offer would have.
	session, want := m.Enter(x.now, t.No, h.Event)
	x.sawIf(until > session, "offer extends the session")
	m.sawIf(session < t.SessionEnd && t.SessionEnd < until, "offer extends an idle session")
	t.SessionEnd = max(t.SessionEnd, until)
	t.Deadline = max(session, until)
	t.Offer.Pending = false
	if miss != 0 {
		t.Offer = waitroom.Offer{Miss: miss}
		x.stock.release(h)
	}
	return sameErrors(a, b, want, "ticket %d accepts its offer", t.No)
}
