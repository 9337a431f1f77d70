package dispatch

import (
	"net/http"
	"time"

	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/limits"
)

// The budget (limits.Budget) keeps one caller from exhausting the server. It consists of pools: of memory, of turns on a CPU, and
// of slots for long operations such as uploads. Each party, which is a caller or a group of callers, has a share of every pool.
// A grant is an amount that has been taken from a pool, and must be released.
//
// This file tracks a request's grants, and counts its response while the client reads it. Bodies are counted in body.go, CPU time
// in turn.go, and large results in result.go. A request with a small body and a small response takes nothing from the budget.

// grants holds what one request has taken from the budget. Each field may be nil.
type grants struct {
	memory *limits.Grant // for the body, and for what the call collects
	slot   *limits.Grant // for an upload, a wait for the booking feed, or a streamed list
	unread *limits.Grant // for a long response, until Conn.Send returns
	turn   *turn         // for a costly call, or for a large body while it is parsed
}

// releaseGrants returns everything that the request has taken from the budget.
func (r *Request) releaseGrants() {
	r.held.turn.end()
	r.held.memory.Release()
	r.held.slot.Release()
	r.held.unread.Release()
	r.held = grants{}
}

// These are the longest times for which a request waits for a grant.
const (
	memoryTimeout = 5 * time.Second
	turnTimeout   = 10 * time.Second
	uploadTimeout = 20 * time.Second // for an upload slot, and for the turn of a write, which may be queued behind an upload
)

// Party returns the party whose shares the request uses.
func (r *Request) Party() limits.Party {
	switch {
	case r.ctx == nil: // the request was rejected before it was authenticated
		return limits.VisitorParty(r.Caller.Address)
	case r.Resource.IsProviderWebhook && !r.Nested: // a payment provider's webhook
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

// reserve waits until the request is granted this much more memory. It does nothing unless bytes is positive.
func (r *Request) reserve(bytes int) error {
	if bytes <= 0 {
		return nil
	}
	defer r.Times.Begin(timing.Queue).End()
	return r.Memory().Wait(r.Context(), bytes, memoryTimeout)
}

// WaitsForFeed prepares a long poll of the booking feed. It takes a slot, and rejects the request if none is free. An invalid request
// takes no slot.
func (r *Request) WaitsForFeed() {
	if r.Err() == nil {
		r.held.slot, r.input.err = r.pipeline.Budget.FeedWaits.Take(r.Party(), 1)
	}
	// Give up the CPU turn now, because an interceptor may wait without doing so. The engine takes a new turn for each page.
	r.held.turn.Pause()
}

// send sends the response. A slow client can make that take long, so the request first releases all its grants, and then takes only what
// the response needs.
//
// If a caller's unread responses exceed its share, the budget drops the earlier ones. It aborts each with the function that Conn.Breaker
// returns.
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
		// The enclosing batch or websocket counts the response.

	case isStreamedList:
		// A streamed list takes a slot. The engine's whole result stays in memory until the client has read the list. If that result is
		// larger than freeCost, Stalled charges it to the caller's share meanwhile.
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
		// A long body is counted until the client has read it. With WritesFirst, Conn.Send itself calls CountUnread if it has to wait.
		defer r.Times.Begin(timing.Send).End()
		if !r.WritesFirst {
			r.CountUnread()
		}

	case r.Multiplexed:
		// A short response over HTTP/2 is counted only if the client does not read it.
		defer r.countIfStalled(min(res.size(), limits.SmallBody))()
	}
	return r.Conn.Send()
}

// CountUnread counts a long response against the budget until Conn.Send returns. It does nothing for a short response.
func (r *Request) CountUnread() {
	if res := &r.Response; res.size() > limits.SmallBody {
		r.held.unread = r.pipeline.Budget.Responses.Unread(r.Party(), r.Conn.Breaker(), append(res.Chunks, res.Body)...)
	}
}

const (
	stallTime  = time.Second // how long an HTTP/2 request may wait for its client without being counted
	streamCost = 16 << 10    // the bytes that such a request is counted as, besides its body
)

// countIfStalled counts an HTTP/2 request and its bodyBytes against the budget, from stallTime after this call until end is called.
// The limit on connections does not bound stalled requests, since each connection can carry a hundred of them.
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
