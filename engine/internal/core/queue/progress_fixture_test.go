package queue

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"

	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/waitroom"
)

const (
	saleNights = 3
	saleOpens  = 1_900_000_000_000
)

// sale is a waiting room for three nights, and its inventory. It begins half a minute before the opening.
type sale struct {
	*waitroom.Room
	rooms         *waitroom.Rooms
	rng           *rand.Rand
	now           int64
	tiers         []string // by lane
	ids           map[uint32]string
	soldOut, over [saleNights]bool
	joined        uint32
	last          Report
	asking        bool // four in five who join have a request
}

func (s *sale) Left(e uint32, _ int64) bool { return !s.soldOut[e] && !s.over[e] }
func (s *sale) Over(e uint32, _ int64) bool { return s.over[e] }
func (s *sale) Held(_, _ uint32) bool       { return false }

// noSeats is a seller that finds nothing for any request.
type noSeats struct{ waitroom.Seller }

func (noSeats) BeforeOffers(int64, []uint32) bool { return true }

func (noSeats) Offer(int64, *waitroom.Turn) (waitroom.Offer, int) {
	return waitroom.Offer{Miss: waitroom.MissSeats}, 0
}

func (s *sale) takeRequests() {
	s.asking = true
	s.rooms.SetSeller(noSeats{})
	orPanic(0, s.rooms.Apply(s.now, &waitroom.AllowRequests{}).Err)
}

func orPanic[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newSale(seed uint64, perMinute uint32, tiers ...waitroom.Tier) *sale {
	s := &sale{rng: rand.New(rand.NewPCG(seed, 1)), now: saleOpens - 30_000, tiers: []string{""}, ids: map[uint32]string{}}
	s.rooms = waitroom.New(s)
	cfg := waitroom.Config{MaxActive: 2 * perMinute, NewPerMinute: perMinute, FirstUse: 120_000, Session: 600_000, OpensAt: saleOpens, Lobby: true, Tiers: tiers}
	for night := range uint32(saleNights) {
		s.Room = s.rooms.Room(orPanic(s.rooms.Open(s.now, &waitroom.OpenRoom{ID: "series/tour", Event: night, Config: cfg})))
		s.ids[night] = fmt.Sprint("hall:2030-06-0", night+1)
	}
	for _, t := range tiers {
		s.tiers = append(s.tiers, t.Name)
	}
	return s
}

// join adds people in random lanes. If they are choosy, each wants one or two nights.
func (s *sale) join(people int, choosy bool) {
	list := make([]waitroom.Entrant, people)
	for i := range list {
		s.joined++
		e := &list[i]
		if s.asking {
			e.Request = (&waitroom.Request{Quantity: uint8(s.joined % 5)}).Pack()
		}
		binary.LittleEndian.PutUint64(e.ID[:], s.rng.Uint64())
		binary.LittleEndian.PutUint64(e.ID[8:], s.rng.Uint64())
		e.Lane = uint8(s.rng.IntN(len(s.tiers)))
		if choosy {
			wanted, _ := waitroom.Prefer(s.rng.Perm(saleNights)[:1+s.rng.IntN(2)]...)
			e.Wanted = wanted
		}
	}
	orPanic(s.rooms.Join(s.now, &waitroom.Join{Entrants: list}))
}

// leave lets a percentage of those with the places from…to leave. The lobby has place 0.
func (s *sale) leave(from, to uint32, percent int) {
	for n := uint32(1); n <= s.joined; n++ {
		if s.rng.IntN(100) >= percent {
			continue
		}
		if t, _ := s.Ticket(n, s.now); t.Ordinal >= uint64(from) && t.Ordinal <= uint64(to) {
			orPanic(0, s.rooms.Leave(s.now, &waitroom.Leave{Ticket: n}))
		}
	}
}

// run opens the room if necessary, and does one step each second.
func (s *sale) run(seconds int) {
	for range seconds {
		s.now = max(s.now+1000, saleOpens)
		s.rooms.Step(s.now, 10_000)
	}
}

// document returns the progress document as a client gets it.
func (s *sale) document() (d *progress.Document) {
	s.last = s.last.next(s.Room, s.now, s.ids)
	orPanic(0, json.Unmarshal(orPanic(json.Marshal(s.last.Document)), &d))
	return d
}

// known returns what the holder of a ticket knows of it.
func (s *sale) known(t waitroom.TicketInfo) progress.Ticket {
	k := progress.Ticket{Tier: s.tiers[t.Lane], Drawn: int(t.Ordinal)}
	nights := []int{0, 1, 2}
	if t.Wanted.Set() != 0 {
		nights = t.Wanted.Preferred()
	}
	for _, night := range nights {
		if id := s.ids[uint32(night)]; id != "" {
			k.Events = append(k.Events, id)
		}
	}
	return k
}
