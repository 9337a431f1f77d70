// Package claims compares real claims with a model, through every entry point: Hold, HoldMany, HoldAsync, HTTP, batches and
// websockets. It exports nothing.
//
// A sale has five small events with waiting rooms, fees, ticket types, vouchers, limits, orphan rules and a standing area. Each
// step makes some claims at the same time, through entry points and at nodes that are chosen at random. Some claims are invalid,
// show the wrong admission, or retry an earlier idempotency key. Between steps, holds are released or booked, buyers leave the
// waiting room, settings change and time passes.
//
// The model computes the response to each claim: seats, price breakdown and expiry, or the error with its details. Claims of one
// step are decided in no particular order, so the test looks for an order that explains all responses; for a step of one claim
// there is no choice. After each step, the seat maps and the sessions of the waiting rooms must be the model's.
//
//	TestClaimsAgainstModel        one node with a clock that the test moves
//	TestClaimsOnThreeNodes        followers forward, and leaders shut down while claims are in flight
//	TestLostClaimsStayOutOfTheLog what is rejected from memory, and what must not be
//
// The program proptest/mutants runs the first and the last with the mutants of testdata/mutants.diff.
//
// USHER_PROPTEST_SALES is the number of sales, and USHER_PROPTEST_SEED the seed of the first. A seed repeats the steps, but not the
// order in which simultaneous claims are decided.
//
// Begin with model_test.go, then steps_test.go.
package claims
