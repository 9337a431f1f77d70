// Package crowd is usher bench crowd: an on-sale over real sockets, against nodes and gateways in processes of their own.
//
// onsale.go, scaling.go, claims.go and costs.go are the scenarios. They build on site.go, which starts the processes, and sale.go,
// which drives the phases of a sale. checks.go judges the outcome. people*.go simulates the people, in processes of their own.
package crowd

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/internal/process"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
)

// socketsPerProcess is the most sockets that any one process is asked to hold. With a limit of 20,000 open files, a server accepts
// 15,750 websockets, and keeps some of them in reserve.
const socketsPerProcess = 12_000

type Cmd struct {
	Scenario      string        `json:"scenario" enum:"onsale,scaling,claims,costs" default:"onsale" help:"What to measure: onsale, scaling, claims or costs."`
	People        int           `json:"people" default:"20000" placeholder:"N" help:"People in the line (20000)."`
	Connected     int           `json:"connected" default:"2000" placeholder:"N" help:"How many of them keep a websocket open (2000)."`
	Watchers      int           `json:"watchers" default:"200" placeholder:"N" help:"How many of the connected follow the seats throughout the sale (200)."`
	Polls         int           `json:"polls_per_second" default:"1000" placeholder:"N" help:"Fetches of the progress document per second of the sale (1000)."`
	Admissions    int           `json:"admissions_per_second" default:"20" placeholder:"N" help:"Buyers admitted per second (20)."`
	Duration      time.Duration `json:"-" default:"5s" placeholder:"D" help:"How long the sale runs before the failures, and again after them (5s)."`
	Seats         int           `json:"seats" default:"50000" placeholder:"N" help:"Seats of the event (50000)."`
	Nodes         int           `json:"nodes" default:"3" placeholder:"N" help:"Nodes: 1, 3 or 5 (3). A single one is not killed."`
	Gateways      int           `json:"gateways" default:"2" placeholder:"N" help:"Gateways (2). A single one is not killed. With 0, people connect to the nodes."`
	Callers       int           `json:"callers" default:"1024" placeholder:"N" help:"Calls in flight while people join, connect, fetch places, or claim in the claims scenario (1024)."`
	TLS           bool          `json:"tls,omitempty" name:"tls" help:"Connect to the gateways over TLS, with a full handshake for each connection."`
	NodeBinary    string        `json:"node_binary,omitempty" placeholder:"FILE" help:"Run the nodes from this usher, such as another release. Default: this one."`
	GatewayBinary string        `json:"gateway_binary,omitempty" placeholder:"FILE" help:"Run the gateways from this usher. Default: this one."`
	Profiles      string        `json:"-" placeholder:"DIR" help:"Save a CPU profile of each node and gateway for each phase in this directory."`
	Dir           string        `json:"-" placeholder:"DIR" help:"A new or empty directory for the processes' data and logs. It is kept. Default: a temporary directory."`
	cli.JSONFlag  `json:"-"`
	bench.RequestsFlag
}

func (*Cmd) Help() string {
	return `Nodes, gateways and the load are processes on loopback. It needs Linux. Every person has a buyer token. docs/operations/capacity.md has results.

onsale: People join the lobby, are drawn, and wait. Those without a websocket fetch their place once, and connect when the progress document says that their turn is near; each load process acts as their CDN. Admitted buyers pick a pair on the live map, claim it and pay. Halfway, one gateway and the leader are killed. At the end, all connected people follow the seats. The command fails if a place was lost, a seat was sold twice, or anybody's map is wrong.

scaling: Compares the nodes' CPU time for the same sale to this crowd and to a hundredth of it.

claims: Compares the nodes' CPU time for the claims of --connected buyers, each on a connection of its own, through gateways and directly.

costs: Measures one thing at a time, without failures. --people join and fetch their places, both as the page does and by ticket. --connected of them open a websocket, and as many buyers claim. Then --watchers open the page's websocket and follow the seats, while --admissions buyers a second claim for --duration.

With --requests, that share of the lobby asks for its pair when it joins. These buyers accept the hold that their admission has made, and pay without a live map, unless they are --watchers. One in 20 names too low a price, and then uses the map. The command fails if any other request gets no hold. In the costs scenario, only the joins and places have requests.

The full size needs about 12 GB of memory and 20,000 open files per process:

  usher bench crowd --people 1000000 --connected 80000 --gateways 8`
}

func (c *Cmd) Run(ctx context.Context, t *cli.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	if !process.Supported {
		return errors.New("usher bench crowd needs Linux: it connects from many loopback addresses, and measures processes through /proc")
	}
	dir, remove, err := bench.EmptyDir(c.Dir)
	if err != nil {
		return err
	}
	defer remove()
	s := &site{Cmd: c, term: t}
	s.dir, err = filepath.Abs(dir)
	if err != nil {
		return err
	}

	var report bench.Report
	err = process.Lab{Dir: s.dir}.Run(ctx, func(ctx context.Context, lab *process.Lab) (err error) {
		if err = s.start(ctx, lab); err == nil {
			scenarios := map[string]func(context.Context) (bench.Report, error){"onsale": s.onsale, "scaling": s.scaling, "claims": s.claims, "costs": s.costs}
			report, err = scenarios[c.Scenario](ctx)
		}
		return err
	})
	if err != nil {
		return err
	}
	return bench.Conclude(t, c.JSON, report)
}

func (c *Cmd) validate() error {
	hasGatewayFlags := c.TLS || c.GatewayBinary != ""
	err := cmp.Or(
		bench.InRange("--people", c.People, 1, 10_000_000),
		bench.InRange("--connected", c.Connected, 1, min(c.People, 1_000_000)),
		bench.InRange("--polls", c.Polls, 1, 1_000_000),
		bench.InRange("--admissions", c.Admissions, 1, 1000),
		bench.InRange("--duration", c.Duration, time.Second, bench.MaxDuration),
		bench.InRange("--seats", c.Seats, buyer.RowSeats, bench.MaxSeats),
		bench.Fault(c.Seats%2 != 0, "--seats %d: want an even number, since everybody buys a pair", c.Seats),
		bench.Fault(c.Nodes != 1 && c.Nodes != 3 && c.Nodes != 5, "--nodes %d: want 1, 3 or 5", c.Nodes),
		bench.InRange("--gateways", c.Gateways, 0, 100),
		bench.Fault(c.Gateways == 0 && hasGatewayFlags, "--gateways 0: --tls and --gateway-binary need a gateway"),
		bench.InRange("--callers", c.Callers, 1, 4096),
		c.CheckRequests(),
	)

	if c.Scenario == "claims" {
		return cmp.Or(err,
			bench.Fault(c.Gateways == 0, "--gateways 0: the claims scenario needs a gateway"),
			bench.Fault(c.Requests > 0, "--requests: nobody waits in the claims scenario"),
			bench.InRange("--connected", c.Connected, 1, min(c.Seats/2, socketsPerProcess)),
		)
	}
	if c.Scenario == "costs" {
		return cmp.Or(err,
			bench.InRange("--connected", c.Connected, 1, min(c.Seats/2, c.People-1)),
			bench.InRange("--watchers", c.Watchers, 1, 1_000_000),
			bench.InRange("--duration", c.Duration, time.Second, time.Minute), // unused admissions expire
			bench.InRange("--seats", c.Seats, 2*c.pacedBuyers(), bench.MaxSeats),
		)
	}

	// The event must not sell out. It needs a pair for everybody who may be admitted, and finalChanges more seats to block at the end.
	const stoppingSeconds, failoverSeconds = 2, 30                       // the latter also allow for pauses on a busy machine
	buyers := int(c.Duration.Seconds()+stoppingSeconds) * c.Admissions   // admitted in one --duration
	mostAdmitted := min(c.People, 2*buyers+failoverSeconds*c.Admissions) // the sale lasts for --duration twice
	seats := 2*mostAdmitted + finalChanges
	return cmp.Or(err,
		bench.InRange("--watchers", c.Watchers, 0, c.Connected),
		bench.Fault(c.Seats < seats, "--seats %d: want at least %d, so that the event does not sell out", c.Seats, seats),
		bench.Fault(c.Scenario == "scaling" && c.People < scale*buyers,
			"--people %d: want at least %d, so that a hundredth of them lasts for the sale", c.People, scale*buyers),
	)
}
