// Package checkout takes payments. Its [Service] makes the calls to payment providers that checkouts need. It also waits for
// their outcomes (wait.go), handles provider webhooks (webhook.go) and chargebacks (disputes.go), and lets operators list and
// resolve the payments that are stuck (list.go, end.go).
//
// A checkout is the sequence of payment steps that turns a hold into a booking, or refunds it. It is in the Raft log before its
// provider is called. The events are divided among groups, each with a Raft log and a leader of its own. Each group has a worker, which
// follows that log. While this process leads the group, the worker gives each checkout that still needs its provider a driver, which
// holds the state of that checkout's calls. A driver asks package saga for the next call, makes it, and writes the provider's response
// to the log. If a response does not get there, the group's next leader asks the provider again. On every node, the worker also sends
// the results to callers that wait for a checkout.
//
// Drivers have no goroutines of their own. A few shared goroutines, the "runners", make the calls, and more are started while calls
// block. The group's "recorder" writes the responses of many drivers to the log in one batch.
//
// Start reading at worker.go, then driver.go.
package checkout
