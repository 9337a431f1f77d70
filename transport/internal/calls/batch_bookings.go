package calls

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/problem"
)

// isBooking reports whether a call is a booking or a confirmation that can be decided with others. Middleware and interceptors run around a
// whole call, which therefore cannot be suspended.
func (s *Server) isBooking(c *Call) bool {
	isDirect := c.Mount == nil && s.API.Engine != nil && s.Pipeline.Intercept == nil
	return isDirect && c.err == nil && c.Method == http.MethodPost && (c.target == api.BookingPath || api.IsConfirmPath(c.target))
}

// proposeEvery is the longest that a booking which is ready waits for the others of its batch.
const proposeEvery = 10 * time.Millisecond

// bookings are the bookings of a batch. Each takes its ordinary route, which is suspended while one log entry decides many.
type bookings struct {
	*batch
	ctx       context.Context
	together  serving.Bookings[engine.BookRequest, engine.ConfirmRequest, engine.Booking]
	calls     []*Call    // of the whole batch
	indexes   []int      // of the bookings in calls
	exchanges []exchange // one for each of indexes

	mu    sync.Mutex
	ready map[<-chan struct{}][]int // the exchanges that have begun since the last proposal, by what they await
}

// exchangePool has slices of exchanges, which finish has cleared.
var exchangePool = sync.Pool{New: func() any { return new([]exchange) }}

func (b *batch) bookTogether(ctx context.Context, calls []*Call, indexes []int) {
	memory := exchangePool.Get().(*[]exchange)
	*memory = slices.Grow((*memory)[:0], len(indexes))[:len(indexes)]
	all := &bookings{
		batch: b, ctx: ctx, together: serving.NewBookings(b.server.API.Engine),
		calls: calls, indexes: indexes, exchanges: *memory,
	}
	begun := make(chan struct{})
	go func() {
		defer close(begun)
		inTurn(len(indexes), all.begin)
	}()

	var finishing sync.WaitGroup
	ticker := time.NewTicker(proposeEvery)
	for isLast := false; !isLast; {
		select {
		case <-begun:
			isLast = true
		case <-ticker.C:
		}
		ready := all.takeReady() // first, so that Propose covers all of them
		all.together.Propose(ctx)
		for decided, which := range ready {
			finishing.Go(func() { all.finish(decided, which) })
		}
	}
	ticker.Stop()
	finishing.Wait()
	exchangePool.Put(memory)
}

// begin serves booking k until it is suspended or refused.
func (b *bookings) begin(k int) {
	x := &b.exchanges[k]
	call := b.calls[b.indexes[k]]
	x.server = b.server
	x.ctx = b.ctx
	x.begin(call)
	x.Bookings = b.together
	x.serve(call)

	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ready == nil {
		b.ready = make(map[<-chan struct{}][]int)
	}
	until := x.SuspendedUntil()
	b.ready[until] = append(b.ready[until], k)
}

func (b *bookings) takeReady() map[<-chan struct{}][]int {
	b.mu.Lock()
	defer b.mu.Unlock()
	ready := b.ready
	b.ready = nil
	return ready
}

// finish responds to the bookings that await decided, which may be nil.
func (b *bookings) finish(decided <-chan struct{}, which []int) {
	if decided != nil {
		<-decided
	}
	inTurn(len(which), func(n int) {
		x := &b.exchanges[which[n]]
		i := b.indexes[which[n]]
		b.server.Pipeline.Resume(&x.Request)
		b.answer(i, b.keepResponse(b.calls[i], x.frame))
		*x = exchange{} // frees a response that was dropped
	})
}

// keepResponse returns the response to send. A full batch drops the large responses of its bookings, which have all begun and
// cannot be stopped like other calls.
func (b *bookings) keepResponse(c *Call, frame Frame) Frame {
	if b.full.Load() != nil && frame.Counted() != nil {
		return b.server.Refuse(c, &problem.Problem{
			Kind: problem.Overloaded, Partial: true, Detail: "the batch has no room for this call's response: retry it in a smaller batch",
		})
	}
	return b.count(c, frame)
}
