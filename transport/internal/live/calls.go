package live

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// A call is an API request that a client sends in a websocket frame; see package calls. Calls run concurrently, and their responses
// may come in any order. This file admits and starts them, on the connection's reader, the goroutine that handles the
// client's frames. responses.go sends the results.
//
// Claims, the requests for seats, are held back until the reader has nothing more to read, and go to the engine in one batch. Every
// other call gets a goroutine of its own.

// takeCall starts the call in a frame of size bytes, or refuses it. It may wait until the connection has room for the call.
func (c *conn) takeCall(body *request.Fields, size int) {
	state := c.callsOf()
	// c.opened is the holder header of the request that opened the websocket. It names the buyer for whom the calls act.
	call := calls.ReadCall(body, c.opened)
	call.Base = c.base // like its holder, the call inherits its base path from the request that opened the websocket
	call.Mount = c.reach.Mount

	// Any other kind of call ends the current batch of claims.
	isClaim := c.server.calls.IsClaim(call)
	if !isClaim {
		c.decideClaims()
	}
	if err := c.begin(&call.ID, size); err != nil {
		c.refuseCall(call, err)
		return
	}

	// The client's token is checked once for a whole batch of claims.
	if len(state.claims) == 0 {
		state.caller = c.refreshCaller()
	}
	if !isClaim {
		c.startCall(state.caller, call, size)
		return
	}
	state.claims = append(state.claims, call)
	if len(state.claims) == claimsTogether {
		c.decideClaims()
	}
}

// connCalls holds the calls of one connection. When too many are in flight, the reader waits for room. If no call ends within
// Timing.Calls, the reader refuses further calls until one does, so that pings and subscriptions never wait for long. Room here means
// capacity under the limits callsAtOnce and callBytes.
type connCalls struct {
	// Only the reader uses these two fields.
	claims []*calls.Call   // claims that have been read, and not given to the engine yet
	caller context.Context // carries the caller who made those claims

	// room wakes the reader when a call ends or responses are sent. Its capacity is 1.
	room chan struct{}
	// unbudgeted is the memory of the small calls in flight that the server's budget does not count. Only the reader adds to it.
	unbudgeted atomic.Int64

	// conn.mu guards the remaining fields. The first group describes the calls in flight.
	inFlight      map[uint64]int // the size of each call in flight, by id
	inFlightBytes int            // the sum of those sizes
	stuck         bool           // a wait for room has timed out, and no call has ended since
	waits         bool           // the reader waits for room

	// These fields describe the responses that the client has not been sent.
	responses   []queuedResponse // the responses that the writer has not taken yet
	drained     chan struct{}    // closed when unsentBytes falls below callBytes; nil if no call waits for that
	unsent      int              // how many responses are queued or being written
	unsentBytes int              // the size of those responses

	// These fields close the connection gracefully.
	closing *closeFrame // if set, the connection ends when all calls in flight have a response
	closed  bool        // closing is set and all calls have a response, so no more responses are queued
}

// The limits of one websocket's calls.
const (
	callsAtOnce    = 1024    // bounds the calls in flight, and also the responses that are not sent yet
	callBytes      = 4 << 20 // bounds the bytes of those calls, and also the bytes of those responses
	claimsTogether = 256     // claims that the engine gets at once
	// freeBytes is the memory that a websocket's calls may take outside of the server's budget, like a small HTTP request. It is
	// enough for one call of limits.SmallBody bytes, or four ordinary ones.
	freeBytes = 4 * (calls.CallCost + limits.SmallFrame)
)

// callsOf returns the connection's calls, and creates them on first use. Only the reader calls it.
func (c *conn) callsOf() *connCalls {
	if c.calls == nil {
		state := &connCalls{room: make(chan struct{}, 1), inFlight: map[uint64]int{}}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.calls = state
	}
	return c.calls
}

// startCall starts the goroutine of a call whose frame has size bytes.
func (c *conn) startCall(ctx context.Context, call *calls.Call, size int) {
	state := c.calls
	cost := calls.CallCost + size

	// A few small calls need nothing from the server's memory budget.
	if size <= limits.SmallBody && int(state.unbudgeted.Load())+cost <= freeBytes {
		state.unbudgeted.Add(int64(cost))
		c.server.running.Go(func() {
			frame := c.server.calls.Do(ctx, call, c.backlog)
			state.unbudgeted.Add(-int64(cost)) // before the client can send its next call
			c.completeCall(ctx, call.ID.N, frame)
		})
		return
	}

	// Other calls are charged to their caller's share of the budget, or refused.
	memory, err := c.server.limits.Budget.Requests.Take(partyOf(ctx), cost)
	if err != nil {
		c.completeCall(ctx, call.ID.N, c.server.calls.Refuse(call, err))
		return
	}
	c.server.running.Go(func() {
		defer memory.Release()
		c.completeCall(ctx, call.ID.N, c.server.calls.Do(ctx, call, c.backlog))
	})
}

// partyOf returns the account of the memory budget to which the caller in ctx is charged.
func partyOf(ctx context.Context) limits.Party { return limits.PartyOf(engine.CallerFrom(ctx)) }

// decideClaims gives the engine the claims that have been held back, if there are any. Only the reader calls it.
func (c *conn) decideClaims() {
	if c.calls == nil || len(c.calls.claims) == 0 {
		return
	}
	ctx := c.calls.caller
	claims := c.calls.claims
	c.calls.claims = nil
	c.server.calls.Decide(ctx, claims, func(i int, reply calls.Frame) { c.completeCall(ctx, claims[i].ID.N, reply) })
}

// refuseCall queues an error as the response to a call that was never in flight.
func (c *conn) refuseCall(call *calls.Call, err error) {
	reply := c.charge(c.ctx, c.server.calls.Refuse(call, err))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.queueResponse(reply)
}

// begin registers a call as in flight, and waits for room if necessary. After an error the call must be refused.
func (c *conn) begin(id *calls.ID, size int) error {
	timedOut := false
	for {
		begun, err := c.tryBegin(id, size, timedOut)
		if begun || err != nil {
			return err
		}
		c.decideClaims() // the claims that are held back may be what takes the room
		timedOut = !c.calls.awaitRoom(c.server.Timing.Calls)
		c.extendRead() // the client's pongs were not read meanwhile
	}
}

// tryBegin registers a call as in flight if there is room. It returns false and no error if the reader must wait. timedOut says
// that the reader has already waited in vain.
func (c *conn) tryBegin(id *calls.ID, size int, timedOut bool) (begun bool, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	state := c.calls
	_, idInUse := state.inFlight[id.N]
	clientIsBehind := state.unsent >= callsAtOnce || state.unsentBytes >= callBytes
	bytesFit := state.inFlightBytes == 0 || state.inFlightBytes+size <= callBytes
	switch {
	case c.ending != nil:
		return false, engine.ErrClosed // the client never gets this error
	case clientIsBehind:
		// The client does not read. It gets no further responses, not even rejections, until it does or the writer gives up.
		// So the reader waits, below.
	case !id.Given:
		return false, problem.BadField("id", "is missing")
	case idInUse:
		// The rejection must lack the id, or the client would take it for the response to the other call.
		*id = calls.ID{}
		return false, problem.BadField("id", "is already used by a call in flight")
	case state.closing != nil:
		return false, engine.ErrClosed
	case len(state.inFlight) < callsAtOnce && bytesFit:
		state.inFlight[id.N] = size
		state.inFlightBytes += size
		return true, nil
	case timedOut || state.stuck:
		state.stuck = true
		return false, &problem.Problem{Kind: problem.Overloaded, Detail: fmt.Sprintf("%d calls are already in flight on this websocket", len(state.inFlight))}
	}

	// The client is behind, or there is no room yet.
	state.waits = true
	return false, nil
}

// awaitRoom waits until a call has ended or responses were sent. It returns false if neither happens within the given time.
func (q *connCalls) awaitRoom(within time.Duration) bool {
	timer := time.NewTimer(within)
	defer timer.Stop()
	select {
	case <-q.room:
		return true
	case <-timer.C:
		return false
	}
}

// signalRoom wakes the reader if it waits for room. The caller holds conn.mu.
func (q *connCalls) signalRoom() {
	if q.waits {
		q.waits = false
		select {
		case q.room <- struct{}{}:
		default: // already woken
		}
	}
}
