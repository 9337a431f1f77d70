package main

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/usherhq/usher/proptest/mutation"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

const mutantsFile = "testdata/mutants.diff"

// addMutants adds all mutants to the overlay, so that one build serves any pattern, and selects those that match it.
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
	if w.mutants = slices.DeleteFunc(all, func(m mutation.Mutant) bool { return !names.MatchString(m.Name) }); len(w.mutants) == 0 {
		return fmt.Errorf("no mutant's name matches %q", pattern)
	}
	return err
}

// killMutants runs the jobs with each mutant, until one fails that passes without it.
func (w *world) killMutants(ctx context.Context, jobs []job) error {
	survivors := 0
	for _, m := range w.mutants {
		failures := make([]*plan.Failure, len(jobs))
		inParallel(ctx, len(jobs), func(i int) bool {
			if f := w.run(ctx, jobs[i].plan, mutation.Switch+"="+m.Name).Failure; f != nil && w.run(ctx, jobs[i].plan).Failure == nil {
				failures[i] = f
			}
			return failures[i] == nil
		})
		if i := slices.IndexFunc(failures, func(f *plan.Failure) bool { return f != nil }); i >= 0 {
			fmt.Printf("killed in %3d runs  %-58s %v: %s\n", i+1, m.Name, jobs[i], failures[i].Check)
		} else if ctx.Err() == nil {
			survivors++
			fmt.Printf("SURVIVED %d runs  %s\n", len(jobs), m.Name)
		}
	}
	fmt.Printf("mutants: %d passed, %d failed\n", len(w.mutants)-survivors, survivors)
	if survivors > 0 {
		return fmt.Errorf("%d mutants have survived", survivors)
	}
	return nil
}
