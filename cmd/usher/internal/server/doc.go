// Package server is the process behind usher serve and usher gateway.
//
// Start at node.go. [Listen] opens the listeners, [Node.Open] starts the engine, [Node.Serve] serves requests until it has to
// end, and [Node.Close] stops the engine. Probes are served all the time, also while a new node waits for its cluster and while
// the engine stops. A [Site] holds the listeners and the HTTP server. A [Gateway] has a Site but no engine: it relies on its
// upstreams, which are nodes or other gateways.
package server
