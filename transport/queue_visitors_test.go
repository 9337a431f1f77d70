package transport

import (
	"fmt"
	"testing"
)

func (h guestServer) joinVisitor(event, holder, address string, headers ...string) reply {
	h.Helper()
	body := fmt.Sprintf(`{"holder_id":%q,"visitor_address":%q}`, holder, address)
	return h.post("/v1/events/"+event+"/queue", body, append(headers, h.admin)...)
}

func TestVisitorsShareTheirNetworkWithGuests(t *testing.T) {
	h := newGuestServer(t)
	const smallRoom = `,"waiting_room":{"max_active":1,"new_per_minute":60}`
	event := h.night("hall", 1, withGuests+smallRoom)
	for i := range 7 {
		h.joinVisitor(event, fmt.Sprint("visitor", i), "203.0.113.7").is(201).lacks("network_limit")
	}
	h.joinVisitor(event, "eighth", "::ffff:203.0.113.7").is(201).field("reason", "network_limit")
	h.joinVisitor(event, "other", "198.51.100.9").is(201).lacks("network_limit")

	path := "/v1/events/" + event + "/queue"
	guest := h.guest(event, "", atCampus).auth()
	h.post(path, `{"visitor_address":"198.51.100.9"}`, guest, atCampus).fails(403, "forbidden")
	h.post(path, `{}`, guest, atCampus).is(201).field("reason", "network_limit")

	h.joinVisitor(event, "ann", "203.0.113.7:80").invalid("visitor_address")
	h.joinVisitor(h.night("hall", 2, smallRoom), "ann", "203.0.113.7").fails(403, "guest_checkout_off")
}

func TestVisitorsRateLimitSparesOthers(t *testing.T) {
	h := newGuestServer(t, config(func(c *Config) {
		c.Limits.Callers.HolderJoins = 1
		c.Limits.Callers.AddressJoins = 2
	}))
	event := h.night("hall", 1, withGuests+withIdleRoom)
	h.joinVisitor(event, "ann", "203.0.113.7").is(201)
	h.joinVisitor(event, "ann", "203.0.113.7").fails(429, "rate_limited").has(`"holder-joins:`)
	h.joinVisitor(event, "bob", "203.0.113.7").is(201)
	h.joinVisitor(event, "cy", "203.0.113.7").fails(429, "rate_limited").has(`"address-joins:`)
	h.joinVisitor(event, "cy", "198.51.100.9").is(201)
}

func TestVisitorsAreChallenged(t *testing.T) {
	h := newGuestServer(t, config(func(c *Config) { c.People = PeopleCheck{Join: true} }))
	event := h.night("hall", 1, withGuests+withIdleRoom)
	solution := solve(h.joinVisitor(event, "ann", "203.0.113.7"))
	h.joinVisitor(event, "ann", "203.0.113.7", solution).is(201)
}
