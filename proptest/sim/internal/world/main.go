//go:build linux

// World runs one plan of the simulator: a cluster of real engines, their clients and the services around them, under faults. It reads
// the plan's script from its standard input, writes the result as JSON, and keeps its disks in the working directory. Package sim
// builds and starts it.
//
// Begin reading at run. There is one run in a process, so the state is in package variables, and package kernel explains why they
// need no locks.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

const (
	// recoveryLimit is how long after the last fault every node must sell every event again. It allows for the timeouts of
	// calls and writes that began during the fault.
	recoveryLimit = 15 * time.Second
	// purgeTime is extra time to recover for plans with erasures. Before it is ready, a starting node purges erased data, which
	// takes a second, some fsyncs for each group, and up to 5 s of waiting for the backup.
	purgeTime = 10 * time.Second
	// settleLimit is how long clients, operators and background work may then take to finish. It allows for the longest backoffs,
	// which are those of payments and webhooks.
	settleLimit  = 5 * time.Minute
	historyLines = 30
)

var (
	trace = flag.Bool("trace", false, "write the trace to standard error, and after a failure the stacks of all goroutines")

	script  plan.Plan
	history []string
	saleEnd time.Duration // when the last buyer arrives; 0 until the sale has begun
)

func main() {
	flag.Parse()
	text, err := io.ReadAll(os.Stdin)
	if err == nil {
		script, err = plan.Parse(string(text))
	}
	if err != nil {
		log.Fatal(err)
	}
	if *trace {
		kernel.TraceTo = os.Stderr
	}
	kernel.Run(kernel.Config{
		Seed: script.Seed, YieldEvery: script.YieldEvery, StallEvery: script.StallEvery, SocketBuffer: script.SocketKiB << 10,
		OnPanic: func(report string) { fail("panic", "%s", report) },
	}, run)
}

func run() {
	var faults, clients sync.WaitGroup
	stuck := time.AfterFunc(script.Length+settleLimit, failStuck)

	beforeHoliday = script.Eviction // that workload first sells events with the nodes' clocks set some days back
	startServices()
	startCluster()
	if script.EarlyFaults {
		faults.Go(injectFaults)
	}
	createEvents()

	saleEnd = kernel.Now() + script.Length
	kernel.Counters[plan.Elections] = 0
	note("the sale begins")
	if !script.EarlyFaults {
		faults.Go(injectFaults)
	}
	startClients(&clients)
	faults.Wait()
	note("the faults have ended")

	// The cluster must recover, and the clients must finish.
	stuck.Reset(script.Length + settleLimit)
	checkRecovery()
	clients.Wait()
	until("the operator has finished", func() bool { return !operatorBusy })
	audit()
	for _, w := range script.Wants {
		if got := kernel.Counters[w.Counter]; !w.Holds(got) {
			fail("script", "%s, but it is %d", w, got)
		}
	}
	finish(nil)
}

func startServices() {
	startBucket()
	if script.Webhooks {
		startReceiver()
	}
	if script.Gateway {
		startGateway()
	}
}

func startClients(clients *sync.WaitGroup) {
	start := func(planned bool, workload func()) {
		if planned {
			clients.Go(workload)
		}
	}
	clients.Go(runBuyers)
	start(script.Room, runFans)
	start(hasGate(), runGate)
	start(script.Requests, runAskers)
	start(script.AddedRoom, runRushes)
	start(script.Spans, runLodge)
	start(script.Tour, runTour)
	start(script.Guarantee, runGuarantee)
	start(script.Stock, runStock)
	start(script.Imports, runImports)
	start(script.SingleNode, runSingleNode)
	start(script.Mail, postpone)
	start(script.Gateway, startWatchers)
	start(script.Cancellation, cancelEvent)
	start(script.Guests, rotateGuestSecret)
	start(script.Guests, runGreedyNetwork)
	start(script.Guests, runTakeovers)
	start(script.Keys, rotateKeys)
	start(script.Eviction, changePastBookings)
	start(script.Eviction, changeOldStock)
	start(script.Eviction && script.Packages, renew)
	for _, s := range feedShops {
		start(script.Feed, s.followFeed)
	}
	start(slices.ContainsFunc(script.Wants, func(w plan.Want) bool { return w.Counter == plan.LongestPause }), measurePauses)
}

func count(counter string) { kernel.Counters[counter]++ }

func note(format string, args ...any) {
	history = append(history, strings.TrimSuffix(kernel.Trace(format, args...), "\n"))
}

func fail(check, format string, args ...any) {
	finish(&plan.Failure{Check: check, Message: fmt.Sprintf(format, args...), History: history[max(0, len(history)-historyLines):]})
}

// finish exits outside any process, where no fault can interrupt it.
func finish(f *plan.Failure) {
	result := plan.Result{TraceHash: kernel.TraceHash(), Simulated: kernel.Now(), Counters: kernel.Counters, Failure: f}
	kernel.Leave()
	if f != nil && *trace {
		must(pprof.Lookup("goroutine").WriteTo(os.Stderr, 2))
	}
	must(json.NewEncoder(os.Stdout).Encode(result))
	os.Exit(0)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// waiting describes each wait that has begun, and has "" for those that have ended.
var waiting []*string

// wait registers a wait for the report of failStuck. The caller empties the description in the end.
func wait(what string) *string {
	waiting = append(waiting, &what)
	return &what
}

func failStuck() {
	var open []string
	for _, w := range waiting {
		if *w != "" && len(open) < 10 {
			open = append(open, *w)
		}
	}
	fail("liveness", "still waiting for:\n%s", strings.Join(open, "\n"))
}

func until(what string, done func() bool) {
	w := wait(what)
	for !done() {
		time.Sleep(kernel.Between(10*time.Millisecond, 20*time.Millisecond))
	}
	*w = ""
}

// eventually waits for background work. It fails the check if f still returns an error after most of settleLimit.
func eventually(check string, f func() error) {
	end := kernel.Now() + settleLimit*2/3
	for backoff := 250 * time.Millisecond; ; backoff = min(2*backoff, 8*time.Second) {
		err := f()
		if err == nil {
			return
		}
		if kernel.Now() > end {
			fail(check, "%v", err)
		}
		kernel.Trace("%s: not yet: %v", check, err)
		time.Sleep(backoff)
	}
}
