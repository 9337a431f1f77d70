// Package checkout takes payments. Its [Service] makes the calls to payment providers that checkouts need. It also waits for
// their outcomes (wait.go), handles provider webhooks (webhook.go) and chargebacks (disputes.go), and lets operators list and
// resolve the payments that are stuck (list.go, end.go).
//
// A checkout is in the Raft log before its provider is called. Each group has a worker. While this process leads the
// group, the worker gives a driver to each checkout that still needs its provider. A driver asks package saga for the
// next call, makes it, and writes the provider's response to the log. If a response does not get there, the group's
// next leader asks the provider again. On every node, the worker also sends the results to callers that wait for a
// checkout.
//
// Drivers have no goroutines of their own. A few runners make the calls, more while calls block, and
// the recorder writes the responses of many drivers to the log in one batch.
//
// Start reading at worker.go, then driver.go.
package checkout
