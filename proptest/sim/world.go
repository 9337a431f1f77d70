package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/usherhq/usher/proptest/internal/mutation"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// runLimit ends a run in which a goroutine spins, or virtual time has stopped. A run takes a few seconds.
const runLimit = 3 * time.Minute

// crash is the Failure.Check of a run that has ended without a result.
const crash = "crash"

// world is the binary of internal/world, built with the patched runtime. It runs one simulation.
type world struct {
	binary  string
	mutants []mutation.Mutant // built in, and off unless the environment names one
	cpu     atomic.Int64      // of all runs so far, in nanoseconds
}

// buildWorld includes no mutants if the pattern is empty.
func buildWorld(ctx context.Context, mutantPattern string) (_ *world, err error) {
	if runtime.GOOS != "linux" {
		return nil, errors.New("the simulator needs Linux")
	}

	out, err := exec.CommandContext(ctx, "go", "env", "GOROOT", "GOMOD").Output()
	paths := strings.Split(string(out), "\n")
	if err != nil || len(paths) < 2 || filepath.Base(paths[1]) != "go.mod" {
		return nil, errors.Join(errors.New("run it with go run, in a checkout of Usher"), err)
	}
	root := filepath.Dir(paths[1])
	files, err := overlay(filepath.Join(paths[0], "src"), filepath.Join(root, "proptest/sim"))
	if err != nil {
		return nil, err
	}
	w := new(world)
	if mutantPattern != "" {
		if err := w.addMutants(root, mutantPattern, files); err != nil {
			return nil, err
		}
	}

	dir, err := os.MkdirTemp("", "usher-sim-")
	if err != nil {
		return nil, err
	}
	os.Setenv("CGO_ENABLED", "0") // the resolver and the threads of C are outside the simulation
	w.binary = filepath.Join(dir, "world")
	if err := mutation.BuildWith(root, files, w.binary, "./proptest/sim/internal/world", "build", "-trimpath", "-buildvcs=false"); err != nil {
		w.remove()
		return nil, err
	}
	return w, nil
}

func (w *world) remove() { _ = os.RemoveAll(filepath.Dir(w.binary)) }

// run runs a plan in a process of its own. env is added to an environment that is the same on all machines.
func (w *world) run(ctx context.Context, p plan.Plan, env ...string) (r plan.Result) {
	dir, err := os.MkdirTemp("/dev/shm", "usher-sim-") // in memory, which is much faster
	if err != nil {
		return plan.Result{Failure: &plan.Failure{Check: crash, Message: err.Error()}}
	}
	defer os.RemoveAll(dir)
	// Restores write temporary files, and the simulated disk lists their directory, which must therefore show no files of other
	// programs.
	if err := os.Mkdir(filepath.Join(dir, "tmp"), 0o700); err != nil {
		return plan.Result{Failure: &plan.Failure{Check: crash, Message: err.Error()}}
	}

	// At the time limit, SIGQUIT makes the binary print its goroutines' stacks.
	ctx, cancel := context.WithTimeout(ctx, runLimit)
	defer cancel()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, w.binary, fmt.Sprint("-trace=", *trace))
	cmd.Dir = dir
	cmd.Env = append([]string{"GOMAXPROCS=1", "TZ=UTC", "GOGC=400", "TMPDIR=tmp"}, env...)
	cmd.Stdin = strings.NewReader(p.String())
	cmd.Stderr = &stderr
	if *trace {
		cmd.Stderr = os.Stderr
	}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) }
	cmd.WaitDelay = 10 * time.Second
	out, err := cmd.Output()
	if s := cmd.ProcessState; s != nil {
		w.cpu.Add(int64(s.UserTime() + s.SystemTime()))
	}
	if err == nil {
		err = json.Unmarshal(out, &r)
	}
	if err != nil {
		r.Failure = &plan.Failure{Check: crash, Message: fmt.Sprintf("%v\n%.3000s", errors.Join(ctx.Err(), err), withoutIdleGoroutines(stderr.String()))}
	}
	return r
}

// withoutIdleGoroutines leaves out the stacks that cannot explain a crash, or why virtual time has stopped.
func withoutIdleGoroutines(output string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(output, "\n\n"), func(stack string) bool {
		head, _, _ := strings.Cut(stack, "\n")
		isSimulated := strings.Contains(head, "synctest bubble")
		letsTimePass := strings.Contains(head, "(durable)") // the runtime's mark of a goroutine that is blocked within the simulation
		isIdle := !isSimulated || letsTimePass
		return strings.HasPrefix(head, "goroutine ") && isIdle
	}), "\n\n")
}

// inParallel calls f for 0 to n-1 in rising order, on all cores, until a call returns false or ctx ends.
func inParallel(ctx context.Context, n int, f func(i int) (more bool)) {
	workers := runtime.GOMAXPROCS(0)
	if *trace {
		workers = 1
	}
	var next atomic.Int64
	takeIndex := func() int { return int(next.Add(1)) - 1 }
	var wg sync.WaitGroup
	for range workers {
		wg.Go(func() {
			for i := takeIndex(); i < n && ctx.Err() == nil; i = takeIndex() {
				if !f(i) {
					next.Store(int64(n))
				}
			}
		})
	}
	wg.Wait()
}
