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

// API calls over a websocket (see package calls) run concurrently, and their responses may come in any order. Claims are held
// back until the reader has nothing more to read, and go to the engine in one batch.

// takeCall starts or refuses the call in a frame of size bytes. It may wait for room.
func (c *conn) takeCall(body *request.Fields, size int) {
	state := c.callsOf()
	call := calls.ReadCall(body, c.opened)
	call.Base = c.base
	call.Mount = c.reach.Mount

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
// Timing.Calls, it refuses further calls until one does, so that pings and subscriptions never wait for long.
type connCalls struct {
	// Only the reader uses these two fields.
	claims []*calls.Call // held back from the engine
	caller context.Context

	// room wakes the reader when a call ends or responses are sent.
	room chan struct{}
	// unbudgeted is the memory of the small calls in flight that the server's budget does not count. Only the reader adds to it.
	unbudgeted atomic.Int64

	// conn.mu guards the remaining fields.
	inFlight      map[uint64]int // the size of each call in flight, by id
	inFlightBytes int
	stuck         bool // a wait for room has timed out, and no call has ended since
	waits         bool

	responses   []queuedResponse // not yet taken by the writer
	drained     chan struct{}    // closed when unsentBytes falls below callBytes; nil if no call waits for that
	unsent      int              // how many responses are queued or being written
	unsentBytes int

	closing *closeFrame // if set, the connection ends when all calls in flight have a response
	closed  bool        // closing is set and all calls have a response, so no more responses are queued
}

const (
	callsAtOnce    = 1024    // in flight, and also unsent responses
	callBytes      = 4 << 20 // of calls in flight, and also of unsent responses
	claimsTogether = 256
	// freeBytes is the memory that a websocket's calls may take outside of the server's budget, like a small HTTP request. It is
	// enough for one call of limits.SmallBody bytes, or four ordinary ones.
	freeBytes = 4 * (calls.CallCost + limits.SmallFrame)
)

// callsOf must be called only by the reader.
func (c *conn) callsOf() *connCalls {
	if c.calls == nil {
		state := &connCalls{room: make(chan struct{}, 1), inFlight: map[uint64]int{}}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.calls = state
	}
	return c.calls
}

func (c *conn) startCall(ctx context.Context, call *calls.Call, size int) {
	state := c.calls
	cost := calls.CallCost + size

	if size <= limits.SmallBody && int(state.unbudgeted.Load())+cost <= freeBytes {
		state.unbudgeted.Add(int64(cost))
		c.server.running.Go(func() {
			frame := c.server.calls.Do(ctx, call, c.backlog)
			state.unbudgeted.Add(-int64(cost)) // before the client can send its next call
			c.completeCall(ctx, call.ID.N, frame)
		})
		return
	}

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

func partyOf(ctx context.Context) limits.Party { return limits.PartyOf(engine.CallerFrom(ctx)) }

// decideClaims submits the claims that were held back. Only the reader calls it.
func (c *conn) decideClaims() {
	if c.calls == nil || len(c.calls.claims) == 0 {
		return
	}
	ctx := c.calls.caller
	claims := c.calls.claims
	c.calls.claims = nil
	c.server.calls.Decide(ctx, claims, func(i int, reply calls.Frame) { c.completeCall(ctx, claims[i].ID.N, reply) })
}

func (c *conn) refuseCall(call *calls.Call, err error) {
	reply := c.charge(c.ctx, c.server.calls.Refuse(call, err))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.queueResponse(reply)
}

// begin registers a call as in flight. After an error the call must be refused.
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

// tryBegin returns false and no error if the reader must wait.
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

	state.waits = true
	return false, nil
}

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

// signalRoom requires conn.mu.
func (q *connCalls) signalRoom() {
	if q.waits {
		q.waits = false
		select {
		case q.room <- struct{}{}:
		default:
		}
	}
}
