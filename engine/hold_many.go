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

// Claims are prepared without blocking, block by block, and collected in a batch for each group, so that one log entry decides many. A
// request that would block, or that has an unusual form, goes through Engine.Hold on another goroutine instead. With HoldAsyncFor, each
// request has a caller of its own, with its own API key and limits.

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
	call.workers.Wait()
	return results
}

// HoldResult is the outcome of one request of HoldMany: the hold, or the error that Hold would return.
type HoldResult struct {
	Hold *Hold // nil if Err is not
	Err  error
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

// asyncCall returns a call that hands each result to the application's function answer, which may be nil.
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
	rs        []HoldRequest             // the requests
	callers   []claimCaller             // one for each request, or one for all
	oneCaller [1]claimCaller            // backs callers if all requests have one caller
	deliver   func(i int, r HoldResult) // receives the result of rs[i]
	open      []*claims.Batch           // the batches that are being filled, one for each group
	last      *claims.Batch             // the batch that was proposed last, for which no goroutine waits yet
	spans     catalog.CachedSpans       // finds the nights of spans
	workers   workers.Pool              // for work that may block
}

// start proposes the requests, and does not wait for anything. If it returns a batch, the caller must call that batch's Wait.
func (call *holdCall) start() *claims.Batch {
	if err := call.e.check(call.ctx); err != nil {
		call.reject(err)
		return nil
	}
	call.resolveCallers()
	call.expandCounts()

	// Take the requests a slab at a time. Within a slab, prepare each run of requests for the same event as one block.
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

	// Propose the batches that have not become full.
	for _, b := range call.open {
		call.propose(b)
	}
	return call.last
}

// expandCounts converts the requests that have Counts, in a copy, because the caller owns the list.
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

// blockLen returns how many requests at the start of rs are for the same event, but at most claims.BlockSize.
func blockLen(rs []HoldRequest) int {
	n := 1
	for n < min(claims.BlockSize, len(rs)) && rs[n].EventID == rs[0].EventID {
		n++
	}
	return n
}

// startAsync starts the call, and leaves the wait for its last batch to a goroutine.
func (call *holdCall) startAsync() {
	if last := call.start(); last != nil {
		go last.Wait(call.ctx)
	}
}

// reject delivers err as the result of every request.
func (call *holdCall) reject(err error) {
	for i := range call.rs {
		call.deliver(i, HoldResult{Err: err})
	}
}

// prepare fills a block of a slab with the claims for the requests from index first on, which are all for one event. It makes each
// claim ready for a batch, runs it unbatched, or delivers its error.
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

	// Short blocks of one group, such as stays that begin on different nights, join their batch together. They then share one lock
	// for the early check.
	if slab.group != ref.Group || len(slab.ready)+len(block) > claims.BlockSize {
		call.addReady(slab)
	}
	slab.group = ref.Group

	// Look up the seats of all requests at once, as one list in the order of the requests.
	seats := slab.findSeats(ref, rs)
	for i := range block {
		// Set up the claim, which takes its seats from the front of the list.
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

		// An error is final if it would stand even on a node that is up to date, and even for a retry. Any other error, and a claim that
		// has to wait, is left to Engine.Hold.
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

// addReady adds a slab's ready claims to the open batch of their group, and proposes that batch once it is full.
func (call *holdCall) addReady(slab *claimSlab) {
	group, block := slab.group, slab.ready
	if len(block) == 0 {
		return
	}
	slab.ready = slab.ready[:0]
	slab.users.Add(int32(len(block))) // each claim keeps the slab in use until its result has been delivered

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

// propose proposes a batch. The previous batch then gets a goroutine that waits for it; the last one is left to the caller of start.
func (call *holdCall) propose(b *claims.Batch) {
	if !b.Propose(call.ctx) {
		return
	}
	if before := call.last; before != nil {
		call.workers.Go(func() { before.Wait(call.ctx) })
	}
	call.last = b
}

// runUnbatched sends request i through Engine.Hold, on another goroutine.
func (call *holdCall) runUnbatched(i int) {
	call.workers.Later(func() {
		if h, err := call.e.Hold(call.caller(i), call.rs[i]); err != nil {
			call.deliver(i, HoldResult{Err: err})
		} else {
			call.deliver(i, HoldResult{Hold: &h})
		}
	})
}

// Done receives the log's result for a batched claim, or an error of consensus, and delivers the response. It does not block, since
// the rest of the batch is waiting. res is valid only during the call. The method implements claims.Claim.
func (c *claim) Done(res *shard.Result, err error) {
	switch {
	case err != nil:
		c.memoryShared = true // The proposer may still read the command.
		c.deliver(nil, err)
	case c.mayBeStale(res):
		c.slab.call.runUnbatched(int(c.requestIndex))
		c.slab.release()
	case c.responseMayBlock(res):
		kept := *res // res is valid only during this call.
		kept.Conflicts = slices.Clone(res.Conflicts)
		c.slab.call.workers.Later(func() { c.finish(&kept) })
	default:
		c.finish(res)
	}
}

// mayBeStale reports whether the log may have rejected the claim because this node was behind. Engine.Hold retries such a claim.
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

// finish builds the response to a batched claim from its result, and delivers it.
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

// deliver hands the hold or the error of a batched claim to the call. The claim must not be used afterwards.
func (c *claim) deliver(h *Hold, err error) {
	if c.count(err) != nil {
		h = nil
	}
	c.slab.call.deliver(int(c.requestIndex), HoldResult{h, err})
	if !c.memoryShared {
		c.slab.release()
	}
}

// claimCaller is the context of one request: the call's context, with the request's caller in place of the call's.
type claimCaller struct {
	context.Context
	value any       // the caller, as the context stores it under replicas.CallerKey
	key   apikey.ID // the caller's API key
	buyer bool      // the limits for buyers apply to the caller
}

// Value implements context.Context.
func (c *claimCaller) Value(key any) any {
	if _, ok := key.(replicas.CallerKey); ok {
		return c.value
	}
	return c.Context.Value(key)
}

// caller returns the context of request i. If the call has a single caller, all requests share it.
func (call *holdCall) caller(i int) *claimCaller { return &call.callers[min(i, len(call.callers)-1)] }

// resolveCallers looks up each caller's API key and limits. If no callers were given, it uses the caller of the call's context.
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
