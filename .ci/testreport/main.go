// Testreport is the part of .ci/run that knows tests and their inputs. It runs go test and shortens its output, and it decides
// which results of an earlier run still hold. .ci/inputs explains the rules; start reading at run.go.
//
//	testreport pending [FLAG…]                 prints the tests in the source that have not run yet
//	testreport subjects                        reads a release as tar, and prints the checksums that touched needs
//	testreport touched                         prints the steps whose subjects have changed since the release
//
// The other commands belong to a run of .ci/run, whose temporary directory is WORK:
//
//	testreport begin WORK RESULTS STEP TOOLS   starts a step, and prints "reusable" if its earlier result holds
//	testreport end WORK                        adds the step's inputs to its result
//	testreport test WORK RAN ROUNDS ARG…       runs go test with the arguments, without the tests whose results hold
//	testreport stale WORK FILE…                prints the JavaScript test files that have to run, and reports the others
//	testreport record WORK FILE SECONDS        keeps the result of such a file; the input is its output if it failed
//	testreport exec DIR PROGRAM ARG…           starts a test binary for go test
package main

import (
	"errors"
	"fmt"
	"os"
	"runtime/debug"
)

func main() {
	debug.SetGCPercent(400) // a command allocates much, and ends soon
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: see go doc ./.ci/testreport")
		os.Exit(2)
	}
	if err := dispatch(os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, "  testreport:", err)
		os.Exit(1)
	}
}

func dispatch(command string, args []string) error {
	switch {
	case command == "pending":
		return listPending(args)
	case command == "subjects":
		return writeSubjects(os.Stdout, ".", os.Stdin)
	case command == "touched":
		return printTouched(os.Stdout, os.Stderr, ".")
	case command == "exec" && len(args) >= 2:
		return execTest(args[0], args[1:])
	case command == "begin" && len(args) == 4:
		return beginStep(args[0], args[1], args[2], args[3])
	case len(args) == 0:
		return fmt.Errorf("%s: unknown command, or too few arguments", command)
	}

	r, err := openRun(args[0])
	if err != nil {
		return err
	}
	args = args[1:]
	switch {
	case command == "end":
		return r.endStep()
	case command == "test" && len(args) >= 2:
		return r.goTest(args[0], args[1], args[2:])
	case command == "stale":
		return r.printStaleScripts(args)
	case command == "record" && len(args) == 2:
		return r.recordScript(args[0], args[1], os.Stdin)
	}
	return fmt.Errorf("%s: unknown command, or wrong arguments", command)
}

func appendTo(file, text string) error {
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}
