package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/proptest/internal/mutation"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// This file tests the simulator itself. A mutant is a deliberate bug in Usher, and a run "kills" it by failing a check. A job is one run:
// a seed, or a script with a seed. A script names the mutants that it must kill in comments that begin with "# Kills:".

const mutantsFile = "testdata/mutants.diff"

// killMutants checks that the simulator detects every mutant. If a script names a mutant, at least one run of that script must fail with
// the mutant turned on. If no script names it, the run of at least one seed must fail.
func (w *world) killMutants(ctx context.Context, jobs []job) error {
	killed := 0
	survived := 0
	for _, m := range w.mutants {
		trials := trialsOf(m, jobs)
		for _, name := range slices.Sorted(maps.Keys(trials)) {
			if i, f := w.firstKill(ctx, m, trials[name]); f != nil {
				killed++
				fmt.Printf("killed in run %3d  %-62s %s, %v\n", i+1, m.Name, f.Check, trials[name][i])
			} else if ctx.Err() == nil {
				survived++
				fmt.Printf("SURVIVED %3d runs  %-62s %s\n", len(trials[name]), m.Name, name)
			}
		}
	}
	fmt.Printf("mutants: %d passed, %d failed\n", killed, survived)
	if survived > 0 {
		return errors.New("some mutants have survived")
	}
	return nil
}

// trialsOf groups the jobs that must kill a mutant into trials, by name. In each trial, at least one job must kill it. Each script that
// names the mutant is a trial. If no script does, all seeds together are the only trial.
func trialsOf(m mutation.Mutant, jobs []job) map[string][]job {
	trials := map[string][]job{}
	for _, j := range jobs {
		if slices.Contains(j.kills, m.Name) {
			trials[j.name] = append(trials[j.name], j)
		}
	}
	if len(trials) == 0 {
		trials["the seeds"] = slices.DeleteFunc(slices.Clone(jobs), job.isScript)
	}
	return trials
}

// addMutants compiles all mutants into the build, each behind a switch, and selects those that match the pattern.
func (w *world) addMutants(root, pattern string, files map[string][]byte) error {
	names, err := regexp.Compile(pattern)
	if err != nil {
		return err
	}
	all, err := mutation.Read(filepath.Join(root, "proptest/sim", mutantsFile))
	if err != nil {
		return err
	}
	module, err := mutation.Open(root)
	if err != nil {
		return err
	}
	changed, err := module.ApplySwitched(all...)
	maps.Copy(files, changed)
	w.mutants = slices.DeleteFunc(all, func(m mutation.Mutant) bool { return !names.MatchString(m.Name) })
	if len(w.mutants) == 0 {
		return fmt.Errorf("no mutant's name matches %q", pattern)
	}
	return err
}

// killedBy returns the mutants that a script names.
func killedBy(script string) (names []string) {
	for line := range strings.Lines(script) {
		if name, ok := strings.CutPrefix(line, "# Kills:"); ok {
			names = append(names, strings.TrimSpace(name))
		}
	}
	return names
}

// firstKill returns the index and the failure of the first job that fails a check with the mutant, and passes without it. The
// failure is nil if there is no such job. A crash or a timeout does not count as a kill.
func (w *world) firstKill(ctx context.Context, m mutation.Mutant, jobs []job) (int, *plan.Failure) {
	failures := make([]*plan.Failure, len(jobs))
	inParallel(ctx, len(jobs), func(i int) bool {
		f := w.run(ctx, jobs[i].plan, mutation.Switch+"="+m.Name).Failure
		if f == nil || f.Check == crash {
			return true
		}
		if withoutMutant := w.run(ctx, jobs[i].plan); withoutMutant.Failure != nil {
			return true
		}
		failures[i] = f
		return false // one kill is enough, so start no more jobs
	})
	for i, f := range failures {
		if f != nil {
			return i, f
		}
	}
	return 0, nil
}
