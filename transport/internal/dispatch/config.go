package dispatch

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/observe"
)

// Pipeline serves API requests; see [Pipeline.Serve]. Once its routes are added, it may be used from many goroutines at once.
type Pipeline struct {
	Config
	root    node     // the tree of all routes' paths
	unknown Resource // stands for every path that is not in the tree
}

// New returns a pipeline without routes. [Pipeline.Add] adds them.
func New(c Config) *Pipeline { return &Pipeline{Config: c, unknown: Resource{Pattern: "unknown"}} }

// Config holds what a pipeline needs besides its routes.
type Config struct {
	Backend  *backend.Backend         // the engine that the routes call
	Latency  *prometheus.HistogramVec // made by NewLatency
	Observer *observe.Observer        // writes traces, and the log of slow and failed requests
	Limiter  *limits.Limiter          // nil for no rate limits
	Budget   limits.Budget            // the memory, CPU time and slots that callers share

	// Intercept runs around each operation. It may be nil.
	Intercept Interceptor
	// Closed reports whether even public routes are refused, because the server waits for its first API key.
	Closed func() bool
	// Subject returns an error if the request's path names something, such as an event or a booking, that does not exist for the
	// request's caller. It is called before the body is read.
	Subject func(*Request) error
	// Served is called when Serve has sent a response. It may be nil.
	Served func(*Request)
}
