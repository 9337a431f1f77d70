// Package fastpath lends the HTTP/1.1 fast path of Usher's own listeners to the other servers of its binary, which cannot import it.
package fastpath

import (
	"context"
	"net"
	"net/http"
)

type Server interface {
	Serve(net.Listener) error
	Shutdown(context.Context) error
	Close() error
}

// Wrap takes over a server for plain HTTP, whose ErrorLog, ConnState, MaxHeaderBytes and timeouts for headers, writes and idle connections
// must be set. A GET for one of the paths then reaches the server's handler without net/http, at half the cost. Its response is
// buffered, and its context does not end when the client hangs up. Package transport sets Wrap.
var Wrap func(server *http.Server, paths []string) Server
