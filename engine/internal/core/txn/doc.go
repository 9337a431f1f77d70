// Package txn has the two protocols that operations on an event follow:
//
//   - [Read] waits until this replica is as fresh as the caller asks, gives a consistent view of the event, and catches up
//     with the leader before it rejects the request.
//   - [Commit] hashes the idempotency key, builds the command, retries after conflicts and elections, reads the response
//     back, and marks errors with the outcome of the write. Before it rejects a request without the log, it catches up with the
//     leader and looks for the result of an earlier attempt.
//
// Claims have a pipeline of their own, which batches them: see package claims.
package txn
