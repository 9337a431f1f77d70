package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// CheckoutCmd measures sales from the hold to the money, each step in the log.
type CheckoutCmd struct {
	Replicas

	Callers  int           `default:"1024" placeholder:"N" help:"Callers, each with one sale at a time."`
	Seats    int           `default:"90000" placeholder:"N" help:"Seats of an event. When one event is sold out, the next goes on sale."`
	Duration time.Duration `default:"10s" placeholder:"D" help:"How long to measure, up to 10m. It ends earlier if all seats are sold."`
	Delay    time.Duration `default:"0s" placeholder:"D" help:"How long the payment provider takes for each call, up to 5s."`
	NoOrder  bool          `help:"Book without an order: no name on the ticket, and no e-mail address."`
}

// Help says what is measured, and how to read it.
func (*CheckoutCmd) Help() string {
	return `Each caller holds a seat and pays for it, with the engine's Hold and Book. Each booking has an order with a name for the seat and an e-mail address of its own, unless --no-order is given. The whole checkout goes through the log: the checkout is written, the payment authorized, the seat booked, the money captured, the capture written. The payment provider is a sandbox in this process, which answers at once unless --delay says otherwise. All events are in one series, so in one group and one log.

A booking counts once Book has returned it. p50, p99 and max are the latencies of Book alone. "captured" counts the checkouts whose capture is in the log; its time includes the wait for the last of them, at most 60 s. cpu_us_per_sale is the CPU time of the whole process for each captured sale, so it includes all replicas, the callers and the provider. log_entries_per_booking counts all entries of the log, also those of holds. It can be below 1, as many commands share an entry.

The command fails if a sale failed, if a seat was sold twice, or if the callers' own ledger differs from the seats booked in the engine's map. It also fails unless the provider took the amount of every booking exactly once, and no other money.

  usher bench checkout
  usher bench checkout --nodes 1 --callers 1
  usher bench checkout --callers 4096 --delay 200ms --json`
}

const (
	maxCheckoutRate = 120_000 // bookings a second; events for this rate are created before the clock starts
	checkoutPrice   = 2500
	maxDelay        = 5 * time.Second // so that authorize ends within the timeout of Book
)

// checkoutReport has the measured figures.
type checkoutReport struct {
	Bench             string  `json:"bench"`
	BookingsPerSecond float64 `json:"bookings_per_second"`
	CapturedPerSecond float64 `json:"captured_per_second"`
	CPU               float64 `json:"cpu_us_per_sale"`
	P50               float64 `json:"p50_ms"` // of Book
	P99               float64 `json:"p99_ms"`
	Max               float64 `json:"max_ms"`
	Entries           float64 `json:"log_entries_per_booking"`
	Bookings          int64   `json:"bookings"`      // as the callers were told
	Listed            int64   `json:"listed"`        // in the engine's list
	Captured          int64   `json:"captured"`      // bookings of the engine's list whose money is captured
	Booked            int64   `json:"booked_amount"` // sum of the engine's list, in minor units
	Taken             int64   `json:"taken_amount"`  // charged by the provider, in minor units
	WrongMoney        int64   `json:"wrong_money"`   // bookings without exactly their money, and charges without a booking
	CapturedTwice     int64   `json:"captured_twice"`
	DoubleAllocations int64   `json:"double_allocations"` // seats granted while another caller had them
	LostGrants        int64   `json:"lost_grants"`        // seats on which the callers' ledger and the seat map differ
	Errors            int64   `json:"errors"`
	FirstError        string  `json:"first_error,omitempty"`
	Nodes             int     `json:"nodes"`
	Callers           int     `json:"callers"`
	Seats             int     `json:"seats"`
	Events            int     `json:"events"`
	LogStore          string  `json:"log_store"`
	Orders            bool    `json:"orders"`
	Delay             float64 `json:"delay_ms"`
	Duration          float64 `json:"duration_s"`
	SoldOut           bool    `json:"sold_out"` // before the time was up
}

// Run measures and reports; it fails on any error, double allocation, or sums that differ.
func (c *CheckoutCmd) Run(ctx context.Context, t *term.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	provider, reg := newProvider(int(maxCheckoutRate*c.Duration.Seconds())+c.Callers, c.Delay), prometheus.NewRegistry()
	cfg := engine.Config{Payments: map[string]payment.Provider{"sandbox": provider}, Registerer: reg}
	var rep *checkoutReport
	err := c.WithEngine(ctx, c.Callers, cfg, func(e *engine.Engine) (err error) {
		rep, err = c.measure(ctx, e, provider, reg)
		return errors.Join(err, e.Err(), Problems(e))
	})
	if err != nil {
		return err
	}
	if err := c.WriteReport(t, rep, rep.print); err != nil {
		return err
	}
	return rep.verdict()
}

func (c *CheckoutCmd) validate() error {
	switch {
	case c.Callers < 1 || c.Callers > MaxClients:
		return fmt.Errorf("--callers %d: want 1 to %d", c.Callers, MaxClients)
	case c.Seats < 1 || c.Seats > 1_000_000:
		return fmt.Errorf("--seats %d: want 1 to 1000000", c.Seats)
	case c.Duration <= 0 || c.Duration > MaxDuration:
		return fmt.Errorf("--duration %v: want at most %v", c.Duration, MaxDuration)
	case c.Delay < 0 || c.Delay > maxDelay:
		return fmt.Errorf("--delay %v: want at most %v", c.Delay, maxDelay)
	}
	return c.Replicas.Check()
}

func (c *CheckoutCmd) events() int {
	n := math.Ceil(maxCheckoutRate*c.Duration.Seconds()/float64(c.Seats)) + 1
	return int(min(n, maxBenchEvents, math.Ceil(maxBenchSeats/float64(c.Seats))))
}

func (c *CheckoutCmd) measure(ctx context.Context, e *engine.Engine, provider *provider, reg prometheus.Gatherer) (*checkoutReport, error) {
	stage, err := newPricedStage(ctx, e, c.Seats, c.events(), 1, map[string]engine.Money{"seat": inEuros(checkoutPrice)})
	if err != nil {
		return nil, err
	}
	load := &checkoutLoad{claimLoad: claimLoad{stage: stage, clients: c.Callers, shards: NewFigures(newClaimShard)}, reg: reg, orders: !c.NoOrder}
	var rep *checkoutReport
	err = c.Profiled(func() (err error) {
		rep, err = load.measure(ctx, c.Duration)
		return errors.Join(err, ctx.Err())
	})
	if err != nil {
		return nil, err
	}
	rep.Nodes, rep.Seats, rep.LogStore, rep.Delay = c.Nodes, c.Seats, c.LogStore, float64(c.Delay.Microseconds())/1000
	return rep, rep.audit(ctx, stage, provider)
}

// audit compares the engine's bookings with the callers' ledger and the provider's charges.
func (r *checkoutReport) audit(ctx context.Context, s *stage, provider *provider) (err error) {
	if r.LostGrants, err = s.countDiffering(ctx, isBooked); err != nil {
		return err
	}
	a := newCheckoutAudit(provider)
	for _, id := range s.events {
		if err := a.event(ctx, s.engine, id); err != nil {
			return err
		}
	}
	a.countUnbooked()
	r.Listed, r.Captured, r.Booked, r.Taken, r.WrongMoney, r.CapturedTwice = a.listed, a.Captured, a.Booked, a.Taken, a.Wrong, provider.again
	return nil
}

// inEuros returns an amount in the currency of the benchmark's prices.
func inEuros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }

func isBooked(s engine.SeatStatus) bool { return s == engine.SeatBooked }

func (r *checkoutReport) verdict() error {
	switch {
	case r.DoubleAllocations > 0:
		return fmt.Errorf("%s sold twice", term.Counted(int(r.DoubleAllocations), "seat"))
	case r.Errors > 0:
		return fmt.Errorf("%d of %d sales failed, the first with: %s", r.Errors, r.Bookings+r.Errors, r.FirstError)
	case r.LostGrants > 0:
		return fmt.Errorf("the callers' ledger and the engine's map differ in %s", term.Counted(int(r.LostGrants), "seat"))
	case r.Listed != r.Bookings:
		return fmt.Errorf("callers received %d bookings, but the engine lists %d", r.Bookings, r.Listed)
	case r.Captured != r.Bookings:
		return fmt.Errorf("the money was captured for only %d of %d bookings", r.Captured, r.Bookings)
	case r.WrongMoney > 0 || r.Taken != r.Booked:
		return fmt.Errorf("the provider took %v for bookings of %v; %d bookings or payments do not match", inEuros(r.Taken), inEuros(r.Booked), r.WrongMoney)
	}
	return nil
}

func (r *checkoutReport) print(t *term.Term) {
	t.Printf("%d callers, %s, log store %s, %.2f s, the provider takes %g ms a call\n", r.Callers, term.Counted(r.Nodes, "node"), r.LogStore, r.Duration, r.Delay)
	t.Printf("  bookings  %12.0f /s  (%d; failed %d)\n", r.BookingsPerSecond, r.Bookings, r.Errors)
	t.Printf("  captured  %12.0f /s  (%d, in the log)\n", r.CapturedPerSecond, r.Captured)
	t.Printf("  CPU       %12.1f µs a sale\n", r.CPU)
	t.Printf("  booking   p50 %.3f ms, p99 %.3f ms, max %.3f ms\n", r.P50, r.P99, r.Max)
	t.Printf("  log       %.4f entries a booking\n", r.Entries)
	t.Printf("  money     booked %v, taken %v, not matching %d; captured again %d\n", inEuros(r.Booked), inEuros(r.Taken), r.WrongMoney, r.CapturedTwice)
	t.Printf("  double allocations %d, lost grants %d\n", r.DoubleAllocations, r.LostGrants)
	if r.SoldOut {
		t.Printf("  All seats were sold before the time was up.\n")
	}
}
