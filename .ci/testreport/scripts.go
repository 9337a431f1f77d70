package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
)

// scriptResult is the result of a JavaScript test file. Its inputs are those of its step, without the other test files.
type scriptResult struct {
	Digest  string
	Seconds float64
	Failure string // the output; "" if it passed
}

// printStaleScripts prints the files that have no result that holds. It reports the others, and fails if one of them has failed.
func (r *run) printStaleScripts(files []string) error {
	if err := r.noteEdits(); err != nil {
		return err
	}
	common := r.scriptsDigest()
	reused := 0
	var errs []error
	for _, name := range files {
		var earlier scriptResult
		if load(r.unitFile(name), &earlier) != nil || earlier.Digest != hash(common, r.Tree.digest([]string{name})) {
			fmt.Println(name)
			continue
		}
		reused++
		errs = append(errs, r.noteTime(name, earlier.Seconds))
		if earlier.Failure != "" {
			note := name + " failed in an earlier run"
			fmt.Fprintln(os.Stderr, earlier.Failure)
			errs = append(errs, errors.New(note), appendTo(r.stepFile("notes"), note+"\n"))
		}
	}
	if reused > 0 {
		fmt.Fprintf(os.Stderr, "  %d files have the results of an earlier run\n", reused)
	}
	return errors.Join(errs...)
}

func (r *run) recordScript(name, duration string, failure io.Reader) error {
	seconds, err := strconv.ParseFloat(duration, 64)
	if err != nil {
		return err
	}
	output, err := io.ReadAll(failure)
	if err != nil {
		return err
	}
	if err := errors.Join(r.noteTime(name, seconds), r.noteEdits()); err != nil || !r.isDivided() {
		return err
	}
	digest := hash(r.scriptsDigest(), r.Tree.digest([]string{name}))
	return store(r.unitFile(name), scriptResult{Digest: digest, Seconds: seconds, Failure: string(output)})
}

func (r *run) scriptsDigest() string {
	common := r.Tree.find(func(name string) bool { return !r.Rules.has("set tests", name) && r.Rules.stepReads(r.Step, name) })
	return hash(r.Tools, r.Tree.digest(common))
}
