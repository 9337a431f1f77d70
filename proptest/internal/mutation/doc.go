// Package mutation checks that the model tests can fail: it applies a mutant to the source code, and expects a suite to kill it.
// The compiler reads changed files in place of those on disk.
//
// Mutants are written as a diff. --- gives the directory of the module to search. @@ gives the function (or constant, variable or
// type) and what goes wrong:
//
//	--- shard
//
//	@@ Event.refuseRules: the limit is one too high
//	-has+countPeople(seats) > n
//	+has+countPeople(seats) > n+1
//
// A mutant with several changes has a further line "@@ function" for each of them.
//
// The lines with - and those without a sign are the code to find: an expression, or a list of statements, cases or elements of a
// literal. The search compares syntax, so layout, comments and file names do not matter.
//
// Names match other names at the same place, and the new code gets the source's names. So a mutant still applies after moves and
// renames, but not after a change of the code itself. [Module.find] describes which place is used if there are several.
//
// Begin at the program proptest/mutants, then read [Module.Apply].
package mutation
