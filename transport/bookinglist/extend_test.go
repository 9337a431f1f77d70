package bookinglist

import (
	"testing"

	"github.com/usherhq/usher/engine"
)

func TestImportedStayCanChangeItsNights(t *testing.T) {
	n := openInn(t)
	id := n.expect("imported", n.items(reservations+"R1,Ada,101,2030-05-03,2030-05-05,160.00")...)[0].BookingID
	for _, step := range []struct {
		first, last, tickets string
		net                  int64
	}{
		{may(3), may(5), "03/101/Ada/8000 04/101/Ada/8000 05/101/Ada/10000", 260_00},
		{may(4), may(6), "04/101/Ada/8000 05/101/Ada/10000 06/101/Ada/10000", 280_00},
		{may(5), may(5), "05/101/Ada/10000", 100_00},
	} {
		b := must(n.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, EventID: step.first, Through: step.last, PaymentMethod: "sandbox"}))(t)
		if ticketsText(b) != step.tickets || b.Ledger.Net != step.net {
			t.Errorf("%s, %+v", ticketsText(b), b.Ledger)
		}
	}
}
