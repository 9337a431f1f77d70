//go:build slow && !race

package released

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/proptest/process"
)

// inn is a series of three nights with a package, a hold of that package, and a booking of the first night.
type inn struct {
	t           *testing.T
	first, last string
	packageHold process.Request // with an idempotency key
	held        process.Hold    // the response to packageHold
	bookingID   string
}

func openInn(t *testing.T, api process.API) *inn {
	n := &inn{t: t, first: process.Events[0], last: process.Events[2]}
	api.Must(t, 201, process.Hall(nil)[0], nil)
	for _, id := range process.Events {
		api.Must(t, 201, process.CreateEvent(id, `,"series":"inn","prices":{"seat":{"amount":1000,"currency":"EUR"}}`), nil)
	}
	all := `{"event_ids":["` + strings.Join(process.Events, `","`) + `"],"prices":{"seat":{"amount":2500,"currency":"EUR"}}}`
	api.Must(t, 200, process.Request{Method: http.MethodPut, Path: "/v1/events/" + n.first + "/packages/all", Body: all}, nil)
	n.packageHold = n.claim(`"package":"all","seat_ids":["0-0"]`)
	n.packageHold.Key = "before the upgrade"
	api.Must(t, 201, n.packageHold, &n.held)

	var hold process.Hold
	var booking struct {
		ID string `json:"booking_id"`
	}
	api.Must(t, 201, n.claim(`"seat_ids":["1-0"]`), &hold)
	api.Must(t, 201, process.Post("/v1/bookings", `{"hold_id":"`+hold.HoldID+`","payment":{"method":"sandbox"}}`), &booking)
	n.bookingID = booking.ID
	return n
}

func (n *inn) claim(fields string) process.Request {
	return process.Post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"holder_id":"ada",%s}`, n.first, fields))
}

// spanCall is a request that the release does not know, and a part of the response to it that shows that it was understood.
type spanCall struct {
	process.Request
	shows string
}

func (n *inn) reads() []spanCall {
	event := "/v1/events/" + n.first
	return []spanCall{
		{process.Get(event + "/seats?through=" + n.last), `"seat_id":"0-0"`},
		{process.Get(event + "/series/availability?through=" + n.last), `"events":3`},
	}
}

func (n *inn) writes() []spanCall {
	through := fmt.Sprintf(`"through":%q`, n.last)
	const end = `"offsale_before_seconds":900`
	return []spanCall{
		{process.Post("/v1/quotes", fmt.Sprintf(`{"event_id":%q,"seat_ids":["3-0"],%s}`, n.first, through)), through},
		{n.claim(`"seat_ids":["2-0"],` + through), through},
		{process.Post("/v1/bookings/"+n.bookingID+"/move", `{"payment":{"method":"sandbox"},`+through+`}`), through},
		{process.CreateEvent("hall:2031-02-01", ","+end), end},
		{process.Request{Method: http.MethodPatch, Path: "/v1/events/" + n.last, Body: "{" + end + "}"}, end},
		{process.Post("/v1/events/"+n.first+"/copy", `{"event_date":"2031-03-01",`+end+`}`), end},
	}
}

// refused checks that each call gets one of some statuses. A new node first waits for the others, so the calls run side by side.
func (n *inn) refused(api process.API, calls []spanCall, statuses string) {
	var running sync.WaitGroup
	for _, c := range calls {
		running.Go(func() {
			if res, err := api.Do(c.Request); err != nil || !strings.Contains(statuses, fmt.Sprint(res.Status)) {
				n.t.Errorf("%s %s %s: %d %.300s, %v; want %s", c.Method, c.Path, c.Body, res.Status, res.Body, err, statuses)
			}
		})
	}
	running.Wait()
}

func (n *inn) understood(api process.API, calls []spanCall) {
	n.t.Helper()
	for _, c := range calls {
		if res, err := api.Do(c.Request); err != nil || res.Status >= 300 || !strings.Contains(res.Body, c.shows) {
			n.t.Errorf("%s %s %s: %d %.300s, %v; want %s", c.Method, c.Path, c.Body, res.Status, res.Body, err, c.shows)
		}
	}
}

// subscribe checks that the response to a subscription to all nights has some text.
func (n *inn) subscribe(server *process.Node, want string) {
	n.t.Helper()
	ws, _, err := websocket.DefaultDialer.Dial("ws://"+process.HostOf(server.API)+"/v1/live", nil)
	if err != nil {
		n.t.Fatal(err)
	}
	defer ws.Close()
	_ = ws.SetReadDeadline(time.Now().Add(process.Timeout)) // a broken connection fails the read
	_ = ws.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, `{"id":1,"subscribe":{"event_id":%q,"through":%q}}`, n.first, n.last))
	if _, frame, err := ws.ReadMessage(); err != nil || !strings.Contains(string(frame), want) {
		n.t.Errorf("the subscription at %s: %.300s, %v; want %s", server.ID, frame, err, want)
	}
}

// TestSpansAcrossAnUpgrade checks that no mix of releases takes a span for its first night, or drops a relative end of sale.
func TestSpansAcrossAnUpgrade(t *testing.T) {
	t.Parallel()
	released, _ := newest(t)
	c := process.Start(t, process.Config{Shards: 1, Binary: released})
	upgraded, old := c.Nodes[0], c.Nodes[1]
	admin, key := c.CreateKey("admin"), c.CreateKey("gateway")
	for _, node := range c.Nodes {
		node.Secret = admin.Secret
	}
	c.AwaitApplied(c.Nodes)
	n := openInn(t, old.Public())
	upgrade := func(node *process.Node) {
		node.Stop(t)
		node.Binary = process.Binary(t)
		node.Start(t)
		c.WaitReady(c.Nodes...)
	}
	checkRetry := func() {
		var again process.Hold
		upgraded.Public().Must(t, 201, n.packageHold, &again)
		if again.HoldID != n.held.HoldID {
			t.Errorf("the retry has the hold %s, want %s", again.HoldID, n.held.HoldID)
		}
	}

	upgrade(upgraded)
	n.refused(old.Public(), append(n.reads(), n.writes()...), "400 404")
	n.subscribe(old, "bad_request")
	n.refused(upgraded.Public(), n.writes(), "503")
	n.understood(upgraded.Public(), n.reads())
	n.subscribe(upgraded, "/through/")
	checkRetry()

	c.Binary = process.Binary(t)
	early := c.StartGateway(key, old)
	n.refused(early.Public(), append(n.reads(), n.writes()...), "400 404")
	n.subscribe(early, "bad_request")
	early.Stop(t)

	upgrade(c.Nodes[1])
	upgrade(c.Nodes[2])
	c.Binary = released
	late := c.StartGateway(key, upgraded)
	n.refused(late.Public(), n.reads(), "400 404")
	n.subscribe(late, "bad_request")
	n.understood(late.Public(), n.writes()) // a gateway passes bodies on without reading them
	checkRetry()

	// The relative end survives a crash, and still moves with the start.
	for _, node := range c.Nodes {
		node.Kill(t)
	}
	for _, node := range c.Nodes {
		node.Start(t)
	}
	c.WaitReady(c.Nodes...)
	postpone := process.Request{Method: http.MethodPatch, Path: "/v1/events/" + n.last, Body: `{"show_time":"21:00"}`}
	n.understood(upgraded.Public(), append(n.reads(), spanCall{postpone, `"offsale_at":"2031-01-03T20:45:00`}))
}
