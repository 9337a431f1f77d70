// Package dispatch is the pipeline that every API request passes, whether it came over net/http or a listener.Front, in a batch or
// in a websocket frame:
//
//	authenticate, rate-limit, authorize    Pipeline.Admit
//	check the path's subject, read a body  Request.Body
//	decode, audit, check the scope, call   Define
//	encode, send, measure, log             Pipeline.Serve
//
// On its way, a request takes memory, CPU and slots from its caller's share of the budget; see budget.go.
//
// An adapter fills in a [Request], implements [Conn], and calls [Pipeline.Match] and [Pipeline.Serve]. The adapters are in
// packages transport, calls and gateway/relay, and the routes in package api. Begin with pipeline.go.
package dispatch
