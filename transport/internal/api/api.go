// Package api defines the routes under /v1, in a file for each resource. Package dispatch runs them, and [dispatch.Define]
// explains the steps of a route. To follow a claim, start in claims.go.
//
// To add a route, list it in its resource's file. A new error gets its status and code in package problem.
package api

import (
	"context"
	"log/slog"
	"time"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/response"
)

type (
	Route    = dispatch.Route
	Request  = dispatch.Request
	Response = dispatch.Response
)

// API holds the routes for one engine, and their caches. It is safe for concurrent use.
type API struct {
	Config
	Engine *engine.Engine // the same as Backend.Engine
	routes []Route

	bodies *response.Cache   // rendered responses of public reads
	asked  response.Requests // decoded GET requests
	heat   heatReports       // each event's latest report
	texts  response.SeatTexts

	alternatives *rate.Limiter // limits the searches for free seats to suggest
}

// Config is what the routes need from the server. All numbers must be positive.
type Config struct {
	Backend *backend.Backend
	Log     *slog.Logger
	Limiter *limits.Limiter
	People  *botcheck.Checker
	// Stopping is closed when the server stops, which ends waits for the feed.
	Stopping <-chan struct{}
	// Reauthenticate returns an error if the credentials of the caller in the context are no longer valid.
	Reauthenticate func(context.Context) error
	// Checkup runs the go-live checks. It may be nil.
	Checkup func(context.Context) any
	// TrustsCallers says that callers without a key have full access even when keys exist.
	TrustsCallers bool
	// OwnAuth says that the application authenticates callers.
	OwnAuth       bool
	TrustsProxies bool

	CacheBytes  int           // the size of the cache of rendered seat maps, charts and heat reports
	VersionWait time.Duration // how long a request waits for its min_version
}
