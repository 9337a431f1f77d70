// Testreport shortens the output of `go test -json` to one line for each package, and the output of failed tests. It fails if a
// test failed or was skipped, or if a package with test files ran no test, because a suite that runs nothing must not pass.
//
// With -pending it reads no input, and prints the tests in the source that have not run yet.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
)

var (
	ranFile    = flag.String("ran", "", `file with a line "package test" for each test that has run; new ones are appended`)
	roundsFile = flag.String("rounds", "", "file with the minimum number of rounds of property tests")
	notesFile  = flag.String("notes", "", "file to which a summary of each failure is appended")
	pending    = flag.Bool("pending", false, "print the tests of the current module that are not in the file -ran")
	tags       = flag.String("tags", "", "with -pending: the build tags, separated by commas")
	everywhere = flag.Bool("everywhere", false, "with -pending: include all modules, and files with any build tags")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "  testreport:", err)
		os.Exit(1)
	}
}

func run() error {
	minimums, err := readRounds(*roundsFile)
	if err != nil {
		return err
	}

	if *pending {
		ran, err := os.ReadFile(*ranFile)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		tests, err := declaredTests(".", strings.Split(*tags, ","), *everywhere)
		if err != nil {
			return err
		}
		return printPending(os.Stdout, tests, string(ran), minimums)
	}

	// Record the tests that ran and the notes even if the run failed.
	r := newReport(os.Stdout, minimums)
	err = r.read(os.Stdin)
	return errors.Join(err, appendTo(*ranFile, r.ran.String()), appendTo(*notesFile, r.notes.String()))
}

func appendTo(file, text string) error {
	if file == "" {
		return nil
	}
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}
