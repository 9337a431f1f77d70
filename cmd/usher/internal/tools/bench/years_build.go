package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

const (
	oneDay = 24 * time.Hour

	stadiumBookings = 25_000
	importAtOnce    = 1000
	// stadiumsInRound are sold side by side, one in each group. Then the clock jumps ahead.
	stadiumsInRound = 8
	// unevictedAtMost is how many past stadiums may wait for their eviction while more are sold.
	unevictedAtMost = 96

	// probedSeries puts the two oldest stadiums and the probed event into one group, to show whether work on an old stadium
	// delays claims.
	probedSeries = "probed"
)

var (
	yearsPrices = map[string]engine.Money{"seat": {Amount: 65_00, Currency: "EUR"}}
	givenNames  = strings.Fields("Anna Ben Clara David Elena Farid Grace Hugo Ines Jonas Keiko Liam Maria Noah Olga Priya Quentin Rosa Sven Tariq")
	familyNames = strings.Fields("Almeida Becker Chen Dubois Eriksson Fischer Garcia Haddad Ivanova Jansen Kowalski Lopez Murphy Nguyen Okafor Patel")
)

type years struct {
	*engine.Engine // nil while it is closed
	cmd            *YearsCmd
	term           *cli.Term
	dir            string
	config         engine.Config
	clock          *fastClock

	perStadium int           // bookings of a past stadium; the last may have fewer
	stadiums   int           // in the past
	gap        time.Duration // between two rounds
	oldest     [2]string     // the ids of the stadiums of probedSeries
	probed     string        // the id of the event whose claims are timed
}

// newYears sets the clock so that the history ends now.
func newYears(c *YearsCmd, t *cli.Term, dir string) *years {
	y := &years{cmd: c, term: t, dir: dir, perStadium: min(stadiumBookings, c.Evicted/2)}
	y.stadiums = ceilDiv(c.Evicted, y.perStadium)
	rounds := time.Duration(ceilDiv(y.stadiums, stadiumsInRound))
	y.gap = max(3650*oneDay/rounds, 35*oneDay)
	y.clock = newFastClock(time.Now().Add(-min(rounds*y.gap, 3650*oneDay)))
	y.config = engine.Config{Dir: y.path("node"), Clock: y.clock, EraseWithin: time.Second}
	return y
}

func ceilDiv(a, b int) int { return (a + b - 1) / b }

func (y *years) path(name string) string {
	path, _ := filepath.Abs(filepath.Join(y.dir, name)) // it fails only without a working directory
	return path
}

func (y *years) open(ctx context.Context) error {
	shop, err := payment.NewExternal()
	if err != nil {
		return err
	}
	y.config.Payments = map[string]payment.Provider{"external": shop}
	y.Engine, err = engine.Open(ctx, y.config)
	return err
}

func (y *years) close() error {
	e := y.Engine
	y.Engine = nil
	if e == nil {
		return nil
	}
	return e.Close()
}

func (y *years) reopen(ctx context.Context) error {
	if err := y.snapshot(ctx); err != nil {
		return err
	}
	if err := y.close(); err != nil {
		return err
	}
	return y.open(ctx)
}

func (y *years) dateIn(days int) string {
	return y.clock.Wall().UTC().AddDate(0, 0, days).Format(time.DateOnly)
}

func (y *years) sellPast(ctx context.Context) error {
	if err := y.open(ctx); err != nil {
		return err
	}
	for id, seats := range map[string]int{"stadium": 2 * stadiumBookings, "screen": 150} {
		if _, _, err := y.PutChart(ctx, id, plainChart(seats)); err != nil {
			return err
		}
	}
	bar := y.term.Progress("past bookings")
	defer bar.End()
	var sold atomic.Int64

	// Sell round after round, but do not get too far ahead of the evictions.
	for first := 0; first < y.stadiums; first += stadiumsInRound {
		if err := y.awaitEvicted(ctx, first-unevictedAtMost); err != nil {
			return err
		}
		err := inParallel(ctx, min(stadiumsInRound, y.stadiums-first), stadiumsInRound, func(i int) error {
			firstOrder := (first + i) * y.perStadium
			return y.sellStadium(ctx, first+i, firstOrder, min(y.perStadium, y.cmd.Evicted-firstOrder), func(more int) {
				bar.Set(int(sold.Add(int64(more))), y.cmd.Evicted)
			})
		})
		if err != nil {
			return err
		}
		y.clock.AdvanceTo(y.clock.Monotonic() + y.gap)
	}
	probed, err := y.CreateEvent(ctx, engine.EventSpec{VenueID: "arena", EventDate: y.dateIn(300), ChartID: "stadium", Series: probedSeries})
	y.probed = probed.EventID
	return err
}

func (y *years) sellCurrent(ctx context.Context) error {
	bar := y.term.Progress("current bookings")
	defer bar.End()
	var sold atomic.Int64
	return inParallel(ctx, ceilDiv(y.cmd.Current, stadiumBookings), stadiumsInRound, func(i int) error {
		before := i * stadiumBookings
		return y.sellStadium(ctx, y.stadiums+i, y.cmd.Evicted+before, min(stadiumBookings, y.cmd.Current-before), func(more int) {
			bar.Set(int(sold.Add(int64(more))), y.cmd.Current)
		})
	})
}

// sellStadium imports its bookings, which is the fastest way to create them with a name, an address and an order number.
func (y *years) sellStadium(ctx context.Context, no, firstOrder, bookings int, progress func(more int)) error {
	// The venue and the show time make the event's id unique.
	const minutesPerDay = 24 * 60
	spec := engine.EventSpec{
		VenueID: "arena-" + strconv.Itoa(no/minutesPerDay), EventDate: y.dateIn(3), ShowTime: timeOfDay(no), ChartID: "stadium", Prices: yearsPrices,
	}
	if no < len(y.oldest) {
		spec.Series = probedSeries
	}
	event, err := y.CreateEvent(ctx, spec)
	if err != nil {
		return err
	}
	if no < len(y.oldest) {
		y.oldest[no] = event.EventID
	}

	for from := 0; from < bookings; from += importAtOnce {
		var batch engine.ImportRequest
		for pair := from; pair < min(from+importAtOnce, bookings); pair++ {
			batch.Items = append(batch.Items, newOrder(event.EventID, firstOrder+pair, pair))
		}
		results, err := y.ImportBookings(ctx, batch)
		if err != nil {
			return err
		}
		for _, result := range results {
			if result.Err != nil {
				return result.Err
			}
		}
		progress(len(results))
	}
	return nil
}

func timeOfDay(minute int) string { return fmt.Sprintf("%02d:%02d", minute/60%24, minute%60) }

func orderReference(n int) string { return fmt.Sprintf("ORD-%09d", n) }

func newOrder(eventID string, n, pair int) engine.ImportItem {
	first := givenNames[rand.N(len(givenNames))]
	last := familyNames[rand.N(len(familyNames))]
	return engine.ImportItem{
		EventID: eventID, SeatIDs: []string{strconv.Itoa(2 * pair), strconv.Itoa(2*pair + 1)},
		HolderID: fmt.Sprintf("customer-%08x", rand.Uint32()), PaymentID: fmt.Sprintf("pay_%016x", rand.Uint64()),
		Amount: &engine.Money{Amount: 130_00, Currency: "EUR"},
		OrderDetails: engine.OrderDetails{
			BuyerName: first + " " + last, OrderReference: orderReference(n), Email: strings.ToLower(fmt.Sprintf("%s.%s%d@example.org", first, last, n)),
		},
	}
}

// idleAfter is a little longer than the time after which a node with many events unloads an event that nobody buys.
const idleAfter = 25 * time.Second

func (y *years) sellScreenings(ctx context.Context) error {
	bar := y.term.Progress("screenings")
	var sold atomic.Int64
	err := inParallel(ctx, y.cmd.Events, 256, func(i int) error {
		film := fmt.Sprintf("film-%d-%d", i/7000, i%20) // 20 films a week
		const screens, showsPerDay = 200, 5
		screen := i % screens
		day := i / (screens * showsPerDay)
		hour := 12 + i/screens%showsPerDay*2
		event, err := y.CreateEvent(ctx, engine.EventSpec{
			VenueID: "screen-" + strconv.Itoa(screen), EventDate: y.dateIn(3 + day), ShowTime: timeOfDay(60 * hour),
			ChartID: "screen", Name: film, Series: film, Prices: yearsPrices,
		})
		if err != nil {
			return err
		}
		bar.Set(int(sold.Add(1)), y.cmd.Events)
		return y.checkOut(ctx, newOrder(event.EventID, y.cmd.Evicted+y.cmd.Current+i, 0))
	})
	bar.End()
	if err != nil {
		return err
	}

	// Wait until the node has unloaded idle screenings, so that its memory is measured at rest.
	if y.cmd.Events > 1000 && !cli.Sleep(ctx, idleAfter) {
		return ctx.Err()
	}
	return nil
}

func (y *years) checkOut(ctx context.Context, order engine.ImportItem) error {
	hold, err := y.Hold(ctx, engine.HoldRequest{EventID: order.EventID, SeatIDs: order.SeatIDs, HolderID: order.HolderID, IdempotencyKey: order.PaymentID})
	if err != nil {
		return err
	}
	request := engine.BookRequest{
		HoldID: hold.HoldID, IdempotencyKey: order.PaymentID, OrderDetails: order.OrderDetails,
		PaymentMethod: "external", Receipt: engine.Receipt{Reference: order.PaymentID},
	}
	for { // a payment is pending only while the machine is overloaded
		if _, err := y.Book(ctx, request); !errors.Is(err, engine.ErrPaymentPending) {
			return err
		}
	}
}

func (y *years) awaitEvicted(ctx context.Context, events int) error {
	return await(ctx, "the eviction of past events", func() (bool, error) {
		c, err := y.Capacity(ctx)
		return c.Evicted >= events, err
	})
}

// snapshot makes every group write a snapshot. The engine has no public call for that, but writes snapshots after an erasure. So
// snapshot erases an event without personal data.
func (y *years) snapshot(ctx context.Context) error {
	erasure, err := y.Admin().Erase(ctx, engine.EraseRequest{EventID: y.probed})
	if err != nil {
		return err
	}
	return y.awaitErasure(ctx, erasure.ErasureID, engine.ErasureDone)
}

func (y *years) awaitErasure(ctx context.Context, id string, status engine.ErasureStatus) error {
	return await(ctx, "an erasure", func() (bool, error) {
		e, err := y.Admin().Erasure(ctx, id)
		return e.Status == status || e.Status == engine.ErasureDone, err
	})
}

func await(ctx context.Context, what string, done func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, MaxDuration)
	defer cancel()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		if !cli.Sleep(ctx, 50*time.Millisecond) {
			return fmt.Errorf("waiting for %s: %w", what, ctx.Err())
		}
	}
}

func inParallel(ctx context.Context, count, goroutines int, do func(int) error) error {
	all, running := errgroup.WithContext(ctx)
	all.SetLimit(goroutines)
	for i := 0; i < count && running.Err() == nil; i++ {
		all.Go(func() error { return do(i) })
	}
	return cmp.Or(all.Wait(), ctx.Err())
}
