package dispatch

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/observe"
)

// Pipeline serves API requests. It is safe for concurrent use once its routes are added.
type Pipeline struct {
	Config
	root    node
	unknown Resource // stands for every path that is not in the tree
}

func New(c Config) *Pipeline { return &Pipeline{Config: c, unknown: Resource{Pattern: "unknown"}} }

type Config struct {
	Backend  *backend.Backend
	Latency  *prometheus.HistogramVec // made by NewLatency
	Observer *observe.Observer
	Limiter  *limits.Limiter // nil for no rate limits
	Budget   limits.Budget

	// Intercept runs around each operation. It may be nil.
	Intercept Interceptor
	// CheckCluster returns an error if the request is meant for another cluster. It may be nil.
	CheckCluster func(*Request) error
	// Closed reports whether even public routes are refused, because the server waits for its first API key.
	Closed func() bool
	// Subject returns an error if what the path names does not exist for the caller. It is called before the body is read.
	Subject func(*Request) error
	// Served is called when Serve has sent a response. It may be nil.
	Served func(*Request)
}
