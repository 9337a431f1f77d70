package bench

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
)

var sandboxPayment = json.RawMessage(`{"method":"sandbox"}`)

const (
	maxCalls    = 512
	joinsAtOnce = 8192
)

// engineCall is one call of the engine for a person in the sale, with its response.
type engineCall struct {
	what   callKind
	who    []uint32 // one person, or several for joinCall
	night  int
	req    engine.HoldRequest // for claimCall
	joins  []engine.JoinRequest
	ticket uint32

	hold      engine.Hold  // the granted hold, or the one to book or release
	position  engine.Place // of offerCall and enterCall
	positions []engine.Joined
	took      time.Duration
	err       error
}

type callKind uint8

const (
	joinCall callKind = iota
	offerCall
	enterCall
	claimCall
	bookCall
	releaseCall
	leaveCall
)

// onsaleCallers make up to maxCalls calls of the engine at once.
type onsaleCallers struct {
	sale *onsale
	todo chan *engineCall
	done chan *engineCall
	wg   sync.WaitGroup
}

func newOnsaleCallers(ctx context.Context, s *onsale) *onsaleCallers {
	r := &onsaleCallers{sale: s, todo: make(chan *engineCall, maxCalls), done: make(chan *engineCall, 4*maxCalls)}
	for range maxCalls {
		r.wg.Go(func() {
			for x := range r.todo {
				start := time.Now()
				x.err = s.call(ctx, x)
				x.took = time.Since(start)
				select {
				case r.done <- x:
				case <-ctx.Done():
				}
			}
		})
	}
	return r
}

// close waits for the calls in progress.
func (r *onsaleCallers) close() {
	close(r.todo)
	r.wg.Wait()
}

// call makes one call, and stores its response in x.
func (s *onsale) call(ctx context.Context, x *engineCall) (err error) {
	e := s.engine
	switch x.what {
	case joinCall:
		x.positions, err = e.JoinMany(ctx, s.events[0], x.joins)
	case offerCall:
		x.position, x.hold, err = readOffer(ctx, e, s.line, x.ticket)
	case enterCall:
		var p engine.Place
		p, err = s.line.Place(ctx, x.ticket)
		if err != nil {
			return err
		}
		if p.AdmissionToken == "" {
			return engine.ErrAdmissionExpired
		}
		x.position = p
		if p.HoldID != "" {
			x.hold, err = e.AcceptHold(ctx, engine.AcceptRequest{HoldID: p.HoldID, HolderID: FanName(x.who[0])})
			return err
		}
		_, err = e.VerifyAdmission(ctx, engine.VerifyRequest{EventID: p.EventID, HolderID: FanName(x.who[0]), Token: p.AdmissionToken, Start: true})
	case claimCall:
		x.hold, err = e.Hold(ctx, x.req)
	case bookCall:
		_, err = e.Book(ctx, engine.BookRequest{HoldID: x.hold.HoldID, FencingToken: x.hold.FencingToken, PaymentMethod: "sandbox", PaymentOptions: sandboxPayment})
	case releaseCall:
		if err = e.Release(ctx, engine.ReleaseRequest{HoldID: x.hold.HoldID, FencingToken: x.hold.FencingToken}); err == nil && s.line != nil {
			err = s.leave(ctx, x.ticket)
		}
	case leaveCall:
		err = s.leave(ctx, x.ticket)
	}
	return err
}

func (s *onsale) leave(ctx context.Context, ticket uint32) error {
	return s.engine.LeaveQueue(ctx, s.line.Ticket(ticket))
}
