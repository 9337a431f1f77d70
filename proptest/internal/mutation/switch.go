package mutation

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
)

// This file compiles many mutants, which are deliberate bugs, into one binary. An environment variable then switches one of them on,
// which saves a build for each.

// Switch is the environment variable that names the active mutant, in a program that was built with ApplySwitched.
const Switch = "USHER_MUTANT"

// ErrNotSwitchable means that a mutant needs a build of its own.
var ErrNotSwitchable = errors.New("only functions and variables can be switched, with one change each")

// ApplySwitched returns the changed files by absolute path, with every mutant in them but off unless Switch has its name. A changed
// function begins by calling a changed copy of its body, and a changed variable is assigned again at the start.
func (m *Module) ApplySwitched(mutants ...Mutant) (map[string][]byte, error) {
	// Both maps are keyed by path, since a file is read again for each directory that mutants name.
	files := map[string]*file{}
	edits := map[string][]edit{}
	for _, b := range mutants {
		seen := map[ast.Node]bool{}
		for _, c := range append([]Mutant{b}, b.Also...) {
			p, err := m.find(c)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", b.Name, err)
			}
			if p.in.kind != token.FUNC && p.in.kind != token.VAR || seen[p.in.node] {
				return nil, fmt.Errorf("%s: %s: %w", b.Name, p.in.name, ErrNotSwitchable)
			}
			seen[p.in.node] = true
			edits[p.file.path] = append(edits[p.file.path], m.switched(p, b.Name))
			files[p.file.path] = p.file
		}
	}

	// Insert the copies, and give each changed package the variable activeMutant.
	changed := map[string][]byte{}
	for path, f := range files {
		changed[path], _ = apply(f.text, edits[path]) // insertions cannot overlap
		changed[filepath.Join(filepath.Dir(path), "active_mutant.go")] =
			fmt.Appendf(nil, "package %s\n\nimport \"syscall\"\n\nvar activeMutant, _ = syscall.Getenv(%q)\n", f.pkg, Switch)
	}
	return changed, nil
}

// switched returns the edit that inserts the changed copy of a function's body or a variable's value.
func (m *Module) switched(p location, name string) edit {
	span := func(n ast.Node) (from, to int) { return m.set.Position(n.Pos()).Offset, m.set.Position(n.End()).Offset }
	text := p.file.text
	changed := func(n ast.Node) string {
		from, to := span(n)
		return string(text[from:p.edit.from]) + p.edit.text + string(text[p.edit.to:to])
	}

	// A variable is assigned again in an init function.
	if v, ok := p.in.node.(*ast.ValueSpec); ok {
		return edit{len(text), len(text), fmt.Sprintf("func init() { if activeMutant == %q { %s = %s } }\n", name, p.in.name, changed(v.Values[0]))}
	}

	// A function gets a first statement that runs the changed body as a closure, and returns its results.
	f := p.in.node.(*ast.FuncDecl)
	from, _ := span(f.Body)
	_, results := span(f.Type.Params)
	call := fmt.Sprintf("func()%s%s()", text[results:from], changed(f.Body))
	if f.Type.Results == nil {
		call += "; return"
	} else {
		call = "return " + call
	}
	return edit{from + 1, from + 1, fmt.Sprintf(" if activeMutant == %q { %s }; ", name, call)}
}
