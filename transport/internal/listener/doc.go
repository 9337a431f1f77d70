// Package listener handles the connections of the public ports, below net/http:
//
//	filelimit  accepts connections only while the process may open more files
//	tls        speaks TLS, and explains the error to clients that speak plain HTTP
//	tracker    knows the open connections, closes idle ones to make room, and notices clients that have gone
//	system     asks the operating system for open files and for hang-ups, with a file for each system
//	front      serves the most frequent requests before net/http sees them, which halves their cost
//
// # The front
//
// The front is a small HTTP/1.1 server that shares its connections with net/http. It serves the requests that it can, and forwards
// the others. Two parsers on one connection must agree on where each request ends, or one request could be smuggled inside another.
// So the front knows only a strict subset of HTTP/1.1, and rejects nothing. From the first request outside that subset, the connection
// belongs to net/http alone. Begin with front_conn.go.
//
//	front_accept    accepts connections
//	front_conn      the connection that net/http reads from, which forwards one request at a time
//	front_loop      reads requests and serves them, until one is for net/http
//	front_head      finds the end of a request, if there can be no doubt about it
//	front_exchange  a request that the front serves
//	front_response  the response to such a request
//	front_handler   lets an http.Handler serve such a request
//	front_rejected  what follows when net/http rejects a request
//	front_direct    the system calls for a TCP socket
//	front_upgrade   gives a websocket the bare connection
package listener
