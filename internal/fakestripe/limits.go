package fakestripe

import (
	"maps"
	"net/http"
	"time"
)

// Limits bounds the requests of the last second, and those in flight. A Server returns 429 beyond them. 0 means no limit.
type Limits struct {
	PerSecond   int
	PerEndpoint int
	AtOnce      int
}

// usage is guarded by Server.mu.
type usage struct {
	all       []time.Time
	endpoints map[Op][]time.Time
	inFlight  int
	refused   map[string]int
}

// limited returns Stripe's name for the limit that a request exceeds. After "", the caller must call requestEnded.
func (s *Server) limited(op Op, now time.Time) (reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	u := &s.usage
	l := &s.cfg.Limits
	recent := func(all []time.Time) []time.Time {
		for len(all) > 0 && now.Sub(all[0]) >= time.Second {
			all = all[1:]
		}
		return all
	}
	u.all, u.endpoints[op] = recent(u.all), recent(u.endpoints[op])
	switch {
	case l.PerSecond > 0 && len(u.all) >= l.PerSecond:
		reason = "global-rate"
	case l.PerEndpoint > 0 && len(u.endpoints[op]) >= l.PerEndpoint:
		reason = "endpoint-rate"
	case l.AtOnce > 0 && u.inFlight >= l.AtOnce:
		reason = "global-concurrency"
	}
	if reason != "" {
		u.refused[reason]++
		return reason
	}
	u.all, u.endpoints[op] = append(u.all, now), append(u.endpoints[op], now)
	u.inFlight++
	return ""
}

func (s *Server) requestEnded() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.usage.inFlight--
}

// Limited counts the refused requests by Stripe-Rate-Limited-Reason.
func (s *Server) Limited() map[string]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.usage.refused)
}

func tooMany(w http.ResponseWriter, reason string) {
	w.Header().Set("Stripe-Rate-Limited-Reason", reason)
	failed(http.StatusTooManyRequests, apiError{Type: invalid, Code: "rate_limit", Message: "too many requests"}).write(w, false)
}
