// Package limits keeps one caller from crowding out the others, with rate limits and with a budget. Both are per process.
//
// A [Limiter] rate-limits callers who do more than real buyers would: calls, abandoned holds, queue joins, and websockets. A shop's
// key is limited only if the operator configures that, since it calls on behalf of all its buyers. Fully trusted callers are not
// limited.
//
//	rules    the rate limits, and their defaults
//	limiter  decides whose calls count for which limit
//	buckets  counts, in memory of a fixed size
//	held     remembers whose limit a hold has used, to credit it when the hold is booked
//	guess    counts wrong vouchers and channel keys
//	sockets  counts open websockets
//
// A [Budget] divides what all callers share into pools, such as memory, CPUs and slots for uploads. Each party, which is a caller or a
// group of callers, has a share of every pool, so that no party can use a pool up.
//
//	budget         the pools of a server, and their metrics
//	budget_party   whose share a caller uses
//	budget_pool    decides what fits
//	budget_queue   decides who is next
//	budget_grant   what one request holds
//	budget_unread  decides which unread response is dropped
package limits
