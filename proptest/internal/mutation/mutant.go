package mutation

import (
	"fmt"
	"os"
	"strings"
)

// Mutant is a change that makes code wrong.
type Mutant struct {
	Dir     string   // directory in the module, e.g. "internal/saga"
	In      string   // the function, e.g. "New" or "Event.refuseRules", or the constant, variable or type
	Name    string   // what the mutant breaks
	Code    string   // the code to replace: an expression, or a list of statements, cases or elements
	Becomes string   // the wrong code, of the same kind; a list may be empty
	Also    []Mutant // further changes that belong to this mutant
}

// Read reads a file of mutants, which resembles a diff. "--- dir" names the directory to search. "@@ function: what goes wrong" begins
// a mutant, and "@@ function" adds a further change to it. The lines of code that follow begin with - (old), + (new) or a space
// (both). Empty lines, and comments that begin with #, are skipped.
func Read(path string) ([]Mutant, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var mutants []Mutant
	var current *Mutant // the change to which the next lines of code belong
	dir := ""
	for i, line := range strings.Split(string(text), "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		if name, ok := strings.CutPrefix(line, "--- "); ok {
			dir = name
			continue
		}
		if head, ok := strings.CutPrefix(line, "@@ "); ok {
			in, name, named := strings.Cut(head, ": ")
			isOrphan := !named && len(mutants) == 0 // a further change, with no mutant to add it to
			if dir == "" || isOrphan {
				return nil, fmt.Errorf("%s:%d: want a directory before, and \"@@ function: what goes wrong\"", path, i+1)
			}
			mutants, current = addChange(mutants, Mutant{Dir: dir, In: in, Name: name}, named)
			continue
		}
		if current == nil || !strings.Contains("-+ ", line[:1]) {
			return nil, fmt.Errorf("%s:%d: a line of code begins with -, + or a space", path, i+1)
		}
		current.addCode(line[0], line[1:])
	}
	if len(mutants) == 0 {
		return nil, fmt.Errorf("%s has no mutant", path)
	}
	return mutants, nil
}

// addChange appends a named change as a new mutant, and any other change to the last mutant. It also returns the stored change.
func addChange(mutants []Mutant, change Mutant, named bool) (_ []Mutant, stored *Mutant) {
	if named {
		mutants = append(mutants, change)
		return mutants, &mutants[len(mutants)-1]
	}
	last := &mutants[len(mutants)-1]
	last.Also = append(last.Also, change)
	return mutants, &last.Also[len(last.Also)-1]
}

// addCode adds a line to the old code, the new code or both, as its marker says.
func (m *Mutant) addCode(marker byte, text string) {
	if marker != '+' {
		m.Code += text + "\n"
	}
	if marker != '-' {
		m.Becomes += text + "\n"
	}
}
