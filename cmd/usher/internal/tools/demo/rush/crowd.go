package rush

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

const (
	// The crowd arrives in arrivalBatches batches, spread over the share arrivalsTake of the lobby's time.
	arrivalBatches = 80
	arrivalsTake   = 0.8
	// requestShare is the share of people who say in the lobby which seats they want.
	requestShare    = 0.25
	admissionsEvery = 50 * time.Millisecond
	// clickWithin is the mean time after the opening until a person's first claim, if there is no waiting room.
	clickWithin = 6 * time.Second
)

func (r *Rush) bringCrowd(ctx context.Context) error {
	rng := newRand()
	waiting := map[uint32]*person{} // by the number of the queue ticket
	pause := time.Duration(arrivalsTake * float64(r.cfg.Lobby) / arrivalBatches)
	begun := time.Now()
	for batch := range arrivalBatches {
		from := batch * r.cfg.People / arrivalBatches
		to := (batch + 1) * r.cfg.People / arrivalBatches
		people := newPeople(rng, from, to)
		if r.cfg.WaitingRoom {
			if err := r.join(ctx, rng, people, waiting); err != nil {
				return err
			}
		} else {
			r.awaitOpening(ctx, rng, people)
		}
		nextBatchAt := begun.Add(time.Duration(batch+1) * pause)
		if !cli.Sleep(ctx, time.Until(nextBatchAt)) {
			return nil
		}
	}

	for len(waiting) > 0 && cli.Sleep(ctx, admissionsEvery) {
		if err := r.letIn(ctx, rng, waiting); err != nil {
			return err
		}
	}
	return nil
}

func newRand() *rand.Rand { return rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())) }

func newPeople(rng *rand.Rand, from, to int) []person {
	people := make([]person, to-from)
	for i := range people {
		people[i] = person{Buyer: habits.New(rng), no: uint32(from + i)}
	}
	return people
}

func (r *Rush) awaitOpening(ctx context.Context, rng *rand.Rand, people []person) {
	r.inside.Add(int64(len(people)))
	for i := range people {
		p := &people[i]
		// The wait for the opening replaces the pause that Next suggests.
		p.step, _ = p.Next(&openHabits, rng, buyer.Entered)
		r.wake(ctx, p, time.Until(r.opens)+time.Duration(rng.ExpFloat64()*float64(clickWithin)))
	}
}

// join adds people to the waiting room and to waiting. A retry gets the same positions.
func (r *Rush) join(ctx context.Context, rng *rand.Rand, people []person, waiting map[uint32]*person) error {
	if len(people) == 0 {
		return nil
	}
	joins := make([]engine.JoinRequest, len(people))
	for i := range people {
		joins[i].HolderID = people[i].name()
		if rng.Float64() < requestShare {
			joins[i].Request = &engine.SeatRequest{Quantity: int(people[i].Party)}
		}
	}
	positions, err := cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) ([]engine.Joined, error) {
		return e.JoinMany(ctx, r.EventID, joins)
	})
	if err != nil {
		return err
	}
	line, err := r.line(ctx)
	if err != nil {
		return err
	}
	for i, position := range positions {
		number, ok := line.Number(position.Ticket)
		if !ok {
			return engine.ErrUnknownTicket
		}
		people[i].ticket = number
		waiting[number] = &people[i]
	}
	return nil
}

func (r *Rush) line(ctx context.Context) (serving.LocalLine[engine.Place], error) {
	return cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (serving.LocalLine[engine.Place], error) {
		return serving.Of(e).LineOf(ctx, r.EventID)
	})
}

func (r *Rush) letIn(ctx context.Context, rng *rand.Rand, waiting map[uint32]*person) error {
	line, err := r.line(ctx)
	if err != nil {
		return err
	}
	// Admitted also visits the people who have been sent to the shop already.
	err = line.View(func(v serving.LineView) {
		v.Admitted(func(number uint32, _ int64, _ bool) {
			if p := waiting[number]; p != nil {
				delete(waiting, number)
				p.step = enter
				r.wake(ctx, p, reacting(rng))
			}
		})
	})
	if cluster.IsOutage(err) {
		return nil // the next call asks another node
	}
	return err
}
