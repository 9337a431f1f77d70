package rooms

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// Actions lists an action twice to make it twice as likely.
func (x *Run) Actions() map[string]func() error {
	return map[string]func() error{
		"join": x.join, "join again": x.join, "join many": x.joinMany, "leave": x.leave, "enter": x.enter, "visit": x.visit,
		"take": x.grantHold, "take many": x.grantMany, "book": x.book, "book more": x.book, "holds end": x.holdsEnd, "sell": x.sell,
		"set": x.set, "set state": x.setState, "announce": x.announce, "open more": x.openMore, "time": x.wait, "time more": x.wait,
		"step": x.step, "step more": x.step, "settle": x.runUntilIdle, "crash": x.crash, "crash in the draw": x.crashInDraw,
		"invite": x.invite, "withdraw": x.withdraw, "party": x.party, "freeze": x.freeze, "thaw": x.Thaw, "restore": x.restore,
		"allow requests": func() error { return x.allowRequests(x.room()) }, "request": x.setRequest, "contact": x.setContact,
		"use an offer": x.useOffer, "presale": x.presale, "rush": x.rush, "reconfigure": x.reconfigure, "adjust the pace": x.adjustPace,
		"take over": x.takeOver,
	}
}

func Play(d property.Dice, steps int) (property.Tally, error) {
	x, err := NewRun(d)
	if err == nil {
		err = x.Verify()
	}
	if err != nil {
		return nil, err
	}
	return x.seen, property.Play(steps, property.Stepper(x), x.Thaw)
}

// people is small enough that the same people join again.
const people = 60

var holderIDs = func() (ids [people][16]byte) {
	for n := range ids {
		ids[n] = entrantID(holderName(n))
	}
	return ids
}()

// entrantKey serves all rooms, because they have one secret.
var entrantKey = waitroom.NewEntrantKey([32]byte{7})

func entrantID(holder string) [16]byte { return waitroom.HashHolder(&entrantKey, holder) }

func holderName(n int) string { return "person " + strconv.Itoa(n) }

// entrant returns a random person. A few have an invalid lane or corrupt preferences.
func (x *Run) entrant(m *Model) waitroom.Entrant {
	person := waitroom.Entrant{ID: holderIDs[x.Roll(people)], Request: x.request(m)}
	lanes := 4
	events := 1
	if m != nil {
		lanes, events = len(m.Lanes), len(m.Events)
	}
	person.Lane = uint8(x.Roll(lanes))
	if property.OneIn(x.Dice, 40) {
		person.Lane = uint8(lanes + x.Roll(200))
	}
	if x.Roll(2) == 0 {
		return person
	}

	var nights []int
	for range 1 + x.Roll(events) {
		if n := x.Roll(events); !slices.Contains(nights, n) {
			nights = append(nights, n)
		}
	}
	wanted, _ := waitroom.Prefer(nights...)
	person.Wanted = wanted
	if property.OneIn(x.Dice, 30) {
		if bit := x.Roll(96); bit < 32 {
			person.Wanted.Low ^= 1 << bit
		} else {
			person.Wanted.High ^= 1 << (bit - 32)
		}
	}
	return person
}

func (x *Run) join() error { return x.joinSome(1 + x.Roll(5)) }

func (x *Run) joinMany() error { return x.joinSome(10 + x.Roll(60)) }

func (x *Run) joinSome(n int) error {
	no, m := x.room()
	return x.joinRoom(no, m, n)
}

func (x *Run) joinRoom(no uint32, m *Model, n int) error {
	if m != nil {
		withCodes := m.Cfg.Invited
		if property.OneIn(x.Dice, 20) {
			withCodes = !withCodes // the wrong kind of join for this room
		}
		if withCodes {
			return x.joinInvitees(no, m, n)
		}
	}
	c := &waitroom.Join{Room: no, Requests: true}
	for range n {
		c.Entrants = append(c.Entrants, x.entrant(m))
	}
	type result struct {
		list []waitroom.Joined
		err  error
	}
	a, b := both(x, func(rs *waitroom.Rooms) result { list, err := rs.Join(x.now, c); return result{list, err} })
	want := result{err: waitroom.ErrUnknownRoom}
	if m != nil {
		want.list, want.err = m.Join(x.now, c.Entrants)
	}
	agrees := func(got result) bool { return got.err == want.err && slices.Equal(got.list, want.list) }
	if !agrees(a) || !agrees(b) {
		return fmt.Errorf("joining as %v\nreturned %v\nreplica  %v\nmodel    %v", c.Entrants, a, b, want)
	}
	return nil
}

// ticket mostly picks a ticket in one of the given states, but may return one that does not exist.
func (x *Run) ticket(m *Model, in ...waitroom.TicketState) uint32 {
	if m == nil {
		return uint32(x.Roll(5))
	}
	var list []uint32
	for _, t := range m.Tickets {
		if slices.Contains(in, t.State) {
			list = append(list, t.No)
		}
	}
	if len(list) == 0 || x.Roll(6) == 0 {
		return uint32(x.Roll(len(m.Tickets) + 2))
	}
	return property.Pick(x.Dice, list...)
}

func (x *Run) leave() error {
	no, m := x.room()
	c := &waitroom.Leave{Room: no, Ticket: x.ticket(m, waitroom.InLobby, waitroom.Waiting, waitroom.InShop)}
	return x.apply(c, m, func() error { return m.Leave(x.now, c.Ticket) })
}

func sameErrors(a, b, want error, format string, args ...any) error {
	if a != want || b != want {
		return fmt.Errorf("%s: error %v, on the replica %v, model %v", fmt.Sprintf(format, args...), a, b, want)
	}
	return nil
}

// openMore adds a night to the series' room, or tries to open another room, which may be invalid.
func (x *Run) openMore() error {
	c := x.randomRoom("series/run", uint32(x.Roll(seriesNights)))
	if n := len(x.models[0].Events); n > seriesNights {
		c.Event = uint32(n)
	}

	switch x.Roll(6) {
	case 0:
		c.ID = "event/one"
	case 1:
		c.ID = ""
		c.Event = 99
	case 2:
		c.ID = "event/none"
		c.Event = 98
		c.Config.MaxActive = 0
	}
	return x.open(c)
}
