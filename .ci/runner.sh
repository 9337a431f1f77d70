# Chooses the steps, runs them, and keeps their results. .ci/run reads this file, and .ci/testreport tests it.

RAN=$WORK/ran     # a line for each test that has run: "package test", or the path of a JavaScript file
NOTES=$WORK/notes # what the summary says about failed tests

usage() {
	local tier
	echo 'usage: .ci/run [TIER | STEP…] [--resume] [--minutes N]'
	for tier in "${!TIERS[@]}"; do echo "  $tier: ${TIERS[$tier]}"; done
}

reject() { echo "$1" && usage && exit 2; }

# parse_arguments sets STEPS, RESUME and MINUTES.
parse_arguments() {
	STEPS=() RESUME=false MINUTES=10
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
			;;
		esac
		shift
	done
	STEPS=($(printf '%s\n' ${STEPS[*]:-${TIERS[change]}} | awk '!seen[$0]++'))
}

# tree_hash covers the names, modes and contents of all files that git does not ignore, committed or not. It writes nothing to the
# repository.
tree_hash() (
	export GIT_INDEX_FILE=$WORK/index
	(unset GIT_INDEX_FILE && git ls-files -z -co --exclude-standard) >"$WORK/files"
	rm -f "$GIT_INDEX_FILE"
	git update-index -z --add --remove --info-only --stdin <"$WORK/files"
	git ls-files --stage | sha256sum
)

# run_step runs a step, and writes its result, its output and the tests that it ran into the directory $WORK/step.
run_step() {
	local name=$1 start=$SECONDS result=passed
	rm -rf "$WORK/step"
	mkdir "$WORK/step"
	cp "$RAN" "$WORK/ran-before"
	: >"$NOTES"
	# Not in a condition: there, set -e would be off inside the step.
	set +e
	(set -e; "$name") 2>&1 | tee "$WORK/step/log"
	[ "$?" = 0 ] || result=FAILED
	set -e
	echo "$result $((SECONDS - start))" >"$WORK/step/result"
	comm -13 <(sort "$WORK/ran-before") <(sort "$RAN") >"$WORK/step/ran"
	cp "$NOTES" "$WORK/step/notes"
}

# main continues after a failed step, and ends with the time of each step and the result.
main() {
	local tree results name from result seconds failed=0 total=0
	parse_arguments "$@"
	trap 'exit 130' INT # go test handles this signal and fails, but an interrupted step has no result
	tree=$(tree_hash)
	# Each command has results of its own, so that a step that passes alone does not replace its failure in a tier.
	results=$CACHE/results/$(echo "$ROOT $tree ${STEPS[*]} $MINUTES" | sha256sum | cut -c-16)
	"$RESUME" || rm -rf "$results"
	mkdir -p "$results"
	touch "$results" "$RAN"
	find "$CACHE/results" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +

	for name in "${STEPS[@]}"; do
		printf '\n== %s\n' "$name"
		from=$results/$name
		if [ -d "$from" ]; then
			echo "  an earlier run has this result; its output is in $from/log"
			cat "$from/ran" >>"$RAN"
		else
			run_step "$name"
			if [ -n "$tree" ] && [ "$(tree_hash)" = "$tree" ]; then
				cp -rT "$WORK/step" "$from.partial" && mv "$from.partial" "$from"
			else
				tree= from=$WORK/step # permanently: later steps may use what was built from the changed files
				echo '  files have changed during this run, so --resume cannot use this result'
			fi
		fi
		read -r result seconds <"$from/result"
		[ "$result" = passed ] || failed=$((failed + 1))
		total=$((total + seconds))
		printf '== %s: %s in %d s\n' "$name" "$result" "$seconds"
		printf '%-20s %5d s  %s\n' "$name" "$seconds" "$result" | cat - "$from/notes" >>"$WORK/summary"
	done

	echo
	cat "$WORK/summary"
	echo "$((${#STEPS[@]} - failed)) passed, $failed failed ($total s)"
	[ "$failed" = 0 ]
}
