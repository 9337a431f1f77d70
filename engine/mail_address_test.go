package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/mail"
)

func TestUnmailableAddressesAreRejected(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	ballot := r.ballot(10)
	booked := r.sell("ada", "A-1")
	hold := must(r.e.Hold(ctx, engine.HoldRequest{EventID: r.event, HolderID: "x", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}}))(t)
	staff := must(r.e.Access().AddStaff(ctx, access.NewStaff{Email: "kim@example.org", Name: "Kim", Role: "admin"}))(t)
	for _, address := range []string{"ann@example,org", "ann@example..org", "ann@@example.org", "ann@example-.org", "ann%b@example.org"} {
		pay := bookRequest(hold, "")
		pay.Email = address
		for what, err := range map[string]error{
			"booking":      errOf(r.e.Book(ctx, pay)),
			"correction":   errOf(r.e.ChangeBooking(ctx, engine.BookingChange{BookingID: booked.BookingID, Email: &address})),
			"waiting list": errOf(r.e.JoinWaitlist(ctx, engine.WaitRequest{EventID: r.event, HolderID: "ann", Quantity: 1, Category: "standing", Email: address})),
			"ballot":       errOf(r.e.Join(ctx, engine.JoinRequest{EventID: ballot, HolderID: "ann", Email: address})),
			"code":         errOf(boxoffice.Of(r.e).SendGuestCode(ctx, guest.CodeRequest{EventID: r.event, Email: address})),
			"order links":  boxoffice.Of(r.e).SendOrderLinks(ctx, mail.OrderSearch{VenueID: "hall", Email: address}),
			"new staff":    errOf(r.e.Access().AddStaff(ctx, access.NewStaff{Email: address, Name: "Ann", Role: "admin"})),
			"staff":        errOf(r.e.Access().ChangeStaff(ctx, access.StaffChange{StaffID: staff.StaffID, Email: &address})),
		} {
			wantInvalid(t, what+" as "+address, err, "email")
		}
	}
	pay := bookRequest(hold, "")
	pay.Email = "jörg@Bücher.example"
	must(r.e.Book(ctx, pay))(t)
}

func TestStoredUnmailableAddressStillWorks(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	const address = "ann@example,org"
	b := r.sell("ann", "A-1")
	noError(t, r.e.StoreEmail(ctx, b.BookingID, address))
	changed := must(r.e.ChangeBooking(ctx, engine.BookingChange{BookingID: b.BookingID, Email: new(address), BuyerName: new("Ann")}))(t)
	if changed.Email != address || changed.BuyerName != "Ann" {
		t.Errorf("%+v", changed)
	}
	must(r.e.Admin().Erase(ctx, engine.EraseRequest{Email: address}))(t)
	b = must(r.e.BookingByID(ctx, b.BookingID))(t)
	if b.Email != "" {
		t.Errorf("after the erasure: %+v", b)
	}
}

func TestImportKeepsOrdersWithInvalidAddresses(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	for seat, address := range map[string]string{"A-1": "N/A", "A-2": "ann@example,org", "A-3": "-", "A-4": "none", "A-5": "ask at the desk"} {
		item := engine.ImportItem{EventID: r.event, SeatIDs: []string{seat}, OrderReference: "order " + seat, Email: address}
		result := must(r.e.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{item}}))(t)[0]
		if result.Status != engine.ImportDone || result.Warning == "" {
			t.Fatalf("%s: %+v", address, result)
		}
		if b := must(r.e.BookingByID(ctx, result.BookingID))(t); b.Email != "" || b.HolderID != item.OrderReference || b.Metadata["invalid_email"] != address {
			t.Errorf("%s: %+v", address, b)
		}
	}
}
