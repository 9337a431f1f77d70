package fakestripe

import (
	"maps"
	"net/http"
	"time"
)

// This file imitates Stripe's limits on the rate and the concurrency of requests.

// Limits bounds the requests; a Server returns 429 to those beyond it. 0 means no limit. The rates
// are counted over the last second.
type Limits struct {
	PerSecond   int // of all requests
	PerEndpoint int // of those to one endpoint, such as POST /v1/payment_intents
	AtOnce      int // requests in progress
}

// usage counts requests. Their times are in order of arrival. Server.mu guards the fields.
type usage struct {
	all       []time.Time
	endpoints map[Op][]time.Time
	inFlight  int
	refused   map[string]int // by Stripe-Rate-Limited-Reason
}

// limited returns Stripe's name for the limit that a request exceeds. If it exceeds none, limited counts the request and returns "",
// and the caller must call requestEnded afterwards.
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

// Limited returns the number of requests that were refused, by Stripe-Rate-Limited-Reason.
func (s *Server) Limited() map[string]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.usage.refused)
}

func tooMany(w http.ResponseWriter, reason string) {
	w.Header().Set("Stripe-Rate-Limited-Reason", reason)
	failed(http.StatusTooManyRequests, apiError{Type: invalid, Code: "rate_limit", Message: "too many requests"}).write(w, false)
}
