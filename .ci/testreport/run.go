package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// run is the state of one run of .ci/run, which the commands of this program hand on in a file.
//
// A result is kept with a digest of its inputs, and holds while they have the same digest. A step has a result, and so has each
// unit of a divided step: a Go package (gotest.go) or a JavaScript test file (scripts.go).
type run struct {
	Tree    *tree
	Rules   rules
	Results string // the directory with the results of earlier runs of the same command
	Step    string
	Tools   string // the inputs that are not files, such as the version of Go

	work string
}

// stepInputs is the file "inputs" in the result of a step.
type stepInputs struct {
	Digest string
	Reads  []string // what its Go tests have opened
}

// beginStep prints "reusable" if the step's earlier result holds. The current directory is the root of the tree.
func beginStep(work, results, step, tools string) error {
	r, err := openRun(work)
	if errors.Is(err, fs.ErrNotExist) {
		r, err = newRun(work)
	}
	if err != nil {
		return err
	}

	// Edits since the previous step are not this step's rewrites.
	r.Step = ""
	if err := r.noteChanges(); err != nil {
		return err
	}
	r.Results = results
	r.Step = step
	r.Tools = tools

	var earlier stepInputs
	err = load(filepath.Join(results, step, "inputs"), &earlier)
	if err == nil && !r.Rules.lists("always", step) && earlier.Digest == r.stepDigest(earlier.Reads) {
		fmt.Println("reusable")
	}
	return r.save()
}

func newRun(work string) (*run, error) {
	root, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	t, err := readTree(root)
	if err != nil {
		return nil, err
	}
	declared, err := readRules(root)
	return &run{Tree: t, Rules: declared, work: work}, err
}

func openRun(work string) (*run, error) {
	r := &run{work: work}
	return r, load(filepath.Join(work, "run.json"), r)
}

func (r *run) save() error { return store(filepath.Join(r.work, "run.json"), r) }

func (r *run) endStep() error {
	if err := r.noteChanges(); err != nil {
		return err
	}
	if changed := r.Tree.find(r.Tree.hasChanged); len(changed) > 0 {
		fmt.Printf("  --resume will repeat what reads these files, which have changed during this run: %.500s\n", strings.Join(changed, " "))
	}
	text, err := os.ReadFile(r.stepFile("reads"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	reads := sortedSet(strings.FieldsFunc(string(text), func(c rune) bool { return c == '\n' }))
	return store(r.stepFile("inputs"), stepInputs{Digest: r.stepDigest(reads), Reads: reads})
}

func (r *run) stepDigest(reads []string) string {
	declared := r.Tree.find(func(name string) bool { return r.Rules.stepReads(r.Step, name) })
	return hash(r.Tools, r.Tree.digest(declared), r.Tree.digest(reads))
}

// noteChanges looks for edited and new files.
func (r *run) noteChanges() error { return errors.Join(r.Tree.noteNewFiles(), r.noteEdits(), r.save()) }

// noteEdits is the cheap half of noteChanges, which is enough for the result of a unit: that stops holding as soon as a later
// run finds the new file.
func (r *run) noteEdits() error {
	found, err := r.Tree.noteEdits(r.Rules.lists("rewrites", r.Step))
	if err != nil || !found {
		return err
	}
	return r.save()
}

// stepFile returns the path of a file in the result of the running step.
func (r *run) stepFile(name string) string { return filepath.Join(r.work, "step", name) }

// unitFile returns the path of a unit's result.
func (r *run) unitFile(unit string) string {
	return filepath.Join(r.Results, "units", r.Step, url.PathEscape(unit))
}

func (r *run) isDivided() bool { return r.Rules.lists("divided", r.Step) }

// noteTime adds a test to the candidates for the list of the slowest.
func (r *run) noteTime(test string, seconds float64) error {
	if seconds < 1 {
		return nil
	}
	return appendTo(r.stepFile("times"), fmt.Sprintf("%5.0f s  %s, in %s\n", seconds, test, r.Step))
}

func load(file string, value any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, value)
}

// store replaces the file at once, because a run can be killed, and several processes may write the file.
func store(file string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	partial := fmt.Sprint(file, ".", os.Getpid())
	if err := os.WriteFile(partial, text, 0o644); err != nil {
		return err
	}
	return os.Rename(partial, file)
}
