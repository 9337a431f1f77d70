package crowd

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/usherhq/usher/cmd/internal/process"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// finalChanges is how many seats are blocked after the sale, one by one, while all connected people watch.
const finalChanges = 4

type onsaleReport struct {
	heading
	Phases []phase  `json:"phases"`
	Killed []string `json:"killed"`
	// The servers' own counts of websockets, before and after the failures.
	OpenBefore int64 `json:"websockets_before"`
	OpenAfter  int64 `json:"websockets_after"`
	// IdleBytes is the heap and stack of a websocket that has sent its token and follows a ticket in the lobby.
	// It is an upper bound, since it includes whatever the servers have kept of the joins.
	IdleBytes   int64 `json:"bytes_per_idle_connection"`
	GatewayPeak int64 `json:"gateway_peak_bytes"`
	NodePeak    int64 `json:"node_peak_bytes"`
	checks
}

// onsale runs a whole sale from the lobby on, during which a gateway and the leader are killed.
func (s *site) onsale(ctx context.Context) (bench.Report, error) {
	report := &onsaleReport{heading: s.heading()}
	sale := s.newSale(ctx, size{people: s.People, connected: s.Connected, watchers: s.Watchers, polls: s.Polls}, s.front(), withLobby)
	counts := &sale.tally

	// People join the lobby, and some keep a websocket open.
	memoryBefore := sale.read(s.front().LiveMemory)
	sale.measure("lobby", "joins", &counts.Joins, func() { sale.runStep(stepJoin) })
	sale.measure("connect", "websockets", &counts.Connections, func() { sale.runStep(stepConnect) })
	report.IdleBytes = (sale.read(s.front().LiveMemory) - memoryBefore) / int64(s.Connected)
	sale.measure("topics", "websockets", new(int64(s.Connected)), func() { sale.runStep(stepFollowTopics) })

	// After the draw, people without a websocket fetch their positions, and poll until their turn is near.
	sale.measure("draw", "websockets", new(int64(s.Connected)), sale.draw)
	sale.runStep(stepAwaitLine)
	sale.measure("places", "fetches", &counts.PositionFetches, func() { sale.runStep(stepFetchPositions) })
	sale.runStep(stepApproach)
	sale.measure("progress", "polls", &counts.Polls, func() { sale.runStepN(stepPoll, maxSample) })

	// Sell for a while, and then through a failover.
	sale.runStepN(stepWatch, s.Watchers)
	report.OpenBefore = sale.read(sale.websockets)
	sale.measure("sale", "bookings", &counts.Bookings, func() {
		sale.open()
		sale.wait()
	})
	sale.measure("failover", "bookings", &counts.Bookings, func() {
		report.Killed = sale.kill()
		sale.wait()
		sale.close()
	})

	// Check that everybody's seat map and position are still right.
	sale.measure("maps", "snapshots", &counts.Snapshots, func() {
		sale.runStepN(stepWatch, s.Connected)
		sale.compareMaps(s.Connected)
	})
	sale.measure("changes", "deltas", &counts.Deltas, sale.blockSeats)
	sale.measure("recheck", "fetches", &counts.PositionFetches, sale.recheck)
	sale.verifyPositions()

	report.OpenAfter = sale.read(sale.websockets)
	report.GatewayPeak = sale.read(func(context.Context) (int64, error) { return s.gateways.PeakMemory() })
	report.NodePeak = sale.read(func(context.Context) (int64, error) { return s.nodes.PeakMemory() })
	sale.leave()
	report.Phases = sale.phases
	report.add(&sale.outcome)
	return report, sale.err
}

// kill kills a gateway and the leader, each only if another can take over, and waits for a new leader.
func (sale *sale) kill() (names []string) {
	var victims process.Tier
	if sale.Gateways > 1 {
		victims = append(victims, sale.gateways[0])
	}
	if sale.Nodes > 1 {
		leader, err := sale.leader(sale.ctx)
		sale.err = cmp.Or(sale.err, err)
		if sale.err != nil {
			return nil
		}
		victims = append(victims, leader)
	}
	for _, p := range victims {
		p.Stop()
		names = append(names, p.Name)
	}

	// A linearizable read succeeds only once there is a leader.
	sale.request(client.Get(sale.path+"/room?consistency=linearizable"), nil)
	return names
}

func (sale *sale) blockSeats() {
	index := chart.NewIndex(bench.Stadium(sale.Seats))
	blocked := 0
	for seat := sale.Seats - 1; seat >= 0 && blocked < finalChanges; seat-- {
		if sale.err != nil || sale.outcome.wrongMaps != 0 {
			return
		}
		if sale.outcome.seats.Status(seat) == engine.SeatAvailable {
			sale.request(client.Post(sale.path+"/seats", map[string]any{"action": "block", "seat_ids": []string{index.ID(uint32(seat))}}), nil)
			sale.compareMaps(sale.connected)
			blocked++
		}
	}
}

func (r *onsaleReport) Verdict() error {
	open := min(r.OpenBefore, r.OpenAfter)
	return errors.Join(r.checks.Verdict(), bench.Fault(open < int64(r.Connected), "the servers had %d websockets for %d people", open, r.Connected))
}

func (r *onsaleReport) Print(t *cli.Term) {
	r.printCrowd(t)
	printPhases(t, r.Phases)
	t.Printf("  killed %s; open websockets %d before, %d after\n", cmp.Or(strings.Join(r.Killed, " and "), "nothing"), r.OpenBefore, r.OpenAfter)
	t.Printf("  heap and stack per idle connection at most %d bytes; peak resident memory of a gateway %d MB, of a node %d MB\n",
		r.IdleBytes, r.GatewayPeak/1e6, r.NodePeak/1e6)
	r.checks.print(t)
}
