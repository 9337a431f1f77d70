package engine_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestScannersCheckTicketsOffline: with the event's public key alone, a library for JWT tells a ticket from a forged one.
func TestScannersCheckTicketsOffline(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{}, engine.EventSpec{EventDate: "2030-06-02"})
	b := book(t, e, claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}}))
	tickets, err := e.SignedTickets(t.Context(), b.BookingID)
	if err != nil || len(tickets) != 3 {
		t.Fatalf("%+v, %v", tickets, err)
	}
	for i, ticket := range tickets {
		said, err := checkOffline(t, e, ids[0], ticket.Signed)
		if err != nil || said["jti"] != b.Tickets[i].TicketID || said["aud"] != ids[0] || i == 0 && said["seat"] != "A-1" || i > 0 && said["area"] != "pit" {
			t.Errorf("ticket %d: %v, %v", i, said, err)
		}
		if _, err := checkOffline(t, e, ids[1], ticket.Signed); err == nil {
			t.Error("the key of another night accepts the ticket")
		}
	}
	segments := strings.Split(tickets[0].Signed, ".")
	other := strings.Split(tickets[1].Signed, ".")
	if _, err := checkOffline(t, e, ids[0], segments[0]+"."+other[1]+"."+segments[2]); err == nil {
		t.Error("a changed ticket is accepted")
	}
	again, err := e.SignedTickets(t.Context(), b.BookingID)
	if err != nil || again[0].Signed != tickets[0].Signed {
		t.Errorf("the ticket has another text: %v, %v", again, err)
	}
}

func checkOffline(t *testing.T, e *engine.Engine, event, text string) (jwt.MapClaims, error) {
	t.Helper()
	keys, err := e.TicketKeys(t.Context(), event)
	if err != nil || len(keys) != 1 {
		t.Fatalf("%v, %v", keys, err)
	}
	x := must(base64.RawURLEncoding.DecodeString(keys[0].X))(t)
	said := jwt.MapClaims{}
	_, err = jwt.ParseWithClaims(text, said, func(tok *jwt.Token) (any, error) {
		if tok.Header["kid"] != keys[0].KeyID {
			return nil, errors.New("another key")
		}
		return ed25519.PublicKey(x), nil
	}, jwt.WithValidMethods([]string{"EdDSA"}))
	return said, err
}

// TestCheckInFromSeveralDoors: of many scans of one ticket, one succeeds, and the others say where and when.
func TestCheckInFromSeveralDoors(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	b := book(t, e, hold(t, e, id, "A-1", "A-2"))
	tickets := must(e.SignedTickets(t.Context(), b.BookingID))(t)
	var wait sync.WaitGroup
	var mu sync.Mutex
	var in []engine.Checkin
	var refused []*engine.CheckedInError
	for i := range 12 {
		wait.Go(func() {
			c, err := e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: tickets[0].Signed, EventID: tickets[0].EventID, Door: fmt.Sprint("door ", i%3)})
			mu.Lock()
			defer mu.Unlock()
			var known *engine.CheckedInError
			if errors.As(err, &known) {
				refused = append(refused, known)
			} else if err != nil {
				t.Error(err)
			} else {
				in = append(in, c)
			}
		})
	}
	wait.Wait()
	if len(in) != 1 || len(refused) != 11 {
		t.Fatalf("%d came in, %d were refused", len(in), len(refused))
	}
	for _, r := range refused {
		r.Checkin.CheckedInAt = r.Checkin.CheckedInAt.UTC() // the error has the venue's time
		if fmt.Sprint(r.Checkin) != fmt.Sprint(in[0]) {
			t.Errorf("%+v, want %+v", r.Checkin, in[0])
		}
	}
	counts, err := e.Checkins(t.Context(), id)
	if err != nil || counts.Tickets != 2 || counts.CheckedIn != 1 || len(counts.Doors) != 1 || counts.Doors[0].Door != in[0].Door {
		t.Errorf("%+v, %v", counts, err)
	}

	undone, err := e.UndoCheckin(t.Context(), in[0].CheckinID)
	if err != nil || undone.UndoneAt == nil {
		t.Fatalf("%+v, %v", undone, err)
	}
	typed := " " + strings.ToUpper(tickets[0].TicketID) + "\r\n" // by a person, who also ends it as a scanner does
	again, err := e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: typed, EventID: tickets[0].EventID, IdempotencyKey: "scan-1"})
	if err != nil || again.SeatID != "A-1" || again.CheckinID == in[0].CheckinID {
		t.Fatalf("%+v, %v", again, err)
	}
	if same, err := e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: tickets[0].Signed, EventID: tickets[0].EventID, IdempotencyKey: "scan-1"}); err != nil || fmt.Sprint(same) != fmt.Sprint(again) {
		t.Errorf("the same scan again: %+v, %v", same, err)
	}
	if _, err := e.UndoCheckin(t.Context(), in[0].CheckinID); err != nil { // has no effect on the newer one
		t.Error(err)
	}
	if known, err := e.CheckinByID(t.Context(), again.CheckinID); err != nil || fmt.Sprint(known) != fmt.Sprint(again) {
		t.Errorf("%+v, %v", known, err)
	}
}

func TestTicketsThatAreNotLetIn(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	other, otherID := open(t, engine.Config{Groups: 1})
	b := book(t, e, hold(t, e, ids[0], "A-1", "A-2"))
	tickets := must(e.SignedTickets(t.Context(), b.BookingID))(t)
	foreign := must(other.SignedTickets(t.Context(), book(t, other, hold(t, other, otherID, "A-1")).BookingID))(t)
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-2"}}))(t)
	flipped := []byte(tickets[0].Signed)
	flipped[len(flipped)-20] ^= 1
	for name, c := range map[string]struct {
		ticket, event string
		want          error
	}{
		"nothing":                   {"", "", engine.ErrTicketInvalid},
		"another code":              {"https://hall.example/menu", "", engine.ErrTicketInvalid},
		"a booking's id":            {b.BookingID, "", engine.ErrTicketInvalid},
		"a ticket of another Usher": {foreign[0].Signed, "", engine.ErrTicketInvalid},
		"an id of another Usher":    {foreign[0].TicketID, "", engine.ErrTicketInvalid},
		"a changed signature":       {string(flipped), "", engine.ErrTicketInvalid},
		"a cancelled seat":          {tickets[1].Signed, ids[0], engine.ErrTicketEnded},
		"another event's door":      {tickets[0].Signed, "hall:2030-07-07", engine.ErrTicketForeign},
	} {
		_, err := e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: c.ticket, EventID: c.event})
		if !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
	var invalid *engine.InvalidError
	if _, err := e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: tickets[0].Signed, EventID: tickets[0].EventID, Door: "a\x00b"}); !errors.As(err, &invalid) || invalid.Field != "door" {
		t.Errorf("a door with a control character: %v", err)
	}
	wantIs(t, "a made-up check-in", errOf(e.UndoCheckin(t.Context(), "chk_0")), engine.ErrUnknownCheckin)
}

// TestGuests: the list for the door has every valid ticket once, in the order of the chart, page by page.
func TestGuests(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	pit := func(n int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "pit", Quantity: n}} }
	b := book(t, e, claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-3"}, Areas: pit(2)}))
	book(t, e, claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, Areas: pit(1)}))
	must(e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: b.Tickets[0].TicketID, EventID: b.Tickets[0].EventID, Door: "north"}))(t)
	for limit := range 6 {
		var got []string
		q := boxoffice.GuestQuery{EventID: ids[0], Limit: limit}
		for {
			page := must(boxoffice.Of(e).Guests(t.Context(), q))(t)
			for _, g := range page.Items {
				got = append(got, g.SeatID+g.AreaID+g.Door)
			}
			q.After = page.Next
			if q.After == "" {
				break
			}
		}
		if fmt.Sprint(got) != "[A-1 A-3north pit pit pit]" {
			t.Errorf("in pages of %d: %v", limit, got)
		}
	}
	page, err := boxoffice.Of(e).Guests(t.Context(), boxoffice.GuestQuery{EventID: ids[0], Sections: []string{"pit"}})
	if err != nil || len(page.Items) != 3 || page.Items[0].TicketID == page.Items[1].TicketID {
		t.Errorf("%+v, %v", page, err)
	}
	wantIs(t, "a section that is not there", errOf(boxoffice.Of(e).Guests(t.Context(), boxoffice.GuestQuery{EventID: ids[0], Sections: []string{"moon"}})), engine.ErrUnknownSection)
}

// The list is made from an index, which must follow each way in which a booking gets or loses seats.
func TestGuestsFollowChanges(t *testing.T) {
	t.Parallel()
	e, clock, hall, rows := soldOut(t)
	compare := func(what string) {
		t.Helper()
		var got, want []string
		for q := (boxoffice.GuestQuery{EventID: hall, Limit: 7}); ; {
			page := must(boxoffice.Of(e).Guests(t.Context(), q))(t)
			for _, g := range page.Items {
				got = append(got, g.BookingID+g.TicketID)
			}
			q.After = page.Next
			if q.After == "" {
				break
			}
		}
		for _, b := range rows {
			b = must(e.BookingByID(t.Context(), b.BookingID))(t)
			if b.Status == engine.BookingBooked {
				for _, ticket := range b.Tickets {
					want = append(want, b.BookingID+ticket.TicketID)
				}
			}
		}
		if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			t.Errorf("%s: the list has %d tickets, and the bookings %d, or others", what, len(got), len(want))
		}
	}
	compare("sold out")
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: rows[1].BookingID}))(t)
	must(e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: rows[3].BookingID, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 5}}, IdempotencyKey: newKey()}))(t)
	compare("cancelled and given back")
	must(e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: rows[0].BookingID, Seats: map[string]string{"A-1": "B-1", "A-2": "pit"}}))(t)
	rows = append(rows, book(t, e, claim(t, e, engine.HoldRequest{EventID: hall, SeatIDs: []string{"A-1"}})))
	compare("moved and sold again")
	must(e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: rows[2].BookingID, Seats: map[string]string{"C-1": "B-2"}}))(t)
	for range 64 { // a full page of holds can be forgotten
		noError(t, e.Release(t.Context(), engine.ReleaseRequest{HoldID: claim(t, e, engine.HoldRequest{EventID: hall, SeatIDs: []string{"C-1"}}).HoldID}))
	}
	clock.Advance(48 * time.Hour)
	compare("moved long ago")
}

// Not parallel, because it counts the allocations of the process.
func TestPageOfGuestsDoesNotGrowWithTheEvent(t *testing.T) {
	allocated := func(tickets int) uint64 {
		e := enginetest.Open(t)
		hall, _ := largeHall(t, e, tickets)
		for range tickets / 50 {
			book(t, e, claim(t, e, engine.HoldRequest{EventID: hall, Best: &engine.BestRequest{Quantity: 50}}))
		}
		q := boxoffice.GuestQuery{EventID: hall, Limit: 10}
		least := uint64(math.MaxUint64)
		for range 5 { // background work allocates too, now and then
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			q.After = must(boxoffice.Of(e).Guests(t.Context(), q))(t).Next
			runtime.ReadMemStats(&after)
			least = min(least, after.TotalAlloc-before.TotalAlloc)
		}
		return least
	}
	if small, large := allocated(500), allocated(5000); large > 2*small {
		t.Errorf("a page takes %d bytes with 500 tickets, and %d with 5,000", small, large)
	}
}
