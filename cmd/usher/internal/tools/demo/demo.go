// Package demo is usher demo: a stadium and a theatre on sale in this process, a crowd of simulated buyers, and messages about both.
// Begin with [Cmd.Run]; crowd.go lets buyers in, buyer.go has one buyer's visit, and soldout.go the sold-out night.
// chart_*.go draw the venues, run.go has the theatre's season, and inbox.go shows the mail.
package demo

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/web"
)

const (
	demoListen     = "127.0.0.1:8080"
	startTimeout   = 2 * time.Minute
	statusInterval = 10 * time.Second
)

// Cmd shows Usher at work.
type Cmd struct {
	Listen          string        `default:"127.0.0.1:8080" placeholder:"ADDR" help:"Address of the page and the API. If the default is taken, another port is chosen."`
	AdminListen     string        `default:"127.0.0.1:9090" placeholder:"ADDR" help:"Address of the operations listener. If the default is taken, another port is chosen. \"off\" for none."`
	Chart           cli.File      `placeholder:"FILE" help:"A seat map of your own instead of the stadium and the theatre, in any form that usher chart import reads."`
	Data            string        `placeholder:"DIR" help:"Keep the data in this directory, and continue with it next time. Default: a temporary directory."`
	BuyersPerSecond float64       `default:"30" placeholder:"N" help:"How many buyers come a second on average, up to 1000. Fewer come while the whole demo needs more than about one core."`
	NoBuyers        bool          `help:"Simulate no buyers, and have the seats to yourself."`
	Duration        time.Duration `placeholder:"D" help:"End after this time. Default: run until Ctrl-C."`
	JSON            bool          `name:"json" help:"Report at the end as one line of JSON on standard output. Everything else goes to standard error."`
}

// Run shows the demo until ctx ends or its time is up.
func (c *Cmd) Run(ctx context.Context, t *cli.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	halls, err := c.halls(t)
	if err != nil {
		return err
	}
	dir, remove, err := cli.DirOrTemporary(c.Data, "usher-demo-")
	if err != nil {
		return err
	}
	defer remove()
	out := t.Out
	if c.JSON {
		out = t.Err
	}
	d := &demo{cmd: c, messages: &messages{w: out}, dir: dir, halls: halls}
	s, err := c.open(dir, out, t, web.HandlerWithBanner(d.banner.markup))
	if err != nil {
		return err
	}
	d.site = s
	err = errors.Join(d.run(ctx), s.Engine.Close())
	if err == nil && c.JSON {
		err = t.JSON(d.report())
	}
	return err
}

func (c *Cmd) validate() error {
	local, err := server.IsLoopback(c.Listen)
	switch {
	case err != nil:
		return fmt.Errorf("--listen: %w", err)
	case !local:
		return fmt.Errorf("--listen %s can be reached from other machines; the demo is for this one only", c.Listen)
	case c.BuyersPerSecond < 0 || c.BuyersPerSecond > 1000:
		return fmt.Errorf("--buyers-per-second %v: want 0 to 1000", c.BuyersPerSecond)
	case c.Duration < 0:
		return fmt.Errorf("--duration %v is negative", c.Duration)
	}
	return nil
}

// open opens listeners and the engine.
func (c *Cmd) open(dir string, out *cli.Output, t *cli.Term, page http.Handler) (*server.Node, error) {
	say := func(what string) { fmt.Fprintf(out, "%s.\n", what) }
	ln, err := server.ListenNear("--listen", c.Listen, demoListen, say)
	if err != nil {
		return nil, err
	}
	ops, err := server.ListenAdmin(c.AdminListen, say)
	if err != nil {
		server.CloseListeners(ln)
		return nil, err
	}
	log := slog.New(slog.NewTextHandler(t.Err, &slog.HandlerOptions{Level: slog.LevelError}))
	sent := &inbox{publicURL: server.URLOf(ln)}
	s := &server.Node{Site: &server.Site{Log: log, Listener: ln, Operators: ops, Config: transport.Config{Page: pages{page.(buyersPage), sent}}}}
	// The engine gets no logger: the reason why it halts is returned as its error, and Raft's
	// messages about elections do not help those who watch a demo.
	return s, s.Open(context.Background(), engine.Config{Dir: dir, Replicas: 3, Mail: sent, Payments: map[string]payment.Provider{demoMethod: payment.NewSandbox(0)}})
}

// demo is a running demonstration.
type demo struct {
	cmd      *Cmd
	site     *server.Node
	messages *messages
	dir      string
	halls    []*demoHall
	banner   banner
	cpuUse   cpuUse
	crowd    *crowd // nil without buyers
	shows    []*show
}

// run serves requests, and lets the buyers in once the shows are on sale.
func (d *demo) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var background sync.WaitGroup
	failed := make(chan error, 1)
	background.Go(func() {
		if err := d.sellShows(ctx); err != nil && ctx.Err() == nil {
			failed <- err
		}
		cancel() // sellShows has ended: its time is up, or it failed
	})
	err := d.site.Serve(ctx)
	cancel()
	background.Wait()
	select {
	case e := <-failed:
		err = errors.Join(err, e)
	default:
	}
	return err
}

// sellShows puts the shows on sale, prints what there is to see, and lets buyers buy until ctx
// ends.
func (d *demo) sellShows(ctx context.Context) error {
	ready, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := d.site.Engine.WaitReady(ready); err != nil {
		return err
	}
	var err error
	if d.shows, err = openHalls(ready, d.site.Engine, d.halls); err != nil {
		return err
	}
	if !d.cmd.NoBuyers && d.cmd.BuyersPerSecond > 0 {
		d.crowd = newCrowd(d.site.Engine, d.shows, d.cmd.BuyersPerSecond)
	}
	d.banner.onSale.Store(&onSale{d.shows, d.crowd})
	d.messages.welcome(d)
	if d.cmd.Duration > 0 {
		var end context.CancelFunc
		ctx, end = context.WithTimeout(ctx, d.cmd.Duration)
		defer end()
	}
	d.cpuUse.start()
	var crowd sync.WaitGroup
	if d.crowd != nil {
		crowd.Go(func() { d.crowd.run(ctx) })
	}
	d.watch(ctx)
	crowd.Wait()
	return nil
}

// watch lets fewer buyers come while the process needs too much CPU time, and prints the status every statusInterval.
func (d *demo) watch(ctx context.Context) {
	second := time.NewTicker(time.Second)
	defer second.Stop()
	lastStatusAt := time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case <-second.C:
		}
		pace := d.cpuUse.measure()
		if d.crowd != nil {
			d.crowd.setPace(pace)
		}
		if time.Since(lastStatusAt) >= statusInterval {
			lastStatusAt = time.Now()
			d.messages.status(ctx, d)
		}
	}
}

// report has the results of the demo.
type report struct {
	Demo     string  `json:"demo"`
	Duration float64 `json:"duration_s"`
	Cores    float64 `json:"cores"` // used by the whole process, on average
	crowdCounts
}

func (d *demo) report() report {
	r := report{Demo: "stadium"}
	r.Duration, r.Cores = d.cpuUse.total()
	if d.crowd != nil {
		r.crowdCounts = d.crowd.counts()
	}
	return r
}
