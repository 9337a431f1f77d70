package upstream

import (
	"encoding/json"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/request"
)

// throttle stops floods at the gateway by replaying a node's 429 until the caller may retry. It covers the limits per holder and
// on joins, which depend on whether a token is valid, and only a node knows that.
type throttle struct {
	mu       sync.RWMutex
	refusals map[throttleKey]refusal
}

// throttleKey has either credentials or a network.
type throttleKey struct {
	class         Class
	authorization string
	network       netip.Prefix
}

type refusal struct {
	link.Response
	retry time.Time // when Retry-After ends
	until time.Time // when the node is asked again
}

const (
	maxRefusals = 4096
	// minRefusal, the shortest time in the cache, is the interval between a holder's calls at the default limit.
	minRefusal = 50 * time.Millisecond
)

func (t *throttle) find(c *link.Client, class Class) (link.Response, bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if len(t.refusals) == 0 || c.Authorization == "" {
		return link.Response{}, false
	}

	// API keys have no limit by address.
	r := t.refusals[throttleKey{class: class, authorization: c.Authorization}]
	now := time.Now()
	if !now.Before(r.until) && !access.IsSecret(request.BearerToken(c.Authorization)) {
		r = t.refusals[throttleKey{class: class, network: guest.NetworkOf(c.Address)}]
	}
	if !now.Before(r.until) {
		return link.Response{}, false
	}
	secondsLeft := int((r.retry.Sub(now) + time.Second - 1) / time.Second)
	r.Header = http.Header{"Retry-After": {strconv.Itoa(secondsLeft)}}
	return r.Response, true
}

func (t *throttle) note(c *link.Client, class Class, res link.Response) {
	if res.Status != http.StatusTooManyRequests {
		return
	}
	if access.IsSecret(request.BearerToken(c.Authorization)) {
		return // a shop's key has hit the limit for one of its visitors, which must not stop its other visitors
	}

	who, ok := limitedCaller(c, class, res.Body)
	if !ok {
		return
	}
	if c.Authorization == "" { // the caller was identified by some other header, which a throttleKey cannot hold
		return
	}

	// Retry-After is rounded up, so ask the node again up to a second before it ends.
	seconds, _ := strconv.Atoi(res.Header.Get("Retry-After"))
	now := time.Now()
	wait := time.Duration(max(seconds, 1)) * time.Second
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.refusals == nil || len(t.refusals) >= maxRefusals { // forget all; a caller who still floods is cached again after one call
		t.refusals = map[throttleKey]refusal{}
	}
	t.refusals[who] = refusal{Response: res, retry: now.Add(wait), until: now.Add(max(wait-time.Second, minRefusal))}
}

func limitedCaller(c *link.Client, class Class, body []byte) (throttleKey, bool) {
	// The detail begins with the name of the limit.
	var doc struct{ Detail string }
	_ = json.Unmarshal(body, &doc)
	limit, _, _ := strings.Cut(doc.Detail, ":")
	switch {
	case limit == limits.HolderCalls.String():
		return throttleKey{class: class, authorization: strings.Clone(c.Authorization)}, true
	case class != Join:
		// Joining a waiting list counts for the limits on joins too, but is in the class of writes. Caching its refusal would
		// block all other writes.
		return throttleKey{}, false
	case limit == limits.HolderJoins.String():
		return throttleKey{class: class, authorization: strings.Clone(c.Authorization)}, true
	case limit == limits.AddressJoins.String():
		return throttleKey{class: class, network: guest.NetworkOf(c.Address)}, true
	}
	return throttleKey{}, false
}
