// Package dispatch is the pipeline that serves every API request, whether it has arrived through net/http or a listener.Front, in
// a batch or in a websocket frame. It routes, authenticates, rate-limits and authorizes the request, decodes it, audits it and
// calls the engine, and sends the response. Begin with pipeline.go.
//
// An adapter connects one transport to the pipeline. It fills in a [Request], implements [Conn], and calls [Pipeline.Match] and
// [Pipeline.Serve]. The adapters are in packages transport, calls and gateway/relay, and the routes are in package api.
package dispatch
