package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// A waiting room can impose two rules on its events: a tour, which is one limit per holder for all of them, and a guarantee of
// free places for admitted buyers. Seats and rooms do not know each other, so they ask through adapters.

// followRoom gives the events of a room the room's rules. Call it when an event has got the room, may have resumed its sale, or was
// restored.
func (g *Group) followRoom(room uint32) {
	if _, archived := g.Rooms.Archived(room); archived {
		return
	}
	info := g.Rooms.Room(room).Info(g.Now())
	if info.Channel != "" {
		return // only an event's general room has rules
	}

	rules := inventory.RoomRules{Tour: info.Config.PerHolder != 0}
	if info.Config.Guarantee {
		rules.Promises = &promises{rooms: g.Rooms, room: room, version: g.State.Version, entrant: entrantOf(waitroom.NewEntrantKey(info.Secret))}
		g.indexHolders(room, allHolders)
	}
	for _, event := range info.Events {
		g.State.FollowRoom(event, rules)
	}
}

type tours struct {
	office *boxoffice.Office
	rooms  *waitroom.Rooms
}

func (t tours) IsCancelled(event uint32) bool { return t.office.IsCancelled(event) }

// TourOf returns the zero Tour if the event shares no limit.
func (t tours) TourOf(event uint32) shard.Tour {
	limit, nights := t.rooms.SharedLimit(event)
	return shard.Tour{Limit: limit, Nights: nights}
}

func (s seller) withinTour(event uint32, turn *waitroom.Turn) bool {
	tour := s.state.TourOf(event)
	if tour.Limit == 0 {
		return true
	}
	toEntrant := entrantOf(*turn.Key)
	seatsInTour := s.state.CountInTour(tour, func(night *inventory.Event) uint32 { return night.SeatsByHash(toEntrant, turn.Entrant) })
	return seatsInTour+uint32(turn.Request.Quantity) <= tour.Limit
}

type promises struct {
	rooms   *waitroom.Rooms
	room    uint32
	version func() uint32
	entrant func(holder []byte) [16]byte
}

// Promised accepts a nil holder.
func (p *promises) Promised(holder []byte) (all, own uint32) {
	r := p.rooms.Room(p.room)
	if holder == nil {
		return r.Promised(), 0
	}
	return r.Promised(), r.PromisedTo(p.entrant(holder))
}

func (p *promises) TurnOf(holder []byte) inventory.Turn {
	promised, mark, admitted := p.rooms.Room(p.room).TurnOf(p.entrant(holder))
	return inventory.Turn{Admitted: admitted, Promised: promised, Mark: mark}
}

func (p *promises) NoteTaken(holder []byte, places int) {
	p.rooms.NoteTaken(p.room, p.entrant(holder), places)
}

func (p *promises) ClusterVersion() uint32 { return p.version() }

type stock struct{ seatsView }

// Places returns zeros once the event's sale is over.
func (s stock) Places(event uint32, now int64) (free, limit uint32) {
	if s.Over(event, max(now, s.state.Now())) { // a reader's clock may be behind the log
		return 0, 0
	}
	e := s.state.Event(event)
	return e.Promisable(), e.Rules().PerHolder
}

func (s stock) HasExempt(event uint32, now int64) bool {
	if s.Over(event, max(now, s.state.Now())) {
		return false
	}
	e := s.state.Event(event)
	return e.FreePlaces() > e.Promisable()
}

// PlacesOf returns an entrant's held and booked places. It writes nothing, because followRoom has completed the index of holders.
func (s stock) PlacesOf(event uint32, key *waitroom.EntrantKey, entrant [16]byte) uint32 {
	return s.state.Event(event).SeatsByHash(entrantOf(*key), entrant)
}

func (s stock) PlacesOfNetwork(event uint32, mark network.Mark) (held, share uint32) {
	e := s.state.Event(event)
	return e.HeldByNetwork(mark.Network()), e.NetworkShare().For(mark)
}

func (s stock) NetworkHasKeys(event uint32, mark network.Mark) bool {
	return s.state.Event(event).NetworkHasKeys(mark)
}

// NoteSpare gives the waiting list its turn at places that are no longer promised.
func (s stock) NoteSpare(event uint32, now int64) {
	if !s.Over(event, now) {
		s.state.Own(event).NoteFreed()
	}
}

func tooFewToPromise(e *inventory.Event, now int64) bool {
	if !e.Guarantees(now) {
		return false
	}
	rules := e.HoldLimits().Offers
	return rules != nil && e.FreePlaces() < rules.Min
}
