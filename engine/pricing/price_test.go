package pricing

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func eur(amount int64) Money { return Money{Amount: amount, Currency: "EUR"} }

func amountOf(amount int64) *Money { m := eur(amount); return &m }

// theatre has a price of every kind.
func theatre() *Settings {
	return &Settings{
		Prices:      map[string]Money{"stalls": eur(4000), "circle": eur(2500)},
		TicketTypes: map[string]map[string]Money{"child": {"stalls": eur(2000)}, "member": {}},
		ChannelPrices: map[string]ChannelPrices{"fans": {
			Prices: map[string]Money{"stalls": eur(3000)}, TicketTypes: map[string]map[string]Money{"child": {"stalls": eur(1000)}},
		}},
		SeatPrices: map[string]SeatPrice{"A-1": {Money: eur(9000), TicketTypes: map[string]Money{"child": eur(8000)}}},
	}
}

func TestPriceOfAPlace(t *testing.T) {
	s := theatre()
	for _, tt := range []struct {
		place Place
		want  int64
	}{
		{Place{SeatID: "B-1", Category: "stalls"}, 4000},
		{Place{SeatID: "B-1", Category: "stalls", Type: "child"}, 2000},
		{Place{SeatID: "C-1", Category: "circle", Type: "child"}, 2500}, // no price in the type: what prices says
		{Place{SeatID: "B-1", Category: "stalls", Type: "member"}, 4000},
		{Place{SeatID: "B-1", Category: "stalls", Channel: "fans"}, 3000},
		{Place{SeatID: "B-1", Category: "stalls", Channel: "fans", Type: "child"}, 1000},
		{Place{SeatID: "C-1", Category: "circle", Channel: "fans"}, 2500},
		{Place{SeatID: "B-1", Category: "stalls", Channel: "sponsor"}, 4000},
		{Place{SeatID: "A-1", Category: "stalls", Channel: "fans"}, 9000},
		{Place{SeatID: "A-1", Category: "stalls", Type: "child"}, 8000},
		{Place{SeatID: "A-1", Category: "stalls", Type: "member"}, 9000},
		{Place{AreaID: "floor", Category: "floor"}, 0},
	} {
		if got := s.Price([]Place{tt.place}, "").Amount; got != eur(tt.want) {
			t.Errorf("%+v costs %v, want %d", tt.place, got, tt.want)
		}
	}
}

func TestFeesAndVouchers(t *testing.T) {
	family := []Place{{SeatID: "B-1", Category: "stalls"}, {SeatID: "B-2", Category: "stalls", Type: "child"}}
	for _, tt := range []struct {
		name     string
		fees     map[string]Fee
		voucher  Voucher
		want     string
		paidEach []int64
	}{
		{"a fee for each ticket and one for the booking", map[string]Fee{"service": {Per: PerTicket, Amount: amountOf(150)}, "post": {Per: PerBooking, Amount: amountOf(300)}}, Voucher{}, "66.00 EUR: post 3.00 EUR, service 3.00 EUR", []int64{4150, 2150}},
		{"percentages are rounded half up", map[string]Fee{"card": {Per: PerTicket, Percent: 1_23}}, Voucher{}, "60.74 EUR: card 0.74 EUR", []int64{4049, 2025}},
		{"a voucher's amount is spread over the places", nil, Voucher{Amount: amountOf(1000)}, "50.00 EUR: off 10.00 EUR", []int64{3334, 1666}},
		{"a voucher gives no money back", map[string]Fee{"service": {Per: PerTicket, Amount: amountOf(150)}}, Voucher{Amount: amountOf(100_000)}, "3.00 EUR: service 3.00 EUR, off 60.00 EUR", []int64{150, 150}},
		{"fees are on what is left after the discount", map[string]Fee{"card": {Per: PerBooking, Percent: 10_00}}, Voucher{Percent: 50_00}, "33.00 EUR: card 3.00 EUR, off 30.00 EUR", []int64{2000, 1000}},
	} {
		s := theatre()
		s.Fees = tt.fees
		s.Vouchers = map[string]Voucher{"SUMMER": tt.voucher}
		code := ""
		if tt.voucher != (Voucher{}) {
			code = "SUMMER"
		}
		b := s.Price(family, code)
		var pieces []string
		for _, f := range b.Fees {
			pieces = append(pieces, fmt.Sprint(f.Name, " ", f.Amount))
		}
		for _, d := range b.Discounts {
			pieces = append(pieces, fmt.Sprint("off ", d.Amount))
		}
		if got := fmt.Sprint(b.Amount, ": ", strings.Join(pieces, ", ")); got != tt.want || fmt.Sprint(b.Paid) != fmt.Sprint(tt.paidEach) {
			t.Errorf("%s: %s, each %v; want %s, each %v", tt.name, got, b.Paid, tt.want, tt.paidEach)
		}
	}
}

// TestPartsAddUp: whatever the settings are, the amount is the sum of its parts, no place costs less than nothing, and what was
// paid for the places is all but the fees per booking.
func TestPartsAddUp(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2_000 {
		s := theatre()
		s.Prices["stalls"] = eur(r.Int64N(1 + int64(MaxAmount)>>r.IntN(40)))
		s.Fees = map[string]Fee{"a": {Per: PerTicket, Percent: Percent(r.IntN(100_01))}, "b": {Per: PerBooking, Percent: Percent(r.IntN(100_01))}, "c": {Per: PerTicket, Amount: amountOf(r.Int64N(1000))}}
		s.Vouchers = map[string]Voucher{"P": {Percent: Percent(r.IntN(100_01))}, "A": {Amount: amountOf(r.Int64N(20_000))}}
		places := make([]Place, 1+r.IntN(1000)>>r.IntN(10))
		for i := range places {
			places[i] = Place{SeatID: "x", Category: []string{"stalls", "circle", "free"}[r.IntN(3)], Type: []string{"", "child"}[r.IntN(2)]}
		}
		b := s.Price(places, []string{"", "P", "A"}[r.IntN(3)])
		sum := int64(0)
		paid := int64(0)
		booking := int64(0)
		for i, p := range b.Places {
			sum += p.Price.Amount
			paid += b.Paid[i]
			if b.Paid[i] < 0 {
				t.Fatalf("place %d costs %d", i, b.Paid[i])
			}
		}
		for _, f := range b.Fees {
			sum += f.Amount.Amount
			if s.Fees[f.Name].Per == PerBooking {
				booking += f.Amount.Amount
			}
		}
		for _, d := range b.Discounts {
			sum -= d.Amount.Amount
		}
		if sum != b.Amount.Amount || paid+booking != sum {
			t.Fatalf("the parts are %d, the places with fees per booking %d, the amount is %v", sum, paid+booking, b.Amount)
		}
	}
}

func TestPercentIsExact(t *testing.T) {
	for text, want := range map[string]Percent{"12.5": 12_50, "0.01": 1, "100": 100_00, "7.250": 7_25, "0": 0} {
		var p Percent
		if err := json.Unmarshal([]byte(text), &p); err != nil || p != want {
			t.Errorf("%s is %d, %v", text, p, err)
		}
		again, err := json.Marshal(p)
		if q, _ := ParsePercent(string(again)); err != nil || q != want {
			t.Errorf("%s is written as %s", text, again)
		}
	}
	for _, text := range []string{"100.01", "-1", "1.005", `"5"`, "1e1"} {
		if err := json.Unmarshal([]byte(text), new(Percent)); err == nil {
			t.Errorf("%s was read", text)
		}
	}
}

func TestSettingsAreChecked(t *testing.T) {
	v := &Venue{Categories: []string{"stalls", "circle"}, HasSeat: func(id string) bool { return id == "A-1" }}
	if err := theatre().Check(v); err != nil {
		t.Fatal(err)
	}
	for want, change := range map[string]func(*Settings){
		"ticket_types.child.stals":             func(s *Settings) { s.TicketTypes["child"]["stals"] = eur(1) },
		"ticket_types.member.circle.currency":  func(s *Settings) { s.TicketTypes["member"]["circle"] = Money{Amount: 1, Currency: "CHF"} },
		"ticket_types. kid":                    func(s *Settings) { s.TicketTypes[" kid"] = nil },
		"seat_prices.Z-9":                      func(s *Settings) { s.SeatPrices["Z-9"] = SeatPrice{Money: eur(1)} },
		"channel_prices.fans.ticket_types.kid": func(s *Settings) { s.ChannelPrices["fans"].TicketTypes["kid"] = nil },
		"fees.x":                               func(s *Settings) { s.Fees = map[string]Fee{"x": {Per: PerTicket}} },
		"fees.x.per":                           func(s *Settings) { s.Fees = map[string]Fee{"x": {Percent: 1}} },
		"vouchers.summer":                      func(s *Settings) { s.Vouchers = map[string]Voucher{"summer": {Percent: 1}} },
		"ticket_rules.child.needs[0]":          func(s *Settings) { s.TicketRules = map[string]TicketRule{"child": {Needs: []string{"adult"}}} },
	} {
		s := theatre()
		change(s)
		var p *Problem
		if err := s.Check(v); !errors.As(err, &p) || p.Field != want {
			t.Errorf("%v, want a problem of %s", err, want)
		}
	}
}

func TestTypesNeedOthers(t *testing.T) {
	s := &Settings{TicketRules: map[string]TicketRule{"child": {PerNeeded: 2}, "carer": {Needs: []string{"wheelchair"}}}}
	for _, tt := range []struct {
		count   map[string]int
		missing string
	}{
		{map[string]int{"": 2}, ""},
		{map[string]int{"child": 1}, "child is only sold together with a ticket that needs no other, at most 2 with each"},
		{map[string]int{"child": 2, "": 1}, ""},
		{map[string]int{"child": 3, "": 1}, "child is only sold together with a ticket that needs no other, at most 2 with each"},
		{map[string]int{"child": 3, "": 1, "member": 1}, ""},
		{map[string]int{"carer": 1, "": 1}, "carer is only sold together with wheelchair"},
		{map[string]int{"carer": 5, "wheelchair": 1}, ""},
	} {
		got := ""
		if m := s.Company(tt.count); m != nil {
			got = m.Error()
		}
		if got != tt.missing {
			t.Errorf("%v: %q, want %q", tt.count, got, tt.missing)
		}
	}
}
