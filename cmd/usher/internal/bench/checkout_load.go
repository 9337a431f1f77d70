package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/cmd/usher/internal/term"
	"github.com/usherhq/usher/engine"
)

// checkoutLoad simulates many callers, each with one sale at a time.
type checkoutLoad struct {
	claimLoad
	reg    prometheus.Gatherer
	orders bool // bookings have a name and an e-mail address
}

// measure lets the callers buy until the time is up, then waits until all payments are captured.
func (l *checkoutLoad) measure(ctx context.Context, d time.Duration) (*checkoutReport, error) {
	before := entries(l.engine)
	start, used := time.Now(), term.CPUTime()
	l.buyAll(ctx, d)
	r := l.report(time.Since(start))
	captured, err := awaitCaptures(ctx, l.reg, r.Bookings)
	r.CapturedPerSecond = math.Round(float64(captured) / time.Since(start).Seconds())
	r.CPU = math.Round(10*float64((term.CPUTime()-used).Microseconds())/float64(max(captured, 1))) / 10
	r.Entries = math.Round(1e4*float64(entries(l.engine)-before)/float64(max(r.Bookings, 1))) / 1e4
	return r, err
}

// buyAll lets the callers buy until the time is up, or all seats are sold.
func (l *checkoutLoad) buyAll(ctx context.Context, d time.Duration) {
	timer := time.AfterFunc(d, func() { l.stop.Store(true) })
	defer timer.Stop()
	var callers sync.WaitGroup
	for i := range l.clients {
		callers.Go(func() { l.caller(ctx, i) })
	}
	callers.Wait()
}

// caller buys one seat after the other. It stops at the first error.
func (l *checkoutLoad) caller(ctx context.Context, i int) {
	shard := l.shards[i%len(l.shards)]
	holder := fmt.Sprintf("caller-%d", i)
	for !l.stop.Load() && ctx.Err() == nil {
		event, seat, ok := l.pick(nil)
		if !ok {
			return
		}
		h, err := l.engine.Hold(ctx, engine.HoldRequest{EventID: l.events[event], SeatIDs: l.ids[seat : seat+1], HolderID: holder, TTL: HoldTTL})
		double := err == nil && !l.taken[event].Grant(seat)
		start := time.Now()
		if err == nil {
			err = l.pay(ctx, h, event*len(l.ids)+seat)
		}
		if l.note(shard, time.Since(start), err == nil, double, err) {
			return
		}
	}
}

// pay books a hold for the buyer with this number.
func (l *checkoutLoad) pay(ctx context.Context, h engine.Hold, buyer int) error {
	r := engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "sandbox"}
	seat := h.SeatIDs[0]
	if l.orders {
		r.OrderDetails = orderOf(buyer, seat)
	}
	b, err := l.engine.Book(ctx, r)
	switch {
	case err != nil:
		return err
	case b.HoldID != h.HoldID || b.Status != engine.BookingBooked:
		return errors.New("the answer to Book is no booking of this hold")
	case b.Email != r.Email || b.Names[seat] != r.Names[seat]:
		return errors.New("the booking has another order than the one that was sent")
	}
	return nil
}

var firstNames = [...]string{"Ann", "Ben", "Chloé", "David", "Emma", "Farid", "Grace", "Hiro", "Ines", "Jörg", "Kate", "Luis", "Mia"}

// orderOf returns the order of a buyer. Orders are indexed by their words, so these repeat as real ones do: first names
// often, surnames rarely, and addresses never.
func orderOf(buyer int, seat string) engine.OrderDetails {
	name := firstNames[buyer%len(firstNames)] + " Miller" + strconv.Itoa(buyer%20_000)
	return engine.OrderDetails{Email: "buyer" + strconv.Itoa(buyer) + "@example.org", Names: map[string]string{seat: name}}
}

// entries returns the number of entries in the log of the events, which are all in one group.
func entries(e *engine.Engine) (n uint64) {
	for _, s := range e.Status() {
		if s.Group > 0 {
			n = max(n, s.Last)
		}
	}
	return n
}

// report sums up the shards. A refused seat is a failure here, as each caller asks for another seat.
func (l *checkoutLoad) report(elapsed time.Duration) *checkoutReport {
	c := l.claimLoad.report(elapsed)
	return &checkoutReport{
		Bench: "checkout", Callers: l.clients, Orders: l.orders, Duration: c.Duration, BookingsPerSecond: c.WinsPerSecond,
		P50: c.P50, P99: c.P99, Max: c.Max, Bookings: c.Wins, DoubleAllocations: c.DoubleAllocations,
		Errors: c.Errors + c.Refused, FirstError: c.FirstError, Events: c.Events, SoldOut: c.SoldOut,
	}
}
