package bench

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// OnsaleCmd runs an on-sale with a simulated crowd and the real engine, once with the waiting room and once without.
type OnsaleCmd struct {
	engineFlags
	RequestsFlag

	Scenario string        `json:"scenario" enum:"coldplay" default:"coldplay" help:"What is on sale. coldplay: three nights of 90,000 seats, for 5.5 million people."`
	Scale    float64       `json:"scale" default:"0.01" placeholder:"S" help:"Share of the scenario's seats, people and admissions to simulate: above 0, up to 1."`
	Speed    float64       `json:"speed" default:"10" placeholder:"X" help:"How much faster than real time the sale runs, 1 to 40. Its first two minutes run at a third of that; after them, a sale without a waiting room runs twice as fast. The faster the sale, the fewer people the waiting room admits, above all beyond 20."`
	Seed     uint64        `json:"seed" default:"1" placeholder:"N" help:"Random seed of the crowd."`
	MaxTime  time.Duration `json:"-" default:"8m" placeholder:"D" help:"End a sale after this real time, up to 1h."`
	Only     string        `json:"-" enum:"both,with,without" default:"both" help:"Which sales to simulate: with the waiting room, without it, or both."`
}

func (*OnsaleCmd) Help() string {
	return `The engine is real: its replicas, disks, and log. The crowd is a model. The clock of the sale runs --speed times as fast as real time, but Raft's own timers do not. Before the opening, the clock is stepped forward as fast as joins complete.

Three nights of one series share one waiting room. 2.1, 1.8 and 1.6 million people prefer night 1, 2 and 3; 35 % would take any other night, 15 % one other. 65 % come in the 45 minutes before the opening, 15 % within seconds of it, 20 % later. The waiting room admits enough people a minute for the sale to take about half an hour. Then the same crowd comes to three nights without a waiting room: everybody tries to get seats at once, and tries again while the map shows free ones.

With --requests, that share of the same crowd asks for its seats, adjacent if possible, when it joins the waiting room. A buyer who gets a hold looks at it for as long as others take to choose seats. If nothing fitted, the buyer goes on like one whose first claim was rejected, and all their claims count.

hold p50 and p99 are real time, measured by at most 512 callers at once. Arrivals and admissions are counted in seconds and minutes of the sale's clock. The estimated waits (eta) are those that people saw a minute after they learned their place. They are compared with the real waits of a minute or more.

The fast clock makes the waiting room look worse than it is. The leader admits every 50 ms of real time, and does not make up for admissions that are more than a second of the sale's clock overdue, so a short stall loses some. Estimated waits rest on the pace of the first minute, which is only seconds of real time. On an idle machine, "admitted in 60 s, most" is close to new_per_minute.

"double allocations" are seats that were granted while the buyers' ledger had them as held or booked. "lost grants" are booked in only one of the ledger and the seat map. A positive median error means that the estimates were too long.

The command fails if a seat was given twice, if the buyers' ledger differs from the seat map, if more people than max_active were inside, or if more than new_per_minute were admitted in any 60 s.`
}

func (c *OnsaleCmd) Run(ctx context.Context, t *cli.Term) error {
	if err := c.validate(); err != nil {
		return err
	}
	clock := newFastClock(time.Now())
	return runBenchmark(ctx, t, &c.engineFlags, maxCalls, engine.Config{Clock: clock}, func(e *engine.Engine) (*onsaleReport, error) {
		room := c.roomOf()
		rep := &onsaleReport{Bench: "onsale", OnsaleCmd: *c, Seats: onsaleNights * c.seats(), MaxActive: room.MaxActive, NewPerMinute: room.NewPerMinute}
		return rep, c.Profiled(func() error { return c.holdSales(ctx, t, e, clock, rep) })
	})
}

func (c *OnsaleCmd) validate() error {
	return cmp.Or(
		Fault(!(c.Scale > 0 && c.Scale <= 1), "--scale %v: want more than 0 and at most 1", c.Scale),
		InRange("--speed", c.Speed, 1, 40),
		InRange("--max-time", c.MaxTime, 1, time.Hour),
		c.CheckRequests(),
	)
}

func (c *OnsaleCmd) seats() int { return int(math.Ceil(onsaleSeats * c.Scale)) }

// roomOf admits 5,500 people a minute at scale 1. If 70% of them buy 2.6 seats each, 270,000 seats sell in under half an hour.
// MaxActive allows for five minutes in the shop.
func (c *OnsaleCmd) roomOf() engine.WaitingRoom {
	perMinute := int(math.Ceil(5500 * c.Scale))
	return engine.WaitingRoom{
		MaxActive: 5 * perMinute, NewPerMinute: perMinute, SessionSeconds: sessionSeconds, FirstUseSeconds: firstUseSeconds,
		Tiers: map[string]string{"gold": "3:1", "platinum": "1:1"},
	}
}

func (c *OnsaleCmd) holdSales(ctx context.Context, t *cli.Term, e *engine.Engine, clock *fastClock, rep *onsaleReport) error {
	for _, kind := range []string{"with", "without"} {
		if c.Only != "both" && c.Only != kind {
			continue
		}
		withRoom := kind == "with"
		sale, err := newOnsale(ctx, e, clock, c, withRoom)
		if err == nil {
			sale.progress = t.Err
			err = sale.run(ctx)
		}
		if err != nil {
			return fmt.Errorf("%s the waiting room: %w", kind, err)
		}
		if withRoom {
			rep.With = sale.sumUp()
		} else {
			rep.Without = sale.sumUp()
		}
	}
	return nil
}
