# The step that runs the mutants of the model tests. .ci/run reads this file.

# mutants fails unless the models kill all their mutants. It prints what has killed each, and their number.
mutants() { go run ./proptest/mutants; }
