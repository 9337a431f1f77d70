// Package proptest tests Usher's guarantees. No package outside imports its packages.
//
// model compares the state machines with models of them. These tests start no process and wait for no clock:
//
//	model/seats        the events of a shard group; replicas of one log; holds over several groups
//	model/rooms        waiting rooms
//	model/checkout     payments, against a provider that does no more than its contract says
//	model/boxoffice    tickets and their money; blocks; caps; owners of charts, quotas and deletions
//
// engine tests real engines in the test's own process:
//
//	engine/claims      claims through every entry point against a model, on one engine and on three
//	engine/features    all features of a box office at once, against a record of every ticket and every cent; reports
//	engine/stays       changes of stays, against a plain table of nights
//	engine/units       the rooms of a small hotel: no unit has two stays on a night
//	engine/restore     restores of a continuous backup to random moments; stores that fail
//	engine/highdemand  four typical sales; a steady sale within Stripe's limits
//
// sim and cluster test whole clusters:
//
//	sim                all kinds of faults, on virtual time and replayed from a seed; a program, not a test
//	cluster            real processes that are killed, upgraded and starved under load; erasure from their disks
//	cluster/payments   processes that are killed during payments
//	cluster/disaster   the loss of all disks, and a restore from S3
//
// product and browser use Usher from outside:
//
//	product/season     a theatre's season on three nodes: no cent and no seat is lost or doubled
//	product/neighbors  a sale beside hostile callers: no call of it fails
//	product/released   this source against the last release: API, flags, frames and metrics
//	product/guides     the commands and programs of the README and the manual, followed word for word
//	product/docs       links, names and wording of the documents
//	browser            the page and shops in real browsers, in JavaScript; the harness of all browser tests
//
// The rest helps these:
//
//	mutants            a program that checks that the models can fail
//	rush               a program that measures the automatic pace, with the real binary before a small shop
//	process            starts the real binary as nodes, kills them, and sends requests; the tests in .ci use it too
//	internal/property  random numbers, and how many rounds a test runs
//	internal/mutation  applies mutants to the source
//
// This directory itself tests the imports between packages.
//
// # Fast and slow tests
//
// Plain `go test` runs the models with few rounds. The build tag slow gives them their full rounds, which .ci/rounds lists. It
// adds engine/restore, engine/highdemand, and all tests that start nodes or the compiler. `.ci/run all` runs them. The seeds are
// fixed, and USHER_PROPTEST_SEED moves all models to others.
//
// # Mutation tests
//
// Each model must kill the mutants in its testdata directory. `go run ./proptest/mutants` runs them all.
//
// # Running for longer
//
//	go test ./proptest/model/seats -run ShardAgainstModel -rapid.checks=100000 [-rapid.steps=60]
//	go test ./proptest/model/seats -run ShardAgainstModel -rapid.seed=N     repeats a failure of rapid
//	go test ./proptest/model/seats -run GroupsAgainstModel -rapid.checks=100000
//	go test ./proptest/model/rooms -run RoomsAgainstModel -rapid.checks=100000
//	go test ./proptest/model/checkout -run SagasAgainstProvider -rapid.checks=100000
//	USHER_PROPTEST_SEEDS=5000 go test ./proptest/... -run 'Replicas|FromSeeds'
//	USHER_PROPTEST_SEED=N go test ./proptest/model/seats -run TestReplicas  repeats a failure
//	USHER_PROPTEST_SEED=100000 USHER_PROPTEST_SEEDS=50000 go test ./proptest/model/checkout -run SagasFromSeeds   starts at that seed
//	USHER_PROPTEST_SALES=1000 go test ./proptest/engine/claims -run ClaimsAgainstModel
//	go test ./proptest/engine/features -run FeaturesAgainstModel -rapid.checks=1000
//	go test -tags slow ./proptest/model/checkout -run SagasEveryDeath -v     prints the table
//	USHER_PROPTEST_DEPTH=6 USHER_PROPTEST_MERGED_DEPTH=20 USHER_PROPTEST_TILL_DEPTH=12 go test ./proptest/model/seats -run Tiny
//	go test ./proptest/model/seats -run XXX -fuzz FuzzShard -fuzzminimizetime 1x
//
// The merged search of the tiny world is complete at depth 16.
//
// Without -fuzzminimizetime, the fuzzer would do nothing but minimize its inputs of several kilobytes.
package proptest
