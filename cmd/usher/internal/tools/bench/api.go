package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport"
)

// APICmd measures claims through the API. The server and its clients are in this process, with real sockets between them.
type APICmd struct {
	engineFlags `set:"nodes=1"`

	Over     []string      `json:"-" enum:"http,api-port,batch,websocket" default:"http,api-port,batch,websocket" placeholder:"WAY" help:"What to measure, one after the other: http, api-port (the same requests to --api-listen), batch, websocket. Default: all."`
	Clients  int           `json:"clients" default:"64" placeholder:"N" help:"HTTP connections, each with one claim at a time."`
	InFlight int           `json:"in_flight" default:"1000" placeholder:"N" help:"Claims in one batch, and claims in flight on a websocket."`
	Senders  int           `json:"senders,omitempty" placeholder:"N" help:"Connections that send batches, or websockets. Default: 2 for batches, and 1 websocket."`
	Seats    int           `json:"seats" default:"90000" placeholder:"N" help:"Seats of an event. When one event is sold out, the next goes on sale."`
	Duration time.Duration `json:"-" default:"5s" placeholder:"D" help:"How long to measure each, up to 1m."`
	WithKey  bool          `json:"with_key,omitempty" name:"with-key" help:"Call as a shop with a key. To see what keys cost, run with and without it in turns."`
	Real     bool          `json:"real,omitempty" help:"Claim pairs of seats as in a real on-sale: with an admission, a fee, a ticket type, an idempotency key, a per-holder limit and the orphan rule."`
	Best     bool          `json:"best,omitempty" help:"With --real: ask for the best available seats instead of naming them."`
	TLS      string        `json:"tls" name:"tls" enum:"off,kept,new,resumed" default:"off" placeholder:"HOW" help:"Use HTTPS: kept (connections are reused), new (each claim over http and api-port has a new connection and a full handshake), resumed (the same with session resumption). Default: off."`
}

func (*APICmd) Help() string {
	return `With --real, each claim comes from a new buyer. Over http and api-port the buyer sends its own JWT; batches and the websocket come from a shop with a key. Buyers are admitted one event at a time, with the clock stopped.

The CPU time per claim is that of the whole process, including the clients and their half of each TLS handshake. In a CPU profile, pprof's -tagignore 'phase=admit|client' leaves the server's share.`
}

type apiReport struct {
	Bench     string    `json:"bench"`
	HTTP      *apiSpeed `json:"http,omitempty"`
	APIPort   *apiSpeed `json:"api_port,omitempty"`
	Batch     *apiSpeed `json:"batch,omitempty"`
	Websocket *apiSpeed `json:"websocket,omitempty"`
	Attempts  int64     `json:"attempts"` // over all the ways in --over
	faults
	APICmd
	SoldOut bool `json:"sold_out"` // before the time was up
}

type apiSpeed struct {
	ClaimsPerSecond float64 `json:"claims_per_second"`
	Latency
	CPUPerClaim float64 `json:"cpu_us_per_claim"` // of the whole process
	Claims      int64   `json:"claims"`
	Duration    float64 `json:"duration_s"`
	// Limit is the result of httpLimit, for plain claims over HTTP only.
	Limit float64 `json:"limit_per_second,omitempty"`
}

// maxAPIRate is an upper bound on the claims per second, for which events are created.
const maxAPIRate = 500_000

func (c *APICmd) Run(ctx context.Context, t *cli.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	cfg := engine.Config{Payments: map[string]payment.Provider{"sandbox": payment.NewSandbox(0)}}
	return runBenchmark(ctx, t, &c.engineFlags, c.batchSenders()*c.InFlight+c.Clients, cfg, func(e *engine.Engine) (*apiReport, error) {
		return c.measure(ctx, e)
	})
}

func (c *APICmd) validate() error {
	return cmp.Or(
		InRange("--clients", c.Clients, 1, 4096),
		InRange("--in-flight", c.InFlight, 1, 1000),
		InRange("--senders", c.Senders, 0, 64),
		Fault(c.Best && !c.Real, "--best needs --real"),
		InRange("--seats", c.Seats, minSeats(c.Real), MaxSeats),
		InRange("--duration", c.Duration, 1, time.Minute),
	)
}

func (c *APICmd) batchSenders() int { return cmp.Or(c.Senders, 2) }
func (c *APICmd) websockets() int   { return cmp.Or(c.Senders, 1) }

func (c *APICmd) newLoad(ctx context.Context, e *engine.Engine) (l *apiLoad, err error) {
	l = &apiLoad{resume: c.TLS == "resumed"}
	var shop access.Created
	if c.WithKey || c.Real {
		shop, err = e.Access().Create(ctx, access.NewKey{Name: "bench", Role: access.Shop})
		if err != nil {
			return nil, err
		}
		l.headers = "Authorization: Bearer " + shop.Secret + "\r\n"
	}

	// Plain claims need all their events before the clock starts. Real claims open one event for each wave of buyers.
	if !c.Real {
		events := eventsFor(maxAPIRate*float64(len(c.Over)), c.Duration, c.Seats)
		l.stage, err = newStage(ctx, e, plainChart(c.Seats), engine.EventSpec{}, 1, events)
		return l, err
	}
	const eventsOnSale, taxed = 1, false
	evenSeats := c.Seats &^ 1 // seats are sold in pairs
	sale, err := newRealStage(ctx, e, Stadium(evenSeats), eventsOnSale, taxed)
	l.stage = sale.stage
	l.sale = &apiSale{realStage: sale, shop: shop, best: c.Best}
	return l, err
}

func (c *APICmd) measure(ctx context.Context, e *engine.Engine) (rep *apiReport, err error) {
	load, err := c.newLoad(ctx, e)
	if err != nil {
		return nil, err
	}

	cfg := transport.Config{Engine: transport.View(e)}
	cfg.Limits.Callers = transport.CallerLimits{AddressCalls: maxAPIRate, AddressHolds: maxRealSeats} // all buyers have one address
	if c.TLS != "off" {
		cfg.TLS, load.tls, err = loopbackTLS()
		if err != nil {
			return nil, err
		}
	}
	server, err := transport.New(cfg)
	if err != nil {
		return nil, err
	}
	var listeners [2]net.Listener
	for i := range listeners {
		listeners[i], err = net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listeners[i].Close()
	}
	serving, stop := context.WithCancel(ctx)
	served := make(chan error, 2)
	go func() { served <- server.Serve(serving, listeners[0], nil) }()
	go func() { served <- server.ServeAPI(serving, listeners[1]) }()
	defer func() {
		stop()
		err = errors.Join(err, <-served, <-served)
	}()

	rep = &apiReport{Bench: "api", APICmd: *c}
	single := httpCaller{once: c.TLS == "new" || c.TLS == "resumed"}
	err = c.Profiled(func() (err error) {
		for _, way := range c.Over {
			load.address = listeners[0].Addr().String()
			switch way {
			case "http":
				rep.HTTP, err = load.run(ctx, c.Duration, c.Clients, single)
			case "api-port":
				load.address = listeners[1].Addr().String()
				rep.APIPort, err = load.run(ctx, c.Duration, c.Clients, single)
			case "batch":
				rep.Batch, err = load.run(ctx, c.Duration, c.batchSenders(), batchCaller{c.InFlight})
			case "websocket":
				rep.Websocket, err = load.run(ctx, c.Duration, c.websockets(), socketCaller{c.InFlight})
			}
			if err != nil {
				return err
			}
			if load.Err() != nil {
				break // a client's call has failed, which the report will show
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	wantsBaseline := rep.HTTP != nil && !c.Real && load.tls == nil
	if wantsBaseline {
		rep.HTTP.Limit, err = load.httpLimit(ctx, min(c.Duration, time.Second), c.Clients)
		if err != nil {
			return nil, err
		}
	}

	rep.Seats = len(load.SeatIDs)
	rep.Attempts = load.claims
	rep.faults = load.faults
	rep.SoldOut = load.soldOut
	rep.Audit, err = load.Audit(ctx, maxLag, seatTaken, load.Events...)
	return rep, err
}

func (r *apiReport) Print(t *cli.Term) {
	what := "Claims of one seat each"
	switch {
	case r.Best:
		what = "Real claims of the best available pair each"
	case r.Real:
		what = "Real claims of a pair of seats each"
	case r.WithKey:
		what += ", with a key"
	}
	if r.TLS != "off" {
		what += ", " + r.TLS + " TLS connections"
	}
	t.Printf("%s, %s\n", what, r.Setup())
	for _, way := range []struct {
		name  string
		speed *apiSpeed
	}{
		{cli.Counted(r.Clients, "HTTP connection"), r.HTTP},
		{"the same to --api-listen", r.APIPort},
		{fmt.Sprintf("%d × batches of %d", r.batchSenders(), r.InFlight), r.Batch},
		{fmt.Sprintf("%s, %d in flight", cli.Counted(r.websockets(), "websocket"), r.InFlight), r.Websocket},
	} {
		if s := way.speed; s != nil {
			t.Printf("  %-28s %9.0f /s   %s, CPU %.1f µs\n", way.name, s.ClaimsPerSecond, s.Latency.Text(), s.CPUPerClaim)
			if s.Limit > 0 {
				t.Printf("  %-28s %9.0f /s\n", "an empty net/http handler", s.Limit)
			}
		}
	}
	r.PrintAudit(t, r.SoldOut)
}
