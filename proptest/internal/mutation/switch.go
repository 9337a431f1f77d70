package mutation

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
)

// Switch is the environment variable that names the active mutant of ApplySwitched.
const Switch = "USHER_MUTANT"

// ErrNotSwitchable means that a mutant needs a build of its own.
var ErrNotSwitchable = errors.New("only functions and variables can be switched, with one change each")

// ApplySwitched is like Apply, but a mutant is active only if Switch names it, which saves a build for each. A function gets a
// mutated copy of its body, and a variable gets its wrong value in an init function.
func (m *Module) ApplySwitched(mutants ...Mutant) (map[string][]byte, error) {
	// Both maps are keyed by path, since a file is read again for each directory that mutants name.
	files := map[string]*file{}
	edits := map[string][]edit{}
	for _, mutant := range mutants {
		seen := map[ast.Node]bool{}
		for _, change := range append([]Mutant{mutant}, mutant.Also...) {
			match, err := m.find(change)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", mutant.Name, err)
			}
			isSwitchable := match.in.kind == token.FUNC || match.in.kind == token.VAR
			if !isSwitchable || seen[match.in.node] {
				return nil, fmt.Errorf("%s: %s: %w", mutant.Name, match.in.name, ErrNotSwitchable)
			}
			seen[match.in.node] = true
			edits[match.file.path] = append(edits[match.file.path], m.switched(match, mutant.Name))
			files[match.file.path] = match.file
		}
	}

	changed := map[string][]byte{}
	for path, f := range files {
		changed[path], _ = apply(f.text, edits[path]) // insertions cannot overlap
		changed[filepath.Join(filepath.Dir(path), "active_mutant.go")] =
			fmt.Appendf(nil, "package %s\n\nimport \"syscall\"\n\nvar activeMutant, _ = syscall.Getenv(%q)\n", f.pkg, Switch)
	}
	return changed, nil
}

func (m *Module) switched(match location, name string) edit {
	span := func(n ast.Node) (from, to int) { return m.set.Position(n.Pos()).Offset, m.set.Position(n.End()).Offset }
	text := match.file.text

	changed := func(n ast.Node) string {
		from, to := span(n)
		return string(text[from:match.edit.from]) + match.edit.text + string(text[match.edit.to:to])
	}

	if v, ok := match.in.node.(*ast.ValueSpec); ok {
		return edit{len(text), len(text), fmt.Sprintf("func init() { if activeMutant == %q { %s = %s } }\n", name, match.in.name, changed(v.Values[0]))}
	}

	f := match.in.node.(*ast.FuncDecl)
	from, _ := span(f.Body)
	_, paramsEnd := span(f.Type.Params)
	resultTypes := text[paramsEnd:from]
	call := fmt.Sprintf("func()%s%s()", resultTypes, changed(f.Body))
	if f.Type.Results == nil {
		call += "; return"
	} else {
		call = "return " + call
	}
	return edit{from + 1, from + 1, fmt.Sprintf(" if activeMutant == %q { %s }; ", name, call)}
}
