// Package features tests the features of a box office together, through the public API of a real engine. Begin at steps_test.go.
//
// Each run opens a small theater with random settings, where buyers and staff take random steps. The model keeps its own record
// of every ticket and every cent, computes its own prices and taxes, and predicts each rejection. It takes only two decisions
// from the engine: the offers to the waiting list, and the order in which tickets and fees are rounded for the tax on a fraction
// of an amount.
//
// After each step the bookings, ledgers, feed, seat maps, door lists and providers' books must agree with the model, every id
// ever issued must resolve, and the engine's invariants must hold. Some steps retry a request, or continue from a snapshot, a
// backup or a recovered data directory. Every few steps an auditor compares every report with its own sums.
//
// Other tests add series and renewals, spans, and an on-sale. Those of reports, views and mixed payments also cover what the
// model cannot predict, such as failing refunds and chargebacks, by comparing the engine's results with each other.
package features
