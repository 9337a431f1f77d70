package demo

import (
	"context"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/engine"
)

const (
	maxBuyers = 4096 // in the shop at once
	// New buyers cancel earlier bookings, so that the demo can run for hours without selling out. The chance rises from 0 to 1 as
	// the share of sold seats goes from returnsFrom to returnsFrom + returnsSpan.
	returnsFrom = 0.65
	returnsSpan = 0.1
	maxBookings = 1 << 17 // remembered for cancellations
)

// crowd simulates the everyday buyers, who keep the shows alive between rushes.
type crowd struct {
	engine liveEngine
	shows  []*show
	rate   float64 // buyers per second, on average
	begun  time.Time
	limit  *rate.Limiter // limits all writes of the crowd
	pace   atomic.Uint64 // the bits of a float64, 0…1: the share of rate that the CPU can afford
	busy   chan struct{} // a semaphore for the buyers in the shop
	wg     sync.WaitGroup
	// onClaim is called with the response to each claim. Set it before run.
	onClaim func(eventID string, took time.Duration, granted bool)

	mu       sync.Mutex
	bookings [][]string // by show: the ids of bookings that may be cancelled later
	tally    crowdCounts
}

type crowdCounts struct {
	Buyers    int64  `json:"buyers"`
	Held      int64  `json:"held"`
	Booked    int64  `json:"booked"`
	Released  int64  `json:"released"`
	Declined  int64  `json:"declined"` // by the sandbox, as the buyer asked it to; the seats are free again
	Slow      int64  `json:"slow_payments"`
	Abandoned int64  `json:"abandoned"` // left to expire
	TooLate   int64  `json:"too_late"`  // another buyer was quicker
	NoSeats   int64  `json:"no_seats"`  // no seats were left that they liked
	Cancelled int64  `json:"cancelled"`
	GivenBack int64  `json:"given_back"` // tickets of the sold-out night
	Joined    int64  `json:"joined"`
	Admitted  int64  `json:"admitted"`
	Outages   int64  `json:"outages"` // calls that failed because a node was down
	Errors    int64  `json:"errors"`
	LastError string `json:"last_error,omitempty"`
}

func newCrowd(node liveEngine, shows []*show, perSecond float64) *crowd {
	const writesPerBuyer = 6
	limit := rate.NewLimiter(rate.Limit(writesPerBuyer*perSecond+5), int(writesPerBuyer*perSecond)+10)
	c := &crowd{
		engine: node, shows: shows, rate: perSecond, begun: time.Now(), limit: limit,
		busy: make(chan struct{}, maxBuyers), bookings: make([][]string, len(shows)),
	}
	c.onClaim = func(string, time.Duration, bool) {}
	c.setPace(1)
	return c
}

func (c *crowd) setPace(p float64) { c.pace.Store(math.Float64bits(p)) }

func (c *crowd) currentPace() float64 { return math.Float64frombits(c.pace.Load()) }

func (c *crowd) run(ctx context.Context) {
	defer c.wg.Wait()

	for i := range c.shows {
		c.wg.Go(func() { c.runRegulars(ctx, i) })
	}

	rng := rand.New(rand.NewPCG(rand.Uint64(), 1))
	for next := time.Now(); ; {
		next = c.nextArrival(rng, next, time.Now())
		if !cli.Sleep(ctx, time.Until(next)) {
			return
		}
		select {
		case c.busy <- struct{}{}:
			c.wg.Go(func() {
				defer func() { <-c.busy }()
				c.shop(ctx)
			})
		default:
		}
	}
}

// runRegulars takes over a show's bookings from an earlier start, and plays the people in its waiting room or on its waiting list.
func (c *crowd) runRegulars(ctx context.Context, showIndex int) {
	s := c.shows[showIndex]
	if s.soldOut() {
		night, err := newSoldOut(ctx, c, s.id)
		c.failed(ctx, err)
		night.run(ctx, c.failed)
		return
	}
	c.failed(ctx, simulatedBookings(ctx, c.engine, s.id, func(b *engine.Booking) { c.remember(showIndex, b.BookingID) }))
	if s.gated {
		newDemoLine(c, showIndex).run(ctx)
	}
}

func (c *crowd) currentRate() float64 { return c.rate * c.currentPace() }

// nextArrival counts from when the last buyer was due, so that a late timer does not lower the rate. After a stall, it catches up
// on at most one second.
func (c *crowd) nextArrival(rng *rand.Rand, last, now time.Time) time.Time {
	if earliest := now.Add(-time.Second); last.Before(earliest) {
		last = earliest
	}
	return last.Add(time.Duration(rng.ExpFloat64() / c.currentRate() * float64(time.Second)))
}

func (c *crowd) shop(ctx context.Context) {
	rng := newRand()
	no := c.pickShow(rng)
	c.maybeReturn(ctx, rng, no)
	b := &shopper{crowd: c, show: c.shows[no], no: no, rng: rng, name: buyerName(rng)}
	b.visit(ctx)
}

func newRand() *rand.Rand { return rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())) }

func (c *crowd) pickShow(rng *rand.Rand) int {
	at := rng.Float64()
	for i, s := range c.shows {
		at -= s.share
		if at < 0 {
			return i
		}
	}
	return 0
}

func (c *crowd) maybeReturn(ctx context.Context, rng *rand.Rand, showIndex int) {
	m, err := c.shows[showIndex].look(ctx)
	if err != nil {
		c.failed(ctx, err)
		return
	}
	chance := (soldShare(m.SeatMap) - returnsFrom) / returnsSpan // negative until returnsFrom is reached
	if rng.Float64() >= chance {
		return
	}
	id := c.takeBooking(rng, showIndex)
	if id == "" || c.limit.Wait(ctx) != nil {
		return
	}
	if _, err := c.engine().CancelBooking(ctx, engine.CancelRequest{BookingID: id}); err != nil {
		c.failed(ctx, err)
		return
	}
	c.add(func(t *crowdCounts) { t.Cancelled++ })
}

func (c *crowd) remember(showIndex int, bookingID string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.bookings[showIndex]) < maxBookings {
		c.bookings[showIndex] = append(c.bookings[showIndex], bookingID)
	}
}

func (c *crowd) takeBooking(rng *rand.Rand, showIndex int) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := c.bookings[showIndex]
	if len(list) == 0 {
		return ""
	}
	i := rng.IntN(len(list))
	last := len(list) - 1
	id := list[i]
	list[i] = list[last]
	c.bookings[showIndex] = list[:last]
	return id
}

func (c *crowd) add(f func(*crowdCounts)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f(&c.tally)
}

func (c *crowd) failed(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if cluster.IsOutage(err) {
		c.tally.Outages++
		return
	}
	c.tally.Errors++
	c.tally.LastError = err.Error()
}

func (c *crowd) counts() crowdCounts {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.tally
}

func soldShare(m *engine.SeatMap) float64 {
	n := 0
	for i := range m.Seats {
		if m.Status(i) == engine.SeatBooked {
			n++
		}
	}
	return float64(n) / float64(max(m.Seats, 1))
}
