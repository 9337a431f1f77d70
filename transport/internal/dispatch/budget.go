package dispatch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// This file, turn.go and result.go alone charge requests to the budget: the pools of memory, slots and CPU turns of which each
// caller has a share (limits.Budget). A request with a small body and a small response takes nothing from it.

// The estimated memory of a body, including the values that are parsed from it.
const (
	bodyFactor  = 16  // bytes for each byte of a body
	patchFactor = 100 // the same for a merge patch, which is decoded into maps
	maxBodyCost = 48 << 20
	freeCost    = bodyFactor * limits.SmallBody // costs up to this are not charged
)

// How long a request waits for its share.
const (
	memoryTimeout = 5 * time.Second
	turnTimeout   = 10 * time.Second
	uploadTimeout = 20 * time.Second // for a slot, and for the turn of a write, which may be behind an upload
)

// An HTTP/2 request that has waited stallTime for its client is counted as streamCost bytes, besides its body.
const (
	stallTime  = time.Second
	streamCost = 16 << 10
)

// held is what a request has taken from the budget. Each field may be nil.
type held struct {
	memory, slot *limits.Grant
	unread       *limits.Grant // of a long response, until Send returns
	turn         *turn         // of a costly call, or of a large body while it is parsed
}

// Party returns whose shares the request uses.
func (r *Request) Party() limits.Party {
	switch {
	case r.ctx == nil: // it was rejected before it was authenticated
		return limits.VisitorParty(r.Caller.Address)
	case r.Resource.FromServers && !r.Nested:
		return limits.ProviderParty()
	}
	return limits.PartyOf(r.Caller)
}

// Memory returns the request's grant of memory, for a call that collects more. It is released before the response is sent.
func (r *Request) Memory() *limits.Grant {
	if r.held.memory == nil {
		r.held.memory = r.pipeline.Budget.Requests.Open(r.Party())
	}
	return r.held.memory
}

// costOf returns what a body of n bytes is counted as.
func (r *Request) costOf(n int) int {
	factor := bodyFactor
	switch {
	case r.upload: // the upload slots bound the memory for parsing
		factor = 1
	case r.Method == http.MethodPatch:
		factor = patchFactor
	}
	if n <= min(limits.SmallBody, freeCost/factor) {
		return 0
	}
	return min(n, maxBodyCost/factor) * factor
}

// reserve takes n more bytes of memory, if n is positive.
func (r *Request) reserve(n int) error {
	if n <= 0 {
		return nil
	}
	defer r.Times.Begin(timing.Queue).End()
	return r.Memory().Wait(r.Context(), n, memoryTimeout)
}

// usualBody is the first size of the buffer for a body of unknown length.
const usualBody = 512

// readBody reads a body of at most limit bytes. It must arrive within the timeout, and may not pause for longer than
// [request.BodyTimeout]. A body whose declared length is too large is not read at all.
//
// A declared length costs its sender nothing, so the buffer grows as bytes arrive, and the memory for parsing is taken last.
func (r *Request) readBody(limit int64, timeout time.Duration) ([]byte, error) {
	from, declared := r.Conn.OpenBody(limit)
	if max(declared, int64(len(r.Text))) > limit {
		return nil, request.TooLarge(limit)
	}
	if r.Text != "" {
		return []byte(r.Text), r.reserve(r.costOf(len(r.Text)))
	}
	size, paid := int(min(declared, limits.SmallBody)), 0 // only a hint: an application's middleware may have decompressed the body
	if size < 0 {
		size = usualBody
	}
	if r.Multiplexed && !r.upload {
		defer r.countStall(size)()
	}
	body, end := make([]byte, 0, size+1), time.Now().Add(timeout) // one more byte, to see the end
	r.Conn.SetReadDeadline(end)
	for {
		if timeout > request.BodyTimeout {
			r.Conn.SetReadDeadline(time.Now().Add(min(request.BodyTimeout, time.Until(end))))
		}
		wait := r.Times.Begin(timing.Receive)
		n, err := from.Read(body[len(body):cap(body)])
		wait.End()
		_, over := err.(*http.MaxBytesError)
		body = body[:len(body)+n]
		switch {
		case over || int64(len(body)) > limit:
			return nil, request.TooLarge(limit)
		case err == io.EOF:
			r.Conn.SetReadDeadline(time.Time{}) // net/http would otherwise cancel the request's context
			return body, r.reserve(r.costOf(len(body)) - paid)
		case errors.Is(err, os.ErrDeadlineExceeded):
			return nil, tooSlow(timeout, err)
		case err != nil:
			return nil, problem.BadField("body", "ended before it was complete")
		case len(body) > size:
			larger := min(max(4*size, usualBody), int(limit))
			if int(declared) >= len(body) {
				larger = min(larger, int(declared))
			}
			if larger > limits.SmallBody {
				if err := r.reserve(larger - paid); err != nil {
					return nil, err
				}
				paid = larger
			}
			body = append(make([]byte, 0, larger+1), body...)
			size = larger
		}
	}
}

func tooSlow(timeout time.Duration, cause error) error {
	detail := fmt.Sprintf("the body did not arrive within %v", timeout)
	if timeout > request.BodyTimeout {
		detail += fmt.Sprintf(", or paused for %v", request.BodyTimeout)
	}
	return &problem.Problem{Kind: problem.BodyTooSlow, Detail: detail, Cause: cause}
}

// Upload is RawBody for a file that can take far more memory than its size to parse. It then waits for a slot, which it
// holds until the call has ended. So an upload that is slow to arrive blocks no other.
func (r *Request) Upload(limit int64, timeout time.Duration) (body []byte, ok bool) {
	r.upload = true
	body, ok = r.RawBody(limit, timeout)
	if ok {
		r.err = r.takeUploadSlot()
	}
	return body, ok && r.err == nil
}

// UploadJSON is Upload for JSON that is sent often, and is mostly small. Up to largeBody it counts as other JSON does, and needs
// neither a slot nor a turn. A larger body calls ready first, so that it holds neither while it waits for that.
func (r *Request) UploadJSON(limit int64, timeout time.Duration, ready func(context.Context) error) (body []byte, ok bool) {
	r.upload = true
	body, ok = r.RawBody(limit, timeout)
	if !ok || len(body) <= limits.SmallBody {
		return body, ok
	}
	if len(body) <= largeBody {
		r.err = r.reserve((bodyFactor - 1) * len(body)) // RawBody has counted it once
	} else if r.err = ready(r.Context()); r.err == nil {
		r.err = r.takeUploadSlot()
	}
	return body, r.err == nil
}

// takeUploadSlot waits for a slot, and then for the turn of a costly write.
func (r *Request) takeUploadSlot() (err error) {
	r.costlyWrite = true
	wait := r.Times.Begin(timing.Queue)
	r.held.slot, err = r.pipeline.Budget.Uploads.Wait(r.Context(), r.Party(), 1, uploadTimeout)
	wait.End()
	if err != nil {
		return err
	}
	return r.takeWriteTurn()
}

// IsUpload reports whether the body is read by Upload or UploadJSON.
func (r *Request) IsUpload() bool { return r.upload }

// WaitsForFeed takes a slot for waiting for the feed, or rejects the request. It does nothing for an invalid request.
func (r *Request) WaitsForFeed() {
	if r.Err() == nil {
		r.held.slot, r.err = r.pipeline.Budget.FeedWaits.Take(r.Party(), 1)
	}
	r.held.turn.Pause() // an application's own engine may wait without pausing. Ours takes a turn for each page
}

// countStall counts a request that holds n bytes if it still waits for its client after stallTime, until end is called. The
// limit on connections does not bound such requests if each connection can have a hundred.
func (r *Request) countStall(n int) (end func()) {
	party := r.Party()
	cut := r.Conn.Breaker()
	pool := r.pipeline.Budget.Responses
	counted := make(chan *limits.Grant, 1)
	timer := time.AfterFunc(stallTime, func() { counted <- pool.Stalled(party, cut, streamCost+n) })
	return func() {
		if !timer.Stop() {
			(<-counted).Release()
		}
	}
}

// send sends the response. Sending takes as long as the client likes, so the request first gives back all that it held, and
// then holds only what the response needs.
func (r *Request) send() (err error) {
	res := &r.Response
	b := &r.pipeline.Budget
	result := r.held.turn.end()
	r.giveBack()
	switch {
	case r.Nested: // its batch or websocket counts it
	case res.Stream != nil && res.Type != "": // a list; pages and websockets have no type
		if err = r.Conn.CanStream(); err == nil {
			r.held.slot, err = b.ForLists(r.Party()).Take(r.Party(), 1)
		}
		if err == nil && result > freeCost { // the list is written from it
			defer b.Responses.Stalled(r.Party(), r.Conn.Breaker(), result).Release()
		}
	case res.size() > limits.SmallBody && r.Method != http.MethodHead:
		defer r.Times.Begin(timing.Send).End()
		if !r.WritesFirst {
			r.CountUnread()
		}
	case r.Multiplexed:
		defer r.countStall(min(res.size(), limits.SmallBody))()
	}
	if err != nil {
		return err
	}
	return r.Conn.Send()
}

// CountUnread counts a long response until Send returns.
func (r *Request) CountUnread() {
	if res := &r.Response; res.size() > limits.SmallBody {
		r.held.unread = r.pipeline.Budget.Responses.Unread(r.Party(), r.Conn.Breaker(), append(res.Parts, res.Body)...)
	}
}

func (r *Request) giveBack() {
	r.held.turn.end()
	r.held.memory.Release()
	r.held.slot.Release()
	r.held.unread.Release()
	r.held = held{}
}
