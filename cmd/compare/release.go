//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/compare/internal/load"
)

// thisBinary stands for the binary under test, in place of a path.
const thisBinary = ""

func (f *flags) runAgainst(ctx context.Context, out, progress io.Writer) error {
	chosen := slices.DeleteFunc(benchmarks(f.size()), func(b benchmark) bool {
		if len(f.Only) > 0 {
			return !slices.Contains(f.Only, b.id)
		}
		return b.extra
	})
	if len(chosen) < len(f.Only) {
		return fmt.Errorf("--only %s: with --against there are only %s", strings.Join(f.Only, ","), benchmarkIDs(benchmarks(normal)))
	}

	var loads []timedLoad
	for _, b := range chosen {
		if f.Quick {
			b.time /= 4
		}
		for _, binary := range append(slices.Clone(f.Against), thisBinary) {
			loads = append(loads, timedLoad{b.load(b.name(binary), binary), b.time})
		}
	}

	r, err := f.results(ctx, loads, progress)
	if r == nil {
		return err
	}
	text, losses := r.judge(chosen)
	fmt.Fprint(out, text)
	if f.Out != "" {
		err = errors.Join(err, r.writeOut(f.Out, text, &plan{}))
	}
	return errors.Join(err, losses)
}

// benchmark is a load that is measured with this binary and with older ones.
type benchmark struct {
	id      string
	load    func(name, binary string) *load.Load
	time    time.Duration
	metrics []metric
	extra   bool // it runs only if --only names it
}

type metric struct {
	name, unit string
	of         func(load.Figures) float64
	judged     bool // a rise counts as a regression; false for rates and latencies, which are too noisy
}

func cost(name string) func(load.Figures) float64 {
	return func(f load.Figures) float64 { return f.Costs[name] }
}

func benchmarks(size size) []benchmark {
	api := func(over, nodes string) load.UsherBench {
		return load.UsherBench{Args: []string{"api", "--real", "--over", over, "--nodes", nodes}, Timed: true, Section: over, Rate: "claims_per_second"}
	}
	const plainHTTP, withTLS = false, true
	return append([]benchmark{
		crowdBenchmark("crowd", size, plainHTTP),
		crowdBenchmark("crowd-tls", size, withTLS),
		claimsBenchmark("socket-http", "A real claim over HTTP, with the client, 1 replica", api("http", "1")),
		claimsBenchmark("socket-many", "Real claims in batches over HTTP, with the client", api("batch", "3")),
		claimsBenchmark("real-many", "Real claims in batches", asLibrary("--real", "--batch", "256")),
		claimsBenchmark("real", "Real claims, one per call", asLibrary("--real")),
		claimsBenchmark("many", "Plain claims in batches", asLibrary("--batch", "256")),
		claimsBenchmark("claims", "Plain claims, one per call", asLibrary()),
		{
			id: "idle", time: 3 * time.Second, extra: true, load: load.UsherIdle,
			metrics: []metric{{name: "Three idle nodes with 8 groups", unit: " cores", of: cost(load.CPU)}},
		},
	}, tripBenchmarks()...)
}

func claimsBenchmark(id, work string, bench load.UsherBench) benchmark {
	return benchmark{
		id: id, time: 2 * time.Second,
		metrics: []metric{
			{name: work + ": CPU", unit: " µs", of: cost(load.CPU), judged: true},
			{name: work + ": rate", unit: " /s", of: perSecond},
		},
		load: func(name, binary string) *load.Load {
			bench.Binary = binary
			return bench.Load(name)
		},
	}
}

func crowdBenchmark(id string, size size, tls bool) benchmark {
	people := 30_000
	connected := 5_000
	watchers := 10_000
	if size == quick {
		people = people / 10
		connected = connected / 10
		watchers = watchers / 10
	}
	flags := strings.Fields(fmt.Sprintf("--people %d --connected %d --watchers %d --admissions 100", people, connected, watchers))
	tlsLabel := ""
	if tls {
		flags = append(flags, "--tls")
		tlsLabel = ", with TLS"
	}
	b := benchmark{id: id, time: 4 * time.Second, extra: tls, load: func(name, binary string) *load.Load { return load.UsherCrowd(name, binary, flags...) }}

	for _, p := range []struct {
		phase, work, unit string
		judged            bool
	}{
		{"lobby", "A join", " µs", true},
		{"places", "A place after the draw, as the page reads it", " µs", true},
		{"tickets", "A place by its ticket", " µs", true},
		{"connect", "Opening a websocket that follows a ticket", " µs", true},
		{"pages", "The same with settings and holder", " µs", true},
		{"claims", "A real claim through a gateway", " µs", true},
		{"live maps", fmt.Sprintf("Live maps for %d,000 watchers of 100 claims a second", watchers/1000), " cores", true},
		{"quiet maps", "The same without claims", " cores", false},
		{"idle", "Idle", " cores", false},
	} {
		for _, tier := range []string{"gateway", "nodes"} {
			// In "live maps", the nodes only process claims, and share the CPUs with the gateway. A busier gateway makes them
			// pack more claims into each log entry, so they seem cheaper.
			misleading := p.phase == "live maps" && tier == "nodes"
			judged := p.judged && !misleading
			b.metrics = append(b.metrics, metric{p.work + tlsLabel + ": " + tier, p.unit, cost(p.phase + ", " + tier), judged})
		}
	}
	b.metrics = append(b.metrics,
		metric{name: "Age of live maps" + tlsLabel + ": p50", unit: " ms", of: p50},
		metric{name: "Age of live maps" + tlsLabel + ": p99", unit: " ms", of: p99},
	)
	return b
}

func benchmarkIDs(all []benchmark) string {
	var ids []string
	for _, b := range all {
		ids = append(ids, b.id)
	}
	return strings.Join(ids, ", ")
}

func (b benchmark) name(binary string) string { return b.id + ", " + cmp.Or(binary, "this binary") }
