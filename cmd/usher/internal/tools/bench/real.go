package bench

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// realStage holds events with the settings of [RealSpec]. Call Open, then pairs, then admit; each buyer can then make one claim.
type realStage struct {
	*stage
	buyers int
}

// realBuyer holds what one real claim needs. The claim is the first use of the buyer's admission.
type realBuyer struct {
	event     *Event
	holder    string // unique on the stage, as is key
	key       string // idempotency key
	admission string // set by admit
	seats     []string
	best      *engine.BestRequest    // instead of seats
	tickets   []engine.TicketRequest // one child ticket, for the first named seat or for one of the best available
}

func newRealStage(ctx context.Context, e *engine.Engine, c *chart.Chart, series int, taxed bool) (*realStage, error) {
	spec := RealSpec(c)
	if taxed {
		addTaxAndCap(&spec, c.Seats())
	}
	s, err := newStage(ctx, e, c, spec, series, 0)
	return &realStage{stage: s}, err
}

// isFull reports whether more events would take too much memory.
func (s *realStage) isFull() bool {
	return len(s.Events) >= maxEvents || len(s.Events)*len(s.SeatIDs) >= maxRealSeats
}

func minSeats(real bool) int {
	if real {
		return buyer.RowSeats
	}
	return 1
}

// pairs returns the buyers of the events from number first on, in the order in which they claim. The chart must be a stadium.
// Each buyer wants the best available pair, or one that nobody else wants.
func (s *realStage) pairs(first int, best bool) []realBuyer {
	pairs := buyer.PairsOf(len(s.SeatIDs))
	perEvent := pairs.Buyers()
	buyersPerBatch := s.Series * perEvent
	buyers := make([]realBuyer, perEvent*(len(s.Events)-first))
	for i := range buyers {
		batch := i / buyersPerBatch
		inBatch := i % buyersPerBatch
		event := s.Events[first+batch*s.Series+inBatch%s.Series]
		if best {
			const anyCategory = ""
			buyers[i] = s.party(event, 2, anyCategory)
			continue
		}
		nthInEvent := inBatch / s.Series
		seat := pairs.Seat(nthInEvent)
		b := s.newBuyer(event)
		b.seats = s.SeatIDs[seat : seat+2]
		b.tickets[0].SeatID = s.SeatIDs[seat]
		buyers[i] = b
	}
	return buyers
}

// party returns a buyer who wants the best available seats of a category; "" means any.
func (s *realStage) party(event *Event, size int, category string) realBuyer {
	b := s.newBuyer(event)
	b.best = &engine.BestRequest{Quantity: size, Category: category}
	return b
}

func (s *realStage) newBuyer(event *Event) realBuyer {
	s.buyers++
	holder, key := buyer.Names(s.buyers)
	return realBuyer{event: event, holder: holder, key: key, tickets: []engine.TicketRequest{{Type: buyer.ChildTicket}}}
}

// admit waits until each buyer has an admission token. They must claim within buyer.AdmissionTime.
func (s *realStage) admit(ctx context.Context, buyers []realBuyer) error {
	ctx, cancel := context.WithTimeout(ctx, buyer.AdmissionTime/2)
	defer cancel()
	byEvent := map[*Event][]*realBuyer{}
	for i := range buyers {
		byEvent[buyers[i].event] = append(byEvent[buyers[i].event], &buyers[i])
	}
	rooms, ctx := errgroup.WithContext(ctx)
	for event, waiting := range byEvent {
		rooms.Go(func() error { return s.admitTo(ctx, event.ID, waiting) })
	}
	if err := rooms.Wait(); err != nil {
		return fmt.Errorf("admitting buyers: %w", err)
	}
	return nil
}

func (s *realStage) admitTo(ctx context.Context, eventID string, buyers []*realBuyer) error {
	joins := make([]engine.JoinRequest, len(buyers))
	for i, b := range buyers {
		joins[i].HolderID = b.holder
	}
	joined, err := s.Engine.JoinMany(ctx, eventID, joins)
	if err != nil {
		return err
	}
	for i := 0; i < len(buyers); {
		position, err := s.Engine.QueuePlace(ctx, joined[i].Ticket)
		switch {
		case err != nil:
			return err
		case position.AdmissionToken == "":
			time.Sleep(10 * time.Millisecond)
		default:
			buyers[i].admission = position.AdmissionToken
			i++
		}
	}
	return nil
}

func (s *realStage) request(b *realBuyer) engine.HoldRequest {
	return engine.HoldRequest{
		EventID: b.event.ID, HolderID: b.holder, SeatIDs: b.seats, Best: b.best, Tickets: b.tickets,
		AdmissionToken: b.admission, IdempotencyKey: b.key, TTL: buyer.HoldTTL,
	}
}
