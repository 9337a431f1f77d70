package mutation

import (
	"fmt"
	"go/ast"
	"path/filepath"
	"slices"
)

// Switch is the environment variable that names the active mutant, in a program that was built with ApplySwitched.
const Switch = "USHER_MUTANT"

// ApplySwitched is like Apply, but each mutant is off unless Switch has its name, so one build serves all of them. A changed function
// begins by calling a changed copy of its body. So a mutant can change only functions, and each of them only once.
func (m *Module) ApplySwitched(mutants ...Mutant) (map[string][]byte, error) {
	files, edits := map[string]*file{}, map[string][]edit{} // by path: a file is read again for each directory that mutants name
	for _, b := range mutants {
		for _, c := range append([]Mutant{b}, b.Also...) {
			p, err := m.find(c)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", b.Name, err)
			}
			e, ok := m.switched(p, b.Name)
			if !ok {
				return nil, fmt.Errorf("%s: %s is no function", b.Name, p.in)
			}
			files[p.file.path], edits[p.file.path] = p.file, append(edits[p.file.path], e)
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

// switched returns the edit that inserts the call of the changed body.
func (m *Module) switched(p place, name string) (edit, bool) {
	span := func(n ast.Node) (from, to int) { return m.set.Position(n.Pos()).Offset, m.set.Position(n.End()).Offset }
	i := slices.IndexFunc(p.file.decls, func(d decl) bool {
		from, to := span(d.node)
		return from <= p.edit.from && p.edit.to <= to
	})
	f, ok := p.file.decls[i].node.(*ast.FuncDecl)
	if !ok {
		return edit{}, false
	}
	text := p.file.text
	from, to := span(f.Body)
	_, results := span(f.Type.Params)
	call := fmt.Sprintf("func()%s%s%s%s()", text[results:from], text[from:p.edit.from], p.edit.text, text[p.edit.to:to])
	if f.Type.Results == nil {
		call += "; return"
	} else {
		call = "return " + call
	}
	return edit{from + 1, from + 1, fmt.Sprintf(" if activeMutant == %q { %s }; ", name, call)}, true
}
