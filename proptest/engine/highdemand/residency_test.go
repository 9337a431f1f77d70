//go:build slow

package highdemand

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

// TestPlaybookResidency: three nights of one series, and people who want the same seats on
// all three nights or none. Under contention the router gives short leases, with one token a
// night. Holders who renew keep their seats, and holders who come back late are refused.
func TestPlaybookResidency(t *testing.T) {
	s := openStage(t, engine.Config{}, "metalist", stadiumChart(t))
	nights := residency(s)
	front, side := s.block("west-2", 200), s.block("west-8", 200)

	// Four couples want each pair of seats in front, on all nights or none: three of four lose.
	rush := s.letBuy(buyers{name: "rush", count: 400, wants: allNights(nights, front, time.Hour)})
	rush.checkServed(100, engine.ErrSeatsUnavailable).checkRouted(engine.ModeOptimistic, "3 nights at once: 0 % of attempts lost", "below 25 %")
	s.awaitHeat(nights[0], 200)

	// The next buyers want seats at the side, and get leases. Each night of a lease has a
	// fencing token of its own.
	fans := s.letBuy(buyers{name: "fan", count: 100, wants: allNights(nights, side, time.Minute)})
	fans.checkAllServed(nil).checkRouted(engine.ModeLease, "3 nights at once: ", "of attempts lost", "at least 25 %")
	for _, h := range fans.holds {
		if h.Mode != engine.ModeLease || len(h.Items) != 3 || len(tokens(h)) != 3 {
			t.Fatalf("%+v is no lease of three nights", h)
		}
		for i, it := range h.Items {
			if it.EventID != nights[i] || !slices.Equal(it.SeatIDs, h.SeatIDs) {
				t.Errorf("night %d: %+v, want the same seats %v", i+1, it, h.SeatIDs)
			}
		}
	}

	// A lease lasts a minute. Half of the holders renew after 45 seconds, the others do not.
	s.clock.Advance(45 * time.Second)
	keen, slow := fans.holds[:50], fans.holds[50:]
	for _, h := range keen {
		_, err := s.engine.Extend(s.ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingTokens: tokens(h), TTL: time.Minute})
		s.must("a lease is renewed", err)
	}
	for _, h := range slow {
		s.books.remove(h) // from now on others may get the seats
	}
	s.clock.Advance(20 * time.Second)

	// The next buyers get the seats of the slow holders, on all three nights.
	next := s.letBuy(buyers{name: "next", count: 50, wants: func(i int) engine.HoldRequest {
		return engine.HoldRequest{Items: itemsOn(nights, slow[i].SeatIDs...)}
	}})
	next.checkAllServed(nil).checkRouted(engine.ModeLease)

	// Now the slow holders try to pay. None of their tokens is valid any more.
	for _, h := range slow {
		s.checkTooLate(h)
	}

	// The other holders pay, for which they need the tokens of all nights.
	for i, h := range append(slices.Clone(keen), next.holds...) {
		s.payLease(h, i%10 == 0)
	}
	s.closeBooks()
	for _, id := range nights {
		if ev, err := s.engine.Event(s.ctx, id); err != nil || ev.Seats.Booked != 200 {
			t.Errorf("event %s must have 200 booked seats, but has %+v (error: %v)", id, ev.Seats, err)
		}
	}
}

// residency creates three nights of one series, which are in one group and so in one log.
func residency(s *stage) (nights []string) {
	for _, date := range []string{"2027-08-13", "2027-08-14", "2027-08-15"} {
		nights = append(nights, s.show(engine.EventSpec{
			VenueID: "metalist", ChartID: "metalist", Series: "eras", EventDate: date, ShowTime: "20:00",
			Strategy: engine.ModeAuto, HoldSeconds: 60,
		}))
	}
	return nights
}

// allNights returns the requests of buyers who want a pair of seats on all nights: buyer i the i-th pair.
func allNights(nights, seats []string, ttl time.Duration) func(int) engine.HoldRequest {
	return func(i int) engine.HoldRequest {
		return engine.HoldRequest{Items: itemsOn(nights, pair(seats, i)...), TTL: ttl}
	}
}

// checkTooLate checks that a holder whose lease has ended, and whose seats belong to others, can
// do nothing with the lease any more.
func (s *stage) checkTooLate(h engine.Hold) {
	s.t.Helper()
	s.checkRefused("renewed late", engine.ErrStaleFencingToken, func() error {
		_, err := s.engine.Extend(s.ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingTokens: tokens(h), TTL: time.Minute})
		return err
	})
	s.checkRefused("paid late", engine.ErrStaleFencingToken, func() error {
		_, err := s.engine.Book(s.ctx, engine.BookRequest{HoldID: h.HoldID, FencingTokens: tokens(h), PaymentMethod: "sandbox"})
		return err
	})
	s.checkRefused("a ticket printer asks", engine.ErrStaleFencingToken, func() error {
		_, err := s.engine.Fence(s.ctx, h.HoldID, h.FencingToken)
		return err
	})
}

// payLease books a lease. A forgetful holder first tries without tokens, and then with a wrong
// token for one night. Both are refused.
func (s *stage) payLease(h engine.Hold, forgetful bool) {
	s.t.Helper()
	book := func(tokens map[string]uint64) error {
		_, err := s.engine.Book(s.ctx, engine.BookRequest{HoldID: h.HoldID, FencingTokens: tokens, PaymentMethod: "sandbox"})
		return err
	}
	_, err := s.engine.Fence(s.ctx, h.HoldID, h.FencingToken)
	s.must("a ticket printer asks", err)
	if forgetful {
		s.checkRefused("paid without a token", engine.ErrTokenRequired, func() error { return book(nil) })
		wrong := tokens(h)
		wrong[h.Items[2].EventID]--
		s.checkRefused("paid with another's token", engine.ErrStaleFencingToken, func() error { return book(wrong) })
	}
	s.must("a lease is paid", book(tokens(h)))
}
