package crowd

import (
	"context"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
)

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
		x := s.newSale(ctx, size{s.People / crowd.divisor, s.Connected / crowd.divisor, s.Watchers / crowd.divisor, s.Polls / crowd.divisor}, s.front(), true)
		x.runStep(stepJoin, 0)
		x.runStep(stepFollowTopics, 0)
		x.runStep(stepConnect, 0)
		x.draw()
		x.runStep(stepAwaitLine, 0)
		x.runStep(stepFetchPositions, 0)
		x.runStep(stepApproach, 0)
		x.runStep(stepWatch, x.watchers)
		x.read(s.nodes.LiveMemory) // forces a garbage collection before the measurement
		p := x.measure(crowd.name, "bookings", &x.tally.Bookings, func() {
			x.open()
			x.wait()
			x.close()
		})
		x.compareMaps(x.watchers)
		x.recheck()
		x.leave()
		if x.err != nil {
			return nil, x.err
		}
		r.add(&x.outcome)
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
