// Package transport serves an engine over the network: the HTTP API under /v1, websockets, the page for buyers, and what
// operators need.
//
//	server, err := transport.New(transport.Config{Engine: transport.View(e), Page: web.Handler()})
//	err = server.Serve(ctx, listener, nil)
//
// [View] makes the Engine of a [Config] from an [engine.Engine]. The [Server] that [New] returns has all routes. Either it
// serves them on listeners of yours with [Server.Serve], or you mount [Server.Handler] in an HTTP server of your own.
// Operators get a listener that nobody else can reach: the second one of Serve, or [Server.OpsHandler]. Callers
// prove who they are by keys of the engine, or by [Config.Callers]. Without either, whoever reaches the API may do everything.
//
// Stop in this order: end the context of Serve and wait until it returns, or call [Server.Close]; then close the engine.
// No goroutine is left.
//
// Package charts reads seat maps from files, and package web has the page. Package client, a module of its own, calls a
// server from another program.
package transport

// For developers of this package: it has the listeners and their routes (server, routes, apiport), the steps that every
// request passes through (callers, limits, middleware, origin), and the interface of the engine (Engine). The packages below
// do not know the Server:
//
//	internal/api       the calls under /v1: a file for each resource, a definition for each route; reach says to what
//	                   a caller's rights extend
//	internal/sender    from which address a request comes
//	internal/limits    refuses callers who ask for more than buyers do
//	internal/people    asks buyers to prove that they are no program
//	internal/https     TLS, with an answer to those who come without it
//	internal/calls     calls that are not HTTP requests of their own: frames of a websocket, and batches
//	internal/live      websockets, and the hubs that send them the changes of events and waiting rooms
//	internal/live/wire the bytes of seat maps and their changes
//	internal/ops       the operators' listener
//	internal/request   reads what clients send, strictly
//	internal/accept    reads which form of an answer a client wants
//	internal/answer    writes answers: JSON, cached, compressed, streamed
//	internal/problem   the status and code of every error
//	charts             importers of seat maps
//	web                the page, the web components and the npm package
//
// Tests serve the in-memory engine of engine/enginetest; see fixture_test.go.
//
// Begin with routes.go, then internal/api/reservations.go.
