package engine

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// HoldResult is the outcome of one request of HoldMany: the hold, or the error that Hold would return.
type HoldResult struct {
	Hold *Hold // nil if Err is not. Holds of one call share memory: copy those that you keep for long
	Err  error
}

// HoldMany runs many independent requests at once, and returns one result for each, in their order. For a
// program that has many claims at hand this is several times faster than a goroutine and a Hold for each.
//
// Each request is what it is for Hold: it gets everything that it asks for, or nothing, and it has its own
// error and its own IdempotencyKey. The requests may be for different events. They are decided in no
// particular order: if two of them want the same seat, either may get it.
//
// The fast ones are requests for exactly the seats in SeatIDs, in ModeDirect or ModeLease, of events without a
// waiting room. The others take as long as by Hold. A call may have any number of requests, but those beyond
// Config.MaxInFlight are refused with ErrOverloaded; a few hundred are enough for the full speed.
//
// If ctx ends, HoldMany returns at once. OutcomeOf then tells of each error whether the claim took effect.
func (e *Engine) HoldMany(ctx context.Context, rs []HoldRequest) []HoldResult {
	to := &answers{requests: len(rs)}
	parts := e.beginHolds(ctx, rs, to)
	if len(parts) == 0 {
		return to.all()
	}
	var others sync.WaitGroup
	for _, finish := range parts[1:] {
		others.Go(finish)
	}
	parts[0]()
	others.Wait()
	return to.all()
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
	for _, finish := range e.beginHolds(ctx, rs, &answers{call: func(i int, r HoldResult) {
		// The error is in the log, and nobody waits for it.
		_ = e.guard.Run("HoldAsync", "answer", func() error { answer(i, r); return nil })
	}}) {
		go finish()
	}
}

// answers is where the results of a call go: into a slice, or to a function.
type answers struct {
	requests int
	once     sync.Once
	results  []HoldResult
	call     func(int, HoldResult)
}

// all returns the slice of results. It is made for the first result, because new memory is soon out of the processor's cache.
func (a *answers) all() []HoldResult {
	a.once.Do(func() { a.results = make([]HoldResult, a.requests) })
	return a.results
}

func (a *answers) put(i int, r HoldResult) {
	if a.call != nil {
		a.call(i, r)
	} else {
		a.all()[i] = r
	}
}

func (a *answers) fail(i int, err error) { a.put(i, HoldResult{Err: err}) }

// holdsAtOnce limits the goroutines for the requests of one call that are not plain.
const holdsAtOnce = 256

// beginHolds proposes all plain requests, without waiting for their results. The functions that it returns
// wait for these, and handle the other requests. Each must be called, on a goroutine of its own.
func (e *Engine) beginHolds(ctx context.Context, rs []HoldRequest, to *answers) (parts []func()) {
	if err := e.check(ctx); err != nil {
		for i := range rs {
			to.fail(i, err)
		}
		return nil
	}
	var groups []*groupHolds
	var others []int
	var ref *eventRef
	for i := range rs {
		r := &rs[i]
		if ref = e.plainEvent(r, ref); ref == nil {
			others = append(others, i)
			continue
		}
		mode := r.mode(ref)
		g := findGroup(groups, ref.group)
		if g == nil {
			g = &groupHolds{e: e, to: to, rs: rs, group: ref.group, lost: e.lookForLost(ctx, ref.group)}
			groups = append(groups, g)
		}
		if g.lost == nil || !g.lost.add(i, ref, r, mode) {
			g.add(ctx, i, ref, mode)
		}
	}
	for _, g := range groups {
		if g.lost != nil {
			g.lost.find()
			g.lost.refuse(ctx, g)
		}
		g.propose(ctx)
		switch {
		case g.lost == nil:
			for _, p := range g.parts {
				parts = append(parts, func() { p.finish(ctx) })
			}
		case len(g.parts) > 0 || len(g.lost.claims) > 0:
			parts = append(parts, func() { g.finishLooking(ctx) })
		default:
			g.lost.free()
		}
	}
	var next atomic.Int64
	for range min(len(others), holdsAtOnce) {
		parts = append(parts, func() {
			for n := int(next.Add(1)); n <= len(others); n = int(next.Add(1)) {
				if h, err := e.Hold(ctx, rs[others[n-1]]); err != nil {
					to.fail(others[n-1], err)
				} else {
					to.put(others[n-1], HoldResult{Hold: &h})
				}
			}
		})
	}
	return parts
}

// plainEvent returns the event of a request that needs no more than holdPlain does, and that can be proposed
// without waiting for anything. It returns nil for all other requests. last is the event of the request before,
// or nil: often it is the same one.
func (e *Engine) plainEvent(r *HoldRequest, last *eventRef) *eventRef {
	if last == nil || last.id != r.EventID {
		known, ok := e.catalogue.events.Load(r.EventID)
		if !ok {
			return nil
		}
		last = known.(*eventRef)
	}
	if len(r.Items) > 0 || len(r.HolderID) > shortHolder || !isASCII(r.HolderID) || last.gated || !last.sellsPlainly(r) || !r.plain(r.mode(last)) {
		return nil
	}
	return last
}

// groupHolds has the plain requests of one call that one group decides.
type groupHolds struct {
	e     *Engine
	to    *answers
	rs    []HoldRequest // the caller's
	group int
	lost  *lostClaims   // nil: nobody looks for them
	parts []*plainHolds // all but the last are full
}

// findGroup returns nil if there are no requests for a group yet.
func findGroup(all []*groupHolds, group int) *groupHolds {
	for _, g := range all {
		if g.group == group {
			return g
		}
	}
	return nil
}

// add adds request i to the group's last part.
func (g *groupHolds) add(ctx context.Context, i int, ref *eventRef, mode Mode) {
	n := len(g.rs[i].SeatIDs)
	if n == 0 || n > MaxSeatsPerHold {
		_, err := ref.resolve(g.rs[i].SeatIDs, MaxSeatsPerHold, newSeats)
		g.to.fail(i, err)
		return
	}
	var p *plainHolds
	if len(g.parts) > 0 {
		p = g.parts[len(g.parts)-1]
		if p.newSeats > 0 && (p.newSeats+n > seatsInBlock || p.chart != ref.chart) {
			p.encode(ctx)
		}
	}
	if p == nil || p.holds.IsFull() {
		p = plainHoldsPool.Get().(*plainHolds)
		p.groupHolds = g
		g.parts = append(g.parts, p)
	}
	p.claims = append(p.claims, plainClaim{index: i, ref: ref, mode: mode})
	p.chart = ref.chart
	p.newSeats += n
}

// propose proposes all parts, and removes the empty ones.
func (g *groupHolds) propose(ctx context.Context) {
	g.parts = slices.DeleteFunc(g.parts, func(p *plainHolds) bool { return !p.propose(ctx) })
}

// finishLooking waits for the results of all parts. Then it looks at the claims again that may have lost since, until
// all are answered.
func (g *groupHolds) finishLooking(ctx context.Context) {
	for {
		for _, p := range g.parts {
			if !p.finish(ctx) {
				g.lost.looks = maxLooks - 1 // the state may be out of use for long
			}
		}
		g.parts = g.parts[:0]
		if len(g.lost.claims) == 0 {
			break
		}
		g.lost.refuse(ctx, g)
		g.propose(ctx)
	}
	g.lost.free()
}

// plainHolds are plain requests that are proposed together. Requests are encoded in blocks, in which each step is
// taken for all of them before the next. So the processor waits for the memory of many seats at once.
type plainHolds struct {
	*groupHolds
	holds  propose.Holds
	claims []plainClaim // one for each of holds, and then the block that is not encoded yet
	seats  []uint32     // of all holds

	// The block: its seats are of one chart.
	newSeats int
	chart    *chart.Index

	// If the holds cannot be proposed together, or have failed, each continues as a request of its own.
	requests []*propose.Request
	proposed *replicas.Many
}

// plainClaim is what the answer needs of a request. The caller's memory is cold by then.
type plainClaim struct {
	index   int // in the caller's slice
	ref     *eventRef
	seatIDs []string
	holder  string
	mode    Mode
}

// seatsInBlock is how many seats a block has, unless one request has more. The holds of a block share the
// memory of their seats' ids and of their own: one that a caller keeps keeps the others' ids.
const seatsInBlock = 32

var plainHoldsPool = sync.Pool{New: func() any { return new(plainHolds) }}

// encode encodes the block. It answers requests that are invalid.
func (p *plainHolds) encode(ctx context.Context) {
	block := p.claims[len(p.holds.Results):]
	ids := make([]string, p.newSeats)
	rest := ids
	for i := range block {
		c := &block[i]
		if wanted := p.rs[c.index].SeatIDs; len(wanted) == 1 {
			rest[0] = wanted[0]
			c.seatIDs, rest = rest[:1:1], rest[1:]
		} else {
			n := copy(rest, wanted)
			c.seatIDs, rest = rest[:n:n], rest[n:]
		}
	}
	first := len(p.seats)
	p.seats = slices.Grow(p.seats, len(ids))[:first+len(ids)]
	found := p.seats[first:]
	p.chart.FindAll(ids, found)
	p.claims, p.seats, p.newSeats = p.claims[:len(p.holds.Results)], p.seats[:first], 0
	var h shard.Hold
	var holder [shortHolder]byte
	for _, c := range block {
		r := &p.rs[c.index]
		h.Seats, found = found[:len(c.seatIDs)], found[len(c.seatIDs):]
		former, err := c.ref.setTerms(ctx, &h, r, c.mode)
		if err == nil && !ascending(h.Seats) {
			// They are in another order, or there is an error to be found.
			h.Seats, err = c.ref.resolve(c.seatIDs, MaxSeatsPerHold, newSeats)
		}
		if err != nil {
			p.to.fail(c.index, err)
			continue
		}
		h.Holder = append(holder[:0], r.HolderID...)
		p.holds.Add(&h, former)
		c.holder = r.HolderID
		p.claims, p.seats = append(p.claims, c), append(p.seats, h.Seats...)
	}
}

// ascending reports whether these are seats in ascending order, none twice.
func ascending(seats []uint32) bool {
	for i := 1; i < len(seats); i++ {
		if seats[i] <= seats[i-1] {
			return false
		}
	}
	return seats[len(seats)-1] != chart.NoSeat
}

// propose proposes the holds. It returns false if there are none.
func (p *plainHolds) propose(ctx context.Context) bool {
	if p.newSeats > 0 {
		p.encode(ctx)
	}
	if len(p.claims) == 0 {
		return false
	}
	if p.e.replicas.ProposeHolds(ctx, p.group, &p.holds) {
		return true
	}
	p.requests = p.holds.Requests()
	p.proposed = p.e.replicas.ProposeMany(ctx, p.group, p.requests)
	return true
}

// finish waits for the results and answers all requests. It returns false if they were not decided together.
func (p *plainHolds) finish(ctx context.Context) bool {
	if p.requests == nil {
		if err := p.holds.Await(ctx); err != nil {
			p.requests = p.holds.Requests()
			p.proposed = p.e.replicas.FailedHolds(p.group, p.requests, err)
		}
	}
	if p.lost != nil {
		p.lost.unmark(p.claims, p.seats)
	}
	if p.requests == nil {
		p.holds.Reset(p.answerAll(ctx))
		*p = plainHolds{holds: p.holds, claims: p.claims[:0], seats: p.seats[:0]}
		plainHoldsPool.Put(p)
		return true
	}
	p.proposed.Wait(ctx, func(r *propose.Request) bool { return !r.Cmd.Hold.Key.IsZero() })
	p.answerAll(ctx)
	for _, r := range p.requests {
		r.Free()
	}
	return false
}

// outcome returns the result of a hold, or the error if it has none.
func (p *plainHolds) outcome(i int) (*shard.Result, error) {
	if p.requests == nil {
		return &p.holds.Results[i].Result, nil
	}
	r := p.requests[i]
	return &r.Result.Result, p.proposed.Err(r)
}

// answerAll answers all requests, and returns how many were refused because their seats were taken.
func (p *plainHolds) answerAll(ctx context.Context) (lost int) {
	text := make([]byte, min(seatsInBlock, len(p.claims))*publicid.Len)
	var granted [len(modes)]int
	rest := p.seats
	for from := 0; from < len(p.claims); from += seatsInBlock {
		block := p.claims[from:min(from+seatsInBlock, len(p.claims))]
		ids := p.holdIDs(from, block, text)
		holds := make([]Hold, len(ids)/publicid.Len)
		won := manyAttempts{heatOff: p.e.cfg.HeatOff, won: true}
		for i := range block {
			c := &block[i]
			seats := rest[:len(c.seatIDs)]
			rest = rest[len(seats):]
			res, err := p.outcome(from + i)
			if err == nil && res.Err != nil {
				err = c.ref.refusal(res, c.seatIDs)
				if errors.Is(res.Err, ErrSeatsUnavailable) {
					lost++
				}
			}
			if err != nil {
				p.e.metrics.Claim(c.mode.number(), err)
				p.e.countAttempts(c.ref, seats, res, err)
				p.to.fail(c.index, err)
				continue
			}
			h := &holds[0]
			h.HoldID, h.SeatIDs = ids[:publicid.Len], c.seatIDs
			h.granted(c.ref, res, c.holder, c.mode)
			ids, holds = ids[publicid.Len:], holds[1:]
			granted[c.mode.number()]++
			if !res.Replayed {
				won.add(c.ref, len(seats))
				won.seats = append(won.seats, seats...)
			}
			if err := p.e.priceNew(ctx, c.ref, res, seats, h); err != nil {
				p.to.fail(c.index, err)
				continue
			}
			p.to.put(c.index, HoldResult{Hold: h})
		}
		won.count()
	}
	for mode, n := range granted {
		if n > 0 {
			p.e.metrics.Claims[mode].Granted.Add(float64(n))
		}
	}
	return lost
}

// holdIDs returns the ids of the granted holds in a block, one after the other. text is memory to work in.
func (p *plainHolds) holdIDs(from int, block []plainClaim, text []byte) string {
	n := 0
	for i := range block {
		if res, err := p.outcome(from + i); err == nil && res.Err == nil {
			ref := block[i].ref
			ref.ciphers.Put((*[publicid.Len]byte)(text[n:]), publicid.Hold, p.group, ref.no, res.Number)
			n += publicid.Len
		}
	}
	return string(text[:n])
}
