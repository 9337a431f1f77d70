package transport

import (
	"fmt"
	"testing"
)

func TestStockSaysWhatFollowsACappedPrice(t *testing.T) {
	h := newGuestServer(t)
	const settings = `,"waiting_room":{"max_active":1,"new_per_minute":60},
		"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":2000,"currency":"EUR"}},
		"ticket_types":{"first":{"gold":{"amount":3000,"currency":"EUR"}},"second":{"gold":{"amount":4000,"currency":"EUR"}}},
		"ticket_type_info":{%s}`
	for i, c := range []struct {
		info                  string
		left, later, laterMax any
	}{
		{`"first":{"preselect":true,"tickets":2}`, 2, 5000, nil},
		{`"first":{"preselect":true,"tickets":2},"second":{"preselect":true}`, 2, 4000, nil},
		{`"first":{"preselect":true,"tickets":2},"second":{"preselect":true,"tickets":1}`, 2, 4000, 5000},
		{`"first":{"preselect":true,"tickets":100000}`, nil, nil, nil},
		{`"first":{"preselect":true}`, nil, nil, nil},
	} {
		event := h.night("hall", 1+i, fmt.Sprintf(settings, c.info))
		const gold, grey = "nights.0.stock.categories.0.", "nights.0.stock.categories.1."
		h.get("/v1/events/" + event + "/room/progress").is(200).fields(fields{
			gold + "price": 3000, gold + "type_left": c.left, gold + "later_price": c.later, gold + "later_max_price": c.laterMax,
			grey + "price": 2000, grey + "type_left": nil,
		})
	}
}
