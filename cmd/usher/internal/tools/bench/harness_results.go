package bench

import (
	"cmp"
	"errors"
	"math"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

// totals counts attempts to claim seats. An attempt wins, is refused, or fails with an error.
type totals struct {
	AttemptsPerSecond float64 `json:"attempts_per_second"`
	WinsPerSecond     float64 `json:"wins_per_second"`
	Attempts          int64   `json:"attempts"`
	Wins              int64   `json:"wins"`
	Refused           int64   `json:"refused"`
	Seconds           float64 `json:"duration_s"`

	All, Won Latency `json:"-"` // of won and refused attempts together, and of won attempts alone
}

func (l *load) Totals() totals {
	refused, won := NewHistogram(), NewHistogram()
	for i := range l.shards {
		refused.Merge(l.shards[i].refused.Histogram)
		won.Merge(l.shards[i].won.Histogram)
	}
	t := totals{Wins: won.TotalCount(), Refused: refused.TotalCount(), Seconds: max(l.Elapsed, 1).Seconds()}
	all := refused // the refusals are counted, so their histogram can be reused
	all.Merge(won.Histogram)
	t.Attempts = t.Wins + t.Refused + l.errors.Load()
	t.All = all.Latency()
	t.Won = won.Latency()
	t.AttemptsPerSecond, t.WinsPerSecond = math.Round(float64(t.Attempts)/t.Seconds), math.Round(float64(t.Wins)/t.Seconds)
	return t
}

func (s *totals) PrintRates(t *cli.Term) {
	t.Printf("  attempts  %12.0f /s  (%d)\n", s.AttemptsPerSecond, s.Attempts)
	t.Printf("  wins      %12.0f /s  (%d; refused %d, failed %d)\n", s.WinsPerSecond, s.Wins, s.Refused, s.Attempts-s.Wins-s.Refused)
}

// microsEach returns d/n in microseconds, or 0 if n is 0.
func microsEach(d time.Duration, n int64) float64 {
	if n == 0 {
		return 0
	}
	return math.Round(float64(d)/float64(n)/10) / 100
}

// Audit is the result of comparing the clients' ledger with the engine. Any difference invalidates the benchmark.
type Audit struct {
	DoubleAllocations int64 `json:"double_allocations"` // seats granted while another client had them
	LostGrants        int64 `json:"lost_grants"`        // seats on which the ledger and the seat map differ
}

func (a Audit) Verdict() error {
	return cmp.Or(
		Fault(a.DoubleAllocations > 0, "%s allocated twice", cli.Counted(int(a.DoubleAllocations), "seat")),
		Fault(a.LostGrants > 0, "the clients' ledger and the engine differ in %s", cli.Counted(int(a.LostGrants), "seat")),
	)
}

type faults struct {
	Audit
	Errors     int64  `json:"errors"`
	FirstError string `json:"first_error,omitempty"`
}

func (f *faults) AddErrors(l *load) {
	if err := l.Err(); err != nil {
		f.Errors += l.errors.Load()
		f.FirstError = cmp.Or(f.FirstError, err.Error())
	}
}

func (f faults) Verdict() error {
	return errors.Join(Fault(f.Errors > 0, "%s failed, the first with: %s", cli.Counted(int(f.Errors), "call"), f.FirstError), f.Audit.Verdict())
}

func (a Audit) PrintAudit(t *cli.Term, soldOut bool) {
	t.Printf("  double allocations %d, lost grants %d\n", a.DoubleAllocations, a.LostGrants)
	if soldOut {
		t.Printf("  All seats were sold before the time was up.\n")
	}
}
