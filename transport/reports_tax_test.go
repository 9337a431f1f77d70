package transport

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// sellWithTwoRates sells two tickets at 50.00 in Olga's till, and then moves one from a rate of 25 % to none.
func sellWithTwoRates(t *testing.T) (h *testServer, booking string) {
	h = newServer(t, withCounter, inTokyo)
	h.patch(testEvent, `{"taxes":{"=VAT":{"percent":25,"included":true}},
		"ticket_types":{"pupil":{"gold":{"amount":5000,"currency":"EUR"}}},"ticket_type_info":{"pupil":{"taxes":{}}}}`).is(200)
	booking = h.sellAtTill("cash", `"seat_ids":["s0","s2"]`)
	h.post(booking+"/move", `{"ticket_types":{"s2":"pupil"}}`).is(200)
	h.clock.Advance(time.Second)
	return h, booking
}

func (h *testServer) sellAtTill(method, places string) (booking string) {
	hold := h.claim(testEventID, "ada", places).is(201).str("hold_id")
	booking = h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":%q},"seller":"Olga"}`, hold, method)).is(201).location()
	h.settled(booking)
	h.clock.Advance(time.Second)
	return booking
}

func (h *testServer) closeOlgasTill() reply {
	return h.post("/v1/till/closings", fmt.Sprintf(`{"seller":"Olga","to":%q,"counts":[{"method":"cash","currency":"EUR","counted":0},{"method":"card","currency":"EUR","counted":0}]}`,
		h.get("/v1/till/report?seller=Olga").str("to"))).is(201)
}

// The tax cells of the booking of sellWithTwoRates.
const (
	ratesCell        = `"[{""name"":""=VAT"",""percent"":25,""included"":true,""base"":4000,""amount"":1000}]"`
	taxCells         = ",1000,9000," + ratesCell
	readableTaxCells = ",10.00,90.00,'=VAT 25% included: 10.00 on 40.00"
)

func TestReportsShowTax(t *testing.T) {
	t.Parallel()
	h, _ := sellWithTwoRates(t)
	for _, path := range []string{testEvent + "/report?", "/v1/venues/hall/report?"} {
		h.get(path + "by=tax&top=1").is(200).fields(fields{"total.tax.net": 9000, "items.0.key": "=VAT 25% included", "items.0.tax.amount": 1000, "rest.tax.untaxed": 5000})
		h.get(path+"by=day&format=csv").has(",discounts,tax,without_tax,tax_rates,", taxCells)
		h.get(path+"by=day&"+readableCSV).has(
			",Discounts,Tax in Net,Net without tax,Tax rates in Net,'=VAT 25% included: base,'=VAT 25% included: tax\n", readableTaxCells+",40.00,10.00\n")
		h.get(path+"by=tax&"+readableCSV).has("\n'=VAT 25% included,1,", "\nNo tax,1,,0,0,EUR,50.00,0.00,0.00,0.00,0.00,50.00,0.00,,0.00,0.00,50.00,,,\n")
		h.get(path + "by=category&format=csv").has(",10000,0,0,0,0,,,,0\n")
		h.get(path + "by=category&" + readableCSV).has(",Discounts\n")
	}
}

func TestOrderSheetsShowTax(t *testing.T) {
	t.Parallel()
	h, booking := sellWithTwoRates(t)
	orders := "/v1/bookings?event_id=" + testEventID + "&"
	file := h.get(orders+"format=csv").has(",1000,4000,"+ratesCell+taxCells, ",0,5000,,,,,,,,\n")
	h.get(orders+readableCSV).has(readableTaxCells+"\n", ",0.00,50.00,,,,\n")

	other := h.event("2030-06-01", "")
	h.post("/v1/bookings/import-file", strings.ReplaceAll(string(file.body), testEventID, other), "Content-Type: text/csv").is(200)
	h.get("/v1/bookings?event_id="+other).field("items.0.ledger.paid", 10000).lacks(`tax"`, "VAT")
	h.post("/v1/bookings/import-file?dry_run=true", string(h.get(orders+"format=xlsx").body), "Content-Type: text/csv").is(200).count("items", 1)

	h.post(booking+"/cancel", `{"seat_ids":["s0"]}`).is(200)
	h.get(orders+"ledger=true&format=csv").has(",2000,8000,", ",tax_adjustment,move,", ",-1000,1000,", ",-1000,-4000,")
	h.get(orders+"ledger=true&"+readableCSV).has(",Tax adjustment,Done,Cash,", ",-10.00,-40.00,'=VAT 25% included: -10.00 on -40.00\n")
}

func TestTillShowsTax(t *testing.T) {
	t.Parallel()
	h, _ := sellWithTwoRates(t)
	const open, closed = "/v1/till/report?seller=Olga&from=2030-01-01T00:00:00Z&", "/v1/till/closings?seller=Olga&"
	h.get(open).fields(fields{"items.0.tax.amount": 1000, "entries.0.type": "tax_adjustment", "entries.0.tax.amount": -1000})
	h.get(open+"entries=true&format=csv").has(",EUR,0,-1000,1000,", ",EUR,10000,2000,8000,")
	h.get(open+"entries=true&"+readableCSV).has(",Tax adjustment,", ",-40.00,-10.00\n")
	h.closeOlgasTill().field("items.0.tax.rates.0.base", 4000)
	for _, path := range []string{open, closed} {
		h.get(path + "format=csv").has(taxCells)
		h.get(path + readableCSV).has(readableTaxCells + ",40.00,10.00\n")
	}
}

func TestTillWithManyRatesCanBeClosed(t *testing.T) {
	t.Parallel()
	h := newServer(t, withCounter, withAreas, inTokyo)
	sell := func(rates int) {
		for percent := range rates / 5 {
			h.patch(testEvent, fmt.Sprintf(`{"taxes":{"State":%[1]s,"County":%[1]s,"City":%[1]s,"Transit":%[1]s,"Arts":%[1]s}}`, fmt.Sprintf(`{"percent":%d.25}`, percent))).is(200)
			for _, method := range []string{"cash", "card"} {
				h.sellAtTill(method, `"areas":[{"area_id":"pit","quantity":1}]`)
			}
		}
	}
	sell(15)
	h.closeOlgasTill().count("items.1.tax.rates", 15)
	sell(55)
	c := h.closeOlgasTill().fields(fields{"tax_omitted": true, "items.0.tax": nil})
	h.get("/v1/till/closings?seller=Olga&format=csv").occurs(",,,\n", 2)
	span := "/v1/till/report?seller=Olga&from=" + c.str("from") + "&to=" + c.str("to")
	h.get(span).count("items.0.tax.rates", 55)
	h.get(span + "&" + readableCSV).has(",Tax rates in Net\n")
}
