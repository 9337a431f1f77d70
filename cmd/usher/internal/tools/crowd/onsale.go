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

// onsale runs the default scenario: a whole sale from the lobby on, during which a gateway and the leader are killed.
func (s *site) onsale(ctx context.Context) (bench.Report, error) {
	r := &onsaleReport{heading: s.heading()}
	x := s.newSale(ctx, size{s.People, s.Connected, s.Watchers, s.Polls}, s.front(), true)
	n := &x.tally
	empty := x.read(s.front().LiveMemory)
	x.measure("lobby", "joins", &n.Joins, func() { x.runStep(stepJoin, 0) })
	x.measure("connect", "websockets", &n.Connections, func() { x.runStep(stepConnect, 0) })
	r.IdleBytes = (x.read(s.front().LiveMemory) - empty) / int64(s.Connected)
	x.measure("topics", "websockets", new(int64(s.Connected)), func() { x.runStep(stepFollowTopics, 0) })
	x.measure("draw", "websockets", new(int64(s.Connected)), x.draw)
	x.runStep(stepAwaitLine, 0)
	x.measure("places", "fetches", &n.PositionFetches, func() { x.runStep(stepFetchPositions, 0) })
	x.runStep(stepApproach, 0)
	x.measure("progress", "polls", &n.Polls, func() { x.runStep(stepPoll, maxSample) })
	x.runStep(stepWatch, s.Watchers)
	r.OpenBefore = x.read(x.websockets)
	x.measure("sale", "bookings", &n.Bookings, func() {
		x.open()
		x.wait()
	})
	x.measure("failover", "bookings", &n.Bookings, func() {
		r.Killed = x.kill()
		x.wait()
		x.close()
	})
	x.measure("maps", "snapshots", &n.Snapshots, func() {
		x.runStep(stepWatch, s.Connected)
		x.compareMaps(s.Connected)
	})
	x.measure("changes", "deltas", &n.Deltas, x.blockSeats)
	x.measure("recheck", "fetches", &n.PositionFetches, x.recheck)
	x.verifyPositions()
	r.OpenAfter = x.read(x.websockets)
	r.GatewayPeak = x.read(func(context.Context) (int64, error) { return s.gateways.PeakMemory() })
	r.NodePeak = x.read(func(context.Context) (int64, error) { return s.nodes.PeakMemory() })
	x.leave()
	r.Phases = x.phases
	r.add(&x.outcome)
	return r, x.err
}

// kill kills a gateway and the leader, where others can take over, and waits for a new leader. It returns their names.
func (x *sale) kill() (names []string) {
	var victims process.Tier
	if x.Gateways > 1 {
		victims = append(victims, x.gateways[0])
	}
	if x.Nodes > 1 {
		leader, err := x.leader(x.ctx)
		if x.err = cmp.Or(x.err, err); x.err != nil {
			return nil
		}
		victims = append(victims, leader)
	}
	for _, p := range victims {
		p.Stop()
		names = append(names, p.Name)
	}
	x.request(client.Get(x.path+"/room?consistency=linearizable"), nil)
	return names
}

// blockSeats makes the final changes, and waits for each to reach everybody.
func (x *sale) blockSeats() {
	index := chart.NewIndex(bench.Stadium(x.Seats))
	for seat, left := x.Seats-1, finalChanges; seat >= 0 && left > 0 && x.err == nil && x.outcome.wrongMaps == 0; seat-- {
		if x.outcome.seats.Status(seat) == engine.SeatAvailable {
			x.request(client.Post(x.path+"/seats", map[string]any{"action": "block", "seat_ids": []string{index.ID(uint32(seat))}}), nil)
			x.compareMaps(x.connected)
			left--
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
