package engine

import (
	"context"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/boxoffice"
)

// HoldResult is the outcome of one request of HoldMany: the hold, or the error that Hold would return.
type HoldResult struct {
	Hold *Hold // nil if Err is not
	Err  error
}

// HoldMany runs many independent requests at once, and returns one result for each, in their order. For an
// application that has many claims at hand this is several times faster than a goroutine and a Hold for each.
//
// Each request behaves as in Hold: it gets everything that it asks for, or nothing, and it has its own error and its
// own IdempotencyKey. The requests may be for different events. They are decided in no particular order: if two of them
// want the same seat, either may get it.
//
// Requests are batched regardless of their event's settings, and fastest if those of one event are adjacent. A few
// kinds are no faster than with Hold: those with Items, Package, Channels, AtCounter or a TTL of more than an hour, and
// those that Config.Admission must admit. A call may have any number of requests, but those beyond Config.MaxInFlight are rejected
// with ErrOverloaded; a few hundred are enough for the full speed.
//
// Up to 32 holds of a call are allocated together, so one that is kept for long keeps the memory of the others.
//
// If ctx ends, HoldMany returns at once. For each error, OutcomeOf then reports whether the claim took effect.
func (eng *Engine) HoldMany(ctx context.Context, rs []HoldRequest) []HoldResult {
	results := make([]HoldResult, len(rs))
	call := &holdCall{e: instanceOf(eng), ctx: ctx, rs: rs, deliver: func(i int, r HoldResult) { results[i] = r }}
	if last := call.start(); last != nil {
		last.Wait(ctx)
	}
	call.running.Wait()
	return results
}

// HoldAsync is HoldMany without waiting, for callers that must not block, such as a server that reads one
// request after the other from a connection. Any number of calls may be in flight, and a call with few
// requests costs little: pass on what has arrived.
//
// answer is called once for each request, with its index in rs, when that request has been decided. It may
// be called before HoldAsync returns, and on several goroutines at the same time. It should not block, because
// that delays the call's other results. rs and its slices must not change until the last
// result.
func (eng *Engine) HoldAsync(ctx context.Context, rs []HoldRequest, answer func(i int, r HoldResult)) {
	instanceOf(eng).asyncCall(ctx, rs, answer).startAsync()
}

// HoldAsyncFor is HoldAsync for the requests of different callers, which still share batches and log entries. rs[i] is made by
// CallerFrom(callers[i]), with that caller's API key, limits and idempotency keys. Nothing else of callers[i] is used: ctx ends the
// call, and has all other values. Unless there is a context for each request, all requests get an *InvalidError.
func (eng *Engine) HoldAsyncFor(ctx context.Context, callers []context.Context, rs []HoldRequest, answer func(i int, r HoldResult)) {
	call := instanceOf(eng).asyncCall(ctx, rs, answer)
	if len(callers) != len(rs) || slices.Contains(callers, nil) {
		call.reject(input.Invalid("callers", "must have a context for each of the %d requests", len(rs)))
		return
	}
	call.callers = make([]claimCaller, len(rs))
	for i, c := range callers {
		call.callers[i].value = c.Value(replicas.CallerKey{})
	}
	call.startAsync()
}

func (e *instance) asyncCall(ctx context.Context, rs []HoldRequest, answer func(i int, r HoldResult)) *holdCall {
	if answer == nil {
		answer = func(int, HoldResult) {}
	}
	return &holdCall{e: e, ctx: ctx, rs: rs, deliver: func(i int, r HoldResult) {
		// The guard logs a panic of answer, and there is no caller to return it to.
		_ = e.guard.Run("HoldAsync", "answer", func() error { answer(i, r); return nil })
	}}
}

// holdCall is a call of HoldMany, HoldAsync or HoldAsyncFor.
type holdCall struct {
	e         *instance
	ctx       context.Context
	rs        []HoldRequest
	callers   []claimCaller  // one for each request, or one for all
	oneCaller [1]claimCaller // backs callers if all requests have one caller
	deliver   func(i int, r HoldResult)
	open      []*claims.Batch // that are being filled, one for each group
	last      *claims.Batch   // the newest that was proposed
	workers
}

// claimCaller is a call's context with the caller of a request.
type claimCaller struct {
	context.Context
	value any // for replicas.CallerKey
	key   apikey.ID
	buyer bool // see limitsCaller
}

func (c *claimCaller) Value(key any) any {
	if _, ok := key.(replicas.CallerKey); ok {
		return c.value
	}
	return c.Context.Value(key)
}

// caller returns the caller of request i.
func (call *holdCall) caller(i int) *claimCaller { return &call.callers[min(i, len(call.callers)-1)] }

// resolveCallers completes callers. If there are none, all requests have the caller of the call's context.
func (call *holdCall) resolveCallers() {
	if call.callers == nil {
		call.oneCaller[0].value = call.ctx.Value(replicas.CallerKey{})
		call.callers = call.oneCaller[:]
	}
	for i := range call.callers {
		c := &call.callers[i]
		c.Context = call.ctx
		c.key, c.buyer = call.e.replicas.APIKey(c), limitsCaller(c, call.e.replicas)
	}
}

func (call *holdCall) reject(err error) {
	for i := range call.rs {
		call.deliver(i, HoldResult{Err: err})
	}
}

func (call *holdCall) startAsync() {
	if last := call.start(); last != nil {
		go last.Wait(call.ctx)
	}
}

// start proposes the requests, and does not wait for anything. The caller must call Wait of the batch that it returns, unless that is nil.
func (call *holdCall) start() *claims.Batch {
	if err := call.e.check(call.ctx); err != nil {
		call.reject(err)
		return nil
	}
	call.resolveCallers()
	for first := 0; first < len(call.rs); first += maxSlab {
		slab := newClaimSlab(call, min(maxSlab, len(call.rs)-first))
		for from, to := 0, 0; from < len(slab.claims); from = to {
			rs := call.rs[first:]
			for to = from + 1; to < min(from+claims.BlockSize, len(slab.claims)) && rs[to].EventID == rs[from].EventID; to++ {
			}
			call.prepare(slab, slab.claims[from:to], first+from)
		}
		slab.release()
	}
	for _, b := range call.open {
		call.propose(b)
	}
	return call.last
}

// claimSlab has the claims of consecutive requests in consecutive memory, which the CPU prefetches.
type claimSlab struct {
	call   *holdCall
	claims []claim
	users  atomic.Int32 // claims that are not done, and holdCall.start

	// Memory for holdCall.prepare.
	ids   []string
	seats []uint32
	ready []claims.Claim
}

// maxSlab is the most claims of a slab.
const maxSlab = 256

// claimSlabs has pools for slabs of up to 1, 2, 4, … maxSlab claims.
var claimSlabs [9]sync.Pool

func newClaimSlab(call *holdCall, n int) *claimSlab {
	class := bits.Len(uint(n - 1))
	s, _ := claimSlabs[class].Get().(*claimSlab)
	if s == nil {
		s = &claimSlab{claims: make([]claim, 1<<class)}
	}
	s.call = call
	s.claims = s.claims[:n]
	s.users.Store(1)
	return s
}

// release ends one use of the slab.
func (s *claimSlab) release() {
	if s.users.Add(-1) == 0 {
		claimSlabs[bits.Len(uint(len(s.claims)-1))].Put(s)
	}
}

// prepare makes claims of the requests from first on, which are all for one event, and adds those to a batch that can be batched.
// Their seats are found together, so that the cache misses overlap.
func (call *holdCall) prepare(s *claimSlab, block []claim, first int) {
	rs := call.rs[first:][:len(block)]
	ref := call.e.catalog.Cached(rs[0].EventID)
	if ref == nil || ref.Settings.Unpublished || ref.Evicted {
		for i := range rs {
			call.alone(first + i)
		}
		return
	}
	s.ids = s.ids[:0]
	s.ready = s.ready[:0]
	for i := range rs {
		//lint:ignore S1011 One append calls memmove, which keeps the CPU from reading the next request ahead.
		for _, id := range rs[i].seatsToFind() {
			s.ids = append(s.ids, id)
		}
	}
	s.seats = slices.Grow(s.seats[:0], len(s.ids))[:len(s.ids)]
	ref.Chart.FindAll(s.ids, s.seats)
	seats := s.seats
	for i := range block {
		c := &block[i]
		caller := call.caller(first + i)
		c.reset(call.e)
		seats = seats[copy(c.setEvent(ref, &rs[i]), seats):]
		c.slab = s
		c.index = int32(first + i)
		c.buyer = caller.buyer
		err := errMustWait
		if rs[i].Through != "" {
			err = c.prepareBatchedSpan(caller, &rs[i])
		} else if len(rs[i].Items) == 0 && rs[i].Package == "" {
			err = c.prepare(caller, &rs[i])
		}
		switch {
		case err == nil:
			s.ready = append(s.ready, c)
		case err == errMustWait || !c.isFinal(caller, &rs[i], err):
			call.alone(first + i)
		default:
			call.deliver(first+i, HoldResult{Err: err})
		}
	}
	s.users.Add(int32(len(s.ready)))
	call.add(ref.Group, s.ready)
}

// add adds claims to the open batch of their group, and proposes that batch once it is full.
func (call *holdCall) add(group int, block []claims.Claim) {
	at := slices.IndexFunc(call.open, func(b *claims.Batch) bool { return b.Group() == group })
	if at < 0 {
		at = len(call.open)
		call.open = append(call.open, claims.NewBatch(call.ctx, call.e.replicas, group, finishBlock))
	}
	b := call.open[at]
	b.Add(block)
	if b.Full() {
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
func (c *claim) Done(res *shard.Result, err error) {
	switch {
	case err != nil:
		c.shared = true
		c.deliver(nil, err)
	case c.pkg != nil && res.Err == ErrUnknownEvent, res.Err == ErrSettingsChanged || res.Err == boxoffice.ErrOffering || res.Err == ErrAdmissionRequired: // Hold may retry these
		c.slab.call.alone(int(c.index))
		c.slab.release()
	case res.Replayed || res.Err == ErrSaleOver || res.Err != nil && (c.admission.mayBeginSession() || c.pkg != nil): // respond may wait
		kept := *res
		kept.Conflicts = slices.Clone(res.Conflicts)
		c.slab.call.later(func() { c.finish(&kept) })
	default:
		c.finish(res)
	}
}

func (c *claim) finish(res *shard.Result) {
	var h *Hold
	if res.Err == nil {
		h = new(Hold)
	}
	ctx := c.slab.call.caller(int(c.index))
	err := c.respond(ctx, res, h)
	if err != nil && c.pkg != nil {
		err = c.nameNightsInTheWay(ctx, &c.slab.call.rs[c.index], err)
	}
	c.deliver(h, err)
}

func (c *claim) deliver(h *Hold, err error) {
	if c.count(err) != nil {
		h = nil
	}
	c.slab.call.deliver(int(c.index), HoldResult{h, err})
	if !c.shared {
		c.slab.release()
	}
}

// alone sends request i through the unbatched path of Hold.
func (call *holdCall) alone(i int) {
	call.later(func() {
		if h, err := call.e.Hold(call.caller(i), call.rs[i]); err != nil {
			call.deliver(i, HoldResult{Err: err})
		} else {
			call.deliver(i, HoldResult{Hold: &h})
		}
	})
}
