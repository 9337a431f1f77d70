// Package checkout takes payments. Its [Service] makes the calls to payment providers, waits for their outcomes, handles provider
// webhooks and chargebacks, and lets operators resolve the payments that are stuck.
//
// A checkout is in the Raft log before its provider is called. Each group has a worker, which follows that log. While this
// process leads the group, the worker gives each checkout that still needs its provider a driver. A driver asks package saga for
// the next call, makes it, and writes the provider's response to the log. If a response does not get there, the group's next
// leader asks the provider again. On every node, the worker sends the results to callers that wait for a checkout.
//
// Drivers have no goroutines of their own. A few shared goroutines, the "runners", make the calls, and more are started while
// calls block. The group's "recorder" writes the responses of many drivers to the log in one batch.
//
// A running driver needs one of its provider's slots and, if the provider has rate limits, a turn for each call. A charge is
// Usher's key for one attempt to pay a hold. An alarm tells operators that money and seats may disagree.
//
// Start reading at worker.go, then driver.go.
package checkout
