// Command mutants checks that the model tests kill their mutants. A mutant is a deliberate bug, and a test kills it by failing.
// Run the command in the root of the repository:
//
//	go run ./proptest/mutants [-changed] [PATTERN]
//
// PATTERN is a regular expression that selects mutants by "suite/name". With -changed, only the mutants of functions that have
// changed since the latest release run, which may be none.
//
// The product is compiled once, with the mutants of all suites switched at run time. Only a mutant that changes a constant needs a
// build of its own.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"regexp"
	"runtime"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/proptest/internal/mutation"
)

var onlyChanged = flag.Bool("changed", false, "run only the mutants of functions that have changed since the latest release")

func main() {
	log.SetFlags(0)
	flag.Parse()
	pattern, err := regexp.Compile(flag.Arg(0))
	if err == nil {
		err = sweep(pattern)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func sweep(pattern *regexp.Regexp) error {
	module, err := mutation.Open(".")
	if err != nil {
		return err
	}
	all, err := readMutants()
	if err != nil {
		return err
	}

	selected := slices.DeleteFunc(slices.Clone(all), func(m mutation.Mutant) bool { return !pattern.MatchString(m.Name) })
	if len(selected) == 0 {
		return fmt.Errorf("no mutant's name matches %q", pattern)
	}
	if *onlyChanged {
		selected, err = module.ChangedSinceRelease(selected)
		if err != nil {
			return err
		}
	}
	fmt.Printf("running %d of %d mutants\n", len(selected), len(all))

	// All mutants are built in, so that another selection can reuse Go's cached build.
	sources, err := mutate(module, all)
	if err != nil {
		return err
	}
	return killAll(sources, selected)
}

// readMutants returns the mutants of all suites, each named "suite/name".
func readMutants() (all []mutation.Mutant, err error) {
	for _, s := range suites {
		mutants, err := mutation.Read(s.mutantsFile())
		if err != nil {
			return nil, err
		}
		for _, m := range mutants {
			m.Name = s.name + "/" + m.Name
			all = append(all, m)
		}
	}
	return all, nil
}

// killAll runs one suite on each CPU at a time, and fails unless each mutant is killed.
func killAll(sources sources, mutants []mutation.Mutant) error {
	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	var killed atomic.Int64
	var running errgroup.Group
	running.SetLimit(runtime.GOMAXPROCS(0))
	for _, s := range suites {
		running.Go(func() error {
			n, err := s.killOwn(sources, dir, mutants)
			killed.Add(int64(n))
			return err
		})
	}
	err = running.Wait()

	notKilled := len(mutants) - int(killed.Load())
	fmt.Printf("mutants: %d killed, %d not killed\n", killed.Load(), notKilled)
	if notKilled > 0 {
		return errors.Join(errors.New("all mutants must be killed"), err)
	}
	return err
}
