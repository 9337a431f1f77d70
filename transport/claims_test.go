package transport

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/live"
)

func TestReservationLifecycle(t *testing.T) {
	h := newServer(t, withFaults)
	const key = "Idempotency-Key: k 1"
	a := h.post("/v1/reservations", reservation("s1", "s2"), key).is(201).
		members("amount", "event_id", "expires_at", "fencing_token", "hold_id", "holder_id", "price", "seat_ids", "server_time", "status", "version")
	h.asked("Hold", engine.HoldRequest{EventID: testEventID, SeatIDs: []string{"s1", "s2"}, HolderID: "ann", TTL: time.Minute, IdempotencyKey: "k 1"})
	path := "/v1/reservations/" + a.str("hold_id")
	a.hasHeader("Location", path).require(strings.HasSuffix(a.str("expires_at"), "Z"), "want expires_at in UTC")
	h.post("/v1/reservations", reservation("s1", "s2"), key).is(201).field("hold_id", a.at("hold_id")).field("fencing_token", 1)
	h.post("/v1/reservations", reservation("s1"), key).fails(422, "idempotency_mismatch")

	h.reserve("s3", "s2", "s1").fails(409, "seats_unavailable").field("outcome", "not_applied").
		field("conflicts", "[map[seat_id:s1 status:held] map[seat_id:s2 status:held]]")
	h.reserve("s1").fails(409, "seats_unavailable").field("alternatives", "[[s11] [s3] [s13]]")

	h.get(path).is(200).present("held_at").field("status", "held")
	h.get(path+"/fence?token=1").is(200).field("valid", true).field("status", "held").hasHeader("Cache-Control", neverStored).
		members("event_id", "expires_at", "fencing_token", "hold_id", "server_time", "status", "valid")
	h.get(path+"/fence?token=2").fails(409, "stale_fencing_token").hasHeader("Cache-Control", neverStored)
	h.post(path+"/fence", `{}`).fails(405, "method_not_allowed")
	h.post(path+"/extend", `{"fencing_token":1,"ttl_seconds":90}`).is(200)
	h.post(path+"/extend", `{"fencing_token":7,"ttl_seconds":90}`).fails(409, "stale_fencing_token")
	h.delete(path+"?fencing_token=7").fails(409, "stale_fencing_token")
	for range 2 {
		h.delete(path + "?fencing_token=1").is(204).equals("")
	}
	h.get(path+"/fence?token=1").fails(410, "hold_expired")
}

func TestUnknownHolds(t *testing.T) {
	h := newServer(t)
	hold := h.hold("s0")
	mistyped := hold[:len(hold)-1] + string('a'+(hold[len(hold)-1]-'a'+1)%26)
	for _, id := range []string{mistyped, "hold_", "x", hold + "0", strings.ToUpper(hold), "%00", strings.Repeat("h", 300)} {
		h.get("/v1/reservations/"+id).fails(404, "unknown_hold")
		h.get("/v1/reservations/"+id+"/fence?token=1").fails(404, "unknown_hold")
		h.delete("/v1/reservations/"+id).fails(404, "unknown_hold")
		h.pay(id).fails(404, "unknown_hold")
	}
	h.get(testEvent).field("version", 1)
}

func TestHoldExpires(t *testing.T) {
	h := newServer(t, withClock)
	hold := h.hold("s0")
	path := "/v1/reservations/" + hold
	c := h.dial(live.ProtocolJSON)
	c.follow(1, "hold_id", hold)
	h.clock.Advance(61 * time.Second)
	c.next("hold").field("status", "expired")
	const extend = `{"fencing_token":1,"ttl_seconds":60}`
	h.post(path+"/extend", extend).fails(410, "hold_expired")
	h.pay(hold).fails(410, "hold_expired")
	h.hold("s0")
	h.post(path+"/extend", extend).fails(409, "stale_fencing_token")
	h.get(path).is(200).field("status", "expired")
}

// TestCrowd has many clients claim a few seats while others follow the event. Each seat must be granted once, and
// all seat maps must be the same at the end.
func TestCrowd(t *testing.T) {
	h := newServer(t, seats(100))
	followers := []*client{h.follower(live.ProtocolJSON), h.follower(live.ProtocolBin), h.follower(live.ProtocolBin)}
	var granted sync.Map
	var crowd sync.WaitGroup
	for who := range 200 {
		crowd.Go(func() {
			for i := range 4 {
				pair := seatIDs([]int{(i*7 + who) % 100, (i*7 + who + 1) % 100})
				a := h.reserve(pair...)
				if a.status != 201 {
					a.fails(409, "seats_unavailable")
					continue
				}
				for _, s := range pair {
					other, twice := granted.LoadOrStore(s, who)
					a.require(!twice, "%s was granted to %v and %v", s, other, who)
				}
			}
		})
	}
	crowd.Wait()
	final := h.get(testSeats)
	for i := range 100 {
		_, held := granted.Load(fmt.Sprint("s", i))
		final.field(fmt.Sprintf("seats.%d.status", i), map[bool]string{true: "held", false: "available"}[held])
	}
	for _, c := range followers {
		c.catchUp()
	}
}

// newClaimServer serves an engine of several groups with the chart "hall": gold seats with coordinates, and two grey standing
// areas. Tests create the events.
func newClaimServer(t *testing.T, seats int, options ...option) *testServer {
	t.Helper()
	h := newServer(t, append(options, noEvent, engineConfig(func(c *engine.Config) {
		c.Groups = 3
		c.Admission = doorman{}
	}))...)
	c := enginetest.Chart(enginetest.Layout{
		Seats: seats, PerSection: 100,
		Areas: []chart.Area{{AreaID: "pit", Name: "Pit", Capacity: 10, Category: "grey"}, {AreaID: "hill", Name: "Hill", Capacity: 5, Category: "grey"}},
		Seat: func(i int, s *chart.Seat) {
			s.SeatID = fmt.Sprint("s", i)
			s.Category = "gold"
			s.X = new(float64(i % 10 * 10))
			s.Y = new(float64(i / 10 * 10))
		},
	})
	c.FocalPoints = []chart.Point{{X: 45, Y: -10}}
	h.putChart("hall", c)
	return h
}

func TestLeasesAndFences(t *testing.T) {
	h := newClaimServer(t, 20, withClock)
	e := h.event("2030-05-01", "")
	a := h.claim(e, "ann", `"seat_ids":["s3"],"mode":"lease","ttl_seconds":60`).is(201).field("mode", "lease")
	path := a.location()
	token := a.str("fencing_token")
	h.get(path + "/fence?token=" + token).is(200).fields(fields{"status": "held", "event_id": e, "valid": true})
	h.delete(path).invalid("fencing_token")
	h.pay(a.str("hold_id")).fails(400, "bad_request")
	h.post(path+"/extend", `{"ttl_seconds":60,"fencing_token":`+token+`}`).is(200)

	h.clock.Advance(61 * time.Second)
	h.get(path+"/fence?token="+token).fails(410, "hold_expired")
	second := h.claim(e, "bob", `"seat_ids":["s3"]`).is(201)
	h.get(path+"/fence?token="+token).fails(409, "stale_fencing_token")
	h.post(path+"/extend", `{"ttl_seconds":1,"fencing_token":`+token+`}`).fails(409, "stale_fencing_token")

	booking := h.pay(second.str("hold_id")).is(201)
	fence := second.location() + "/fence?token=" + second.str("fencing_token")
	h.get(fence).is(200).field("status", "booked").field("expires_at", nil)
	h.delete(booking.location()).is(200)
	h.get(fence).fails(410, "hold_expired")
}

func TestAreasAndChannels(t *testing.T) {
	h := newClaimServer(t, 20)
	e := h.event("2030-05-01", "")
	h.claim(e, "ann", `"seat_ids":["s0"],"areas":[{"area_id":"hill","quantity":3}]`).is(201).
		field("seat_ids", "[s0]").field("areas", "[map[area_id:hill quantity:3]]")
	h.claim(e, "bob", `"areas":[{"area_id":"hill","quantity":3}]`).fails(409, "seats_unavailable").
		fields(fields{"areas": "[map[area_id:hill left:2]]", "conflicts": "[]", "alternatives": "[]"})
	h.claim(e, "bob", `"areas":[{"area_id":"moon","quantity":1}]`).fails(404, "unknown_area")
	only := h.claim(e, "bob", `"areas":[{"area_id":"hill","quantity":2}]`).is(201).field("seat_ids", "[]")
	h.pay(only.str("hold_id")).is(201).field("seat_ids", "[]").field("areas", "[map[area_id:hill quantity:2]]")
	path := "/v1/events/" + e
	h.get(path+"/seats").field("areas.1", "map[area_id:hill booked:2 capacity:5 category:grey free:0 held:3 name:Hill]")

	h.post(path+"/seats", `{"action":"allot","seat_ids":["s4","s5"],"channel":"club","channel_key":"open sesame","reason":"fans"}`).is(200)
	h.post(path+"/seats", `{"action":"block","seat_ids":["s9","s7"],"reason":"camera"}`).is(200)
	h.claim(e, "cat", `"seat_ids":["s4"]`).fails(409, "seats_unavailable")
	h.claim(e, "cat", `"seat_ids":["s4"],"channel_key":"open barley"`).fails(403, "channel_key_refused")
	h.claim(e, "cat", `"seat_ids":["s4"],"channel_key":"open sesame"`).is(201)
	h.post(path+"/seats", `{"action":"allot","seat_ids":["s6"],"channel":"press","channel_key":"open sesame"}`).invalid("channel_key")
	h.get(path+"/blocks").is(200).field("items", "[map[channel:club reason:fans seat_ids:[s4 s5]] map[reason:camera seat_ids:[s7 s9]]]")
}

func TestRouting(t *testing.T) {
	h := newClaimServer(t, 20)
	e := h.event("2030-05-01", `,"strategy":"auto"`)
	h.claim(e, "ann", `"seat_ids":["s3"],"tier":"gold"`).is(201).field("routing.pattern", "direct").present("routing.because")
	h.claim(e, "ann", `"seat_ids":["s5"],"mode":"direct"`).is(201).field("routing", nil)
}

func TestSubstitutes(t *testing.T) {
	h := newClaimServer(t, 20)
	e := h.event("2030-05-01", `,"strategy":"skip_locked"`)
	h.claim(e, "ann", `"seat_ids":["s4"]`).is(201).field("seat_ids", "[s4]").field("substituted", nil)
	a := h.claim(e, "bob", `"seat_ids":["s4"]`).is(201)
	a.field("substituted", fmt.Sprintf("[map[got:%v wanted:s4]]", a.at("seat_ids.0")))
	h.claim(e, "cat", `"seat_ids":["s4"],"accept":"suggest"`).fails(409, "seats_unavailable").count("suggested", 1).present("version")
	h.claim(e, "cat", `"seat_ids":["s4"],"accept":"exact"`).fails(409, "seats_unavailable")
	h.claim(e, "cat", `"seat_ids":["s4"],"mode":"direct"`).fails(409, "seats_unavailable")
}

func TestSeveralNights(t *testing.T) {
	for name, rules := range map[string]string{"one group": `,"series":"run"`, "several groups": ""} {
		t.Run(name, func(t *testing.T) {
			h := newClaimServer(t, 20)
			var events []string
			for i := range 3 {
				events = append(events, h.event(fmt.Sprint("2030-05-0", i+1), rules+`,"prices":{"gold":{"amount":100,"currency":"EUR"},"grey":{"amount":10,"currency":"EUR"}}`))
			}
			claim := func(each, more string) reply {
				var items []string
				for _, e := range events {
					items = append(items, fmt.Sprintf(`{"event_id":%q,%s}`, e, each))
				}
				return h.post("/v1/reservations", `{"holder_id":"ann","items":[`+strings.Join(items, ",")+`]`+more+`}`)
			}
			h.claim(events[2], "ann", `"seat_ids":["s3"]`).is(201)
			claim(`"seat_ids":["s3"]`, "").fails(409, "seats_unavailable").
				fields(fields{"event_id": events[2], "alternatives": "[]", "conflicts": "[map[seat_id:s3 status:held]]"})

			firstNight := fields{"event_id": events[0], "seat_ids": "[s4 s5]", "areas": "[map[area_id:pit quantity:1]]"}
			a := claim(`"seat_ids":["s4","s5"],"areas":[{"area_id":"pit","quantity":1}]`, "").is(201).fields(firstNight)
			a.field("fencing_token", a.at("items.0.fencing_token")).field("version", a.at("items.0.version"))
			tokens := map[string]any{}
			wrong := url.Values{}
			for i := range events {
				event := a.str(fmt.Sprintf("items.%d.event_id", i))
				token := a.at(fmt.Sprintf("items.%d.fencing_token", i))
				tokens[event] = token
				wrong.Set("fencing_tokens["+event+"]", fmt.Sprint("9", token))
			}
			path := a.location()
			all := must(json.Marshal(tokens))
			h.get(path).is(200).count("items", 3)
			h.post(path+"/extend", fmt.Sprintf(`{"ttl_seconds":60,"fencing_tokens":%s}`, all)).is(200)
			h.post(path+"/extend", fmt.Sprintf(`{"ttl_seconds":60,"fencing_tokens":{%q:%v}}`, events[0], tokens[events[0]])).fails(400, "bad_request")
			h.delete(path+"?"+wrong.Encode()).fails(409, "stale_fencing_token")
			h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"fencing_tokens":%s,"payment":{"method":"sandbox"}}`, a.str("hold_id"), all)).is(201).
				fields(firstNight).field("amount", "map[amount:630 currency:EUR]").count("items", 3)

			a = claim(`"best":{"quantity":2}`, `,"same_seats":true`).is(201)
			a.field("items.1.seat_ids", a.at("items.0.seat_ids")).field("items.2.seat_ids", a.at("items.0.seat_ids"))
			a = claim(`"seat_ids":["s3"]`, `,"any_of":true`).is(201).field("event_id", events[0]).field("items", nil)
			h.delete(fmt.Sprintf("%s?fencing_tokens[%s]=%v", a.location(), events[0], a.at("fencing_token"))).is(204)
		})
	}
}

func TestEveryFieldReachesTheEngine(t *testing.T) {
	h := newServer(t, withFaults)
	h.faults.stub("Hold", func(engine.HoldRequest) (engine.Hold, error) {
		return engine.Hold{HoldID: "hold_1", Status: engine.HoldHeld}, nil
	})
	version := uint64(0)
	for body, want := range map[string]engine.HoldRequest{
		wants(`"seat_ids":["a","b"],"mode":"skip_locked","accept":"suggest","orphans":"forbid","tier":"gold","channel_key":"12345678"`): {
			EventID: testEventID, SeatIDs: []string{"a", "b"}, Mode: "skip_locked", Accept: "suggest", Orphans: "forbid", Tier: "gold", ChannelKey: "12345678"},
		wants(`"seat_ids":["a"],"expected":[{"seat_id":"a","version":0}],"if_version":0,"areas":[{"area_id":"pit","quantity":2}]`): {
			EventID: testEventID, SeatIDs: []string{"a"}, Expected: []engine.SeatVersion{{SeatID: "a"}}, IfVersion: &version,
			Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}},
		wants(`"areas":[{"area_id":"pit","quantity":2}],"mode":"lease","ttl_seconds":1`): {
			EventID: testEventID, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}, Mode: "lease", TTL: time.Second},
		wants(`"best":{"quantity":4}`): {EventID: testEventID, Best: &engine.BestRequest{Quantity: 4}},
		wants(`"best":{"quantity":4,"category":"gold","section":"S0","near":"s1","adjacent":false,"across_aisle":true,"accessible":1,"companion":1}`): {
			EventID: testEventID, Best: &engine.BestRequest{Quantity: 4, Category: "gold", Section: "S0", Near: "s1", Apart: true, AcrossAisle: true, Accessible: 1, Companion: 1}},
		wants(`"best":{"quantity":4,"near":{"x":-1.5,"y":2e1}}`): {EventID: testEventID,
			Best: &engine.BestRequest{Quantity: 4, NearPoint: &engine.Point{X: -1.5, Y: 20}}},
		`{"any_of":true,"same_seats":true,"holder_id":"ann","items":[{"event_id":"e","seat_ids":["a"],"expected":[{"seat_id":"a","version":3}],"channel_key":"12345678"},{"event_id":"f","best":{"quantity":1},"if_version":0}]}`: {
			AnyOf: true, SameSeats: true, Items: []engine.ItemRequest{{EventID: "e", SeatIDs: []string{"a"}, Expected: []engine.SeatVersion{{SeatID: "a", Version: 3}}, ChannelKey: "12345678"},
				{EventID: "f", Best: &engine.BestRequest{Quantity: 1}, IfVersion: &version}}},
	} {
		h.post("/v1/reservations", body, "Admission-Token: adm 1").is(201)
		want.HolderID = "ann"
		want.AdmissionToken = "adm 1"
		h.asked("Hold", want)
	}
}

func TestResponsesToAClaim(t *testing.T) {
	h := newServer(t, withFaults)
	grant := func(hold engine.Hold) reply {
		hold.HoldID = "hold_1"
		hold.EventID = "e"
		hold.Status = engine.HoldHeld
		h.faults.stub("Hold", func(engine.HoldRequest) (engine.Hold, error) { return hold, nil })
		return h.reserve("s1").is(201)
	}
	pit := []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}
	swap := []engine.Substitution{{Wanted: "a", Got: "b"}}
	grant(engine.Hold{Areas: pit, Mode: "lease", Routing: &engine.Routing{Pattern: "lease", Because: "three nights"}}).fields(fields{
		"seat_ids": "[]", "areas": "[map[area_id:pit quantity:2]]", "mode": "lease", "routing": "map[because:three nights pattern:lease]",
	})
	grant(engine.Hold{SeatIDs: []string{"b"}, Substituted: swap, Items: []engine.HoldItem{
		{EventID: "e", SeatIDs: []string{"b"}, FencingToken: 4, Version: 9, Substituted: swap},
		{EventID: "f", Areas: pit, FencingToken: 2, Version: 3},
	}}).count("substituted", 1).count("items", 2).fields(fields{
		"items.0": "map[event_id:e fencing_token:4 seat_ids:[b] substituted:[map[got:b wanted:a]] version:9]",
		"items.1": "map[areas:[map[area_id:pit quantity:2]] event_id:f fencing_token:2 seat_ids:[] version:3]",
	})
}

func TestTokensOfSeveralEvents(t *testing.T) {
	h := newServer(t, withFaults)
	hold := h.hold("s1")
	want := map[string]uint64{testEventID: 7, "f": 1<<53 - 1}
	tokens := fmt.Sprintf(`"fencing_tokens":{%q:7,"f":9007199254740991}`, testEventID)
	h.post("/v1/reservations/"+hold+"/extend", `{"ttl_seconds":5,`+tokens+`}`)
	h.asked("Extend", engine.ExtendRequest{HoldID: hold, FencingTokens: want, TTL: 5 * time.Second})
	h.post("/v1/bookings", `{"hold_id":"`+hold+`","payment":{"method":"sandbox"},`+tokens+`}`)
	h.asked("Book", engine.BookRequest{HoldID: hold, FencingTokens: want, PaymentMethod: "sandbox", PaymentOptions: []byte(`{"method":"sandbox"}`)})
	h.delete("/v1/reservations/" + hold + "?fencing_tokens[" + testEventID + "]=7&fencing_tokens%5Bf%5D=9007199254740991")
	h.asked("Release", engine.ReleaseRequest{HoldID: hold, FencingTokens: want})
}

// doorman accepts the admission token "let me in".
type doorman struct{}

func (doorman) Admitted(_ context.Context, _, _, token string) error {
	if token != "let me in" {
		return fmt.Errorf("%w: %q", engine.ErrAdmissionInvalid, token)
	}
	return nil
}

func TestOptimisticClaims(t *testing.T) {
	h := newClaimServer(t, 20)
	e := h.event("2030-05-01", "")
	h.claim(e, "ann", `"seat_ids":["s3"]`).is(201)
	h.get("/v1/events/"+e+"/seats?versions=1").is(200).field("seats.3.version", 1).field("seats.4.version", 0)
	expected := func(v3, v4 int) string {
		return fmt.Sprintf(`"mode":"optimistic","seat_ids":["s3","s4"],"expected":[{"seat_id":"s4","version":%d},{"seat_id":"s3","version":%d}]`, v4, v3)
	}
	a := h.claim(e, "bob", expected(0, 0)).fails(409, "version_conflict")
	a.fields(fields{"event_id": e, "version": "1", "conflicts": "[map[seat_id:s3 status:held version:1]]", "outcome": "not_applied"})
	h.claim(e, "bob", expected(1, 0)).fails(409, "seats_unavailable")
	h.claim(e, "bob", `"mode":"optimistic","seat_ids":["s5"],"if_version":1`).is(201)
	h.claim(e, "bob", `"areas":[{"area_id":"pit","quantity":2}],"if_version":1`).is(201)
	a = h.claim(e, "cat", `"areas":[{"area_id":"pit","quantity":2}],"if_version":2`).fails(409, "version_conflict")
	a.field("conflicts", "[]").field("areas", "[map[area_id:pit version:3]]")
}

func TestOwnAdmissionCheck(t *testing.T) {
	h := newClaimServer(t, 20)
	e := h.event("2030-05-01", `,"waiting_room":{"max_active":5,"new_per_minute":60}`)
	h.claim(e, "ann", `"seat_ids":["s3"]`).fails(403, "admission_required")
	h.claim(e, "ann", `"seat_ids":["s3"]`, "Admission-Token: forged").fails(403, "admission_invalid")
	h.claim(e, "ann", `"seat_ids":["s3"]`, "Admission-Token: let me in").is(201)
	other := h.event("2030-05-02", "")
	h.claim(other, "ann", `"seat_ids":["s3"],"mode":"queue"`).fails(403, "admission_required")
	a := h.get("/v1/events/" + e).is(200)
	a.field("waiting_room", "map[first_use_seconds:120 lobby:true max_active:5 new_per_minute:60 pace:fixed scope:event session_seconds:600]")
}

// TestItemsOfOneNight checks that a request with items gets a response with items, even if there is only one.
func TestItemsOfOneNight(t *testing.T) {
	h := newClaimServer(t, 20)
	e := h.event("2030-05-01", "")
	a := h.post("/v1/reservations", ofItems(fmt.Sprintf(`{"event_id":%q,"seat_ids":["s4"]}`, e))).is(201)
	item := fmt.Sprintf("[map[event_id:%s fencing_token:1 seat_ids:[s4] version:%%d]]", e)
	a.field("event_id", e).field("items", fmt.Sprintf(item, 1))
	tokens := fmt.Sprintf(`"fencing_tokens":{%q:1}`, e)
	a = h.post("/v1/reservations/"+a.str("hold_id")+"/extend", `{"ttl_seconds":60,`+tokens+`}`).is(200)
	a.field("items", fmt.Sprintf(item, 1))
	a = h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,%s,"payment":{"method":"sandbox"}}`, a.at("hold_id"), tokens)).is(201)
	a.field("items", fmt.Sprintf(item, 2))
}

func TestBestSeatsAndTheirRules(t *testing.T) {
	h := newClaimServer(t, 20)
	e := h.event("2030-05-01", `,"orphans":"forbid","limits":{"per_holder":4}`)
	h.get("/v1/events/"+e).field("orphans", "forbid").field("limits", "map[per_holder:4]")
	h.claim(e, "ann", `"best":{"quantity":2,"category":"gold","section":"S0","near":"s9"}`).is(201).field("seat_ids", "[s8 s9]")
	h.claim(e, "bob", `"seat_ids":["s6"]`).fails(409, "orphan_seats").field("seat_ids", "[s7]").field("event_id", e)
	h.claim(e, "ann", `"best":{"quantity":3}`).fails(409, "limit_exceeded").field("limit", "4").field("has", "2")
	h.claim(e, "cat", `"best":{"quantity":2,"category":"velvet"}`).fails(400, "bad_request")
	h.claim(e, "cat", `"best":{"quantity":2,"near":{"x":0,"y":10}}`).is(201).field("seat_ids", "[s10 s11]")
	h.claim(e, "dan", `"best":{"quantity":4,"accessible":1}`).fails(409, "seats_unavailable").field("conflicts", "[]").field("alternatives", "[]")
}

// TestClaimsOfAnyShape checks that every well-formed claim is granted, or rejected by a rule that the API documents.
// None may cause an internal error.
func TestClaimsOfAnyShape(t *testing.T) {
	h := newClaimServer(t, 40)
	r := rand.New(rand.NewPCG(1, 2))
	events := []string{h.event("2030-05-01", `,"series":"run","limits":{"per_holder":9}`), h.event("2030-05-02", `,"series":"run","orphans":"avoid"`),
		h.event("2030-05-03", `,"strategy":"skip_locked","orphans":"forbid"`), h.event("2030-05-04", `,"strategy":"auto"`)}
	h.post("/v1/events/"+events[0]+"/seats", `{"action":"allot","seat_ids":["s4","s5"],"channel":"club","channel_key":"open sesame"}`).is(200)
	seen := map[string]int{}
	for range 600 {
		body := anyShape(r, events)
		a := h.post("/v1/reservations", body, "Admission-Token: let me in")
		switch {
		case a.status == 201 && r.IntN(3) > 0:
			h.delete(fmt.Sprintf("/v1/reservations/%v?fencing_token=%v", a.at("hold_id"), a.at("fencing_token")))
		case a.status >= 500 || a.status == 201 && a.at("seat_ids") == nil:
			t.Errorf("%s: %d %s", body, a.status, a.body)
		}
		seen[fmt.Sprint(a.status, a.code())]++
	}
	if len(seen) < 6 || seen["201"] < 50 {
		t.Errorf("too few kinds of responses: %v", seen)
	}
}

// anyShape returns a random well-formed reservation, sensible or not.
func anyShape(r *rand.Rand, events []string) string {
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	terms := func() string {
		seat := func() string { return fmt.Sprint("s", r.IntN(41)) }
		wanted := pick(
			fmt.Sprintf(`"seat_ids":[%q]`, seat()),
			fmt.Sprintf(`"seat_ids":[%q,%q]`, seat(), seat()),
			fmt.Sprintf(`"seat_ids":["s7"],"expected":[{"seat_id":%q,"version":%d}]`, pick("s7", "s8"), r.IntN(3)),
			fmt.Sprintf(`"best":{"quantity":%d,"adjacent":%v,"across_aisle":%v,"accessible":%d,"companion":%d}`, 1+r.IntN(12), r.IntN(2) == 0, r.IntN(2) == 0, r.IntN(8)/6, r.IntN(8)/7),
			fmt.Sprintf(`"best":{"quantity":2,"near":%s,"section":%q,"category":%q}`, pick(`"s3"`, `"zz"`, `{"x":1e300,"y":-3}`, `{"x":20,"y":0}`), pick("S0", "S9"), pick("gold", "grey")),
			`"areas":[{"area_id":"hill","quantity":1}]`)
		return wanted + pick("", "", `,"if_version":3`, `,"channel_key":"open sesame"`, `,"channel_key":"open barley"`)
	}
	rest := `"holder_id":"` + pick("ann", "bob", "cat") + `"` + pick("", "", `,"mode":"lease"`, `,"mode":"optimistic"`, `,"mode":"skip_locked"`, `,"mode":"queue"`, `,"mode":"auto"`) +
		pick("", "", `,"accept":"suggest"`, `,"accept":"substitute"`, `,"accept":"exact"`) + pick("", "", `,"orphans":"forbid"`, `,"orphans":"avoid"`)
	if r.IntN(3) > 0 {
		return fmt.Sprintf(`{%s,"event_id":%q,%s}`, rest, pick(events...), terms())
	}
	same := terms()
	first := r.IntN(len(events))
	var items []string
	for i := range 1 + r.IntN(3) {
		if r.IntN(2) == 0 {
			same = terms()
		}
		items = append(items, fmt.Sprintf(`{"event_id":%q,%s}`, events[(first+i)%len(events)], same))
	}
	return fmt.Sprintf(`{%s,"items":[%s]%s}`, rest, strings.Join(items, ","), pick("", "", `,"any_of":true`, `,"same_seats":true`))
}

// TestTablesAreSoldWhole has two tables of three that are sold whole, and one of four that is sold by seat.
func TestTablesAreSoldWhole(t *testing.T) {
	h := newServer(t)
	csv := "seat_id,section,row,number,category,whole table\n"
	for _, table := range []struct {
		name, whole string
		seats       int
	}{{"A", "yes", 3}, {"B", "yes", 3}, {"C", "", 4}} {
		for n := 1; n <= table.seats; n++ {
			csv += fmt.Sprintf("%s%d,Floor,%[1]s,%[2]d,gold,%s\n", table.name, n, table.whole)
		}
	}
	h.put("/v1/charts/club", csv, "Content-Type: text/csv").is(201)
	h.post("/v1/events", `{"venue_id":"club","event_date":"2030-01-01","chart_id":"club","orphans":"forbid"}`).is(201)
	h.post("/v1/events", `{"venue_id":"club","event_date":"2030-01-02","chart_id":"club"}`).is(201)
	for _, id := range []string{"club:2030-01-01", "club:2030-01-02"} {
		for _, part := range []string{`"seat_ids":["A2"]`, `"seat_ids":["A2"],"mode":"skip_locked"`, `"seat_ids":["A2","B1","B2","B3"],"mode":"lease"`} {
			h.claim(id, "ada", part).fails(409, "sold_whole").field("seat_ids", "[A1 A3]")
		}
	}
	const id = "club:2030-01-02"
	h.claim(id, "ada", `"seat_ids":["C1"]`).is(201)
	h.claim(id, "ada", `"seat_ids":["C4"]`).is(201)
	h.claim(id, "bob", `"seat_ids":["C1","C2"]`).fails(409, "seats_unavailable").field("alternatives", "[[C2 C3]]")
	h.claim(id, "ada", `"seat_ids":["A3","A1","A2"]`).is(201)
	h.claim(id, "bob", `"seat_ids":["A1","A2","A3"]`).fails(409, "seats_unavailable").field("alternatives", "[[B1 B2 B3]]")
	h.claim(id, "bob", `"best":{"quantity":4,"adjacent":false}`).fails(409, "seats_unavailable")

	// One blocked chair takes its table off sale.
	h.post("/v1/events/"+id+"/seats", `{"action":"block","seat_ids":["B3"]}`).is(200)
	h.claim(id, "bob", `"seat_ids":["B1","B2"]`).fails(409, "sold_whole")
	h.claim(id, "bob", `"best":{"quantity":3,"adjacent":false}`).fails(409, "seats_unavailable")
	h.post("/v1/events/"+id+"/seats", `{"action":"unblock","seat_ids":["B3"]}`).is(200)
	h.claim(id, "bob", `"best":{"quantity":3}`).is(201).field("seat_ids", "[B1 B2 B3]")
}
