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
	joinsAtOnce = 8192 // people in one joinCall, at most
)

type engineCall struct {
	what   callKind
	who    []uint32 // indexes in onsale.fans: one person, or several for joinCall
	night  int      // index in onsale.events
	req    engine.HoldRequest
	joins  []engine.JoinRequest
	ticket uint32 // the number of the person's queue ticket

	// The pool fills in these fields with the response.
	hold      engine.Hold     // the granted hold, or the one to book or release
	position  engine.Place    // of offerCall and enterCall
	positions []engine.Joined // the results of joinCall, in the order of who
	took      time.Duration
	err       error
}

type callKind uint8

const (
	joinCall  callKind = iota
	offerCall          // read the offer: the hold that an admission has made for a request
	enterCall          // begin to use an admission
	claimCall
	bookCall
	releaseCall // release a hold, and leave the waiting room
	leaveCall
)

// onsaleCallers make the engine calls of the simulation, whose one goroutine must never block. A call that is sent to todo comes
// back on done with its response.
type onsaleCallers struct {
	todo chan *engineCall
	done chan *engineCall
	wg   sync.WaitGroup
}

func newOnsaleCallers(ctx context.Context, s *onsale) *onsaleCallers {
	r := &onsaleCallers{todo: make(chan *engineCall, maxCalls), done: make(chan *engineCall, 4*maxCalls)}
	for range maxCalls {
		r.wg.Go(func() {
			for call := range r.todo {
				start := time.Now()
				call.err = s.call(ctx, call)
				call.took = time.Since(start)
				select {
				case r.done <- call:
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

func (s *onsale) call(ctx context.Context, call *engineCall) (err error) {
	e := s.engine
	switch call.what {
	case joinCall:
		call.positions, err = e.JoinMany(ctx, s.events[0], call.joins)
	case offerCall:
		call.position, call.hold, err = readOffer(ctx, e, s.line, call.ticket)
	case enterCall:
		err = s.enter(ctx, call)
	case claimCall:
		call.hold, err = e.Hold(ctx, call.req)
	case bookCall:
		_, err = e.Book(ctx, engine.BookRequest{HoldID: call.hold.HoldID, FencingToken: call.hold.FencingToken, PaymentMethod: "sandbox", PaymentOptions: sandboxPayment})
	case releaseCall:
		err = e.Release(ctx, engine.ReleaseRequest{HoldID: call.hold.HoldID, FencingToken: call.hold.FencingToken})
		if err == nil && s.line != nil {
			err = s.leave(ctx, call.ticket)
		}
	case leaveCall:
		err = s.leave(ctx, call.ticket)
	}
	return err
}

func (s *onsale) enter(ctx context.Context, call *engineCall) error {
	position, err := s.line.Place(ctx, call.ticket)
	if err != nil {
		return err
	}
	if position.AdmissionToken == "" {
		return engine.ErrAdmissionExpired
	}
	call.position = position

	holder := FanName(call.who[0])
	if position.HoldID != "" {
		call.hold, err = s.engine.AcceptHold(ctx, engine.AcceptRequest{HoldID: position.HoldID, HolderID: holder})
		return err
	}
	_, err = s.engine.Rooms().VerifyAdmission(ctx, engine.VerifyRequest{EventID: position.EventID, HolderID: holder, Token: position.AdmissionToken, Start: true})
	return err
}

func (s *onsale) leave(ctx context.Context, ticket uint32) error {
	return s.engine.LeaveQueue(ctx, s.line.Ticket(ticket))
}
