# The open-ended steps of the tier search. Each starts new work for --minutes, and ends at its first failure. .ci/run reads this file.

# take_turns calls a function with the words of each line of its input, round and round, until the time is up. The next run goes on
# after the last line that passed, so short searches add up.
take_turns() {
	local turn=$1 state=$CACHE/search/$1 end=$((SECONDS + 60 * MINUTES)) lines n
	mapfile -t lines
	[ "${#lines[@]}" -gt 0 ] || { echo "nothing to search"; return 1; }
	mkdir -p "$CACHE/search"
	n=$(cat "$state" 2>/dev/null || echo 0)
	while [ "$SECONDS" -lt "$end" ]; do
		n=$((n % ${#lines[@]}))
		echo "  $((n + 1)) of ${#lines[@]}: ${lines[n]}"
		"$turn" ${lines[n]} </dev/null
		echo $((++n)) >"$state"
	done
}

new_seed() { shuf -n 1 -i 1000000-2000000000; }

# speed fails if a main benchmark takes clearly more CPU time than with the last release. It has no time budget.
speed() {
	local release
	need_usher
	release=$(.ci/released/build)
	go -C cmd/compare run . --usher "$WORK/usher" --against "$release" --rounds 9
}

# sim_mutants checks that the simulator kills all its mutants. It has no time budget.
sim_mutants() { go run ./proptest/sim -mutants . -variants 8 proptest/sim/testdata/scripts 1-200; }

# sim_seeds runs the simulator with new seeds. Each 200 of them must reach every rare path.
sim_seeds() { take_turns sim_turn <<<'200 seeds'; }

sim_turn() {
	local first
	first=$(new_seed)
	go run ./proptest/sim "$first-$((first + $1 - 1))"
}

# model_seeds runs the models and the other property tests with new seeds.
model_seeds() {
	git grep --untracked -lE 'rapid\.Check|property\.(Seed|FirstSeed)' -- '*_test.go' | xargs -n 1 dirname | sort -u | take_turns model_turn
}

model_turn() {
	RAPID_SEED=$(new_seed)
	echo "  RAPID_SEED=$RAPID_SEED USHER_PROPTEST_SEED=$RAPID_SEED"
	USHER_PROPTEST_SEED=$RAPID_SEED go_test_slow "./$1"
}

# fuzz runs each fuzz target for 30 seconds. The corpus is kept in $CACHE/search. A failing input lands in the package's testdata.
fuzz() {
	git grep --untracked -Eo '^func Fuzz\w+' -- '*_test.go' | sed -E 's|/[^/]*_test.go:func | |' | take_turns fuzz_turn
}

fuzz_turn() {
	local dir=$1 name=$2 time=${3:-30} binary=$WORK/fuzz/$1/fuzz.test
	[ -x "$binary" ] || go -C "$dir" test -tags slow -vet=off -c -fuzz=. -o "$binary" .
	# By default, Go spends up to a minute on minimizing each new input.
	(cd "$dir" && "$binary" -test.run '^$' -test.fuzz "^$name\$" -test.fuzztime "${time}s" -test.fuzzminimizetime 1x \
		-test.fuzzcachedir "$CACHE/search/corpus/$dir") >"$WORK/fuzz.log" 2>&1 || only_time_was_up "$name" || { cat "$WORK/fuzz.log"; return 1; }
	# Reading a large corpus can take all the time, and then nothing new was tried.
	if grep -q 'now fuzzing' "$WORK/fuzz.log"; then
		grep '^fuzz: ' "$WORK/fuzz.log" | tail -n 1
	else
		[ "$time" -lt 600 ] || { echo "its corpus takes over $time s"; return 1; }
		fuzz_turn "$dir" "$name" $((5 * time))
	fi
}

# only_time_was_up succeeds if a fuzz target failed only because -fuzztime was over. Go reports that as a failure if a
# worker notices it before the coordinator. Then the log has nothing but these lines, and no input was found.
only_time_was_up() {
	local output
	output=$(grep -v '^fuzz: ' "$WORK/fuzz.log" | sed -E 's/ \([0-9.]+s\)$//')
	[ "$output" = "--- FAIL: $1"$'\n    context deadline exceeded\nFAIL' ]
}

# stalls looks for flaky tests: it runs the fast tests while goroutines stall at random.
stalls() {
	.ci/stalls/overlay "$WORK/stalls"
	concurrent_packages | awk '{ print $0, "background"; print $0, "all" }' | take_turns stall_turn
}

# With four threads, others go on while one stalls.
stall_turn() { STALL=$2 GOMAXPROCS=4 go_test /dev/null -overlay "$WORK/stalls/overlay.json" "$1"; }

# race_slow runs fast and slow tests with the race detector, one at a time. It leaves out files with the constraint !race, and
# the models run few rounds. Nodes have the detector too: a node that finds a race exits, which fails its test.
race_slow() {
	use_race_detector
	export USHER_PROPTEST_BINARY=$WORK/usher-race GORACE="$GORACE halt_on_error=1"
	go build -race -o "$USHER_PROPTEST_BINARY" ./cmd/usher
	pending /dev/null slow,race | cut -d' ' -f1 | uniq | grep -Ev "$SEQUENTIAL|/proptest/product/docs\$" | take_turns race_turn
}

# With the detector, transport and its second run, through gateways, can take half an hour on two cores.
race_turn() { go_test /dev/null -race -tags slow -parallel 1 -timeout 60m "$1"; }
