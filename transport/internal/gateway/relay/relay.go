// Package relay serves gateways, on a node or on another gateway. A gateway connects by a link, one websocket whose messages are
// batches of records. The link carries calls (its clients' API requests, which go to package dispatch), queries (the gateway's
// own requests) and tunnels (subscriptions that it cannot serve from memory).
//
// A gateway is trusted with its callers' addresses and origins, and with nothing else.
package relay

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/mirror"
	"github.com/usherhq/usher/transport/internal/live"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Callers authenticates the clients of gateways. client is an encoded [link.Client]. Its methods are safe for concurrent use.
type Callers interface {
	// OfCall returns the caller of a call. expired says that the error means only that a websocket has outlived its credentials. The call
	// then continues as if it had none.
	OfCall(ctx context.Context, client string, r *dispatch.Request) (_ engine.Caller, expired bool, _ error)
	OfSocket(ctx context.Context, client string) (engine.Caller, error)
	Policy(context.Context, link.PolicyRequest) (link.Policy, error)
}

type Config struct {
	Pipeline *dispatch.Pipeline
	Live     *live.Server
	// Batches serves the calls of one message together. If it is nil, each call is served on its own. It is nil on a gateway, with
	// an interceptor, and if a link's Callers may block even with a cancelled context: no call in a batch may block.
	Batches *api.API
	Backend *backend.Backend
	// Lines serves the waiting rooms, and CatchUp waits until this server shows all acknowledged writes. Only a gateway sets them. On
	// a node they are nil, and New derives both from Backend.
	Lines   mirror.RoomSource
	CatchUp func(context.Context) error
	Tick    time.Duration // the minimum interval between two updates of a mirror
	Drain   time.Duration // how long Close waits for calls in flight
	Log     *slog.Logger
}

// Server holds the links of all connected gateways.
type Server struct {
	Config
	Links prometheus.Gauge

	mu       sync.Mutex
	gateways []*serving.Gateway // oldest first
	stopping context.Context
	stop     context.CancelFunc
	running  sync.WaitGroup // the links, and the calls of Open
}

func New(c Config) *Server {
	s := &Server{Config: c, Links: prometheus.NewGauge(prometheus.GaugeOpts{Name: "usher_gateway_links", Help: "Gateways that are connected to this process."})}
	if s.Lines == nil {
		s.Lines = mirror.NewRoomSource(c.Backend, s.allowTicket)
		s.CatchUp = s.catchUp
	}
	s.stopping, s.stop = context.WithCancel(context.Background())
	return s
}

// Open upgrades a gateway's request to a link. allowed is called for each message, and an error ends the link.
func (s *Server) Open(w http.ResponseWriter, r *http.Request, callers Callers, allowed func() error) error {
	if !websocket.IsWebSocketUpgrade(r) || !slices.Contains(websocket.Subprotocols(r), link.Protocol) {
		w.Header().Set("Upgrade", "websocket")
		w.Header().Set("Connection", "Upgrade")
		return &problem.Problem{Kind: problem.UpgradeRequired, Detail: "only gateways connect here, with a websocket and the subprotocol " + link.Protocol}
	}
	if !s.enter() {
		return engine.ErrClosed
	}
	defer s.running.Done()

	var refused error
	upgrader := websocket.Upgrader{
		Subprotocols: []string{link.Protocol}, HandshakeTimeout: link.Silence, ReadBufferSize: link.BufferSize, WriteBufferSize: link.BufferSize,
		Error: func(_ http.ResponseWriter, _ *http.Request, _ int, reason error) {
			refused = &problem.Problem{Kind: problem.BadRequest, Detail: reason.Error()}
		},
	}
	ws, err := upgrader.Upgrade(w, r, observe.OnlyID(w))
	if err != nil {
		return refused
	}

	// A gateway that only surveys this node disconnects at once, and is not listed.
	gateway := &serving.Gateway{Address: ws.RemoteAddr().String(), Since: time.Now().UTC().Truncate(time.Second)}
	if i := engine.CallerFrom(r.Context()).Identity; i != nil {
		gateway.KeyName = i.Name
	}
	connected := r.Header.Get(link.SurveyHeader) == ""
	s.list(gateway, connected)

	s.running.Go(func() {
		const stillConnected = false
		defer s.list(gateway, stillConnected)
		address := ws.RemoteAddr()
		why := s.serve(link.New(ws), callers, allowed)
		s.Log.Debug("the link of a gateway has ended", "address", address, "error", why)
	})
	return nil
}

// maxListed bounds the gateways in a node's status, which all other nodes poll.
const maxListed = 256

func (s *Server) list(g *serving.Gateway, connected bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.gateways = slices.DeleteFunc(s.gateways, func(other *serving.Gateway) bool { return other == g })
	if connected {
		s.gateways = append(s.gateways, g)
	}
	s.Links.Set(float64(len(s.gateways)))
	if s.Backend.Engine != nil {
		listed := make([]serving.Gateway, min(len(s.gateways), maxListed))
		for i := range listed {
			listed[i] = *s.gateways[i]
		}
		s.Backend.Node.SetGateways(listed)
	}
}

func (s *Server) enter() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopping.Err() != nil {
		return false
	}
	s.running.Add(1)
	return true
}

// Close sends the gateways elsewhere, and returns when their calls in flight have ended.
func (s *Server) Close() {
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.running.Wait()
}
