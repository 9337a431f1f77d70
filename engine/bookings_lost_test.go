package engine

import (
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// TestListAroundALostBooking: after a recovery from one node, a booking's second night can exist although
// the first night's booking is lost or its number belongs to another booking. The list of the second night
// still has all other bookings.
func TestListAroundALostBooking(t *testing.T) {
	t.Parallel()
	e, refs := openNightsOf(t, Config{Dir: t.TempDir(), Groups: 3}, 4)
	defer e.Close()
	home, night := refs[0], refs[1]
	// sold makes the night's group believe that a bundle was booked in its home group.
	sold := func(bundle, seat uint32) {
		t.Helper()
		txn := shard.Txn{Home: uint16(home.Group), Bundle: bundle}
		res, err := e.claimIn(t.Context(), night.Group, &shard.Claim{
			Items: []inventory.Item{{Event: night.No, Seats: []uint32{seat}}}, Txn: txn, TTL: time.Minute.Milliseconds(), Holder: []byte("bob"),
		})
		if err != nil || res.Err != nil || !e.bundles.TellGroup(t.Context(), night.Group, &shard.Resolve{Txn: txn, State: shard.BundleBooked}) {
			t.Fatal(err, res.Err)
		}
	}
	h, err := e.Hold(t.Context(), HoldRequest{HolderID: "ada", Items: []ItemRequest{
		{EventID: home.ID, SeatIDs: []string{"1"}}, {EventID: refs[2].ID, SeatIDs: []string{"1"}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := e.Book(t.Context(), BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"}); err != nil {
		t.Fatal(err)
	}
	sold(1, 1)
	sold(99, 2)
	h, err = e.Hold(t.Context(), HoldRequest{HolderID: "ada", EventID: night.ID, SeatIDs: []string{"1"}})
	if err != nil {
		t.Fatal(err)
	}
	b, err := e.Book(t.Context(), BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"})
	if err != nil {
		t.Fatal(err)
	}
	page, err := e.Bookings(t.Context(), BookingQuery{EventID: night.ID})
	if err != nil || len(page.Items) != 1 || page.Items[0].BookingID != b.BookingID {
		t.Errorf("%+v, %v; want %s alone", page, err, b.BookingID)
	}
}
