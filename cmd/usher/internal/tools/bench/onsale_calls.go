package bench

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
)

// usher bench onsale simulates a crowd in one goroutine, which must never block. This file makes its calls of the engine on a pool
// of goroutines: the simulation sends an engineCall to todo, and later reads it from done, with the response filled in.
//
// A person may join the waiting room with a request, which names the seats that they want. Their admission then tries to hold such
// seats, and that hold is called an offer. s.line is the engine's handle on the waiting room, and nil in a sale without one.

var sandboxPayment = json.RawMessage(`{"method":"sandbox"}`)

const (
	maxCalls    = 512  // goroutines in the pool
	joinsAtOnce = 8192 // people in one joinCall, at most
)

// engineCall is one call of the engine for a person in the sale, with its response.
type engineCall struct {
	what   callKind
	who    []uint32             // indexes in onsale.fans: one person, or several for joinCall
	night  int                  // index in onsale.events
	req    engine.HoldRequest   // for claimCall
	joins  []engine.JoinRequest // for joinCall
	ticket uint32               // the number of the person's queue ticket

	// The pool fills in these fields with the response.
	hold      engine.Hold     // the granted hold, or the one to book or release
	position  engine.Place    // of offerCall and enterCall
	positions []engine.Joined // the results of joinCall, in the order of who
	took      time.Duration
	err       error
}

type callKind uint8

const (
	joinCall    callKind = iota // join the waiting room
	offerCall                   // read the hold that an admission has made for a person's request
	enterCall                   // begin to use an admission
	claimCall                   // hold seats
	bookCall                    // pay for a hold
	releaseCall                 // release a hold, and leave the waiting room
	leaveCall                   // leave the waiting room
)

// onsaleCallers make up to maxCalls calls of the engine at once.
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

// call makes one call, and stores its response in call.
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

// enter makes an enterCall: it reads a person's admission, and begins to use it.
func (s *onsale) enter(ctx context.Context, call *engineCall) error {
	position, err := s.line.Place(ctx, call.ticket)
	if err != nil {
		return err
	}
	if position.AdmissionToken == "" {
		return engine.ErrAdmissionExpired
	}
	call.position = position

	// A person with an offer begins by accepting it. Any other begins by presenting the admission's token.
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
