package crowd

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/cmd/internal/process"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine"
)

const claimRounds = 3

type claimsReport struct {
	heading
	HTTP      comparison `json:"http"`
	Websocket comparison `json:"websocket"`
	bench.Audit
}

// comparison holds the costs of one protocol. Each ratio is the nodes' CPU time for direct calls divided by that for calls
// through gateways.
type comparison struct {
	Direct         claimCost `json:"direct"`
	Gateway        claimCost `json:"gateway"`
	Ratio          float64   `json:"ratio"`
	WithConnecting float64   `json:"ratio_with_connecting"`
}

// claimCost holds the CPU time per buyer, in microseconds.
type claimCost struct {
	Nodes      float64 `json:"node_cpu_us"`
	Gateways   float64 `json:"gateway_cpu_us"`
	Connecting float64 `json:"connecting_node_cpu_us"` // opening the connection, and fetching the admission token
}

// claims compares what a claim costs the nodes when buyers call the leader directly and through gateways.
func (s *site) claims(ctx context.Context) (bench.Report, error) {
	report := &claimsReport{heading: s.heading()}
	leader, err := s.leader(ctx)
	if err != nil {
		return nil, err
	}
	ways := []struct {
		name      string
		servers   process.Tier
		websocket bool
		cost      *claimCost
	}{
		{"HTTP to the leader", process.Tier{leader}, false, &report.HTTP.Direct},
		{"HTTP to gateways", s.gateways, false, &report.HTTP.Gateway},
		{"websockets to the leader", process.Tier{leader}, true, &report.Websocket.Direct},
		{"websockets to gateways", s.gateways, true, &report.Websocket.Gateway},
	}

	// The ways take turns, each with a new sale.
	for i := range claimRounds * len(ways) {
		way := ways[i%len(ways)]
		sale := s.admitAll(ctx, size{people: s.Connected}, way.servers)
		enter := sale.measure(way.name, "connections", &sale.tally.Connections, func() { sale.order(order{Step: stepEnter, Websocket: way.websocket}) })
		claim := sale.measure(way.name, "claims", &sale.tally.Claims, func() { sale.runStep(stepClaim) })
		sale.readSeats()
		sale.leave()
		if sale.err != nil {
			return nil, sale.err
		}
		sale.outcome.auditSeats(&report.Audit, engine.SeatHeld)

		way.cost.Nodes += claim.each(1e6*claim.NodeCPU) / claimRounds
		way.cost.Gateways += claim.each(1e6*claim.GatewayCPU) / claimRounds
		way.cost.Connecting += enter.each(1e6*enter.NodeCPU) / claimRounds
	}
	for _, c := range []*comparison{&report.HTTP, &report.Websocket} {
		c.Ratio = ratio(c.Direct.Nodes, c.Gateway.Nodes)
		c.WithConnecting = ratio(c.Direct.Nodes+c.Direct.Connecting, c.Gateway.Nodes+c.Gateway.Connecting)
	}
	return report, nil
}

func (r *claimsReport) Print(t *cli.Term) {
	t.Printf("%d rounds of %d buyers, %d claims in flight; %s\n", claimRounds, r.Connected, r.Callers, r.setup())
	table := cli.Table{Header: "NODES' CPU PER BUYER\tDIRECT\tTHROUGH GATEWAYS\tRATIO\tGATEWAYS' CPU", Indent: "  "}
	micros := func(n float64) string { return fmt.Sprintf("%.1f µs", n) }
	add := func(name string, c comparison) {
		table.Add(name+", claim", micros(c.Direct.Nodes), micros(c.Gateway.Nodes), fmt.Sprintf("%.2f", c.Ratio), micros(c.Gateway.Gateways))
		table.Add(name+", with connecting", micros(c.Direct.Nodes+c.Direct.Connecting), micros(c.Gateway.Nodes+c.Gateway.Connecting),
			fmt.Sprintf("%.2f", c.WithConnecting), "")
	}
	add("HTTP", r.HTTP)
	add("websocket", r.Websocket)
	table.Print(t)
	r.PrintAudit(t, false)
}
