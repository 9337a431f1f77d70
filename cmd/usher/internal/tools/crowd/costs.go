package crowd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine"
)

// timedWatchers is about how many watchers note when each change reaches them.
const timedWatchers = 200

// warmUpSeconds of claims come before live maps are measured, since new watchers get their first frames early.
const warmUpSeconds = 2

type costsReport struct {
	heading
	Phases []phase       `json:"phases"`
	MapAge bench.Latency `json:"map_age"` // from a claim until a watcher's map has it
	checks
}

// costs measures each thing that a crowd does, with as little else going on as possible.
func (s *site) costs(ctx context.Context) (bench.Report, error) {
	r := &costsReport{heading: s.heading()}
	for _, measure := range []func(context.Context, *costsReport) *sale{s.lineCosts, s.claimCosts, s.mapCosts} {
		x := measure(ctx, r)
		if x.err != nil {
			return nil, x.err
		}
		r.Phases = append(r.Phases, x.phases...)
	}
	return r, nil
}

func (s *site) lineCosts(ctx context.Context, r *costsReport) *sale {
	x := s.newSale(ctx, size{people: s.People, connected: s.Connected}, s.front(), true)
	n := &x.tally
	overHTTP := func(name, unit string, units *int64, step step) {
		x.runStep(stepDial, 0)
		x.measure(name, unit, units, func() { x.runStep(step, 0) })
	}
	x.measure("idle", inSeconds, new(int64(1)), func() { cli.Sleep(ctx, time.Second) })
	overHTTP("lobby", "joins", &n.Joins, stepJoin)
	x.measure("connect", "websockets", &n.Connections, func() { x.runStep(stepConnect, 0) })
	x.draw()
	x.runStep(stepAwaitLine, 0)
	overHTTP("places", "fetches", &n.PositionFetches, stepFetchPositions)
	overHTTP("tickets", "fetches", &n.PositionFetches, stepFetchTickets)
	x.readRoom()
	x.verifyPositions()
	x.leave()
	r.addPositions(&x.outcome)
	return x
}

func (s *site) claimCosts(ctx context.Context, r *costsReport) *sale {
	x := s.admitAll(ctx, size{people: s.Connected}, s.front())
	x.runStep(stepEnter, 0)
	x.measure("claims", "claims", &x.tally.Claims, func() { x.runStep(stepClaim, 0) })
	x.readSeats()
	x.leave()
	if x.err == nil {
		x.outcome.auditSeats(&r.Audit, engine.SeatHeld)
	}
	return x
}

// pacedBuyers is how many people claim while the live maps are measured.
func (c *Cmd) pacedBuyers() int { return (warmUpSeconds + int(c.Duration.Seconds())) * c.Admissions }

// mapCosts measures live seat maps. All watchers are admitted, so they get frames at the full rate. Others claim at a fixed pace.
func (s *site) mapCosts(ctx context.Context, r *costsReport) *sale {
	x := s.admitAll(ctx, size{people: s.Watchers + s.pacedBuyers(), connected: s.Watchers}, s.front())
	x.runStep(stepFollowTopics, 0)
	x.measure("pages", "websockets", &x.tally.Connections, func() { x.runStep(stepConnect, 0) })
	x.runStep(stepWatch, s.Watchers)
	x.runStep(stepTimeMaps, timedWatchers)
	x.runStep(stepEnter, 0)
	x.read(slices.Concat(s.nodes, s.gateways).LiveMemory) // forces a garbage collection before the measurement
	x.measure("quiet maps", inSeconds, new(int64(1)), func() { cli.Sleep(ctx, time.Second) })
	claimFor := func(seconds int) { x.order(order{Step: stepKeepClaiming, N: s.Admissions, Seconds: seconds}) }
	claimFor(warmUpSeconds)
	x.measure("live maps", inSeconds, new(int64(s.Duration.Seconds())), func() { claimFor(int(s.Duration.Seconds())) })
	x.compareMaps(s.Watchers) // the tally gets the last arrivals too
	r.MapAge = mapAge(x.tally.Changes, x.tally.Arrivals)
	r.Maps, r.WrongMaps = x.outcome.maps, x.outcome.wrongMaps
	x.leave()
	if x.err == nil {
		x.outcome.auditSeats(&r.Audit, engine.SeatHeld)
	}
	return x
}

// mapAge returns the latency from a seat change to its arrival at a watcher, with a sample for each change and each watcher.
func mapAge(changes []seatChange, arrivals []frameArrival) bench.Latency {
	slices.SortFunc(changes, func(a, b seatChange) int { return cmp.Compare(a.Version, b.Version) })
	h := bench.NewHistogram()
	for _, a := range arrivals {
		i, _ := slices.BinarySearchFunc(changes, a.From+1, func(c seatChange, v uint64) int { return cmp.Compare(c.Version, v) })
		for ; i < len(changes) && changes[i].Version <= a.To; i++ {
			h.Add(a.At.Sub(changes[i].At), 1)
		}
	}
	return h.Latency()
}

func (r *costsReport) Verdict() error {
	return errors.Join(r.faults(), bench.Fault(r.MapAge.Max == 0, "no change reached a watcher"))
}

func (r *costsReport) Print(t *cli.Term) {
	r.printCrowd(t)
	printPhases(t, r.Phases)
	t.Printf("  from a claim to the watchers' maps, at %d claims a second: %s\n", r.Admissions, r.MapAge.Text())
	r.checks.print(t)
}
