package main

import (
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/build"
	"go/doc"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

func listPending(args []string) error {
	flags := flag.NewFlagSet("pending", flag.ExitOnError)
	ranFile := flags.String("ran", "", `file with a line "package test" for each test that has run`)
	roundsFile := flags.String("rounds", "", "file with the minimum number of rounds of property tests")
	tags := flags.String("tags", "", "the build tags, separated by commas")
	everywhere := flags.Bool("everywhere", false, "include all modules, and files with any build tags")
	if err := flags.Parse(args); err != nil {
		return err
	}

	minimums, err := readRounds(*roundsFile)
	if err != nil {
		return err
	}
	ran, err := os.ReadFile(*ranFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	tests, err := declaredTests(".", strings.Split(*tags, ","), *everywhere)
	if err != nil {
		return err
	}
	return printPending(os.Stdout, tests, string(ran), minimums)
}

// printPending prints each test that is not a line of ran. It fails if a minimum names a test that does not exist.
func printPending(out io.Writer, tests []string, ran string, minimums []minimum) error {
	for _, m := range minimums {
		if !slices.ContainsFunc(tests, m.covers) {
			return fmt.Errorf("%s has a minimum number of rounds, but is not a test of %s", m.test, m.dir)
		}
	}
	done := strings.Split(ran, "\n")
	for _, test := range tests {
		if !slices.Contains(done, test) {
			fmt.Fprintln(out, test)
		}
	}
	return nil
}

var moduleLine = regexp.MustCompile(`(?m)^module (\S+)`)

// declaredTests returns "package test" for each test below root, sorted. It reads the source, because go test -list would link
// every test binary, and would miss a file whose build tag no step uses.
func declaredTests(root string, tags []string, everywhere bool) (tests []string, err error) {
	finder := testFinder{root: root, everywhere: everywhere, build: build.Default, importPaths: map[string]string{}}
	finder.build.BuildTags = tags
	err = filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			return finder.enterDir(name, entry.Name())
		}
		return finder.addFile(name)
	})
	slices.Sort(finder.tests)
	return finder.tests, err
}

type testFinder struct {
	root        string
	everywhere  bool
	build       build.Context
	importPaths map[string]string // by directory
	tests       []string
}

func (f *testFinder) enterDir(dir, name string) error {
	f.importPaths[dir] = path.Join(f.importPaths[filepath.Dir(dir)], name)
	goMod, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	if m := moduleLine.FindSubmatch(goMod); m != nil {
		f.importPaths[dir] = string(m[1])
	}

	if name == "testdata" || name == "node_modules" || name == ".git" {
		return fs.SkipDir
	}
	if f.everywhere || dir == f.root {
		return nil
	}
	// Like go test ./..., skip nested modules and hidden directories.
	if goMod != nil || strings.HasPrefix(name, ".") {
		return fs.SkipDir
	}
	return nil
}

func (f *testFinder) addFile(file string) error {
	if !strings.HasSuffix(file, "_test.go") {
		return nil
	}
	dir := filepath.Dir(file)
	built, err := f.build.MatchFile(dir, filepath.Base(file))
	if err != nil {
		return err
	}
	if !built && !f.everywhere {
		return nil
	}
	source, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	for _, test := range testsIn(source) {
		f.tests = append(f.tests, f.importPaths[dir]+" "+test)
	}
	return nil
}

// testName matches the names that go test accepts: Test or Fuzz, not followed by a lower-case letter.
var testName = regexp.MustCompile(`^(Test|Fuzz)($|\P{Ll})`)

func isTest(fn *ast.FuncDecl) bool {
	return fn.Recv == nil && testName.MatchString(fn.Name.Name) && fn.Name.Name != "TestMain"
}

func testsIn(f *ast.File) (names []string) {
	for _, decl := range f.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok && isTest(fn) {
			names = append(names, fn.Name.Name)
		}
	}
	for _, example := range doc.Examples(f) {
		if example.Output != "" || example.EmptyOutput {
			names = append(names, "Example"+example.Name)
		}
	}
	return names
}
