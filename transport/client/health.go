package client

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"
)

// A node that is paused or cut off from the majority causes no error for many seconds, and a slow payment or an election looks the same.
// So a server is judged by a probe, and only in comparison with the others.
const (
	// probeTarget is a cheap read that needs a majority, and no permission.
	probeTarget = "/v1/events?limit=1&consistency=linearizable"

	suspectAfter = time.Second            // a request without a response causes a check this often
	routineCheck = 5 * time.Second        // a server in use is checked this often, since one that is cut off still serves reads
	headStart    = 500 * time.Millisecond // of the server's probe, before the other servers are probed
	grace        = time.Second            // how much later than another server it may respond
	checkTimeout = 10 * time.Second       // longer than a node waits for a leader
)

type health struct {
	mu        sync.Mutex // held during a check
	checkedAt time.Time
	lost      bool // another server has responded, and this one has not
}

// watch calls lost if s turns out to be unresponsive before ctx ends or stop is called.
func (s *server) watch(ctx context.Context, lost func()) (stop func()) {
	if len(s.cluster.servers) == 1 {
		return func() {}
	}
	s.checkRoutinely()
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(suspectAfter, func() {
		for ctx.Err() == nil {
			if s.isLost(suspectAfter) && ctx.Err() == nil {
				lost()
			}
			select {
			case <-time.After(suspectAfter):
			case <-ctx.Done():
			}
		}
	})
	return func() {
		cancel()
		timer.Stop()
	}
}

func (s *server) checkRoutinely() {
	if !s.health.mu.TryLock() {
		return
	}
	defer s.health.mu.Unlock()
	if time.Since(s.health.checkedAt) > routineCheck {
		go s.isLost(routineCheck)
	}
}

// isLost reports whether s is unresponsive, by a check that is no older than maxAge. A failed check moves the client to another server.
func (s *server) isLost(maxAge time.Duration) bool {
	h := &s.health
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.checkedAt) < maxAge {
		return h.lost
	}
	better := s.findBetter()
	h.checkedAt = time.Now()
	h.lost = better != nil
	if h.lost {
		s.cluster.leave(s, avoidAfterSilence, better)
	}
	return h.lost
}

// findBetter returns a server that passes the probe while s does not, or nil.
func (s *server) findBetter() *server {
	ctx, cancel := context.WithTimeout(context.Background(), checkTimeout)
	defer cancel()
	passed := make(chan *server, len(s.cluster.servers))
	probe := func(target *server) {
		if target.passesProbe(ctx) {
			passed <- target
		}
	}

	go probe(s)
	var better *server
	var graceOver <-chan time.Time
	headStartOver := time.After(headStart)
	for {
		select {
		case <-headStartOver:
			for _, other := range s.cluster.others(s) {
				go probe(other)
			}
		case healthy := <-passed:
			if healthy == s {
				return nil
			}
			if better == nil {
				better = healthy
				graceOver = time.After(grace)
			}
		case <-graceOver:
			return better
		case <-ctx.Done():
			return better
		}
	}
}

// passesProbe accepts a refusal, as by a rate limit, because it shows that s is alive. A server of another cluster responds with 503.
func (s *server) passesProbe(ctx context.Context) bool {
	response, err := s.cluster.http.Do(s.newRequest(ctx, http.MethodGet, probeTarget, nil))
	if err != nil {
		return false
	}
	defer response.Body.Close()
	_, err = io.Copy(io.Discard, response.Body) // so that the connection is kept
	return err == nil && response.StatusCode < http.StatusInternalServerError
}
