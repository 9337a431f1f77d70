//go:build slow

package transport

import (
	"bytes"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/request"
)

// treatment is what a faultyProxy does with one attempt at a write.
type treatment struct {
	delivery deliveryTime
	// respond writes the client's response. usher is nil unless the attempt has been delivered.
	respond func(w http.ResponseWriter, r *http.Request, usher *httptest.ResponseRecorder)
	onLinks bool // it can happen inside a gateway's link too, which carries either Usher's response or none
	passes  bool // the client gets Usher's response
}

type deliveryTime int

const (
	deliverNever deliveryTime = iota
	deliverNow
	deliverLate       // after the client has reported the outcome
	deliverWithoutKey // so that Usher refuses the attempt before it looks at the idempotency key
)

var (
	passOn      = passWithout()
	loseAnswer  = treatment{delivery: deliverNow, respond: cutConnection, onLinks: true}
	holdBack    = treatment{delivery: deliverLate, respond: cutConnection, onLinks: true}
	stripKey    = treatment{delivery: deliverWithoutKey, respond: passOn.respond, passes: true}
	sendToLogin = treatment{respond: func(w http.ResponseWriter, r *http.Request, _ *httptest.ResponseRecorder) {
		http.Redirect(w, r, "/v1/events", http.StatusFound)
	}}
)

func passWithout(headers ...string) treatment {
	respond := func(w http.ResponseWriter, _ *http.Request, usher *httptest.ResponseRecorder) {
		maps.Copy(w.Header(), usher.Header())
		for _, name := range headers {
			w.Header().Del(name)
		}
		w.WriteHeader(usher.Code)
		_, _ = w.Write(usher.Body.Bytes())
	}
	return treatment{delivery: deliverNow, respond: respond, onLinks: len(headers) == 0, passes: true}
}

func cutConnection(http.ResponseWriter, *http.Request, *httptest.ResponseRecorder) {
	panic(http.ErrAbortHandler)
}

// ownAnswer responds in Usher's place. Like many proxies, it gives a response with a body a request id.
func ownAnswer(delivery deliveryTime, status int, contentType, body string) treatment {
	return treatment{delivery: delivery, respond: func(w http.ResponseWriter, _ *http.Request, _ *httptest.ResponseRecorder) {
		if body != "" {
			w.Header().Set("Content-Type", contentType)
			w.Header().Set(RequestIDHeader, "proxy-1")
		}
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}}
}

// faultyProxy stands before a node. It passes reads on, and treats the attempts at a write by a script, over HTTP and in the links
// of gateways.
type faultyProxy struct {
	url  string
	node *testServer

	mu        sync.Mutex
	script    []treatment // the last one is repeated
	inBatches bool        // the script applies only to batches, and other writes lose their key
	// onSuccess is called whenever the node has accepted an attempt, before anybody learns of it.
	onSuccess func()
	treated   int
	late      []func() // each delivers an attempt, and waits for its response
}

func newFaultyProxy(node *testServer) *faultyProxy {
	p := &faultyProxy{node: node}
	p.url = node.serve(p).url
	return p
}

func (p *faultyProxy) follow(script []treatment, onSuccess func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.script = script
	p.onSuccess = onSuccess
	p.treated = 0
}

func (p *faultyProxy) followInBatches(script []treatment) {
	p.follow(script, func() {})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inBatches = true
}

func (p *faultyProxy) next(method, path string) (_ treatment, onSuccess func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case method == http.MethodGet:
		return passOn, func() {}
	case p.inBatches && path != "/v1/batch":
		return stripKey, func() {}
	}
	p.treated++
	return p.script[min(p.treated, len(p.script))-1], p.onSuccess
}

func (p *faultyProxy) postpone(deliver func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.late = append(p.late, deliver)
}

// deliverLate delivers the attempts that were held back, and returns how many attempts the script has been applied to.
func (p *faultyProxy) deliverLate() (treated int) {
	p.mu.Lock()
	late := slices.Clone(p.late)
	p.late = nil
	treated = p.treated
	p.mu.Unlock()
	for _, deliver := range late {
		deliver()
	}
	return treated
}

func (p *faultyProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == link.Path {
		p.relay(w, r)
		return
	}
	how, onSuccess := p.next(r.Method, r.URL.Path)
	body := must(io.ReadAll(r.Body))
	forwarded := localRequest(r.Method, r.RequestURI, bytes.NewReader(body))
	forwarded.Header = r.Header.Clone()
	forwarded.Header.Del("Accept-Encoding")
	usher := httptest.NewRecorder()
	deliver := func() {
		p.node.server.Handler().ServeHTTP(usher, forwarded)
		if usher.Code/100 == 2 {
			onSuccess()
		}
	}

	switch how.delivery {
	case deliverLate:
		p.postpone(deliver)
	case deliverWithoutKey:
		forwarded.Header.Set("Authorization", "Bearer usk_wrong")
		deliver()
	case deliverNow:
		deliver()
	}
	how.respond(w, r, usher)
}

// relay carries a gateway's link to the node, record by record.
func (p *faultyProxy) relay(w http.ResponseWriter, r *http.Request) {
	protocols := []string{link.Protocol}
	dialer := websocket.Dialer{Subprotocols: protocols}
	up, _, err := dialer.Dial("ws://"+p.node.addr()+link.Path, http.Header{"Authorization": r.Header["Authorization"]})
	check(err)
	down, err := (&websocket.Upgrader{Subprotocols: protocols}).Upgrade(w, r, nil)
	if err != nil { // the gateway has stopped
		_ = up.Close()
		return
	}
	l := &faultyLink{proxy: p, gateway: link.New(down), node: link.New(up)}
	noLinger := func() time.Duration { return 0 }
	var running sync.WaitGroup
	running.Go(func() { _ = l.node.Run(l.fromNode, noLinger) })
	_ = l.gateway.Run(l.fromGateway, noLinger)
	l.pending.Wait()
	l.node.Close()
	running.Wait()
}

type faultyLink struct {
	proxy         *faultyProxy
	gateway, node *link.Conn
	pending       sync.WaitGroup // the writes that the node has yet to answer
	writes        sync.Map       // for the ID of each, a func(link.Record) that takes the result
}

func (l *faultyLink) fromGateway(records []link.Record) {
	for _, r := range records {
		call, _ := link.DecodeCall(r.Payload, new(request.HeaderList))
		if r.Kind == link.KindCall && !call.IsRead() {
			l.treat(&call, r.ID, bytes.Clone(r.Payload))
		} else {
			l.node.Send(r.Kind, r.ID, r.Payload)
		}
	}
}

func (l *faultyLink) treat(call *link.Call, id uint64, payload []byte) {
	how, onSuccess := l.proxy.next(call.Method, call.Target)
	l.pending.Add(1)
	answered := make(chan struct{})
	l.writes.Store(id, func(result link.Record) {
		defer l.pending.Done()
		defer close(answered)
		if res, err := link.DecodeResponse(result.Payload); err == nil && res.Status/100 == 2 {
			onSuccess()
		}
		if how.passes {
			l.gateway.Send(result.Kind, id, result.Payload)
		} else {
			l.gateway.Close()
		}
	})

	if how.delivery != deliverLate {
		l.node.Send(link.KindCall, id, payload)
		return
	}
	l.proxy.postpone(func() {
		l.node.Send(link.KindCall, id, payload)
		<-answered
	})
	l.gateway.Close()
}

func (l *faultyLink) fromNode(records []link.Record) {
	for _, r := range records {
		if take, isWrite := l.writes.LoadAndDelete(r.ID); isWrite {
			take.(func(link.Record))(r)
		} else {
			l.gateway.Send(r.Kind, r.ID, r.Payload)
		}
	}
}
