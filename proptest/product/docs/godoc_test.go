//go:build slow

package docs

import (
	"bytes"
	"go/ast"
	"go/build"
	"go/parser"
	"go/printer"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"
)

// TestExportedNamesAreExplained checks what go doc shows of the packages that programs import. Each exported type,
// function, value and method needs a comment of its own, or one of its group. An interface can also link to a type with
// the same methods.
//
// A field needs one if its type leaves a question open: what a number counts or measures, when a pointer is nil, when a
// function is called. It is enough that a comment in or above the struct names it, or that a field of the same name and
// type has one elsewhere in the package. Names such as Section, and plurals such as Seats for a count, may speak for
// themselves.
//
// No type may be an alias of one, or have a field of one, that programs cannot import: go doc does not show its parts.
func TestExportedNamesAreExplained(t *testing.T) {
	packages := 0
	for _, top := range []string{"engine", "transport"} {
		err := filepath.WalkDir(filepath.Join(repository, top), func(dir string, d fs.DirEntry, err error) error {
			if err != nil || !d.IsDir() {
				return err
			}
			if d.Name() == "internal" || d.Name() == "testdata" || d.Name() == "node_modules" {
				return filepath.SkipDir
			}
			if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
				return filepath.SkipDir
			}
			if p, err := build.ImportDir(dir, 0); err == nil && p.Name != "main" {
				packages++
				explained(t, dir, p.GoFiles)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if packages < 15 {
		t.Errorf("this test found only %d packages", packages)
	}
}

// apiDoc is the documentation of one package.
type apiDoc struct {
	t      *testing.T
	files  *token.FileSet
	told   map[string]bool      // fields with a comment, as "Name type"
	untold map[string]token.Pos // fields that need one
}

func explained(t *testing.T, dir string, names []string) {
	p := &apiDoc{t: t, files: token.NewFileSet(), told: map[string]bool{}, untold: map[string]token.Pos{}}
	for _, name := range names {
		f, err := parser.ParseFile(p.files, filepath.Join(dir, name), nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		hidden := hiddenImports(f)
		for _, d := range f.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				p.function(d, hidden)
			case *ast.GenDecl:
				p.group(d, hidden)
			}
		}
	}
	for field, at := range p.untold {
		if !p.told[field] {
			p.t.Errorf("%s: the field %s has no comment, here or elsewhere in the package", p.files.Position(at), field)
		}
	}
}

// hiddenImports returns the names under which a file knows packages of this module that programs do not import.
func hiddenImports(f *ast.File) map[string]bool {
	hidden := map[string]bool{}
	for _, i := range f.Imports {
		path, _ := strconv.Unquote(i.Path.Value)
		in, ours := strings.CutPrefix(path, module+"/")
		top, _, _ := strings.Cut(in, "/")
		if ours && (top != "engine" && top != "transport" || slices.Contains(strings.Split(in, "/"), "internal")) {
			name := filepath.Base(path)
			if i.Name != nil {
				name = i.Name.Name
			}
			hidden[name] = true
		}
	}
	return hidden
}

// obvious are methods whose interface says what they do.
var obvious = []string{"Error", "String", "Unwrap", "MarshalJSON", "UnmarshalJSON", "MarshalText", "UnmarshalText"}

func (p *apiDoc) function(d *ast.FuncDecl, hidden map[string]bool) {
	if !d.Name.IsExported() || d.Recv != nil && !ast.IsExported(strings.TrimPrefix(p.text(d.Recv.List[0].Type), "*")) {
		return
	}
	p.seen(d.Type, hidden)
	if d.Doc == nil && (d.Recv == nil || !slices.Contains(obvious, d.Name.Name)) {
		p.missing(d.Name)
	}
}

func (p *apiDoc) missing(name *ast.Ident) {
	p.t.Errorf("%s: %s has no comment", p.files.Position(name.Pos()), name.Name)
}

func (p *apiDoc) group(d *ast.GenDecl, hidden map[string]bool) {
	for _, s := range d.Specs {
		switch s := s.(type) {
		case *ast.ValueSpec:
			if d.Doc == nil && s.Doc == nil && s.Comment == nil && s.Names[0].IsExported() {
				p.missing(s.Names[0])
			}
		case *ast.TypeSpec:
			if !s.Name.IsExported() {
				continue
			}
			if d.Doc == nil && s.Doc == nil && s.Comment == nil {
				p.missing(s.Name)
			}
			if s.Assign.IsValid() {
				p.seen(s.Type, hidden)
			}
			about := d.Doc.Text() + s.Doc.Text()
			switch u := s.Type.(type) {
			case *ast.StructType:
				p.fields(u.Fields, about, hidden)
			case *ast.InterfaceType:
				for _, m := range u.Methods.List {
					if len(m.Names) > 0 && m.Doc == nil && m.Comment == nil && !linkToType.MatchString(about) {
						p.missing(m.Names[0])
					}
				}
			}
		}
	}
}

var linkToType = regexp.MustCompile(`\[engine\.[A-Z]\w*\]`)

func (p *apiDoc) fields(all *ast.FieldList, about string, hidden map[string]bool) {
	for _, f := range all.List {
		about += " " + f.Doc.Text() + f.Comment.Text()
	}
	words := strings.FieldsFunc(about, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	for _, f := range all.List {
		if len(f.Names) > 0 && !f.Names[0].IsExported() {
			continue
		}
		p.seen(f.Type, hidden)
		for _, name := range f.Names {
			field := name.Name + " " + p.text(f.Type)
			if f.Doc != nil || f.Comment != nil || slices.Contains(words, name.Name) {
				p.told[field] = true
			} else if !strings.HasSuffix(name.Name, "s") && leavesQuestions(f.Type) {
				p.untold[field] = name.Pos()
			}
		}
	}
}

var numbers = regexp.MustCompile(`^(u?int|float)\d*$`)

// leavesQuestions reports whether a field's type does not say what its value means.
func leavesQuestions(of ast.Expr) bool {
	switch of := of.(type) {
	case *ast.StarExpr, *ast.FuncType, *ast.InterfaceType:
		return true
	case *ast.Ident:
		return numbers.MatchString(of.Name) || of.Name == "any"
	case *ast.SelectorExpr:
		return of.Sel.Name == "Duration"
	}
	return false
}

// seen checks that a type which users see has no hidden parts.
func (p *apiDoc) seen(of ast.Expr, hidden map[string]bool) {
	ast.Inspect(of, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok && hidden[p.text(s.X)] {
			p.t.Errorf("%s: %s is shown to programs, which cannot import its package", p.files.Position(s.Pos()), p.text(s))
		}
		return true
	})
}

func (p *apiDoc) text(n ast.Node) string {
	var b bytes.Buffer
	if err := printer.Fprint(&b, p.files, n); err != nil {
		p.t.Fatal(err)
	}
	return b.String()
}
