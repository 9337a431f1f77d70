# Steps that run the Go tests of the main module. .ci/run reads this file.
#
# Tests that pass are recorded in a file. Later steps run only what is not yet in it, so no test runs twice in the same way,
# and the step complete fails if a test has run nowhere.

PASSED=$WORK/passed # without the race detector, and with full rounds
RACED=$WORK/raced   # with the race detector

# Packages whose tests start nodes or a browser. They wait in real time, so they run apart from those that need the CPU.
REAL_TIME="^$MODULE/proptest/(cluster|claims|bank|neighbors|season|browser|guides|erasure|moments)( |\$)"

# Packages without goroutines. They cannot race, and are the slowest with the detector. TestNoGoroutines checks that they have none.
SEQUENTIAL="^$MODULE/(shard|waitroom|engine/chart|transport/(charts|bookinglist))(/| |\$)"
SIMULATIONS="^$MODULE/proptest/(seats|bundles|checkout|rooms|boxoffice)( |\$)"

# For runs in which a package takes over ten minutes. The tests of clusters do on a busy machine. With the race detector, transport
# and its second run, through gateways, can take over half an hour on two cores. The limit only ends a run that hangs.
SLOWED=(-timeout 60m)

# go_test runs go test, and appends the tests that pass to a file. It fails if a test is skipped, or a package runs none.
#
#   go_test FILE PACKAGE… [FLAG…]
go_test() {
	local record=$1
	shift
	need_testreport
	go test -json -vet=off -count=1 -timeout 15m "$@" |
		"$WORK/testreport" -passed "$record" -rounds "${ROUNDS:-}" -notes "$WORK/notes"
}

# go_test_slow runs tests with the tag slow, which gives the models their full rounds. Its arguments are packages, then flags.
go_test_slow() {
	need_usher
	USHER_PROPTEST_BINARY=$WORK/usher ROUNDS=.ci/rounds go_test "$PASSED" "$@" -tags slow
}

# pending prints "package test" for each test of the main module that has these build tags and is not in the file.
pending() {
	need_testreport
	"$WORK/testreport" -pending -passed "$1" -tags "$2"
}

# run_listed runs the tests that it reads as "package test". Its arguments are the command, to which it adds packages and -run.
run_listed() {
	local list
	list=$(cat)
	[ -n "$list" ] || return 0
	"$@" $(cut -d' ' -f1 <<<"$list" | uniq) -run "^($(cut -d' ' -f2 <<<"$list" | sort -u | paste -sd'|'))\$" </dev/null
}

# tests runs the README's test command. It fails if a test starts go, npm, node or a browser: such a test needs the tag slow.
tests() {
	local rc=0 tool
	mkdir -p "$WORK/forbidden"
	for tool in go npm npx node chromium; do ln -sf "$ROOT/.ci/forbidden" "$WORK/forbidden/$tool"; done
	export FORBIDDEN_CALLS=$WORK/forbidden.log
	# With -exec, since go test puts its own directory first in the PATH of tests.
	go_test "$WORK/fast" ./... ./.ci/testreport -exec "env 'PATH=$WORK/forbidden:$PATH'" || rc=1
	[ ! -s "$FORBIDDEN_CALLS" ] || { sort -u "$FORBIDDEN_CALLS"; rc=1; }
	grep -v "^$MODULE/proptest/" "$WORK/fast" >>"$PASSED" # the models have not had their full rounds
	return "$rc"
}

# docs checks the documents: their links and names, and that their commands and programs work.
docs() {
	pending "$PASSED" slow | grep -E "^$MODULE/proptest(/docs)? | TestManual" | run_listed go_test_slow
	need_weblint
	node .ci/weblint/manual.mjs docs/reference/javascript-client.md transport/web/types/usher.d.ts
}

# permissions makes every call of the API as every kind of caller.
permissions() { go_test_slow ./transport -run '^TestWhoMayCall$'; }

# cluster kills the leader of three real nodes under load, and checks that the history is linearizable.
cluster() { go_test_slow ./proptest/cluster -run '^TestClusterLeaderKilled$'; }

# sim runs the simulator's scripts and a fixed set of seeds. Some run twice, which shows that a seed still replays.
sim() {
	go run ./proptest/sim -twice 1-5
	go run ./proptest/sim proptest/sim/testdata/scripts 6-25
}

# sim_long runs enough seeds to reach every rare path, and checks that the simulator kills its mutants.
sim_long() {
	go run ./proptest/sim 1-200
	go run ./proptest/sim -mutants . -variants 8 proptest/sim/testdata/scripts 1-200
}

# browser buys seats in Chromium, and follows the console's guide.
browser() {
	go_test_slow ./proptest/browser -run '^TestBrowser$'
	console_tests test/guide.test.js
}

# disaster deletes the disks of a cluster under load, and restores it from SeaweedFS. It checks a deadline of two seconds, so it
# runs alone.
disaster() {
	have weed || conda_install seaweedfs=4
	have age-keygen || unpack age
	PATH=$PATH:$WORK/conda/bin go_test_slow ./proptest/disaster
}

# slow runs all tests that no step before it has run, except those of disaster.
slow() {
	local rc=0 list
	have nginx || unpack nginx # for proptest/browser
	list=$(pending "$PASSED" slow | sed "\\#^$MODULE/proptest/disaster #d")
	{ grep -Ev "$REAL_TIME" <<<"$list" || true; } | run_listed go_test_slow || rc=1
	{ grep -E "$REAL_TIME" <<<"$list" || true; } | run_listed go_test_slow -p 2 "${SLOWED[@]}" || rc=1
	return "$rc"
}

# complete fails if a test of any module has not passed in an earlier step.
complete() {
	local list
	need_testreport
	list=$("$WORK/testreport" -pending -everywhere -passed "$PASSED" -rounds .ci/rounds)
	[ -z "$list" ] || { echo "these tests failed, or ran in no step:"; echo "$list"; return 1; }
	echo "  all $(sort -u "$PASSED" | wc -l) tests have passed"
}

concurrent_packages() { go list ./... | grep -Ev "$SEQUENTIAL|$SIMULATIONS"; }

use_race_detector() {
	export CGO_ENABLED=1
	# Without atexit_sleep_ms, each process sleeps for a second before it exits, and the CLI's scripts start hundreds.
	export GORACE='atexit_sleep_ms=0'
}

# raced_packages prints the packages of the log, the engine and the socket code whose code or tests start a goroutine.
raced_packages() {
	local dirs
	dirs=$(git grep --untracked -lE '^\s*go [a-z]|\.Go\(|AfterFunc\(' -- {raftfsm,engine,transport/internal}/'*.go' | xargs -n 1 dirname | sort -u)
	go list $(sed '/mocktest$/d; s|^|./|' <<<"$dirs") | grep -Ev "$SEQUENTIAL"
}

# race runs the fast tests of raced_packages with the race detector. Of shard, only TestFrozen has a second goroutine, which
# reads a snapshot. The API's own tests and the CLI take longest with the detector, and are left to race_slow.
race() {
	local rc=0 packages
	use_race_detector
	packages=$(raced_packages)
	go_test "$RACED" -race -parallel 2 $packages || rc=1
	go_test "$RACED" -race ./shard -run '^TestFrozen' || rc=1
	return "$rc"
}

# race_slow runs the remaining tests with the race detector, except those in files with the constraint !race. The models run
# few rounds. Nodes have the detector too: a node that finds a race exits, which fails its test.
race_slow() {
	local rc=0 list clusters="^$MODULE/proptest/cluster "
	use_race_detector
	export USHER_PROPTEST_BINARY=$WORK/usher-race GORACE="$GORACE halt_on_error=1"
	go build -race -o "$USHER_PROPTEST_BINARY" ./cmd/usher
	list=$(pending "$RACED" slow,race | grep -Ev "$SEQUENTIAL|^$MODULE/proptest/docs ")
	grep -Ev "$clusters" <<<"$list" | run_listed go_test "$RACED" -race -tags slow -p 2 -parallel 2 "${SLOWED[@]}" || rc=1
	grep -E "$clusters" <<<"$list" | run_listed go_test "$RACED" -race -tags slow "${SLOWED[@]}" || rc=1
	return "$rc"
}

stalled_packages() { concurrent_packages | grep -v "^$MODULE/proptest"; }

# stalls looks for flaky tests: it runs the fast tests while goroutines stall at random.
stalls() {
	local rc=0 mode
	.ci/stalls/overlay "$WORK/stalls"
	export GOMAXPROCS=4 # while one thread stalls, others go on
	for mode in background all; do
		echo "  STALL=$mode:"
		STALL=$mode go_test /dev/null -overlay "$WORK/stalls/overlay.json" "${SLOWED[@]}" $(stalled_packages) || rc=1
	done
	return "$rc"
}

# benchmarks runs one iteration of each benchmark, to check that it works, not how fast it is.
benchmarks() {
	local packages pkg result='^Benchmark\S*\s+[0-9]+\s+[0-9]' # name, iterations and a figure, whatever its unit
	packages=$(git grep --untracked -l '^func Benchmark' -- '*_test.go' | xargs -n 1 dirname | sort -u) # fails if there are none
	for pkg in $packages; do
		go -C "$pkg" test -tags slow -vet=off -run '^$' -bench . -benchtime 1x >"$WORK/bench.log" 2>&1 || { cat "$WORK/bench.log"; return 1; }
		echo "  $pkg: $(grep -Ec "$result" "$WORK/bench.log" || true) ran"
		grep -Eq "$result" "$WORK/bench.log" || { echo "no benchmark ran"; return 1; }
	done
}
