// Sim runs whole clusters in a deterministic simulator: real engines, clients, a payment provider, a gateway and faults, on virtual
// time. A seed decides the configuration, the faults and the order of goroutines, so a failure replays exactly. It needs Linux.
//
//	go run ./proptest/sim 1-500                            # a range of seeds
//	go run ./proptest/sim -trace 17                        # one seed, with every call
//	go run ./proptest/sim proptest/sim/testdata/scripts    # the regressions
//
// Usher's code runs unchanged, in internal/world. An overlay of Go's standard library gives the runtime one seeded run queue, and
// sends connections and file writes to a simulated kernel. The first run compiles that library, which takes a few minutes.
//
// # What it checks
//
// A seed draws 3 to 5 nodes, half of the kinds of faults, and some of the features in [plan.Plan]. Clients retry with the same
// idempotency key until they have a final response. At most one node at a time has corrupt or lost data, since Raft promises nothing
// beyond a minority. Each feature has checks in its file of internal/world. The main ones are:
//
//   - Each seat's history is linearizable, and no rejection or linearizable read is stale.
//   - Every node ends with exactly the acknowledged writes, and replicas have equal digests.
//   - The provider has kept exactly the price of the booked tickets, and no view shows a part of a booking.
//   - An imported order is whole or absent, whether or not its call is retried.
//   - A single node starts after a torn write, and refuses to start if its last append is corrupt.
//   - Every moment of the backup outside its reported gaps restores to a consistent cut.
//   - Every node sells again 15 s after the last fault, or 25 s with erasures.
//   - No node stops without a reason, no call hangs, and no client gets an unexpected error.
//
// A search of 200 runs or more also fails if it never reaches one of [plan.RarePaths].
//
// # When a run fails
//
// The report has the command that replays the run, and a script with fewer faults that still fails. A seed replays only with the
// same commit and Go release, so keep a bug as a script in testdata/scripts. [plan.Parse] has the syntax. A line "# Kills: NAME" names
// a mutant in testdata/mutants.diff that brings the bug back. With -mutants, the script must fail with that mutant in one of its
// -variants.
//
// # What it cannot see
//
//   - Data races and overload. One goroutine runs at a time, and computation takes no virtual time.
//   - cmd/usher, signals, raw sockets, peer TLS, Stripe and browsers. Most clients call the engine, and so bypass the routes' permissions.
//   - Upgrades, backup files, and days that pass while a cluster runs.
//   - Real kernels and disks. TCP has no backoff here, a sector is written whole or not at all, and a disk never lies about an fsync.
//   - Some features: reissues, disputes, counter sales, exports, changes of holds, prices and charts, exchanges of package
//     tickets, the vouchers and fees of spans, staff and sessions, venue webhooks, the automatic pace, bookings under a guarantee,
//     and isolated copies.
//
// The models, the engine's tests and proptest/cluster cover most of these.
//
// # When a new Go release breaks it
//
// Only the simulator uses the overlay. Until it is fixed, run it with an older Go in a directory of its own. A toolchain that
// GOTOOLCHAIN has downloaded does not work, because Go overlays no file in its module cache.
//
//   - If a patch does not apply, or the runtime does not compile, find where the function's work has moved. The comments in overlay.go
//     say what each patch must achieve.
//   - A "crash" after three minutes means that virtual time has stopped, or that a goroutine spins.
//   - A failure of "determinism" means that something depends on addresses, the collector or real time, such as a select with two timers
//     that expire together. Run the seed with -trace -twice, and find the first line that differs.
//
// Afterwards, "-twice 1-50" and ".ci/run sim_seeds sim_mutants" must pass.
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

	onlyChanged = flag.Bool("changed", false, "with -mutants: only the mutants of functions that have changed since the latest release")
)

type job struct {
	name  string // the seed or the file name
	plan  plan.Plan
	kills []string // the mutants that this script must detect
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
	if errors.Is(err, errNoChangedMutant) {
		return nil
	}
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

// parseArgument accepts a seed, a range of seeds, a script, or a directory of scripts.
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

func readScripts(path string) (jobs []job, err error) {
	files, _ := filepath.Glob(filepath.Join(path, "*.sim")) // an invalid pattern is read as a file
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
