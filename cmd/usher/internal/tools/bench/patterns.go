package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// PatternsCmd runs the same flash sale once with each allocation pattern, which is a way to ask for seats.
type PatternsCmd struct {
	engineFlags

	Buyers     int             `json:"buyers" default:"18000" placeholder:"N" help:"How many buyers come. Each wants 2.3 seats on average."`
	Clients    int             `json:"clients" default:"1024" placeholder:"N" help:"How many buyers shop at once."`
	Inside     int             `json:"inside" default:"64" placeholder:"N" help:"How many buyers the waiting room admits at once, in the sale that has one."`
	Tries      int             `json:"tries" default:"5" placeholder:"N" help:"After how many attempts a buyer gives up."`
	Stale      time.Duration   `json:"-" default:"10ms" placeholder:"D" help:"How old a buyer's seat map may be."`
	Over       time.Duration   `json:"-" default:"12s" placeholder:"D" help:"How long each of the two sales takes that compare buyers with and without the heat map; 0s: leave them out."`
	HeatChance float64         `json:"heat_chance" default:"0.6" placeholder:"P" help:"The chance to get a seat below which buyers with the heat map look for other seats."`
	Think      time.Duration   `json:"-" default:"100ms" placeholder:"D" help:"How long buyers take on average from choosing seats to claiming them, in sales that last --over."`
	MapEvery   []time.Duration `json:"-" placeholder:"D" help:"Compare how often live maps are updated instead of the patterns: one sale for each interval, e.g. 50ms,1s,2s."`
	Rounds     int             `json:"rounds" default:"1" placeholder:"N" help:"How often to hold all sales. The report has the medians."`
}

func (*PatternsCmd) Help() string {
	return `All sales are in the stadium of usher demo, with 39,616 seats in 1,453 rows. Each sale is a new event, and the same crowd comes to it: buyer 7 wants the same seats in every sale.

A buyer wants 1 seat (20 %), 2 (50 %), 3 (10 %) or 4 (20 %), side by side. Rows are ranked by their distance from the middle of the pitch; for expensive categories the distance is divided by 3 (premium) or 1.6 (side). A buyer draws a row with a probability proportional to 1/(rank + 20), up to 8 times, until a row has room on the buyer's map. If none has, the next row in rank with room is taken. In the row, seats toward the middle are more likely. The map is at most --stale old.

A buyer who is refused reads a newer map, chooses again, and gives up after --tries attempts. A buyer who finds no room for the party leaves. Before each attempt a buyer thinks, and lets others go first 1 to 8 times. A buyer who gets seats pays at once.

The patterns differ in what a buyer asks for:

  direct       exactly the chosen seats
  skip_locked  the chosen seats, or others instead
  optimistic   the chosen seats, if nothing has changed since the buyer's map
  lease        the chosen seats for 1 s, renewed once before the payment
  queue        as direct, once the waiting room has admitted the buyer

A buyer who is too slow for a lease tries again. The waiting room admits --inside buyers at a time, each with a signed token. In all other sales --clients buyers shop at once.

The heat map counts by the second, and these sales are over sooner. So two more sales compare buyers with and without it: buyers come evenly over the time --over, think for 0.5 to 1.5 times --think, and look at the seats meanwhile. One crowd takes the seats it has chosen. The other uses the heat map: it avoids sections with a chance below --heat-chance, and looks at up to 8 places until one has that chance. If none has, it takes the best of them.

--map-every shows what older maps cost in rejected claims. It holds only the sale without the heat map, once for each interval. Buyers first choose from a map that is updated at that interval. A buyer who is rejected gets a current one, as from a server.`
}

func (c *PatternsCmd) Run(ctx context.Context, t *cli.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	gate := newAdmissions()
	return runBenchmark(ctx, t, &c.engineFlags, c.Clients, engine.Config{Admission: gate}, func(e *engine.Engine) (rep *patternsReport, err error) {
		err = c.Profiled(func() (err error) {
			rep, err = c.measure(ctx, e, gate)
			return err
		})
		return rep, err
	})
}

func (c *PatternsCmd) validate() error {
	for _, every := range c.MapEvery {
		if err := cmp.Or(InRange("--map-every", every, time.Millisecond, time.Minute), InRange("--over", c.Over, every, MaxDuration)); err != nil {
			return err
		}
	}
	return cmp.Or(
		InRange("--buyers", c.Buyers, 1, 1_000_000),
		InRange("--clients", c.Clients, 1, maxClients),
		InRange("--inside", c.Inside, 1, c.Clients),
		InRange("--tries", c.Tries, 1, 100),
		InRange("--stale", c.Stale, 0, time.Minute),
		InRange("--over", c.Over, 0, MaxDuration),
		InRange("--think", c.Think, time.Millisecond, time.Minute),
		InRange("--heat-chance", c.HeatChance, 0, 1),
		InRange("--rounds", c.Rounds, 1, 100),
	)
}

func (c *PatternsCmd) saleKinds() (kinds []saleKind) {
	for _, every := range c.MapEvery {
		kinds = append(kinds, saleKind{name: "every " + every.String(), mode: engine.ModeDirect, over: c.Over, mapEvery: every})
	}
	if kinds != nil {
		return kinds
	}
	kinds = []saleKind{
		{name: "direct", mode: engine.ModeDirect},
		{name: "skip_locked", mode: engine.ModeSkipLocked},
		{name: "optimistic", mode: engine.ModeOptimistic},
		{name: "lease", mode: engine.ModeLease},
		{name: "queue", mode: engine.ModeQueue},
	}
	if c.Over > 0 {
		kinds = append(kinds,
			saleKind{name: "without heat", mode: engine.ModeDirect, over: c.Over},
			saleKind{name: "with heat", mode: engine.ModeDirect, over: c.Over, heat: true})
	}
	return kinds
}

// measure runs one sale of each kind in every round, so that other load on the machine affects all kinds alike.
func (c *PatternsCmd) measure(ctx context.Context, e *engine.Engine, gate *admissions) (*patternsReport, error) {
	stadium, err := newStadium(ctx, e)
	if err != nil {
		return nil, err
	}
	kinds := c.saleKinds()
	rowsByKind := make([][]patternRow, len(kinds))
	for range c.Rounds {
		for i, kind := range kinds {
			sale, err := stadium.open(ctx, c, kind, gate)
			if err != nil {
				return nil, err
			}
			row, err := sale.run(ctx)
			if err = errors.Join(err, e.Err(), ctx.Err()); err != nil {
				return nil, fmt.Errorf("%s: %w", kind.name, err)
			}
			rowsByKind[i] = append(rowsByKind[i], row)
		}
	}
	return c.sumUp(stadium, kinds, rowsByKind), nil
}
