package transport

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/internal/live"
)

const (
	xlsxType    = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	hallPath    = "/v1/events/" + testEventID
	familyEvent = `{"venue_id":"hall","event_date":"2030-05-01","show_time":"20:00","chart_id":"hall","cancel_on_dispute":"lost",
		"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":5000,"currency":"EUR"}},
		"ticket_types":{"child":{"gold":{"amount":2000,"currency":"EUR"}}},"ticket_rules":{"child":{}},
		"vouchers":{"FAMILY":{"percent":10,"valid_until":"2030-04-30","tickets":50,"tickets_per_use":4}}}`
)

func familyServer(t *testing.T) *testServer {
	t.Parallel()
	h := newServer(t, noEvent, withClock, provider("external", must(payment.NewExternal())), func(s *setup) {
		s.engine.Payments["sandbox"] = withDeadlines{s.engine.Payments["sandbox"].(payment.DisputeLister)}
	})
	h.putChart("hall", hallChart(20, chart.Area{AreaID: "pit", Name: "Pit", Capacity: 100, Category: "gold"}))
	h.post("/v1/events", familyEvent).is(201).field("cancel_on_dispute", "lost")
	return h
}

// withDeadlines is a provider whose disputes have a deadline for evidence.
type withDeadlines struct{ payment.DisputeLister }

func (p withDeadlines) Disputes(ctx context.Context, paymentID string) ([]payment.Dispute, error) {
	all, err := p.DisputeLister.Disputes(ctx, paymentID)
	for i := range all {
		all[i].RespondBy = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	return all, err
}

func eur(amount int) string { return fmt.Sprintf(`{"amount":%d,"currency":"EUR"}`, amount) }

func TestTicketsAreChangedOneByOne(t *testing.T) {
	h := familyServer(t)
	held := h.claim(testEventID, "ann", `"seat_ids":["s0","s2","s4"],"voucher":"FAMILY"`).is(201).str("hold_id")
	sold := h.post("/v1/bookings", `{"hold_id":"`+held+`","seller":"desk 1","payment":{"method":"external","reference":"1"}}`).is(201)
	path := sold.location()
	h.settled(path).field("ledger.entries.0.voucher", "FAMILY").field("seller", "desk 1")

	b := h.post(path+"/move", `{"ticket_types":{"s4":"child"},"override":true,"seller":"desk 2"}`).is(200).field("tickets.2.price.amount", 1800)
	first, child := b.str("tickets.0.ticket_id"), b.str("tickets.2.ticket_id")
	b = h.post(path+"/reissue", `{"ticket_ids":["`+first+`"]}`).is(200).field("tickets.2.ticket_id", child)
	h.post(path+"/cancel", `{"ticket_ids":["`+first+`"]}`).fails(409, "ticket_ended")
	h.post(path+"/cancel", `{"ticket_ids":["`+b.str("tickets.0.ticket_id")+`"],"keep":`+eur(500)+`}`).is(200).field("ledger.kept", 500)

	h.post(path+"/resale", `{"seat_ids":["s2"]}`).fails(409, "tickets_missing")
	h.post(path+"/resale", `{"seat_ids":["s2"],"override":true}`).is(200).field("warnings.0.where", "ticket_rules.child")
	h.post(path+"/resale", `{}`).is(200).field("items.1.ticket_type", "child")
	h.delete(path+"/resale?ticket_id="+child).fails(409, "tickets_missing")
	h.delete(path+"/resale?override=true&ticket_id="+child).is(200).count("warnings", 1)
	h.delete(path + "/resale").is(200)
	h.post(path+"/cancel", `{"seat_ids":["s2"],"refund":false}`).is(200).field("ledger.kept", 5000).count("warnings", 1)

	h.get("/v1/bookings?owed=true&event_id="+testEventID).is(200).count("items", 1)
	h.post(path+"/payout", `{"method":"external","amount":`+eur(6700)+`}`).is(200)
	h.get("/v1/bookings?owed=true&event_id="+testEventID).is(200).count("items", 0)

	h.get("/v1/bookings?format=csv&bom=true&ledger=true&event_id="+testEventID).is(200).has("\ufeff", "desk 1")
	h.get("/v1/bookings?format=xlsx&event_id="+testEventID).is(200).hasHeader("Content-Type", xlsxType)
	h.get(hallPath+"/tickets", "Accept: "+xlsxType).is(200).hasHeader("Content-Type", xlsxType)

	swapped := strings.NewReplacer("y", "z", "z", "y", "Y", "Z", "Z", "Y", "-", "ß", "_", "?")
	signed := h.get(path + "/tickets").is(200).str("items.0.ticket")
	h.post("/v1/checkins", `{"event_id":"`+testEventID+`","ticket":"`+swapped.Replace(signed)+`"}`).is(201).present("scanner_fault")
}

func TestVouchersEndAndCoverSomeTickets(t *testing.T) {
	h := familyServer(t)
	tomorrow := h.clock.Now().AddDate(0, 0, 1).Format(time.DateOnly)
	limits := `"percent":5,"valid_until":"` + tomorrow + `","tickets":9,"tickets_per_use":1`
	h.post(hallPath+"/vouchers", `{"items":[{"code":"SINGLE-K7Q4",`+limits+`}]}`).is(200)
	h.post(hallPath+"/vouchers", `{"count":1,`+limits+`}`).is(200).count("made", 1)
	h.post(hallPath+"/vouchers?percent=5&valid_until="+tomorrow+"&tickets=9&tickets_per_use=1", "code\nSINGLE-XM2P\n", "Content-Type: text/csv").is(200)
	h.get(hallPath+"/vouchers").is(200).occurs(`"tickets_per_use":1`, 3)
	h.claim(testEventID, "ann", `"seat_ids":["s0","s2"],"voucher":"SINGLE-K7Q4"`).has(`"code":"voucher_too_small"`)
	h.post(hallPath+"/vouchers/withdraw", "code,remark\nSINGLE-XM2P,lost\n", "Content-Type: text/csv").is(200).present("warnings")
	h.clock.Advance(72 * time.Hour)
	h.claim(testEventID, "ann", `"seat_ids":["s0"],"voucher":"SINGLE-K7Q4"`).has(`"code":"voucher_expired"`)
}

func TestWaitingPartiesHaveTypesAndVouchers(t *testing.T) {
	h := familyServer(t)
	h.claim(testEventID, "agency", `"best":{"quantity":10,"category":"grey","adjacent":false}`).is(201)
	const tickets = `"holder_id":"ann","ticket_types":{"child":1},"voucher":"FAMILY"`
	entry := h.post(hallPath+"/waitlist", `{"quantity":2,"category":"grey","adjacent":false,`+tickets+`}`).is(201).str("entry_id")
	h.put("/v1/waitlist/"+entry+"/tickets", `{`+tickets+`}`).is(200).field("pricing.ticket_types.child", 1)
	c := h.dial(live.ProtocolJSON)
	c.send(`{"id":7,"subscribe":{"entry_id":%q}}`, entry)
	c.read().has(`"ticket_types":{"child":1}`, `"voucher":"pending"`)
}

func TestImportsDescribeTheirTickets(t *testing.T) {
	h := familyServer(t)
	id := h.post("/v1/bookings/import", `{"items":[{"event_id":"`+testEventID+`","order_reference":"1","seat_ids":["s0"],"areas":[{"area_id":"pit","quantity":1}],
		"tickets":[{"seat_id":"s0","amount":`+eur(4000)+`},{"area_id":"pit","ticket_type":"child","name":"Cy","amount":`+eur(900)+`}]}]}`).is(200).str("items.0.booking_id")
	h.get("/v1/bookings/"+id).is(200).field("tickets.1.name", "Cy").field("tickets.1.price.amount", 900)

	const options = "?currency=EUR&timezone=Europe/Berlin&dates=day&area=pit&product=Mug%3Dextra&performance=Gala%3D" + testEventID + "&event_id=" + testEventID
	h.post("/v1/bookings/import-file"+options, "order_reference,quantity,booked_at\n2,2,03/04/2026 10:00\n", "Content-Type: text/csv").is(200).field("items.0.areas.0.quantity", 2)
	workbook := h.get("/v1/bookings?format=xlsx&event_id=" + testEventID).is(200).body
	h.post("/v1/bookings/import-file?dry_run=true&sheet=Usher", string(workbook), "Content-Type: text/csv").is(200).count("items", 2) // the bytes decide
}

func TestHoldThatOutlastsTheShowIsWarnedOf(t *testing.T) {
	h := familyServer(t)
	h.claim(h.event(h.clock.Now().AddDate(0, 0, 2).Format(time.DateOnly), ""), "school", `"seat_ids":["s0"],"ttl_seconds":1209600`).is(201).count("warnings", 1)
}

func TestDisputesAreRecordedAndListed(t *testing.T) {
	h := familyServer(t)
	h.patch(hallPath, `{"cancel_on_dispute":null}`).is(200).lacks("cancel_on_dispute")
	path := h.book("s0", "s2")
	paid := h.settled(path).str("payment_id")
	for _, id := range []string{"case-1", "case-2"} {
		h.post(path+"/disputes", `{"dispute_id":"`+id+`","status":"lost","reason":"fraudulent","payment_id":"`+paid+`","amount":`+eur(1000)+`}`).is(200).present("disputes.0.closed_at")
	}
	h.delete(path).is(200)
	h.eventually("the chargebacks replace the refund", func() bool { return h.get(path).at("disputes.0.covered") != nil })
	const list = "/v1/disputes?status=lost&limit=1&event_id=" + testEventID
	next := h.get(list).is(200).field("items.0.reason", "fraudulent").str("next")
	h.get(list+"&after="+next).is(200).count("items", 1).lacks(`"next"`)

	disputed := h.payWith(h.hold("s4"), `{"method":"sandbox","outcome":"dispute"}`).is(201).location()
	h.eventually("the sandbox's dispute has a deadline", func() bool { return h.get(disputed).at("disputes.0.respond_by") != nil })
}
