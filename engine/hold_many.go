package engine

import (
	"context"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/claims"
	"github.com/usherhq/usher/shard"
)

// HoldResult is the outcome of one request of HoldMany: the hold, or the error that Hold would return.
type HoldResult struct {
	Hold *Hold // nil if Err is not
	Err  error
}

// HoldMany runs many independent requests at once, and returns one result for each, in their order. For a
// program that has many claims at hand this is several times faster than a goroutine and a Hold for each.
//
// Each request is what it is for Hold: it gets everything that it asks for, or nothing, and it has its own
// error and its own IdempotencyKey. The requests may be for different events. They are decided in no
// particular order: if two of them want the same seat, either may get it.
//
// Requests are batched whatever their event's settings, and fastest if those of one event follow each other. A few kinds take as
// long as by Hold: those with Items, Channels or a TTL of more than an hour, and those that Config.Admission must admit. A call may
// have any number of requests, but those beyond Config.MaxInFlight are refused with ErrOverloaded; a few hundred are enough for the
// full speed.
//
// If ctx ends, HoldMany returns at once. OutcomeOf then tells of each error whether the claim took effect.
func (e *Engine) HoldMany(ctx context.Context, rs []HoldRequest) []HoldResult {
	results := make([]HoldResult, len(rs))
	call := &holdCall{e: e, ctx: ctx, rs: rs, deliver: func(i int, r HoldResult) { results[i] = r }}
	if last := call.start(); last != nil {
		last.Wait(ctx)
	}
	call.running.Wait()
	return results
}

// HoldAsync is HoldMany without waiting, for programs that must not block, such as a server that reads one
// request after the other from a connection. Any number of calls may be under way, and a call with few
// requests costs little: pass on what has arrived.
//
// answer is called once for each request, with its index in rs, when that request has been decided. Some
// answers may come before HoldAsync returns, and several at the same time on different goroutines. answer
// should not block, because it delays other answers of the same call. rs and its slices must not change until
// the last answer.
func (e *Engine) HoldAsync(ctx context.Context, rs []HoldRequest, answer func(i int, r HoldResult)) {
	if answer == nil {
		answer = func(int, HoldResult) {}
	}
	call := &holdCall{e: e, ctx: ctx, rs: rs, deliver: func(i int, r HoldResult) {
		// The error is in the log, and nobody waits for it.
		_ = e.guard.Run("HoldAsync", "answer", func() error { answer(i, r); return nil })
	}}
	if last := call.start(); last != nil {
		go last.Wait(ctx)
	}
}

// holdCall is a call of HoldMany or HoldAsync.
type holdCall struct {
	e       *Engine
	ctx     context.Context
	rs      []HoldRequest
	deliver func(i int, r HoldResult)
	open    []*claims.Batch // that are being filled, one for each group
	last    *claims.Batch   // the newest that was proposed
	running sync.WaitGroup  // all goroutines of the call

	mu      sync.Mutex
	queue   []func() // see later
	workers int
}

// start proposes the requests, and does not wait for anything. The caller must call Wait of the batch that it returns, unless that is nil.
func (call *holdCall) start() *claims.Batch {
	if err := call.e.check(call.ctx); err != nil {
		for i := range call.rs {
			call.deliver(i, HoldResult{Err: err})
		}
		return nil
	}
	block := claimBlocks.Get().(*claimBlock)
	for from, to := 0, 0; from < len(call.rs); from = to {
		id := call.rs[from].EventID
		for to = from + 1; to < min(from+claims.BlockSize, len(call.rs)) && call.rs[to].EventID == id; to++ {
		}
		if ref := call.e.catalogue.cached(id); ref != nil {
			call.add(ref.group, call.prepare(block, ref, from, to))
			continue
		}
		for i := from; i < to; i++ {
			call.alone(i)
		}
	}
	clear(block.claims[:])
	claimBlocks.Put(block)
	for _, b := range call.open {
		call.propose(b)
	}
	return call.last
}

// claimBlock is memory for preparing claims of one event. Their seats are found together, so that the processor waits for the
// memory of many at once.
type claimBlock struct {
	ids    []string
	seats  []uint32
	claims [claims.BlockSize]claims.Claim
}

var claimBlocks = sync.Pool{New: func() any { return new(claimBlock) }}

// prepare returns the claims of those requests from…to-1 that can be batched, and sees to the others.
func (call *holdCall) prepare(block *claimBlock, ref *eventRef, from, to int) []claims.Claim {
	block.ids = block.ids[:0]
	for i := from; i < to; i++ {
		block.ids = append(block.ids, call.rs[i].seatsToFind()...)
	}
	block.seats = slices.Grow(block.seats[:0], len(block.ids))[:len(block.ids)]
	ref.chart.FindAll(block.ids, block.seats)
	clear(block.ids)
	ready, seats := block.claims[:0], block.seats
	for i := from; i < to; i++ {
		c := call.e.newClaim()
		c.req, c.call, c.index = &call.rs[i], call, i
		n := len(c.req.seatsToFind())
		c.parts, c.mem.seats, seats = append(c.parts, claimPart{ref: ref}), append(c.mem.seats[:0], seats[:n]...), seats[n:]
		err := errMustWait
		if len(c.req.Items) == 0 {
			err = c.prepare(call.ctx)
		}
		switch {
		case err == nil:
			ready = append(ready, c)
			continue
		case err == errMustWait || !c.key.IsZero() || changeMayAllow(err): // see claim.hold for the last two
			call.alone(i)
		default:
			call.deliver(i, HoldResult{Err: err})
		}
		c.free()
	}
	return ready
}

// add adds claims to the open batch of their group, and proposes that batch once it is full.
func (call *holdCall) add(group int, block []claims.Claim) {
	at := slices.IndexFunc(call.open, func(b *claims.Batch) bool { return b.Group() == group })
	if at < 0 {
		at, call.open = len(call.open), append(call.open, claims.NewBatch(call.ctx, call.e.replicas, group))
	}
	b := call.open[at]
	if b.Add(call.ctx, block); b.Full() {
		call.open = slices.Delete(call.open, at, at+1)
		call.propose(b)
	}
}

// propose proposes a batch. Each batch but the last gets a goroutine that waits for it.
func (call *holdCall) propose(b *claims.Batch) {
	if !b.Propose(call.ctx) {
		return
	}
	if before := call.last; before != nil {
		call.running.Go(func() { before.Wait(call.ctx) })
	}
	call.last = b
}

// Done delivers the response to a batched claim.
func (c *claim) Done(ctx context.Context, res *shard.Result, err error) {
	switch {
	case err != nil:
		c.shared = true
		c.deliver(nil, err)
	case res.Err == ErrSettingsChanged:
		c.call.alone(c.index)
		c.free()
	case res.Replayed || res.Err != nil && c.admission.mayBeginSession(): // respond may wait
		kept := *res
		kept.Conflicts = slices.Clone(res.Conflicts)
		c.call.later(func() { c.finish(ctx, &kept) })
	default:
		c.finish(ctx, res)
	}
}

func (c *claim) finish(ctx context.Context, res *shard.Result) {
	var h *Hold
	if res.Err == nil {
		h = new(Hold)
	}
	c.deliver(h, c.respond(ctx, res, h))
}

func (c *claim) deliver(h *Hold, err error) {
	if c.count(err) != nil {
		h = nil
	}
	call, i := c.call, c.index
	c.free()
	call.deliver(i, HoldResult{h, err})
}

// alone lets request i take the way of Hold.
func (call *holdCall) alone(i int) {
	call.later(func() {
		if h, err := call.e.Hold(call.ctx, call.rs[i]); err != nil {
			call.deliver(i, HoldResult{Err: err})
		} else {
			call.deliver(i, HoldResult{Hold: &h})
		}
	})
}

// maxWorkers limits the goroutines of one call for work that waits.
const maxWorkers = 256

// later runs work that may wait on another goroutine.
func (call *holdCall) later(work func()) {
	call.mu.Lock()
	defer call.mu.Unlock()
	if call.workers == maxWorkers {
		call.queue = append(call.queue, work)
		return
	}
	call.workers++
	call.running.Go(func() {
		for ; work != nil; work = call.nextWork() {
			work()
		}
	})
}

// nextWork returns nil if the worker must end.
func (call *holdCall) nextWork() (work func()) {
	call.mu.Lock()
	defer call.mu.Unlock()
	if len(call.queue) == 0 {
		call.workers--
		return nil
	}
	work, call.queue = call.queue[0], call.queue[1:]
	return work
}
