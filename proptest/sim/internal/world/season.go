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

const (
	packageName = "season"
	// packageShare is what each night of a package costs, in cents, in any category.
	packageShare = 5000
)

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

func putPackage(of []*event) {
	r := engine.PackageChange{EventID: of[0].id, Name: packageName}
	r.Prices = seatPrices(packageShare * int64(len(of)))
	for _, ev := range of {
		r.EventIDs = append(r.EventIDs, ev.id)
	}
	mustCall("put the package", func(ctx context.Context, e *engine.Engine) (engine.Package, error) { return e.PutPackage(ctx, r) })
}

func (b *buyer) claimPackage(of []*event, seat int) bool {
	if !b.claim(engine.HoldRequest{EventID: of[0].id, Package: packageName, SeatIDs: []string{seatID(seat)}, TTL: time.Hour}) {
		return false
	}
	b.checkPackage(of, seatID(seat))
	count("package")
	return true
}

func (b *buyer) checkPackage(of []*event, seat string) {
	for _, ev := range of {
		if !slices.Equal(seatsIn(ev, b.parts), []string{seat}) {
			fail("package", "%s must have %s on every night, but has %v", b.holder, seat, b.parts)
		}
	}
}

// renew starts the renewals during the sale, so that other buyers compete for the seats.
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

func (b *buyer) mayMiss(it renewal.Item) bool {
	return b.changedLate || it.Missed[0].Reason == "taken"
}

func (b *buyer) useRenewal(holdID, seat string, started callTimes) {
	b.hold = b.readHold(holdID)
	b.recordHold(b.hold, started.start, kernel.Now())
	b.checkPackage(series, seat)
	count("renewal held")
	b.proceed()
}
