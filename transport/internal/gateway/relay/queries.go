package relay

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/mirror"
	"github.com/usherhq/usher/transport/internal/problem"
)

type query func(context.Context, []byte) ([]byte, error)

// queries returns all that a gateway may ask with its own key.
func (s *Server) queries(seats mirror.SeatSource, callers Callers) map[string]query {
	all := map[string]query{}
	define(all, link.GetPolicy, callers.Policy)
	define(all, link.CatchUp, func(ctx context.Context, none struct{}) (struct{}, error) { return none, s.CatchUp(ctx) })
	define(all, mirror.SeatsQuery, ofEvent(s, api.SeatsPath, func(r mirror.SeatsRequest) string { return r.EventID }, seats.Seats))
	define(all, mirror.ChartQuery, ofEvent(s, api.SeatsPath, func(r mirror.ChartRequest) string { return r.EventID }, seats.Chart))
	define(all, mirror.HeatQuery, ofEvent(s, "/v1/events/{event_id}/heat", func(r mirror.HeatRequest) string { return r.EventID }, seats.Heat))
	define(all, mirror.PositionsQuery, s.Lines.Positions)
	define(all, mirror.ProgressQuery, s.Lines.Progress)
	return all
}

// ofEvent returns serve behind the interceptor, which sees the query as a read of pattern.
func ofEvent[Request, Result any](s *Server, pattern string, eventOf func(Request) string,
	serve func(context.Context, Request) (Result, error)) func(context.Context, Request) (Result, error) {
	return func(ctx context.Context, r Request) (none Result, _ error) {
		if err := s.allowMirror(ctx, pattern, "event_id", eventOf(r)); err != nil {
			return none, err
		}
		return serve(ctx, r)
	}
}

func (s *Server) allowTicket(ctx context.Context, ticket string) error {
	return s.allowMirror(ctx, api.PositionPath, "ticket", ticket)
}

// allowMirror asks the interceptor as a visitor, since the gateway shows its mirror to anybody.
func (s *Server) allowMirror(ctx context.Context, pattern, name, id string) error {
	if s.Pipeline.Intercept == nil {
		return nil
	}
	read := dispatch.Call{Name: "GET " + pattern, IDs: map[string]string{name: id}}
	return s.Pipeline.Intercept.Allow(engine.WithCaller(ctx, engine.BuyerCaller("")), read)
}

func define[Request, Result any](all map[string]query, q link.Query[Request, Result], serve func(context.Context, Request) (Result, error)) {
	all[string(q)] = func(ctx context.Context, payload []byte) ([]byte, error) {
		var r Request
		if err := json.Unmarshal(payload, &r); err != nil {
			return nil, problem.BadField("body", err.Error())
		}
		result, err := serve(ctx, r)
		if err != nil {
			return nil, err
		}
		return json.Marshal(result)
	}
}

// maxQuery bounds a query's JSON, in bytes.
const maxQuery = 2 << 20

// answer serves a query, whose payload is its name, a space, and JSON.
func (l *session) answer(r link.Record) {
	name, payload, _ := bytes.Cut(r.Payload, []byte(" "))
	serve := l.queries[string(name)]
	if serve == nil || len(payload) > maxQuery {
		l.fail(r.ID, &problem.Problem{Kind: problem.NotFound, Detail: fmt.Sprintf("the upstream does not take the query %.32q: upgrade nodes before gateways", name)})
		return
	}
	payload = bytes.Clone(payload) // the link reuses the record's memory
	l.start(r.ID, func(ctx context.Context) error {
		result, err := serve(ctx, payload)
		if err == nil {
			l.conn.Send(link.KindResult, r.ID, result)
		}
		return err
	})
}

// identify authenticates a client who has a websocket to the gateway.
func (l *session) identify(r link.Record) {
	id := r.ID
	client := string(r.Payload)
	l.start(id, func(ctx context.Context) error {
		caller, err := l.Callers.OfSocket(ctx, client)
		if err == nil {
			l.conn.Send(link.KindCaller, id, link.AppendCaller(make([]byte, 0, 128), caller))
		}
		return err
	})
}

// catchUp returns when this node shows every acknowledged write. A linearizable list of events does that, because it waits for every Raft
// group that has events.
func (s *Server) catchUp(ctx context.Context) error {
	_, err := s.Backend.Events(engine.WithConsistency(ctx, engine.Linearizable), engine.EventFilter{Limit: 1})
	return err
}

// NotReady returns why a gateway should prefer another node to this one, or "" if this node is healthy.
func NotReady(e *backend.Backend) string {
	if err := e.Ready(); err != nil {
		return problem.Trimmed(err)
	}
	for _, g := range e.Status() {
		if g.Leader == "" {
			return fmt.Sprintf("it knows no leader of group %d", g.Group)
		}
	}
	return ""
}
