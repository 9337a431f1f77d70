// Package dispatch is the pipeline that serves every API request, whether it has arrived through net/http or a listener.Front,
// in a batch or in a websocket frame. Begin with pipeline.go. These are the steps, and their files:
//
//	find the route                           router.go
//	authenticate, rate-limit, authorize      pipeline.go
//	read and decode the query and the body   decode.go, body.go, holder.go
//	audit, check the scope, call the engine  route.go, audit.go, precondition.go, intercept.go
//	encode and send the response or error    run.go, response.go
//	measure and log                          observe.go, metrics.go
//
// On its way, a request takes memory, CPU and slots from its caller's share of the server's budget; see budget.go.
//
// An adapter connects one transport to the pipeline. It fills in a [Request], implements [Conn], and calls [Pipeline.Match] and
// [Pipeline.Serve]. The adapters are in packages transport, calls and gateway/relay, and the routes are in package api.
package dispatch
