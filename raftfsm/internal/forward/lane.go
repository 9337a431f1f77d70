package forward

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
)

// A caller may stop waiting at any moment, so a request is taken (Request.Take) before it is sent or completed. Taking fails if
// the caller has left.

const (
	// batchesInFlight is per lane. A low limit makes few large batches, which are faster than many small ones.
	batchesInFlight = 4
	maxCallers      = 65536
	// responseGrace is how much longer than its commands a batch may wait for its response.
	responseGrace = time.Second
)

// lane queues commands for up to batchesInFlight goroutines, the carriers. Each takes all pending commands as one batch, and ends
// when there are none.
type lane struct {
	laneKey
	forwarder *Forwarder
	callers   *atomic.Int64 // requests that wait for this node, in all lanes

	mu       sync.Mutex
	pending  []forwarded
	carriers int
}

type forwarded struct {
	*propose.Request
	until time.Time
	span  *trace.SpanContext // nil unless the leader continues a trace
}

func (l *lane) propose(ctx context.Context, r *propose.Request, span *trace.SpanContext) error {
	if err := ctx.Err(); err != nil {
		return &outcome.Error{Outcome: outcome.NotApplied, Err: err}
	}
	defer l.callers.Add(-1)
	if l.callers.Add(1) > maxCallers {
		return &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrOverload}
	}
	if err := l.enqueue(Deadline(ctx), span, r); err != nil {
		return &outcome.Error{Outcome: outcome.NotApplied, Err: err}
	}
	return r.Await(ctx)
}

func Deadline(ctx context.Context) time.Time {
	if until, ok := ctx.Deadline(); ok {
		return until
	}
	return time.Now().Add(maxForwardTime)
}

func (l *lane) enqueue(until time.Time, span *trace.SpanContext, rs ...*propose.Request) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.pending)+len(rs) > maxCallers { // includes requests whose callers have left
		return outcome.ErrOverload
	}
	if l.carriers < batchesInFlight {
		if !l.forwarder.calls.Go(l.carry) {
			return outcome.ErrClosed
		}
		l.carriers++
	}
	for _, r := range rs {
		l.pending = append(l.pending, forwarded{r, until, span})
	}
	return nil
}

// carry sends batches until nothing is pending. It takes requests only once there is a connection. Until then they are certainly
// unsent, so their callers can try another node.
func (l *lane) carry() {
	var b outBatch
	calls := l.forwarder.calls
	for l.more() {
		if err := calls.Reach(calls.Context(), l.node); err != nil {
			l.failPending(lostBatch(l.node, err))
		}
		l.take(&b)
		if len(b.requests) > 0 {
			l.send(&b)
		}
	}
}

func (l *lane) failPending(err error) {
	l.mu.Lock()
	all := l.pending
	l.pending = nil
	l.mu.Unlock()
	for _, f := range all {
		if f.Take() {
			f.Finish(err)
		}
	}
}

type outBatch struct {
	requests []*propose.Request
	budgets  []time.Duration
	commands []byte
	traces   []traced
	longest  time.Duration
}

// more reports whether anything is pending. If not, the calling carrier no longer counts, and must end.
func (l *lane) more() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.pending) == 0 {
		l.carriers--
		return false
	}
	return true
}

// take leaves b empty if another carrier was faster.
func (l *lane) take(b *outBatch) {
	l.mu.Lock()
	all := l.pending
	l.pending = nil
	l.mu.Unlock()
	if rest := b.fill(all); len(rest) > 0 {
		l.mu.Lock()
		l.pending = append(rest, l.pending...)
		l.mu.Unlock()
	}
}

func (b *outBatch) fill(pending []forwarded) (rest []forwarded) {
	b.requests = b.requests[:0]
	b.budgets = b.budgets[:0]
	b.commands = b.commands[:0]
	b.traces = b.traces[:0]
	b.longest = 0
	now := time.Now()
	for i, request := range pending {
		isFull := len(b.requests) == maxBatchCommands || len(b.commands) > command.MaxEntry-command.MaxCommand
		if isFull {
			return pending[i:]
		}

		budget := request.until.Sub(now)
		if budget <= 0 {
			// The caller may still be waiting.
			if request.Take() {
				request.Finish(&outcome.Error{Outcome: outcome.NotApplied, Err: context.DeadlineExceeded})
			}
			continue
		}
		if !request.Take() {
			continue // its caller has left
		}

		if request.span != nil {
			b.traces = append(b.traces, traced{len(b.requests), *request.span})
		}
		b.requests = append(b.requests, request.Request)
		b.budgets = append(b.budgets, budget)
		b.commands = request.AppendTo(b.commands)
		b.longest = max(b.longest, min(budget, maxForwardTime))
	}
	return nil
}

// encode returns a new slice, because the connection's writer keeps it.
func (l *lane) encode(b *outBatch) []byte {
	const usualVector = 8 // bytes for each group
	const timeoutBytes = 4
	groups := len(l.forwarder.floors)
	body := make([]byte, 0, batchHeader+timeoutBytes*len(b.budgets)+len(b.commands)+usualVector*groups)
	if len(b.traces) > 0 {
		body = appendTraces(body, b.traces)
	}

	body = appendBatch(body, l.group, b.budgets)
	body = append(body, b.commands...)
	return l.forwarder.vectorClock.AppendTo(body)
}

func (l *lane) send(b *outBatch) {
	kind := uint8(CallBatch)
	body := l.encode(b)
	if len(b.traces) > 0 {
		kind = CallTracedBatch
	}
	ctx, cancel := context.WithTimeout(l.forwarder.calls.Context(), b.longest+responseGrace)
	defer cancel()
	begun := time.Now()
	reply, err := l.forwarder.calls.Call(ctx, l.node, kind, body)
	l.forwarder.metrics.sent(len(b.requests), len(body), time.Since(begun))
	if err != nil {
		b.fail(0, lostBatch(l.node, err))
	} else if answered, err := l.deliver(b, reply); err != nil {
		b.fail(answered, &outcome.Error{Outcome: outcome.Unknown, Err: fmt.Errorf("%w: node %q: %w", outcome.ErrNoQuorum, l.node, err)})
	}
	clear(b.requests)
}

// deliver returns how many requests it has completed.
func (l *lane) deliver(b *outBatch, reply []byte) (answered int, err error) {
	var responses responseReader
	var term uint64

	if end := len(reply) - termSize; end >= 0 {
		term = binary.LittleEndian.Uint64(reply[end:])
		reply = reply[:end]
	}
	if err := responses.open(reply, len(b.requests)); err != nil {
		return 0, err
	}

	// The floor and the vector clock must cover these writes before any caller sees its result.
	l.forwarder.raiseFloor(l.group, responses.index)
	l.forwarder.vectorClock.Learn(l.group, command.Position{Index: responses.index, Term: term})

	for i, r := range b.requests {
		callErr, decodeErr := responses.next(&r.Result)
		if decodeErr != nil {
			return i, decodeErr
		}
		r.Finish(callErr)
	}
	return len(b.requests), responses.end()
}

func (b *outBatch) fail(from int, err error) {
	for _, r := range b.requests[from:] {
		r.Finish(err)
	}
}

// lostBatch returns the error for a batch that got no results.
func lostBatch(node string, err error) error {
	batchOutcome := outcome.Of(err)
	if errors.Is(err, peer.ErrBroken) {
		batchOutcome = outcome.Unknown
	}
	if errors.Is(err, outcome.ErrNotLeader) || errors.Is(err, outcome.ErrOverload) {
		return &outcome.Error{Outcome: batchOutcome, Err: err}
	}
	return &outcome.Error{Outcome: batchOutcome, Err: fmt.Errorf("%w: node %q: %v", outcome.ErrNoQuorum, node, err)}
}
