package client

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
)

// clusterHeader is in each of Usher's responses to a write, so it tells them from a proxy's. In a request, it names the cluster that may
// serve it.
const clusterHeader = "Usher-Cluster"

// ownFields has a field of every response that servers of version 19 give to a write. Those lack clusterHeader.
var ownFields = strings.Fields(`answers booking_id challenge changed chart_id erasure_id event_id event_ids hold_id holder_id items messages
	refund revision room_id seat_ids url venue_id venues waitlisted withdrawn`)

// isUshersSuccess reports whether a 2xx response to a write comes from Usher. A proxy may respond so with a page or a receipt of its own.
func (r reply) isUshersSuccess() bool {
	if r.cluster != "" {
		return true
	}
	var fields map[string]json.RawMessage
	if r.body != "" && json.Unmarshal([]byte(r.body), &fields) != nil {
		return false
	}
	if len(fields) == 0 {
		return r.requestID != "" && (r.status == http.StatusNoContent || r.status == http.StatusAccepted)
	}
	return slices.ContainsFunc(ownFields, func(name string) bool { return fields[name] != nil })
}

// problem returns the error document of a response, or nil if it is not Usher's. A proxy's may have a code too.
func (r reply) problem() *Problem {
	p, err := unmarshal[Problem](r.body)
	if err != nil || p.Code == "" || !strings.Contains(r.body, `"retryable"`) || p.Help == "" && p.Outcome == "" {
		return nil
	}
	return p
}
