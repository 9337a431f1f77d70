package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// testSource has the top-level declarations in the test files of a package, to find the ones that a test can reach.
//
// It follows names, not types or scopes, so it may find too many, but never too few. A type brings all its methods.
type testSource struct {
	tests        []string
	declarations map[string][]declaration // by name; the key "" has those that affect every test
	startsItself bool                     // whether any of them starts the test binary again
}

type declaration struct {
	sum         string   // of its text, and the imports that it uses
	uses        []string // all its identifiers
	runsAnyTest bool     // whether it matches ownBinary
}

// ownBinary matches code that may start the test binary again, with any of its tests.
var ownBinary = regexp.MustCompile(`os\.Args\[0\]|os\.Executable\(`)

// ownTest is the function of testkit that starts the test binary again, with only the calling test.
const ownTest = "RunWithOwnMounts"

// readTestSource parses test files. packageNames has the name of each import path.
func readTestSource(files []string, packageNames map[string]string) (*testSource, error) {
	s := &testSource{declarations: map[string][]declaration{}}
	methods := map[string][]declaration{} // by the receiver's type
	ownTypes := map[string]bool{}
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		s.tests = append(s.tests, testsIn(f)...)
		imports := s.readImports(f, packageNames)
		for _, node := range f.Decls {
			code := string(text[startOf(node)-f.FileStart : node.End()-f.FileStart])
			d := declaration{uses: identifiers(node), runsAnyTest: ownBinary.MatchString(code)}
			for _, used := range d.uses {
				code += imports[used]
			}
			d.sum = hash(code)
			s.startsItself = s.startsItself || d.runsAnyTest || slices.Contains(d.uses, ownTest)
			if fn, ok := node.(*ast.FuncDecl); ok && fn.Recv != nil && len(fn.Recv.List) == 1 {
				receiver := identifiers(fn.Recv.List[0].Type)[0]
				methods[receiver] = append(methods[receiver], d)
				continue
			}
			for _, declared := range namesOf(node, ownTypes) {
				s.declarations[declared] = append(s.declarations[declared], d)
			}
		}
	}

	// A test can get a value of the product's types without naming the type.
	for _, receiver := range slices.Sorted(maps.Keys(methods)) {
		owner := ""
		if ownTypes[receiver] {
			owner = receiver
		}
		s.declarations[owner] = append(s.declarations[owner], methods[receiver]...)
	}
	return s, nil
}

// sumOf returns a checksum of the declarations that can affect a test, or "" if all can.
func (s *testSource) sumOf(test string) string {
	var sums strings.Builder
	for _, d := range s.reach(test) {
		if d.runsAnyTest {
			return ""
		}
		sums.WriteString(d.sum)
	}
	return hash(sums.String())
}

// checksLeaks reports whether TestMain looks for leaked goroutines.
func (s *testSource) checksLeaks() bool {
	return slices.ContainsFunc(s.reach("TestMain"), func(d declaration) bool { return slices.Contains(d.uses, "goleak") })
}

// reach returns the declarations that a name leads to, and the ones that affect every test.
func (s *testSource) reach(name string) (reached []declaration) {
	seen := map[string]bool{}
	var visit func(name string)
	visit = func(name string) {
		if s.declarations[name] == nil || seen[name] {
			return
		}
		seen[name] = true
		for _, d := range s.declarations[name] {
			reached = append(reached, d)
			for _, used := range d.uses {
				visit(used)
			}
		}
	}
	visit("")
	visit(name)
	return reached
}

// readImports returns the path of each import by its name in the file. An import without such a name affects every test.
func (s *testSource) readImports(f *ast.File, packageNames map[string]string) map[string]string {
	imports := map[string]string{}
	for _, spec := range f.Imports {
		path, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
		name := packageNames[path]
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if name == "" || name == "_" || name == "." {
			s.declarations[""] = append(s.declarations[""], declaration{sum: hash(path)})
		} else {
			imports[name] = "\n" + path
		}
	}
	return imports
}

// namesOf returns the names that a declaration defines, and "" if it can have an effect without being named by a test. It adds the
// types that are not aliases to ownTypes.
func namesOf(node ast.Decl, ownTypes map[string]bool) (names []string) {
	switch node := node.(type) {
	case *ast.FuncDecl:
		names = append(names, node.Name.Name)
	case *ast.GenDecl:
		for _, spec := range node.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, spec.Name.Name)
				ownTypes[spec.Name.Name] = !spec.Assign.IsValid()
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					names = append(names, name.Name)
				}
			}
		}
		if node.Tok == token.VAR && hasCall(node) {
			names = append(names, "")
		}
	}
	// A predeclared name, such as min, gets another meaning for the product's code too.
	if slices.ContainsFunc(names, func(name string) bool {
		return name == "init" || name == "TestMain" || types.Universe.Lookup(name) != nil
	}) {
		names = append(names, "")
	}
	return names
}

func hasCall(node ast.Node) bool {
	for n := range ast.Preorder(node) {
		if _, ok := n.(*ast.CallExpr); ok {
			return true
		}
	}
	return false
}

// identifiers returns the names in a node, each once, in the order of the source.
func identifiers(node ast.Node) (names []string) {
	seen := map[string]bool{"_": true}
	for n := range ast.Preorder(node) {
		if id, ok := n.(*ast.Ident); ok && !seen[id.Name] {
			seen[id.Name] = true
			names = append(names, id.Name)
		}
	}
	return names
}

// startOf returns where a declaration begins, with a comment that has a directive such as go:embed.
func startOf(node ast.Decl) token.Pos {
	var comment *ast.CommentGroup
	switch node := node.(type) {
	case *ast.FuncDecl:
		comment = node.Doc
	case *ast.GenDecl:
		comment = node.Doc
	}
	if comment != nil && slices.ContainsFunc(comment.List, func(c *ast.Comment) bool { return strings.HasPrefix(c.Text, "//go:") }) {
		return comment.Pos()
	}
	return node.Pos()
}
