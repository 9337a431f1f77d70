package demo

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

const (
	asksBest  = 0.25 // share of buyers who ask for a section's best available seats instead of choosing
	smallHall = 2000 // seats; up to this size no buyer asks for the best seats, which are left for the human visitor
	family    = 3    // people; a party of this size or more has a child
	shopTTL   = 60 * time.Second
	leaveTTL  = 20 * time.Second // for abandoned holds; short, so that a visitor can watch them expire
)

var habits = buyer.Habits{
	Parties: []uint8{1, 1, 2, 2, 2, 2, 2, 3, 3, 4, 4, 4, 5, 6},
	Tries:   3, Releases: 0.14, Abandons: 0.12,
	Deciding: buyer.Thinking(6*time.Second, 50*time.Second),
}

type shopper struct {
	buyer.Buyer
	hold    engine.Hold
	crowd   *crowd
	show    *show
	no      int // index of the show in crowd.shows
	rng     *rand.Rand
	name    string
	token   string
	offered string // the hold that the admission has made, until the buyer has seen it
}

// visit takes the buyer through the shop. The first buyers decide sooner, so that seats are sold from the first second.
func (b *shopper) visit(ctx context.Context) {
	ownHabits := habits
	ownHabits.Deciding = func(rng *rand.Rand) time.Duration { return min(habits.Deciding(rng), time.Since(b.crowd.begun)) }
	b.Buyer = ownHabits.New(b.rng)
	b.crowd.add(func(t *crowdCounts) { t.Buyers++ })
	err := b.Visit(ctx, &ownHabits, b.rng, func(step buyer.Step) (buyer.Outcome, error) { return b.takeStep(ctx, step) })
	b.crowd.failed(ctx, err)
}

func (b *shopper) takeStep(ctx context.Context, step buyer.Step) (_ buyer.Outcome, err error) {
	if step == buyer.Claim {
		if b.offered != "" {
			return b.accept(ctx)
		}
		return b.claim(ctx)
	}
	if b.crowd.limit.Wait(ctx) != nil { // waiting for the crowd's rate limit fails only when the demo is ending
		return buyer.Done, nil
	}
	switch step {
	case buyer.Pay:
		b.book(ctx, b.hold, drawCard(b.rng))
	case buyer.Release:
		if err = b.crowd.engine().Release(ctx, engine.ReleaseRequest{HoldID: b.hold.HoldID, FencingToken: b.hold.FencingToken}); err == nil {
			b.crowd.add(func(t *crowdCounts) { t.Released++ })
		}
	}
	return buyer.Done, err
}

func (b *shopper) accept(ctx context.Context) (_ buyer.Outcome, err error) {
	r := engine.AcceptRequest{HoldID: b.offered, HolderID: b.name}
	b.offered = ""
	if b.Intent == buyer.Abandon { // the hold ends when the buyer leaves the queue
		b.crowd.add(func(t *crowdCounts) { t.Held++; t.Abandoned++ })
		return buyer.Done, nil
	}
	b.hold, err = b.crowd.engine().AcceptHold(ctx, r)
	if err != nil {
		return buyer.Done, err
	}
	b.crowd.add(func(t *crowdCounts) { t.Held++ })
	return buyer.Held, nil
}

func (b *shopper) claim(ctx context.Context) (buyer.Outcome, error) {
	// Boxes and wheelchair places are left to visitors.
	view, err := b.show.look(ctx)
	if err != nil || view.Seats == 0 { // staff may have left only standing areas
		return buyer.Done, err
	}
	m := view.SeatMap
	seats := view.taste.Choose(b.rng, time.Now(), m.Packed, int(b.Party))
	if seats == nil {
		b.crowd.add(func(t *crowdCounts) { t.NoSeats++ })
		return buyer.Done, nil
	}
	seats = closeGap(m, seats)
	if !areOrdinary(m, seats) {
		return buyer.Refused, nil
	}
	// Between looking and clicking, another buyer may take the seats.
	if !cli.Sleep(ctx, time.Duration(b.rng.IntN(900))*time.Millisecond) || b.crowd.limit.Wait(ctx) != nil {
		return buyer.Done, nil
	}

	begun := time.Now()
	b.hold, err = b.crowd.engine().Hold(ctx, b.request(m, seats))
	refused := errors.Is(err, engine.ErrSeatsUnavailable) || errors.Is(err, engine.ErrOrphanSeats)
	if err == nil || refused {
		b.crowd.onClaim(b.show.id, time.Since(begun), !refused)
	}
	switch {
	case refused:
		b.crowd.add(func(t *crowdCounts) { t.TooLate++ })
		return buyer.Refused, nil
	case err != nil:
		return buyer.Done, err
	case b.Intent == buyer.Abandon: // leaves at once, which makes room for the next in line
		b.crowd.add(func(t *crowdCounts) { t.Held++; t.Abandoned++ })
		return buyer.Done, nil
	}
	b.crowd.add(func(t *crowdCounts) { t.Held++ })
	return buyer.Held, nil
}

func (b *shopper) request(m *engine.SeatMap, seats []int) engine.HoldRequest {
	r := engine.HoldRequest{
		EventID: b.show.id, HolderID: b.name, TTL: shopTTL, AdmissionToken: b.token, Orphans: engine.OrphansAvoid,
		IdempotencyKey: fmt.Sprintf("%s-%x", b.name, b.rng.Uint64()),
	}
	if b.Intent == buyer.Abandon {
		r.TTL = leaveTTL
	}
	childSeat := engine.TicketRequest{Type: childTicket}
	if m.Seats > smallHall && b.rng.Float64() < asksBest {
		r.Best = &engine.BestRequest{Quantity: len(seats), Section: m.Chart.Section(uint32(seats[0]))}
	} else {
		r.SeatIDs = buyer.SeatIDs(m.Chart, seats)
		childSeat.SeatID = r.SeatIDs[0]
	}
	if b.show.child && len(seats) >= family {
		r.Tickets = []engine.TicketRequest{childSeat}
	}
	return r
}

// closeGap shifts the seats by one if they would leave a single free seat beside them, which the engine's orphan rule would refuse.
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
