package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport"
)

// APICmd measures claims through the API: HTTP requests, batches, and calls over one websocket. The server and its
// clients are in this process, with real sockets between them.
type APICmd struct {
	Replicas `set:"nodes=1"`

	Over     []string      `enum:"http,api-port,batch,websocket" default:"http,api-port,batch,websocket" placeholder:"WAY" help:"What to measure, one after the other: http, api-port (the same requests to --api-listen), batch, websocket. Default: all."`
	Clients  int           `default:"64" placeholder:"N" help:"HTTP connections, each with one claim at a time."`
	InFlight int           `default:"1000" placeholder:"N" help:"Claims in one batch, and claims under way on the websocket."`
	Seats    int           `default:"90000" placeholder:"N" help:"Seats of an event. When one event is sold out, the next goes on sale."`
	Duration time.Duration `default:"5s" placeholder:"D" help:"How long to measure each, up to 1m."`
	WithKey  bool          `name:"with-key" help:"Call as a shop with a key. To see what keys cost, run with and without it in turns."`
	Real     bool          `help:"Claim pairs of seats as in a real on-sale: with an admission, a fee, a ticket type, an idempotency key, a per-holder limit and the orphan rule."`
	TLS      string        `name:"tls" enum:"off,kept,new,resumed" default:"off" placeholder:"HOW" help:"Use HTTPS: kept (connections are reused), new (each claim over http and api-port has a new connection and a full handshake), resumed (the same with session resumption). Default: off."`
}

// Help is the detailed help.
func (*APICmd) Help() string {
	return `With --real, each claim comes from a new buyer. Over http and api-port the buyer sends its own JWT; batches and the websocket come from a shop with a key. Buyers are admitted one event at a time, with the clock stopped.

The CPU time per claim is that of the whole process, including the clients and their half of each TLS handshake. In a CPU profile, pprof's -tagignore 'phase=admit|client' leaves the server's share.`
}

// apiReport has the figures of a run.
type apiReport struct {
	Bench             string    `json:"bench"`
	HTTP              *apiSpeed `json:"http,omitempty"`
	APIPort           *apiSpeed `json:"api_port,omitempty"`
	Batch             *apiSpeed `json:"batch,omitempty"`
	Websocket         *apiSpeed `json:"websocket,omitempty"`
	Attempts          int64     `json:"attempts"` // of all
	DoubleAllocations int64     `json:"double_allocations"`
	LostGrants        int64     `json:"lost_grants"`
	Errors            int64     `json:"errors"`
	FirstError        string    `json:"first_error,omitempty"`
	Nodes             int       `json:"nodes"`
	Clients           int       `json:"clients"`
	InFlight          int       `json:"in_flight"`
	Seats             int       `json:"seats"`
	LogStore          string    `json:"log_store"`
	WithKey           bool      `json:"with_key,omitempty"`
	Real              bool      `json:"real,omitempty"`
	TLS               string    `json:"tls"`
	SoldOut           bool      `json:"sold_out"` // before the time was up
}

// apiSpeed has the figures of one way to call the API.
type apiSpeed struct {
	ClaimsPerSecond float64 `json:"claims_per_second"`
	P50             float64 `json:"p50_ms"`
	P99             float64 `json:"p99_ms"`
	Max             float64 `json:"max_ms"`
	CPUPerClaim     float64 `json:"cpu_us_per_claim"` // of the whole process
	Claims          int64   `json:"claims"`
	Duration        float64 `json:"duration_s"`
	// Limit is how many requests a second the same clients make of an empty handler of net/http, for plain claims over HTTP only.
	Limit float64 `json:"limit_per_second,omitempty"`
}

const maxAPIRate = 500_000 // claims a second

// Run measures and reports; it fails on any error or double allocation.
func (c *APICmd) Run(ctx context.Context, t *term.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	var rep *apiReport
	err := c.WithEngine(ctx, c.InFlight+c.Clients, engine.Config{}, func(e *engine.Engine) (err error) {
		rep, err = c.measure(ctx, e)
		return err
	})
	if err != nil {
		return err
	}
	return c.report(t, rep)
}

func (c *APICmd) validate() error {
	switch {
	case c.Clients < 1 || c.Clients > 4096:
		return fmt.Errorf("--clients %d: want 1 to 4096", c.Clients)
	case c.InFlight < 1 || c.InFlight > 1000:
		return fmt.Errorf("--in-flight %d: want 1 to 1000", c.InFlight)
	case c.Seats < 1 || c.Seats > 1_000_000:
		return fmt.Errorf("--seats %d: want 1 to 1000000", c.Seats)
	case c.Real && c.Seats < stadiumRow:
		return fmt.Errorf("--seats %d: want at least %d with --real", c.Seats, stadiumRow)
	case c.Duration <= 0 || c.Duration > time.Minute:
		return fmt.Errorf("--duration %v: want at most 1m", c.Duration)
	}
	return c.Replicas.Check()
}

// events returns how many events the whole run needs.
func (c *APICmd) events() int {
	n := math.Ceil(maxAPIRate*c.Duration.Seconds()*float64(len(c.Over))/float64(c.Seats)) + 1
	return int(min(n, maxBenchEvents, math.Ceil(maxBenchSeats/float64(c.Seats))))
}

// newLoad creates the events and the key that the claims need.
func (c *APICmd) newLoad(ctx context.Context, e *engine.Engine) (l *apiLoad, err error) {
	l = &apiLoad{resume: c.TLS == "resumed"}
	var shop access.Created
	if c.WithKey || c.Real {
		if shop, err = e.Access().Create(ctx, access.NewKey{Name: "bench", Role: access.Shop}); err != nil {
			return nil, err
		}
		l.headers = "Authorization: Bearer " + shop.Secret + "\r\n"
	}
	if !c.Real {
		l.stage, err = newStage(ctx, e, c.Seats, c.events())
		return l, err
	}
	sale, err := newRealStage(ctx, e, stadium(c.Seats&^1), 1)
	l.stage, l.sale = sale.stage, &apiSale{sale, shop}
	return l, err
}

// measure serves the engine on a port of this machine, and lets clients claim seats in each way.
func (c *APICmd) measure(ctx context.Context, e *engine.Engine) (rep *apiReport, err error) {
	load, err := c.newLoad(ctx, e)
	if err != nil {
		return nil, err
	}
	cfg := transport.Config{Engine: transport.View(e)}
	cfg.Limits.Callers = transport.CallerLimits{AddressCalls: maxAPIRate, AddressHolds: maxRealSeats} // all buyers have one address
	if c.TLS != "off" {
		if cfg.TLS, load.tls, err = loopbackTLS(); err != nil {
			return nil, err
		}
	}
	server, err := transport.New(cfg)
	if err != nil {
		return nil, err
	}
	var listeners [2]net.Listener
	for i := range listeners {
		if listeners[i], err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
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
	rep = &apiReport{
		Bench: "api", Nodes: c.Nodes, Clients: c.Clients, InFlight: c.InFlight, Seats: len(load.ids), LogStore: c.LogStore,
		WithKey: c.WithKey, Real: c.Real, TLS: c.TLS,
	}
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
				rep.Batch, err = load.run(ctx, c.Duration, 2, batchCaller{c.InFlight})
			case "websocket":
				rep.Websocket, err = load.run(ctx, c.Duration, 1, socketCaller{c.InFlight})
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if rep.HTTP != nil && err == nil && !c.Real && load.tls == nil {
		rep.HTTP.Limit, err = load.httpLimit(ctx, min(c.Duration, time.Second), c.Clients)
	}
	if err := errors.Join(err, e.Err(), ctx.Err()); err != nil {
		return nil, err
	}
	for _, s := range []*apiSpeed{rep.HTTP, rep.APIPort, rep.Batch, rep.Websocket} {
		if s != nil {
			rep.Attempts += s.Claims
		}
	}
	rep.DoubleAllocations, rep.Errors, rep.SoldOut = load.doubles.Load(), load.errors.Load(), load.soldOut.Load()
	if p := load.first.Load(); p != nil {
		rep.FirstError = (*p).Error()
	}
	rep.LostGrants, err = load.countDiffering(ctx, unavailable)
	return rep, err
}

func (c *APICmd) report(t *term.Term, r *apiReport) error {
	if err := c.WriteReport(t, r, r.print); err != nil {
		return err
	}
	switch {
	case r.DoubleAllocations > 0:
		return fmt.Errorf("%s allocated twice", term.Counted(int(r.DoubleAllocations), "seat"))
	case r.Errors > 0:
		return fmt.Errorf("%d calls failed, the first with: %s", r.Errors, r.FirstError)
	case r.LostGrants > 0:
		return fmt.Errorf("%s not in the engine's seat map", term.Counted(int(r.LostGrants), "granted seat"))
	}
	return nil
}

func (r *apiReport) print(t *term.Term) {
	what := "Claims of one seat each"
	switch {
	case r.Real:
		what = "Real claims of a pair of seats each"
	case r.WithKey:
		what += ", with a key"
	}
	if r.TLS != "off" {
		what += ", " + r.TLS + " TLS connections"
	}
	t.Printf("%s, %s, log store %s\n", what, term.Counted(r.Nodes, "node"), r.LogStore)
	for _, way := range []struct {
		name  string
		speed *apiSpeed
	}{
		{term.Counted(r.Clients, "HTTP connection"), r.HTTP},
		{"the same to --api-listen", r.APIPort},
		{fmt.Sprintf("2 × batches of %d", r.InFlight), r.Batch},
		{fmt.Sprintf("1 websocket, %d under way", r.InFlight), r.Websocket},
	} {
		if s := way.speed; s != nil {
			t.Printf("  %-28s %9.0f /s   p50 %.2f ms, p99 %.2f ms, max %.2f ms, CPU %.1f µs\n", way.name, s.ClaimsPerSecond, s.P50, s.P99, s.Max, s.CPUPerClaim)
			if s.Limit > 0 {
				t.Printf("  %-28s %9.0f /s\n", "an empty net/http handler", s.Limit)
			}
		}
	}
	t.Printf("  double allocations %d, lost grants %d\n", r.DoubleAllocations, r.LostGrants)
	if r.SoldOut {
		t.Printf("  All seats were sold before the time was up.\n")
	}
}
