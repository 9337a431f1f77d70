package bench

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// CheckoutCmd measures whole sales in the engine, without the API.
type CheckoutCmd struct {
	engineFlags

	Callers  int           `json:"callers" default:"1024" placeholder:"N" help:"Callers, each with one sale at a time."`
	Seats    int           `json:"seats" default:"90000" placeholder:"N" help:"Seats of an event. When one event is sold out, the next goes on sale."`
	Duration time.Duration `json:"-" default:"10s" placeholder:"D" help:"How long to measure, up to 10m. It ends earlier if all seats are sold."`
	Delay    time.Duration `json:"-" default:"0s" placeholder:"D" help:"How long the payment provider takes for each call, up to 5s."`
	NoOrder  bool          `json:"-" help:"Book without an order: no name on the ticket, and no e-mail address."`
}

func (*CheckoutCmd) Help() string {
	return `Each caller holds a seat and pays for it, with the engine's Hold and Book. Each booking has an order with a name for the seat and an e-mail address of its own, unless --no-order is given. The whole checkout goes through the log: the checkout is written, the payment authorized, the seat booked, the money captured, the capture written. The payment provider is a sandbox in this process, which responds at once unless --delay says otherwise. All events are in one series, so in one group and one log.

The callers use the engine as a library. A sale through the API costs more, because it also needs HTTP, JSON, the check of a key and, if it is prepaid, an audit entry. cmd/compare in Usher's source measures such sales.

A booking counts once Book has returned it. p50, p99 and max are the latencies of Book alone. "captured" counts the checkouts whose capture is in the log; its time includes the wait for the last of them, at most 60 s. cpu_us_per_sale is the CPU time of the whole process for each captured sale, so it includes all replicas, the callers and the provider. log_entries_per_booking counts all entries of the log, also those of holds. It can be below 1, as many commands share an entry.

The command fails if a sale failed, if a seat was sold twice, or if the callers' own ledger differs from the seats booked in the engine's map. It also fails unless the provider took the amount of every booking exactly once, and no other money.

  usher bench checkout
  usher bench checkout --nodes 1 --callers 1
  usher bench checkout --callers 4096 --delay 200ms --json`
}

const (
	maxCheckoutRate = 120_000         // bookings a second; events for this rate are created before the clock starts
	checkoutPrice   = 2500            // cents
	maxDelay        = 5 * time.Second // so that authorize ends within the timeout of Book
)

type checkoutReport struct {
	Bench             string  `json:"bench"`
	BookingsPerSecond float64 `json:"bookings_per_second"`
	CapturedPerSecond float64 `json:"captured_per_second"`
	CPU               float64 `json:"cpu_us_per_sale"`
	Latency                   // of Book
	Entries           float64 `json:"log_entries_per_booking"`
	Bookings          int64   `json:"bookings"` // as the callers were told
	moneyAudit
	faults
	CheckoutCmd
	Events  int     `json:"events"`
	Orders  bool    `json:"orders"`
	DelayMS float64 `json:"delay_ms"`
	Seconds float64 `json:"duration_s"`
	SoldOut bool    `json:"sold_out"` // before the time was up
}

func (c *CheckoutCmd) Run(ctx context.Context, t *cli.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	provider := newProvider(int(maxCheckoutRate*c.Duration.Seconds())+c.Callers, c.Delay)
	reg := prometheus.NewRegistry()
	cfg := engine.Config{Payments: map[string]payment.Provider{"sandbox": provider}, Registerer: reg}
	return runBenchmark(ctx, t, &c.engineFlags, c.Callers, cfg, func(e *engine.Engine) (*checkoutReport, error) {
		return c.measure(ctx, e, provider, reg)
	})
}

func (c *CheckoutCmd) validate() error {
	return cmp.Or(
		InRange("--callers", c.Callers, 1, maxClients),
		InRange("--seats", c.Seats, 1, MaxSeats),
		InRange("--duration", c.Duration, 1, MaxDuration),
		InRange("--delay", c.Delay, 0, maxDelay),
	)
}

func (c *CheckoutCmd) measure(ctx context.Context, e *engine.Engine, provider *provider, reg prometheus.Gatherer) (*checkoutReport, error) {
	spec := engine.EventSpec{Prices: map[string]engine.Money{"seat": inEuros(checkoutPrice)}}
	stage, err := newStage(ctx, e, plainChart(c.Seats), spec, 1, eventsFor(maxCheckoutRate, c.Duration, c.Seats))
	if err != nil {
		return nil, err
	}
	report := &checkoutReport{Bench: "checkout", CheckoutCmd: *c, Events: len(stage.Events), Orders: !c.NoOrder, DelayMS: float64(c.Delay.Microseconds()) / 1000}
	callers := &checkoutLoad{stage: stage, orders: report.Orders}

	// Payments are captured in the background, so wait for them before reading the CPU time.
	err = c.Profiled(func() error {
		entriesBefore := entries(e)
		start := time.Now()
		cpuBefore := system.CPUTime()
		callers.Run(ctx, c.Callers, c.Duration, callers.caller)
		sales := callers.Totals()
		captured, err := awaitCaptures(ctx, reg, sales.Wins)

		report.Bookings = sales.Wins
		report.BookingsPerSecond = sales.WinsPerSecond
		report.Latency = sales.Won
		report.Seconds = sales.Seconds
		report.CapturedPerSecond = math.Round(float64(captured) / time.Since(start).Seconds())
		report.CPU = microsEach(system.CPUTime()-cpuBefore, captured)
		newEntries := entries(e) - entriesBefore
		report.Entries = math.Round(1e4*float64(newEntries)/float64(max(report.Bookings, 1))) / 1e4
		return err
	})
	if err != nil {
		return nil, err
	}

	report.SoldOut = stage.SoldOut(&callers.load)
	report.AddErrors(&callers.load)
	report.Audit, err = stage.Audit(ctx, maxLag, seatBooked, stage.Events...)
	if err != nil {
		return nil, err
	}
	report.moneyAudit = newMoneyAudit(provider)
	return report, report.auditBookings(ctx, stage)
}

func (r *checkoutReport) Verdict() error {
	return cmp.Or(
		r.faults.Verdict(),
		Fault(r.Listed != r.Bookings, "callers received %d bookings, but the engine lists %d", r.Bookings, r.Listed),
		Fault(r.Captured != r.Bookings, "only %d of %d bookings were captured", r.Captured, r.Bookings),
		Fault(r.WrongMoney > 0 || r.Taken != r.Booked,
			"the provider took %v for bookings of %v; %d bookings or payments do not match", inEuros(r.Taken), inEuros(r.Booked), r.WrongMoney),
	)
}

func (r *checkoutReport) Print(t *cli.Term) {
	t.Printf("%d callers, %s, %.2f s, the provider takes %g ms a call\n", r.Callers, r.Setup(), r.Seconds, r.DelayMS)
	t.Printf("  bookings  %12.0f /s  (%d; failed %d)\n", r.BookingsPerSecond, r.Bookings, r.Errors)
	t.Printf("  captured  %12.0f /s  (%d, in the log)\n", r.CapturedPerSecond, r.Captured)
	t.Printf("  CPU       %12.1f µs a sale\n", r.CPU)
	t.Printf("  booking   %s\n", r.Latency.Text())
	t.Printf("  log       %.4f entries a booking\n", r.Entries)
	t.Printf("  money     booked %v, taken %v, not matching %d; captured again %d\n", inEuros(r.Booked), inEuros(r.Taken), r.WrongMoney, r.CapturedTwice)
	r.PrintAudit(t, r.SoldOut)
}
