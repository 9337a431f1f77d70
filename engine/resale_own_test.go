package engine_test

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
)

func (s hotelStay) list(r engine.ResaleRequest) {
	s.t.Helper()
	r.BookingID = s.id
	must(s.GiveBack(s.t.Context(), r))(s.t)
}

// refusesOwn checks that a move and its preview are refused because the booking has listed a place.
func (s hotelStay) refusesOwn(r engine.MoveRequest, place string, night int) {
	s.t.Helper()
	r.BookingID = s.id
	r.PaymentMethod = "sandbox"
	r.Override = true
	err := s.refuses(r)
	wantIs(s.t, "the move to "+place, err, engine.ErrOwnListing)
	if err != nil && !strings.Contains(err.Error(), place+" of "+s.ids[night]) {
		s.t.Errorf("the refusal does not name %s on night %d: %v", place, night, err)
	}
}

func TestBookingDoesNotBuyItsOwnSeat(t *testing.T) {
	t.Parallel()
	n := openInn(t, 1, nil)
	s := n.sell(engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"101", "102", "201"}})
	s.list(engine.ResaleRequest{SeatIDs: []string{"101", "201"}})
	s.refusesOwn(engine.MoveRequest{Seats: pairs{"102": "101"}}, "101", 0)
	s.refusesOwn(engine.MoveRequest{Seats: pairs{"102": "201"}}, "201", 0) // with a surcharge

	s.move(engine.MoveRequest{Best: &engine.BestRequest{Quantity: 1, Category: "double"}, BestFor: []string{"102"}}, 0)
	n.same("the best seat that is not listed", s.read().SeatIDs, []string{"103"})

	// Another booking of the same holder does buy it.
	other := n.sell(engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"102"}})
	other.move(engine.MoveRequest{Seats: pairs{"102": "101"}}, 0)
	n.same("the refund", s.read().Ledger.Refunded, 100_00)
}

func TestStayDoesNotBuyItsOwnRoom(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, nil)
	s := n.sell(n.stay(0, 2, "101", "102"))
	s.list(engine.ResaleRequest{SeatIDs: []string{"102"}, EventIDs: n.ids[1:2]})
	s.refusesOwn(engine.MoveRequest{Seats: pairs{"101": "102"}, EventIDs: n.ids[1:2]}, "102", 1)
	s.refusesOwn(engine.MoveRequest{Seats: pairs{"102": "102"}, EventIDs: n.ids[:1], EventID: n.ids[1]}, "102", 1)
}

func TestBookingDoesNotBuyItsOwnPlaceInAnArea(t *testing.T) {
	t.Parallel()
	n := openInn(t, 1, nil)
	beds := func(count int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "dorm", Quantity: count}} }
	other := n.sell(engine.HoldRequest{EventID: n.ids[0], Areas: beds(2)})
	s := n.sell(engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"101", "102", "103"}, Areas: beds(1)})
	other.list(engine.ResaleRequest{Areas: beds(1), IdempotencyKey: newKey()})
	s.list(engine.ResaleRequest{Areas: beds(1), IdempotencyKey: newKey()})

	// The inn's own bed goes first, then the older listing.
	s.move(engine.MoveRequest{Seats: pairs{"101": "dorm"}}, -70_00)
	s.move(engine.MoveRequest{Seats: pairs{"102": "dorm"}}, -70_00)
	n.same("the other booking's refund", other.read().Ledger.Refunded, 30_00)
	s.refusesOwn(engine.MoveRequest{Seats: pairs{"103": "dorm"}}, "dorm", 0)
}
