package transport

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/gorilla/websocket"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/apidocs"
	"github.com/usherhq/usher/transport/internal/limits"
)

// fourWays are the ways in which a call can come in.
var fourWays = []string{"http", "api", "batch", "socket"}

// callsWithBodies returns the calls under /v1 for which the description has a body.
func callsWithBodies() (calls []string) {
	var api struct {
		Paths map[string]map[string]json.RawMessage
	}
	check(json.Unmarshal(apidocs.OpenAPI(), &api))
	for _, path := range slices.Sorted(maps.Keys(api.Paths)) {
		for method, text := range api.Paths[path] {
			var operation struct{ RequestBody any }
			if json.Unmarshal(text, &operation) == nil && operation.RequestBody != nil && strings.HasPrefix(path, "/v1/") {
				calls = append(calls, strings.ToUpper(method)+" "+path)
			}
		}
	}
	return slices.DeleteFunc(calls, func(call string) bool { return !isServed(call) })
}

// keyOf makes a key, and returns its header.
func (h *testServer) keyOf(role access.Role, venues ...string) string {
	return "Authorization: Bearer " + must(h.engine.Access().Create(h.Context(), access.NewKey{Name: "n", Role: role, Venues: venues})).Secret
}

// noKey is a header that authenticates nobody.
const noKey = "X-None: 1"

// head returns the beginning of an HTTP request.
func head(method, path string, headers ...string) string {
	return fmt.Sprintf("%s %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n\r\n", method, path, strings.Join(headers, "\r\n"))
}

// announce sends only the head of a request whose body has this length, and returns the first response. That is 100 Continue if
// the server wants to read the body.
func (h *testServer) announce(method, path string, length int, headers ...string) reply {
	c := h.connect()
	defer c.Close()
	must(fmt.Fprint(c, head(method, path, append(headers, "Expect: 100-continue", fmt.Sprint("Content-Length: ", length))...)))
	a := readResponse(h.T, c)
	a.about = method + " " + path
	return a
}

// pipes has clients of both listeners whose connections have no buffers, so that the server keeps all that is not read.
type pipes struct{ main, port *testServer }

func (h *testServer) pipes() pipes {
	run := func(serve func(context.Context, net.Listener) error) *testServer {
		return h.runOn(&pipeListener{conns: make(chan net.Conn), done: make(chan struct{})}, serve)
	}
	main := run(func(ctx context.Context, l net.Listener) error { return h.server.Serve(ctx, l, nil) })
	if h.server != h.node { // a gateway has only its main port
		return pipes{main, main}
	}
	return pipes{main, run(h.server.ServeAPI)}
}

// leaveUnread makes a GET call in one of fourWays, and reads only the first bytes of the response.
func (p pipes) leaveUnread(way, path, caller string) net.Conn {
	if way == "socket" {
		ws := p.main.dial("", caller).ws
		check(ws.WriteMessage(websocket.TextMessage, []byte(frameOf(1, "GET", path, ""))))
		must(ws.NetConn().Read(make([]byte, 1)))
		return ws.NetConn()
	}
	listener := p.main
	text := head("GET", path, caller)
	switch way {
	case "api":
		listener = p.port
	case "batch":
		body := `{"calls":[` + frameOf(1, "GET", path, "") + `]}`
		text = head("POST", "/v1/batch", caller, fmt.Sprint("Content-Length: ", len(body))) + body
	}
	c := listener.connect()
	must(fmt.Fprint(c, text))
	must(http.ReadResponse(bufio.NewReaderSize(c, 16), nil))
	return c
}

// stallStreams makes a call n times over HTTP/2. It sends no body, and has a window of 0 for the responses.
func stallStreams(c net.Conn, call string, n int) {
	method, path, _ := strings.Cut(call, " ")
	must(fmt.Fprint(c, http2.ClientPreface))
	frames := http2.NewFramer(c, nil)
	check(frames.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize}))
	for i := range n {
		var block bytes.Buffer
		fields := hpack.NewEncoder(&block)
		for _, f := range [][2]string{{":method", method}, {":scheme", "https"}, {":authority", "x"}, {":path", path}} {
			check(fields.WriteField(hpack.HeaderField{Name: f[0], Value: f[1]}))
		}
		check(frames.WriteHeaders(http2.HeadersFrameParam{StreamID: uint32(2*i + 1), BlockFragment: block.Bytes(), EndHeaders: true, EndStream: method == "GET"}))
	}
}

func (h *testServer) budget() *limits.Budget { return &h.node.pipeline.Budget }

func used(p *limits.Pool) int {
	n, _ := p.Stats()
	return n
}

// awaitIdleBudget checks that everything is given back.
func (h *testServer) awaitIdleBudget() {
	h.Helper()
	b := h.budget()
	h.eventually("the budget is given back", func() bool {
		return used(b.Requests)+used(b.Responses)+used(b.Oversized)+used(b.Turns)+used(b.Uploads)+used(b.Exports)+used(b.Downloads)+used(b.FeedWaits) == 0
	})
}
