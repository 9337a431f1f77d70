package live

import "context"

// sink receives what a connection would send to its websocket. Any goroutine may call it, with conn.mu held, so it must neither
// block nor use the connection.
type sink interface {
	frame(frame)
	// No call follows end.
	end(code int, reason string)
}

// newSinkConn returns a connection without a socket, a queue or goroutines. Its owner acts as the reader: it calls handleRequest,
// one request at a time, and finish, and must be counted in Server.running meanwhile. Server.Close does not end the connection,
// but waits for the hubs that it follows.
func newSinkConn(ctx context.Context, l *Server, binary bool, to sink) *conn {
	c := newConn(ctx, l, nil, binary)
	c.sink = to
	return c
}
