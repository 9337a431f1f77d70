// Package proptest tests Usher's guarantees. Its packages may import any other, and no package outside
// imports them. Each kind of test has its own package, which says what it compares:
//
//	seats      the events of a shard group against a model of them; replicas of one log
//	bundles    holds over several groups, whose coordinator may crash between any two steps
//	checkout   payments against a provider that does no more than its contract says
//	rooms      waiting rooms against a model
//	boxoffice  all that a box office does with an event, mixed, against a provider's money
//	claims     real claims through every entry point against a model, on one engine and on three
//	playbook   four typical sales with high demand, on a real engine
//	cluster    nodes that are killed, paused and disconnected under load
//	bank       the same during payments
//	season     a theatre's season on three nodes: no cent and no seat is lost or doubled
//	browser    the page in a real browser
//	guides     the pages of docs/guides, followed word for word
//	docs       linters of the documents: links, diagrams, names, doc comments
//
// The first five are simulations: they start no process and wait for no clock. These packages help all of
// them:
//
//	chance     random numbers, and how long tests run
//	plant      puts bugs into source code, to see whether a test notices them
//	gate       the program that runs the tests of the first five with such a bug
//	process    starts the real binary as nodes, kills and disconnects them, and sends requests
//
// This directory itself tests the imports between packages, and that the documents are true.
//
// # Documents and the page
//
// The tests run the commands and programs of the README and of the manual, and check that everything which
// the documents name exists. If the machine has a browser, it goes through a buyer's steps on the
// page; USHER_SHOTS names a directory for screenshots.
//
//	TestReadmeNode, TestReadmeProgram, TestManualCluster, TestFeedPrograms
//	TestBrowser, TestBrowserClaims, TestBrowserQueue, TestBrowserHeat, TestBrowserRedirect
//	TestBrowserCheckout     slow, declined, failed, late and stopped payments, and cancels
//
// # Planted bugs
//
// A test that cannot fail proves nothing. So seats, bundles, checkout, rooms and claims plant bugs, and fail unless
// each one is noticed. Some bugs are in the input of the state machines, e.g. a lost grant, or a sweep that
// one replica skips. Others are in the source code: testdata/bugs.diff lists them in the format of package
// plant, and each run builds another one. TestBugsCanBePlanted finds and compiles all of them within
// seconds.
//
// # Slow tests
//
// Slow tests begin with chance.SkipSlow: those with clusters of nodes, all browser tests but one, and the bugs
// in the source code. They run if USHER_PROOFS is "all", as in .ci/run, or if -run names them. .ci/run also
// fails if a proof runs shorter than .ci/proofs says.
//
// # Running for longer
//
//	go test ./proptest/seats -run ShardAgainstModel -rapid.checks=100000 [-rapid.steps=60]
//	go test ./proptest/seats -run ShardAgainstModel -rapid.seed=N     repeats a failure of rapid
//	go test ./proptest/bundles -run GroupsAgainstModel -rapid.checks=100000
//	go test ./proptest/rooms -run RoomsAgainstModel -rapid.checks=100000
//	go test ./proptest/checkout -run SagasAgainstProvider -rapid.checks=100000
//	USHER_PROPTEST_SEEDS=5000 go test ./proptest/... -run 'Replicas|FromSeeds'
//	USHER_PROPTEST_SEED=N go test ./proptest/seats -run TestReplicas  repeats a failure
//	USHER_PROPTEST_SEED=100000 USHER_PROPTEST_SEEDS=50000 go test ./proptest/checkout -run SagasFromSeeds   starts at that seed
//	USHER_PROPTEST_MUTANTS=999 go test ./proptest/... -run 'SourceBugs|RoomBugs|SagaBugs|ClaimBugs'
//	USHER_PROPTEST_SALES=1000 go test ./proptest/claims -run ClaimsAgainstModel
//	go test ./proptest/checkout -run SagasEveryDeath -v     prints the table
//	USHER_PROPTEST_DEPTH=6 USHER_PROPTEST_MERGED_DEPTH=20 USHER_PROPTEST_TILL_DEPTH=12 go test ./proptest/seats -run Tiny
//	go test ./proptest/seats -run XXX -fuzz FuzzShard -fuzzminimizetime 1x
//
// The merged search of the tiny world is complete at depth 16: 25,496 situations and 603,394 moves, in half
// a minute. There are 3.3 million different sequences of 6 moves.
//
// -fuzzminimizetime is needed because Go's fuzzer minimizes each new input for up to a minute. With inputs
// of several kilobytes it would do nothing else.
package proptest
