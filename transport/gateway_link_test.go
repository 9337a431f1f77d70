package transport

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/gateway/link"
)

// relayed is a client's call. caller is an Authorization header, or "".
type relayed struct {
	caller, method, target, body string
	headers                      []string
}

// inOneMessage sends calls as a gateway does, and returns their responses.
func (n *keyedNode) inOneMessage(calls []relayed) []reply {
	ws, _, err := (&websocket.Dialer{Subprotocols: []string{link.Protocol}}).Dial("ws://"+n.unchecked().addr()+link.Path, headerOf([]string{n.relay}))
	conn := link.New(must(ws, err))
	for i, c := range calls {
		client := link.Client{Authorization: strings.TrimPrefix(c.caller, "Authorization: ")}
		conn.Send(link.KindCall, uint64(i), (&link.Call{Client: client.Encode(), Method: c.method, Target: c.target, Header: headerOf(c.headers), Body: c.body}).Append(nil))
	}
	got := make([]reply, len(calls))
	left := len(calls)
	err = conn.Run(func(records []link.Record) {
		for _, r := range records {
			res := must(link.DecodeResponse(bytes.Clone(r.Payload)))
			got[r.ID] = reply{t: n.T, about: fmt.Sprint(calls[r.ID]), status: res.Status, body: res.Body, header: http.Header{"Content-Type": {res.Type}, "Location": {res.Location}}}
			got[r.ID].parse()
			if left == 1 {
				conn.Close()
			}
			left--
		}
	}, func() time.Duration { return 0 })
	if left != 0 {
		n.Fatalf("%d responses are missing: %v", left, err)
	}
	return got
}

// sameAsDirect checks that calls which change nothing get in one message what each gets from its route.
func (n *keyedNode) sameAsDirect(calls []relayed) {
	direct := n.unchecked()
	for i, got := range n.inOneMessage(calls) {
		c := calls[i]
		if c.caller != "" {
			c.headers = append(c.headers, c.caller)
		}
		want := direct.call(c.method, c.target, c.body, c.headers...)
		got.fails(want.status, want.code()).equals(string(want.body)).hasHeader("Location", want.location())
	}
}

func TestGatewayMessageBecomesOneCommand(t *testing.T) {
	n := newKeyedNode(t, onlyNode, withClock, withRoom)
	const queue, crowd, back = testEvent + "/queue", 200, "https://shop.example/usher"
	ann, bob := n.buyer("ann"), n.buyer("bob")
	admitted := n.post(queue, `{}`, ann).is(201).field("state", "admitted").location()
	_, stranger, _ := n.key(`{"name":"other","role":"shop","venues":["elsewhere"]}`, n.admin)
	bad := []relayed{
		{"", "POST", queue, `{"holder_id":"bob"}`, nil}, {n.relay, "POST", queue, `{"holder_id":"bob"}`, nil}, {bob + "x", "POST", queue, `{}`, nil},
		{stranger, "POST", queue, `{`, nil}, {n.shop, "POST", "/v1/events/hall:2001-01-01/queue", `{`, nil},
		{bob, "POST", queue, `{"holder_id":"ann"}`, nil}, {bob, "POST", queue, `{"tier":"gold"}`, nil}, {n.shop, "POST", queue, `{"holder_id":"bob","tier":"gold"}`, nil},
		{bob, "POST", queue, `{"nights":["hall:2001-01-01"]}`, nil}, {bob, "POST", queue, `{"return_url":"https://evil.example/"}`, nil},
		{bob, "POST", queue, `{"colour":1}`, nil}, {bob, "POST", queue, `{`, nil}, {bob, "POST", queue, ``, nil}, {bob, "POST", queue + "?x=1", `{}`, nil},
		{bob, "POST", queue, `{}`, []string{`If-Match: "x"`}}, {bob, "POST", queue, `{}`, []string{"Usher-Holder: ann"}},
		{"", "GET", admitted, "", nil}, {n.relay, "GET", admitted, "", nil}, {stranger, "GET", admitted, "", nil}, {ann, "GET", admitted + "x", "", nil},
		{ann, "GET", admitted + "?return_url=https://evil.example/", "", nil}, {ann, "GET", admitted + "?consistency=x", "", nil},
	}
	var joins []relayed
	for i := range crowd {
		joins = append(joins, relayed{n.buyer(fmt.Sprint("h", i)), "POST", queue, `{}`, nil})
	}
	version := func() (v uint64) {
		check(must(serving.Of(n.engine).LineOf(t.Context(), testEventID)).View(func(line serving.LineView) { v = line.Version() }))
		return v
	}
	before := version()
	calls := append(bad, joins...)
	for i, got := range n.inOneMessage(calls) {
		i -= len(bad)
		if i < 0 {
			got.require(got.status/100 == 4, "want a rejection")
		} else {
			calls = append(calls, relayed{joins[i].caller, "GET", got.is(201).field("position", i+1).location(), "", nil})
		}
	}
	if commands := version() - before; commands != 1 {
		t.Errorf("%d joins took %d commands", crowd, commands)
	}
	n.sameAsDirect(append(calls, relayed{ann, "POST", queue, `{"return_url":"` + back + `"}`, nil}, relayed{ann, "GET", admitted + "?return_url=" + back, "", nil}))
}

func TestGatewayMessageIsLimitedForEachBuyer(t *testing.T) {
	n := newKeyedNode(t, onlyNode, withRoom, config(func(c *Config) { c.Limits.Callers.HolderJoins = 2 }))
	ann := relayed{n.buyer("ann"), "POST", testEvent + "/queue", `{}`, nil}
	bob := relayed{n.buyer("bob"), "POST", testEvent + "/queue", `{}`, nil}
	n.queueUp(1)
	got := n.inOneMessage([]relayed{ann, ann, ann, bob})
	got[0].is(201)
	got[1].is(200)
	got[2].fails(429, "rate_limited")
	got[3].is(201)
}

func TestGatewayMessageChallengesEachBuyer(t *testing.T) {
	n := newKeyedNode(t, onlyNode, withRoom, config(func(c *Config) { c.People.Join = true }))
	ann := n.buyer("ann")
	solution := []string{solve(n.post(testQueue, `{}`, n.buyer("ann")))}
	got := n.inOneMessage([]relayed{{ann, "POST", testQueue, `{}`, solution}, {ann, "POST", testQueue, `{}`, nil}, {n.buyer("bob"), "POST", testQueue, `{}`, solution}})
	got[0].is(201)
	got[1].fails(403, "check_required")
	got[2].fails(403, "check_required")
}
