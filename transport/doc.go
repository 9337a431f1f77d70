// Package transport serves an engine over the network: the HTTP API under /v1, websockets, the page for buyers, and what
// operators need.
//
//	server, err := transport.New(transport.Config{Engine: transport.View(e), Page: web.Handler()})
//	err = server.Serve(ctx, listener, nil)
//
// [View] makes the Engine of a [Config] from an [engine.Engine]. Call [Server.Serve] with listeners of yours, or mount
// [Server.Handler] in your own HTTP server, or only [Server.MapHandler], for public seat maps. The routes for operators belong on
// a listener that nobody else can reach: give that listener to Serve as its last argument, or mount [Server.OpsHandler]. Callers
// are authenticated by the engine's API keys, or by [Config.Callers]. Without either, local callers may do everything, and others
// only what anonymous visitors may: see [IsLocal].
//
// Usher registers nothing on [net/http.DefaultServeMux]. But Prometheus's client imports package expvar, which serves the command
// line and memory statistics there, at /debug/vars. Give a public listener a mux of its own.
//
// Stop in this order: end the context of Serve and wait until it returns, or call [Server.Close]; then close the engine. No
// goroutine is left.
//
// Package charts reads seat maps from files, and package web has the page. Package client, a module of its own, calls a server
// from another application. Package gateway makes a Server that has other servers in place of an engine. Package mailer sends the
// mail of an engine.
package transport

// For developers of this package: the packages in internal do not know the Server.
//
// A request goes through these packages, in this order:
//
//	listener  connections: file limits, TLS, and the most frequent requests without net/http
//	proxy     the client's address and the base path, also behind proxies
//	calls     unpacks the calls in batches and in websocket frames
//	dispatch  the pipeline that serves every API request, and Define, which makes a route
//	limits    rate limits, and each caller's share of memory and CPU
//	api       the routes under /v1, in a file for each resource
//	request   strict decoding of JSON, queries and headers
//	scope     limits a caller to its own events, holds and bookings
//	botcheck  bot protection
//	backend   a node's engine, or a gateway's mirrors
//	problem   the status and code of every error
//	content   content negotiation, and static files
//	response  response bodies: JSON, cached, compressed, streamed
//	observe   request ids, the log of slow and failed requests, and spans
//
// The others are:
//
//	live        websockets, and the hubs that send them the changes of events and waiting rooms
//	gateway/    the connection from a gateway to a node (link), its two ends (upstream, relay), and the gateway's copies of state
//	boxoffice/  the files that staff upload and download: spreadsheets, lists of codes, and exports
//	sessions    signing in to the console
//	ops         the operations listener
//	qrcode      the QR codes of tickets and sign-in links
//	apicheck    for tests: checks requests and responses against the API's description
//	testutil    for tests: small helpers
//
// Begin with internal/dispatch/pipeline.go, then internal/api/claims.go.
