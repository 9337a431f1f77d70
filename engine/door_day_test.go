package engine_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestScanWithoutEventAdmitsOnlyAroundItsDay(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	clock := enginetest.NewClock(time.Date(2030, 4, 30, 23, 0, 0, 0, time.UTC))
	e := enginetest.Open(t, enginetest.WithClock(clock))
	event := enginetest.Hall(t, e, func(s *engine.EventSpec) {
		s.EventDate = "2030-05-01"
		s.ShowTime = "20:00"
	})
	tickets := book(t, e, hold(t, e, event, "A-1", "A-2", "A-3", "A-4", "A-5", "A-6")).Tickets
	scan := func(ticket int, r engine.CheckinRequest) (engine.Checkin, error) {
		r.Ticket = tickets[ticket].TicketID
		return e.CheckIn(ctx, r)
	}

	// The evening before, only a door of this event admits.
	wantIs(t, "the day before", errOf(scan(0, engine.CheckinRequest{})), engine.ErrTicketForeign)
	must(scan(1, engine.CheckinRequest{EventID: event}))(t)
	ownDoor := engine.WithCaller(ctx, engine.Caller{Identity: &access.Identity{Role: access.Door, Events: []string{event}}})
	must(e.CheckIn(ownDoor, engine.CheckinRequest{Ticket: tickets[2].TicketID}))(t)

	// The refused ticket is still unused, and the show's night lasts past midnight.
	clock.Advance(2 * time.Hour)
	onTheDay := clock.Now()
	must(scan(0, engine.CheckinRequest{}))(t)
	clock.Advance(28 * time.Hour)
	late := must(scan(3, engine.CheckinRequest{IdempotencyKey: "late"}))(t)

	// Afterwards, retries, exits and the uploads of offline scans still work.
	clock.Advance(2 * time.Hour)
	wantIs(t, "the day after", errOf(scan(4, engine.CheckinRequest{})), engine.ErrTicketForeign)
	if again := must(scan(3, engine.CheckinRequest{IdempotencyKey: "late"}))(t); again.CheckinID != late.CheckinID {
		t.Errorf("the retry got %s, want %s", again.CheckinID, late.CheckinID)
	}
	must(scan(3, engine.CheckinRequest{Exit: true}))(t)
	must(scan(4, engine.CheckinRequest{ScannedAt: onTheDay}))(t)
	wantIs(t, "scanned the day before", errOf(scan(5, engine.CheckinRequest{ScannedAt: onTheDay.Add(-2 * time.Hour)})), engine.ErrTicketForeign)
}
