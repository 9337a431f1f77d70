package client

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
)

// clusterHeader is in each of Usher's responses to a write, so it tells them from a proxy's. In a request, it names the cluster that may
// serve it, and a server of another cluster responds with 503.
const clusterHeader = "Usher-Cluster"

// These values of clusterHeader are not names.
const (
	anyCluster  = "any"     // in a request, accepts every cluster
	liveCluster = "live"    // in a request, accepts every cluster but an isolated copy
	unnamed     = "unnamed" // in a response, the server cannot name its cluster
)

// greetingPath is a read that fails with another cluster's key. A command with several servers learns its cluster's name there.
const greetingPath = "/v1/caller"

// identity keeps the requests to a list of servers in one cluster. A nil identity is that of a single server, and asks for none.
type identity struct {
	greeting sync.Once

	mu       sync.Mutex
	wanted   string
	isolated []bool // for each server, whether it has refused liveCluster
}

func (i *identity) addTo(h http.Header) {
	if i == nil {
		return
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	h.Set(clusterHeader, i.wanted)
}

// learn takes the name in a successful response. It changes when a restored cluster has replaced the old one.
func (i *identity) learn(req *http.Request, res *http.Response) {
	name := res.Header.Get(clusterHeader)
	isAuthenticated := req.Method != http.MethodGet || strings.HasSuffix(req.URL.Path, greetingPath) // other reads may ignore the key
	if i == nil || name == "" || name == unnamed || !isAuthenticated {
		return
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.wanted == req.Header.Get(clusterHeader) {
		i.wanted = name
	}
}

// noteRefusal lets a command use an isolated copy once all its servers have turned out to be in one, as in a rehearsal.
func (i *identity) noteRefusal(server int, err error) {
	if p, ok := errors.AsType[*Problem](err); !ok || p.Code != "wrong_cluster" {
		return
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.isolated[server] = true
	if i.wanted == liveCluster && !slices.Contains(i.isolated, false) {
		i.wanted = anyCluster
	}
}

// ownFields has a field of every response that servers of version 19 give to a write. Those lack clusterHeader.
var ownFields = strings.Fields(`answers booking_id challenge changed chart_id command erasure_id event_id event_ids groups hold_id holder_id
	items messages node_id not_moved refund revision room_id seat_ids url venue_id venues waitlisted withdrawn`)

// isUshersSuccess reports whether a 2xx response to a write comes from Usher. A proxy may respond so with a receipt of its own.
func isUshersSuccess(res *http.Response, body []byte) bool {
	if res.Header.Get(clusterHeader) != "" {
		return true
	}
	var fields map[string]json.RawMessage
	if len(body) > 0 && json.Unmarshal(body, &fields) != nil {
		return false
	}
	if len(fields) == 0 {
		return res.Header.Get("X-Request-Id") != "" && (res.StatusCode == http.StatusNoContent || res.StatusCode == http.StatusAccepted)
	}
	return slices.ContainsFunc(ownFields, func(name string) bool { return fields[name] != nil })
}
