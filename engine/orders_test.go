package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

func TestBookingsKeepTheShopsOrder(t *testing.T) {
	t.Parallel()
	e, ev := open(t, engine.Config{Groups: 2})
	want := engine.OrderDetails{
		OrderReference: "W-4711", Email: "Ann.Lee@Example.org", Names: map[string]string{"A-1": "Ann Lee", "A-2": "Zoë Müller"},
		Metadata: map[string]any{"crm": "AX 7", "vip": true, "row": json.Number("12")},
	}
	h := hold(t, e, ev, "A-1", "A-2", "A-3")
	r := bookRequest(h, "")
	r.OrderDetails = want
	r.IdempotencyKey = "k"
	b, err := e.Book(testContext(t), r)
	if err != nil {
		t.Fatal(err)
	}
	again, err := e.Book(testContext(t), r)
	if err != nil || !reflect.DeepEqual(b.OrderDetails, want) || again.BookingID != b.BookingID || !reflect.DeepEqual(again.OrderDetails, want) {
		t.Fatalf("%+v, again %+v: %v", b.OrderDetails, again.OrderDetails, err)
	}
	r.Email = "other@example.org"
	if _, err := e.Book(testContext(t), r); !errors.Is(err, engine.ErrIdempotencyMismatch) {
		t.Errorf("the same key with another e-mail address: %v", err)
	}
	bookFor(t, e, "bob", ev, "A-5")
	find := func(q engine.BookingQuery) []string { return allBookings(t, e, q, func() {}) }
	for _, q := range []engine.BookingQuery{
		{OrderReference: " w-4711"}, {Email: "ann.lee@example.org "}, {Name: "lee  ANN"}, {Name: "müller"}, {Name: "mu\u0308ller"},
		{Metadata: "crm:ax7"}, {Metadata: "row:12"}, {Metadata: "vip:true"}, {EventID: ev, Name: "zoë", Email: "ann.lee@example.org", Status: engine.BookingBooked},
	} {
		if got := find(q); !slices.Equal(got, []string{b.BookingID}) {
			t.Errorf("%+v finds %q", q, got)
		}
	}
	for _, q := range []engine.BookingQuery{{Name: "Ann Müller"}, {Email: "ann"}, {Metadata: "crm:7"}, {OrderReference: "W-4711", Status: engine.BookingCancelled}, {OrderReference: "W-4711", HolderID: "bob"}} {
		if got := find(q); len(got) > 0 {
			t.Errorf("%+v finds %q", q, got)
		}
	}

	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured) // or the capture could be the newest change in the feed
	empty, next := "", "W-5000"
	changed, err := e.ChangeBooking(testContext(t), engine.BookingChange{
		BookingID: b.BookingID, OrderReference: &next, Email: &empty, Names: map[string]string{"A-1": "", "A-3": "Kim"}, Metadata: map[string]any{"vip": nil, "row": 13},
	})
	if err != nil {
		t.Fatal(err)
	}
	want = engine.OrderDetails{OrderReference: "W-5000", Names: map[string]string{"A-2": "Zoë Müller", "A-3": "Kim"}, Metadata: map[string]any{"crm": "AX 7", "row": json.Number("13")}}
	if !reflect.DeepEqual(changed.OrderDetails, want) {
		t.Errorf("%+v", changed.OrderDetails)
	}
	if got := find(engine.BookingQuery{Email: "ann.lee@example.org"}); len(got) > 0 {
		t.Errorf("a removed address still finds %q", got)
	}
	if got := find(engine.BookingQuery{Name: "kim"}); !slices.Equal(got, []string{b.BookingID}) {
		t.Errorf("a new name finds %q", got)
	}
	_, err = e.ChangeBooking(testContext(t), engine.BookingChange{BookingID: b.BookingID, Names: map[string]string{"B-1": "x"}})
	wantInvalid(t, "a name for another seat", err, "names.B-1")
	s := newShop(t, e)
	for _, it := range s.read(100, 0).Items {
		if it.Booking.BookingID == b.BookingID && (it.Type != "booking.changed" || it.Booking.OrderReference != "W-5000") {
			t.Errorf("the feed has %+v", it)
		}
	}
}

// Late money buys the seats again in a new hold. The booking still has the order of the checkout.
func TestLateMoneyKeepsTheOrder(t *testing.T) {
	t.Parallel()
	e, p, clock, short := shortLived(t)
	h := short("A-1", "A-2")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		clock.pass(time.Hour)
		return p.Sandbox.Authorize(context.WithoutCancel(ctx), c)
	}
	r := bookRequest(h, "")
	r.OrderReference, r.Names = "late", map[string]string{"A-2": "Ann"}
	b, err := e.Book(testContext(t), r)
	if err != nil || b.HoldID == h.HoldID || b.OrderReference != "late" || b.Names["A-2"] != "Ann" {
		t.Fatalf("%+v, %v", b, err)
	}
}

func TestImportBookings(t *testing.T) {
	t.Parallel()
	p := newProvider()
	e, ev := open(t, engine.Config{Groups: 2, Payments: map[string]payment.Provider{"sandbox": p}})
	hold(t, e, ev, "A-9")
	item := func(order string, seats ...string) engine.ImportItem {
		return engine.ImportItem{
			EventID: ev, SeatIDs: seats, BookedAt: time.Date(2025, 3, 1, 12, 0, 0, 0, time.UTC), Amount: &engine.Money{Amount: 4200, Currency: "EUR"}, PaymentID: "old-" + order,
			OrderDetails: engine.OrderDetails{OrderReference: order, Email: "ann@example.org"},
		}
	}
	items := []engine.ImportItem{item("1", "A-1", "A-2"), item("2", "A-3"), item("3", "A-9"), item("4", "nowhere"), item("", "A-5"), item("1", "A-6"), item("7", "A-2")}
	statuses := func(dry bool, items ...engine.ImportItem) (all []engine.ImportStatus) {
		t.Helper()
		rs, err := e.ImportBookings(testContext(t), engine.ImportRequest{Items: items, DryRun: dry})
		if err != nil {
			t.Fatal(err)
		}
		for i, r := range rs {
			all = append(all, r.Status)
			if (r.Err != nil) != (r.Status == engine.ImportFailed) || (r.BookingID != "") != (r.Status == engine.ImportDone || r.Status == engine.ImportKnown) {
				t.Errorf("item %d: %+v", i, r)
			}
		}
		return all
	}
	const ok, known, valid, failed = engine.ImportDone, engine.ImportKnown, engine.ImportValid, engine.ImportFailed
	if got := statuses(true, items...); !slices.Equal(got, []engine.ImportStatus{valid, valid, failed, failed, failed, failed, valid}) {
		t.Errorf("a dry run: %v", got)
	}
	if got := statuses(false, items...); !slices.Equal(got, []engine.ImportStatus{ok, ok, failed, failed, failed, failed, failed}) {
		t.Errorf("an import: %v", got)
	}
	if got := statuses(false, items[0], items[1], item("8", "A-7")); !slices.Equal(got, []engine.ImportStatus{known, known, ok}) {
		t.Errorf("the import again: %v", got)
	}
	if got := statuses(false, item("2", "A-10")); !slices.Equal(got, []engine.ImportStatus{failed}) {
		t.Errorf("a known order with other seats: %v", got)
	}
	page, err := e.Bookings(testContext(t), engine.BookingQuery{OrderReference: "1"})
	if err != nil || len(page.Items) != 1 {
		t.Fatal(page, err)
	}
	b := page.Items[0]
	if !b.Imported || !b.BookedAt.Equal(items[0].BookedAt) || b.HolderID != "ann@example.org" || b.PaymentID != "old-1" || b.PaymentStatus != engine.PaymentElsewhere || b.Amount.Amount != 4200 || len(b.Tickets) != 2 {
		t.Errorf("%+v", b)
	}
	if b, err = e.CancelBooking(testContext(t), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}); err != nil || b.Refunded != nil || b.PaymentStatus != engine.PaymentElsewhere {
		t.Errorf("a seat less: %+v: %v", b, err)
	}
	if b, err = e.CancelBooking(testContext(t), engine.CancelRequest{BookingID: b.BookingID}); err != nil || b.Refunded != nil || b.PaymentStatus != engine.PaymentElsewhere || b.ToReturn == nil || b.ToReturn.Amount != 4200 {
		t.Errorf("cancelled: %+v: %v", b, err)
	}
	if calls := p.callList(); len(calls) > 0 {
		t.Errorf("the provider was asked: %q", calls)
	}
	if got := statuses(false, items[0]); !slices.Equal(got, []engine.ImportStatus{known}) {
		t.Errorf("a cancelled booking is imported again: %v", got)
	}
}
