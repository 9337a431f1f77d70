// Package features tests the features of a box office together, through the public API of a real engine. It exports nothing.
//
// Each run opens a small theater for two nights, in a currency with 0, 2 or 3 decimals. Limits, a waiting room, invitations, ticket
// rules, fees, taxes, and caps and dates of ticket types are switched on at random. Buyers and staff then take random steps. The
// model keeps its own record of every ticket and every cent, and computes its own prices and taxes. It predicts whether a request
// is rejected, and why. The model takes only two decisions from the engine:
//   - when a party on the waiting list is offered a hold, and for which seats;
//   - in which order tickets and fees are rounded when the tax on a fraction of an amount is computed.
//
// After each step the bookings, their ledgers, the feed, the seat maps, the door lists and the providers' books must agree with
// the model, every id that was ever issued must resolve, and the engine's own invariants must hold. Some steps retry an earlier
// request, or continue on an engine that was started from a snapshot, a backup or a recovered data directory.
//
// Every few steps an auditor adds up the bookings, with arithmetic of its own, and compares the result with every report.
// TestReportsFromSeeds also audits what the model cannot predict, such as other currencies, failing refunds and erasures.
//
// A night is one event. If the nights form a series, they are also sold together as a package. One night of such a booking can then be
// changed alone, and tickets can be exchanged. TestSeasonsFromSeeds has a series of four nights, and renewals of season tickets.
// Each night's share of a booking and of its tax must be what the model's tickets for that night cost: see nights_test.go.
//
// TestSpansFromSeeds has six nights that are also sold in spans, which are consecutive nights such as a hotel stay (spans_test.go). A
// span's first and last night can change (steps_stay_test.go). The model predicts the best seats, the nights that a refusal names, and
// what is free on every night of a span. Two of the nights end during the run, and are evicted from memory.
//
// TestViewsAgree and TestViewsFromSeeds predict nothing. They compare each view of a booking with the others, from its ledger to its
// mail, also after partial and late chargebacks: see views_test.go. TestMixedPaymentsFromSeeds does so for orders with several
// payment methods and tax rates, and then refunds them in full.
//
// TestRequestsFromSeeds plays an on-sale with requests, a presale and a waiting list: see onsale_test.go. There the model also
// predicts who is admitted when, and the seats of every offer.
//
// Begin at steps_test.go, which lists the steps. model_test.go has the records, and verify_test.go the comparison.
package features
