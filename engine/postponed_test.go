package engine_test

import (
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// A room that has opened wastes no turn on a sale that is postponed. It admits again when the sale begins, or is brought forward.
func TestRoomWaitsForAPostponedSale(t *testing.T) {
	t.Parallel()
	e, clock := inApril(t)
	spec := inBerlin("v", "2030-05-01")
	spec.WaitingRoom = &engine.WaitingRoom{MaxActive: 5, NewPerMinute: 600}
	id := must(e.CreateEvent(t.Context(), spec))(t).EventID
	admittedTo(t, e, id, "ada")

	for holder, begin := range map[string]func(){
		"ben": func() { clock.Advance(time.Hour) },
		"cyd": func() { mustChange(t, e, id, func(s *engine.EventSpec) { s.OnsaleAt = nil }) },
	} {
		mustChange(t, e, id, func(s *engine.EventSpec) { s.OnsaleAt = new(clock.Wall().Add(time.Hour).Truncate(time.Second)) })
		ticket := join(t, e, id, holder).Ticket
		clock.Advance(time.Minute)
		enginetest.Drain(t, e)
		if p := positionOf(t, e, ticket); p.State != engine.QueueWaiting {
			t.Fatalf("%s before the sale: %+v", holder, p)
		}
		begin()
		eventually(t, holder+" is admitted", func() bool { return positionOf(t, e, ticket).State == engine.QueueAdmitted })
	}
}

// A ticket that was scanned before a show was called off admits once more on the new date. A date that is only corrected to the day of
// the scans lets nobody in twice.
func TestNewDateUndoesEarlierCheckins(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		date, newDate string
		changedAfter  time.Duration
		admitsAgain   bool
	}{
		"postponed":                {"2030-04-01", "2030-04-08", 0, true},
		"postponed the next day":   {"2030-04-01", "2030-04-02", 20 * time.Hour, true},
		"corrected to today":       {"2030-04-08", "2030-04-01", 0, false},
		"only the name is changed": {"2030-04-08", "2030-04-08", 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, clock := inApril(t)
			id := must(e.CreateEvent(t.Context(), inBerlin("v", c.date)))(t).EventID
			scan := engine.CheckinRequest{Ticket: book(t, e, hold(t, e, id, "A-1")).Tickets[0].TicketID, EventID: id}
			must(e.CheckIn(t.Context(), scan))(t)
			clock.Advance(c.changedAfter)
			mustChange(t, e, id, func(s *engine.EventSpec) {
				s.Name = "Hamlet"
				s.EventDate = c.newDate
			})
			if _, err := e.CheckIn(t.Context(), scan); (err == nil) != c.admitsAgain {
				t.Errorf("the scan after the change: %v", err)
			}
			if _, err := e.CheckIn(t.Context(), scan); !errors.Is(err, engine.ErrAlreadyCheckedIn) {
				t.Errorf("one more scan: %v", err)
			}
			if counts := must(e.Checkins(t.Context(), id))(t); counts.CheckedIn != 1 || counts.Inside != 1 {
				t.Errorf("%+v", counts)
			}
		})
	}
}

func TestLateOfflineScanKeepsAPostponedTicket(t *testing.T) {
	t.Parallel()
	e, clock := inApril(t)
	id := must(e.CreateEvent(t.Context(), inBerlin("v", "2030-04-01")))(t).EventID
	scan := engine.CheckinRequest{Ticket: book(t, e, hold(t, e, id, "A-1")).Tickets[0].TicketID, EventID: id, ScannedAt: clock.Wall()}
	mustChange(t, e, id, func(s *engine.EventSpec) { s.EventDate = "2030-04-02" })
	wantIs(t, "the scan of the former date", errOf(e.CheckIn(t.Context(), scan)), engine.ErrTicketForeign)
	clock.Advance(24 * time.Hour)
	scan.ScannedAt = clock.Wall()
	must(e.CheckIn(t.Context(), scan))(t)
}
