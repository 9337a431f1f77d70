package crowd

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
)

// phase is a stretch of a sale, whose costs are divided by a number of units. CPU times are in seconds, for all processes of a
// kind, and include whatever else they did meanwhile.
type phase struct {
	Name       string  `json:"name"`
	Unit       string  `json:"unit"`
	Units      int64   `json:"units"`
	Seconds    float64 `json:"duration_s"`
	GatewayCPU float64 `json:"gateway_cpu_s"`
	NodeCPU    float64 `json:"node_cpu_s"`
	LoadCPU    float64 `json:"load_cpu_s"`
	Counts
	Delay     delay `json:"admission_delay,omitzero"`      // until a connected holder knew
	AwayDelay delay `json:"away_admission_delay,omitzero"` // of holders who had no connection at their admission
}

// inSeconds is the unit of a phase whose cost depends on how long it lasts.
const inSeconds = "seconds"

type delay struct {
	Admissions int `json:"admissions"`
	bench.Latency
}

func delayOf(samples []time.Duration) delay {
	h := bench.NewHistogram()
	for _, d := range samples {
		h.Add(d, 1)
	}
	return delay{len(samples), h.Latency()}
}

// measure runs steps as a phase. units is a pointer, usually into x.tally, because the number is known only afterwards.
func (x *sale) measure(name, unit string, units *int64, steps func()) (p phase) {
	if x.Profiles == "" || x.err != nil {
		return x.timed(name, unit, units, steps)
	}
	x.profiles++
	prefix := filepath.Join(x.Profiles, strings.ReplaceAll(fmt.Sprintf("%02d %s %s", x.profiles, name, unit), " ", "-"))
	err := slices.Concat(x.nodes, x.gateways).Profile(prefix, func() { p = x.timed(name, unit, units, steps) })
	x.err = cmp.Or(x.err, err)
	return p
}

func (x *sale) timed(name, unit string, units *int64, steps func()) phase {
	// Discard what the load processes have counted before the phase.
	x.runStep(stepReport)
	if x.err != nil {
		return phase{}
	}
	x.tally = tally{}

	start := time.Now()
	gatewaysBefore := x.gateways.CPU()
	nodesBefore := x.nodes.CPU()
	loadsBefore := x.loads.CPU()
	steps()
	x.runStep(stepReport)
	if x.err != nil {
		x.err = fmt.Errorf("%s: %w", name, x.err)
		return phase{}
	}
	p := phase{
		Name: name, Unit: unit, Units: *units, Seconds: time.Since(start).Seconds(), Counts: x.tally.Counts,
		GatewayCPU: (x.gateways.CPU() - gatewaysBefore).Seconds(), NodeCPU: (x.nodes.CPU() - nodesBefore).Seconds(), LoadCPU: (x.loads.CPU() - loadsBefore).Seconds(),
		Delay: delayOf(x.tally.Delays), AwayDelay: delayOf(x.tally.AwayDelays),
	}
	x.phases = append(x.phases, p)
	x.term.Notef("%s: %d %s in %.1f s", name, p.Units, unit, p.Seconds)
	return p
}

func (p phase) each(amount float64) float64 { return ratio(amount, float64(p.Units)) }

// ratio returns a/b, or 0 if b is 0, because JSON cannot encode infinity or NaN.
func ratio(a, b float64) float64 {
	if b == 0 {
		return 0
	}
	return a / b
}

func printPhases(t *cli.Term, phases []phase) {
	table := cli.Table{Header: "PHASE\tSECONDS\tCOUNT\tEACH: GATEWAYS' CPU\tNODES' CPU\tLOAD'S CPU\tBYTES SENT", Indent: "  "}
	for _, p := range phases {
		cost := func(seconds float64) string { return fmt.Sprintf("%.1f µs", p.each(1e6*seconds)) }
		count := fmt.Sprint(p.Units, " ", p.Unit)
		if p.Unit == inSeconds {
			count = fmt.Sprint(p.Deltas, " deltas")
			cost = func(seconds float64) string { return fmt.Sprintf("%.3f cores", seconds/p.Seconds) }
		}
		table.Add(p.Name, fmt.Sprintf("%.1f", p.Seconds), count,
			cost(p.GatewayCPU), cost(p.NodeCPU), cost(p.LoadCPU), int64(p.each(float64(p.Bytes))))
	}
	table.Print(t)
	for _, p := range phases {
		if p.ChunkFetches > 0 {
			t.Printf("  %s: read from chunks of the draw, without a CDN\n", p.Name)
		}
		if p.Bookings == 0 {
			continue
		}
		t.Printf("  %s: %d polls, %d queue frames, %d deltas, %d claims lost to others, %d dropped connections, %d retries\n",
			p.Name, p.Polls, p.QueueFrames, p.Deltas, p.Conflicts, p.Drops, p.Retries)
		t.Printf("    %d holds from claims, %d from requests; %d bytes of live maps\n", p.Claims, p.Offers, p.MapBytes)
		t.Printf("    from admission to %d connected holders: %s\n", p.Delay.Admissions, p.Delay.Text())
		if p.AwayDelay.Admissions > 0 {
			t.Printf("    to %d who had to connect first: %s\n", p.AwayDelay.Admissions, p.AwayDelay.Text())
		}
	}
}

type heading struct {
	Bench string `json:"bench"`
	Cmd
	Loads int `json:"load_processes"`
}

func (s *site) heading() heading {
	return heading{Bench: "crowd", Cmd: *s.Cmd, Loads: len(s.loads.Tier)}
}

func (h heading) setup() string {
	nodes, gateways := cli.Counted(h.Nodes, "node"), cli.Counted(h.Gateways, "gateway")
	if h.NodeBinary != "" {
		nodes += " of " + h.NodeBinary
	}
	if h.GatewayBinary != "" {
		gateways += " of " + h.GatewayBinary
	}
	if h.TLS {
		gateways += " with TLS"
	}
	return fmt.Sprintf("%s, %s, %d load processes", nodes, gateways, h.Loads)
}

func (h heading) printCrowd(t *cli.Term) {
	t.Printf("%d people in line, %d connected, %d watching %d seats; %s\n", h.People, h.Connected, h.Watchers, h.Seats, h.setup())
}
