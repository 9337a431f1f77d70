package mutation

import (
	"fmt"
	"os"
	"strings"
)

type Mutant struct {
	Dir     string
	In      string // the function, e.g. "New" or "Event.refuseRules", or the constant, variable or type
	Name    string
	Code    string // an expression, or a list of statements, cases or elements
	Becomes string // the wrong code, of the same kind; a list may be empty
	Also    []Mutant
}

// Read reads a file of mutants, in the format that the package comment describes. It skips empty lines, and those that begin with #.
func Read(path string) ([]Mutant, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var mutants []Mutant
	var current *Mutant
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
			isOrphan := !named && len(mutants) == 0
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

func addChange(mutants []Mutant, change Mutant, named bool) (_ []Mutant, stored *Mutant) {
	if named {
		mutants = append(mutants, change)
		return mutants, &mutants[len(mutants)-1]
	}
	last := &mutants[len(mutants)-1]
	last.Also = append(last.Also, change)
	return mutants, &last.Also[len(last.Also)-1]
}

func (m *Mutant) addCode(marker byte, text string) {
	if marker != '+' {
		m.Code += text + "\n"
	}
	if marker != '-' {
		m.Becomes += text + "\n"
	}
}
