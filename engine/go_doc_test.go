package engine

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/internal/core/settings"
)

// go doc prints no fields for an alias. So an alias must name a package that applications can read, and that of a struct must link to it.
func TestGoDocLeadsToAllFields(t *testing.T) {
	pkg := readDoc(t, ".")
	aliases := 0
	for _, typ := range pkg.Types {
		spec := typ.Decl.Specs[0].(*ast.TypeSpec)
		target, foreign := spec.Type.(*ast.SelectorExpr)
		if !foreign || !spec.Assign.IsValid() {
			continue
		}
		aliases++
		home := target.X.(*ast.Ident).Name
		link := "[" + home + "." + target.Sel.Name + "]"
		switch declared := publicType(t, pkg, home, target.Sel.Name).(type) {
		case nil:
			t.Errorf("%s is %s, which no public package of the engine declares", typ.Name, link)
		case *ast.SelectorExpr:
			t.Errorf("%s is %s, which only leads on to %s", typ.Name, link, declared.Sel)
		case *ast.StructType, *ast.InterfaceType:
			if !strings.Contains(typ.Doc, link) {
				t.Errorf("declare %s in package engine, or link to %s in its comment", typ.Name, link)
			}
		}
		if typ.Name == "EventSpec" || typ.Name == "Clock" || strings.HasSuffix(typ.Name, "Request") {
			t.Errorf("%s must be declared in package engine", typ.Name)
		}
	}
	if aliases == 0 {
		t.Error("this test found no alias, so it checked nothing")
	}
}

// publicType returns the definition of a type in a public package directly below package engine, or nil.
func publicType(t *testing.T, engine *doc.Package, home, name string) ast.Expr {
	for _, imported := range engine.Imports {
		if imported != path.Join(engine.ImportPath, home) {
			continue
		}
		for _, typ := range readDoc(t, home).Types {
			if typ.Name == name {
				return typ.Decl.Specs[0].(*ast.TypeSpec).Type
			}
		}
	}
	return nil
}

// readDoc returns what go doc knows of the package in dir.
func readDoc(t *testing.T, dir string) *doc.Package {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	set := token.NewFileSet()
	var files []*ast.File
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(set, name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	pkg, err := doc.NewFromFiles(set, files, path.Join("github.com/usherhq/usher/engine", dir))
	if err != nil {
		t.Fatal(err)
	}
	return pkg
}

// A conversion ignores tags, so the compiler does not check them.
func TestEventSpecHasTheStoredJSON(t *testing.T) {
	public := reflect.TypeFor[EventSpec]()
	stored := reflect.TypeFor[settings.Spec]()
	for i := range public.NumField() {
		if got, want := public.Field(i), stored.Field(i); got.Tag != want.Tag {
			t.Errorf("EventSpec.%s has the tag %s, but is stored with %s", got.Name, got.Tag, want.Tag)
		}
	}
}
