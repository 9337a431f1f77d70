// Sim runs whole clusters in a deterministic simulator: real engines, clients and faults, on virtual time, replayed from a seed.
//
//	go run ./proptest/sim 17                 one seed
//	go run ./proptest/sim 1-500              a range of seeds
//	go run ./proptest/sim outage.sim         a script
//
// It builds the program internal/world with an overlay of Go's runtime, and starts that once for each run. It needs Linux.
// docs/internals/simulator.md explains the simulator.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

var (
	trace    = flag.Bool("trace", false, "print all calls, faults and log lines to standard error; after a failure, also the goroutines' stacks")
	show     = flag.Bool("plan", false, "print each seed's plan as a script, and run nothing")
	twice    = flag.Bool("twice", false, "run everything a second time with another GOGC, and compare the hashes of the traces")
	seed     = flag.Uint64("seed", 0, "run each script with this seed, in place of its own")
	variants = flag.Int("variants", 1, "run each script with so many consecutive seeds")
	reduce   = flag.Int("reduce", 1, "reduce the faults of so many failures")
	mutants  = flag.String("mutants", "", "check that each mutant whose name matches this regular expression fails one of the runs")
)

// job is one run of the simulator. Its plan holds the cluster's settings, the workloads and the faults.
type job struct {
	name  string // the seed or the file name that the plan comes from
	plan  plan.Plan
	kills []string // the mutants (deliberate bugs) that this script must detect
}

func main() {
	flag.Usage = func() {
		fmt.Fprintln(flag.CommandLine.Output(), "usage: go run ./proptest/sim [flags] SEED | FIRST-LAST | SCRIPT ...")
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() == 0 {
		flag.Usage()
		os.Exit(2)
	}
	if err := simulate(flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "sim:", err)
		os.Exit(1)
	}
}

// simulate builds the simulation's binary, and runs the jobs that the arguments name.
func simulate(args []string) error {
	var jobs []job
	for _, arg := range args {
		more, err := parseArgument(arg)
		if err != nil {
			return err
		}
		jobs = append(jobs, more...)
	}
	if *show {
		for _, j := range jobs {
			fmt.Println(j.plan)
		}
		return nil
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	w, err := buildWorld(ctx, *mutants)
	if err != nil {
		return err
	}
	defer w.remove()
	if *mutants != "" {
		return errors.Join(w.killMutants(ctx, jobs), ctx.Err())
	}
	return errors.Join(w.search(ctx, jobs), ctx.Err())
}

// maxSeeds limits a range of seeds. That many runs take weeks of CPU time.
const maxSeeds = 1_000_000

// parseArgument returns the jobs of a seed, a range of seeds, a script, or a directory of scripts.
func parseArgument(arg string) (jobs []job, err error) {
	from, to, isRange := strings.Cut(arg, "-")
	if !isRange {
		to = from
	}
	first, errFirst := strconv.ParseUint(from, 10, 63)
	last, errLast := strconv.ParseUint(to, 10, 63)
	if errFirst != nil || errLast != nil {
		return readScripts(arg)
	}
	if last < first || last-first >= maxSeeds {
		return nil, fmt.Errorf("%s: a range has 1 to %d seeds", arg, maxSeeds)
	}
	for n := first; n <= last; n++ {
		jobs = append(jobs, job{name: fmt.Sprint(n), plan: plan.Draw(n)})
	}
	return jobs, nil
}

// readScripts returns the jobs of a script, or of all scripts in a directory. Each script gets one job for each of its variants,
// with consecutive seeds.
func readScripts(path string) (jobs []job, err error) {
	files, _ := filepath.Glob(filepath.Join(path, "*.sim")) // if it is no valid pattern, it is read as a file
	if len(files) == 0 {
		files = []string{path}
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		p, err := plan.Parse(string(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		p.Seed = cmp.Or(*seed, p.Seed)
		for range *variants {
			jobs = append(jobs, job{name: file, plan: p, kills: killedBy(string(text))})
			p.Seed++
		}
	}
	return jobs, nil
}
