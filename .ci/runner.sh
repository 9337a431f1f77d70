# Chooses the steps, runs them, and keeps their results. .ci/run reads this file. .ci/testreport decides which results still hold,
# and tests this file.

RAN=$WORK/ran          # a line for each test that has run: "package test", or the path of a JavaScript file
NOTES=$WORK/step/notes # what the summary says about failed tests

usage() {
	local tier
	echo 'usage: .ci/run [TIER | STEP…] [--resume] [--minutes N]'
	for tier in "${!TIERS[@]}"; do echo "  $tier: ${TIERS[$tier]}"; done
}

reject() { echo "$1" && usage && exit 2; }

# parse_arguments sets STEPS, RESUME, MINUTES and WITH_TOUCHED.
parse_arguments() {
	STEPS=() RESUME=false MINUTES=10 WITH_TOUCHED=false
	while [ "$#" -gt 0 ]; do
		case $1 in
		--help) usage && exit ;;
		--resume) RESUME=true ;;
		--minutes)
			[[ ${2:-} =~ ^[1-9][0-9]*$ ]] || reject '--minutes needs a positive number'
			MINUTES=$2
			shift
			;;
		*)
			[[ " ${!TIERS[*]} ${TIERS[*]} $OTHER_STEPS " = *" $1 "* ]] || reject "unknown tier or step: $1"
			STEPS+=(${TIERS[$1]:-$1})
			[ "$1" != all ] || WITH_TOUCHED=true
			;;
		esac
		shift
	done
	STEPS=($(unique ${STEPS[*]:-${TIERS[change]}}))
}

unique() { printf '%s\n' "$@" | awk '!seen[$0]++'; }

# add_touched_steps adds the steps of packaging whose subjects have changed since the release.
add_touched_steps() {
	local touched
	touched=$("$WORK/testreport" touched)
	[ -n "$touched" ] || echo 'no subject of a step of packaging has changed since the release'
	STEPS=($(unique "${STEPS[@]}" $touched))
}

# run_step runs a step, and writes its result, its output, its inputs and the tests that it ran into the directory $WORK/step.
run_step() {
	local name=$1 start=$SECONDS result=passed TIMEFORMAT='%U %S'
	rm -rf "$WORK/step"
	mkdir "$WORK/step"
	cp "$RAN" "$WORK/ran-before"
	touch "$NOTES" "$WORK/step/times"
	# Not in a condition: there, set -e would be off inside the step.
	set +e
	{ time { (set -e; "$name") 2>&1 | tee "$WORK/step/log"; }; } 2>"$WORK/cpu"
	[ "$?" = 0 ] || result=FAILED
	set -e
	echo "$result $((SECONDS - start)) $(awk 'END { printf "%.0f", $1 + $2 }' "$WORK/cpu")" >"$WORK/step/result"
	comm -13 <(sort "$WORK/ran-before") <(sort "$RAN") >"$WORK/step/ran"
	"$WORK/testreport" end "$WORK"
}

# main continues after a failed step, and ends with the slowest tests, the times of each step and the result.
main() {
	local results name from earlier result seconds cpu failed=0 total=0
	parse_arguments "$@"
	trap 'exit 130' INT # go test handles this signal and fails, but an interrupted step has no result
	# Each command has results of its own, so that a step that passes alone does not replace its failure in a tier.
	results=$CACHE/results/$(echo "$ROOT ${STEPS[*]} $MINUTES" | sha256sum | cut -c-16)
	"$RESUME" || rm -rf "$results"
	mkdir -p "$results"
	touch "$results" "$RAN" "$WORK/times"
	find "$CACHE/results" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +
	need_testreport
	! "$WITH_TOUCHED" || add_touched_steps

	for name in "${STEPS[@]}"; do
		printf '\n== %s\n' "$name"
		from=$results/$name
		earlier=$("$WORK/testreport" begin "$WORK" "$results" "$name" "$(toolchain)")
		if [ -n "$earlier" ]; then
			echo "  an earlier run has this result; its output is in $from/log"
			cat "$from/ran" >>"$RAN"
		else
			rm -rf "$from" "$from.partial"
			run_step "$name"
			cp -rT "$WORK/step" "$from.partial"
			mv "$from.partial" "$from"
		fi
		read -r result seconds cpu <"$from/result"
		[ "$result" = passed ] || failed=$((failed + 1))
		[ -n "$earlier" ] || total=$((total + seconds))
		cat "$from/times" >>"$WORK/times"
		printf '== %s: %s in %d s, with %d s of CPU\n' "$name" "$result" "$seconds" "$cpu"
		printf '%-20s %5d s %5d s CPU  %s\n' "$name" "$seconds" "$cpu" "$result${earlier:+ earlier}" | cat - "$from/notes" >>"$WORK/summary"
	done

	[ ! -s "$WORK/times" ] || printf '\nThe slowest tests:\n%s\n' "$(sort -rn "$WORK/times" | sed -n 1,20p)"
	echo
	cat "$WORK/summary"
	echo "$((${#STEPS[@]} - failed)) passed, $failed failed ($total s)"
	[ "$failed" = 0 ]
}
