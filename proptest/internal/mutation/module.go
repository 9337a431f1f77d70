package mutation

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Module is a Go module's source, without its tests. It must not be used concurrently.
type Module struct {
	root string
	set  *token.FileSet
	dirs map[string][]*file
}

type file struct {
	path    string
	text    []byte
	pkg     string
	decls   []decl
	imports map[string]bool
}

type decl struct {
	name string
	node ast.Node
	kind token.Token
}

func Open(root string) (*Module, error) {
	root, err := filepath.Abs(root)
	if err == nil {
		_, err = os.Stat(filepath.Join(root, "go.mod"))
	}
	return &Module{root: root, set: token.NewFileSet(), dirs: map[string][]*file{}}, err
}

// Apply returns the changed files by absolute path, with all mutants in them.
func (m *Module) Apply(mutants ...Mutant) (map[string][]byte, error) {
	edits := map[*file][]edit{}
	for _, mutant := range mutants {
		for _, change := range append([]Mutant{mutant}, mutant.Also...) {
			match, err := m.find(change)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", mutant.Name, err)
			}
			edits[match.file] = append(edits[match.file], match.edit)
		}
	}

	changed := map[string][]byte{}
	for f, list := range edits {
		text, err := apply(f.text, list)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.path, err)
		}
		changed[f.path] = text
	}
	return changed, nil
}

func (m *Module) files(dir string) ([]*file, error) {
	if all, ok := m.dirs[dir]; ok {
		return all, nil
	}
	var all []*file
	err := filepath.WalkDir(filepath.Join(m.root, filepath.FromSlash(dir)), func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == "testdata":
			return filepath.SkipDir
		case d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		f, err := m.read(path)
		all = append(all, f)
		return err
	})
	if err != nil {
		return nil, err
	}
	m.dirs[dir] = all
	return all, nil
}

func (m *Module) read(path string) (*file, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	tree, err := parser.ParseFile(m.set, path, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	f := &file{path: path, text: text, pkg: tree.Name.Name, imports: map[string]bool{}}
	for _, im := range tree.Imports {
		p := strings.Trim(im.Path.Value, `"`)
		name := p[strings.LastIndex(p, "/")+1:]
		if im.Name != nil {
			name = im.Name.Name
		}
		f.imports[name] = true
	}
	for _, d := range tree.Decls {
		f.decls = append(f.decls, split(d)...)
	}
	return f, nil
}

func split(d ast.Decl) (all []decl) {
	if f, ok := d.(*ast.FuncDecl); ok {
		return []decl{{receiver(f) + f.Name.Name, f, token.FUNC}}
	}
	for _, spec := range d.(*ast.GenDecl).Specs {
		switch spec := spec.(type) {
		case *ast.ValueSpec:
			all = append(all, decl{spec.Names[0].Name, spec, d.(*ast.GenDecl).Tok})
		case *ast.TypeSpec:
			all = append(all, decl{spec.Name.Name, spec, token.TYPE})
		}
	}
	return all
}

func receiver(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return ""
	}
	t := f.Recv.List[0].Type
	for {
		switch x := t.(type) {
		case *ast.StarExpr:
			t = x.X
		case *ast.IndexExpr:
			t = x.X
		case *ast.IndexListExpr:
			t = x.X
		case *ast.Ident:
			return x.Name + "."
		default:
			return ""
		}
	}
}

// edit replaces the bytes [from, to) with text.
type edit struct {
	from, to int
	text     string
}

func apply(text []byte, edits []edit) ([]byte, error) {
	slices.SortFunc(edits, func(a, b edit) int { return cmp.Compare(a.from, b.from) })
	var out bytes.Buffer
	at := 0
	for _, e := range edits {
		if e.from < at {
			return nil, fmt.Errorf("two mutants change the same code: %q", text[e.from:e.to])
		}
		out.Write(text[at:e.from])
		out.WriteString(e.text)
		at = e.to
	}
	out.Write(text[at:])
	return out.Bytes(), nil
}
