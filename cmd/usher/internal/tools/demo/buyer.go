package demo

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// How buyers behave.
const (
	books     = 0.74 // share of those who hold seats
	releases  = 0.14 // release them; the others leave, and their holds expire
	asksBest  = 0.25 // of all buyers: ask for the best available seats of a section, instead of choosing them
	smallHall = 2000 // seats; up to this size nobody does, as they would take the seats that a visitor has just been shown
	family    = 3    // people; a party of this size or more has a child
	tries     = 3    // attempts to get seats
	thinkMean = 6    // seconds, of those who book
	maxThink  = 50 * time.Second
	shopTTL   = 60 * time.Second
	leaveTTL  = 20 * time.Second // of those who leave, so that one can watch holds expire
)

// partySizes: most come in pairs.
var partySizes = []int{1, 1, 2, 2, 2, 2, 2, 3, 3, 4, 4, 4, 5, 6}

// shopper is one simulated person.
type shopper struct {
	crowd *crowd
	show  *show
	no    int
	rng   *rand.Rand
	name  string
	token string // of the admission, if there is a waiting room
}

// visit takes the buyer through the shop: choose, hold, think, and book or not.
func (b *shopper) visit(ctx context.Context) {
	party := partySizes[b.rng.IntN(len(partySizes))]
	mood := b.rng.Float64()
	ttl := shopTTL
	if mood >= books+releases {
		ttl = leaveTTL
	}
	h, ok := b.hold(ctx, party, ttl)
	if !ok {
		return
	}
	if mood >= books+releases {
		b.crowd.add(func(t *crowdCounts) { t.Abandoned++ })
		return
	}
	if !cli.Sleep(ctx, b.think()) || b.crowd.limit.Wait(ctx) != nil {
		return
	}
	if mood < books {
		b.book(ctx, h, drawCard(b.rng))
	} else {
		b.release(ctx, h)
	}
}

// think returns a log-normal time: most buyers decide soon, some take longer. The first buyers are quicker, so that
// seats are sold from the first second.
func (b *shopper) think() time.Duration {
	d := time.Duration(thinkMean * math.Exp(0.6*b.rng.NormFloat64()) * float64(time.Second))
	return min(d, maxThink, time.Since(b.crowd.begun))
}

// hold tries to get seats. If another buyer was quicker, it looks again.
func (b *shopper) hold(ctx context.Context, party int, ttl time.Duration) (engine.Hold, bool) {
	for range tries {
		m, err := b.show.look(ctx)
		if err != nil {
			b.crowd.failed(ctx, err)
			return engine.Hold{}, false
		}
		seats := b.crowd.tastes[b.no].Choose(b.rng, time.Now(), m, party)
		if seats == nil {
			b.crowd.add(func(t *crowdCounts) { t.NoSeats++ })
			return engine.Hold{}, false
		}
		if seats = closeGap(m, seats); !areOrdinary(m, seats) {
			continue
		}
		r := b.request(m, seats, ttl)
		// Between looking and clicking, another buyer may take the seats.
		if !cli.Sleep(ctx, time.Duration(b.rng.IntN(900))*time.Millisecond) || b.crowd.limit.Wait(ctx) != nil {
			return engine.Hold{}, false
		}
		h, err := b.crowd.engine.Hold(ctx, r)
		switch {
		case err == nil:
			b.crowd.add(func(t *crowdCounts) { t.Held++ })
			return h, true
		case !errors.Is(err, engine.ErrSeatsUnavailable) && !errors.Is(err, engine.ErrOrphanSeats):
			b.crowd.failed(ctx, err)
			return engine.Hold{}, false
		}
		b.crowd.add(func(t *crowdCounts) { t.TooLate++ })
	}
	return engine.Hold{}, false
}

// request returns the claim that a shop would make for the chosen seats.
func (b *shopper) request(m *engine.SeatMap, seats []int, ttl time.Duration) engine.HoldRequest {
	r := engine.HoldRequest{
		EventID: b.show.id, HolderID: b.name, TTL: ttl, AdmissionToken: b.token, Orphans: engine.OrphansAvoid,
		IdempotencyKey: fmt.Sprintf("%s-%x", b.name, b.rng.Uint64()),
	}
	child := engine.TicketRequest{Type: childTicket}
	// The last section has the spare seats, which a search would not leave alone.
	if section := m.Chart.Section(uint32(seats[0])); m.Seats > smallHall && b.rng.Float64() < asksBest && section != m.Chart.Section(uint32(m.Seats-1)) {
		r.Best = &engine.BestRequest{Quantity: len(seats), Section: section}
	} else {
		r.SeatIDs = seatIDs(m, seats)
		child.SeatID = r.SeatIDs[0]
	}
	if b.show.child && len(seats) >= family {
		r.Tickets = []engine.TicketRequest{child}
	}
	return r
}

// closeGap moves the seats by one if they would leave a single free seat beside them, as the orphan rule asks.
func closeGap(m *engine.SeatMap, seats []int) []int {
	from, to := m.Chart.RowRange(uint32(seats[0]))
	free := func(i int) bool { return i >= int(from) && i < int(to) && m.Status(i) == engine.SeatAvailable }
	switch before, after := seats[0]-1, seats[len(seats)-1]+1; {
	case free(before) && !free(before-1):
		return append([]int{before}, seats[:len(seats)-1]...)
	case free(after) && !free(after+1):
		return append(seats[1:], after)
	}
	return seats
}

func (b *shopper) release(ctx context.Context, h engine.Hold) {
	if err := b.crowd.engine.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken}); err != nil {
		b.crowd.failed(ctx, err)
		return
	}
	b.crowd.add(func(t *crowdCounts) { t.Released++ })
}
