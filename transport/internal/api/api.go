// Package api answers the HTTP calls under /v1. [API.Routes] lists them. Each resource has a file, which defines each
// of its routes by three functions: one reads the request, one asks the engine, one builds the answer. See define in
// route.go. To follow a claim, start in claims.go.
//
// To add a route, write its three functions in the resource's file and list the route there. A new error gets its
// status and code in package problem.
//
// Package live serves the websocket. Package transport serves the routes of both packages, checks origins, and answers
// errors as problem documents.
package api

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/people"
)

// API answers the calls for one engine. Its routes may be served from many goroutines at once.
type API struct {
	engine   withinReach
	access   *access.Access // nil if the engine has no keys
	limits   Limits
	log      *slog.Logger
	stopping <-chan struct{}

	bodies  *answer.Cache
	asked   answer.Requests
	heat    heatReports
	texts   seatTexts
	uploads chan struct{} // one element for each chart that is being read
	exports chan struct{} // one element for each booking list that is being streamed
	waits   chan struct{} // one element for each caller that waits for the feed

	alternatives *rate.Limiter // limits the searches for free seats to suggest
}

// Limits bounds what callers may use, all together and each for itself. All values must be positive.
type Limits struct {
	CacheBytes   int            // of rendered seat maps, charts and heat reports
	ChartUploads int            // charts that are read at the same time
	Exports      int            // booking lists that are streamed at the same time
	FeedWaits    int            // callers that wait for the feed at the same time
	VersionWait  time.Duration  // how long a request waits for its min_version
	Core         *engine.Engine // behind all wrappers; may be nil
	Callers      *limits.Limiter
	People       *people.Checker
	// StillCaller returns an error if the caller in the context would not be recognised any more. Calls that wait ask it.
	StillCaller func(context.Context) error
}

// New returns an API. When stopping is closed, callers that wait for the feed are refused.
// keys has the engine's keys and its audit; it may be nil.
func New(e Engine, keys *access.Access, l Limits, log *slog.Logger, stopping <-chan struct{}) *API {
	return &API{
		engine:   withinReach{e, l.Callers, l.People},
		access:   keys,
		limits:   l,
		log:      log,
		stopping: stopping,
		bodies:   answer.NewCache(l.CacheBytes),
		uploads:  make(chan struct{}, l.ChartUploads),
		exports:  make(chan struct{}, l.Exports),
		waits:    make(chan struct{}, l.FeedWaits),

		alternatives: rate.NewLimiter(alternativesPerSecond, alternativesAtOnce),
	}
}

// Routes returns all routes under /v1 except the websocket's.
func (a *API) Routes() []Route {
	return a.audited(slices.Concat(
		a.chartRoutes(), a.eventRoutes(), a.seatRoutes(), a.blockRoutes(), a.heatRoutes(),
		a.reservationRoutes(), a.bookingRoutes(), a.orderRoutes(), a.feedRoutes(),
		a.queueRoutes(), a.roomRoutes(), a.invitationRoutes(), a.waitlistRoutes(),
		a.doorRoutes(), a.noticeRoutes(), a.KeyRoutes(), []Route{a.callerRoute()},
	)...)
}
