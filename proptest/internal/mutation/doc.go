// Package mutation checks that the model tests can fail: it applies a mutant to the source code, and expects a suite to kill
// it. The product contains no trace of that: the compiler reads changed files in place of those on disk.
//
// Mutants are written as a diff. --- gives the directory of the module to search. @@ gives the function (or
// constant, variable or type) and what goes wrong:
//
//	--- shard
//
//	@@ Event.refuseRules: the limit is one too high
//	-has+countPeople(seats) > n
//	+has+countPeople(seats) > n+1
//
// A mutant with several changes has a further line "@@ function" for each of them.
//
// The lines with - and those without a sign are the code to find. Apply searches the syntax of all files
// below the directory for it: an expression, or a list of statements, of cases or of elements of a literal.
// So layout, comments and file names do not matter.
//
// Names in a mutant match other names at the same place in the source, and the new code gets the names that
// the source has now. So a mutant still applies when code moves, and when its function or a name in it is renamed
// or exported. Whoever changes the code itself must also change the mutant. [Module.find] describes which place is
// used if there are several.
//
// The program proptest/mutants runs the mutants. Begin there, then read [Module.Apply].
package mutation
