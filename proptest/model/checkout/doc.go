// Package checkout tests payments for the seats of a small venue. A [Run] combines the log's checkouts and package internal/saga
// with a simulated provider that does no more than payment.Provider's contract says.
//
// Calls, responses and provider webhooks are lost, late or duplicated. Calls are refused, and buyers pay after a decline or
// dispute a payment. The leader may crash between any two steps, or may not know that another node leads. A report is the Settle
// command that writes a provider's response to the log.
//
// The provider knows what really happened to the money, and after each step the log may claim nothing else. At the end, the
// captured money less refunds must be the price of the booked seats, and no money may be reserved, no seat held, and no checkout
// open.
//
// Begin with run.go, then provider.go.
package checkout
