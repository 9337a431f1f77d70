//go:build linux

package load

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
)

// Stays is a load of random stays of 1 to 7 nights in a hotel. Every system gets the same stays in the same order. They fill four
// fifths of a hotel's room nights; then the next hotel opens, which is not measured. Only claims that win are counted.
type Stays struct {
	Rooms, Nights int
	// Length, if not 0, is the number of nights of every stay. No claim has a rival then.
	Length int
	// Search asks for any room that is free on all nights, instead of naming one.
	Search bool
	// Connections each send Batch claims at once, and wait for the responses. Batch is 1 or a multiple of rivalEvery.
	Connections, Batch int
}

func (s Stays) By(connections, batch int) Stays {
	s.Connections = connections
	s.Batch = batch
	return s
}

const (
	longestStay = 7 // nights
	// One claim in rivalEvery wants the room of the claim before it, on some of the same nights, so that a double booking could
	// happen. Both are in one batch, because two transactions that wait for each other would stall PostgreSQL for a second.
	rivalEvery = 16
	// noRoom is the room of a claim that names none, and of a refusal.
	noRoom = -1
)

// stay is one buyer's claim. Rooms and nights are numbered from 0.
type stay struct {
	holder      string
	room        int
	first, last int // nights
}

type roomNight struct{ room, night int }

type hotel interface {
	// open replaces the hotel by one whose rooms are all free.
	open(ctx context.Context) error
	// claim sends the stays at once over a connection that no other call uses, and returns the room that each has got. The stays
	// are on disk when it returns.
	claim(ctx context.Context, connection int, stays []stay) (rooms []int, _ error)
	// taken returns what the system itself has stored as taken, in any order.
	taken(ctx context.Context) ([]roomNight, error)
}

// sell fills hotels until the claims have taken d. servers may be nil.
func (s Stays) sell(ctx context.Context, h hotel, servers process.Tier, d time.Duration) (Figures, error) {
	var elapsed, cpu time.Duration
	var winLatencies []time.Duration
	for seed := uint64(0); elapsed < d; seed++ {
		stays := s.stays(seed)
		if err := h.open(ctx); err != nil {
			return Figures{}, err
		}
		cpuBefore := servers.CPU()
		start := time.Now()

		rooms, took, err := send(ctx, s.Connections, s.Batch, h.claim, stays, start.Add(d-elapsed))
		if err != nil {
			return Figures{}, err
		}
		elapsed += time.Since(start)
		cpu += servers.CPU() - cpuBefore

		for i, room := range rooms {
			if room != noRoom {
				winLatencies = append(winLatencies, took[i])
			}
		}
		taken, err := h.taken(ctx)
		if err != nil {
			return Figures{}, err
		}
		if err := s.audit(stays, rooms, taken); err != nil {
			return Figures{}, err
		}
	}
	wins := float64(len(winLatencies))
	f := Figures{PerSecond: wins / elapsed.Seconds(), Costs: map[string]float64{CPU: float64(cpu.Microseconds()) / wins}}
	f.latencies(winLatencies)
	return f, nil
}

func (s Stays) stays(seed uint64) (stays []stay) {
	// Each room's nights are cut into stays of random lengths. Four fifths of these are wanted, in a random order.
	random := rand.New(rand.NewPCG(seed, 0))
	var possible []stay
	for room := range s.Rooms {
		for first := 0; first < s.Nights; {
			last := min(first+random.IntN(longestStay), s.Nights-1)
			if s.Length > 0 {
				last = first + s.Length - 1
			}
			if last >= s.Nights {
				break
			}
			possible = append(possible, stay{room: room, first: first, last: last})
			first = last + 1
		}
	}
	random.Shuffle(len(possible), func(i, j int) { possible[i], possible[j] = possible[j], possible[i] })

	// So far no two stays overlap. A rival wants the room of the claim before it, from a random night of that stay to its last.
	for _, wanted := range possible[:len(possible)*4/5] {
		stays = append(stays, wanted)
		nextIsRival := s.Length == 0 && (len(stays)+1)%rivalEvery == 0
		if nextIsRival {
			rival := wanted
			rival.first += random.IntN(wanted.last - wanted.first + 1)
			stays = append(stays, rival)
		}
	}

	for i := range stays {
		stays[i].holder, _ = buyer.Names(i)
		if s.Search {
			stays[i].room = noRoom
		}
	}
	return stays
}

// audit checks one hotel's sale. rooms holds the responses, which may cover only the first stays, and taken is what the system
// has stored.
func (s Stays) audit(stays []stay, rooms []int, taken []roomNight) error {
	occupants := make(map[roomNight]string)
	for i, room := range rooms {
		wanted := stays[i]
		if room == noRoom {
			continue
		}
		exists := room >= 0 && room < s.Rooms
		if !exists || !wanted.accepts(room) {
			return fmt.Errorf("%s got the wrong room: %d", wanted.holder, room)
		}
		for night := wanted.first; night <= wanted.last; night++ {
			if other, booked := occupants[roomNight{room, night}]; booked {
				return fmt.Errorf("room %d was booked twice on night %d: by %s and %s", room, night, other, wanted.holder)
			}
			occupants[roomNight{room, night}] = wanted.holder
		}
	}

	for i, room := range rooms {
		if room == noRoom && s.fits(stays[i], occupants) {
			return fmt.Errorf("%s was refused, although a room is free", stays[i].holder)
		}
	}

	if i := slices.IndexFunc(taken, func(at roomNight) bool { return occupants[at] == "" }); i >= 0 {
		return fmt.Errorf("room %d is taken on night %d, but no guest has got it", taken[i].room, taken[i].night)
	}
	if len(taken) != len(occupants) {
		return fmt.Errorf("guests have got %d room nights, but %d are taken", len(occupants), len(taken))
	}
	return nil
}

func (s Stays) fits(wanted stay, occupants map[roomNight]string) bool {
	for room := range s.Rooms {
		if wanted.accepts(room) && wanted.findsFree(room, occupants) {
			return true
		}
	}
	return false
}

func (s stay) accepts(room int) bool { return s.room == noRoom || s.room == room }

func (s stay) findsFree(room int, occupants map[roomNight]string) bool {
	for night := s.first; night <= s.last; night++ {
		if occupants[roomNight{room, night}] != "" {
			return false
		}
	}
	return true
}
