//go:build linux

// Command compare measures Usher beside Redis, Valkey, PostgreSQL, etcd, nginx and centrifuge, in turns on the same machine, and
// writes tables and pictures. It is a module of its own, so that applications that embed the engine inherit none of its
// libraries. From a checkout:
//
//	go -C cmd/compare run .                           # everything, three rounds, in about half an hour
//	go -C cmd/compare run . --quick                   # one short round
//	go -C cmd/compare run . --only real,map           # two rows
//	go -C cmd/compare run . --only readme --rounds 5  # the table of the README
//	go -C cmd/compare run . --against OLD_USHER       # this checkout beside a release
//
// It needs Linux. The other programs must be installed.
//
// A load is one measurement of one system, and a round runs every load once. Start reading at [newPlan], which lists the loads.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"github.com/usherhq/usher/cmd/internal/process"
)

type flags struct {
	Only        []string `placeholder:"ID" help:"Measure only these: ${ids}; readme stands for the README's rows of sales and claims. With --against: ${benchmarks}."`
	Against     []string `placeholder:"FILE" type:"path" help:"Compare with this older usher instead of other systems. With five rounds or more, fail if something takes clearly more CPU time. Further binaries make only plain claims, and are not judged."`
	Rounds      int      `default:"3" placeholder:"N" help:"How often everything is measured. The tables have medians (${default})."`
	Quick       bool     `help:"One round, with short measurements."`
	Large       bool     `help:"Measure 48 million attempts at leases and a lobby of 10 million people, as in a large on-sale. It takes some minutes more a round."`
	Out         string   `placeholder:"DIR" help:"Write the tables and pictures here, as compare.md and *.svg."`
	JSON        string   `name:"json" placeholder:"FILE" help:"Write all results here."`
	From        []string `placeholder:"FILE" help:"Measure nothing: take the rounds from files that --json wrote."`
	Usher       string   `placeholder:"FILE" help:"The usher binary to measure. Default: built from this checkout."`
	Profile     string   `placeholder:"DIR" type:"path" help:"In the rows of the README and of stays, save CPU profiles of Usher's nodes and its client here, from the last round."`
	Programs    []string `placeholder:"DIR" help:"Directories with the other programs, searched before PATH."`
	SkipMissing bool     `help:"Leave out what needs a program that is not installed."`
	Data        string   `default:"/var/tmp" placeholder:"DIR" help:"A directory on the disk to measure. All data in it is temporary (${default})."`
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// A second signal ends this process at once, and with it all that it started.
	context.AfterFunc(ctx, stop)
	var f flags
	helpVars := kong.Vars{"ids": newPlan(normal).ids(), "benchmarks": benchmarkIDs(benchmarks(normal))}
	kong.Parse(&f, kong.Description("Measure Usher beside Redis, Valkey, PostgreSQL, etcd, nginx and centrifuge."), helpVars)
	if err := f.run(ctx, os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "compare:", err)
		os.Exit(1)
	}
}

func (f *flags) size() size {
	switch {
	case f.Quick:
		return quick
	case f.Large:
		return large
	}
	return normal
}

// run reports what it can even if some loads fail, and then returns their error.
func (f *flags) run(ctx context.Context, out, progress io.Writer) error {
	if f.Rounds < 1 && len(f.From) == 0 {
		return fmt.Errorf("--rounds %d: want at least 1", f.Rounds)
	}
	if len(f.Against) > 0 {
		return f.runAgainst(ctx, out, progress)
	}

	chosen, err := newPlan(f.size()).only(f.Only)
	if err != nil {
		return err
	}
	measured, err := f.results(ctx, chosen.loads(f.size()), progress)
	if measured == nil {
		return err
	}
	text := measured.markdown(chosen)
	fmt.Fprint(out, text)
	if f.Out != "" {
		err = errors.Join(err, measured.writeOut(f.Out, text, chosen))
	}
	return err
}

// results returns both the results and an error if only some loads failed.
func (f *flags) results(ctx context.Context, loads []timedLoad, progress io.Writer) (r *results, err error) {
	var failed error
	if len(f.From) > 0 {
		r, err = readResults(f.From)
	} else {
		r, failed, err = f.measure(ctx, loads, progress)
	}
	if err != nil {
		return nil, err
	}
	if !slices.Equal(r.Against, f.Against) {
		return nil, fmt.Errorf("these results need --against %q", strings.Join(r.Against, ","))
	}
	if f.JSON != "" {
		err = r.write(f.JSON)
	}
	return r, errors.Join(failed, err)
}

// measure runs all rounds. failed lists the loads that failed, and does not invalidate r. err means that there are no results.
func (f *flags) measure(ctx context.Context, loads []timedLoad, progress io.Writer) (r *results, failed, err error) {
	lab, remove, err := process.NewLab(f.Data)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, remove()) }()

	lab.Folders = f.Programs
	if err := f.findUsher(ctx, lab); err != nil {
		return nil, nil, err
	}
	missing := missingPrograms(lab, loads)
	if len(missing) > 0 && !f.SkipMissing {
		return nil, nil, installHelp(missing)
	}

	rounds := f.Rounds
	if f.Quick {
		rounds = 1
	}
	r = &results{Started: time.Now().UTC().Truncate(time.Second), Machine: thisMachine(), Programs: versions(lab), Against: f.Against}
	if version, err := lab.Version("usher", "--version"); err == nil {
		r.Usher = strings.TrimSpace(version)
	}
	run := runner{lab: lab, loads: without(loads, missing), progress: progress, profiles: f.Profile}
	for n := range rounds {
		round, err := run.round(ctx, n)
		if err != nil {
			return nil, nil, err
		}
		r.Rounds = append(r.Rounds, round)
	}
	return r, errors.Join(run.failed...), nil
}

func (f *flags) findUsher(ctx context.Context, lab *process.Lab) (err error) {
	if f.Usher != "" {
		lab.Usher, err = filepath.Abs(f.Usher)
		return err
	}
	root, err := checkout()
	if err != nil {
		return err
	}
	lab.Usher = filepath.Join(lab.Dir, "usher")
	return build(ctx, root, lab.Usher)
}
