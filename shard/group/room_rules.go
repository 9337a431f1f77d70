package group

import (
	"fmt"
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// This file connects the seats to two rules of waiting rooms: the limit of a tour (shard/tour.go), and the guarantee
// (waitroom/guarantee.go).

// tours implements shard.Tours.
type tours struct {
	*boxoffice.Office
	rooms *waitroom.Rooms
}

func (t tours) TourOf(event uint32) shard.Tour {
	limit, nights := t.rooms.SharedLimit(event)
	return shard.Tour{Limit: limit, Nights: nights}
}

// withinTour reports whether the limit of an event's tour, if it has one, allows the request of a turn.
func (s seller) withinTour(event uint32, t *waitroom.Turn) bool {
	tour := s.state.TourOf(event)
	if tour.Limit == 0 {
		return true
	}
	hash := entrantOf(*t.Key)
	has := s.state.CountInTour(tour, func(night *inventory.Event) uint32 { return night.SeatsByHash(hash, t.Entrant) })
	return has+uint32(t.Request.Quantity) <= tour.Limit
}

// promises implements inventory.Promises for the event of one room.
type promises struct {
	rooms   *waitroom.Rooms
	room    uint32
	entrant func(holder []byte) [16]byte
}

func (p *promises) Promised(holder []byte) (all, own uint32) {
	r := p.rooms.Room(p.room)
	if holder == nil {
		return r.Promised(), 0
	}
	return r.Promised(), r.PromisedTo(p.entrant(holder))
}

func (p *promises) NoteTaken(holder []byte, places int) {
	p.rooms.NoteTaken(p.room, p.entrant(holder), places)
}

// stock implements waitroom.Stock.
type stock struct{ seatsView }

func (s stock) Places(event uint32, now int64) (free, limit uint32) {
	if s.Over(event, max(now, s.state.Now())) { // a reader's clock may be behind the log
		return 0, 0
	}
	e := s.state.Event(event)
	return e.FreePlaces(), e.Rules().PerHolder
}

// PlacesOf writes nothing, because followRoom has completed the index of holders.
func (s stock) PlacesOf(event uint32, key *waitroom.EntrantKey, entrant [16]byte) uint32 {
	return s.state.Event(event).SeatsByHash(entrantOf(*key), entrant)
}

// NoteSpare gives the event's waiting list its turn.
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

// followRoom gives the events of a room its rules. Call it when an event has got the room, may have resumed its sale, or was restored.
func (g *Group) followRoom(no uint32) {
	if _, archived := g.Rooms.Archived(no); archived {
		return
	}
	info := g.Rooms.Room(no).Info(g.Now())
	if info.Channel != "" {
		return
	}
	rules := inventory.RoomRules{Tour: info.Config.PerHolder != 0}
	if info.Config.Guarantee {
		rules.Promises = &promises{g.Rooms, no, entrantOf(waitroom.NewEntrantKey(info.Secret))}
		g.indexHolders(no, math.MaxInt)
	}
	for _, event := range info.Events {
		g.State.FollowRoom(event, rules)
	}
}

// checkRoomRules verifies that each event that is on sale has the rules of its room.
func (g *Group) checkRoomRules() error {
	now := g.Now()
	for event := range uint32(g.State.Events()) {
		no, hasRoom := g.Rooms.ForEvent(event)
		if !hasRoom || (seatsView{g.State}).Over(event, now) {
			continue
		}
		e := g.State.Event(event)
		if e.InTour(now) != (g.State.TourOf(event).Limit != 0) || e.Guarantees(now) != g.Rooms.Room(no).Guarantees() {
			return fmt.Errorf("event %d does not follow the limit or the guarantee of room %d", event, no)
		}
	}
	return nil
}
