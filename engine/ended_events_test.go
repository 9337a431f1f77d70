package engine_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// years is a node with a data directory, and a clock that a test moves by weeks.
type years struct {
	*engine.Engine
	t     *testing.T
	clock *enginetest.Clock
}

var firstNight = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)

func openYears(t *testing.T, dir string, clock *enginetest.Clock) *years {
	shop := must(payment.NewExternal())(t)
	// Heat forgets a quiet event by itself, but by the real clock.
	e := must(engine.Open(t.Context(), engine.Config{Dir: dir, Clock: clock, HeatOff: true, Payments: map[string]payment.Provider{"external": shop}}))(t)
	clock.Attach(e)
	y := &years{e, t, clock}
	t.Cleanup(y.close)
	return y
}

// close closes the engine, and lets its memory be freed. It may be called twice.
func (y *years) close() {
	if y.Engine != nil {
		if err := y.Close(); err != nil {
			y.t.Error(err)
		}
		y.Engine = nil
	}
}

// endAll lets all events end, and then the time pass after which they are evicted.
func (y *years) endAll() {
	y.clock.Advance(5 * 24 * time.Hour)
	y.clock.Advance(32 * 24 * time.Hour)
}

// playNight creates event i, and uses most of the box office on it. It returns the booking. Every tenth event has a waiting room.
func (y *years) playNight(ctx context.Context, i int) (b engine.Booking, err error) {
	spec := engine.EventSpec{
		VenueID: fmt.Sprint("hall-", i/100), EventDate: "2030-01-02", ShowTime: fmt.Sprintf("%02d:%02d", 13+i%10, i/10%10), ChartID: "hall",
		Name: fmt.Sprint("A play, night ", i), Prices: map[string]engine.Money{"seated": euros(6000), "standing": euros(3000)},
	}
	spec.TicketTypes = map[string]map[string]engine.Money{"child": {"seated": euros(2000), "standing": euros(1000)}, "member": {"seated": euros(5000)}}
	spec.Fees = map[string]engine.Fee{"service": {Per: engine.PerTicket, Percent: 5_00}}
	if i%10 == 9 {
		spec.WaitingRoom = &engine.WaitingRoom{MaxActive: 10, NewPerMinute: 60}
	}
	ev, err := y.CreateEvent(ctx, spec)
	if err != nil {
		return b, err
	}
	claim := engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{"A-1", "A-2"}, HolderID: "ann", Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-2"}}}
	if spec.WaitingRoom != nil {
		position, err := y.Join(ctx, engine.JoinRequest{EventID: ev.EventID, HolderID: "ann"})
		claim.AdmissionToken = position.AdmissionToken
		if err != nil {
			return b, err
		}
	}
	hold, err := y.Hold(ctx, claim)
	if err != nil {
		return b, err
	}
	b, err = y.Book(ctx, engine.BookRequest{
		HoldID: hold.HoldID, PaymentMethod: "external", PaymentOptions: []byte(`{"method":"external","reference":"receipt"}`),
		OrderReference: fmt.Sprint("R-", i), Email: fmt.Sprintf("ann%d@example.org", i), Names: map[string]string{"A-1": "Ann Lee"},
	})
	if err != nil {
		return b, err
	}
	_, changed := y.ChangeEvent(ctx, engine.EventChange{EventID: ev.EventID, Change: func(s *engine.EventSpec) error {
		s.Prices["seated"] = euros(7000)
		return nil
	}})
	_, moved := y.MoveBooking(ctx, engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-2": "B-2"}})
	_, checkedIn := y.CheckIn(ctx, engine.CheckinRequest{Ticket: b.Tickets[0].TicketID, EventID: b.Tickets[0].EventID, Door: "north"})
	return b, errors.Join(changed, moved, checkedIn)
}

// An evicted event is read and changed as before, also after a restore from a backup.
func TestEndedEventsAreAsBefore(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	clock := enginetest.NewClock(firstNight)
	y := openYears(t, t.TempDir(), clock)
	enginetest.Hall(t, y.Engine)
	b := must(y.playNight(ctx, 9))(t)
	awaitMoney(t, y.Engine, b.BookingID, engine.PaymentCaptured)
	read := func(e *engine.Engine) []any {
		t.Helper()
		return []any{
			must(e.BookingByID(ctx, b.BookingID))(t), must(e.SignedTickets(ctx, b.BookingID))(t), must(e.TicketKeys(ctx, b.EventID))(t),
			must(e.Bookings(ctx, engine.BookingQuery{Name: "lee"}))(t), must(boxoffice.Of(e).Guests(ctx, boxoffice.GuestQuery{EventID: b.EventID}))(t),
			must(e.Bookings(ctx, engine.BookingQuery{Code: b.Code}))(t).Items[0],
			must(e.Checkins(ctx, b.EventID))(t), len(must(e.Events(ctx, engine.EventFilter{Query: "NIGHT 9"}))(t).Items),
		}
	}
	onSale := read(y.Engine)
	y.endAll()
	if !y.IsArchived(b.EventID) {
		t.Fatal("the event is in memory")
	}
	if ended := read(y.Engine); !reflect.DeepEqual(ended, onSale) {
		t.Errorf("on sale %+v\nended   %+v", onSale, ended)
	}
	for venue, want := range map[string]int{access.VenueOf(b.EventID): 1, "elsewhere": 0} {
		feed := must(y.Feed(ctx, engine.FeedQuery{Scope: ofVenues(venue)}))(t)
		found := must(y.Bookings(ctx, engine.BookingQuery{Name: "Lée", Scope: ofVenues(venue)}))(t)
		if min(len(feed.Items), 1) != want || len(found.Items) != want {
			t.Errorf("%s has %d changes, and finds %d bookings", venue, len(feed.Items), len(found.Items))
		}
	}
	if list := must(y.Events(ctx, engine.EventFilter{Status: engine.EventEnded}))(t); len(list.Items) != 1 {
		t.Errorf("these have ended: %+v", list)
	}

	var backup bytes.Buffer
	noError(t, y.Backup(ctx, &backup))
	dir := filepath.Join(t.TempDir(), "restored")
	must(engine.Restore(ctx, bytes.NewReader(backup.Bytes()), dir, engine.RestoreOptions{}))(t)
	if restored := read(openYears(t, dir, clock).Engine); !reflect.DeepEqual(restored, onSale) {
		t.Errorf("on sale  %+v\nrestored %+v", onSale, restored)
	}

	// The event is put off, and sells again through its waiting room.
	must(y.ChangeEvent(ctx, engine.EventChange{EventID: b.EventID, Change: func(s *engine.EventSpec) error { s.EventDate = "2031-01-02"; return nil }}))(t)
	if list := must(y.Events(ctx, engine.EventFilter{From: "2031-01-01", To: "2031-12-31", Status: engine.EventOpen}))(t); len(list.Items) != 1 {
		t.Errorf("these are next year: %+v", list)
	}
	position := must(y.Join(ctx, engine.JoinRequest{EventID: b.EventID, HolderID: "bob"}))(t)
	must(y.Hold(ctx, engine.HoldRequest{EventID: b.EventID, SeatIDs: []string{"C-1"}, HolderID: "bob", AdmissionToken: position.AdmissionToken}))(t)
	b = must(y.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"B-2"}}))(t)
	if kept(b) != 6300 {
		t.Errorf("%d are kept for an adult at the old price", kept(b))
	}
}

// TestDisputeAfterTheEventHasEnded: chargebacks arrive weeks after the show, when the event is in the archive.
func TestDisputeAfterTheEventHasEnded(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	clock := enginetest.NewClock(firstNight)
	y := openYears(t, dir, clock)
	enginetest.Hall(t, y.Engine)
	b := must(y.playNight(t.Context(), 0))(t)
	y.endAll()
	recordDispute(t, y.Engine, b, payment.DisputeOpen, new(euros(1000)))
	y.endAll()
	recordDispute(t, y.Engine, b, payment.DisputeLost, nil)
	y.endAll()
	y.close()
	y = openYears(t, dir, clock)
	if got := must(y.BookingByID(t.Context(), b.BookingID))(t); got.PaymentStatus != engine.PaymentChargedBack || got.Ledger.ChargedBack != 1000 {
		t.Errorf("the payment is %s: %+v", got.PaymentStatus, got.Ledger)
	}
}
