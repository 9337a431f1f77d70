package transport

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// capTypes gives the test event one early bird, and one ticket of a reserved type.
func (h *testServer) capTypes(headers ...string) {
	h.Helper()
	const price = `{"gold":{"amount":4000,"currency":"EUR"}}`
	h.patch(testEvent, `{"ticket_types":{"early":`+price+`,"crew":`+price+`},"reserved_types":{"crew":{}},
		"ticket_type_info":{"early":{"tickets":1,"preselect":true},"crew":{"tickets":1}}}`, headers...).is(200)
}

func (h *testServer) holdOfType(seat, ticketType string, headers ...string) reply {
	h.Helper()
	return h.claim(testEventID, "ann", fmt.Sprintf(`"seats":[{"seat_id":%q,"ticket_type":%q}]`, seat, ticketType), headers...).is(201)
}

func (a reply) earlyIs(status string) reply {
	return a.field("limited_types.early", status).lacks("crew")
}

func TestStatusOfTypesIsSent(t *testing.T) {
	test := func(n *keyedNode, g *testServer) {
		c := g.dial("")
		c.followSettings(1).lacks("limited_types")
		n.capTypes(n.admin)
		c.next("settings").earlyIs("on_sale")
		first := n.holdOfType("s0", "early", n.shop)
		c.next("settings").earlyIs("sold_out").fields(fields{"settings_version": 2, "event": nil})
		g.dial("").followSettings(1).earlyIs("sold_out")
		n.delete(first.location(), n.shop).is(204)
		c.next("settings").earlyIs("on_sale")

		n.patch(testEvent, `{"ticket_type_info":{"early":{"tickets":2}}}`, n.admin).is(200)
		c.next("settings").earlyIs("on_sale")
		n.holdOfType("s0", "early", n.shop)
		n.holdOfType("s2", "crew", n.admin)
		c.checkQuiet()

		hold := n.claim(testEventID, "ann", `"seat_ids":["s4"]`, n.shop).is(201).str("hold_id")
		booking := n.payWith(hold, `{"method":"sandbox"}`, n.shop).is(201).location()
		c.checkQuiet()
		n.post(booking+"/move", `{"ticket_types":{"s4":"early"}}`, n.admin).is(200) // changes no seat
		start := time.Now()
		c.next("settings").earlyIs("sold_out").require(time.Since(start) < 3*time.Second, "it took %v", time.Since(start))

		until := time.Now().Add(5 * time.Second).Format(time.RFC3339)
		n.patch(testEvent, `{"ticket_type_info":{"early":{"tickets":null,"until":"`+until+`"}}}`, n.admin).is(200)
		c.next("settings").earlyIs("on_sale")
		c.next("settings").earlyIs("ended")
	}
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t)
		test(n, n.testServer)
	})
	atEachDepth(t, test)
}

func TestAFlappingTypeIsCoalesced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		h.capTypes()
		c, late := h.dial(""), h.dial("")
		c.followSettings(1)
		hold := h.holdOfType("s0", "early")
		c.next("settings").earlyIs("sold_out")

		h.delete(hold.location()).is(204)
		time.Sleep(200 * time.Millisecond) // virtual time, for a few ticks
		late.followSettings(1).earlyIs("on_sale")
		h.holdOfType("s0", "early")
		for _, c := range []*client{c, late} {
			c.next("settings").earlyIs("sold_out")
			c.checkQuiet()
		}
	})
}

// TestCachesFollowTypeStates makes changes that affect neither the seats nor the settings.
func TestCachesFollowTypeStates(t *testing.T) {
	for path, event := range map[string]string{testEvent: "", "/v1/events": "items.0."} {
		synctest.Test(t, func(t *testing.T) {
			h := newServer(t)
			h.capTypes()
			in := func(d time.Duration) string { return time.Now().Add(d).Format(time.RFC3339) }
			h.patch(testEvent, fmt.Sprintf(`{"reserved_types":null,"ticket_type_info":{"early":{"tickets":2,"from":%q,"until":%q}}}`, in(5*time.Second), in(10*time.Second))).is(200)
			booking := h.pay(h.hold("s0")).is(201).location()
			h.settled(booking)
			last := h.get(path).fields(fields{event + "ticket_type_states.early.status": "upcoming", event + "ticket_type_info.early.preselect": true, event + "ticket_types.early.gold.amount": 4000})
			changesTo := func(status string, left int) {
				t.Helper()
				last = h.get(path, "If-None-Match: "+last.header.Get("ETag")).is(200).
					fields(fields{event + "ticket_type_states.early.status": status, event + "ticket_type_states.early.left": left})
				h.get(path, "If-None-Match: "+last.header.Get("ETag")).is(304)
			}
			time.Sleep(6 * time.Second)
			changesTo("on_sale", 2)
			h.post(booking+"/move", `{"ticket_types":{"s0":"early"}}`).is(200)
			changesTo("on_sale", 1)
			time.Sleep(6 * time.Second)
			changesTo("ended", 1)
		})
	}
}
