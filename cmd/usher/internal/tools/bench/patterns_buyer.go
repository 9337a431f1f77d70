package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
)

const (
	leaseFor = time.Second
	maxTurns = 8 // how often a thinking buyer lets others run, at most
)

// flashBuyer is one buyer of one sale. What a buyer wants depends only on the buyer's number.
type flashBuyer struct {
	buyer.Buyer
	*flashSale
	ctx    context.Context
	worker worker
	holder string
	hold   engine.Hold
	rng    *rand.Rand
	token  string             // the admission token, in the sale with a waiting room
	viewer serving.HeatViewer // tells the heat map what the buyer looks at; nil if all buyers come at once
	known  uint64             // the event's version according to the last refusal; 0 before any refusal
}

func (s *flashSale) buyer(ctx context.Context, w worker, no int) *flashBuyer {
	b := &flashBuyer{flashSale: s, ctx: ctx, worker: w, holder: fmt.Sprintf("buyer-%d", no), rng: rand.New(rand.NewPCG(uint64(no), 77))}
	b.Buyer = s.habits.New(b.rng)
	return b
}

func (b *flashBuyer) shop() (err error) {
	atomic.AddInt64(&b.visits.buyers, 1)

	if b.kind.mode == engine.ModeQueue {
		b.slots <- struct{}{}
		b.token = b.gate.enter(b.event.ID, b.holder)
		defer func() {
			b.gate.leave(b.event.ID, b.holder)
			<-b.slots
		}()
	}

	if b.kind.over > 0 {
		b.viewer, err = serving.Of(b.Engine).HeatViewer(b.ctx, b.event.ID)
		if err != nil {
			return err
		}
		defer b.viewer.Close()
	}

	return b.Visit(b.ctx, &b.habits, b.rng, func(step buyer.Step) (buyer.Outcome, error) {
		if step == buyer.Pay {
			return b.pay()
		}
		return b.claim()
	})
}

// pick returns nil seats if no row has room for the party. version is that of the map that they were chosen from.
func (b *flashBuyer) pick() (seats []int, version uint64, err error) {
	from := b.board
	if b.known == 0 {
		from = b.first
	}
	view, err := from.look(b.ctx, b.known)
	if err != nil {
		return nil, 0, err
	}
	if b.kind.heat {
		seats, err = b.chooseByHeat(view)
	} else {
		seats = b.Choose(b.rng, view.seats.Packed, view.room, int(b.Party), anyRow)
		if seats != nil && b.viewer != nil {
			err = b.lookAt(seats)
		}
	}
	return seats, view.seats.Version, err
}

func (b *flashBuyer) lookAt(seats []int) error {
	return b.viewer.Look(heat.Sight{SeatIDs: buyer.SeatIDs(b.Index, seats)})
}

// think lets time pass, so that other buyers can take the chosen seats.
func (b *flashBuyer) think() {
	if b.kind.over > 0 {
		time.Sleep(b.cmd.Think/2 + time.Duration(b.rng.Int64N(int64(b.cmd.Think))))
		return
	}
	for range 1 + b.rng.IntN(maxTurns) {
		runtime.Gosched()
	}
}

func (b *flashBuyer) claim() (buyer.Outcome, error) {
	seats, version, err := b.pick()
	if err != nil || seats == nil {
		atomic.AddInt64(&b.visits.foundNothing, 1)
		return buyer.Done, err
	}
	b.think()
	request := engine.HoldRequest{EventID: b.event.ID, SeatIDs: buyer.SeatIDs(b.Index, seats), HolderID: b.holder, TTL: buyer.HoldTTL, Mode: b.kind.mode, AdmissionToken: b.token}
	switch b.kind.mode {
	case engine.ModeLease:
		request.TTL = leaseFor
	case engine.ModeOptimistic:
		request.IfVersion = &version
	case engine.ModeSkipLocked:
		request.Accept = engine.AcceptSubstitute
	}

	// A refusal tells the buyer how new the next map must be.
	start := time.Now()
	b.hold, err = b.Engine.Hold(context.Background(), request) // a deadline would slow the caller down
	took := time.Since(start)
	var taken *engine.SeatsUnavailableError
	var changed *engine.VersionConflictError
	switch {
	case err == nil:
		b.worker.Count(took, 1, 0)
		return buyer.Held, nil
	case errors.As(err, &taken):
		b.known = taken.Version
	case errors.As(err, &changed):
		b.known = changed.Version
	default:
		return buyer.Done, err
	}
	b.worker.Count(took, 0, 1)
	return buyer.Refused, nil
}

// pay treats an ended lease as a refusal, so the buyer may try again.
func (b *flashBuyer) pay() (buyer.Outcome, error) {
	err := b.book()
	if b.kind.mode == engine.ModeLease && isHoldEnded(err) {
		atomic.AddInt64(&b.visits.leasesLost, 1)
		return buyer.Refused, nil
	}
	if err != nil {
		return buyer.Done, err
	}

	h := &b.hold
	b.Grant(b.event, h.SeatIDs)
	atomic.AddInt64(&b.visits.seated, 1)
	atomic.AddInt64(&b.visits.seats, int64(len(h.SeatIDs)))
	if len(h.Substituted) > 0 {
		atomic.AddInt64(&b.visits.substituted, 1)
	}
	if b.Refusals == 0 {
		atomic.AddInt64(&b.visits.firstTry, 1)
	}
	return buyer.Done, nil
}

func (b *flashBuyer) book() error {
	h := &b.hold
	if b.kind.mode == engine.ModeLease {
		b.think()
		renewal := engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: leaseFor}
		if _, err := b.Engine.Extend(context.Background(), renewal); err != nil {
			return err
		}
		b.think()
	}
	_, err := b.Engine.Book(context.Background(), engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox"})
	return err
}

func anyRow(buyer.Row) bool { return true }
