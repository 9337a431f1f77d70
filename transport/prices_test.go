package transport

import (
	"fmt"
	"strings"
	"testing"
)

// Settings of a price of every kind, for the chart of newClaimServer.
const everyPrice = `,"prices":{"gold":{"amount":4000,"currency":"EUR"},"grey":{"amount":1000,"currency":"EUR"}},
	"ticket_types":{"child":{"gold":{"amount":2000,"currency":"EUR"}},"member":{}},
	"channel_prices":{"fans":{"prices":{"gold":{"amount":3000,"currency":"EUR"}},"ticket_types":{"child":{"gold":{"amount":1500,"currency":"EUR"}}}}},
	"seat_prices":{"s0":{"amount":9000,"currency":"EUR","ticket_types":{"child":{"amount":8000,"currency":"EUR"}}}},
	"fees":{"service":{"per":"ticket","amount":{"amount":100,"currency":"EUR"}},"card":{"per":"booking","percent":2.5}},
	"allow_guessable":true,"vouchers":{"SUMMER":{"percent":10,"uses":1},"GIFT":{"amount":{"amount":500,"currency":"EUR"}}},
	"ticket_rules":{"child":{"needs":["member"],"per_needed":2}},"keep_after_decline":true`

// costs checks the price in a response, written as people would: its parts, and the amount.
func (a reply) costs(want string) {
	a.t.Helper()
	var parts []string
	for _, kind := range [][2]string{{"places", "event_id seat_id area_id ticket_type price.amount"}, {"fees", "event_id name amount.amount"}, {"discounts", "event_id voucher amount.amount"}} {
		for i := range a.list("price." + kind[0]) {
			var words []string
			for name := range strings.FieldsSeq(kind[1]) {
				words = append(words, strings.Fields(a.str(fmt.Sprint("price.", kind[0], ".", i, ".", name)))...)
			}
			parts = append(parts, strings.Join(words, " "))
		}
	}
	got := strings.Join(parts, ", ") + " = " + a.str("amount.amount") + " " + a.str("amount.currency")
	a.require(got == want, "the price is %s, want %s", got, want)
}

func TestTicketPrices(t *testing.T) {
	h := newClaimServer(t, 40)
	e := h.event("2030-05-01", everyPrice)
	h.post("/v1/events/"+e+"/seats", `{"action":"allot","seat_ids":["s30","s31"],"channel":"fans","channel_key":"fans-2030"}`).is(200)
	h.get("/v1/events/"+e).is(200).field("vouchers", nil).present("fees").field("keep_after_decline", true)
	for _, tt := range []struct{ claim, want string }{
		{`"seat_ids":["s1"]`, "s1 4000, card 100, service 100 = 4200 EUR"},
		{`"seats":[{"seat_id":"s2","ticket_type":"child"},{"seat_id":"s3","ticket_type":"member"}],"voucher":"summer "`, "s2 child 2000, s3 member 4000, card 135, service 200, SUMMER 600 = 5735 EUR"},
		{`"seats":[{"seat_id":"s0"}]`, "s0 9000, card 225, service 100 = 9325 EUR"},
		{`"seat_ids":["s30"],"channel_key":"fans-2030"`, "s30 3000, card 75, service 100 = 3175 EUR"},
		{`"areas":[{"area_id":"pit","quantity":2,"ticket_types":{"member":1}}]`, "pit 1000, pit member 1000, card 50, service 200 = 2250 EUR"},
		{`"areas":[{"area_id":"pit","quantity":1}],"ticket_types":{"member":1}`, "pit member 1000, card 25, service 100 = 1125 EUR"},
	} {
		a := h.claim(e, "ann", tt.claim).is(201)
		a.costs(tt.want)
		h.get(a.location()).is(200).costs(tt.want)
	}
	h.claim(e, "ann", `"best":{"quantity":2,"ticket_types":{"child":1,"member":1}}`).is(201).field("amount", "map[amount:6350 currency:EUR]")
	for _, tt := range []struct {
		claim  string
		status int
		code   string
	}{
		{`"seat_ids":["s9"],"voucher":"SUMMER"`, 409, "voucher_used_up"},
		{`"seat_ids":["s9"],"voucher":"WINTER"`, 404, "unknown_voucher"},
		{`"seats":[{"seat_id":"s9","ticket_type":"child"}]`, 409, "tickets_missing"},
		{`"seats":[{"seat_id":"s9","ticket_type":"Child"}]`, 400, "bad_request"},
		{`"areas":[{"area_id":"pit","quantity":1,"ticket_types":{"member":2}}]`, 400, "bad_request"},
		{`"seat_ids":["s9"],"ticket_types":{"member":1}`, 400, "bad_request"},
	} {
		h.claim(e, "bob", tt.claim).fails(tt.status, tt.code)
	}
}

// TestPricesOfSeveralEvents: one reservation has the prices of all of its events, and the payment takes their sum.
func TestPricesOfSeveralEvents(t *testing.T) {
	h := newClaimServer(t, 20)
	first, second := h.event("2030-05-01", everyPrice), h.event("2030-05-02", everyPrice)
	a := h.post("/v1/reservations", fmt.Sprintf(`{"holder_id":"ann","items":[
		{"event_id":%q,"seats":[{"seat_id":"s1"}],"voucher":"GIFT"},
		{"event_id":%q,"areas":[{"area_id":"pit","quantity":1}],"ticket_types":{"member":1}}]}`, first, second)).is(201)
	want := fmt.Sprintf("%s s1 4000, %s pit member 1000, %[1]s card 88, %[1]s service 100, %[2]s card 25, %[2]s service 100, %[1]s GIFT 500 = 4813 EUR", first, second)
	a.costs(want)
	h.pay(a.str("hold_id")).is(201).field("amount", "map[amount:4813 currency:EUR]")
}

// TestSecondTry: a declined card leaves the seats with the buyer, and a ticket shows what was paid for it.
func TestSecondTry(t *testing.T) {
	h := newClaimServer(t, 20)
	e := h.event("2030-05-01", everyPrice)
	hold := h.claim(e, "ann", `"seats":[{"seat_id":"s1","ticket_type":"member"}]`).is(201).str("hold_id")
	h.payWith(hold, `{"method":"sandbox","outcome":"decline"}`).fails(402, "payment_declined").field("still_held", true)
	h.pay(hold).is(201).field("tickets.0.ticket_type", "member").field("tickets.0.price", "map[amount:4100 currency:EUR]")
}

// TestPricesChange: settings of prices are changed one by one, and removed with null.
func TestPricesChange(t *testing.T) {
	h := newClaimServer(t, 20)
	e := h.event("2030-05-01", everyPrice)
	a := h.patch("/v1/events/"+e, `{"ticket_types":{"child":{"gold":{"amount":1000,"currency":"EUR"}}},"channel_prices":null,
		"seat_prices":{"s0":null,"s1":{"amount":100,"currency":"EUR"}},"fees":{"card":null},"vouchers":{"GIFT":null},"ticket_rules":null,"keep_after_decline":null}`).is(200)
	a.fields(fields{
		"ticket_types": "map[child:map[gold:map[amount:1000 currency:EUR]] member:map[]]", "channel_prices": nil, "ticket_rules": nil,
		"seat_prices": "map[s1:map[amount:100 currency:EUR]]", "fees": "map[service:map[amount:map[amount:100 currency:EUR] per:ticket]]",
	})
	h.claim(e, "ann", `"seat_ids":["s2"],"voucher":"GIFT"`).fails(404, "unknown_voucher")
	h.claim(e, "ann", `"seats":[{"seat_id":"s2","ticket_type":"child"}],"voucher":"SUMMER"`).is(201).costs("s2 child 1000, service 100, SUMMER 100 = 1000 EUR")
}
