// Package limits keeps one caller from crowding out the others, with rate limits and with a budget. Both are per process.
//
// A [Limiter] rate-limits callers who do more than real buyers would: calls, abandoned holds, queue joins, and websockets. A
// shop's key is limited only if the operator configures that, since it calls on behalf of all its buyers. Fully trusted callers
// are not limited.
//
// A [Budget] divides what all callers share into pools, such as memory, CPUs and slots for uploads. Each party, which is a caller
// or a group of callers, has a share of every pool, so that no party can use a pool up.
package limits
