package engine_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/tax"
)

// table asks for a stay night by night. Each element is a night's number, followed by its rooms, if any: "2 101 102".
func (s hotelStay) table(nights ...string) engine.MoveRequest {
	r := engine.MoveRequest{BookingID: s.id, PaymentMethod: "sandbox"}
	for _, night := range nights {
		var number int
		must(fmt.Sscan(night, &number))(s.t)
		r.Nights = append(r.Nights, engine.StayNight{EventID: s.ids[number], SeatIDs: strings.Fields(night)[1:]})
	}
	return r
}

func (s hotelStay) passes() []boxoffice.Pass {
	return must(boxoffice.Of(s.Engine).Passes(s.t.Context(), s.id))(s.t)
}

func wantMention(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("%v, want a refusal that names %s", err, text)
	}
}

func TestShiftMovesEachNightsRoomsAndGaps(t *testing.T) {
	t.Parallel()
	for _, by := range []int{-5, -2, -1, 1, 2, 5} {
		n := openInn(t, 14, nil)
		s := n.sell(n.stay(5, 8, "101", "102"))
		must(n.ChangeBooking(t.Context(), engine.BookingChange{BookingID: s.id, Names: map[string]string{s.read().Tickets[1].TicketID: "Bob"}}))(t)
		bob := s.passes()[1]
		must(n.CancelBooking(t.Context(), engine.CancelRequest{BookingID: s.id, SeatIDs: []string{"102"}, EventIDs: []string{n.ids[6], n.ids[8]}}))(t)
		s.cancel(7)
		s.move(engine.MoveRequest{Seats: map[string]string{"101": "201"}, EventIDs: n.ids[8:9]}, 100_00)

		s.move(s.nights(5+by, 8+by), 0)
		s.has(fmt.Sprintf("%d:101 %[1]d:102 %d:101 %d:201", 5+by, 6+by, 8+by), 505_00)
		n.same("the name in the second room", s.read().Tickets[1].Name, "Bob")
		n.same("the nights of his pass", s.passes()[1].EventIDs, n.ids[5+by:6+by])
		noError(t, s.scan(bob, 5+by))
	}
}

func TestCancelledNightIsBoughtBack(t *testing.T) {
	t.Parallel()
	n := openInn(t, 5, nil)
	s := n.sell(n.stay(0, 3, "101"))
	pass := s.passes()[0]
	s.cancel(1, 2)
	wantMention(t, s.refuses(s.nights(0, 3)), n.ids[2])
	n.sell(n.stay(2, 2, "101"))
	taken, _ := errors.AsType[*engine.SpanUnavailableError](s.refuses(s.table("0", "1", "2", "3")))
	n.same("the nights in the way", taken.EventIDs, n.ids[2:3])

	s.move(s.table("0", "1", "2 103", "3"), 200_00)
	s.has("0:101 1:101 2:103 3:101", 405_00)
	noError(t, s.scan(pass, 2))
	wantInvalid(t, "the same table", s.refuses(s.table("0", "1", "2 103", "3 101")), "nights")
}

func TestNightThatStaysGainsAndLosesRooms(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, func(_ int, s *engine.EventSpec) {
		s.Limits = &engine.Limits{PerHolder: 2}
		s.Taxes = tax.Rates{"VAT": {Percent: 10_0000, Included: true}}
	})
	s := n.sell(n.stay(0, 2, "101"))
	sold := s.read().Tickets
	s.move(s.table("0", "1 101 102", "2 201 102"), 300_00)
	s.has("0:101 1:101 1:102 2:102 2:201", 605_00)
	n.same("the ticket that stays", s.read().Tickets[1].TicketID, sold[1].TicketID)
	n.same("the passes", len(s.passes()), 2)
	noError(t, s.scan(s.passes()[1], 1))

	wantIs(t, "a third room", s.refuses(s.table("0", "1 101 102 103", "2")), engine.ErrLimitExceeded)
	noError(t, s.scan(s.passes()[0], 1))
	wantIs(t, "giving up a room that is checked in", s.refuses(s.table("0", "1 101", "2")), engine.ErrAlreadyCheckedIn)
	s.move(s.table("1", "2 103"), -300_00)
	s.has("1:101 1:102 2:103", 305_00)
	s.cancel()
	n.same("the tax after the cancellation", s.read().Ledger.Tax.Amount, 0)
}

func TestChangedNightsShareTheVoucher(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, withStayVouchers)
	r := n.stay(0, 0, "101", "102")
	r.Voucher = "GIFT"
	s := n.sell(r)
	s.move(s.table("0 101"), -50_00)
	s.has("0:101", 5_00)
	s.move(s.table("0 201", "1 101"), 150_00)
	s.has("0:201 1:101", 155_00)
	s.cancel()

	r.Voucher = "HALF"
	s = n.sell(r)
	s.move(s.table("0 201"), 0)
	s.move(s.table("0 201 103", "1 103"), 100_00)
	s.has("0:103 0:201 1:103", 205_00)
}

// withFares gives each of four legs the types of the journeys that include it. A journey costs 90.00, and 10.00 for each leg.
func withFares(leg int, s *engine.EventSpec) {
	asTrip(leg, s)
	s.TicketTypes = map[string]map[string]engine.Money{}
	for from := 0; from <= leg; from++ {
		for to := leg + 1; to <= 4; to++ {
			share := euros(10_00 + 90_00/int64(to-from))
			s.TicketTypes[string([]byte{byte('A' + from), byte('A' + to)})] = categoryPrices{"double": share, "bed": share}
		}
	}
}

func TestChangedJourneyHasOneFare(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, withFares)
	r := n.stay(1, 2, "101")
	r.Areas = []engine.AreaRequest{{AreaID: "dorm", Quantity: 1}}
	r.Tickets = []engine.TicketRequest{{Type: "BD", SeatID: "101"}, {Type: "BD", AreaID: "dorm"}}
	s := n.sell(r)
	travel := func(first, last int, fare string, more int64) {
		t.Helper()
		change := s.nights(first, last)
		change.TicketTypes = map[string]string{"101": fare, s.read().Tickets[1].TicketID: fare}
		s.move(change, more)
		for _, ticket := range s.read().Tickets {
			n.same("the fare on "+ticket.EventID, ticket.TicketType, fare)
		}
	}
	travel(1, 3, "BE", 20_00)
	travel(0, 3, "AE", 20_00)
	travel(0, 0, "AB", -60_00)
	travel(0, 1, "AC", 20_00)
	travel(1, 2, "BD", 0)
	s.has("1:101 1:dorm 2:101 2:dorm", 225_00)
}

func TestTypeAppliesToTheNightsThatAreMeant(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, func(_ int, s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"breakfast": {"double": euros(115_00)}, "weekly": {"double": euros(80_00)}}
	})
	s := n.sell(n.stay(0, 1, "101"))
	longer := s.nights(-1, 2)
	longer.TicketTypes = map[string]string{"101": "breakfast"}
	s.move(longer, 115_00)
	wantInvalid(t, "the same request again", s.refuses(longer), "through")

	week := s.nights(-1, 3)
	week.TicketTypes = map[string]string{"101": "weekly"}
	week.EventIDs = n.ids
	s.move(week, 5_00)
	s.has("0:101 1:101 2:101 3:101", 325_00)
}

func TestStayFollowsARenamedRoom(t *testing.T) {
	t.Parallel()
	n := openInn(t, 6, nil)
	s := n.sell(n.stay(1, 2, "101"))
	n.sell(n.stay(3, 3, "102"))
	rename := func(number string, nights ...int) {
		renamed := innChart()
		room := &renamed.Sections[0].Rows[0].Seats[0]
		room.SeatID = "11"
		room.Number = number
		putChart(t, n.Engine, "inn"+number, renamed)
		for _, night := range nights {
			must(n.ChangeChart(t.Context(), engine.ChartChange{EventID: n.ids[night], ChartID: "inn" + number, Renamed: map[string]string{"101": "11"}}))(t)
		}
	}
	rename("11", 1, 3)
	rename("101", 4)
	s.move(s.nights(0, 4), 300_00)
	s.has("0:101 1:11 2:101 3:11 4:11", 505_00)

	// Nothing tells that the last night's room was once the stay's.
	other := innChart()
	other.Sections[0].Rows[0].Seats[0].SeatID = "A"
	other.Sections[0].Rows[0].Seats[0].Number = "A"
	putChart(t, n.Engine, "other", other)
	must(n.ChangeChart(t.Context(), engine.ChartChange{EventID: n.ids[5], ChartID: "other"}))(t)
	longer := s.nights(-1, 5)
	wantIs(t, "a night without the room", s.refuses(longer), engine.ErrUnknownSeat)
	wantMention(t, s.refuses(longer), n.ids[5])
	longer.Seats = map[string]string{"11": "A"}
	s.move(longer, 100_00)
}

func TestSpanHasNoEventsOfTwoVenuesAtOnce(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*engine.EventSpec){
		"the same start": func(*engine.EventSpec) {},
		"another zone":   func(s *engine.EventSpec) { s.Timezone = "Europe/Vienna" },
		"a show time":    func(s *engine.EventSpec) { s.ShowTime = "15:00" },
	} {
		n := openInn(t, 3, nil)
		for night := range 3 {
			spec := innNight(night)
			spec.VenueID = "lake"
			change(&spec)
			must(n.CreateEvent(t.Context(), spec))(t)
		}
		wantInvalid(t, name, errOf(n.Hold(t.Context(), n.stay(0, 2, "101"))), "through")
		s := n.sell(n.stay(1, 1, "101"))
		wantInvalid(t, name+", in an extension", s.refuses(s.nights(-1, 2)), "through")
	}
}

func TestNightThatStaysKeepsToItsChannelAndCaps(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, func(_ int, s *engine.EventSpec) {
		s.Channels = map[string]engine.Channel{"agency": {Key: "agency-2030", SeatIDs: []string{"102", "103"}}}
		s.ChannelPrices = map[string]engine.ChannelPrices{"agency": {Prices: map[string]engine.Money{"double": euros(80_00)}}}
		s.TicketTypes = map[string]map[string]engine.Money{"single": {"suite": euros(150_00), "bed": euros(20_00)}}
		s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"single": {Tickets: 1}}
	})
	s := n.sell(n.stay(0, 1, "101"))
	both := s.table("0", "1 102 103")
	wantIs(t, "the agency's rooms", s.refuses(both), engine.ErrSeatsUnavailable)
	both.Channel = "agency"
	s.move(both, 60_00)
	s.has("0:101 1:102 1:103", 265_00)

	single := s.table("0 201 dorm", "1")
	single.Nights[0].Tickets = []engine.TicketRequest{{Type: "single", SeatID: "201"}, {Type: "single", SeatID: "dorm"}}
	wantIs(t, "an exchanged and a new ticket beyond the cap", s.refuses(single), engine.ErrTicketTypeSoldOut)
	single.Nights[0].Tickets = single.Nights[0].Tickets[:1]
	s.move(single, 80_00)
	s.move(s.table("0 dorm", "1 103"), -230_00)
	s.move(single, 150_00)

	must(n.GiveBack(t.Context(), engine.ResaleRequest{BookingID: s.id, SeatIDs: []string{"201"}}))(t)
	wantInvalid(t, "a night with a ticket for resale", s.refuses(s.table("0 101", "1")), "nights")
}

func TestAddedRoomsStayWithinAVouchersTicketsPerUse(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, func(_ int, s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"HALF": {Percent: 50_00, TicketsPerUse: 2}}
	})
	r := n.stay(0, 1, "101")
	r.Voucher = "HALF"
	s := n.sell(r)
	s.move(s.table("0 101 102", "1 101 102"), 100_00)
	s.move(s.table("0 101 102 103", "1 101 102 103"), 200_00)
}
