package engine_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/objectstore/storetest"
)

// party imports Pia's order for herself, Gus and Hal.
func (h *theatre) party(event string, metadata map[string]any) engine.Booking {
	r := must(h.ImportBookings(h.ctx, engine.ImportRequest{Items: []engine.ImportItem{{EventID: event, SeatIDs: []string{"A-1", "A-2", "A-3"}, OrderDetails: engine.OrderDetails{
		OrderReference: "7", Email: "pia@example.org", Names: map[string]string{"A-1": "Pia", "A-2": "Gus Harlow", "A-3": "Hal"}, Metadata: metadata,
	}}}}))(h.T)[0]
	return h.read(engine.Booking{BookingID: must(r.BookingID, r.Err)(h.T)})
}

func TestEraseAttendee(t *testing.T) {
	const one, two, gus, hal = engine.AttendeeKey + "1", engine.AttendeeKey + "2", "Gus Harlow <GUS@example.org>", "Hal <hal@example.org>"
	for name, c := range map[string]struct {
		metadata map[string]any
		want     string
	}{
		"listed":        {map[string]any{one: gus, two: hal, "Diet": "vegan", "Buyer phone": "5"}, "1 map[A-1:Pia A-3:Hal] map[Buyer phone:5 " + two + ":" + hal + "]"},
		"renamed":       {map[string]any{one: "Gus Harlo <gus@example.org>", two: hal}, "1 map[A-3:Hal] map[" + two + ":" + hal + "]"},
		"shared field":  {map[string]any{one: hal + ", " + gus}, "1 map[A-1:Pia] map[]"},
		"older import":  {map[string]any{"Attendee Email": "Gus@Example.org", "name": "Gus Harlow", "Buyer Name": "Pia"}, "1 map[] map[Buyer Name:Pia]"},
		"seller":        {map[string]any{"Sold by": "gus@example.org", "Diet": "vegan"}, "1 map[A-1:Pia A-2:Gus Harlow A-3:Hal] map[Diet:vegan]"},
		"somebody else": {map[string]any{"Guest": "angus@example.org"}, "0 map[A-1:Pia A-2:Gus Harlow A-3:Hal] map[Guest:angus@example.org]"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newTheatre(t)
			before := h.party(h.event("hall", "18:00"), c.metadata)
			e := h.erase(engine.EraseRequest{Email: "gus@example.ORG"})
			b := h.read(before)
			if got := fmt.Sprint(e.Erased.Bookings, b.Names, b.Metadata); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
			if b.Email != before.Email || b.HolderID != before.HolderID || withoutPerson(t, b) != withoutPerson(t, before) {
				t.Errorf("the buyer's order has changed: %+v", b)
			}
		})
	}
}

func TestRestoreErasesAttendeeAgain(t *testing.T) {
	store := new(storetest.Memory)
	h := newTheatre(t, func(c *engine.Config) { c.Backup = &engine.ContinuousBackup{Store: store} })
	flush := func() time.Time {
		noError(t, h.Admin().FlushBackup(h.ctx))
		defer h.clock.Advance(time.Second)
		return h.clock.Now().Add(time.Millisecond)
	}
	b := h.party(h.event("hall", "18:00"), map[string]any{"Attendee Email": "gus@exampel.org"})
	mistyped := flush()
	must(h.ChangeBooking(h.ctx, engine.BookingChange{BookingID: b.BookingID, Metadata: map[string]any{"Attendee Email": "gus@example.org"}}))(t)
	corrected := flush()
	h.erase(engine.EraseRequest{Email: "gus@example.org"})
	for _, at := range []time.Time{mistyped, corrected, flush()} {
		dir := t.TempDir()
		must(engine.RestoreFrom(h.ctx, engine.BackupSource{Store: store, At: at}, dir, engine.RestoreOptions{}))(t)
		h.wantState(h.machinesIn(dir), []string{"gus@", "harlow"}, []string{"pia@example.org"})
	}
}

func TestEraseAttendeeOfExchangedOrder(t *testing.T) {
	h := newTheatre(t)
	h.pay(h.hold(h.event("hall", "18:00"), "pia", "A-1"), engine.OrderDetails{
		Email: "pia@example.org", Names: map[string]string{"A-1": "Gus Harlow"}, Metadata: map[string]any{"Attendee Email": "gus@example.org", "exchanged_from": "K7Q"},
	})
	h.erase(engine.EraseRequest{Email: "gus@example.org"})
	h.wantState(h.machines(), []string{"gus@", "harlow"}, []string{"pia@example.org"})
}
