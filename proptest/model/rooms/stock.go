package rooms

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/usherhq/usher/waitroom"
)

// Stock is a fake seat inventory that only counts seats. Package features tests which seats a request gets.
type Stock struct {
	Taken map[Pool]int    // how many seats of each pool are gone
	From  map[Pool]int64  // when a channel's sale begins; missing: the event has no such channel
	Ended map[uint32]bool // events whose sale has ended
	Kept  map[Hold]Grant  // holds that are still held
	Holds uint32          // the number of the last hold
	Busy  bool            // a waiting list is still being served
	Calls []string        // the calls of waitroom.Seller that may have changed something
}

type Hold struct{ Event, Hold uint32 }

// Pool identifies the seats that an event sells to one channel, or to the general sale if Channel is empty.
type Pool struct {
	Event   uint32
	Channel string
}

// poolSeats is the size of each pool: a few requests sell it out.
const poolSeats = 24

// Grant is what a hold has taken from a pool. Only offers take any seats.
type Grant struct {
	Pool
	Seats int
}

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

func (s *Stock) Left(event uint32, now int64) bool { return s.Supply(event, "", now).Left }

func (s *Stock) Over(event uint32, _ int64) bool { return s.Ended[event] }

func (s *Stock) Held(event, hold uint32) bool {
	_, held := s.Kept[Hold{event, hold}]
	return held
}

// Supply reports a channel's sale. A time of math.MaxInt64 means never.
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

func (s *Stock) BeforeOffers(int64, []uint32) bool { return !s.Busy }

// Offer holds seats at the first event that has enough. Seats that may be apart cost a quarter of an entry's budget, so that four
// such requests use it up exactly.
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

func (s *Stock) EndOffer(_ int64, o waitroom.Offer) {
	s.Calls = append(s.Calls, fmt.Sprintf("end of hold %d", o.Hold))
	s.release(Hold{o.Event, o.Hold})
}

func (s *Stock) Announce(_ int64, event, _ uint32) {
	s.Calls = append(s.Calls, fmt.Sprintf("mail about event %d", event))
}
