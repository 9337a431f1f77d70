// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"
)

const reportInterval = 2 * time.Second

// counts is a report of the site's health. Slow includes the requests that have failed.
type counts struct {
	Requests int `json:"requests"`
	Slow     int `json:"slow"`
}

// health measures how long the site takes to begin its responses. A room with an automatic pace lets fewer visitors in while the site
// struggles.
type health struct {
	usher     *usher
	threshold time.Duration

	mu       sync.Mutex
	requests int                 // since the last report
	slow     map[string]int      // the slow ones among them, by the visitor's ticket
	worst    string              // the ticket with the most slow requests, in the latest report that had any
	waiting  map[*probe]struct{} // the requests that have not been counted yet
}

// probe times one request. Its clock stands still while the site waits for the visitor's upload.
type probe struct {
	health  *health
	request context.Context
	ticket  string

	// These are guarded by health.mu.
	began       time.Time // moved forward by each pause
	pausedAt    time.Time // zero: the clock runs
	uploadError bool
}

func (h *health) begin(request context.Context, ticket string) *probe {
	p := &probe{health: h, request: request, ticket: ticket, began: time.Now()}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.waiting[p] = struct{}{}
	return p
}

// isSlow reports whether the request has passed the threshold. The caller holds health.mu.
func (p *probe) isSlow() bool {
	if p.pausedAt.IsZero() {
		return time.Since(p.began) >= p.health.threshold
	}
	return p.pausedAt.Sub(p.began) >= p.health.threshold
}

// end counts the request, unless it was counted while it hung, or the visitor has broken it off before it was slow.
func (p *probe) end(status int) {
	h := p.health
	h.mu.Lock()
	defer h.mu.Unlock()
	_, uncounted := h.waiting[p]
	delete(h.waiting, p)
	slow := p.isSlow()
	brokenOff := p.uploadError || p.request.Err() == context.Canceled
	if !uncounted {
		return
	}
	if brokenOff && !slow {
		return
	}
	h.requests++
	failed := status >= 500 && status != http.StatusNotImplemented // any visitor can cause a 501, by sending an unknown method
	if slow || failed {
		h.slow[p.ticket]++
	}
}

// take returns the counts since its last call. They include the requests that still hang, or a site that has stopped responding
// would look idle.
func (h *health) take() counts {
	h.mu.Lock()
	defer h.mu.Unlock()
	for p := range h.waiting {
		if p.isSlow() {
			delete(h.waiting, p)
			h.requests++
			h.slow[p.ticket]++
		}
	}
	h.capWorstVisitor()

	taken := counts{Requests: h.requests}
	for _, n := range h.slow {
		taken.Slow += n
	}
	h.requests = 0
	clear(h.slow)
	return taken
}

// capWorstVisitor lowers the highest count of slow requests to the runner-up's, so that one visitor who keeps calling a broken
// page cannot stop the line. The caller holds mu.
func (h *health) capWorstVisitor() {
	if len(h.slow) == 0 {
		return
	}
	previous := h.worst
	for ticket, n := range h.slow {
		if n > h.slow[h.worst] {
			h.worst = ticket
		}
	}

	// If nobody else was slow, the visitor counts once, because a quiet site may be slow for a different visitor in each report. But a
	// visitor who was also the worst last time then counts for nothing.
	limit := 1
	if h.worst == previous {
		limit = 0
	}

	for ticket, n := range h.slow {
		if ticket != h.worst {
			limit = max(limit, n)
		}
	}
	h.slow[h.worst] = limit
}

func (h *health) report(ctx context.Context) {
	taken := h.take()
	if taken.Requests > 0 {
		_ = h.usher.report(ctx, taken) // a failure is logged, and old counts would only mislead the pace
	}
}

type upload struct {
	io.ReadCloser
	probe *probe
}

func (u upload) Read(into []byte) (int, error) {
	p := u.probe
	p.health.mu.Lock()
	p.pausedAt = time.Now()
	p.health.mu.Unlock()

	n, err := u.ReadCloser.Read(into)

	p.health.mu.Lock()
	defer p.health.mu.Unlock()
	p.began = p.began.Add(time.Since(p.pausedAt))
	p.pausedAt = time.Time{}
	if err != nil && err != io.EOF {
		p.uploadError = true
	}
	return n, err
}
