package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/cmd/usher/internal/values"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// ClaimsCmd measures the path of a claim: engine.Hold or engine.HoldMany, real disks, and real sockets between
// replicas.
type ClaimsCmd struct {
	Replicas

	Real     bool          `help:"Make the claims of a real on-sale: a pair of seats, with an admission from the waiting room, a fee, a ticket type, an idempotency key, a per-holder limit and the orphan rule. Default: one named seat, with none of these."`
	Best     bool          `help:"With --real: ask for the best available seats instead of naming them."`
	Chart    values.File   `placeholder:"FILE" help:"With --real --best: sell out this seat map, to parties of 1 to 4 who each want one category. It replaces --seats, and may be in any format that usher chart import reads."`
	Clients  *int          `placeholder:"N" help:"Callers, each with one call at a time. Default: 4096, or 64 with --batch."`
	Batch    int           `placeholder:"N" help:"Claims in each call: N independent ones, by HoldMany. Default: one, by Hold."`
	Seats    int           `default:"90000" placeholder:"N" help:"Seats of an event. When one event is sold out, the next goes on sale."`
	OnSale   int           `name:"on-sale" default:"1" placeholder:"N" help:"Events on sale at a time. Each is in another series, and the series are spread over the groups."`
	Hot      int           `placeholder:"N" help:"Let all clients claim the same N seats, and winners release them at once. Default: each claim asks for a free seat."`
	Duration time.Duration `default:"10s" placeholder:"D" help:"How long to measure, up to 10m. It ends earlier if all seats are sold."`
	NoHeat   bool          `name:"no-heat" help:"Do not count contention for the heat map, to measure what counting costs."`
}

// Help is the long description in the command's help.
func (*ClaimsCmd) Help() string {
	return `With --real, each claim comes from a new buyer and is the first use of that buyer's admission. Buyers join the waiting room and are admitted in waves, with the clock stopped. An event gets buyers for four fifths of its seats, so every claim can win. A CPU profile includes the joining and admitting; leave most of it out with pprof's -tagignore phase=admit.

With --chart, parties have 1 (20 %), 2 (50 %), 3 (10 %) or 4 (20 %) people, and each category is as popular as it is large. A refused party leaves, and smaller ones take the remaining seats. Events are sold out one after the other; the last one is finished even if --duration has passed.

The CPU time per win is that of the whole process: all replicas and the clients.`
}

// claimsReport has the measured figures.
type claimsReport struct {
	Bench             string  `json:"bench"`
	AttemptsPerSecond float64 `json:"attempts_per_second"`
	WinsPerSecond     float64 `json:"wins_per_second"`
	P50               float64 `json:"p50_ms"` // of all attempts
	P99               float64 `json:"p99_ms"`
	Max               float64 `json:"max_ms"`
	LimitP50          float64 `json:"limit_p50_ms,omitempty"` // with one client: see diskLimit
	DoubleAllocations int64   `json:"double_allocations"`     // seats granted while another client had them
	LostGrants        int64   `json:"lost_grants"`            // grants that are not in the engine's map at the end
	Attempts          int64   `json:"attempts"`
	Wins              int64   `json:"wins"`
	Refused           int64   `json:"refused"`
	Errors            int64   `json:"errors"`
	FirstError        string  `json:"first_error,omitempty"`
	Nodes             int     `json:"nodes"`
	Clients           int     `json:"clients"`
	Batch             int     `json:"batch,omitempty"` // claims in each call; 0: Hold was called
	Seats             int     `json:"seats"`
	Hot               int     `json:"hot,omitempty"`
	Events            int     `json:"events"`
	OnSale            int     `json:"on_sale"` // events at a time
	LogStore          string  `json:"log_store"`
	Duration          float64 `json:"duration_s"`
	NoHeat            bool    `json:"no_heat,omitempty"`
	SoldOut           bool    `json:"sold_out"`       // before the time was up
	CPUPerWin         float64 `json:"cpu_us_per_win"` // of the whole process
	Real              bool    `json:"real,omitempty"`
	Best              bool    `json:"best,omitempty"`
	Chart             string  `json:"chart,omitempty"`
	Unsold            int     `json:"unsold_seats,omitempty"` // of Chart, in all events: no party could get them
	Admitting         float64 `json:"admitting_s,omitempty"`  // joining and admitting; not part of Duration
}

const (
	defaultClients      = 4096
	defaultBatchClients = 64
	maxBatch            = 1 << 14
	maxOnSale           = 1000
	maxRealOnSale       = 6_000_000 // seats on sale at a time; all their buyers are admitted at once

	// Enough events for the highest rate ever seen are created before the clock starts.
	maxClaimRate   = 1_200_000 // claims a second, of all clients
	maxBatchRate   = 2_500_000 // the same with many claims in a call
	maxClientRate  = 20_000    // claims a second, of one client
	maxBenchEvents = 2_000
	maxBenchSeats  = 400_000_000 // of all events; a seat takes 25 bytes on each replica
)

// Run measures and reports; it fails on any error or double allocation.
func (c *ClaimsCmd) Run(ctx context.Context, t *term.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	venue, err := c.realChart(t)
	if err != nil {
		return err
	}
	var rep *claimsReport
	err = c.WithEngine(ctx, c.clients()*max(1, c.Batch), engine.Config{HeatOff: c.NoHeat}, func(e *engine.Engine) (err error) {
		rep, err = c.measure(ctx, e, venue)
		return err
	})
	if err != nil {
		return err
	}
	return c.report(t, rep)
}

func (c *ClaimsCmd) validate() error {
	switch {
	case c.clients() < 1 || c.clients() > MaxClients:
		return fmt.Errorf("--clients %d: want 1 to %d", c.clients(), MaxClients)
	case c.Batch < 0 || c.Batch > maxBatch:
		return fmt.Errorf("--batch %d: want 1 to %d", c.Batch, maxBatch)
	case c.Seats < 1 || c.Seats > 1_000_000:
		return fmt.Errorf("--seats %d: want 1 to 1000000", c.Seats)
	case c.Hot < 0 || c.Hot > c.Seats:
		return fmt.Errorf("--hot %d: want 1 to the %d --seats", c.Hot, c.Seats)
	case c.OnSale < 1 || c.OnSale > maxOnSale:
		return fmt.Errorf("--on-sale %d: want 1 to %d", c.OnSale, maxOnSale)
	case c.OnSale > 1 && c.Hot > 0:
		return errors.New("give --hot or --on-sale, not both: the hot seats are of one event")
	case c.Best && !c.Real:
		return errors.New("--best needs --real")
	case c.Chart != "" && !c.Best:
		return errors.New("--chart needs --real and --best")
	case c.Real && c.Hot > 0:
		return errors.New("give --hot or --real, not both: a real buyer claims once and keeps the seats")
	case c.Real && c.Seats < stadiumRow:
		return fmt.Errorf("--seats %d: want at least %d with --real", c.Seats, stadiumRow)
	case c.Duration <= 0 || c.Duration > MaxDuration:
		return fmt.Errorf("--duration %v: want at most %v", c.Duration, MaxDuration)
	}
	return c.Replicas.Check()
}

// realChart returns the chart for real claims, or nil if the claims are plain.
func (c *ClaimsCmd) realChart(t *term.Term) (venue *chart.Chart, err error) {
	switch {
	case !c.Real:
		return nil, nil
	case c.Chart == "":
		venue = stadium(c.Seats &^ 1) // with an odd number, the last pair would leave an orphan
	default:
		if venue, err = c.Chart.Chart(t); err != nil {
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

func (c *ClaimsCmd) clients() int { return clientsOr(c.Clients, c.Batch) }

// clientsOr returns the number of callers that the user wants, or the default: few, if each has many claims in a call.
func clientsOr(wanted *int, batch int) int {
	switch {
	case wanted != nil:
		return *wanted
	case batch > 0:
		return defaultBatchClients
	}
	return defaultClients
}

// events returns how many events the whole run needs.
func (c *ClaimsCmd) events() int {
	if c.Hot > 0 {
		return 1
	}
	rate := min(float64(c.clients())*maxClientRate, maxClaimRate)
	if c.Batch > 0 {
		rate = maxBatchRate
	}
	n := math.Ceil(rate*c.Duration.Seconds()/float64(c.Seats)) + 1
	n = min(n, maxBenchEvents, math.Ceil(maxBenchSeats/float64(c.Seats)))
	return (int(n) + c.OnSale - 1) / c.OnSale * c.OnSale
}

// measure runs the load, and compares the ledger with the engine's map. Without a chart the claims are plain.
func (c *ClaimsCmd) measure(ctx context.Context, e *engine.Engine, venue *chart.Chart) (rep *claimsReport, err error) {
	load := &claimLoad{clients: c.clients(), batch: c.Batch, hot: c.Hot, shards: NewFigures(newClaimShard)}
	if venue != nil {
		rep, err = c.measureReal(ctx, e, load, venue)
	} else {
		rep, err = c.measurePlain(ctx, e, load)
	}
	if err := errors.Join(err, e.Err(), ctx.Err()); err != nil {
		return nil, err
	}
	rep.Nodes, rep.Seats, rep.OnSale, rep.LogStore, rep.NoHeat = c.Nodes, len(load.ids), c.OnSale, c.LogStore, c.NoHeat
	rep.LostGrants, err = load.countDiffering(ctx, unavailable)
	return rep, err
}

func (c *ClaimsCmd) measurePlain(ctx context.Context, e *engine.Engine, load *claimLoad) (rep *claimsReport, err error) {
	if load.stage, err = newPricedStage(ctx, e, c.Seats, c.events(), c.OnSale, nil); err != nil {
		return nil, err
	}
	client := load.client
	if c.Batch > 0 {
		client = load.batchClient
	} else if load.clients == 1 {
		if load.limit, err = newDiskLimit(c.Dir, c.Nodes); err != nil {
			return nil, err
		}
		defer load.limit.close()
	}
	err = c.Profiled(func() error {
		load.run(ctx, c.Duration, client)
		return nil
	})
	if load.limit != nil {
		err = errors.Join(err, load.limit.err)
		load.elapsed -= load.limit.spent
	}
	rep = load.report(load.elapsed)
	if load.limit != nil {
		rep.LimitP50 = Quantile(load.limit.latency, 50)
	}
	return rep, err
}

func (c *ClaimsCmd) measureReal(ctx context.Context, e *engine.Engine, claims *claimLoad, venue *chart.Chart) (*claimsReport, error) {
	sale, err := newRealStage(ctx, e, venue, c.OnSale)
	if err != nil {
		return nil, err
	}
	claims.stage = sale.stage
	load := &realLoad{claimLoad: claims, sale: sale, best: c.Best}
	var soldOut bool
	var unsold int
	err = c.Profiled(func() (err error) {
		if c.Chart != "" {
			unsold, soldOut, err = load.sellOut(ctx, c.Duration)
		} else {
			soldOut, err = load.sellPairs(ctx, c.Duration)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	rep := load.report(load.elapsed)
	rep.Real, rep.Best, rep.Chart, rep.Unsold = true, c.Best, string(c.Chart), unsold
	rep.SoldOut, rep.Admitting = soldOut, load.admitted.Seconds()
	return rep, nil
}

func (c *ClaimsCmd) report(t *term.Term, r *claimsReport) error {
	if err := c.WriteReport(t, r, r.print); err != nil {
		return err
	}
	switch {
	case r.DoubleAllocations > 0:
		return fmt.Errorf("%s allocated twice", term.Counted(int(r.DoubleAllocations), "seat"))
	case r.LostGrants > 0:
		return fmt.Errorf("%s not in the engine's seat map", term.Counted(int(r.LostGrants), "granted seat"))
	case r.Errors > 0:
		return fmt.Errorf("%d of %d attempts failed, the first with: %s", r.Errors, r.Attempts, r.FirstError)
	}
	return nil
}

func (r *claimsReport) print(t *term.Term) {
	t.Printf("%d clients, %s, log store %s, %.2f s\n", r.Clients, term.Counted(r.Nodes, "node"), r.LogStore, r.Duration)
	if r.Batch > 0 {
		t.Printf("  %s in each call\n", term.Counted(r.Batch, "claim"))
	}
	events := fmt.Sprintf("%s of %d seats, %d on sale at a time", term.Counted(r.Events, "event"), r.Seats, r.OnSale)
	switch {
	case r.Hot > 0:
		t.Printf("  all claim the same %d seats; winners release them at once\n", r.Hot)
	case r.Chart != "":
		t.Printf("  parties of 1 to 4 claim the best available seats of a category, in %s\n", events)
		t.Printf("  each event was sold to the end: %s unsold\n", term.Counted(r.Unsold, "seat"))
	case r.Best:
		t.Printf("  each claims the best available pair of seats, in %s\n", events)
	case r.Real:
		t.Printf("  each claims a free pair of seats, in %s\n", events)
	default:
		t.Printf("  each claims free seats, in %s\n", events)
	}
	if r.Real {
		t.Printf("  with an admission, a fee, a ticket type, an idempotency key, a per-holder limit and the orphan rule\n")
		t.Printf("  joining and admitting took another %.2f s, outside the measured time\n", r.Admitting)
	}
	t.Printf("  attempts  %12.0f /s  (%d)\n", r.AttemptsPerSecond, r.Attempts)
	t.Printf("  wins      %12.0f /s  (%d; refused %d, failed %d)\n", r.WinsPerSecond, r.Wins, r.Refused, r.Errors)
	t.Printf("  latency   p50 %.3f ms, p99 %.3f ms, max %.3f ms\n", r.P50, r.P99, r.Max)
	t.Printf("  CPU       %.2f µs per win, of all replicas and clients\n", r.CPUPerWin)
	if r.LimitP50 > 0 {
		t.Printf("  limit     p50 %.3f ms, %s\n", r.LimitP50, limitMeans(r.Nodes))
	}
	t.Printf("  double allocations %d, lost grants %d\n", r.DoubleAllocations, r.LostGrants)
	if r.SoldOut {
		t.Printf("  All seats were sold before the time was up.\n")
	}
}
