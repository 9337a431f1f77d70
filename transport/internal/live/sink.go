package live

import "context"

// A connection normally queues its frames for a websocket. A connection with a sink hands them to other code instead. A node uses
// this for the subscriptions that a gateway forwards on behalf of its clients.

// sink receives what a connection would send to its websocket. Any goroutine may call it, with conn.mu held, so it must neither
// block nor use the connection.
type sink interface {
	// frame receives the connection's next frame.
	frame(frame)
	// end receives the close code and reason. No call follows it.
	end(code int, reason string)
}

// newSinkConn returns a connection without a socket, a queue or goroutines. ctx carries the caller. Its owner acts as the
// reader: it calls handleRequest, one request at a time, and finish, and must be counted in Server.running meanwhile.
// Server.Close does not end the connection, but waits for the hubs that it follows.
func newSinkConn(ctx context.Context, l *Server, binary bool, to sink) *conn {
	c := newConn(ctx, l, nil, binary)
	c.sink = to
	return c
}
