package rooms

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// Stock is a fake seat inventory for the waiting rooms under test. It only counts seats; which seats a request gets is tested in package
// features. Stock records the calls that the rooms make, so that they can be compared with the model's calls.
type Stock struct {
	Taken map[Pool]int    // how many seats of each pool are gone
	From  map[Pool]int64  // when a channel's sale begins; missing: the event has no such channel
	Ended map[uint32]bool // events whose sale has ended
	Kept  map[Hold]Grant  // holds that are still held
	Holds uint32          // the number of the last hold
	Busy  bool            // a waiting list is still being served
	Calls []string        // the calls of waitroom.Seller that may have changed something
}

// Hold is a hold of an event.
type Hold struct{ Event, Hold uint32 }

// Pool identifies the seats that an event sells to one channel, or to the general sale if Channel is empty.
type Pool struct {
	Event   uint32
	Channel string
}

// poolSeats is the size of each pool: a few requests sell it out.
const poolSeats = 24

// Grant records how many seats a hold has taken from a pool. Only offers, the holds that a room makes for requests, take any.
type Grant struct {
	Pool
	Seats int
}

// NewStock returns a stock in which every event has seats left.
func NewStock() *Stock {
	return &Stock{Taken: map[Pool]int{}, From: map[Pool]int64{}, Ended: map[uint32]bool{}, Kept: map[Hold]Grant{}}
}

// try returns the calls that f makes, and undoes them.
func (s *Stock) try(f func()) []string {
	before := *s
	defer func() { *s = before }()
	s.Taken = maps.Clone(s.Taken)
	s.Kept = maps.Clone(s.Kept)
	s.Calls = nil
	f()
	return s.Calls
}

func (s *Stock) newHold(g Grant) Hold {
	s.Holds++
	h := Hold{g.Event, s.Holds}
	s.Kept[h] = g
	s.Taken[g.Pool] += g.Seats
	return h
}

func (s *Stock) release(h Hold) {
	s.Taken[s.Kept[h].Pool] -= s.Kept[h].Seats
	delete(s.Kept, h)
}

// Left implements waitroom.Inventory.
func (s *Stock) Left(event uint32, now int64) bool { return s.Supply(event, "", now).Left }

// Over implements waitroom.Inventory.
func (s *Stock) Over(event uint32, _ int64) bool { return s.Ended[event] }

// Held implements waitroom.Inventory.
func (s *Stock) Held(event, hold uint32) bool {
	_, held := s.Kept[Hold{event, hold}]
	return held
}

// Supply implements waitroom.Seller. It says whether a channel's sale is over, has not begun, or has seats left. math.MaxInt64 means
// never.
func (s *Stock) Supply(event uint32, channel string, now int64) waitroom.Supply {
	from, known := s.From[Pool{event, channel}]
	unknownChannel := channel != "" && !known
	switch {
	case s.Ended[event] || unknownChannel:
		return waitroom.Supply{Over: true, OpensAt: math.MaxInt64, ChangesAt: math.MaxInt64}
	case now < from:
		return waitroom.Supply{OpensAt: from, ChangesAt: from}
	default:
		return waitroom.Supply{Left: s.Taken[Pool{event, channel}] < poolSeats, OpensAt: from, ChangesAt: math.MaxInt64}
	}
}

// BeforeOffers implements waitroom.Seller.
func (s *Stock) BeforeOffers(int64, []uint32) bool { return !s.Busy }

// Offer implements waitroom.Seller. It holds the requested seats at the first of the turn's events that has enough. A request whose seats
// may be apart costs a quarter of a log entry's budget of work, so that four of them use it up exactly.
func (s *Stock) Offer(_ int64, t *waitroom.Turn) (_ waitroom.Offer, work int) {
	s.Calls = append(s.Calls, fmt.Sprintf("offer to %x in line %q: %+v of %v at events %v, at most %d, for %d ms",
		t.Entrant[:4], t.Channel, t.Request, t.Names, t.Events, t.MaxSeats, t.TTL))
	if t.Request.Apart {
		work = offerBudget / 4
	}
	seats := int(t.Request.Quantity)
	i := slices.IndexFunc(t.Events, func(e uint32) bool { return s.Taken[Pool{e, t.Channel}]+seats <= poolSeats })
	if i < 0 {
		return waitroom.Offer{Miss: waitroom.MissSeats}, work
	}
	h := s.newHold(Grant{Pool{t.Events[i], t.Channel}, seats})
	return waitroom.Offer{Event: h.Event, Hold: h.Hold, Pending: true, TypesLost: t.Request.Types[0].Count > 0}, work
}

// EndOffer implements waitroom.Seller.
func (s *Stock) EndOffer(_ int64, o waitroom.Offer) {
	s.Calls = append(s.Calls, fmt.Sprintf("end of hold %d", o.Hold))
	s.release(Hold{o.Event, o.Hold})
}

// Announce implements waitroom.Seller.
func (s *Stock) Announce(_ int64, event, _ uint32) {
	s.Calls = append(s.Calls, fmt.Sprintf("mail about event %d", event))
}
