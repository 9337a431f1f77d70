//go:build slow && !race

package disaster

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
)

const (
	buyers = 8
	// thinking is the pause between a buyer's bookings. It bounds the load at 400 bookings per second.
	thinking = 20 * time.Millisecond
)

// sale has buyers who book pairs of seats through all nodes. Every second booking is for two events, which are in different groups.
type sale struct {
	t    *testing.T
	stop func()

	mu    sync.Mutex
	acked []acked
}

// acked is a booking that its buyer was told about.
type acked struct {
	engine.Booking
	sent, at time.Time // when the payment was requested, and acknowledged
}

var events = process.Events[:2]

func openSale(c *process.Cluster, t *testing.T) *sale {
	api := c.Nodes[0].Public()
	api.Must(t, http.StatusCreated, process.PutChart(500, 100, func(int) string { return "seat" }), nil)
	var groups []int
	for i, id := range events {
		api.Must(t, http.StatusCreated, process.CreateEvent(id, fmt.Sprintf(`,"series":"s%d","prices":{"seat":{"amount":5000,"currency":"EUR"}}`, i)), nil)
		var h process.Hold
		api.Must(t, http.StatusCreated, process.Post("/v1/reservations", fmt.Sprintf(`{"holder_id":"probe",%s}`, pairOf(id))), &h)
		groups = append(groups, process.GroupOf(h.HoldID))
	}
	if groups[0] == groups[1] {
		t.Fatal("both events are in one group, so no booking could be restored by halves")
	}
	ctx, cancel := context.WithTimeout(t.Context(), process.Timeout)
	var all sync.WaitGroup
	s := &sale{t: t, stop: func() { cancel(); all.Wait() }}
	t.Cleanup(s.stop)
	for buyer := range buyers {
		all.Go(func() {
			for n := 0; ctx.Err() == nil; n++ {
				s.buy(c.Nodes[rand.IntN(len(c.Nodes))].Public(), fmt.Sprint("buyer-", buyer, "-", n), n%2 == 0)
				time.Sleep(thinking)
			}
		})
	}
	return s
}

func pairOf(event string) string { return fmt.Sprintf(`"event_id":%q,"best":{"quantity":2}`, event) }

// buy gives up at any error, since nodes are killed.
func (s *sale) buy(api process.API, holder string, both bool) {
	first := rand.IntN(2)
	claim := pairOf(events[first])
	if both {
		claim = fmt.Sprintf(`"items":[{%s},{%s}]`, claim, pairOf(events[1-first]))
	}
	var h process.Hold
	if _, err := api.Expect(http.StatusCreated, process.Post("/v1/reservations", fmt.Sprintf(`{"holder_id":%q,%s}`, holder, claim)), &h); err != nil {
		return
	}
	a := acked{sent: time.Now()}
	pay := process.Post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, h.HoldID))
	if _, err := api.Expect(http.StatusCreated, pay, &a.Booking); err != nil {
		return
	}
	a.at = time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.acked = append(s.acked, a)
}

func (s *sale) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.acked)
}

// goOn sells for at least d, and until some more bookings are acknowledged.
func (s *sale) goOn(what string, d time.Duration) {
	s.t.Helper()
	began := time.Now()
	before := s.count()
	process.Eventually(s.t, func() error {
		return process.Unless(time.Since(began) >= d && s.count() >= before+50, "%s: only %d bookings", what, s.count()-before)
	})
	s.t.Logf("%s: %.0f bookings/s", what, float64(s.count()-before)/time.Since(began).Seconds())
}

// seatsOf returns the seats of a booking, each with its event.
func seatsOf(b *engine.Booking) (seats []string) {
	items := b.Items
	if len(items) == 0 {
		items = []engine.HoldItem{{EventID: b.EventID, SeatIDs: b.SeatIDs}}
	}
	for _, item := range items {
		for _, seat := range item.SeatIDs {
			seats = append(seats, item.EventID+" "+seat)
		}
	}
	return seats
}

// compare checks a restored server. It must have every booking that was acknowledged before from, and none that was requested after
// until. It returns when the first booking that it lacks was acknowledged.
func (s *sale) compare(api process.API, from, until time.Time) (firstLost time.Time) {
	s.t.Helper()
	var restored map[string]engine.Booking
	// A multi-event booking that was in flight at the cut is completed or undone after the restore.
	process.Eventually(s.t, func() (err error) {
		restored, err = wholeBookings(api)
		return err
	})
	firstLost = until
	due := 0
	several := 0
	for _, a := range s.acked {
		b, has := restored[a.BookingID]
		switch {
		case has && !slices.Equal(seatsOf(&b), seatsOf(&a.Booking)):
			s.t.Errorf("%s has %v, but was sold with %v", a.BookingID, seatsOf(&b), seatsOf(&a.Booking))
		case has && a.sent.After(until):
			s.t.Errorf("%s was requested %v after the moment", a.BookingID, a.sent.Sub(until))
		case !has && a.at.Before(from):
			s.t.Fatalf("%s is lost, and was acknowledged %v before the moment", a.BookingID, until.Sub(a.at))
		case !has && a.at.Before(firstLost):
			firstLost = a.at
		case a.at.Before(from):
			due++
			several += min(len(a.Items), 1)
		}
	}
	s.t.Logf("restored %d bookings; %d were due, %d of them for two events", len(restored), due, several)
	if several == 0 {
		s.t.Error("too few bookings to show anything")
	}
	return firstLost
}

// wholeBookings returns all bookings by id, or an error unless their seats are exactly those that the seat maps show as booked.
func wholeBookings(api process.API) (map[string]engine.Booking, error) {
	all := map[string]engine.Booking{}
	unexplained := map[string]bool{}
	for _, event := range events {
		for after := ""; ; {
			var page engine.BookingPage
			if err := api.Read("/v1/bookings?status=booked&limit=1000&event_id="+event+"&after="+after, &page); err != nil {
				return nil, err
			}
			for _, b := range page.Items {
				all[b.BookingID] = b
			}
			after = page.Next
			if after == "" {
				break
			}
		}
		seats, err := api.Seats(event)
		if err != nil {
			return nil, err
		}
		for _, seat := range seats {
			if seat.Status == "booked" {
				unexplained[event+" "+seat.SeatID] = true
			}
		}
	}
	for id, b := range all {
		for _, seat := range seatsOf(&b) {
			if !unexplained[seat] {
				return nil, fmt.Errorf("%s has seat %s, which is not booked, or is in another booking too", id, seat)
			}
			delete(unexplained, seat)
		}
	}
	return all, process.Unless(len(unexplained) == 0, "booked seats without a booking: %.300v", slices.Sorted(maps.Keys(unexplained)))
}
