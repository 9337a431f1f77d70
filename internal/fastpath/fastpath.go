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

// Wrap takes over a server whose ErrorLog, MaxHeaderBytes and timeouts for headers and idle connections must be set. The server then
// closes a connection after ambiguous framing, which net/http does not. Package transport sets Wrap.
//
// A GET for one of the paths reaches the server's handler without net/http, at half the cost. Its response is buffered, and its context
// does not end when the client hangs up. Paths need plain HTTP, and the server's WriteTimeout.
var Wrap func(server *http.Server, paths []string) Server
