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

type timedLoad struct {
	*load.Load
	time time.Duration
}

// maxTime ends a measurement that hangs. It is enough for the largest load, 48 million attempts at leases, on a slow machine.
const maxTime = 15 * time.Minute

type runner struct {
	lab      *process.Lab
	loads    []timedLoad
	progress io.Writer
	profiles string // the directory for CPU profiles, or ""
	failed   []error
}

// round measures each load once. Every second round runs in reverse order, so that no load always has the same predecessor. A
// load that fails is dropped from later rounds.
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

func (r *runner) measure(ctx context.Context, l timedLoad) (f load.Figures, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, maxTime, fmt.Errorf("not done after %v", maxTime))
	defer cancel()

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

func fileName(name string) string {
	return strings.NewReplacer(",", "", ":", "", " ", "-").Replace(strings.ToLower(name))
}
