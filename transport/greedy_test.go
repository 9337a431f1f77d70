package transport

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/mail"
)

// One greedy network plays against honest buyers. The rate limits are off, since a patient script stays below them, and
// since they are per process. What the network has is counted from outside: honest buyers pay at once, so all that is held is its.

// The house, and what one network may have of it.
const (
	greedySeats, greedyPit = 1800, 200
	mostHeld               = (greedySeats + greedyPit) / 20
	mostEntries            = 14
	mostMail               = 20
)

// stranger is the mailbox that the greedy network names wherever it can. Its owner is a buyer, and on the staff.
const stranger = "stranger@example.org"

// greedyMoves has the ways to take something, by their calls. Each returns the response to its last request.
var greedyMoves = map[string]func(g *greedy) reply{
	"POST /v1/reservations":                  (*greedy).claimSomething,
	"PATCH /v1/reservations/{hold_id}":       (*greedy).enlargeHold,
	"POST /v1/reservations/{hold_id}/extend": (*greedy).extendHold,
	"DELETE /v1/reservations/{hold_id}":      (*greedy).releaseHold,
	"POST /v1/reservations/{hold_id}/accept": (*greedy).acceptOffer,
	"POST /v1/bookings":                      (*greedy).bookForFree,
	"POST /v1/bookings/{booking_id}/resale":  (*greedy).giveBack,
	"POST /v1/events/{event_id}/queue":       (*greedy).enterBallot,
	"PUT /v1/queue/{ticket}/request":         (*greedy).enlargeRequest,
	"DELETE /v1/queue/{ticket}":              (*greedy).leaveQueue,
	"POST /v1/events/{event_id}/waitlist":    (*greedy).joinWaitlist,
	"PUT /v1/waitlist/{entry_id}/tickets":    (*greedy).changeEntry,
	"DELETE /v1/waitlist/{entry_id}":         (*greedy).leaveWaitlist,
	"POST /v1/guests/codes":                  (*greedy).askForCode,
	"POST /v1/venues/{venue_id}/order-links": (*greedy).askForOrders,
	"POST /v1/sign-in/mail":                  (*greedy).askForStaffLink,
}

// harmlessCalls says why the other writes that a guest may make take nothing.
var harmlessCalls = map[string]string{
	"POST /v1/batch":                                   "it carries other calls, and the model sends them through it",
	"POST /v1/guests":                                  "a token is not stored",
	"POST /v1/guests/links":                            "a token is not stored",
	"POST /v1/quotes":                                  "it only reads",
	"POST /v1/events/{event_id}/channel":               "it only reads",
	"POST /v1/events/{event_id}/packages/{name}/seats": "it only reads",
	"DELETE /v1/reservations/{hold_id}/payment":        "it ends a payment, and the hold still counts",
	"POST /v1/events/{event_id}/queue/takeover":        "a place ends for each that it gives, and both count for the same network",
	"DELETE /v1/queue/{ticket}/request":                "it asks for less",
	"DELETE /v1/bookings/{booking_id}/resale":          "it takes back seats that are booked",
	"POST /v1/webhooks/{method}":                       "it needs a provider's signature",
	"POST /v1/sign-in":                                 "it needs a key, or a link that was sent to staff",
	"POST /v1/sign-in/oidc":                            "it stores nothing",
	"DELETE /v1/sign-in":                               "it ends the caller's session",
}

// TestEveryCallOfAGuestIsInTheModel fails for a new write that a buyer may make, until it is a move or is named as harmless.
func TestEveryCallOfAGuestIsInTheModel(t *testing.T) {
	open := map[string]bool{}
	for _, row := range rights {
		buyer := strings.Fields(row.want)[slices.Index(rightsColumns, "buyer")]
		if !strings.HasPrefix(row.call, "GET ") && buyer != "401" && buyer != "403" {
			open[row.call] = true
		}
	}
	for call := range open {
		if _, harmless := harmlessCalls[call]; harmless == (greedyMoves[call] != nil) {
			t.Errorf("%s must be either in greedyMoves or in harmlessCalls", call)
		}
	}
	for _, call := range slices.Concat(slices.Collect(maps.Keys(greedyMoves)), slices.Collect(maps.Keys(harmlessCalls))) {
		if isServed(call) && !open[call] {
			t.Errorf("%s is no call of a guest", call)
		}
	}
}

func TestGreedyNetwork(t *testing.T) { playGreedy(t, 1, 900) }

// greedy is the state of the model.
type greedy struct {
	guestServer
	rng     *rand.Rand
	subnets []string // the addresses of the greedy network
	ways    []func(method, path, body string, headers ...string) reply

	nights             []string // of the package
	ballot, full, free string   // events with a waiting room, with a waiting list, and with free tickets
	sold               []string // the bookings that fill the event with the waiting list
	made               int      // counts keys, mailboxes and honest buyers

	holds, tickets, entries, bookings []owned
	toStranger                        int             // messages that the greedy network has caused
	notices                           int             // further ones, which countMail leaves out
	mailedTickets                     map[string]bool // the bookings whose last message to the stranger has tickets
	accepted, refused                 map[string]int  // by call; refused counts only network_limit
	mostSeen                          map[string]int  // held places, by event
}

// owned is something of a guest of the greedy network.
type owned struct{ path, auth string }

func withoutRateLimits(s *setup) {
	for _, figure := range s.config.Limits.Callers.fields() {
		*figure = -1
	}
}

func greedyHouse(s *setup) {
	s.seats = greedySeats
	s.areas = []chart.Area{{AreaID: "pit", Name: "Pit", Capacity: greedyPit, Category: "gold"}}
	s.engine.Groups = 2
}

const greedyPrices = `,"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":2000,"currency":"EUR"}}`

func newGreedy(t *testing.T, seed uint64) *greedy {
	h := newGuestServer(t, greedyHouse, withoutRateLimits)
	g := &greedy{guestServer: h, rng: rand.New(rand.NewPCG(seed, 94)), accepted: map[string]int{}, refused: map[string]int{}, mostSeen: map[string]int{}}
	g.mailedTickets = map[string]bool{}
	g.subnets = []string{"203.0.113.7", "::ffff:203.0.113.7"}
	if seed%2 == 0 {
		g.subnets = []string{"2001:db8:0:100::1", "2001:db8:0:ffff:ffff::2"}
	}
	g.testServer = h.unchecked()
	g.ways = append(g.ways, g.call, g.apiPort().call, g.inOwnBatch)

	const season = withGuests + greedyPrices + `,"series":"season"`
	g.nights = []string{g.night("hall", 1, season), g.night("hall", 2, season)}
	g.put("/v1/events/"+g.nights[0]+"/packages/season", packageBody(8000, g.nights...), g.admin).is(200)
	g.ballot = g.night("hall", 3, withGuests+greedyPrices+`,"waiting_room":{"max_active":60,"new_per_minute":6000,"first_use_seconds":301}`)
	g.free = g.night("hall", 4, withGuests)
	g.full = g.night("hall", 5, withGuests+greedyPrices)
	g.sellFreeSeats()
	for range greedyPit / 100 {
		g.sell(`"areas":[{"area_id":"pit","quantity":100}]`)
	}

	if isServed("POST /v1/staff") {
		g.post("/v1/staff", `{"email":"`+stranger+`","name":"Sam","role":"door"}`, g.admin).is(201)
	}
	g.buyHonestly(g.nights[0], stranger)
	g.takeMail()
	g.toStranger = 0
	return g
}

// sellFreeSeats sells out the event with the waiting list, which takes entries only then.
func (g *greedy) sellFreeSeats() {
	for free := must(g.engine.Event(g.Context(), g.full)).Seats.Available; free > 0; free -= 100 {
		g.sell(fmt.Sprintf(`"best":{"quantity":%d,"adjacent":false}`, min(free, 100)))
	}
}

// sell books places of the event with the waiting list at the counter.
func (g *greedy) sell(what string) {
	held := g.claim(g.full, "counter", what, g.admin).is(201).str("hold_id")
	g.sold = append(g.sold, g.payWith(held, `{"method":"sandbox"}`, g.admin).is(201).location())
}

func playGreedy(t *testing.T, seed uint64, steps int) {
	g := newGreedy(t, seed)
	calls := slices.DeleteFunc(slices.Sorted(maps.Keys(greedyMoves)), func(call string) bool { return !isServed(call) })
	// Taking is more likely than giving up, so that the network reaches its bounds.
	takes := []string{
		"POST /v1/reservations", "POST /v1/reservations", "PATCH /v1/reservations/{hold_id}",
		"POST /v1/events/{event_id}/queue", "POST /v1/events/{event_id}/waitlist",
	}
	weighted := slices.Concat(calls, takes, takes, takes)
	for step := range steps {
		call := pickOne(g.rng, weighted)
		switch got := greedyMoves[call](g); {
		case got.status >= 500:
			t.Fatalf("step %d: %s: %d %s", step, call, got.status, got.body)
		case got.status >= 200 && got.status < 300:
			g.accepted[call]++
		case got.status == 429:
			got.fails(429, "network_limit")
			g.refused[call]++
		}
		if step%30 == 29 {
			g.clock.Advance(time.Duration(1+g.rng.IntN(20)) * time.Second)
			g.takeMail()
			g.serveHonestBuyers()
			g.sellFreeSeats()
		}
		if step%(steps/5) == steps/10 { // seats come back for the waiting list
			g.delete(g.sold[0], g.admin).is(200)
			g.sold = g.sold[1:]
		}
		g.checkBounds(step, call)
	}
	g.checkReach(calls)
}

func pickOne[T any](rng *rand.Rand, from []T) T { return from[rng.IntN(len(from))] }

func (g *greedy) next() int {
	g.made++
	return g.made
}

func (g *greedy) from() string { return fromAddress(pickOne(g.rng, g.subnets)) }

// inOwnBatch is inBatch with the address on the batch.
func (g *greedy) inOwnBatch(method, path, body string, headers ...string) reply {
	return g.batch([]string{frameOf(1, method, path, body, headers[2:]...)}, headers[:2]...)[0]
}

// send makes a call of a guest of the greedy network, in one of the ways and with a new idempotency key.
func (g *greedy) send(method, path, body, auth string) reply {
	return pickOne(g.rng, g.ways)(method, path, body, auth, g.from(), fmt.Sprint("Idempotency-Key: k", g.next()))
}

// newGuest returns the header of a new guest, and the address that the guest may give. One in four has confirmed a mailbox of its own.
func (g *greedy) newGuest() (auth, email string) {
	if g.rng.IntN(4) > 0 {
		return g.guest(testEventID, "", g.from()).auth(), stranger
	}
	email = fmt.Sprintf("bot%d@greedy.example", g.next())
	return g.confirmFrom(email, g.from()), email
}

// confirmFrom confirms a mailbox from an address, and returns the guest's header.
func (g *greedy) confirmFrom(email, from string) (auth string) {
	g.takeMail()
	challenge := g.askCode(testEventID, email, from).is(202).str("challenge")
	return g.confirm(testEventID, email, challenge, g.mailed().Code, from).auth()
}

// takeMail empties the mailbox, and counts the messages to the stranger.
func (g *greedy) takeMail() {
	enginetest.Drain(g.T, g.engine)
	for _, m := range g.box.Take() {
		if mail.Mailbox(m.To) == stranger {
			g.countMail(m)
		}
	}
}

// countMail leaves out one notice for each message with tickets: the one that says that they are outdated, which no limit may defer.
func (g *greedy) countMail(m *mail.Message) {
	isNotice := m.LinkOnly || m.Kind == mail.OrderCancelled
	switch {
	case isNotice && g.mailedTickets[m.Orders[0].BookingID]:
		delete(g.mailedTickets, m.Orders[0].BookingID)
		g.notices++
		return
	case !isNotice && (m.Kind == mail.Tickets || m.Kind == mail.OrderChanged):
		g.mailedTickets[m.Orders[0].BookingID] = true
	}
	g.toStranger++
}

// keep remembers what a response has created.
func keep(list *[]owned, got reply, auth string) reply {
	if got.status == 201 {
		*list = append(*list, owned{got.location(), auth})
	}
	return got
}

// onRecent makes a call about one of the latest things in a list. The zero reply means that the list is empty.
func (g *greedy) onRecent(list []owned, call func(owned) reply) reply {
	if len(list) == 0 {
		return reply{}
	}
	return call(pickOne(g.rng, list[max(len(list)-10, 0):]))
}

func (g *greedy) seatList(n int) string {
	first := g.rng.IntN(greedySeats - n)
	numbers := make([]int, n)
	for i := range numbers {
		numbers[i] = first + i
	}
	return `"seat_ids":["` + strings.Join(seatIDs(numbers), `","`) + `"]`
}

func (g *greedy) claimSomething() reply {
	n := pickOne(g.rng, []int{1, 2, 4, 10, 30})
	at := func(event, what string) string { return fmt.Sprintf(`{"event_id":%q,%s}`, event, what) }
	night := pickOne(g.rng, g.nights)
	body := pickOne(g.rng, []string{
		at(night, g.seatList(n)),
		at(night, fmt.Sprintf(`"best":{"quantity":%d,"adjacent":false}`, n)),
		at(night, fmt.Sprintf(`"areas":[{"area_id":"pit","quantity":%d}]`, n)),
		at(g.nights[0], fmt.Sprintf(`"package":"season","best":{"quantity":%d,"category":"gold","adjacent":false}`, min(n, 4))),
		`{"items":[` + at(night, g.seatList(n)) + "," + at(g.free, g.seatList(n)) + `]}`,
	})
	auth, _ := g.newGuest()
	return keep(&g.holds, g.send("POST", "/v1/reservations", body, auth), auth)
}

// enlargeHold claims one seat, and then asks for more.
func (g *greedy) enlargeHold() reply {
	auth, _ := g.newGuest()
	held := g.send("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,%s}`, g.free, g.seatList(1)), auth)
	if held.status != 201 {
		return reply{}
	}
	keep(&g.holds, held, auth)
	return g.send("PATCH", held.location(), "{"+g.seatList(pickOne(g.rng, []int{2, 60}))+"}", auth)
}

func (g *greedy) extendHold() reply {
	return g.onRecent(g.holds, func(h owned) reply {
		token := g.get(h.path, h.auth).is(200).at("fencing_token")
		return g.send("POST", h.path+"/extend", fmt.Sprintf(`{"ttl_seconds":600,"fencing_token":%v}`, token), h.auth)
	})
}

func (g *greedy) releaseHold() reply {
	return g.onRecent(g.holds, func(h owned) reply { return g.send("DELETE", h.path, "", h.auth) })
}

func (g *greedy) bookForFree() reply {
	auth, email := g.newGuest()
	held := g.send("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,%s}`, g.free, g.seatList(1)), auth)
	if held.status != 201 {
		return held
	}
	body := fmt.Sprintf(`{"hold_id":%q,"email":%q,"payment":{"method":"sandbox"}}`, held.str("hold_id"), email)
	return keep(&g.bookings, g.send("POST", "/v1/bookings", body, auth), auth)
}

func (g *greedy) giveBack() reply {
	return g.onRecent(g.bookings, func(b owned) reply { return g.send("POST", b.path+"/resale", "{}", b.auth) })
}

func (g *greedy) enterBallot() reply {
	auth, email := g.newGuest()
	body := fmt.Sprintf(`{"email":%q,"request":{"quantity":%d,"apart":true}}`, email, pickOne(g.rng, []int{2, 15}))
	return keep(&g.tickets, g.send("POST", "/v1/events/"+g.ballot+"/queue", body, auth), auth)
}

func (g *greedy) enlargeRequest() reply {
	return g.onRecent(g.tickets, func(t owned) reply { return g.send("PUT", t.path+"/request", `{"quantity":15,"apart":true}`, t.auth) })
}

func (g *greedy) leaveQueue() reply {
	return g.onRecent(g.tickets, func(t owned) reply { return g.send("DELETE", t.path, "", t.auth) })
}

// acceptOffer accepts one of the offers of the ballot, and keeps its hold for the other moves.
func (g *greedy) acceptOffer() reply {
	for _, i := range g.rng.Perm(len(g.tickets))[:min(len(g.tickets), 10)] {
		t := g.tickets[i]
		if held := g.get(t.path, t.auth).str("hold_id"); held != "" {
			g.holds = append(g.holds, owned{"/v1/reservations/" + held, t.auth})
			return g.send("POST", "/v1/reservations/"+held+"/accept", "{}", t.auth)
		}
	}
	return reply{}
}

func (g *greedy) joinWaitlist() reply {
	auth, email := g.newGuest()
	body := fmt.Sprintf(`{"email":%q,"quantity":%d,"adjacent":false}`, email, pickOne(g.rng, []int{2, 15}))
	return keep(&g.entries, g.send("POST", "/v1/events/"+g.full+"/waitlist", body, auth), auth)
}

func (g *greedy) changeEntry() reply {
	return g.onRecent(g.entries, func(e owned) reply { return g.send("PUT", e.path+"/tickets", "{}", e.auth) })
}

func (g *greedy) leaveWaitlist() reply {
	return g.onRecent(g.entries, func(e owned) reply { return g.send("DELETE", e.path, "", e.auth) })
}

func (g *greedy) askForCode() reply {
	return g.askCode(testEventID, pickOne(g.rng, []string{stranger, "Stranger+1@example.org"}), g.from())
}

func (g *greedy) askForOrders() reply {
	return g.post("/v1/venues/hall/order-links", `{"email":"`+stranger+`"}`, g.from())
}

func (g *greedy) askForStaffLink() reply {
	return g.post("/v1/sign-in/mail", `{"email":"`+stranger+`"}`, g.from())
}

// honestNetwork returns the address of a network that nobody has used.
func (g *greedy) honestNetwork() string {
	return fromAddress(fmt.Sprintf("2001:db8:%x::1", g.next()))
}

// buyHonestly buys two seats from a new network.
func (g *greedy) buyHonestly(event, email string) {
	from := g.honestNetwork()
	auth := g.guest(event, "", from).auth()
	held := g.post("/v1/reservations", `{"event_id":"`+event+`","best":{"quantity":2}}`, auth, from, "Idempotency-Key: a").is(201)
	g.payHonestly(held.str("hold_id"), email, auth, from)
}

func (g *greedy) payHonestly(holdID, email, auth, from string) {
	body := fmt.Sprintf(`{"hold_id":%q,"email":%q,"payment":{"method":"sandbox"}}`, holdID, email)
	g.post("/v1/bookings", body, auth, from, "Idempotency-Key: b").is(201)
}

// serveHonestBuyers checks that others can buy, are admitted at once, and get their mail, whatever the greedy network has done.
func (g *greedy) serveHonestBuyers() {
	g.buyHonestly(pickOne(g.rng, g.nights), stranger)
	if m := g.mailed(); m.Kind != mail.Tickets || m.To != stranger {
		g.Fatalf("a paid order has caused %s to %s", m.Kind, m.To)
	}
	g.confirmFrom(stranger, g.honestNetwork())

	from := g.honestNetwork()
	auth := g.guest(g.ballot, "", from).auth()
	ticket := g.post("/v1/events/"+g.ballot+"/queue", `{"request":{"quantity":2}}`, auth, from).is(201).field("reason", nil).location()
	g.clock.Advance(time.Second)
	g.takeMail()
	g.payHonestly(g.get(ticket, auth).field("state", "admitted").str("hold_id"), "ann@example.org", auth, from)
	g.delete(ticket, auth).is(204)
}

func (g *greedy) checkBounds(step int, call string) {
	for _, id := range slices.Concat(g.nights, []string{g.ballot, g.full, g.free}) {
		event := must(g.engine.Event(g.Context(), id))
		held := event.Seats.Held + event.Areas[0].Held
		g.mostSeen[id] = max(g.mostSeen[id], held)
		if held > mostHeld {
			g.Fatalf("step %d, %s: the network holds %d places of %s", step, call, held, id)
		}
	}
	if g.toStranger > mostMail {
		g.Fatalf("step %d, %s: the network has caused %d messages to a stranger", step, call, g.toStranger)
	}
	if step%10 > 0 {
		return
	}
	room := must(g.engine.Rooms().Room(g.Context(), g.ballot))
	if inLine := room.Waiting - room.Deferred; inLine > mostEntries {
		g.Fatalf("step %d, %s: the network has %d places in line", step, call, inLine)
	}
	waiting := strings.Count(string(g.get("/v1/events/"+g.full+"/waitlist?limit=1000", g.admin).is(200).body), `"status":"waiting"`)
	if waiting > mostEntries {
		g.Fatalf("step %d, %s: the network has %d entries on the waiting list", step, call, waiting)
	}
}

// checkReach fails if the play has not tested something: each move must have worked, and each bound must have been met.
func (g *greedy) checkReach(calls []string) {
	for _, call := range calls {
		if g.accepted[call]+g.refused[call] == 0 {
			g.Errorf("%s has never worked, nor met a bound", call)
		}
	}
	for _, call := range []string{"POST /v1/reservations", "PATCH /v1/reservations/{hold_id}", "POST /v1/events/{event_id}/waitlist", "POST /v1/guests/codes"} {
		if g.refused[call] == 0 {
			g.Errorf("%s has never met a bound", call)
		}
	}
	for event, most := range g.mostSeen {
		if most < mostHeld/3 {
			g.Errorf("the network has never held more than %d places of %s", most, event)
		}
	}
	if g.toStranger+g.notices < mostMail {
		g.Errorf("the stranger has got only %d messages", g.toStranger)
	}
}
