package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

const readableCSV = "format=csv&readable=true"

// inTokyo has a clock at which the venue's date is not that of UTC.
func inTokyo(s *setup) {
	s.engine.Clock = enginetest.NewClock(time.Date(2030, 3, 31, 16, 30, 0, 0, time.UTC))
	s.event.Timezone = "Asia/Tokyo"
	s.event.Name = "Hamlet"
}

const twoFees = `{"fees":{"each":{"per":"ticket","amount":{"amount":115,"currency":"EUR"}},"once":{"per":"booking","amount":{"amount":200,"currency":"EUR"}}}}`

func TestReadableSheets(t *testing.T) {
	h := newServer(t, withCounter, withAreas, inTokyo)
	h.patch(testEvent, twoFees).is(200)
	hold := h.claim(testEventID, "counter-1234", `"seat_ids":["s0","s2"],"areas":[{"area_id":"pit","quantity":1}]`).is(201).str("hold_id")
	sold := h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"cash"},"seller":"Olga","buyer_name":"=1+1","metadata":{"@a":"b\u001b"}}`, hold)).is(201)
	code := sold.str("code")
	orders := "/v1/bookings?event_id=" + testEventID + "&"
	h.post(sold.location()+"/cancel", `{"seat_ids":["s2"]}`).is(200)

	const owed, paidOut = ",EUR,155.45,0.00,51.15,0.00,0.00,104.30,0.00,4.30,", ",EUR,155.45,51.15,0.00,0.00,0.00,104.30,0.00,4.30,"
	h.settled(orders+readableCSV).is(200).hasHeader("Content-Disposition", `attachment; filename="orders.csv"`).lacks("counter-").lacks("book_").has(
		"\ufeffOrder,Buyer,E-mail,Status,Event,Event date,Section,Row,Seat,Category,Ticket type,Name on ticket,Price,Currency,Paid,Refunded,To pay out,Charged back,Exchanged,Net,Of which kept,Of which fees,",
		"\n"+code+`,'=1+1,,"Partly cancelled, to pay out",Hamlet,2030-05-01 20:00,`, ",gold,Standard,,51.15"+owed,
		",Pit,,,gold,Standard,,51.15,EUR,,,,,,,,,,Cash,Olga,2030-04-01 01:30,,,Asia/Tokyo,,'@a: b ,0.00,51.15,,,,\n")
	h.get(orders + "ledger=true&" + readableCSV).has("\n2030-04-01 01:30," + code + ",'=1+1,Hamlet,2030-05-01 20:00,Refund,To pay out,Cash,,51.15,EUR,0.00,0.00,51.15,0.00,0.00,-51.15,")
	h.get(testEvent+"/report?by=ticket_type&"+readableCSV).has("Ticket type,Tickets,", "\nStandard,2,,0,1"+owed)
	h.get(testEvent + "/attendance?by=section&" + readableCSV).has("\nPit,1,0,100\n")
	h.get(orders + "readable=true").invalid("readable")

	h.post(sold.location()+"/payout", `{"by":"Olga"}`).is(200)
	h.clock.Advance(time.Minute)
	h.get(orders + readableCSV).has(paidOut)
	h.get("/v1/venues/hall/report?by=payment_method&" + readableCSV).has("\nCash,2,,0,1" + paidOut)
	h.get("/v1/till/report?seller=Olga&entries=true&"+readableCSV).hasHeader("Content-Disposition", `attachment; filename="till-2030-04-01.csv"`).
		has("\n2030-04-01 01:30," + code + ",Refund paid out,Hamlet,2030-05-01 20:00,0,Cash,-51.15,EUR,Olga,Asia/Tokyo\n")
	h.get("/v1/till/report?seller=Olga&" + readableCSV).has("\nOlga,,2030-04-01 01:31,Cash,3,EUR,155.45,51.15,104.30,Asia/Tokyo\n")
	h.post("/v1/till/closings", `{"seller":"Olga","to":"2030-03-31T16:30:50Z","counts":[{"method":"cash","currency":"EUR","counted":10400}]}`).is(201)
	h.get("/v1/till/closings?seller=Olga&" + readableCSV).has("\nOlga,,2030-04-01 01:30,Cash,EUR,0.00,155.45,51.15,104.30,104.00,-0.30,")
	for _, path := range []string{"/v1/till/report", "/v1/till/closings"} {
		h.get(path + "?seller=Olga&format=xlsx&readable=true").is(200).has("PK")
	}
	h.get(testEvent+"/tickets?"+readableCSV, h.keyOf(access.Door, "hall")).is(200).has("\n,'=1+1," + code + ",Pit,,,gold,Standard,,,Asia/Tokyo,\n")
}

func TestReadableOrderOverTwoEvents(t *testing.T) {
	h := newServer(t, inTokyo)
	h.patch(testEvent, twoFees).is(200)
	other := must(h.engine.CreateEvent(t.Context(), engine.EventSpec{
		VenueID: "hall", EventDate: "2030-06-01", Timezone: "UTC", ChartID: "hall", Prices: map[string]engine.Money{"gold": {Amount: 700, Currency: "EUR"}, "grey": {Currency: "EUR"}},
	})).EventID
	h.pay(h.post("/v1/reservations", fmt.Sprintf(`{"holder_id":"ada","items":[{"event_id":%q,"seat_ids":["s0"]},{"event_id":%q,"seat_ids":["s0"]}]}`, testEventID, other)).is(201).str("hold_id")).is(201)
	const second = ",7.00,EUR,7.00,0.00,0.00,0.00,0.00,7.00,0.00,0.00,,Test payment,,2030-03-31 16:30,,,UTC,"
	h.settled("/v1/bookings?holder_id=ada&"+readableCSV).has(",51.15,EUR,53.15,0.00,0.00,0.00,0.00,53.15,0.00,3.15,", second)
	h.get("/v1/bookings?event_id=" + other + "&" + readableCSV).has(second).lacks("Hamlet")
	h.get("/v1/events/" + other + "/onsale/summary").fields(fields{"tickets": 1, "revenue.0.amount": 700})
}
