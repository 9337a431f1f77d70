package bench

import (
	"cmp"
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// LeaseCmd lets many callers lease random seats of one event. Some holders release early, renew, or come back too late.
type LeaseCmd struct {
	engineFlags

	Attempts int64 `json:"-" required:"" placeholder:"N" help:"How many leases to attempt. It ends after 10 minutes in any case."`
	Clients  *int  `json:"clients" placeholder:"N" help:"Callers, each with one call at a time. Default: 4096, or 64 with --batch."`
	Batch    int   `json:"batch,omitempty" placeholder:"N" help:"Attempts in each call, for applications that embed the engine. Default: each is a call of its own."`
	Seats    int   `json:"seats" default:"90000" placeholder:"N" help:"Seats of the event."`
}

type leaseReport struct {
	Bench string `json:"bench"`
	totals
	P50    float64 `json:"p50_ms"` // of a granted lease
	P99    float64 `json:"p99_ms"`
	AllP50 float64 `json:"all_p50_ms"` // of all attempts, refused ones included
	AllP99 float64 `json:"all_p99_ms"`
	Max    float64 `json:"max_ms"`
	faults         // errors, and seats that two leases had at once
	leaseCounts
	LeaseCmd
	StuckSeats int64 `json:"stuck_seats"` // not available though every lease has ended
	LeaseMS    int64 `json:"lease_ms"`
}

type leaseCounts struct {
	Renewed      int64 `json:"renewed"`
	Released     int64 `json:"released"`
	LateRefused  int64 `json:"late_refused"`  // extensions with an old token that were refused
	LateIgnored  int64 `json:"late_ignored"`  // releases of ended leases: they change nothing, and are not errors
	LateBelieved int64 `json:"late_believed"` // calls with the token of an ended lease that succeeded
}

const (
	leaseTTL         = time.Second
	maxLeaseAttempts = 1_000_000_000
)

func (c *LeaseCmd) Run(ctx context.Context, t *cli.Term) error {
	c.Clients = clientsOr(c.Clients, c.Batch)
	if err := c.validate(); err != nil {
		return err
	}
	return runBenchmark(ctx, t, &c.engineFlags, *c.Clients*max(1, c.Batch), engine.Config{}, func(e *engine.Engine) (*leaseReport, error) {
		return c.measure(ctx, e)
	})
}

func (c *LeaseCmd) validate() error {
	return cmp.Or(
		InRange("--attempts", c.Attempts, 1, maxLeaseAttempts),
		InRange("--clients", *c.Clients, 1, maxClients),
		InRange("--batch", c.Batch, 0, maxBatch),
		InRange("--seats", c.Seats, 1, MaxSeats),
	)
}

func (c *LeaseCmd) measure(ctx context.Context, e *engine.Engine) (*leaseReport, error) {
	stage, err := newStage(ctx, e, plainChart(c.Seats), engine.EventSpec{}, 1, 1)
	if err != nil {
		return nil, err
	}
	l := &leaseLoad{stage: stage, cmd: c, ledger: newLeaseLedger(8 * runtime.GOMAXPROCS(0))}

	// The measured time ends with the last attempt. Clients finish their scheduled renewals and releases afterwards.
	var finishing sync.WaitGroup
	err = c.Profiled(func() error {
		l.start = time.Now()
		l.Run(ctx, *c.Clients, MaxDuration, func(_ context.Context, w worker) error {
			client := l.client(ctx, w)
			client.work()
			finishing.Go(client.finish)
			return nil
		})
		return nil
	})
	finishing.Wait()
	if err != nil {
		return nil, err
	}

	report := &leaseReport{Bench: "lease", totals: l.Totals(), leaseCounts: l.counts, LeaseCmd: *c, LeaseMS: leaseTTL.Milliseconds()}
	report.AllP50 = report.All.P50
	report.P50 = report.Won.P50
	report.AllP99 = report.All.P99
	report.P99 = report.Won.P99
	report.Max = report.All.Max
	report.Audit = l.ledger.verify()
	report.AddErrors(&l.load)

	// The stage's own ledger is empty, because leases are recorded in l.ledger. So each "lost grant" is a seat that is still taken.
	stuck, err := stage.Audit(ctx, 2*leaseTTL+maxLag, seatTaken, stage.Events...)
	report.StuckSeats = stuck.LostGrants
	return report, err
}

func (r *leaseReport) Verdict() error {
	return cmp.Or(
		r.faults.Verdict(),
		Fault(r.LateBelieved > 0, "%s accepted after the holder's lease had ended", cli.Counted(int(r.LateBelieved), "call")),
		Fault(r.StuckSeats > 0, "%s still taken after all leases had ended", cli.Counted(int(r.StuckSeats), "seat")),
	)
}

func (r *leaseReport) Print(t *cli.Term) {
	t.Printf("%d clients, %s, %.2f s\n", *r.Clients, r.Setup(), r.Seconds)
	if r.Batch > 0 {
		t.Printf("  %s in each call\n", cli.Counted(r.Batch, "attempt"))
	}
	t.Printf("  leases of %d ms on one event of %d seats, drawn at random\n", r.LeaseMS, r.Seats)
	r.PrintRates(t)
	t.Printf("  latency   of a granted lease p50 %.3f ms, p99 %.3f ms\n", r.P50, r.P99)
	t.Printf("            of all attempts    %s\n", r.All.Text())
	t.Printf("  renewed %d, released early %d\n", r.Renewed, r.Released)
	t.Printf("  came back late: refused %d, without effect %d, wrongly accepted %d\n", r.LateRefused, r.LateIgnored, r.LateBelieved)
	t.Printf("  double allocations %d, lost grants %d, stuck seats %d\n", r.DoubleAllocations, r.LostGrants, r.StuckSeats)
}
