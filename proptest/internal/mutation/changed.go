package mutation

import (
	"errors"
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// ChangedSinceRelease returns the mutants of the code that has changed since the latest release.
func (m *Module) ChangedSinceRelease(mutants []Mutant) (changed []Mutant, err error) {
	release, err := m.openRelease()
	if err != nil {
		return nil, err
	}
	for _, mutant := range mutants {
		hasChanged, err := m.changedSince(release, mutant)
		if err != nil {
			return nil, err
		}
		if hasChanged {
			changed = append(changed, mutant)
		}
	}
	return changed, nil
}

// openRelease returns the source that .ci/released/build keeps beside the latest release's binary.
func (m *Module) openRelease() (*Module, error) {
	build := exec.Command(filepath.Join(m.root, ".ci/released/build"))
	build.Stderr = os.Stderr
	binary, err := build.Output()
	if err != nil {
		return nil, fmt.Errorf("get the latest release: %w", err)
	}
	return Open(filepath.Dir(strings.TrimSpace(string(binary))))
}

// changedSince reports whether a function or other declaration that the mutant changes is new since old, or has other code now.
// Comments, indentation and the file that it is in do not count.
func (m *Module) changedSince(old *Module, mutant Mutant) (bool, error) {
	for _, change := range append([]Mutant{mutant}, mutant.Also...) {
		match, err := m.find(change)
		if err != nil {
			return false, fmt.Errorf("%s: %w", mutant.Name, err)
		}
		isOld, err := old.declares(change.Dir, match.in.name, m.tokens(match.file, match.in))
		if err != nil {
			return false, err
		}
		if !isOld {
			return true, nil
		}
	}
	return false, nil
}

// declares reports whether a declaration below dir has this name and these tokens.
func (m *Module) declares(dir, name string, tokens []string) (bool, error) {
	files, err := m.files(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	for _, f := range files {
		for _, d := range f.decls {
			if d.name == name && slices.Equal(m.tokens(f, d), tokens) {
				return true, nil
			}
		}
	}
	return false, err
}

func (m *Module) tokens(f *file, d decl) (all []string) {
	text := f.text[m.set.Position(d.node.Pos()).Offset:m.set.Position(d.node.End()).Offset]
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, 0)
	for {
		_, kind, literal := s.Scan()
		if kind == token.EOF {
			return all
		}
		all = append(all, kind.String()+literal)
	}
}
