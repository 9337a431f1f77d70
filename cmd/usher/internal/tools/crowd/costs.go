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

// warmUpSeconds is how long buyers claim before the live maps are measured. A new watcher gets its first frames sooner than later
// ones, which would make the maps look faster than they are.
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
		sale := measure(ctx, r)
		if sale.err != nil {
			return nil, sale.err
		}
		r.Phases = append(r.Phases, sale.phases...)
	}
	return r, nil
}

func (s *site) lineCosts(ctx context.Context, r *costsReport) *sale {
	sale := s.newSale(ctx, size{people: s.People, connected: s.Connected}, s.front(), withLobby)
	counts := &sale.tally

	// Connections are opened beforehand, so that their handshakes do not count.
	overHTTP := func(name, unit string, units *int64, step step) {
		sale.runStep(stepDial)
		sale.measure(name, unit, units, func() { sale.runStep(step) })
	}

	sale.measure("idle", inSeconds, new(int64(1)), func() { cli.Sleep(ctx, time.Second) })
	overHTTP("lobby", "joins", &counts.Joins, stepJoin)
	sale.measure("connect", "websockets", &counts.Connections, func() { sale.runStep(stepConnect) })

	sale.draw()
	sale.runStep(stepAwaitLine)
	overHTTP("places", "fetches", &counts.PositionFetches, stepFetchPositions)
	overHTTP("tickets", "fetches", &counts.PositionFetches, stepFetchTickets)

	sale.readRoom()
	sale.verifyPositions()
	sale.leave()
	r.addPositions(&sale.outcome)
	return sale
}

func (s *site) claimCosts(ctx context.Context, r *costsReport) *sale {
	sale := s.admitAll(ctx, size{people: s.Connected}, s.front())
	sale.runStep(stepEnter)
	sale.measure("claims", "claims", &sale.tally.Claims, func() { sale.runStep(stepClaim) })
	sale.readSeats()
	sale.leave()
	if sale.err == nil {
		sale.outcome.auditSeats(&r.Audit, engine.SeatHeld)
	}
	return sale
}

func (c *Cmd) pacedBuyers() int { return (warmUpSeconds + int(c.Duration.Seconds())) * c.Admissions }

// mapCosts measures live seat maps. All watchers are admitted, so that they get frames at the full rate. Others claim at a fixed pace.
func (s *site) mapCosts(ctx context.Context, r *costsReport) *sale {
	sale := s.admitAll(ctx, size{people: s.Watchers + s.pacedBuyers(), connected: s.Watchers}, s.front())
	sale.runStep(stepFollowTopics)
	sale.measure("pages", "websockets", &sale.tally.Connections, func() { sale.runStep(stepConnect) })
	sale.runStepN(stepWatch, s.Watchers)
	sale.runStepN(stepTimeMaps, timedWatchers)
	sale.runStep(stepEnter)

	sale.read(slices.Concat(s.nodes, s.gateways).LiveMemory) // forces a garbage collection before the measurement
	sale.measure("quiet maps", inSeconds, new(int64(1)), func() { cli.Sleep(ctx, time.Second) })
	claimFor := func(seconds int) { sale.order(order{Step: stepKeepClaiming, N: s.Admissions, Seconds: seconds}) }
	claimFor(warmUpSeconds)
	sale.measure("live maps", inSeconds, new(int64(s.Duration.Seconds())), func() { claimFor(int(s.Duration.Seconds())) })

	sale.compareMaps(s.Watchers) // the tally gets the last arrivals too
	r.MapAge = mapAge(sale.tally.Changes, sale.tally.Arrivals)
	r.Maps, r.WrongMaps = sale.outcome.maps, sale.outcome.wrongMaps
	sale.leave()
	if sale.err == nil {
		sale.outcome.auditSeats(&r.Audit, engine.SeatHeld)
	}
	return sale
}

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
