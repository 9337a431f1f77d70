package claims

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/transport"
)

// node is an engine with its HTTP server.
type node struct {
	*engine.Engine
	http, socket process.API
	stopServer   func()
}

func serve(t *testing.T, e *engine.Engine) *node {
	s, err := transport.New(transport.Config{Engine: transport.View(e)})
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewServer(s.Handler())
	sockets := &process.Sockets{}
	n := &node{Engine: e, http: process.API{Base: web.URL}, socket: process.API{Base: web.URL, Sockets: sockets}}
	n.stopServer = sync.OnceFunc(func() {
		sockets.Close()
		s.Close()
		web.Close()
	})
	t.Cleanup(n.stopServer)
	return n
}

// entryPoint makes claims at the same time, and returns their responses in order.
type entryPoint struct {
	name string
	send func(context.Context, *node, []engine.HoldRequest) []response
}

var entryPoints = []entryPoint{
	{"Hold", oneByOne(func(ctx context.Context, n *node, r engine.HoldRequest) response {
		h, err := n.Hold(ctx, r)
		return fromEngine(&h, err)
	})},
	{"HoldMany", func(ctx context.Context, n *node, rs []engine.HoldRequest) (out []response) {
		for _, r := range n.HoldMany(ctx, rs) {
			out = append(out, fromEngine(r.Hold, r.Err))
		}
		return out
	}},
	{"HoldAsync", func(ctx context.Context, n *node, rs []engine.HoldRequest) []response {
		out := make([]response, len(rs))
		var pending sync.WaitGroup
		pending.Add(len(rs))
		n.HoldAsync(ctx, rs, func(i int, r engine.HoldResult) {
			out[i] = fromEngine(r.Hold, r.Err)
			pending.Done()
		})
		pending.Wait()
		return out
	}},
	{"HTTP", oneByOne(func(_ context.Context, n *node, r engine.HoldRequest) response {
		return fromAPI(n.http.Do(apiRequest(r)))
	})},
	{"websocket", oneByOne(func(_ context.Context, n *node, r engine.HoldRequest) response {
		return fromAPI(n.socket.Do(apiRequest(r)))
	})},
	{"batch", func(_ context.Context, n *node, rs []engine.HoldRequest) []response {
		calls := make([]process.Request, len(rs))
		out := make([]response, len(rs))
		for i, r := range rs {
			calls[i] = apiRequest(r)
		}
		answers, err := n.http.Batch(calls)
		for i := range out {
			out[i] = fromAPI(answers[i], err)
		}
		return out
	}},
}

// oneByOne gives each claim a goroutine.
func oneByOne(send func(context.Context, *node, engine.HoldRequest) response) func(context.Context, *node, []engine.HoldRequest) []response {
	return func(ctx context.Context, n *node, rs []engine.HoldRequest) []response {
		out := make([]response, len(rs))
		var all sync.WaitGroup
		for i, r := range rs {
			all.Go(func() { out[i] = send(ctx, n, r) })
		}
		all.Wait()
		return out
	}
}

// apiRequest returns a claim as a request to the API.
func apiRequest(r engine.HoldRequest) process.Request {
	type object = map[string]any
	body := object{"event_id": r.EventID, "holder_id": r.HolderID}
	best := object{}
	area := object{}
	types := map[string]string{}
	for _, t := range r.Tickets {
		switch {
		case t.SeatID != "":
			types[t.SeatID] = t.Type
		case t.AreaID != "":
			area["ticket_types"] = object{t.Type: t.Count}
		default:
			best["ticket_types"] = object{t.Type: t.Count}
		}
	}
	switch {
	case r.Best != nil:
		body["best"] = best
		best["quantity"] = r.Best.Quantity
		best["near"] = r.Best.Near
		if r.Best.Category != "" {
			best["category"] = r.Best.Category
		}
	case len(types) > 0:
		list := make([]object, len(r.SeatIDs))
		for i, id := range r.SeatIDs {
			list[i] = (object{"seat_id": id})
			if types[id] != "" {
				list[i]["ticket_type"] = types[id]
			}
		}
		body["seats"] = list
	case r.SeatIDs != nil:
		body["seat_ids"] = r.SeatIDs
	}
	for _, a := range r.Areas {
		body["areas"] = []object{area}
		area["area_id"] = a.AreaID
		area["quantity"] = a.Quantity
	}
	if r.Voucher != "" {
		body["voucher"] = r.Voucher
	}
	if r.TTL != 0 {
		body["ttl_seconds"] = r.TTL.Seconds()
	}
	return process.Request{Method: http.MethodPost, Path: "/v1/reservations", Body: text(body), Key: r.IdempotencyKey, Admission: r.AdmissionToken}
}
