package fakestripe

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"
)

func (s *Server) Backdate(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, pi := range s.order {
		pi.created -= int64(d.Seconds())
		if pi.dispute != nil {
			pi.dispute.created -= int64(d.Seconds())
		}
		for _, r := range pi.refunds {
			r.created -= int64(d.Seconds())
		}
	}
}

func (s *Server) listIntents(query url.Values) response {
	e := chargeID
	if query.Get("expand[0]") == "data.latest_charge" {
		e = chargeItself
	}
	var all []listed
	for _, pi := range slices.Backward(s.order) {
		all = append(all, listed{pi.id, pi.created, func() any { return pi.object(e) }})
	}
	return pageOf("/v1/payment_intents", all, query)
}

// searchIntents knows only queries for one value of the metadata.
func (s *Server) searchIntents(query string) response {
	var key, value string
	if _, err := fmt.Sscanf(query, "metadata[%q]:%q", &key, &value); err != nil {
		return failed(http.StatusBadRequest, apiError{Type: invalid, Param: "query", Message: "Unsupported query: " + query})
	}
	data := []any{}
	for _, pi := range slices.Backward(s.order) {
		if pi.metadata[key] == value {
			data = append(data, pi.object(chargeID))
		}
	}
	return done("", map[string]any{"object": "search_result", "url": "/v1/payment_intents/search", "has_more": false, "data": data})
}

func (s *Server) listAllRefunds(query url.Values) response {
	var all []listed
	for _, pi := range slices.Backward(s.order) {
		for _, r := range slices.Backward(pi.refunds) {
			all = append(all, listed{r.id, r.created, func() any {
				o := r.object(pi)
				if query.Get("expand[0]") == "data.payment_intent.latest_charge" {
					o["payment_intent"] = pi.object(chargeItself)
				}
				return o
			}})
		}
	}
	return pageOf("/v1/refunds", all, query)
}

type listed struct {
	id      string
	created int64 // unix seconds
	object  func() any
}

func pageOf(path string, all []listed, query url.Values) response {
	since, _ := strconv.ParseInt(query.Get("created[gte]"), 10, 64)
	cursor := slices.IndexFunc(all, func(l listed) bool { return l.id == query.Get("starting_after") })
	all = all[cursor+1:]
	all = slices.DeleteFunc(all, func(l listed) bool { return l.created < since })
	data := []any{}
	for _, l := range all[:min(len(all), pageSize)] {
		data = append(data, l.object())
	}
	return done("", map[string]any{"object": "list", "url": path, "has_more": len(all) > pageSize, "data": data})
}
