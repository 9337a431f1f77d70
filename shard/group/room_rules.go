package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// A waiting room can impose two rules on the seats of its events:
//
//   - A tour is one limit per holder for all the room's events together (shard/tour.go).
//   - A guarantee promises each admitted buyer a number of free places, which nobody else may take (waitroom/guarantee.go).
//
// Seats and rooms do not know each other, so this file has the adapters through which each asks the other about these rules.
//
// A room knows a holder only by a hash, the entrant. The events of a tour are called its nights.

// followRoom gives the events of a room the room's rules. Call it when an event has got the room, may have resumed its sale, or was
// restored.
func (g *Group) followRoom(room uint32) {
	if _, archived := g.Rooms.Archived(room); archived {
		return
	}
	info := g.Rooms.Room(room).Info(g.Now())
	if info.Channel != "" {
		return // only an event's general room has rules, not the room for a presale's buyers
	}

	rules := inventory.RoomRules{Tour: info.Config.PerHolder != 0}
	if info.Config.Guarantee {
		rules.Promises = &promises{rooms: g.Rooms, room: room, entrant: entrantOf(waitroom.NewEntrantKey(info.Secret))}
		g.indexHolders(room, allHolders) // lets the events count seats by entrant
	}
	for _, event := range info.Events {
		g.State.FollowRoom(event, rules)
	}
}

// tours implements shard.Tours, through which the seats ask for the limit of a tour. The embedded office provides the method
// IsCancelled.
type tours struct {
	*boxoffice.Office
	rooms *waitroom.Rooms
}

// TourOf returns the limit that an event shares with the other events of its room, or the zero Tour if there is none.
func (t tours) TourOf(event uint32) shard.Tour {
	limit, nights := t.rooms.SharedLimit(event)
	return shard.Tour{Limit: limit, Nights: nights}
}

// withinTour reports whether the limit of an event's tour, if it has one, allows the seats that a buyer has requested for their turn.
func (s seller) withinTour(event uint32, turn *waitroom.Turn) bool {
	tour := s.state.TourOf(event)
	if tour.Limit == 0 {
		return true
	}
	toEntrant := entrantOf(*turn.Key)
	seatsInTour := s.state.CountInTour(tour, func(night *inventory.Event) uint32 { return night.SeatsByHash(toEntrant, turn.Entrant) })
	return seatsInTour+uint32(turn.Request.Quantity) <= tour.Limit
}

// promises implements inventory.Promises, through which an event asks what its room has guaranteed.
type promises struct {
	rooms   *waitroom.Rooms
	room    uint32
	entrant func(holder []byte) [16]byte // returns the hash by which the room knows a holder
}

// Promised returns how many places are promised in all, and how many of them to holder, which may be nil.
func (p *promises) Promised(holder []byte) (all, own uint32) {
	r := p.rooms.Room(p.room)
	if holder == nil {
		return r.Promised(), 0
	}
	return r.Promised(), r.PromisedTo(p.entrant(holder))
}

// TurnOf returns a holder's turn.
func (p *promises) TurnOf(holder []byte) inventory.Turn {
	promised, mark, admitted := p.rooms.Room(p.room).TurnOf(p.entrant(holder))
	return inventory.Turn{Admitted: admitted, Promised: promised, Mark: mark}
}

// NoteTaken tells the room about places that a holder has taken.
func (p *promises) NoteTaken(holder []byte, places int) {
	p.rooms.NoteTaken(p.room, p.entrant(holder), places)
}

// stock implements waitroom.Stock, through which a room asks how many places it can guarantee. The embedded view provides the field
// state, which holds the seats, and the method Over, which reports whether an event's sale has ended.
type stock struct{ seatsView }

// Places returns an event's free places on general sale, and its own limit per holder. Both are 0 once its sale is over.
func (s stock) Places(event uint32, now int64) (free, limit uint32) {
	if s.Over(event, max(now, s.state.Now())) { // a reader's clock may be behind the log
		return 0, 0
	}
	e := s.state.Event(event)
	return e.FreePlaces(), e.Rules().PerHolder
}

// PlacesOf returns an entrant's held and booked places at an event. It writes nothing, because followRoom has completed the index
// of holders.
func (s stock) PlacesOf(event uint32, key *waitroom.EntrantKey, entrant [16]byte) uint32 {
	return s.state.Event(event).SeatsByHash(entrantOf(*key), entrant)
}

// PlacesOfNetwork returns the unpaid places of a guest's network, and how many the guest's share allows.
func (s stock) PlacesOfNetwork(event uint32, mark network.Mark) (held, share uint32) {
	e := s.state.Event(event)
	return e.HeldByNetwork(mark.Network()), e.NetworkShare().For(mark)
}

// NetworkHasKeys reports whether a guest's network is below its share of an event's idempotency records.
func (s stock) NetworkHasKeys(event uint32, mark network.Mark) bool {
	return s.state.Event(event).NetworkHasKeys(mark)
}

// NoteSpare is called when free places are no longer promised. It gives the event's waiting list its turn at them.
func (s stock) NoteSpare(event uint32, now int64) {
	if !s.Over(event, now) {
		s.state.Own(event).NoteFreed()
	}
}

// tooFewToPromise reports whether an event with a guarantee has fewer free places than its smallest claim.
func tooFewToPromise(e *inventory.Event, now int64) bool {
	if !e.Guarantees(now) {
		return false
	}
	rules := e.HoldLimits().Offers
	return rules != nil && e.FreePlaces() < rules.Min
}
