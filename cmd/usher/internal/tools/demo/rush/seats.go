package rush

import (
	"math/rand/v2"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

// Seats counts an event's seats, without blocked seats and standing areas.
type Seats struct {
	Total int `json:"total"`
	Sold  int `json:"sold"`
	Held  int `json:"held"`
}

func CountSeats(m *engine.SeatMap) Seats {
	var s Seats
	for i := range m.Seats {
		switch m.Status(i) {
		case engine.SeatBooked:
			s.Sold++
		case engine.SeatHeld:
			s.Held++
		case engine.SeatBlocked:
			continue
		}
		s.Total++
	}
	return s
}

func (s Seats) free() int { return s.Total - s.Sold - s.Held }

// seatView is the seat map as the whole crowd sees it. It is never modified.
type seatView struct {
	*engine.SeatMap
	counts Seats
	room   []uint8 // the longest run of free seats in each row, by the row's popularity
}

func (r *Rush) see(m *engine.SeatMap) Seats {
	v := &seatView{SeatMap: m, counts: CountSeats(m), room: r.taste.Room(m.Packed)}
	r.seen.Store(v)
	return v.counts
}

func (r *Rush) Seats() Seats { return r.seen.Load().counts }

// rowsCompared is how many rows a person considers. With more, the crowd fights over fewer of the best seats.
const rowsCompared = 6

func (r *Rush) chooseSeats(rng *rand.Rand, party int) []string {
	v := r.seen.Load()
	if v.counts.free() < party {
		return nil
	}

	// Draw seats in several rows, and keep those in the most popular, which has the lowest rank.
	var seats []int
	for range rowsCompared {
		other := r.taste.Choose(rng, v.Packed, v.room, party, func(buyer.Row) bool { return true })
		if other == nil {
			return nil
		}
		if seats == nil || r.taste.RankOf[other[0]] < r.taste.RankOf[seats[0]] {
			seats = other
		}
	}
	if first := uint32(seats[0]); v.Chart.SoldWhole(first) { // a box or a table
		seats = seats[:0]
		from, to := v.Chart.RowRange(first)
		for i := from; i < to; i++ {
			seats = append(seats, int(i))
		}
	}
	return buyer.SeatIDs(v.Chart, seats)
}
