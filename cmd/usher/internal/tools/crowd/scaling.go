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

// scaling shows whether a booking costs the nodes more when many more people wait. The small crowd runs before and after the
// large one, so that a drift of the machine's speed cancels out.
func (s *site) scaling(ctx context.Context) (bench.Report, error) {
	r := &scalingReport{heading: s.heading()}
	var cpuPerBooking [3]float64
	for i, crowd := range []struct {
		name    string
		divisor int
	}{{"small crowd", scale}, {"large crowd", 1}, {"small crowd again", scale}} {
		// Bring the crowd up to the moment before the first admission.
		scaled := size{
			people: s.People / crowd.divisor, connected: s.Connected / crowd.divisor,
			watchers: s.Watchers / crowd.divisor, polls: s.Polls / crowd.divisor,
		}
		sale := s.newSale(ctx, scaled, s.front(), withLobby)
		sale.runStep(stepJoin)
		sale.runStep(stepFollowTopics)
		sale.runStep(stepConnect)
		sale.draw()
		sale.runStep(stepAwaitLine)
		sale.runStep(stepFetchPositions)
		sale.runStep(stepApproach)
		sale.runStepN(stepWatch, sale.watchers)
		sale.read(s.nodes.LiveMemory) // forces a garbage collection before the measurement

		p := sale.measure(crowd.name, "bookings", &sale.tally.Bookings, func() {
			sale.open()
			sale.wait()
			sale.close()
		})

		sale.compareMaps(sale.watchers)
		sale.recheck()
		sale.leave()
		if sale.err != nil {
			return nil, sale.err
		}
		r.add(&sale.outcome)
		r.Phases = append(r.Phases, p)
		cpuPerBooking[i] = p.each(p.NodeCPU)
	}
	large := cpuPerBooking[1]
	meanOfSmall := (cpuPerBooking[0] + cpuPerBooking[2]) / 2
	r.Ratio = ratio(large, meanOfSmall)
	return r, nil
}

func (r *scalingReport) Print(t *cli.Term) {
	r.printCrowd(t)
	printPhases(t, r.Phases)
	t.Printf("  nodes' CPU with %d times the crowd: %.2f times\n", scale, r.Ratio)
	r.checks.print(t)
}
