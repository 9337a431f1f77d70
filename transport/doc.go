// Package transport serves an engine over the network: the HTTP API under /v1, websockets, the page for buyers, and what
// operators need.
//
//	server, err := transport.New(transport.Config{Engine: transport.View(e), Page: web.Handler()})
//	err = server.Serve(ctx, listener, nil)
//
// [View] makes the Engine of a [Config] from an [engine.Engine]. The [Server] that [New] returns has all routes. Either it
// serves them on listeners of yours with [Server.Serve], or you mount [Server.Handler] in an HTTP server of your own.
// Operators get a listener that nobody else can reach: the second one of Serve, or [Server.OpsHandler]. Callers
// are authenticated by the engine's API keys, or by [Config.Callers]. Without either, whoever reaches the API may do everything.
//
// Usher registers nothing on [net/http.DefaultServeMux]. But Prometheus's client imports package expvar, which serves the command
// line and memory statistics there, at /debug/vars. Give a public listener a mux of its own.
//
// Stop in this order: end the context of Serve and wait until it returns, or call [Server.Close]; then close the engine.
// No goroutine is left.
//
// Package charts reads seat maps from files, and package web has the page. Package client, a module of its own, calls a
// server from another application. Package gateway makes a Server that has other servers in place of an engine.
package transport

// For developers of this package: it has the listeners (server, apiport), their adapters to the request pipeline (httpconn,
// frontconn), authentication (callers, ownauth, sockets, operators, relay) and CORS (origin). The packages below do not know the Server:
//
//	internal/dispatch  the pipeline that every API request passes, and Define, which makes a route
//	internal/api       the routes under /v1, in a file for each resource
//	internal/scope     limits a caller to its own events, holds and bookings
//	internal/backend   the engine behind Config.Engine, resolved once
//	internal/calls     the adapter for calls in batches and in websocket frames
//	internal/live      websockets, and the hubs that send them the changes of events and waiting rooms
//	internal/live/wire the bytes of seat maps and their changes
//	internal/gateway   both ends of a gateway's link, and its mirrors
//	internal/front     serves the most frequent reads of the main listener without net/http
//	internal/observe   request ids, the log of slow and failed requests, and spans
//	internal/ops       the operations listener
//	internal/sender    the client's address, also behind proxies
//	internal/limits    rate limits
//	internal/people    bot protection
//	internal/https     TLS, with a response to clients that come without it
//	internal/request   strict decoding of JSON, queries and headers
//	internal/bodies    the request bodies of reservations and events
//	internal/accept    content negotiation
//	internal/answer    response bodies: JSON, cached, compressed, streamed
//	internal/jsonw     functions that append JSON
//	internal/exports   whole lists as CSV, NDJSON or HTML
//	internal/problem   the status and code of every error
//	charts             importers of seat maps
//	web                the page, the web components and the npm package
//
// Begin with internal/dispatch/pipeline.go, then internal/api/reservations.go.
