package engine

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/workers"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Claims are prepared without blocking and batched by group, so that one entry decides many. A request that would block, or has
// an unusual form, goes through Engine.Hold on another goroutine.

// HoldMany runs independent requests at once, and returns their results in order. It is several times faster than a goroutine and
// a Hold for each.
//
// Each request behaves as in Hold, with its own error and IdempotencyKey. The requests may be for different events, and are
// decided in no particular order.
//
// Requests are batched regardless of their event's settings, and fastest if those of one event are adjacent. Those with Items,
// Package, Channels, AtCounter or a TTL of more than an hour, and those that Config.Admission must admit, are no faster than with
// Hold. A few hundred requests reach full speed, and those beyond Config.MaxInFlight get ErrOverloaded.
//
// Up to 32 holds of a call share an allocation, so keeping one keeps the memory of the others.
//
// If ctx ends, HoldMany returns at once. For each error, OutcomeOf reports whether the claim took effect.
func (eng *Engine) HoldMany(ctx context.Context, rs []HoldRequest) []HoldResult {
	results := make([]HoldResult, len(rs))
	call := &holdCall{e: instanceOf(eng), ctx: ctx, rs: rs, deliver: func(i int, r HoldResult) { results[i] = r }}
	if last := call.start(); last != nil {
		last.Wait(ctx)
	}
	call.workers.Wait()
	return results
}

// HoldResult is what Hold would return for one request of HoldMany.
type HoldResult struct {
	Hold *Hold // nil if Err is not
	Err  error
}

// HoldAsync is HoldMany without waiting. Any number of calls may be in flight, and a call with few requests costs little.
//
// answer is called once for each request, with its index in rs, possibly before HoldAsync returns, and on several goroutines at
// once. If it blocks, it delays the call's other results. rs and its slices must not change until the last result.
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
		// The guard logs a panic, and there is no caller to return it to.
		_ = e.guard.Run("HoldAsync", "answer", func() error { answer(i, r); return nil })
	}}
}

type holdCall struct {
	e         *instance
	ctx       context.Context
	rs        []HoldRequest
	callers   []claimCaller  // one for each request, or one for all
	oneCaller [1]claimCaller // backs callers if all requests have one caller
	deliver   func(i int, r HoldResult)
	open      []*claims.Batch // being filled, one for each group
	last      *claims.Batch   // proposed last, and no goroutine waits for it yet
	spans     catalog.CachedSpans
	workers   workers.Pool // for work that may block
}

// start proposes the requests without blocking. If it returns a batch, the caller must call the batch's Wait.
func (call *holdCall) start() *claims.Batch {
	if err := call.e.check(call.ctx); err != nil {
		call.reject(err)
		return nil
	}
	call.resolveCallers()
	call.expandCounts()

	for first := 0; first < len(call.rs); first += maxSlab {
		rs := call.rs[first:min(first+maxSlab, len(call.rs))]
		slab := newClaimSlab(call, len(rs))
		for from := 0; from < len(rs); {
			to := from + blockLen(rs[from:])
			call.prepare(slab, slab.claims[from:to], first+from)
			from = to
		}
		call.addReady(slab)
		slab.release()
	}

	for _, b := range call.open {
		call.propose(b)
	}
	return call.last
}

// expandCounts works on a copy, because the caller owns the list.
func (call *holdCall) expandCounts() {
	isCopy := false
	for i := range call.rs {
		if call.rs[i].Counts == nil {
			continue
		}
		if !isCopy {
			call.rs = slices.Clone(call.rs)
			isCopy = true
		}
		call.rs[i].expandCounts()
	}
}

func blockLen(rs []HoldRequest) int {
	n := 1
	for n < min(claims.BlockSize, len(rs)) && rs[n].EventID == rs[0].EventID {
		n++
	}
	return n
}

func (call *holdCall) startAsync() {
	if last := call.start(); last != nil {
		go last.Wait(call.ctx)
	}
}

func (call *holdCall) reject(err error) {
	for i := range call.rs {
		call.deliver(i, HoldResult{Err: err})
	}
}

// prepare fills block with the claims for the requests from index first on, which must all be for one event.
func (call *holdCall) prepare(slab *claimSlab, block []claim, first int) {
	rs := call.rs[first:][:len(block)]

	// Loading an event, or checking who may see it, can block.
	ref := call.e.catalog.Cached(rs[0].EventID)
	if ref == nil || ref.Settings.Unpublished || ref.Evicted {
		for i := range rs {
			call.runUnbatched(first + i)
		}
		return
	}

	// Short blocks of one group, such as stays that begin on different nights, join their batch together, to share one lock for
	// the early check.
	if slab.group != ref.Group || len(slab.ready)+len(block) > claims.BlockSize {
		call.addReady(slab)
	}
	slab.group = ref.Group

	seats := slab.findSeats(ref, rs)
	for i := range block {
		c := &block[i]
		caller := call.caller(first + i)
		c.reset(call.e)
		taken := copy(c.setEvent(ref, &rs[i]), seats)
		seats = seats[taken:]
		c.slab = slab
		c.requestIndex = int32(first + i)
		c.buyer = caller.buyer

		var err error
		switch {
		case rs[i].Through != "":
			err = c.prepareBatchedSpan(caller, &rs[i])
		case len(rs[i].Items) > 0 || rs[i].Package != "":
			err = errMustWait
		default:
			err = c.prepare(caller, &rs[i])
		}

		// An error is final if it would stand even on an up-to-date node, and for a retry. Engine.Hold decides the others.
		switch {
		case err == nil:
			slab.ready = append(slab.ready, c)
		case err == errMustWait || !c.isFinal(caller, &rs[i], err):
			call.runUnbatched(first + i)
		default:
			call.deliver(first+i, HoldResult{Err: err})
		}
	}
}

func (call *holdCall) addReady(slab *claimSlab) {
	group, block := slab.group, slab.ready
	if len(block) == 0 {
		return
	}
	slab.ready = slab.ready[:0]
	slab.users.Add(int32(len(block))) // released as each result is delivered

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

// propose proposes b, and starts a goroutine to wait for the previous batch. The last batch is left to the caller of start.
func (call *holdCall) propose(b *claims.Batch) {
	if !b.Propose(call.ctx) {
		return
	}
	if before := call.last; before != nil {
		call.workers.Go(func() { before.Wait(call.ctx) })
	}
	call.last = b
}

func (call *holdCall) runUnbatched(i int) {
	call.workers.Later(func() {
		if h, err := call.e.Hold(call.caller(i), call.rs[i]); err != nil {
			call.deliver(i, HoldResult{Err: err})
		} else {
			call.deliver(i, HoldResult{Hold: &h})
		}
	})
}

// Done implements claims.Claim. It must not block, since the rest of the batch is waiting. res is valid only during the call.
func (c *claim) Done(res *shard.Result, err error) {
	switch {
	case err != nil:
		c.memoryShared = true // The proposer may still read the command.
		c.deliver(nil, err)
	case c.mayBeStale(res):
		c.slab.call.runUnbatched(int(c.requestIndex))
		c.slab.release()
	case c.responseMayBlock(res):
		kept := *res
		kept.Conflicts = slices.Clone(res.Conflicts)
		c.slab.call.workers.Later(func() { c.finish(&kept) })
	default:
		c.finish(res)
	}
}

// mayBeStale reports whether the log may have rejected the claim because this node was behind.
func (c *claim) mayBeStale(res *shard.Result) bool {
	if res.Err == ErrUnknownEvent {
		return c.pkg != nil // One of the claim's nights may have been deleted.
	}
	return res.Err == ErrSettingsChanged || res.Err == boxoffice.ErrOffering || res.Err == ErrAdmissionRequired
}

// responseMayBlock reports whether building the response may have to wait: to read a replayed hold, to find out why the sale is
// over, to begin a waiting room session, or to name the nights of a span that are taken.
func (c *claim) responseMayBlock(res *shard.Result) bool {
	if res.Replayed || res.Err == ErrSaleOver {
		return true
	}
	if res.Err == nil {
		return false
	}
	return c.admission.mayBeginSession() || c.pkg != nil
}

func (c *claim) finish(res *shard.Result) {
	var h *Hold
	if res.Err == nil {
		h = new(Hold)
	}
	ctx := c.slab.call.caller(int(c.requestIndex))
	err := c.respond(ctx, res, h)
	if err != nil && c.pkg != nil {
		err = c.nameNightsInTheWay(ctx, &c.slab.call.rs[c.requestIndex], err)
	}
	c.deliver(h, err)
}

// deliver ends a batched claim, which must not be used afterwards.
func (c *claim) deliver(h *Hold, err error) {
	if c.count(err) != nil {
		h = nil
	}
	c.slab.call.deliver(int(c.requestIndex), HoldResult{h, err})
	if !c.memoryShared {
		c.slab.release()
	}
}

// claimCaller is the call's context, with one request's caller in place of the call's.
type claimCaller struct {
	context.Context
	value any // stored under replicas.CallerKey
	key   apikey.ID
	buyer bool
}

func (c *claimCaller) Value(key any) any {
	if _, ok := key.(replicas.CallerKey); ok {
		return c.value
	}
	return c.Context.Value(key)
}

func (call *holdCall) caller(i int) *claimCaller { return &call.callers[min(i, len(call.callers)-1)] }

func (call *holdCall) resolveCallers() {
	if call.callers == nil {
		call.oneCaller[0].value = call.ctx.Value(replicas.CallerKey{})
		call.callers = call.oneCaller[:]
	}
	for i := range call.callers {
		c := &call.callers[i]
		c.Context = call.ctx
		c.key = call.e.replicas.APIKey(c)
		c.buyer = limitsCaller(c)
	}
}
