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

// throttle caches a node's 429 responses, and replays them until the caller may retry, so that floods end here. A gateway limits
// calls by address itself, but only nodes know whose token is valid, and so which calls count for a holder or as joins.
type throttle struct {
	mu       sync.RWMutex
	refusals map[throttleKey]refusal
}

// throttleKey identifies a rate-limited caller by either its credentials or its network.
type throttleKey struct {
	class         Class
	authorization string
	network       netip.Prefix
}

// refusal is a cached 429 response.
type refusal struct {
	link.Response
	retry, until time.Time // when Retry-After ends, and when the node is asked again
}

const (
	maxRefusals = 4096
	// minRefusal is the time that the default limit allows for each call of a holder.
	minRefusal = 50 * time.Millisecond
)

// find returns the cached 429 response for a client's calls of this class, if one is still in force.
func (t *throttle) find(c *link.Client, class Class) (link.Response, bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if len(t.refusals) == 0 || c.Authorization == "" {
		return link.Response{}, false
	}
	r := t.refusals[throttleKey{class: class, authorization: c.Authorization}]
	now := time.Now()
	if !now.Before(r.until) && !access.IsSecret(request.BearerToken(c.Authorization)) { // keys have no limit by address
		r = t.refusals[throttleKey{class: class, network: guest.NetworkOf(c.Address)}]
	}
	if !now.Before(r.until) {
		return link.Response{}, false
	}
	r.Header = http.Header{"Retry-After": {strconv.Itoa(int((r.retry.Sub(now) + time.Second - 1) / time.Second))}}
	return r.Response, true
}

// note caches a node's response if it is a 429 for a limit that the gateway cannot apply itself.
func (t *throttle) note(c *link.Client, class Class, res link.Response) {
	if res.Status != http.StatusTooManyRequests {
		return
	}
	if access.IsSecret(request.BearerToken(c.Authorization)) {
		return // a backend has met the limit of one visitor, which must not stop its other visitors
	}

	// The problem's detail begins with the name of the limit, which tells whether it counts by holder or by network.
	var doc struct{ Detail string }
	_ = json.Unmarshal(res.Body, &doc)
	who := throttleKey{class: class}
	switch limit, _, _ := strings.Cut(doc.Detail, ":"); {
	case limit != limits.HolderCalls.String() && class != Join: // a waiting list counts joins too, but other writes do not
		return
	case limit == limits.HolderCalls.String(), limit == limits.HolderJoins.String():
		who.authorization = strings.Clone(c.Authorization)
	case limit == limits.AddressJoins.String():
		who.network = guest.NetworkOf(c.Address)
	default:
		return
	}
	if c.Authorization == "" { // an application knows its callers by other headers
		return
	}

	// Retry-After is rounded up, so ask the node again up to a second before it ends.
	seconds, _ := strconv.Atoi(res.Header.Get("Retry-After"))
	now := time.Now()
	wait := time.Duration(max(seconds, 1)) * time.Second
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.refusals == nil || len(t.refusals) >= maxRefusals { // those who still flood are back after one call
		t.refusals = map[throttleKey]refusal{}
	}
	t.refusals[who] = refusal{Response: res, retry: now.Add(wait), until: now.Add(max(wait-time.Second, minRefusal))}
}
