// Package demo is usher demo: a cluster of three nodes in this process, a stadium and a theatre on sale, and an engine panel on
// which a visitor starts a rush, breaks nodes and audits the result. Package cluster has the nodes, and package rush the crowd
// and its audit.
//
// Begin with [Cmd.Run]. A rush is a simulated on-sale with a huge crowd. Between rushes, a few everyday buyers keep the shows
// alive (crowd.go).
package demo

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/heap"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/console"
	"github.com/usherhq/usher/transport/web"
)

const (
	demoListen   = "127.0.0.1:8080"
	startTimeout = 2 * time.Minute
	// sandboxPayments is how many payments the sandbox remembers: those of about two rushes. It can still refund those that it has
	// forgotten.
	sandboxPayments = 1 << 15
)

type Cmd struct {
	Listen          string        `default:"127.0.0.1:8080" placeholder:"ADDR" help:"Address of the page and the API. If the default is taken, another port is chosen."`
	AdminListen     string        `default:"127.0.0.1:9090" placeholder:"ADDR" help:"Address of the operations listener. If the default is taken, another port is chosen. \"off\" for none."`
	Chart           cli.File      `placeholder:"FILE" help:"A seat map of your own instead of the stadium and the theatre, in any form that usher chart import reads."`
	Data            string        `placeholder:"DIR" help:"Keep the data in this directory, and continue with it next time. Default: a temporary directory."`
	BuyersPerSecond float64       `default:"30" placeholder:"N" help:"How many buyers come a second on average, up to 1000, besides a rush. Fewer come while the whole demo needs more than about one core."`
	NoBuyers        bool          `help:"Simulate no buyers unless you start a rush, and have the seats to yourself."`
	Duration        time.Duration `placeholder:"D" help:"End after this time. Default: run until Ctrl-C, or with --rush until it is sold out."`
	Rush            bool          `help:"Start a rush at once, audit it when it is sold out, and end. The exit code is 1 if a seat was sold twice or a sale was lost."`
	Failover        bool          `help:"With --rush: kill the leader when a third of the seats is sold, and restart it at two thirds."`
	NoWaitingRoom   bool          `help:"With --rush: let the whole crowd claim seats at once."`
	JSON            bool          `name:"json" help:"Report at the end as one line of JSON on standard output. Everything else goes to standard error."`
	cli.CharsetFlag
}

func (c *Cmd) Run(ctx context.Context, t *cli.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	heap.SetSlack(heap.DemoSlack)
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

	d := &demo{cmd: c, messages: &messages{w: out}, halls: halls}
	if err := d.listen(); err != nil {
		return err
	}
	defer server.CloseListeners(d.public, d.operators)
	if err := d.openCluster(dir, t); err != nil {
		return err
	}
	runErr := d.run(ctx)
	closeErr := d.cluster.Close()
	if err := errors.Join(runErr, closeErr); err != nil {
		return err
	}
	if c.Rush && d.result == nil {
		return errors.New("the demo has ended before the rush began")
	}

	if c.JSON {
		if err := t.JSON(d.report()); err != nil {
			return err
		}
	}
	return d.result.err()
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
	case c.Failover && !c.Rush:
		return errors.New("--failover needs --rush")
	case c.NoWaitingRoom && !c.Rush:
		return errors.New("--no-waiting-room needs --rush")
	}
	return nil
}

type demo struct {
	cmd       *Cmd
	messages  *messages
	halls     []*demoHall
	public    net.Listener
	operators net.Listener // nil with --admin-listen off
	cluster   *cluster.Cluster
	payments  map[string]payment.Provider
	opened    chan struct{}          // closed once onSale is set
	onSale    atomic.Pointer[onSale] // nil until the shows are on sale
	cpuUse    cpuUse
	result    *rushResult // of --rush; nil without it
}

// onSale holds the state of the demo that exists only once the shows are on sale.
type onSale struct {
	shows    []*show
	crowd    *crowd // nil without buyers
	controls *controls
}

func (d *demo) listen() (err error) {
	say := func(what string) { d.messages.printf("%s.", what) }
	d.public, err = server.ListenNear("--listen", d.cmd.Listen, demoListen, say)
	if err != nil {
		return err
	}
	d.operators, err = server.ListenAdmin(d.cmd.AdminListen, say)
	if err != nil {
		server.CloseListeners(d.public)
	}
	return err
}

// openCluster gives all nodes the same payment provider and mail server, as in a real cluster.
func (d *demo) openCluster(dir string, t *cli.Term) (err error) {
	url := server.URLOf(d.public)
	sent := &inbox{publicURL: url}
	d.payments = map[string]payment.Provider{
		demoMethod: payment.NewSandbox(sandboxPayments), "cash": payment.NewCounter("cash"), "card": payment.NewCounter("card"),
	}
	d.cluster, err = cluster.Open(cluster.Config{
		Dir: dir, API: url,
		Log: slog.New(slog.NewTextHandler(t.Err, &slog.HandlerOptions{Level: slog.LevelError})),
		// The engines get no logger: the reason for a halt is returned as an error, and Raft's messages do not help those who
		// watch a demo.
		Engine: engine.Config{Mail: sent, LocalSandbox: true, Payments: d.payments},
		Configure: func(n *server.Node, nodeDir string) {
			n.NoConsole = true // in favor of the one with a link back to the demo
			n.Config = transport.Config{
				Page:    pages{web.HandlerWithBanner(d.pageBanner).(buyersPage), sent},
				Console: console.HandlerWithBanner(d.consoleBanner),
				Checkup: d.checkup(n, nodeDir),
				SignIn:  transport.SignIn{URL: url[:len(url)-1]}, // without the final slash
				// Otherwise the first key that a visitor creates would close the page and the console. onlyLocal keeps strangers out.
				TrustCallers: true,
			}
		},
	})
	return err
}

func (d *demo) checkup(n *server.Node, dir string) func(context.Context) transport.Checkup {
	started := time.Now()
	settings := server.DoctorSettings{Payments: slices.Sorted(maps.Keys(d.payments)), LocalSandbox: true, TrustCallers: true, PeersInsecure: true, DataDir: dir}
	if d.operators != nil {
		local, _ := server.IsLoopback(d.operators.Addr().String()) // the address of a listener is valid
		settings.OpenOperations = !local
	}
	return func(ctx context.Context) transport.Checkup {
		doctor := server.Doctor{Started: started, DoctorSettings: settings, Engine: n.Engine, Metrics: n.Registry}
		return doctor.Examine(ctx)
	}
}

// run serves the demo. It returns an error if a node halts or a listener fails.
func (d *demo) run(interrupted context.Context) error {
	running, ctx := errgroup.WithContext(d.cluster.Context())
	serving, stopServing := context.WithCancel(ctx)
	mux := http.NewServeMux()
	nodes := d.cluster.Handler()
	d.opened = make(chan struct{})
	mux.Handle("/", nodes)
	mux.Handle("GET /{$}", d.frontPage(nodes))
	mux.Handle(panelPath, d.panelHandler())
	running.Go(func() error { return d.cluster.Serve(serving, d.public, onlyLocal(mux)) })
	if d.operators != nil {
		running.Go(func() error { return d.cluster.Serve(serving, d.operators, d.cluster.OpsHandler()) })
	}

	// An interrupt stops the selling first. The listeners close only after that.
	running.Go(func() error {
		defer stopServing()
		selling, stopSelling := context.WithCancel(ctx)
		defer stopSelling()
		defer context.AfterFunc(interrupted, stopSelling)()
		err := d.sellShows(selling)
		if errors.Is(err, context.Canceled) {
			return nil
		}
		return err
	})
	err := running.Wait()
	if halted := context.Cause(d.cluster.Context()); halted != nil && !errors.Is(halted, context.Canceled) {
		return halted // err is only a consequence
	}
	return err
}

func (d *demo) sellShows(ctx context.Context) error {
	sale, err := d.openShows(ctx)
	if err != nil {
		return err
	}
	d.onSale.Store(sale)
	close(d.opened)
	d.messages.welcome(d)

	var background sync.WaitGroup
	defer background.Wait()
	defer sale.controls.close()
	ctx, end := context.WithCancel(ctx)
	defer end()
	d.cpuUse.start()
	if d.cmd.Duration > 0 {
		defer time.AfterFunc(d.cmd.Duration, end).Stop()
	}
	background.Go(func() { sale.controls.meter.run(ctx) })
	if sale.crowd != nil {
		background.Go(func() { sale.crowd.run(ctx) })
		background.Go(func() { d.paceBuyers(ctx, sale.crowd) })
	}

	if d.cmd.Rush {
		d.result, err = d.playRush(ctx, sale.controls)
		return err
	}
	<-ctx.Done()
	return nil
}

func (d *demo) openShows(ctx context.Context) (*onSale, error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	if err := d.cluster.WaitReady(ctx); err != nil {
		return nil, err
	}
	shows, err := openHalls(ctx, d.cluster.Engine, d.messages, time.Now(), d.halls...)
	if err != nil {
		return nil, err
	}
	sale := &onSale{shows: shows}
	sale.controls, err = newControls(ctx, d.cluster, d.messages, d.halls[0], shows[0].id)
	if err != nil {
		return nil, err
	}
	if !d.cmd.NoBuyers && d.cmd.BuyersPerSecond > 0 {
		sale.crowd = newCrowd(d.cluster.Engine, shows, d.cmd.BuyersPerSecond)
		sale.crowd.onClaim = sale.controls.meter.countClaim
	}
	return sale, nil
}

func (d *demo) paceBuyers(ctx context.Context, c *crowd) {
	for cli.Sleep(ctx, time.Second) {
		c.setPace(d.cpuUse.measure())
	}
}

type report struct {
	Demo     string  `json:"demo"`
	Duration float64 `json:"duration_s"`
	Cores    float64 `json:"cores"` // used by the whole process, on average
	*rushResult
	crowdCounts
}

func (d *demo) report() report {
	r := report{Demo: "stadium", rushResult: d.result}
	r.Duration, r.Cores = d.cpuUse.total()
	if sale := d.onSale.Load(); sale != nil && sale.crowd != nil {
		r.crowdCounts = sale.crowd.counts()
	}
	return r
}
