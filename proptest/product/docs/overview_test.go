//go:build slow

package docs

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

var linkToEngineMethod = regexp.MustCompile(`\[Engine\.(\w+)\]`)

// TestEngineOverviewNamesEveryMethod checks that the package comment of engine links to every exported method of Engine, and to
// no method that is gone. The alphabetical index is too long to find a method in, so readers depend on the overview's topics.
func TestEngineOverviewNamesEveryMethod(t *testing.T) {
	engine := engineDoc(t)
	var linked, methods []string
	for _, link := range linkToEngineMethod.FindAllStringSubmatch(engine.Doc, -1) {
		linked = append(linked, link[1])
	}
	for _, typ := range engine.Types {
		if typ.Name == "Engine" {
			for _, method := range typ.Methods {
				methods = append(methods, method.Name)
			}
		}
	}
	if len(methods) == 0 {
		t.Fatal("this test found no method of Engine")
	}

	for _, name := range methods {
		if !slices.Contains(linked, name) {
			t.Errorf("engine/engine.go: add [Engine.%s] to a topic of the overview", name)
		}
	}
	for _, name := range linked {
		if !slices.Contains(methods, name) {
			t.Errorf("engine/engine.go: the overview links to [Engine.%s], which does not exist", name)
		}
	}
}

var firstLink = regexp.MustCompile(`(?ms)^# (.*?)$.*?\[([\w.]+)\]`)

// TestEngineOverviewHasExamples checks that each section of engine's package comment begins with a call whose example go test runs.
func TestEngineOverviewHasExamples(t *testing.T) {
	engine := engineDoc(t)
	examples := map[string][]*doc.Example{}
	for _, f := range engine.Funcs {
		examples[f.Name] = f.Examples
	}
	for _, typ := range engine.Types {
		for _, method := range typ.Methods {
			examples[typ.Name+"."+method.Name] = method.Examples
		}
	}
	sections := firstLink.FindAllStringSubmatch(engine.Doc, -1)
	if len(sections) < 10 {
		t.Fatalf("this test found only %d sections", len(sections))
	}
	for _, section := range sections {
		title, call := section[1], section[2]
		if !slices.ContainsFunc(examples[call], func(e *doc.Example) bool { return e.Output != "" }) {
			t.Errorf("the section %q begins with %s, which has no example with an output", title, call)
		}
	}
}

// engineDoc returns the documentation of package engine, with its examples.
func engineDoc(t *testing.T) *doc.Package {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(repository, "engine", "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	positions := token.NewFileSet()
	var files []*ast.File
	for _, path := range paths {
		file, err := parser.ParseFile(positions, path, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	engine, err := doc.NewFromFiles(positions, files, module+"/engine")
	if err != nil {
		t.Fatal(err)
	}
	return engine
}
