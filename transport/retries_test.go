package transport

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/apidocs"
)

// retryWorld is an event with a booking of s0, s2, s4 and s6, of which s6 is for resale, and a hold of s8.
type retryWorld struct {
	*testServer
	booking string
}

const retryEvent = `{"venue_id":"hall","event_date":"2030-05-01","show_time":"20:00","chart_id":"hall","series":"run",
	"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":0,"currency":"EUR"}},
	"ticket_types":{"child":{}},"allow_guessable":true,"vouchers":{"OLD":{"percent":5},"TEN":{"percent":10}}}`

// retriedWrite is a write whose path and body may contain {event}, {booking}, {ticket}, {hold} and {token}, and {paid},
// {standing}, {counter} and {entry} for what book, the last reserve, reserveAtCounter and joinWaitlist have made.
type retriedWrite struct {
	operation, method, path, body string
	same                          string // a field of the response that identifies what the write has made
}

var retriedWrites = []retriedWrite{
	{"createEvent", "POST", "/v1/events", strings.Replace(retryEvent, "05-01", "05-02", 1), "event_id"},
	{"reserve", "POST", "/v1/reservations", wants(`"seat_ids":["s10"]`), "hold_id"},
	{"reserve", "POST", "/v1/reservations", wants(`"seats":[{"seat_id":"s12","ticket_type":"child"}],"voucher":"TEN"`), "hold_id"},
	{"reserve", "POST", "/v1/reservations", wants(`"areas":[{"area_id":"pit","quantity":2}]`), "hold_id"},
	{"reserveAtCounter", "POST", "/v1/counter/reservations", wants(`"areas":[{"area_id":"pit","quantity":1}]`), "hold_id"},
	{"changeHold", "PATCH", "/v1/reservations/{standing}", `{"areas":[{"area_id":"pit","quantity":3,"ticket_types":{"child":1}}],"voucher":"TEN"}`, "hold_id"},
	{"changeHoldAtCounter", "PATCH", "/v1/counter/reservations/{counter}", `{"areas":[{"area_id":"pit","quantity":2}]}`, "hold_id"},
	{"extend", "POST", "/v1/reservations/{hold}/extend", `{"fencing_token":{token},"ttl_seconds":120}`, "expires_at"},
	{"book", "POST", "/v1/bookings", `{"hold_id":"{hold}","payment":{"method":"external","reference":"1"},"names":{"s8":"Ann"}}`, "booking_id"},
	{"cancelAll", "DELETE", "/v1/bookings/{paid}", "", "cancelled_at"},
	{"payOut", "POST", "/v1/bookings/{paid}/payout", `{}`, "version"},
	{"correctOrder", "PATCH", "{booking}", `{"names":{"s0":"Bo"}}`, "version"},
	{"checkIn", "POST", "/v1/checkins", `{"event_id":"` + testEventID + `","ticket":"{ticket}"}`, "checkin_id"},
	{"takeBack", "DELETE", "{booking}/resale?seat_id=s6", "", "booking_id"},
	{"giveBack", "POST", "{booking}/resale", `{"seat_ids":["s6"]}`, "booking_id"},
	{"cancel", "POST", "{booking}/cancel", `{"seat_ids":["s2"]}`, "version"},
	{"moveBooking", "POST", "{booking}/move", `{"seats":{"s4":"s14"}}`, "version"},
	{"reissueTickets", "POST", "{booking}/reissue", `{}`, "version"},
	{"importBookings", "POST", "/v1/bookings/import", `{"items":[{"event_id":"{event}","seat_ids":["s16"],"order_reference":"1"}]}`, "items.0.booking_id"},
	{"importBookingFile", "POST", "/v1/bookings/import-file?event_id={event}", "order_reference,seat_id\n2,s19\n", "items.0.booking_id"},
	{"block", "POST", "/v1/events/{event}/seats", `{"seat_ids":["s1","s3","s5","s7","s9","s11","s13","s15","s17"],"action":"block"}`, "version"},
	{"joinWaitlist", "POST", "/v1/events/{event}/waitlist", `{"holder_id":"cy","quantity":2,"category":"grey","adjacent":false}`, "entry_id"},
	{"changeWaitlistEntry", "PUT", "/v1/waitlist/{entry}/tickets", `{"voucher":"TEN"}`, "entry_id"},
	{"addVouchers", "POST", "/v1/events/{event}/vouchers", `{"items":[{"percent":5}]}`, "made.0.code"},
	{"withdrawVoucher", "DELETE", "/v1/events/{event}/vouchers/OLD", "", ""},
	{"withdrawVouchers", "POST", "/v1/events/{event}/vouchers/withdraw", `{"items":[{"code":"OLD"}]}`, ""},
	{"changeEvent", "PATCH", "/v1/events/{event}", `{"name":"Gala"}`, "event_id"},
	{"changeSeries", "PATCH", "/v1/events/{event}/series", `{"ticket_type_info":{"":{"display_name":"Adult"}}}`, "rejected"},
	{"blockInSeries", "POST", "/v1/events/{event}/series/seats", `{"areas":[{"area_id":"pit","quantity":50}],"action":"block"}`, "rejected"},
	{"addSeriesVouchers", "POST", "/v1/events/{event}/series/vouchers", `{"items":[{"percent":5}]}`, "made.0.code"},
	{"withdrawSeriesVouchers", "POST", "/v1/events/{event}/series/vouchers/withdraw", `{"items":[{"code":"OLD"}]}`, "items.1.changed"},
	{"copyEvent", "POST", "/v1/events/{event}/copy", `{"event_date":"2030-05-03","series":null}`, "event_id"},
	{"moveToChart", "POST", "/v1/events/{event}/chart", `{"chart_id":"hall"}`, "event_id"},
}

// retriedElsewhere are the writes with an idempotency key whose request names no seat, price or setting of an event, so that none of
// the changes concerns them.
var retriedElsewhere = []string{
	"rotateGuestSecret", "putChart", "deleteChart", "deleteEvent", "release", "leaveWaitlist", "joinQueue", "takeOverPlaces", "leaveQueue", "verifyAdmission", "setRoom",
	"invite", "withdrawInvitation", "createVenueWebhook", "rotateVenueWebhookSecret", "recordDispute", "erase", "saveDraft", "deleteDraft",
	"refundKept", "correctTender", "resendMail", "addStaff", "setRequest", "withdrawRequest", "acceptHold", "startRenewals", "removeNetwork",
	"reportHealth", "assign", "cancelEvent", "putPackage", "deletePackage", "closeTill", "changeVenueWebhook", "deleteVenueWebhook",
	"setVenueOrigins", "changeStaff", "removeStaff", "setVenueProfile", "setVenueLogo", "deleteVenueLogo", "setVenueQuota",
	"retryDeadLetters", "dropDeadLetters", "adminRetryMessages", "adminDropMessages",
}

// rename moves the event to a new version of its chart, in which seat i has another id, and the area and a category other names.
func (w *retryWorld) rename(id func(i int) string) {
	c := hallChart(20, chart.Area{AreaID: "floor", Name: "Floor", Capacity: 100, Category: "gold"})
	renamed := map[string]string{"pit": "floor"}
	for r, row := range c.Sections[0].Rows {
		for i := range row.Seats {
			s := &row.Seats[i]
			renamed[s.SeatID], s.SeatID = id(10*r+i), id(10*r+i)
		}
	}
	w.putChart("hall", c)
	must(w.engine.ChangeChart(w.Context(), engine.ChartChange{EventID: testEventID, ChartID: "hall", Renamed: renamed}))
}

var changesBeforeARetry = map[string]func(w *retryWorld){
	"renamed seats": func(w *retryWorld) { w.rename(func(i int) string { return fmt.Sprint("n", i) }) },
	"shifted seats": func(w *retryWorld) { w.rename(func(i int) string { return fmt.Sprint("s", (i+1)%20) }) },
	"another chart": func(w *retryWorld) {
		c := hallChart(1)
		c.Categories = []chart.Category{{Name: "plain"}}
		c.Sections[0].Rows[0].Seats[0].Category = "plain"
		w.putChart("hall", c)
	},
	"other settings": func(w *retryWorld) {
		w.patch("/v1/events/"+testEventID, `{"prices":{"gold":{"amount":9000,"currency":"EUR"}},"ticket_types":null,"vouchers":null,"limits":{"min_per_claim":5}}`).is(200)
	},
	"a cancelled booking": func(w *retryWorld) { w.delete(w.booking).is(200) },
	"a moved booking":     func(w *retryWorld) { w.post(w.booking+"/move", `{"seats":{"s14":"s18"}}`).is(200) },
	"a cancelled event":   func(w *retryWorld) { w.post("/v1/events/"+testEventID+"/cancel", `{"reason":"flood"}`).is(202) },
}

func TestRetryGetsTheFirstResponse(t *testing.T) {
	t.Parallel()
	for name, change := range changesBeforeARetry {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := &retryWorld{testServer: newServer(t, noEvent, provider("external", must(payment.NewExternal())))}
			w.putChart("hall", hallChart(20, chart.Area{AreaID: "pit", Name: "Pit", Capacity: 100, Category: "gold"}))
			w.post("/v1/events", retryEvent).is(201)
			sold := w.pay(w.hold("s0", "s2", "s4", "s6")).is(201)
			held := w.reserve("s8").is(201)
			w.booking = sold.location()
			w.post(w.booking+"/resale", `{"seat_ids":["s6"]}`).is(200)
			fill := strings.NewReplacer("{event}", testEventID, "{booking}", w.booking, "{ticket}", sold.str("tickets.0.ticket_id"),
				"{hold}", held.str("hold_id"), "{token}", held.shown("fencing_token")).Replace
			made := make(map[string]string) // by operation
			send := func(i int, r retriedWrite) reply {
				path := strings.NewReplacer("{paid}", made["book"], "{standing}", made["reserve"], "{counter}", made["reserveAtCounter"], "{entry}", made["joinWaitlist"]).Replace(fill(r.path))
				headers := []string{fmt.Sprint("Idempotency-Key: ", i)}
				if r.operation == "importBookingFile" {
					headers = append(headers, "Content-Type: text/csv")
				}
				return w.call(r.method, path, fill(r.body), headers...)
			}
			first := make([]reply, len(retriedWrites))
			for i, r := range retriedWrites {
				first[i] = send(i, r)
				first[i].require(first[i].status < 300 && (r.same == "" || first[i].at(r.same) != nil), "want success with %q", r.same)
				made[r.operation] = strings.Trim(first[i].shown(r.same), `"`)
			}
			change(w)
			for i, r := range retriedWrites {
				if r.operation == "importBookings" && name == "shifted seats" {
					send(i, r).is(200).has(first[i].str(r.same)) // it cannot be told from an order with other seats
				} else if again := send(i, r).is(first[i].status); r.same != "" {
					again.require(again.shown(r.same) == first[i].shown(r.same), "want %s %s", r.same, first[i].shown(r.same))
				}
			}
			cancel := slices.IndexFunc(retriedWrites, func(r retriedWrite) bool { return r.operation == "cancel" })
			other := retriedWrites[cancel]
			other.body = `{"seat_ids":["s0"]}`
			reused := send(cancel, other)
			reused.require(reused.code() == "idempotency_mismatch" || reused.code() == "unknown_seat", "want the key's reuse to be rejected")
		})
	}
}

// TestEveryKeyedWriteIsRetried keeps retriedWrites complete.
func TestEveryKeyedWriteIsRetried(t *testing.T) {
	t.Parallel()
	var api struct {
		Paths map[string]map[string]json.RawMessage
	}
	check(json.Unmarshal(apidocs.OpenAPI(), &api))
	for _, methods := range api.Paths {
		for _, text := range methods {
			var o struct {
				OperationID string
				Parameters  json.RawMessage
			}
			if json.Unmarshal(text, &o) != nil || !strings.Contains(strings.ToLower(string(o.Parameters)), "idempotency") {
				continue
			}
			if !slices.Contains(retriedElsewhere, o.OperationID) && !slices.ContainsFunc(retriedWrites, func(r retriedWrite) bool { return r.operation == o.OperationID }) {
				t.Errorf("%s has an idempotency key: add it to retriedWrites", o.OperationID)
			}
		}
	}
}

func TestMoveOfACancelledBookingIsAConflict(t *testing.T) {
	t.Parallel()
	h := newServer(t, provider("external", must(payment.NewExternal())))
	booking := h.book("s1")
	h.delete(booking).is(200)
	h.post(booking+"/move", `{"seats":{"s1":"s3"}}`).fails(409, "booking_changed")
	prepaid := func() reply {
		return h.post(booking+"/move", `{"seats":{"s1":"s0"},"payment":{"method":"external","reference":"1"}}`, "Idempotency-Key: k")
	}
	prepaid().fails(409, "booking_changed").sameAs(prepaid())
}
