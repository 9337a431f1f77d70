// Package checkout tests payments for the seats of a small venue.
//
// A checkout is the log's record of one attempt to pay for a hold, and package internal/saga decides which call to the payment provider it
// needs next. A [Run] combines both with a simulated provider that does no more than the contract of payment.Provider says.
//
// Calls get lost, are executed without a response,
// arrive late or twice, or are refused. A buyer pays after a decline; provider webhooks come late, twice, or not at
// all. Buyers dispute payments. The leader may crash between any two steps, or may not know that another node leads. The provider's
// responses reach the log late, twice, or never.
//
// The provider knows what really happened to the money. After each step the log may claim nothing else. At the
// end, the captured money without refunds must be the price of the booked seats, and no money may be
// reserved, no seat held, and no checkout open.
//
//	TestSagasAgainstProvider, TestSagasFromSeeds
//	TestSagasEveryDeath     scripted purchases of one buyer, with each outcome of each call, and a leader's crash before each step
//
// Begin with run.go, then provider.go.
package checkout
