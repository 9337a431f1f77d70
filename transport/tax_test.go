package transport

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

const (
	goldWithVAT = `,"prices":{"gold":{"amount":2500,"currency":"EUR"},"grey":{"amount":0,"currency":"EUR"}},"taxes":{"VAT":{"percent":7,"included":true}}`
	feesWithVAT = `,"fees":{
		"service":{"per":"ticket","amount":{"amount":150,"currency":"EUR"},"taxes":{"VAT":{"percent":19,"included":true}}},
		"order":{"per":"booking","amount":{"amount":200,"currency":"EUR"},"taxes":{"VAT":{"percent":19,"included":true}}}}`
	threeGold = `"seat_ids":["s0","s2","s4"]`

	// The taxes of threeGold with goldWithVAT and feesWithVAT: of the sale, of one ticket, and of the rest.
	taxOfSale   = "7554 + 596 = 8150, VAT 7% of 7008: 492, VAT 19% of 546: 104"
	taxOfTicket = "2462 + 188 = 2650, VAT 7% of 2336: 164, VAT 19% of 126: 24"
	taxOfRest   = "5092 + 408 = 5500, VAT 7% of 4672: 328, VAT 19% of 420: 80"
)

// taxed checks the tax breakdown at a path.
func (a reply) taxed(path, want string) reply {
	a.t.Helper()
	got := a.str(path+".net") + " + " + a.str(path+".amount") + " = " + a.str(path+".gross")
	for i := range a.list(path + ".rates") {
		rate := fmt.Sprint(path, ".rates.", i, ".")
		got += fmt.Sprintf(", %s %s%% of %s: %s", a.str(rate+"name"), a.str(rate+"percent"), a.str(rate+"base"), a.str(rate+"amount"))
	}
	return a.require(got == want, "%s is %s, want %s", path, got, want)
}

// claimOf returns the body of ann's claim or quote with these fields.
func claimOf(event, fields string) string {
	return fmt.Sprintf(`{"event_id":%q,"holder_id":"ann",%s}`, event, fields)
}

func TestTaxOfQuotesAndHolds(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	socket := h.dial("")
	for i, tt := range []struct {
		settings, tax string
		fields
	}{
		{goldWithVAT, "7008 + 492 = 7500, VAT 7% of 7008: 492", fields{"amount.amount": 7500, "price.places.0.tax_amount": 164, "price.tax.rates.0.included": true}},
		{goldWithVAT + feesWithVAT, taxOfSale, fields{"amount.amount": 8150, "price.fees.0.tax_amount": 32, "price.fees.1.tax_amount": 72}},
		{
			`,"prices":{"gold":{"amount":4950,"currency":"USD"},"grey":{"amount":0,"currency":"USD"}},"taxes":{"<City> & \"State\"":{"percent":8.875}}`,
			`14850 + 1317 = 16167, <City> & "State" 8.875% of 14850: 1317`,
			fields{"amount.amount": 16167, "price.places.0.price.amount": 4950, "price.tax.rates.0.included": false},
		},
	} {
		claim := claimOf(h.event(fmt.Sprint("2030-06-1", i), tt.settings), threeGold)
		h.post("/v1/quotes", claim).is(200).taxed("price.tax", tt.tax).fields(tt.fields)
		granted := func(a reply) {
			t.Helper()
			path := "/v1/reservations/" + a.is(201).taxed("price.tax", tt.tax).fields(tt.fields).str("hold_id")
			h.get(path).is(200).taxed("price.tax", tt.tax).fields(tt.fields)
			h.delete(path).is(204)
		}
		granted(h.post("/v1/reservations", claim))
		granted(h.inBatch("POST", "/v1/reservations", claim))
		granted(socket.ask("%s", frameOf(i+1, "POST", "/v1/reservations", claim)))
	}
	h.get(h.pay(h.reserve("s0").is(201).lacks(`"tax`).str("hold_id")).is(201).location()).is(200).lacks(`"tax`)
}

func TestEarlierSalesKeepTheirRounding(t *testing.T) {
	t.Parallel()
	const netRounded, taxRounded = "2083 + 416 = 2499, VAT 20% of 2083: 416", "2082 + 417 = 2499, VAT 20% of 2082: 417"
	h := newServer(t)
	event := h.event("2030-06-01", `,"prices":{"gold":{"amount":2499,"currency":"GBP"},"grey":{"amount":0,"currency":"GBP"}},"taxes":{"VAT":{"percent":20,"included":true}}`)
	hold := func(seat string) string {
		return h.claim(event, "ann", `"seat_ids":["`+seat+`"]`).is(201).str("hold_id")
	}
	sold := h.pay(hold("s0")).is(201).location()
	held := hold("s2")
	h.patch("/v1/events/"+event, `{"taxes":{"VAT":{"round_tax":true}}}`).is(200).field("taxes.VAT.round_tax", true)

	h.settled(sold).taxed("tax", netRounded).taxed("ledger.tax", netRounded).taxed("tickets.0.tax", netRounded)
	h.pay(held).is(201).taxed("tax", netRounded)
	h.settled(h.pay(hold("s4")).is(201).location()).taxed("tax", taxRounded).taxed("ledger.tax", taxRounded).lacks("round_tax")
}

func TestRefundsReverseTheTaxThatWasCharged(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.event("2030-06-01", goldWithVAT+feesWithVAT)
	hold := h.claim(event, "ann", threeGold).is(201).str("hold_id")
	h.patch("/v1/events/"+event, `{"taxes":{"VAT":{"percent":21,"included":false}}}`).is(200)
	b := h.pay(hold).is(201).taxed("tax", taxOfSale).taxed("tickets.0.tax", taxOfTicket).location()
	h.settled(b).taxed("ledger.tax", taxOfSale).taxed("ledger.entries.0.tax", taxOfSale)
	h.get(b+"/tickets").is(200).taxed("items.0.tax", taxOfTicket)
	h.get("/v1/bookings?event_id="+event).is(200).taxed("items.0.tax", taxOfSale)

	h.post(b+"/cancel/preview", `{"seat_ids":["s0"]}`).is(200).field("refund", 2650).taxed("tax", taxOfTicket)
	h.post(b+"/cancel", `{"seat_ids":["s0"]}`).is(200).taxed("tax", taxOfSale).taxed("ledger.entries.1.tax", taxOfTicket).taxed("ledger.tax", taxOfRest)
	h.post(b+"/cancel/preview", `{}`).is(200).taxed("tax", taxOfRest)

	h.post(b+"/resale", `{"seat_ids":["s2"]}`).is(200).field("items.0.amount.amount", 2650)
	h.pay(h.claim(event, "bob", `"seat_ids":["s2"]`).is(201).str("hold_id")).is(201).taxed("tax", "2794 + 581 = 3375, VAT 19% of 294: 56, VAT 21% of 2500: 525")
	h.settled(b).taxed("ledger.entries.2.tax", taxOfTicket)
	h.delete(b).is(200).taxed("ledger.tax", "0 + 0 = 0")
}

func TestTaxOfMoves(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.event("2030-06-01", goldWithVAT+`,"ticket_types":{"exempt":{},"dinner":{"gold":{"amount":5000,"currency":"EUR"}}},
		"ticket_type_info":{"exempt":{"taxes":{}},"dinner":{"taxes":{"VAT":{"percent":19}}}}`)
	b := h.pay(h.claim(event, "ann", `"seat_ids":["s0"]`).is(201).str("hold_id")).is(201).location()
	h.settled(b)
	h.post(b+"/move", `{"ticket_types":{"s0":"exempt"}}`).is(200).taxed("ledger.entries.1.tax", "164 + -164 = 0, VAT 7% of -2336: -164").
		fields(fields{"ledger.entries.1.type": "tax_adjustment", "ledger.entries.1.amount": 0, "ledger.tax.untaxed": 2500})

	const dinner = `{"ticket_types":{"s0":"dinner"}`
	h.post(b+"/move/preview", dinner+`}`).is(200).field("due", 3450).taxed("tax", "2500 + 950 = 3450, VAT 19% of 5000: 950")
	h.post(b+"/move", dinner+`}`).fails(402, "payment_required").field("amount.amount", 3450)
	h.post(b+"/move", dinner+`,"payment":{"method":"sandbox"}}`).is(200).taxed("ledger.tax", "5000 + 950 = 5950, VAT 19% of 5000: 950")
}

func TestPreviewsOfMixedPayments(t *testing.T) {
	t.Parallel()
	h := newServer(t, withClock, provider("cash", payment.NewCounter("cash")))
	event := h.event("2030-06-01", goldWithVAT+`,"fees":{"order":{"per":"booking","amount":{"amount":200,"currency":"EUR"},"taxes":{}}},
		"ticket_types":{"box":{"gold":{"amount":3570,"currency":"EUR"}},"dinner":{"gold":{"amount":3570,"currency":"EUR"}}},
		"ticket_type_info":{"dinner":{"taxes":{"VAT":{"percent":19,"included":true}}}}`)
	b := h.pay(h.claim(event, "ann", `"seat_ids":["s0"]`).is(201).str("hold_id")).is(201).location()
	h.settled(b)
	h.post(b+"/move", `{"ticket_types":{"s0":"box"},"payment":{"method":"cash"},"seller":"till"}`).is(200)

	// The price stays, so only tax_change tells of the new rate.
	const dinner = `{"ticket_types":{"s0":"dinner"}}`
	h.post(b+"/move/preview", dinner).is(200).lacks(`"tax":`, `"refunds"`, `"cancelled"`).
		taxed("tax_change", "-336 + 336 = 0, VAT 7% of -3336: -234, VAT 19% of 3000: 570")
	h.post(b+"/move", dinner).is(200).fields(fields{"ledger.balance.tickets": 3570, "ledger.balance.fees": 200, "ledger.balance.other": 0})

	h.post(b+"/cancel/preview", `{}`).is(200).present("refunds.0.payment_id").fields(fields{
		"cancelled.tickets": 3570, "cancelled.booking_fees": 200, "cancelled.total": 3770,
		"refunds.0.method": "sandbox", "refunds.0.amount": 2700, "refunds.0.by_hand": false,
		"refunds.1.method": "cash", "refunds.1.amount": 1070, "refunds.1.by_hand": true,
	})
	h.post(b+"/disputes", `{"dispute_id":"d","status":"open","amount":{"amount":700,"currency":"EUR"}}`).present("booking_id")
	h.get(b).field("ledger.balance.other", -700)
	h.post(b+"/cancel/preview", `{}`).is(200).occurs("on_hold", 1).fields(fields{"covered": 700, "refunds.0.amount": 2000, "refunds.0.on_hold": true})
	h.post(b+"/disputes", `{"dispute_id":"d","status":"won"}`).present("booking_id")

	// The cash came in at 7 %, and is refunded at 19 %.
	h.post(b+"/cancel", `{}`).is(200)
	h.post(b+"/payout", `{"by":"till"}`).is(200).taxed("ledger.tax", "0 + 0 = 0")
	h.clock.Advance(time.Second)
	h.get("/v1/till/report?seller=till").is(200).field("items.0.method", "cash").taxed("items.0.tax", "0 + 0 = 0")
}

func TestTaxOfSeveralEvents(t *testing.T) {
	t.Parallel()
	h := newServer(t, engineConfig(func(c *engine.Config) { c.Groups = 2 }))
	const want = "7336 + 164 = 7500, VAT 7% of 2336: 164"
	items := fmt.Sprintf(`{"event_id":%q,"seat_ids":["s0"]},{"event_id":%q,"seat_ids":["s0"]}`, testEventID, h.event("2030-06-01", goldWithVAT))
	hold := h.post("/v1/reservations", ofItems(items)).is(201).taxed("price.tax", want).field("price.tax.untaxed", 5000).str("hold_id")
	h.settled(h.pay(hold).is(201).taxed("tax", want).location()).taxed("tax", want).taxed("ledger.tax", want)
	h.get("/v1/feed").is(200).taxed("items.0.data.ledger.tax", want)
}

func TestFeedAndWebhooksHaveTax(t *testing.T) {
	t.Parallel()
	var last atomic.Pointer[[]byte]
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		last.Store(&body)
	}))
	defer receiver.Close()
	h := newServer(t, engineConfig(func(c *engine.Config) { c.WebhookNetworks = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")} }))
	h.post("/v1/venues/hall/webhooks", fmt.Sprintf(`{"url":%q}`, receiver.URL)).is(201)
	b := h.pay(h.claim(h.event("2030-06-01", goldWithVAT+feesWithVAT), "ann", threeGold).is(201).str("hold_id")).is(201).location()
	h.settled(b)
	h.post(b+"/cancel", `{"seat_ids":["s0"]}`).is(200)
	enginetest.Drain(t, h.engine)
	h.eventually("the refund is delivered", func() bool { return last.Load() != nil && strings.Contains(string(*last.Load()), `"type":"refund"`) })
	message := reply{t: t, body: *last.Load()}
	message.parse()
	for data, a := range map[string]reply{"data.": message, "items.0.data.": h.get("/v1/feed").is(200)} {
		a.taxed(data+"tax", taxOfSale).taxed(data+"tickets.0.tax", taxOfTicket).taxed(data+"ledger.entries.1.tax", taxOfTicket).taxed(data+"ledger.tax", taxOfRest)
	}
}

// TestTaxesInMergePatches checks that no patch confuses a fee without tax and one with the event's.
func TestTaxesInMergePatches(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.event("2030-06-01", goldWithVAT+`,"fees":{"service":{"per":"ticket","amount":{"amount":1070,"currency":"EUR"}}}`)
	for _, tt := range []struct {
		patch, ownTaxes string
		tax             any
	}{
		{`{"fees":{"service":{"display_name":"Service"}}}`, "null", 164 + 70},
		{`{"fees":{"service":{"taxes":{}}}}`, "{}", 164},
		{`{"name":"Gala"}`, "{}", 164},
		{`{"fees":{"service":{"skip_free":true}}}`, "{}", 164},
		{`{"fees":{"service":{"taxes":{"levy":{"percent":10.0001}}}}}`, `{"levy":{"included":false,"percent":10.0001}}`, 164 + 107},
		{`{"fees":{"service":{"taxes":{"levy":null}}}}`, "{}", 164},
		{`{"fees":{"service":{"taxes":null}}}`, "null", 164 + 70},
		{`{"ticket_type_info":{"":{"taxes":{}}}}`, "null", 70},
		{`{"taxes":{}}`, "null", 70},
		{`{"taxes":{"VAT":{"percent":0}},"ticket_type_info":null}`, "null", 0},
		{`{"taxes":null}`, "null", nil},
	} {
		a := h.patch("/v1/events/"+event, tt.patch).is(200)
		a.require(a.shown("fees.service.taxes") == tt.ownTaxes, "after %s, want the fee's taxes %s", tt.patch, tt.ownTaxes)
		h.post("/v1/quotes", claimOf(event, `"seat_ids":["s0"]`)).is(200).field("price.tax.amount", tt.tax)
	}
}

func TestBadTaxesAndTypeLimitsNameTheirCause(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	vat := func(fields string) string { return `"taxes":{"VAT":{` + fields + `}}` }
	fee := func(fields string) string { return `"fees":{"f":{"per":"ticket","percent":1,` + fields + `}}` }
	early := func(fields string) string {
		return `"ticket_types":{"early":{}},"ticket_type_info":{"early":{` + fields + `}}`
	}
	for _, tt := range []struct{ settings, field, cause string }{
		{vat(`"percent":"7"`), "taxes.VAT.percent", "string"},
		{vat(`"percent":7.00001`), "taxes.VAT.percent", "four decimals"},
		{vat(`"percent":1e1`), "taxes.VAT.percent", "exponent"},
		{vat(`"percent":-7`), "taxes.VAT.percent", "0 and 100"},
		{vat(`"percent":100.0001`), "taxes.VAT.percent", "0 and 100"},
		{vat(`"included":true`), "taxes.VAT.percent", "missing"},
		{vat(`"percent":7,"inclusive":true`), "taxes.VAT.inclusive", "known"},
		{vat(`"percent":7,"included":"yes"`), "taxes.VAT.included", "string"},
		{`"taxes":[{"percent":7}]`, "taxes", "object"},
		{`"taxes":{"VAT":7}`, "taxes.VAT", "object"},
		{`"taxes":{"VAT":{"percent":7},"vat":{"percent":7}}`, "taxes.vat", "case"},
		{fee(`"taxes":["VAT"]`), "fees.f.taxes", "object"},
		{fee(`"only":"web"`), "fees.f.only", "online"},
		{early(vat(`"percent":"7"`)), "ticket_type_info.early.taxes.VAT.percent", "string"},
		{early(`"from":"tomorrow"`), "ticket_type_info.early.from", "tomorrow"},
		{early(`"until":"2030-02-30"`), "ticket_type_info.early.until", "2030-02-30"},
		{early(`"from":"2030-03-02","until":"2030-03-01"`), "ticket_type_info.early.until", "after from"},
		{early(`"tickets":0`), "ticket_type_info.early.tickets", "from 1 to"},
		{`"ticket_type_info":{"":{"tickets":5}}`, "ticket_type_info.", "base type"},
		{`"ticket_type_info":{"erly":{"tickets":5}}`, "ticket_type_info.erly", "type"},
	} {
		h.patch(testEvent, `{`+tt.settings+`}`).invalid(tt.field).has(tt.cause)
		h.post("/v1/events", `{"venue_id":"hall","event_date":"2030-06-01","chart_id":"hall",`+tt.settings+`}`).invalid(tt.field).has(tt.cause)
	}
}
