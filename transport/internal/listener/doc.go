// Package listener handles the connections of the public ports, below net/http: their number, TLS, and the front.
//
// # The front
//
// The front is a small HTTP/1.1 server that shares its connections with net/http. It serves the most frequent requests at half
// the cost, and forwards the others. Two parsers on one connection must agree on where each request ends, or one request could be
// smuggled inside another. So the front knows only a strict subset of HTTP/1.1, and rejects nothing. From the first request
// outside that subset, the connection belongs to net/http alone. Begin with front_conn.go.
package listener
