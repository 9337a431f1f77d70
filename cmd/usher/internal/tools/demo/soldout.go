package demo

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

const (
	returnEvery = 4 * time.Second // how often tickets are given back for one party on the waiting list
	fansWaiting = 2               // simulated parties on the waiting list, so a visitor's offer is the third
)

// soldOut lets a visitor try the waiting list: simulated buyers give back tickets that suit the next waiting party. Only one
// goroutine uses it.
type soldOut struct {
	engine liveEngine
	event  string
	rng    *rand.Rand
	owners map[string]string // seat id → booking id, for the seats of simulated buyers
	count  func(func(*crowdCounts))
}

func newSoldOut(ctx context.Context, c *crowd, event string) (*soldOut, error) {
	s := &soldOut{engine: c.engine, event: event, rng: rand.New(rand.NewPCG(rand.Uint64(), 2)), owners: map[string]string{}, count: c.add}
	return s, simulatedBookings(ctx, c.engine, event, s.own)
}

func (s *soldOut) own(b *engine.Booking) {
	for _, id := range b.SeatIDs {
		s.owners[id] = b.BookingID
	}
}

func (s *soldOut) run(ctx context.Context, failed func(context.Context, error)) {
	for {
		failed(ctx, s.step(ctx))
		if !cli.Sleep(ctx, returnEvery) {
			return
		}
	}
}

// step sells the seats that the previous step gave back, gives back more, and refills the waiting list.
func (s *soldOut) step(ctx context.Context) error {
	if err := errors.Join(s.takeOffers(ctx), s.buyLeftovers(ctx)); err != nil {
		return err
	}
	waiting, err := s.entries(ctx, engine.WaitWaiting)
	if err != nil {
		return err
	}
	if err := s.giveBack(ctx, waiting); err != nil {
		return err
	}
	// While a human visitor waits, no simulated party joins. A smaller party behind the visitor would be offered the first seats that
	// come back, before there are enough for the visitor.
	if slices.ContainsFunc(waiting, func(e engine.WaitlistEntry) bool { return !isSimulated(e.HolderID) }) {
		return nil
	}

	// One of the waiting parties is about to get an offer.
	stillWaiting := max(len(waiting)-1, 0)
	for range fansWaiting - stillWaiting {
		_, err := s.engine().JoinWaitlist(ctx, engine.WaitRequest{EventID: s.event, HolderID: buyerName(s.rng), Quantity: 2})
		if err != nil && !errors.Is(err, engine.ErrSeatsLeft) {
			return err
		}
	}
	return nil
}

func (s *soldOut) entries(ctx context.Context, status engine.WaitStatus) ([]engine.WaitlistEntry, error) {
	page, err := s.engine().Waitlist(ctx, engine.WaitlistQuery{EventID: s.event, Status: status})
	return page.Items, err
}

func (s *soldOut) takeOffers(ctx context.Context) error {
	offered, err := s.entries(ctx, engine.WaitOffered)
	for _, e := range offered {
		if isSimulated(e.HolderID) {
			err = errors.Join(err, s.book(ctx, e.HoldID))
		}
	}
	return err
}

// buyLeftovers keeps the night sold out: it buys the seats that suit nobody on the waiting list.
func (s *soldOut) buyLeftovers(ctx context.Context) error {
	m, err := s.engine().SeatMap(ctx, s.event, 0)
	if err != nil {
		return err
	}
	for _, party := range freeParties(s.rng, m) {
		h, err := s.engine().Hold(ctx, engine.HoldRequest{EventID: s.event, HolderID: buyerName(s.rng), SeatIDs: buyer.SeatIDs(m.Chart, party)})
		if err == nil {
			err = s.book(ctx, h.HoldID)
		}
		if err != nil && !errors.Is(err, engine.ErrSeatsUnavailable) {
			return err
		}
	}
	return nil
}

func (s *soldOut) book(ctx context.Context, holdID string) error {
	b, err := s.engine().Book(ctx, engine.BookRequest{HoldID: holdID, PaymentMethod: demoMethod, PaymentOptions: demoPayment})
	if err == nil {
		s.own(&b)
	}
	return err
}

// giveBack finds the first waiting party that simulated buyers have seats for, and lists those seats for resale.
func (s *soldOut) giveBack(ctx context.Context, waiting []engine.WaitlistEntry) error {
	m, err := s.engine().SeatMap(ctx, s.event, 0)
	if err != nil {
		return err
	}
	for i := range waiting {
		if seats := s.seatsFor(m, &waiting[i]); len(seats) > 0 {
			return s.listForResale(ctx, seats)
		}
	}
	return nil
}

func (s *soldOut) listForResale(ctx context.Context, seatIDs []string) error {
	byBooking := map[string][]string{}
	for _, id := range seatIDs {
		booking := s.owners[id]
		byBooking[booking] = append(byBooking[booking], id)
		delete(s.owners, id)
	}
	for booking, seats := range byBooking {
		if _, err := s.engine().GiveBack(ctx, engine.ResaleRequest{BookingID: booking, SeatIDs: seats}); err != nil {
			return err
		}
		s.count(func(t *crowdCounts) { t.GivenBack += int64(len(seats)) })
	}
	return nil
}

// seatsFor prefers adjacent seats. Failing that, it may return whole rows, from which Usher picks the party's seats. It returns
// nil if nothing suits.
func (s *soldOut) seatsFor(m *engine.SeatMap, party *engine.WaitlistEntry) []string {
	isUnsuitable := func(seat int) bool { return !s.suits(m, seat, party) }
	for _, first := range s.rng.Perm(m.Seats) {
		if seats := sideBySide(m, first, party); seats != nil && !slices.ContainsFunc(seats, isUnsuitable) {
			return buyer.SeatIDs(m.Chart, seats)
		}
	}
	if party.Apart || party.Accessible != 0 {
		return s.rowsFor(m, party)
	}
	return nil
}

func (s *soldOut) suits(m *engine.SeatMap, seat int, party *engine.WaitlistEntry) bool {
	if s.owners[m.Chart.ID(uint32(seat))] == "" {
		return false
	}
	return party.Category == "" || party.Category == m.Chart.Category(uint32(seat))
}

// rowsFor collects up to about twice the seats that a party needs, or returns nil if the hall has too few.
func (s *soldOut) rowsFor(m *engine.SeatMap, party *engine.WaitlistEntry) []string {
	var seats []int
	accessible := 0
	hasAtLeast := func(n int) bool { return len(seats) >= n && accessible >= party.Accessible }
	for rowStart := 0; rowStart < m.Seats && !hasAtLeast(2*party.Quantity); {
		_, rowEnd := m.Chart.RowRange(uint32(rowStart))
		for seat := rowStart; seat < int(rowEnd); seat++ {
			if !s.suits(m, seat, party) {
				continue
			}
			seats = append(seats, seat)
			if m.Chart.Seat(uint32(seat)).Accessible {
				accessible++
			}
		}
		rowStart = int(rowEnd)
	}
	if !hasAtLeast(party.Quantity) {
		return nil
	}
	return buyer.SeatIDs(m.Chart, seats)
}

// sideBySide returns the party's seats from first on, if they are neighbours of the kinds that it asks for.
func sideBySide(m *engine.SeatMap, first int, party *engine.WaitlistEntry) (seats []int) {
	from, to := m.Chart.RowRange(uint32(first))
	whole := m.Chart.SoldWhole(uint32(first))
	if first+party.Quantity > int(to) {
		return nil
	}
	if whole && int(to-from) != party.Quantity {
		return nil // a row that is sold whole, such as a box, must fit the party exactly
	}

	// The numbers of accessible and companion seats must match exactly.
	accessibleLeft, companionLeft := party.Accessible, party.Companion
	for i := first; i < first+party.Quantity; i++ {
		seat := m.Chart.Seat(uint32(i))
		if i > first && !whole && isAisle(m.Chart.Seat(uint32(i-1)), seat) {
			return nil
		}
		if seat.Accessible {
			accessibleLeft--
		}
		if seat.Companion {
			companionLeft--
		}
		seats = append(seats, i)
	}
	if accessibleLeft != 0 || companionLeft != 0 {
		return nil
	}
	return seats
}

func isAisle(a, b *chart.Seat) bool { return math.Hypot(*a.X-*b.X, *a.Y-*b.Y) > 1.5*chart.SeatPitch }
