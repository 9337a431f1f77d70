package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
)

// SurveyCmd measures the CPU time of each of [operations] in a small shop and in a large one, to find calls whose cost grows with
// the shop although their result does not.
type SurveyCmd struct {
	Only         string        `json:"-" placeholder:"REGEXP" help:"Measure only the operations whose names match. Default: all."`
	Over         []string      `json:"over" enum:"http,websocket,go" default:"http,websocket,go" placeholder:"WAY" help:"How to call: http, websocket, go (the library). Default: all."`
	Factor       int           `json:"factor" default:"10" placeholder:"N" help:"How many times as large the large shop is: 2 to 10."`
	Duration     time.Duration `json:"-" default:"50ms" placeholder:"D" help:"CPU time to spend on each number, up to 10s. More gives steadier numbers."`
	Dir          string        `json:"-" placeholder:"DIR" help:"A new or empty data directory on the disk to measure. It is kept. Default: a temporary directory."`
	CPUProfile   string        `json:"-" name:"cpuprofile" placeholder:"FILE" help:"Write a CPU profile of the large shop's calls, with their preparation."`
	cli.JSONFlag `json:"-"`
}

func (*SurveyCmd) Help() string {
	return `The small shop has 6,000 seats an event, 2,000 bookings, 200 small events, a hotel with 50 rooms and 36 nights, and 2,000 people in a queue. It has one node.

The CPU time is that of the whole process, including the client. Over HTTP and in Go, one call is in flight, so a write includes its own sync. A websocket has up to 50 in flight, and so comes closest to an operation's own work.`
}

type surveyReport struct {
	Bench string `json:"bench"`
	SurveyCmd
	Operations []surveyRow `json:"operations"`
}

type surveyRow struct {
	Name        string                 `json:"name"`
	ResultGrows bool                   `json:"result_grows"`
	Costs       map[string]*surveyCost `json:"costs"` // by way; without the ways that lack the operation
}

type surveyCost struct {
	Small  float64 `json:"small_us"`
	Large  float64 `json:"large_us"`
	Growth float64 `json:"growth"` // Large ÷ Small; 0 if the clock was too coarse for Small
}

func (c *SurveyCmd) Run(ctx context.Context, t *cli.Term) error {
	only, err := regexp.Compile(c.Only)
	if err != nil {
		return fmt.Errorf("--only: %w", err)
	}
	chosen := slices.DeleteFunc(slices.Clone(operations), func(op operation) bool { return !only.MatchString(op.name) })
	if err := cmp.Or(
		Fault(len(chosen) == 0, "--only %s matches no operation", c.Only),
		InRange("--factor", c.Factor, 2, 10),
		InRange("--duration", c.Duration, 1, 10*time.Second),
	); err != nil {
		return err
	}
	dir, remove, err := EmptyDir(c.Dir)
	if err != nil {
		return err
	}
	defer remove()

	// The shops take turns, so that the garbage collector does not charge the small one for the large one's heap.
	t.Notef("measuring the small shop")
	small, err := c.survey(ctx, filepath.Join(dir, "small"), smallShop, chosen, "")
	if err != nil {
		return err
	}
	t.Notef("measuring the large shop")
	large, err := c.survey(ctx, filepath.Join(dir, "large"), smallShop.times(c.Factor), chosen, c.CPUProfile)
	if err != nil {
		return err
	}

	r := &surveyReport{Bench: "survey", SurveyCmd: *c}
	for i, op := range chosen {
		row := surveyRow{op.name, op.is(growing), map[string]*surveyCost{}}
		for way, each := range small[i] {
			cost := &surveyCost{Small: microsEach(each, 1), Large: microsEach(large[i][way], 1)}
			if cost.Small > 0 {
				cost.Growth = math.Round(10*cost.Large/cost.Small) / 10
			}
			row.Costs[way] = cost
		}
		r.Operations = append(r.Operations, row)
	}
	return Conclude(t, c.JSON, r)
}

func (c *SurveyCmd) survey(ctx context.Context, dir string, size shopSize, ops []operation, profile string) (costs []map[string]time.Duration, err error) {
	e, err := engine.Open(ctx, engine.Config{Dir: dir, Payments: shopPayments()})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, e.Err(), e.Close()) }()
	s, err := newShop(ctx, e, size)
	if err != nil {
		return nil, err
	}
	server, err := serveShop(ctx, e)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, server.close()) }()
	runtime.GC()

	err = profiled(profile, func() error {
		for _, op := range ops {
			byWay := map[string]time.Duration{}
			for _, way := range c.Over {
				if !op.isOffered(way) {
					continue
				}
				each, err := s.measure(op, server.sender(way), c.Duration)
				if err != nil {
					return fmt.Errorf("%s, over %s: %w", op.name, way, err)
				}
				byWay[way] = each
			}
			costs = append(costs, byWay)
		}
		return nil
	})
	return costs, err
}

const (
	maxRoundCalls = 50 // a shop has free seats and nights for this many calls at once
	minRounds     = 3
	// roundsPerSecond limits the rounds, by the CPU time to spend. A round's preparation can take much longer than its calls.
	roundsPerSecond = 200
)

// measure returns the median CPU time of a call over rounds that together take about budget.
func (s *shop) measure(op operation, send sender, budget time.Duration) (time.Duration, error) {
	// The first call fills the caches, and the second shows how many calls fit into a round.
	if _, err := s.round(op, send, 1); err != nil {
		return 0, err
	}
	once, err := s.round(op, send, 1)
	if err != nil {
		return 0, err
	}
	calls := 1
	if !op.is(alone) {
		calls = min(1+int(budget/minRounds/max(once, 1)), maxRoundCalls)
	}

	var rounds []time.Duration
	maxRounds := int(budget.Seconds() * roundsPerSecond)
	for len(rounds) < minRounds || budget > 0 && len(rounds) < maxRounds {
		spent, err := s.round(op, send, calls)
		if err != nil {
			return 0, err
		}
		rounds = append(rounds, spent/time.Duration(calls))
		budget -= spent
	}
	slices.Sort(rounds)
	return rounds[len(rounds)/2], nil
}

// round returns the CPU time of sending n calls, without their preparation and cleanup.
func (s *shop) round(op operation, send sender, n int) (time.Duration, error) {
	calls := make([]call, n)
	for i := range calls {
		calls[i] = op.prepare(s)
		calls[i].traits = op.traits
	}
	if err := s.failure(); err != nil {
		return 0, err
	}
	before := system.CPUTime()
	err := send(s.ctx, calls)
	spent := system.CPUTime() - before
	s.tidy()
	return spent, cmp.Or(err, s.failure())
}

func (r *surveyReport) Print(t *cli.Term) {
	t.Printf("CPU time of a call in µs, in a small shop and in one %d times as large. *: the result grows too\n%-30s", r.Factor, "")
	for _, way := range r.Over {
		t.Printf(" %10s %8s %6s", way, "large", "growth")
	}
	t.Printf("\n")
	for _, row := range r.Operations {
		name := row.Name
		if row.ResultGrows {
			name += " *"
		}
		t.Printf("%-30s", name)
		for _, way := range r.Over {
			if cost := row.Costs[way]; cost != nil {
				t.Printf(" %10.1f %8.1f %6.1f", cost.Small, cost.Large, cost.Growth)
			} else {
				t.Printf(" %10s %8s %6s", "-", "-", "-")
			}
		}
		t.Printf("\n")
	}
}

// Verdict returns nil: a failed call ends the run without a report, and times are too noisy to judge.
func (*surveyReport) Verdict() error { return nil }
