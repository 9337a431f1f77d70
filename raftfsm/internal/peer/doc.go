// Package peer carries all traffic between nodes over one port: the Raft traffic of all groups, and calls from node to node.
//
// A [Mux] is the port. Each connection begins with TLS, if configured, and a header that names both nodes and a route. The Mux
// hands it to that route's [Layer]: the raft.StreamLayer of a group, or that of the [Calls]. Nodes outside the cluster may only
// call the handlers that are open to all.
//
// All calls to a peer share one connection, many at a time. After [ErrNotSent] a call was not handled, and after [ErrBroken] this
// is unknown.
//
// # Goroutines
//
// Each goroutine ends with its owner, which waits for it:
//
//   - Per Mux: one that accepts, and one for each connection in its handshake, at most 256 for at most 5 s. Mux.Close
//     ends them.
//   - Per connection to a peer: one that writes, one that reads, one that watches for silence; before them, one that
//     dials. They end with the connection, at the latest by Calls.Close.
//   - Per connection from a peer: one that reads, one that writes, and one for each call that is handled. The reader
//     waits for the others, and Calls.Close for the reader.
//   - One that accepts the connections from peers, from Calls.Serve to Calls.Close.
//   - Those of Calls.Go: Calls.Close ends Calls.Context and waits for them.
//
// Connections that a Layer has accepted or dialed belong to its user: closing Mux or Layer leaves them open.
package peer
