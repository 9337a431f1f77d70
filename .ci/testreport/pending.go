package main

import (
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

// This file finds the tests that no step of CI has run. It compares the tests that the source declares with the list of tests that have
// run. Both name a test as "package test".

// printPending prints each test that is not a line of ran. minimums are the entries of .ci/rounds, each of which demands a number
// of random rounds from one property test. It returns an error if such an entry names a test that does not exist.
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

// declaredTests returns "package test" for each test below root, sorted. It covers the module at root and the files that are built
// with tags or, if everywhere is set, all modules and all files.
//
// It reads the source, because go test -list would link every test binary, and would miss a file whose build tag no step uses.
func declaredTests(root string, tags []string, everywhere bool) (tests []string, err error) {
	source := build.Default
	source.BuildTags = tags
	importPaths := map[string]string{} // by directory
	err = filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		dir := filepath.Dir(file)
		name := entry.Name()

		// Work out each directory's import path, and skip the directories that the go command would not test.
		if entry.IsDir() {
			importPaths[file] = path.Join(importPaths[dir], name)
			goMod, _ := os.ReadFile(filepath.Join(file, "go.mod")) // most directories have none
			if m := moduleLine.FindSubmatch(goMod); m != nil {
				importPaths[file] = string(m[1])
			}
			outsideModule := file != root && (goMod != nil || name[0] == '.')
			if name == "testdata" || name == "node_modules" || name == ".git" || outsideModule && !everywhere {
				return fs.SkipDir
			}
			return nil
		}

		// Collect the tests of each test file that the build tags select.
		if !strings.HasSuffix(name, "_test.go") {
			return nil
		}
		if built, err := source.MatchFile(dir, name); err != nil || !built && !everywhere {
			return err
		}
		names, err := testsOf(file)
		for _, test := range names {
			tests = append(tests, importPaths[dir]+" "+test)
		}
		return err
	})
	slices.Sort(tests)
	return tests, err
}

// testName matches the names that go test accepts: Test or Fuzz, not followed by a lower-case letter.
var testName = regexp.MustCompile(`^(Test|Fuzz)($|\P{Ll})`)

// testsOf returns the functions of a file that go test runs: tests, fuzz targets, and examples with an output.
func testsOf(file string) (names []string, err error) {
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	for _, decl := range f.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok && fn.Recv == nil && testName.MatchString(fn.Name.Name) && fn.Name.Name != "TestMain" {
			names = append(names, fn.Name.Name)
		}
	}
	for _, example := range doc.Examples(f) {
		if example.Output != "" || example.EmptyOutput {
			names = append(names, "Example"+example.Name)
		}
	}
	return names, nil
}
