// Package ops serves probes, metrics, backups and administration on a listener that only operators can reach. [Routes] has the
// part of this that admins also get through the API.
package ops

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
)

type Ops struct {
	backend   *backend.Backend
	intercept dispatch.Interceptor
	log       *slog.Logger
	stopping  <-chan struct{}
}

// New returns an Ops that is not ready once stopping is closed.
func New(b *backend.Backend, intercept dispatch.Interceptor, log *slog.Logger, stopping <-chan struct{}) *Ops {
	return &Ops{b, intercept, log, stopping}
}

// Handler serves the operations listener. It omits /metrics if gatherer is nil, and /doctor if checkup is nil.
func (o *Ops) Handler(gatherer prometheus.Gatherer, checkup func(context.Context) any) *Mux {
	mux := o.OfProcess(gatherer)
	mux.HandleFunc("GET /backup", o.backup)
	o.clusterRoutes(mux)
	o.paymentRoutes(mux)
	o.hookRoutes(mux)
	mux.HandleFunc("GET /rooms/{event_id}/keys", o.write(10*time.Second, o.roomKeys))
	if checkup != nil {
		mux.HandleFunc("GET /doctor", func(w http.ResponseWriter, r *http.Request) {
			respond(w, r, operation(o, r, dispatch.None{}, func(ctx context.Context, _ dispatch.None) (any, error) { return checkup(ctx), nil }))
		})
	}
	return mux
}

// OfProcess serves the part of Handler that a gateway has too.
func (o *Ops) OfProcess(gatherer prometheus.Gatherer) *Mux {
	mux := new(Mux)
	mux.HandleFunc("GET /livez", o.livez)
	mux.HandleFunc("GET /readyz", o.readyz)
	if gatherer != nil {
		mux.HandleFunc("GET /metrics", promhttp.HandlerFor(gatherer, promhttp.HandlerOpts{MaxRequestsInFlight: 4}).ServeHTTP)
	}
	profileRoutes(mux)
	return mux
}

func (o *Ops) livez(w http.ResponseWriter, _ *http.Request) {
	if err := o.backend.Err(); err != nil {
		http.Error(w, fmt.Sprintf("the engine has stopped: %v", err), http.StatusServiceUnavailable)
		return
	}
	writeAlive(w)
}

func writeAlive(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = fmt.Fprintln(w, "ok")
}

type readiness struct {
	Status   string               `json:"status"` // "ready", or why the node is not ready
	Warnings []string             `json:"warnings,omitempty"`
	Groups   []engine.GroupStatus `json:"groups,omitempty"`
	Nodes    []engine.SeenNode    `json:"nodes,omitempty"`
}

var errStopping = errors.New("stopping")

// NotReady returns an error if the engine has not caught up, the node still lacks its vote, or the server is stopping. Meanwhile
// the node should get no requests, and operators should not stop any other node.
func (o *Ops) NotReady() error {
	select {
	case <-o.stopping:
		return errStopping
	default:
	}
	return o.backend.Voting()
}

func (o *Ops) readyz(w http.ResponseWriter, r *http.Request) {
	status := http.StatusOK
	state := readiness{Status: "ready"}
	if err := o.NotReady(); err != nil {
		status = http.StatusServiceUnavailable
		state.Status = err.Error()
	}
	if r.URL.Query().Has("verbose") {
		state.Groups = o.backend.Status()
		state.Warnings = o.backend.Warnings()
		state.Nodes = o.backend.Seen()
	}
	_ = response.JSON(w, status, state)
}

// Starting serves the probes while there is no engine yet, and passes other requests to rest.
func Starting(why func() string, rest http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) { writeAlive(w) })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		_ = response.JSON(w, http.StatusServiceUnavailable, readiness{Status: why()})
	})
	mux.Handle("/", rest)
	return mux
}

// roomKeys is a read, but goes through Ops.write to be audited, because anyone who has a room's key can forge admissions.
func (o *Ops) roomKeys(_ http.ResponseWriter, r *http.Request) (action, error) {
	return action{do: shownAs(response.NeverNull, operation(o, r, r.PathValue("event_id"), o.backend.Engine.Rooms().RoomKeys))}, nil
}
