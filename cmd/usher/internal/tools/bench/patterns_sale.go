package bench

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// saleKind is an allocation pattern, and how buyers behave in the sale.
type saleKind struct {
	name string
	mode engine.Mode
	over time.Duration // how long buyers keep arriving, evenly; 0: all come at once
	heat bool          // buyers read the heat

	mapEvery time.Duration // between two updates of the map for first attempts; 0: they use the sale's board
}

// flashSale is one event on sale, with its buyers.
type flashSale struct {
	*rankedStadium
	load   load
	cmd    *PatternsCmd
	kind   saleKind
	event  *Event
	board  *board
	first  *board // for first attempts
	gate   *admissions
	places chan struct{} // one for each buyer behind the waiting room
	visits visits
}

// visits counts how the buyers' visits ended. Buyers add to it atomically.
type visits struct {
	buyers, seats, leasesLost         int64
	seated, substituted, foundNothing int64 // buyers
	firstTry                          int64 // buyers who got seats with the first attempt
}

// run lets the buyers in, with no more in the shop than there are clients, and waits until the last one has left.
func (s *flashSale) run(ctx context.Context) (patternLine, error) {
	start := time.Now()
	s.load.Run(ctx, s.cmd.Clients, MaxDuration, func(ctx context.Context, w worker) error {
		for i := s.load.Take(1); i < s.cmd.Buyers && s.load.Running(); i = s.load.Take(1) {
			due := time.Duration(float64(s.kind.over) * float64(i) / float64(s.cmd.Buyers))
			if early := due - time.Since(start); early > time.Millisecond && !cli.Sleep(ctx, early) {
				break
			}
			s.load.Fail(s.buyer(ctx, w, i).shop())
		}
		return nil
	})
	l := lineOf(s.load.Totals(), s.visits)
	var err error
	l.Audit, err = s.Audit(ctx, MaxLag, seatBooked, s.event)
	return l, cmp.Or(s.load.Err(), err)
}
