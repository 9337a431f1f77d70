//go:build linux

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// This simulated workload sells a package, which is the same seat on every night of a series. It also renews last season's packages:
// each subscriber gets a long hold of their old seat, unless another buyer has taken it. fail ends the run, and count records that a
// rare path was reached.

const (
	packageName = "season"
	// packageShare is what each night of a package costs, in cents, in any category.
	packageShare = 5000
)

// createSeries creates an event of a series for each date.
func createSeries(name string, dates ...string) (created []*event) {
	for _, date := range dates {
		created = append(created, createEvent(func(s *engine.EventSpec) {
			s.VenueID = "theatre"
			s.Series = name
			s.EventDate = date
		}))
	}
	return created
}

// putPackage puts a package of these nights on sale.
func putPackage(of []*event) {
	r := engine.PackageChange{EventID: of[0].id, Name: packageName}
	r.Prices = seatPrices(packageShare * int64(len(of)))
	for _, ev := range of {
		r.EventIDs = append(r.EventIDs, ev.id)
	}
	mustCall("put the package", func(ctx context.Context, e *engine.Engine) (engine.Package, error) { return e.PutPackage(ctx, r) })
}

// claimPackage claims one seat on all nights of the package, and reports whether the buyer holds it.
func (b *buyer) claimPackage(of []*event, seat int) bool {
	if !b.claim(engine.HoldRequest{EventID: of[0].id, Package: packageName, SeatIDs: []string{seatID(seat)}, TTL: time.Hour}) {
		return false
	}
	b.checkPackage(of, seatID(seat))
	count("package")
	return true
}

// checkPackage checks that the buyer holds one seat on every night.
func (b *buyer) checkPackage(of []*event, seat string) {
	for _, ev := range of {
		if !slices.Equal(seatsIn(ev, b.parts), []string{seat}) {
			fail("package", "%s must have %s on every night, but has %v", b.holder, seat, b.parts)
		}
	}
}

// renew starts the renewals during the sale, so that other buyers compete for the seats. It returns when the subscribers have left.
func renew() {
	time.Sleep(rand.N(script.Length * 3 / 4))
	r := renewal.Request{EventID: series[0].id, Package: packageName, FromEventID: lastSeason[0].id, Deadline: "2027-01-15", IdempotencyKey: "renew"}
	status, started := mustCall("start the renewals", func(ctx context.Context, e *engine.Engine) (renewal.Report, error) {
		return boxoffice.Of(e).StartRenewals(ctx, r)
	})
	eventually("renewals", func() error {
		status = mustRead("the renewals", func(ctx context.Context, e *engine.Engine) (renewal.Report, error) {
			return boxoffice.Of(e).Renewals(ctx, renewal.Query{EventID: r.EventID, Package: packageName})
		})
		if status.Status != renewal.Done {
			return fmt.Errorf("the renewals are %s", status.Status)
		}
		return nil
	})

	// Each subscriber must have exactly one renewal, which is held or was missed for a good reason.
	var wg sync.WaitGroup
	for _, subscriber := range subscribers {
		own := slices.DeleteFunc(slices.Clone(status.Items), func(it renewal.Item) bool { return it.FromBookingID != subscriber.booking.BookingID })
		switch {
		case len(own) == 0 && subscriber.changedLate: // the booking may have been cancelled in time
		case len(own) != 1:
			fail("renewals", "%s has %d renewals", subscriber.holder, len(own))
		case own[0].Status == renewal.Held:
			wg.Go(func() { newBuyer().useRenewal(own[0].HoldID, subscriber.hold.SeatIDs[0], started) })
		case own[0].Status == renewal.NotHeld && subscriber.mayMiss(own[0]):
			count("renewal missed")
		default:
			fail("renewals", "%s's renewal is %+v", subscriber.holder, own[0])
		}
	}
	wg.Wait()
}

// mayMiss reports whether there is a good reason why a subscriber's renewal was not held. Either the subscriber has changed last season's
// booking during the sale, or another buyer has taken the seat.
func (b *buyer) mayMiss(it renewal.Item) bool {
	return b.changedLate || it.Missed[0].Reason == "taken"
}

// useRenewal takes over a renewal's hold, which was granted at some time since the renewals were started, checks it, and goes on
// as an ordinary buyer.
func (b *buyer) useRenewal(holdID, seat string, started callTimes) {
	b.hold = b.readHold(holdID)
	b.recordHold(b.hold, started.start, kernel.Now())
	b.checkPackage(series, seat)
	count("renewal held")
	b.proceed()
}
