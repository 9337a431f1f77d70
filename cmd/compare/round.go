//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/compare/internal/load"
	"github.com/usherhq/usher/cmd/compare/internal/report"
	"github.com/usherhq/usher/cmd/internal/process"
)

// timedLoad is a load, which is one measurement of one system, together with how long it runs.
type timedLoad struct {
	*load.Load
	time time.Duration
}

// maxTime limits one measurement. It is enough for the largest load, 48 million attempts at leases, on a slow machine.
const maxTime = 15 * time.Minute

// runner measures all loads, round by round.
type runner struct {
	lab      *process.Lab // starts the servers, in a temporary directory
	loads    []timedLoad
	progress io.Writer
	profiles string  // the directory for CPU profiles, or ""
	failed   []error // an error for each load that has failed
}

// round measures each load once, one at a time, and returns the results by the load's name. Every second round runs in reverse
// order, so that no load always has the same predecessor. A load that fails is recorded in r.failed, and dropped from later rounds.
func (r *runner) round(ctx context.Context, n int) (map[string]load.Figures, error) {
	found := map[string]load.Figures{}
	order := slices.Clone(r.loads)
	if n%2 == 1 {
		slices.Reverse(order)
	}
	for i, l := range order {
		start := time.Now()
		figures, err := r.measure(ctx, l)
		if ctx.Err() != nil {
			return nil, errors.New("interrupted")
		}
		label := fmt.Sprintf("round %d, %d of %d, %.1f s: %s:", n+1, i+1, len(order), time.Since(start).Seconds(), l.Name)
		if err != nil {
			fmt.Fprintln(r.progress, label, "FAILED:", err)
			r.failed = append(r.failed, fmt.Errorf("%s: %w", l.Name, err))
			r.loads = slices.DeleteFunc(r.loads, func(o timedLoad) bool { return o.Name == l.Name })
			continue
		}
		fmt.Fprintf(r.progress, "%s %s /s, p50 %s ms, p99 %s ms\n", label, report.Number(figures.PerSecond), report.Number(figures.P50), report.Number(figures.P99))
		found[l.Name] = figures
	}
	return found, nil
}

// measure runs a load in a directory of its own, which it removes. It limits the time, so that a run ends also if a program hangs.
func (r *runner) measure(ctx context.Context, l timedLoad) (f load.Figures, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, maxTime, fmt.Errorf("not done after %v", maxTime))
	defer cancel()

	// Room returns a copy of the lab that works in a new subdirectory.
	lab, remove, err := r.lab.Room()
	if err != nil {
		return load.Figures{}, err
	}
	defer func() { err = errors.Join(err, remove()) }()
	if r.profiles != "" {
		lab.Profiles = filepath.Join(r.profiles, fileName(l.Name))
	}
	return l.Measure(ctx, lab, l.time)
}

// fileName turns a name such as "Claims, 4,096 callers: Usher" into claims-4096-callers-usher.
func fileName(name string) string {
	return strings.NewReplacer(",", "", ":", "", " ", "-").Replace(strings.ToLower(name))
}
