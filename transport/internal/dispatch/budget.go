package dispatch

import (
	"net/http"
	"time"

	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/limits"
)

// The budget (limits.Budget) keeps one caller from exhausting the server. Each party has a share of its pools of memory, CPU
// turns and slots. A request with a small body and a small response takes nothing from it.

// grants is what a request has taken from the budget, and must release. Each field may be nil.
type grants struct {
	memory *limits.Grant // for the body, and for what the call collects
	slot   *limits.Grant // for an upload, a wait for the booking feed, or a streamed list
	unread *limits.Grant // for a long response, until Conn.Send returns
	turn   *turn         // for a costly call, or for a large body while it is parsed
}

func (r *Request) releaseGrants() {
	r.held.turn.end()
	r.held.memory.Release()
	r.held.slot.Release()
	r.held.unread.Release()
	r.held = grants{}
}

const (
	memoryTimeout = 5 * time.Second
	turnTimeout   = 10 * time.Second
	uploadTimeout = 20 * time.Second // for an upload slot, and for the turn of a write, which may be queued behind an upload
)

func (r *Request) Party() limits.Party {
	switch {
	case r.ctx == nil: // the request was rejected before it was authenticated
		return limits.VisitorParty(r.Caller.Address)
	case r.Resource.IsProviderWebhook && !r.Nested:
		return limits.ProviderParty()
	}
	return limits.PartyOf(r.Caller)
}

// Memory returns the request's grant of memory, which a call can enlarge. The grant is released before the response is sent.
func (r *Request) Memory() *limits.Grant {
	if r.held.memory == nil {
		r.held.memory = r.pipeline.Budget.Requests.Open(r.Party())
	}
	return r.held.memory
}

func (r *Request) reserve(bytes int) error {
	if bytes <= 0 {
		return nil
	}
	defer r.Times.Begin(timing.Queue).End()
	return r.Memory().Wait(r.Context(), bytes, memoryTimeout)
}

// WaitsForFeed takes a slot for a long poll of the feed, and rejects the request if none is free.
func (r *Request) WaitsForFeed() {
	if r.Err() == nil {
		r.held.slot, r.input.err = r.pipeline.Budget.FeedWaits.Take(r.Party(), 1)
	}
	// Give up the CPU turn now, because an interceptor may wait without doing so. The engine takes a new turn for each page.
	r.held.turn.Pause()
}

// send releases the request's grants first, and takes only what the response needs, because a slow client can make sending take
// long. If a caller's unread responses exceed its share, the budget aborts the earlier ones through Conn.Breaker.
func (r *Request) send() error {
	res := &r.Response
	if res.KeepsGrants {
		return r.Conn.Send()
	}
	budget := &r.pipeline.Budget
	resultBytes := r.held.turn.end()
	r.releaseGrants()

	isStreamedList := res.Stream != nil && res.Type != "" // the other streams, web pages and websockets, have no type
	switch {
	case r.Nested:

	case isStreamedList:
		// The engine's whole result stays in memory until the client has read the list.
		err := r.Conn.CanStream()
		if err != nil {
			return err
		}
		r.held.slot, err = budget.ForLists(r.Party()).Take(r.Party(), 1)
		if err != nil {
			return err
		}
		if resultBytes > freeCost {
			defer budget.Responses.Stalled(r.Party(), r.Conn.Breaker(), resultBytes).Release()
		}

	case res.size() > limits.SmallBody && r.Method != http.MethodHead:
		// With WritesFirst, Conn.Send itself calls CountUnread if it has to wait.
		defer r.Times.Begin(timing.Send).End()
		if !r.WritesFirst {
			r.CountUnread()
		}

	case r.Multiplexed:
		defer r.countIfStalled(min(res.size(), limits.SmallBody))()
	}
	return r.Conn.Send()
}

// CountUnread counts a long response against the budget until Conn.Send returns.
func (r *Request) CountUnread() {
	if res := &r.Response; res.size() > limits.SmallBody {
		r.held.unread = r.pipeline.Budget.Responses.Unread(r.Party(), r.Conn.Breaker(), append(res.Chunks, res.Body)...)
	}
}

const (
	stallTime  = time.Second // how long an HTTP/2 request may wait for its client without being counted
	streamCost = 16 << 10    // the bytes that such a request is counted as, besides its body
)

// countIfStalled counts an HTTP/2 request against the budget from stallTime on, until end is called. The limit on connections
// does not bound stalled requests, since each connection can carry a hundred.
func (r *Request) countIfStalled(bodyBytes int) (end func()) {
	party := r.Party()
	breakOff := r.Conn.Breaker()
	pool := r.pipeline.Budget.Responses
	granted := make(chan *limits.Grant, 1)
	timer := time.AfterFunc(stallTime, func() { granted <- pool.Stalled(party, breakOff, streamCost+bodyBytes) })
	return func() {
		if fired := !timer.Stop(); fired {
			(<-granted).Release()
		}
	}
}
