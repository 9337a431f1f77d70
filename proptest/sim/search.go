package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

const (
	// longRun is the number of runs from which a search fails unless it has reached all of plan.RarePaths.
	longRun = 200
	// reduceLimit bounds the runs that the reduction of one failure takes.
	reduceLimit = 100
)

func (w *world) search(ctx context.Context, jobs []job) error {
	start := time.Now()

	// With -twice, each job runs again under another pace of garbage collection, and must give the same trace.
	results := make([]plan.Result, len(jobs))
	var printing sync.Mutex
	inParallel(ctx, len(jobs), func(i int) bool {
		r := w.run(ctx, jobs[i].plan)
		if *twice && r.Failure == nil {
			if again := w.run(ctx, jobs[i].plan, "GOGC=30"); again.TraceHash != r.TraceHash {
				r.Failure = &plan.Failure{Check: "determinism", Message: fmt.Sprintf("the trace's hash was %016x, and then %016x", r.TraceHash, again.TraceHash)}
			}
		}
		printing.Lock()
		defer printing.Unlock()
		results[i] = r
		if r.Failure != nil && ctx.Err() == nil {
			fmt.Printf("FAIL %v: %s: %.150s\n", jobs[i], r.Failure.Check, strings.ReplaceAll(r.Failure.Message, "\n", " "))
		}
		return true
	})
	if ctx.Err() != nil {
		return nil
	}

	unreached := summarize(results, time.Duration(w.cpu.Load()), time.Since(start))
	failed := 0
	for i, r := range results {
		if r.Failure != nil {
			failed++
			shouldReduce := failed <= *reduce && !*trace && r.Failure.Check != "determinism"
			w.report(ctx, jobs[i], r.Failure, shouldReduce)
		}
	}
	fmt.Printf("\nsimulator: %d passed, %d failed\n", len(jobs)-failed, failed)
	if failed > 0 {
		return errors.New("some runs have failed")
	}
	if len(jobs) >= longRun && len(unreached) > 0 {
		return fmt.Errorf("no run has reached %q", unreached)
	}
	return nil
}

// isScript reports whether the job comes from a script. Any other job is named after its seed.
func (j job) isScript() bool { return j.name != fmt.Sprint(j.plan.Seed) }

func (j job) String() string {
	if j.isScript() {
		return fmt.Sprintf("%s with seed %d", j.name, j.plan.Seed)
	}
	return "seed " + j.name
}

func (j job) replay() string {
	flags := "-trace"
	if j.isScript() {
		flags += fmt.Sprint(" -seed ", j.plan.Seed)
	}
	return fmt.Sprintf("go run ./proptest/sim %s %s", flags, j.name)
}

// summarize prints the totals, and returns the rare paths that no run has reached.
func summarize(results []plan.Result, cpu, elapsed time.Duration) (unreached []string) {
	var simulated time.Duration
	total := map[string]int{}
	runs := map[string]int{}
	recovery := 0
	for _, r := range results {
		simulated += r.Simulated
		recovery = max(recovery, r.Counters[plan.Recovery])
		for name, n := range r.Counters {
			total[name] += n
			runs[name]++
		}
	}
	var reached []string
	for _, name := range plan.RarePaths() {
		if total[name] == 0 {
			unreached = append(unreached, name)
		} else {
			reached = append(reached, fmt.Sprintf("%-24s%8d in %-5d", name, total[name], runs[name]))
		}
	}
	fmt.Println("\nRare paths and faults: how often, and in how many runs")
	for row := range slices.Chunk(reached, 3) {
		fmt.Println(" ", strings.TrimSpace(strings.Join(row, "  ")))
	}
	if len(results) == 1 {
		fmt.Printf("\nThe trace's hash is %016x.", results[0].TraceHash)
		if pause, ok := total[plan.LongestPause]; ok {
			fmt.Printf(" Sales paused for at most %d ms.", pause)
		}
	}
	fmt.Printf("\n%d runs: %v simulated, %d faults, %d elections, %d calls. The slowest recovery took %d ms.\n",
		len(results), simulated.Round(time.Second), total[plan.Faults], total[plan.Elections], total[plan.Calls], recovery)
	fmt.Printf("%.1f s of CPU time in %.1f s: %.0f runs an hour.\n", cpu.Seconds(), elapsed.Seconds(), float64(len(results))/elapsed.Hours())
	return unreached
}

func indent(text string) string {
	return "    " + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n    ")
}

// report prints a failure and, if reduced is set, a script with fewer faults that fails the same check.
func (w *world) report(ctx context.Context, j job, f *plan.Failure, reduced bool) {
	fmt.Printf("\nFAIL %v: %s\n%s\n", j, f.Check, indent(f.Message))
	if len(f.History) > 0 {
		fmt.Printf("  The history before it, in seconds:\n%s\n", indent(strings.Join(f.History, "\n")))
	}
	fmt.Printf("  To replay it:\n%s\n", indent(j.replay()))
	if !reduced || len(j.plan.Faults) == 0 {
		return
	}
	p := reduceFaults(j.plan, func(p plan.Plan) bool {
		r := w.run(ctx, p)
		return ctx.Err() == nil && r.Failure != nil && r.Failure.Check == f.Check
	})
	fmt.Printf("  It still fails with %d of its %d faults:\n%s\n", len(p.Faults), len(j.plan.Faults), indent(p.String()))
	if file, err := os.CreateTemp("", "usher-*.sim"); err == nil {
		if _, err = file.WriteString(p.String()); errors.Join(err, file.Close()) == nil {
			fmt.Printf("  To replay that:\n%s\n", indent("go run ./proptest/sim -trace "+file.Name()))
		}
	}
}

// reduceFaults drops ever smaller blocks of faults while the plan still fails. Dropping a fault changes the schedule after it, so
// each smaller plan gets a second try with another seed.
func reduceFaults(p plan.Plan, fails func(plan.Plan) bool) plan.Plan {
	runs := 0
	for size := (len(p.Faults) + 1) / 2; size > 0; size /= 2 {
		for end := len(p.Faults); end > 0 && runs < reduceLimit; end -= size {
			smaller := p
			smaller.Faults = slices.Concat(p.Faults[:max(0, end-size)], p.Faults[end:])
			for range 2 {
				runs++
				if fails(smaller) {
					p = smaller
					break
				}
				smaller.Seed++
			}
		}
	}
	return p
}
