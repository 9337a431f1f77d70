# Steps that run the Go tests of the main module. .ci/run reads this file.
#
# The tests that have run are recorded, also those that failed. Later steps run only what is not yet in the record, so no test
# runs twice in the same way, and the step complete fails if a test has run nowhere.

# The slow tests that only compute, or wait on virtual time. They may share the cores; all other slow tests run alone.
MODELS="^$MODULE/proptest/(model/|internal/|mutants |engine/features |engine/highdemand TestStripe)"

# These tests let rapid drive a model that also runs from seeds. The tier all drives each model once, so they have their full rounds
# only in the step model_seeds, where their seeds are new.
RAPID_TWINS=' Test((Shard|Groups|Office|Blocks|Caps|AddedRooms|Features|Rooms)AgainstModel|ViewsAgree|SagasAgainstProvider)$'

# The tests of the tier packaging. All others belong to the tier all.
PACKAGING="^$MODULE/(\.ci/(recipes|platforms|release)|deploylint|crossvet|deploy/package/licenses|cmd/compare)[/ ]"

# Packages without goroutines. They cannot race, and are the slowest with the detector. TestNoGoroutines checks that they have none.
SEQUENTIAL="^$MODULE/(shard|waitroom|engine/chart|internal/jsonread|transport/(charts|bookinglist))(/| |\$)"

export RAPID_SEED=1 # only the tier search tries other seeds

# go_test runs go test, and appends the tests that have run to a file. It fails if a test is skipped, or a package runs none. In a
# step that .ci/inputs calls divided, it runs only the tests that have no result for their inputs.
#
#   go_test FILE PACKAGE… [FLAG…]
go_test() { "$WORK/testreport" test "$WORK" "$1" "${ROUNDS:-}" "${@:2}"; }

# go_test_slow runs tests with the tag slow, which gives the models their full rounds. Its arguments are packages, then flags.
go_test_slow() {
	need_usher
	USHER_PROPTEST_BINARY=$WORK/usher ROUNDS=.ci/rounds go_test "$RAN" "$@" -tags slow
}

# pending prints "package test" for each test of the main module that has these build tags and is not in the file.
pending() { "$WORK/testreport" pending -ran "$1" -tags "$2"; }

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
	for tool in go npm npx node chromium{,-headless-shell}; do ln -sf "$ROOT/.ci/forbidden" "$WORK/forbidden/$tool"; done
	# With -exec, since go test puts its own directory first in the PATH of tests.
	go_test "$WORK/fast" ./... ./.ci/testreport ./.ci/effects -exec "env 'PATH=$WORK/forbidden:$PATH'" || rc=1
	# The models run again, with their full rounds.
	awk -v module="$MODULE" '/^[^#]/ { print module "/" $1 " " }' .ci/rounds | grep -vFf - "$WORK/fast" >>"$RAN"
	grep -E "$RAPID_TWINS" "$WORK/fast" >>"$RAN"
	return "$rc"
}

# docs checks the documents: their links and names, and that their commands and programs work. The guides take minutes, so it
# leaves them to real_time.
docs() {
	pending "$RAN" slow | grep -E "^$MODULE/proptest(/product/(docs|guides))? | TestManual" | grep -Ev ' Test\w*Guides?$' |
		run_listed go_test_slow
}

# permissions makes every call of the API as every kind of caller, and measures what it costs.
permissions() { go_test_slow ./transport -run '^(TestWhoMayCall|TestEveryCallPaysForItsCost)$'; }

# runner checks that --resume repeats what an edit can affect, in small projects and in this one. The last test runs apart, because
# it reads every file, and so is repeated after any edit.
runner() {
	go_test "$RAN" ./.ci/testreport -tags slow -run '^Test(Resume|AllRunsTouchedSteps)'
	go_test "$RAN" ./.ci/testreport -tags slow -run '^TestInputsOfRealPackages$'
}

# sim runs the simulator's scripts and a fixed set of seeds. Some run twice, which shows that a seed still replays.
sim() {
	go run ./proptest/sim -twice 1-5
	go run ./proptest/sim proptest/sim/testdata/scripts 6-25
}

# disaster deletes the disks of a cluster under load, and restores it from SeaweedFS. It checks a deadline of two seconds, so it
# runs alone.
disaster() {
	have weed || conda_install seaweedfs=4
	have age-keygen || unpack age
	PATH=$PATH:$WORK/conda/bin go_test_slow ./proptest/cluster/disaster
}

# slow_tests prints the tests that have not run yet, and that grep -E finds with these arguments.
slow_tests() { pending "$RAN" slow | grep -E "$@"; }

# models runs the models with their full rounds, and the slow tests of packages without goroutines.
models() { slow_tests "$MODELS|$SEQUENTIAL" | run_listed go_test_slow; }

# slow runs the other slow tests of the product's packages. They have real timers and sockets, so one package runs at a time.
slow() { slow_tests -v "^$MODULE/proptest|$SEQUENTIAL" | run_listed go_test_slow -p 1; }

# real_time runs the suites of proptest that start nodes, one at a time.
real_time() {
	.ci/released/build >/dev/null # now, and not beside a test
	slow_tests "^$MODULE/proptest" | grep -Ev "$MODELS|/disaster " | run_listed go_test_slow -p 1
}

# require_all_ran fails if a test in any module or language has not run in an earlier step. Its arguments choose the tests, as
# those of grep -E.
require_all_ran() {
	"$WORK/testreport" pending -everywhere -ran "$RAN" -rounds .ci/rounds >"$WORK/missing"
	git ls-files -co --exclude-standard '*.test.'{js,mjs,ts} | sort | comm -23 - <(sort "$RAN") >>"$WORK/missing"
	! grep -E "$@" "$WORK/missing" || { echo "these tests ran in no step"; return 1; }
	echo "  all $(sort -u "$RAN" | wc -l) tests have run"
}

complete() { require_all_ran -v "$PACKAGING"; }

complete_packaging() { require_all_ran "$PACKAGING"; }

# concurrent_packages prints the product's packages that have fast tests and may start goroutines.
concurrent_packages() { pending /dev/null '' | cut -d' ' -f1 | uniq | grep -Ev "$SEQUENTIAL|^$MODULE/proptest"; }

use_race_detector() {
	export CGO_ENABLED=1
	# Without atexit_sleep_ms, each process sleeps for a second before it exits, and the CLI's scripts start hundreds.
	export GORACE='atexit_sleep_ms=0'
}

# raced_packages prints the packages in these pathspecs of git whose code or tests start a goroutine.
raced_packages() {
	git grep --untracked -lE '^\s*go [a-z]|\.Go\(|AfterFunc\(' -- "$@" | sed -n "s|\(.*\)/.*\.go\$|$MODULE/\1|p" >"$WORK/concurrent"
	concurrent_packages | grep -Fxf "$WORK/concurrent"
}

# race runs the fast tests of the log with the race detector. Of shard, only TestFrozen has a second goroutine, which reads a
# snapshot.
race() {
	local rc=0
	use_race_detector
	go_test /dev/null -race -parallel 2 $(raced_packages raftfsm) || rc=1
	go_test /dev/null -race ./shard -run '^TestFrozen' || rc=1
	return "$rc"
}

# race_rest does the same for the layers above the log. The longest begin.
race_rest() {
	need_usher
	use_race_detector
	go_test /dev/null -race -parallel 2 $(raced_packages transport) $(raced_packages engine) $(raced_packages cmd)
	(cd transport/client && go_test /dev/null -race ./gate && go_test /dev/null -race . -usher "$WORK/usher")
}

# benchmarks runs one iteration of each benchmark, to check that it works, not how fast it is.
benchmarks() {
	local packages pkg result='^Benchmark\S*\s+[0-9]+\s+[0-9]' # name, iterations and a figure, whatever its unit
	need_proxies
	have wrk || apt_install wrk
	packages=$(git grep --untracked -l '^func Benchmark' -- '*_test.go' | xargs -n 1 dirname | sort -u) # fails if there are none
	for pkg in $packages; do
		go -C "$pkg" test -tags slow -vet=off -run '^$' -bench . -benchtime 1x >"$WORK/bench.log" 2>&1 || { cat "$WORK/bench.log"; return 1; }
		echo "  $pkg: $(grep -Ec "$result" "$WORK/bench.log" || true) ran"
		grep -Eq "$result" "$WORK/bench.log" || { echo "no benchmark ran"; return 1; }
	done
}
