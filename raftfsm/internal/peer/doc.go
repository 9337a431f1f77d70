// Package peer carries all traffic between nodes over one port: the Raft traffic of all groups, and calls
// from node to node.
//
// A [Mux] is the port. Each connection begins with a TLS handshake, if TLS is configured, and a header that names the
// calling and the called node (header.go). The Mux hands it to the [Layer] of a group, which is the raft.StreamLayer of
// the group's Raft, or to the [Calls]. It rejects callers from outside the cluster and those that want another node
// (identity.go). Handlers that are open to all do accept calls from outside, such as a request to join.
//
// All calls to a peer share one connection, many at a time. The error of a failed call says whether the call may have
// been handled: after [ErrNotSent] it was not, and after [ErrBroken] this is unknown. The package's user decides how a
// handler's error is encoded, see [Errors].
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
