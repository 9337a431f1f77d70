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

const mutantsFile = "testdata/mutants.diff"

// killMutants checks that the simulator detects every mutant. A script names the mutants that it must kill in "# Kills:" comments.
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

// trialsOf groups jobs into trials, in each of which at least one job must kill the mutant. Each script that names the mutant is
// a trial. If none does, all seeds together are the only trial.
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

// addMutants compiles in all mutants, each behind a switch, and selects those that match the pattern and the flag -changed.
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
	mutated, err := module.ApplySwitched(all...)
	if err != nil {
		return err
	}
	maps.Copy(files, mutated)

	w.mutants = slices.DeleteFunc(slices.Clone(all), func(m mutation.Mutant) bool { return !names.MatchString(m.Name) })
	if len(w.mutants) == 0 {
		return fmt.Errorf("no mutant's name matches %q", pattern)
	}
	if *onlyChanged {
		w.mutants, err = module.ChangedSinceRelease(w.mutants)
		if err != nil {
			return err
		}
	}
	fmt.Printf("running %d of %d mutants\n", len(w.mutants), len(all))
	if len(w.mutants) == 0 {
		return errNoChangedMutant
	}
	return nil
}

// errNoChangedMutant saves the build. It is no failure.
var errNoChangedMutant = errors.New("no function with a mutant has changed")

func killedBy(script string) (names []string) {
	for line := range strings.Lines(script) {
		if name, ok := strings.CutPrefix(line, "# Kills:"); ok {
			names = append(names, strings.TrimSpace(name))
		}
	}
	return names
}

// firstKill returns the first job that fails a check with the mutant and passes without it, or a nil failure. A crash or a
// timeout is no kill.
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
		return false
	})
	for i, f := range failures {
		if f != nil {
			return i, f
		}
	}
	return 0, nil
}
