// Package live pushes changes to browsers and shops over websockets: changes to an event's seats and settings, a stock's counts,
// a holder, a hold, a waiting list entry or a queue ticket.
//
// A client subscribes to what it wants to follow. Each event and each waiting room with subscribers has a hub: one goroutine that
// reads each change once, and queues a frame for every subscriber. A subscriber to seats gets a snapshot and then deltas. Each
// delta begins at the version that the subscriber was last sent, so it cannot miss a change, and subscribers with the same
// version share one encoded frame. Read advance.go first.
//
// # Goroutines
//
//   - A connection's reader handles the client's requests. It calls the engine, and posts requests to the inboxes of hubs.
//   - A hub owns the state of its subscriptions, and queues frames with conn.send. It never waits for a client.
//   - A connection's writer writes the queued frames. It usually runs on one of a few goroutines that all connections share.
//   - One goroutine checks all tokens, and one waits for input on all idle sockets.
//
// # Locks
//
//	conn.following  a connection's subscriptions; held while the reader waits for the engine, so hubs never take it
//	Server.mu       the sets of connections and hubs, and the hubs' reference counts
//	watchers.mu     the index of connections by holder
//	tunnelSub.mu    the order of a forwarded subscription's frames
//	conn.mu         a connection's queue, writer state and calls in flight, and the flags of its subscriptions
//	inbox.mu        a hub's requests
//	writers.mu      the connections that wait for a shared writer
//
// A goroutine that holds several of these locks takes them in this order.
package live
