package bench

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// ClaimsCmd measures claims in the engine, with real disks and real sockets between replicas. A plain claim names one seat. A
// real claim has all the features of an on-sale.
type ClaimsCmd struct {
	engineFlags

	Real     bool          `json:"real,omitempty" help:"Make the claims of a real on-sale: a pair of seats, with an admission from the waiting room, a fee, a ticket type, an idempotency key, a per-holder limit and the orphan rule. Default: one named seat, with none of these."`
	Best     bool          `json:"best,omitempty" help:"With --real: ask for the best available seats instead of naming them."`
	Tax      bool          `json:"tax,omitempty" help:"With --real: also charge two rates of tax, and give the ticket type an end and a cap."`
	Chart    cli.File      `json:"chart,omitempty" placeholder:"FILE" help:"With --real --best: sell out this seat map, to parties of 1 to 4 who each want one category. It replaces --seats, and may be in any format that usher chart import reads."`
	Clients  *int          `json:"clients" placeholder:"N" help:"Callers, each with one call at a time. Default: 4096, or 64 with --batch."`
	Batch    int           `json:"batch,omitempty" placeholder:"N" help:"Claims in each call: N independent ones, by HoldMany. Default: one, by Hold."`
	Seats    int           `json:"seats" default:"90000" placeholder:"N" help:"Seats of an event. When one event is sold out, the next goes on sale."`
	OnSale   int           `json:"on_sale" name:"on-sale" default:"1" placeholder:"N" help:"Events on sale at a time. Each is in another series, and the series are spread over the groups."`
	Hot      int           `json:"hot,omitempty" placeholder:"N" help:"Let all clients claim the same N seats, and winners release them at once. Default: each claim asks for a free seat."`
	Duration time.Duration `json:"-" default:"10s" placeholder:"D" help:"How long to measure, up to 10m. It ends earlier if all seats are sold."`
	NoHeat   bool          `json:"no_heat,omitempty" name:"no-heat" help:"Do not count contention for the heat map, to measure what counting costs."`
	cli.CharsetFlag
}

func (*ClaimsCmd) Help() string {
	return `With --real, each claim comes from a new buyer and is the first use of that buyer's admission. Buyers join the waiting room and are admitted in waves, with the clock stopped. An event gets buyers for four fifths of its seats, so every claim can win. A CPU profile includes the joining and admitting; leave most of it out with pprof's -tagignore phase=admit.

With --chart, parties have 1 (20 %), 2 (50 %), 3 (10 %) or 4 (20 %) people, and each category is as popular as it is large. A refused party leaves, and smaller ones take the remaining seats. Events are sold out one after the other; the last one is finished even if --duration has passed.

The CPU time per win is that of the whole process: all replicas and the clients.`
}

// claimsReport holds the results. A win is a claim that got its seats.
type claimsReport struct {
	Bench string `json:"bench"`
	totals
	Latency // of all attempts
	faults
	ClaimsCmd
	Events    int     `json:"events"`
	SoldOut   bool    `json:"sold_out"`               // before the time was up
	CPUPerWin float64 `json:"cpu_us_per_win"`         // of the whole process
	LimitP50  float64 `json:"limit_p50_ms,omitempty"` // with one client: the lowest latency that the disk allows
	Unsold    int     `json:"unsold_seats,omitempty"` // of Chart, in all events: no party could get them
	Admitting float64 `json:"admitting_s,omitempty"`  // joining and admitting; not part of the duration
}

const (
	defaultClients      = 4096
	defaultBatchClients = 64
	maxBatch            = 1 << 14
	maxOnSale           = 1000
	maxRealOnSale       = 6_000_000 // seats on sale at a time; all their buyers are admitted at once

	// These are upper bounds in claims a second, for which events are created before the clock starts.
	maxClaimRate  = 1_200_000
	maxBatchRate  = 2_500_000 // with many claims in a call
	maxClientRate = 20_000    // of one client
)

func (c *ClaimsCmd) Run(ctx context.Context, t *cli.Term) error {
	c.Clients = clientsOr(c.Clients, c.Batch)
	if err := c.validate(); err != nil {
		return err
	}
	venue, err := c.realChart(t)
	if err != nil {
		return err
	}
	return runBenchmark(ctx, t, &c.engineFlags, *c.Clients*max(1, c.Batch), engine.Config{HeatOff: c.NoHeat}, func(e *engine.Engine) (*claimsReport, error) {
		return c.measure(ctx, e, venue)
	})
}

func (c *ClaimsCmd) validate() error {
	return cmp.Or(
		InRange("--clients", *c.Clients, 1, maxClients),
		InRange("--batch", c.Batch, 0, maxBatch),
		InRange("--seats", c.Seats, minSeats(c.Real), MaxSeats),
		InRange("--hot", c.Hot, 0, c.Seats),
		InRange("--on-sale", c.OnSale, 1, maxOnSale),
		InRange("--duration", c.Duration, 1, MaxDuration),
		Fault(c.OnSale > 1 && c.Hot > 0, "give --hot or --on-sale, not both: the hot seats belong to one event"),
		Fault(c.Best && !c.Real, "--best needs --real"),
		Fault(c.Tax && !c.Real, "--tax needs --real"),
		Fault(c.Chart != "" && !c.Best, "--chart needs --real and --best"),
		Fault(c.Real && c.Hot > 0, "give --hot or --real, not both: a real buyer claims once and keeps the seats"),
	)
}

// realChart returns nil if the claims are plain.
func (c *ClaimsCmd) realChart(t *cli.Term) (venue *chart.Chart, err error) {
	switch {
	case !c.Real:
		return nil, nil
	case c.Chart == "":
		venue = Stadium(c.Seats &^ 1) // with an odd number, the last pair would leave an orphan
	default:
		venue, err = c.Chart.Chart(t, c.CharsetFlag)
		if err != nil {
			return nil, err
		}
	}
	switch seats := venue.Seats(); {
	case seats == 0:
		return nil, fmt.Errorf("%s has no seats", c.Chart.Name())
	case seats*c.OnSale > maxRealOnSale:
		return nil, fmt.Errorf("--on-sale %d: want at most %d with --real and events of %d seats", c.OnSale, maxRealOnSale/seats, seats)
	}
	return venue, nil
}

// clientsOr has a lower default with --batch, because each caller then has many claims in flight.
func clientsOr(wanted *int, batch int) *int {
	switch {
	case wanted != nil:
		return wanted
	case batch > 0:
		return new(defaultBatchClients)
	}
	return new(defaultClients)
}

func (c *ClaimsCmd) events() int {
	if c.Hot > 0 {
		return 1
	}
	rate := min(float64(*c.Clients)*maxClientRate, maxClaimRate)
	if c.Batch > 0 {
		rate = maxBatchRate
	}
	return ceilDiv(eventsFor(rate, c.Duration, c.Seats), c.OnSale) * c.OnSale
}

func (c *ClaimsCmd) measure(ctx context.Context, e *engine.Engine, venue *chart.Chart) (r *claimsReport, err error) {
	r = &claimsReport{Bench: "claims", ClaimsCmd: *c}
	l := &claimLoad{cmd: c}
	if venue != nil {
		err = l.measureReal(ctx, e, venue, r)
	} else {
		err = l.measurePlain(ctx, e, r)
	}
	if err != nil {
		return nil, err
	}
	r.totals = l.Totals()
	r.Seats = len(l.SeatIDs)
	r.Events = len(l.Events)
	r.CPUPerWin = microsEach(l.CPU, r.Wins)
	r.Latency = r.All
	r.AddErrors(&l.load)
	r.Audit, err = l.Audit(ctx, maxLag, seatTaken, l.Events...)
	return r, err
}

func (r *claimsReport) Print(t *cli.Term) {
	t.Printf("%d clients, %s, %.2f s\n", *r.Clients, r.Setup(), r.Seconds)
	if r.Batch > 0 {
		t.Printf("  %s in each call\n", cli.Counted(r.Batch, "claim"))
	}
	events := fmt.Sprintf("%s of %d seats, %d on sale at a time", cli.Counted(r.Events, "event"), r.Seats, r.OnSale)
	switch {
	case r.Hot > 0:
		t.Printf("  all claim the same %d seats; winners release them at once\n", r.Hot)
	case r.Chart != "":
		t.Printf("  parties of 1 to 4 claim the best available seats of a category, in %s\n", events)
		t.Printf("  each event was sold to the end: %s unsold\n", cli.Counted(r.Unsold, "seat"))
	case r.Best:
		t.Printf("  each claims the best available pair of seats, in %s\n", events)
	case r.Real:
		t.Printf("  each claims a free pair of seats, in %s\n", events)
	default:
		t.Printf("  each claims free seats, in %s\n", events)
	}
	if r.Real {
		t.Printf("  with an admission, a fee, a ticket type, an idempotency key, a per-holder limit and the orphan rule\n")
		if r.Tax {
			t.Printf("  and with tax, and a cap on the ticket type\n")
		}
		t.Printf("  joining and admitting took another %.2f s, outside the measured time\n", r.Admitting)
	}
	r.PrintRates(t)
	t.Printf("  latency   %s\n", r.Latency.Text())
	t.Printf("  CPU       %.2f µs per win, of all replicas and clients\n", r.CPUPerWin)
	if r.LimitP50 > 0 {
		t.Printf("  limit     p50 %.3f ms, %s\n", r.LimitP50, limitMeans(r.Nodes))
	}
	r.PrintAudit(t, r.SoldOut)
}
