package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/serving"
)

var (
	queueCategories = []string{"upper tier", "corner", "lower tier", "side", "pitch", "premium"} // the cheapest first
	queueTypes      = []string{"child", "student", "senior"}
)

// queuePrice is what any ticket of a category costs, in cents.
func queuePrice(category string) int64 {
	return 6000 * int64(1+slices.Index(queueCategories, category))
}

func queueEvent(seats int) (*chart.Chart, engine.EventSpec) {
	c := plainChart(seats)
	spec := engine.EventSpec{Prices: map[string]engine.Money{}}
	c.Categories = nil
	spec.TicketTypes = map[string]map[string]engine.Money{}
	for _, name := range queueCategories {
		c.Categories = append(c.Categories, chart.Category{Name: name})
		spec.Prices[name] = inEuros(queuePrice(name))
	}
	for _, name := range queueTypes {
		spec.TicketTypes[name] = spec.Prices
	}
	for _, section := range c.Sections {
		for n, row := range section.Rows {
			for i := range row.Seats {
				row.Seats[i].Category = queueCategories[n%len(queueCategories)]
			}
		}
	}
	return c, spec
}

// queueParties is a pool of requests without a price. People share their slices and maps, so that allocations do not distort the
// measurement.
type queueParties [509]engine.SeatRequest

func newQueueParties() *queueParties {
	parties := new(queueParties)
	rng := rand.New(rand.NewPCG(3, 3))
	habits := onsaleHabits(true)
	for i := range parties {
		r := engine.SeatRequest{Quantity: int(habits.New(rng).Party), Apart: rng.IntN(5) == 0, Types: map[string]int{}}
		for _, n := range rng.Perm(len(queueCategories))[:1+rng.IntN(engine.MaxRequestCategories)] {
			r.Categories = append(r.Categories, queueCategories[n])
		}
		for range min(r.Quantity, 1+rng.IntN(2)) {
			r.Types[queueTypes[rng.IntN(len(queueTypes))]]++
		}
		parties[i] = r
	}
	return parties
}

type requestBuffer struct {
	request engine.SeatRequest
	price   engine.Money
}

// request returns a person's request, or nil. It builds the request in b, to avoid allocating.
func (q *queueStage) request(person int, b *requestBuffer) *engine.SeatRequest {
	if !q.HasRequest(person) {
		return nil
	}
	b.request = q.parties[person%len(q.parties)]
	const lowestPrice, distinctPrices, scatteringPrime = 6000, 250_000, 7919
	b.price = inEuros(lowestPrice + int64(person)*scatteringPrime%distinctPrices)
	b.request.MaxPrice = &b.price
	return &b.request
}

func (q *queueStage) checkRequests(ctx context.Context, _ *queueReport) error {
	for person, ticket := range q.sample {
		position, err := q.engine.QueuePlace(ctx, ticket)
		if err != nil {
			return err
		}
		if want := q.request(person, new(requestBuffer)); !reflect.DeepEqual(position.Request, want) {
			return fmt.Errorf("%s has requested %+v, but the place has %+v", FanName(uint32(person)), want, position.Request)
		}
	}
	return nil
}

// checkOffers checks the holds that admissions have made. The room must be paused.
func (q *queueStage) checkOffers(ctx context.Context, rep *queueReport) error {
	var admitted []uint32
	if err := q.line.View(func(v serving.LineView) {
		v.Admitted(func(n uint32, _ int64, _ bool) { admitted = append(admitted, n) })
	}); err != nil {
		return err
	}
	held := make([]bool, q.index.Len())
	for _, n := range admitted {
		position, hold, err := readOffer(ctx, q.engine, q.line, n)
		if err != nil {
			return err
		}
		if hold.Status != engine.HoldHeld {
			continue
		}
		rep.Offers++
		for _, id := range hold.SeatIDs {
			seat, _ := q.index.Find(id)
			if held[seat] {
				return fmt.Errorf("seat %s was allocated twice", id)
			}
			held[seat] = true
			if c := q.index.Category(seat); !acceptsCategory(position.Request, c) {
				return fmt.Errorf("a seat of the category %q is held for the request %+v", c, position.Request)
			}
		}
	}
	return nil
}

func acceptsCategory(r *engine.SeatRequest, category string) bool {
	return slices.Contains(r.Categories, category) && queuePrice(category) <= r.MaxPrice.Amount
}

// readOffer returns the status of queue ticket n and the hold that its admission has made, if any, without accepting it.
func readOffer(ctx context.Context, e *engine.Engine, line serving.LocalLine[engine.Place], n uint32) (position engine.Place, hold engine.Hold, err error) {
	position, err = line.Place(ctx, n)
	if err != nil {
		return position, hold, err
	}
	if position.Request == nil || position.State != engine.QueueAdmitted {
		return position, hold, nil // no offer is due
	}
	if position.HoldID == "" { // NoHold must then say why no seats fitted
		return position, hold, Fault(position.NoHold == "", "the admission of ticket %d has ignored its request", n)
	}
	hold, err = e.HoldByID(ctx, position.HoldID)
	if err != nil || hold.Status != engine.HoldHeld {
		return position, hold, err
	}
	return position, hold, Fault(len(hold.SeatIDs) != position.Request.Quantity, "%d seats are held for a request of %d", len(hold.SeatIDs), position.Request.Quantity)
}
