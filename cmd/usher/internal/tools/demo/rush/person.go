package rush

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

var (
	habits = buyer.Habits{
		Parties: buyer.UsualParties, Tries: 8, Shrinks: 0.7, Releases: 0.04, Abandons: 0.02,
		Choosing: buyer.Thinking(700*time.Millisecond, 2*time.Second),
		Retrying: buyer.Thinking(400*time.Millisecond, 1500*time.Millisecond),
		Deciding: buyer.Thinking(1500*time.Millisecond, 4*time.Second),
	}
	// openHabits apply without a waiting room: people keep trying until the last seat is sold.
	openHabits = func() buyer.Habits {
		h := habits
		h.Tries = 0 // no limit
		return h
	}()
	reacting = buyer.Thinking(300*time.Millisecond, time.Second)
)

const (
	bestShare = 0.15 // of claims that ask for the best available seats
	// holdTTL outlasts a failover, but not a long loss of quorum. abandonTTL is for people who leave without paying or releasing.
	holdTTL    = 30 * time.Second
	abandonTTL = 4 * time.Second
	// lastSeats is the share of free seats below which everybody who gets seats pays for them.
	lastSeats = 0.05
	// checkBackAfter is the pause of people who find no free seat, and have no waiting room to leave.
	checkBackAfter = 10 * time.Second
)

// enter extends the steps of package buyer, for a person who has just been admitted.
const enter = buyer.Leave + 1

// person is one of the crowd. There are too many for a goroutine each, so a timer hands a person to one of the callers for each step.
type person struct {
	buyer.Buyer
	no     uint32
	ticket uint32 // the number of the queue ticket
	step   buyer.Step
	dueAt  time.Time
	token  string   // of the admission
	seats  []string // chosen for the next claim
	holdID string
}

func (p *person) name() string { return fmt.Sprint("fan-", p.no) }

func (r *Rush) wake(ctx context.Context, p *person, pause time.Duration) {
	p.dueAt = time.Now().Add(max(pause, 0))
	time.AfterFunc(pause, func() {
		if ctx.Err() == nil {
			r.due <- p
		}
	})
}

func (r *Rush) serveDue(ctx context.Context) error {
	rng := newRand()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case p := <-r.due:
			if err := r.takeStep(ctx, rng, p); err != nil {
				return fmt.Errorf("%s: %w", p.name(), err)
			}
		}
	}
	return ctx.Err()
}

func (r *Rush) takeStep(ctx context.Context, rng *rand.Rand, p *person) (err error) {
	outcome := buyer.Done
	switch p.step {
	case enter:
		outcome, err = r.enter(ctx, p)
	case buyer.Claim:
		outcome, err = r.claim(ctx, rng, p)
	case buyer.Pay:
		err = r.pay(ctx, p)
	case buyer.Release:
		err = r.release(ctx, p)
	}
	if isTooLate(err) {
		return r.leave(ctx, p)
	}
	if err != nil {
		return err
	}
	return r.plan(ctx, rng, p, outcome)
}

func (r *Rush) plan(ctx context.Context, rng *rand.Rand, p *person, last buyer.Outcome) error {
	h := &habits
	if !r.cfg.WaitingRoom {
		h = &openHabits
	}
	step, pause := p.Next(h, rng, last)
	switch step {
	case buyer.Leave:
		return r.leave(ctx, p)
	case buyer.Claim:
		// People choose before their pause, and others take the same seats meanwhile.
		p.seats = r.chooseSeats(rng, int(p.Party))
		if p.seats == nil && !r.cfg.WaitingRoom {
			pause += rand.N(checkBackAfter)
		}
	}
	p.step = step
	r.wake(ctx, p, pause)
	return nil
}

// isTooLate reports whether the hold or the admission has ended, as they do during a long outage.
func isTooLate(err error) bool {
	return slices.ContainsFunc(endings, func(ending error) bool { return errors.Is(err, ending) })
}

var endings = []error{
	engine.ErrHoldExpired, engine.ErrHoldReleased, engine.ErrAdmissionExpired, engine.ErrAdmissionReplayed,
	engine.ErrStaleFencingToken, // the hold has expired, and somebody else has its seats
	engine.ErrLimitExceeded,     // staff have lowered the limit below the seats that the waiting room has held for the person
}

// enter accepts a hold that the room has made for the person's request, and counts it as a claim.
func (r *Rush) enter(ctx context.Context, p *person) (buyer.Outcome, error) {
	outcome, err := cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (buyer.Outcome, error) {
		line, err := serving.Of(e).LineOf(ctx, r.EventID)
		if err != nil {
			return buyer.Done, err
		}
		position, err := line.Place(ctx, p.ticket)
		switch {
		case err != nil:
			return buyer.Done, err
		case position.State == engine.QueueWaiting || position.State == engine.QueueLobby:
			return buyer.Done, engine.ErrStarting // this node lags behind the one that reported the admission, so retry
		case position.AdmissionToken == "":
			return buyer.Done, engine.ErrAdmissionExpired
		}
		p.token = position.AdmissionToken
		if position.HoldID == "" {
			return buyer.Entered, nil
		}
		p.holdID = position.HoldID
		_, err = e.AcceptHold(ctx, engine.AcceptRequest{HoldID: p.holdID, HolderID: p.name()})
		return buyer.Held, err
	})
	if err == nil && outcome == buyer.Held {
		r.countClaim(time.Since(p.dueAt), true)
	}
	return outcome, err
}

func (r *Rush) claim(ctx context.Context, rng *rand.Rand, p *person) (buyer.Outcome, error) {
	if p.seats == nil {
		p.seats = r.chooseSeats(rng, int(p.Party))
	}
	if p.seats == nil {
		return buyer.NoRoom, nil
	}
	request := r.requestOf(rng, p)
	p.seats = nil

	// The latency counts from p.dueAt, so it includes any wait for one of the callers.
	hold, err := cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, request) })
	outcome := buyer.Refused
	tooEarly := errors.Is(err, engine.ErrNotOnSale) && time.Since(r.opens) < time.Second // the leader's clock may be a moment behind
	switch {
	case err == nil:
		outcome = buyer.Held
		p.holdID = hold.HoldID
	case errors.Is(err, engine.ErrLimitExceeded): // staff may change the event's rules during the rush
		outcome = buyer.NoRoom
	case errors.Is(err, engine.ErrSeatsUnavailable), errors.Is(err, engine.ErrOrphanSeats), tooEarly:
	default:
		return buyer.Done, err
	}
	r.countClaim(time.Since(p.dueAt), err == nil)
	return outcome, nil
}

func (r *Rush) requestOf(rng *rand.Rand, p *person) engine.HoldRequest {
	request := engine.HoldRequest{
		EventID: r.EventID, HolderID: p.name(), AdmissionToken: p.token, TTL: holdTTL, IdempotencyKey: fmt.Sprintf("claim-%x", rng.Uint64()),
	}
	if rng.Float64() < bestShare {
		request.Best = &engine.BestRequest{Quantity: int(p.Party)}
	} else {
		request.SeatIDs = p.seats
	}

	// Nobody gives up one of the last seats, so that the rush ends soon.
	seats := r.Seats()
	nearlySoldOut := float64(seats.free()) < lastSeats*float64(seats.Total)
	if nearlySoldOut {
		p.Intent = buyer.Pay
	}
	if p.Intent == buyer.Abandon {
		request.TTL = abandonTTL
	}
	return request
}

// pay uses an idempotency key, so that a retry gets the booking whose response was lost.
func (r *Rush) pay(ctx context.Context, p *person) error {
	r.paying.Add(1)
	defer r.paying.Add(-1)
	request := engine.BookRequest{HoldID: p.holdID, PaymentMethod: r.cfg.PaymentMethod, IdempotencyKey: "pay-" + p.holdID}
	for {
		booking, err := cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.Book(ctx, request) })
		if errors.Is(err, engine.ErrPaymentPending) && ctx.Err() == nil {
			continue // the checkout began before an outage, and goes on after it
		}
		if err != nil {
			return err
		}
		r.record.add(sale{bookingID: booking.BookingID, holdID: p.holdID, seatIDs: booking.SeatIDs})
		p.token = "" // the booking has ended the admission
		return nil
	}
}

func (r *Rush) release(ctx context.Context, p *person) error {
	_, err := cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (any, error) {
		return nil, e.Release(ctx, engine.ReleaseRequest{HoldID: p.holdID})
	})
	return err
}

func (r *Rush) leave(ctx context.Context, p *person) error {
	if !r.cfg.WaitingRoom {
		r.inside.Add(-1)
	}
	if p.token == "" {
		return nil
	}
	p.token = ""
	_, err := cluster.Retry(ctx, r.cfg.Cluster, func(ctx context.Context, e *engine.Engine) (any, error) {
		line, err := serving.Of(e).LineOf(ctx, r.EventID)
		if err != nil {
			return nil, err
		}
		return nil, e.LeaveQueue(ctx, line.Ticket(p.ticket))
	})
	return err
}
