# The step fuzz. .ci/run reads this file.

FUZZ_SECONDS=${FUZZ_SECONDS:-10} # for each target

# fuzz_targets prints "directory function" for every fuzz target.
fuzz_targets() {
	git grep --untracked -Eo '^func Fuzz\w+' -- '*_test.go' | sed -E 's|^|./|; s|/[^/]*_test.go:func | |' | sort
}

# fuzz_binary prints the path of a package's test binary with coverage instrumentation, and builds it if necessary.
fuzz_binary() {
	local path=$WORK/fuzz/$1/fuzz.test
	[ -x "$path" ] || { go test -tags slow -vet=off -c -fuzz=. -o "$path.$BASHPID" "$1" >&2 && mv "$path.$BASHPID" "$path"; } || return 1
	echo "$path"
}

# only_time_was_up succeeds if a fuzz target failed only because -fuzztime was over. Go reports that as a failure if a
# worker notices it before the coordinator. Then the log has nothing but these lines, and no input was found.
only_time_was_up() {
	local output
	output=$(grep -v '^fuzz: ' "$WORK/fuzz.log" | sed -E 's/ \([0-9.]+s\)$//')
	[ "$output" = "--- FAIL: $1"$'\n    context deadline exceeded\nFAIL' ]
}

# fuzz_one fuzzes one target. On a slow machine the stored inputs can take all of its time. Then it runs again, six
# times as long, so that new inputs are tried too.
fuzz_one() {
	local binary=$1 dir=$2 name=$3 time
	for time in "${FUZZ_SECONDS}s" "$((6 * FUZZ_SECONDS))s"; do
		(cd "$dir" && "$binary" -test.run '^$' -test.fuzz "^$name\$" -test.fuzztime "$time" -test.fuzzminimizetime 1x \
			-test.parallel 2 -test.timeout "$((6 * FUZZ_SECONDS + 60))s" -test.fuzzcachedir "$WORK/corpus/$dir/$name") >"$WORK/fuzz.log" 2>&1 || only_time_was_up "$name" || return 1
		if grep -q 'execs: [1-9]' "$WORK/fuzz.log"; then return 0; fi
	done
	return 1
}

# fuzz runs all fuzz targets. A package is built once for all its targets. Each target has a corpus of its own, because
# inputs that another target has found can take all of its time.
fuzz() {
	local targets rc=0 dir name binary
	targets=$(fuzz_targets)
	[ -n "$targets" ] || { echo "no fuzz target found"; return 1; }
	for dir in $(cut -d' ' -f1 <<<"$targets" | uniq); do
		if ! binary=$(fuzz_binary "$dir"); then
			rc=1
			echo "  FAIL  $dir"
			continue
		fi
		for name in $(awk -v dir="$dir" '$1 == dir { print $2 }' <<<"$targets"); do
			if fuzz_one "$binary" "$dir" "$name"; then
				echo "  ok    $dir $name $(grep -o 'execs: [0-9]*' "$WORK/fuzz.log" | tail -n 1)"
			else
				rc=1
				echo "  FAIL  $dir $name"
				cat "$WORK/fuzz.log"
			fi
		done
	done
	echo "  $(wc -l <<<"$targets") targets"
	return "$rc"
}
