// Command mutants checks that the model tests kill their mutants. A mutant is a deliberate bug, and a test kills it by failing.
// Run the command in the root of the repository:
//
//	go run ./proptest/mutants [PATTERN]
//
// PATTERN is a regular expression that selects mutants by "suite/name". Each suite is built once, with all its mutants switched at
// run time. Only a mutant that changes a constant needs a build of its own.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"regexp"
	"slices"

	"github.com/usherhq/usher/proptest/internal/mutation"
)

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
	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	killed := 0
	failed := 0
	for _, s := range suites {
		all, err := mutation.Read(s.mutantsFile())
		if err != nil {
			return err
		}
		selected := slices.DeleteFunc(slices.Clone(all), func(m mutation.Mutant) bool { return !pattern.MatchString(s.name + "/" + m.Name) })
		if len(selected) == 0 {
			continue
		}
		r, err := newRunner(s, dir, all) // build in all mutants, so that another pattern can reuse Go's cached build
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		for _, m := range selected {
			if how, err := r.kill(m); err != nil {
				failed++
				fmt.Printf("FAILED %s/%s: %v\n", s.name, m.Name, err)
			} else {
				killed++
				fmt.Printf("killed %s/%s: %.140s\n", s.name, m.Name, how)
			}
		}
	}
	fmt.Printf("mutants: %d killed, %d not killed\n", killed, failed)
	if failed > 0 || killed == 0 {
		return errors.New("at least one mutant must be selected, and all must be killed")
	}
	return nil
}
