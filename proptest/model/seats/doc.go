// Package seats compares the state machine of a group with a model of it.
//
// [Model] describes what the events of a group must be. It consists of lists and maps, follows the API's contract, and answers
// every question by a search through everything.
//
// A [Run] has the real state machine and the model side by side. It gives both the same random commands at the same times, and
// after each compares the results and everything that can be read.
//
// Now and then a run loses everything since a backup and continues from there; no fencing token may then be given twice. A
// simulated reader learns of checkouts only through notifications, and must still know all of them.
//
//	TestShardAgainstModel          with rapid, which shrinks failures
//	TestShardFromSeeds             longer runs, from seeds, whose commands must have every outcome
//	TestBuyersAgainstModel         the same with buyers, and events that limit holds
//	TestSameSeatsAgainstModel      claims for the same seats, at the version in which each event judges its own orphans
//	FuzzShard                      the same with a fuzzer, which follows code coverage
//	TestTinyWorldEverySequence     2 seats, 3 buyers: every sequence of 4 moves
//	TestTinyWorldEveryState        the same from every distinct situation, 8 moves deep
//	TestTinyCheckoutEveryState     one payment: every result and command from every distinct situation
//
// [Replicas] simulates a leader and its followers in one goroutine: one log, random batches, snapshots written while commands
// run, crashes, replays from old snapshots, and snapshots sent to other replicas. It compares digests at every index and all
// bytes at the end. TestReplicas repeats a run from its seed.
//
// A [SearchRun] sells charts that are too large for the model, random and real ones. It compares the state machine's searches for
// the best seats, which cache a ranking of the seats, with searches that start from nothing.
//
// A [BundleRun] tests bundles over two or three groups, each with its own clock and its own model. The coordinator of a bundle's
// two-phase commit may crash between any two steps, and a driver, the leader's background job, then finishes what is left.
// Commands come twice, late or never, and holders extend, pay and cancel.
//
// After each step, no group may be ahead of a bundle's home group, and no committed bundle may lack a part. At the end the parts
// of every bundle must have the same state, nothing may be open, and the payment provider must have exactly the price of the
// booked seats.
//
//	TestGroupsAgainstModel, TestGroupsFromSeeds, FuzzGroups
//
// Begin with run.go.
package seats
