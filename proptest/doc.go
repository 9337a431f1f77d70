// Package proptest tests Usher's guarantees. Its packages may import any other, and no package outside
// imports them. Each kind of test has its own package, which says what it compares:
//
//	seats      the events of a shard group against a model of them; replicas of one log
//	bundles    holds over several groups, whose coordinator may crash between any two steps
//	checkout   payments against a provider that does no more than its contract says
//	rooms      waiting rooms against a model
//	boxoffice  all that a box office does with an event, mixed, against a provider's money
//	venues     owners of charts and series, quotas and deletions against a model
//	claims     real claims through every entry point against a model, on one engine and on three
//	features   all features of a box office at once, on a real engine, against a record of every ticket and every cent; reports
//	moments    restores of a continuous backup to random moments against a model; stores that fail
//	erasure    erased personal data leaves all bytes of the data directories
//	growth     how long one command takes, with the largest inputs and states
//	playbook   four typical sales with high demand, on a real engine
//	sim        whole clusters with all kinds of faults, on virtual time and replayed from a seed; a program, not a test
//	cluster    real processes that are killed, upgraded and starved under load
//	bank       the same during payments
//	neighbors  a sale beside hostile callers: no call of it fails
//	season     a theatre's season on three nodes: no cent and no seat is lost or doubled
//	browser    the page and shops in real browsers, in JavaScript; the harness of all browser tests
//	guides     the pages of docs/guides, followed word for word
//	docs       links, names and wording of the documents
//	released   this source against the last release: API, flags, frames and metrics
//	mutation   the model tests themselves, against mutants of the source
//
// The first five are simulations: they start no process and wait for no clock. Three packages help the others:
//
//	chance     random numbers, and how many rounds a test runs
//	twins      replicas of one log, which must stay equal
//	process    starts the real binary as nodes, kills them, and sends requests
//
// This directory itself tests the imports between packages, and runs the commands and programs of the README and the manual.
//
// # Fast and slow tests
//
// Plain `go test` runs the models with few rounds. The build tag slow gives them their full rounds, which .ci/rounds lists. It
// adds moments, playbook and rush, and all tests that start nodes or the compiler. `.ci/run all` runs them. The seeds are
// fixed, and USHER_PROPTEST_SEED moves all models to others.
//
// # Mutation tests
//
// A test that cannot fail checks nothing, so each model must kill the mutants in its testdata/mutants.diff.
// `go run ./proptest/mutation/sweep` runs them all.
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
//	USHER_PROPTEST_SALES=1000 go test ./proptest/claims -run ClaimsAgainstModel
//	go test ./proptest/features -run FeaturesAgainstModel -rapid.checks=1000
//	go test -tags slow ./proptest/checkout -run SagasEveryDeath -v     prints the table
//	USHER_PROPTEST_DEPTH=6 USHER_PROPTEST_MERGED_DEPTH=20 USHER_PROPTEST_TILL_DEPTH=12 go test ./proptest/seats -run Tiny
//	go test ./proptest/seats -run XXX -fuzz FuzzShard -fuzzminimizetime 1x
//
// The merged search of the tiny world is complete at depth 16: 25,496 situations and 603,394 moves, in half
// a minute. There are 3.3 million different sequences of 6 moves.
//
// -fuzzminimizetime is needed because Go's fuzzer minimizes each new input for up to a minute. With inputs
// of several kilobytes it would do nothing else.
package proptest
