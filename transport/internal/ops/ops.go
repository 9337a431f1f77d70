// Package ops serves operators on a listener that only they can reach. It serves probes, metrics and backups, and shows
// and changes nodes, payments and webhooks. [Routes] has the part of this that admins also get through the API.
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

// Ops serves the operators of one node.
type Ops struct {
	backend   *backend.Backend
	intercept dispatch.Interceptor
	log       *slog.Logger
	stopping  <-chan struct{}
}

// New returns an Ops. Once stopping is closed, the node is not ready.
func New(b *backend.Backend, intercept dispatch.Interceptor, log *slog.Logger, stopping <-chan struct{}) *Ops {
	return &Ops{b, intercept, log, stopping}
}

// Handler serves everything on the operations listener. /metrics shows gatherer; it does not exist if gatherer is nil.
// Likewise, /doctor shows the result of checkup.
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

// OfProcess serves the part of Handler that a gateway has too: probes, metrics and profiles.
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

// livez responds with 200 while the process should live, and 503 once the engine had to stop.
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

// readiness is the response of /readyz.
type readiness struct {
	Status   string               `json:"status"` // "ready", or why the node is not ready
	Warnings []string             `json:"warnings,omitempty"`
	Groups   []engine.GroupStatus `json:"groups,omitempty"`
	Nodes    []engine.SeenNode    `json:"nodes,omitempty"`
}

var errStopping = errors.New("stopping")

// NotReady returns nil if this node is ready, and otherwise the reason. While a node is not ready, it should get no requests, and
// operators should not stop any other node. The reasons are: the engine has not caught up, the node should have a vote but has none yet,
// or the server is stopping.
func (o *Ops) NotReady() error {
	select {
	case <-o.stopping:
		return errStopping
	default:
	}
	return o.backend.Voting()
}

// readyz responds with 200 if NotReady returns nil, otherwise 503. With ?verbose it adds the state of every group,
// warnings, and how this node sees the others. These do not change the status.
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
	_ = response.JSON(w, status, state) // strings and numbers cannot fail
}

// Starting serves operators while there is no engine yet. The node is alive but not ready. rest handles all other
// requests.
func Starting(why func() string, rest http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) { writeAlive(w) })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		_ = response.JSON(w, http.StatusServiceUnavailable, readiness{Status: why()}) // strings cannot fail
	})
	mux.Handle("/", rest)
	return mux
}

// roomKeys decodes a request for the keys of a waiting room, with which shops verify admission tokens themselves. Anyone who has
// such a key can also forge admissions, so this read goes through Ops.write, which records it in the audit log.
func (o *Ops) roomKeys(_ http.ResponseWriter, r *http.Request) (action, error) {
	return action{do: shownAs(response.NeverNull, operation(o, r, r.PathValue("event_id"), o.backend.Engine.Rooms().RoomKeys))}, nil
}
