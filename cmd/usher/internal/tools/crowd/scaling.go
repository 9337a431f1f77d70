package crowd

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
)

// This file is the scenario "scaling" of usher bench crowd. It shows whether a booking costs the nodes more when many more people
// wait.

// scale is how many times the large crowd is larger than the small one.
const scale = 100

type scalingReport struct {
	heading
	Phases []phase `json:"phases"`
	Ratio  float64 `json:"node_cpu_ratio"` // the nodes' CPU per booking: large crowd divided by the mean of the small ones
	checks
}

// scaling compares the nodes' CPU time for a small and a large crowd. The small one runs before and after the large one, so that a
// drift of the machine's speed cancels out.
func (s *site) scaling(ctx context.Context) (bench.Report, error) {
	r := &scalingReport{heading: s.heading()}
	var cost [3]float64
	for i, crowd := range []struct {
		name    string
		divisor int
	}{{"small crowd", scale}, {"large crowd", 1}, {"small crowd again", scale}} {
		// Bring the crowd into the waiting room, up to the moment before the first admission.
		sale := s.newSale(ctx, size{s.People / crowd.divisor, s.Connected / crowd.divisor, s.Watchers / crowd.divisor, s.Polls / crowd.divisor}, s.front(), true)
		sale.runStep(stepJoin, 0)
		sale.runStep(stepFollowTopics, 0)
		sale.runStep(stepConnect, 0)
		sale.draw()
		sale.runStep(stepAwaitLine, 0)
		sale.runStep(stepFetchPositions, 0)
		sale.runStep(stepApproach, 0)
		sale.runStep(stepWatch, sale.watchers)
		sale.read(s.nodes.LiveMemory) // forces a garbage collection before the measurement

		// Measure the sale alone.
		p := sale.measure(crowd.name, "bookings", &sale.tally.Bookings, func() {
			sale.open()
			sale.wait()
			sale.close()
		})

		// Check maps and positions, and send the crowd home.
		sale.compareMaps(sale.watchers)
		sale.recheck()
		sale.leave()
		if sale.err != nil {
			return nil, sale.err
		}
		r.add(&sale.outcome)
		r.Phases = append(r.Phases, p)
		cost[i] = p.each(p.NodeCPU)
	}
	r.Ratio = ratio(cost[1], (cost[0]+cost[2])/2)
	return r, nil
}

func (r *scalingReport) Print(t *cli.Term) {
	r.printCrowd(t)
	printPhases(t, r.Phases)
	t.Printf("  nodes' CPU with %d times the crowd: %.2f times\n", scale, r.Ratio)
	r.checks.print(t)
}
