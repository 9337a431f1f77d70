# The steps that run the mutants of the model tests. .ci/run reads this file.

# mutants fails unless the models kill all their mutants. It prints what has killed each, and their number.
mutants() { go run ./proptest/mutants; }

# changed_mutants runs the mutants of the functions that have changed since the release: those of the models, and the simulator's.
changed_mutants() {
	local rc=0
	go run ./proptest/mutants -changed || rc=1
	go run ./proptest/sim -mutants . -changed -variants 8 proptest/sim/testdata/scripts 1-200 || rc=1
	return "$rc"
}
