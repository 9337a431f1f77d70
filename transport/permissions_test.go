package transport

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/apidocs"
	"github.com/usherhq/usher/transport/internal/live"
)

func (w *rightsWorld) overHTTP(caller, method string, r asked) reply {
	if r.path == "/v1/live" {
		c, status := w.h.tryDial(live.ProtocolJSON, caller)
		if c != nil {
			c.ws.Close()
		}
		return reply{t: w.T, status: status}
	}
	return w.h.call(method, r.path, r.body, append(r.headers, caller)...)
}

func (w *rightsWorld) inBatch(caller, method string, r asked) reply {
	return w.h.batch([]string{frameOf(1, method, r.path, r.body, r.headers...)}, caller)[0]
}

func (w *rightsWorld) overSocket(caller, method string, r asked) reply {
	c := w.h.dial(live.ProtocolJSON, caller)
	defer c.ws.Close()
	check(c.ws.WriteMessage(websocket.TextMessage, []byte(frameOf(1, method, r.path, r.body, r.headers...))))
	_, frame, err := c.ws.ReadMessage() // not checked against the description, which would take most of the time
	return replyInFrame(w.T, must(frame, err))
}

// right has the response to one call for each caller.
type right struct {
	call  string // as the description names it
	about string // what is special about this row; "" for the plain call
	// ask makes a request that succeeds for a caller who may make it. Its objects are new, and belong to w.holder.
	ask func(w *rightsWorld) asked
	// want has the status for each of rightsColumns. "-" behind a 200 means that the list has nothing of the object.
	want string
	only string // the ways in which the call can be made, if not all
	idle bool   // the write finds nothing to change
}

type asked struct {
	path, body string
	shows      string // what a list contains for callers who may see it
	headers    []string
}

// rightsColumns are the callers of the table. Wrong are keys and tokens that are expired, revoked or never were any. A buyer asks
// for its own objects, another for the same ones. The token of the buyer "elsewhere" names the holder, but is for other events or
// of another venue's key. The last three are another venue's.
var rightsColumns = strings.Fields("none wrong   buyer another elsewhere   viewer box-office shop admin   viewer' box-office' shop'")

// Common rows of the table.
const (
	askers    = "200 401   200 200 200   200 200 200 200   200 200 200" // an invalid key is rejected
	everybody = "200 200   200 200 200   200 200 200 200   200 200 200"
	admins    = "401 401   403 403 403   403 403 403 %d   403 403 403"

	venueShops = "401 401   403 403 403   403 403 %[1]d %[1]d   403 403 403"
)

var rights = []right{
	{call: "GET /v1/live", ask: path("/v1/live"), want: strings.ReplaceAll(askers, "200", "101"), only: "http"},
	{call: "GET /v1/relay", ask: path("/v1/relay"), want: fmt.Sprintf(admins, 403), only: "http"},
	{call: "POST /v1/batch", ask: func(*rightsWorld) asked { return asked{path: "/v1/batch", body: `{"calls":[]}`} }, want: askers, only: "http"},
	{call: "GET /v1/caller", ask: path("/v1/caller"), want: askers},

	{call: "POST /v1/guests", ask: guestCall("/v1/guests", ""), want: strings.ReplaceAll(everybody, "200", "201"), idle: true},
	{call: "POST /v1/guests/codes", ask: guestCall("/v1/guests/codes", `,"email":"{holder}@example.org"`), want: strings.ReplaceAll(everybody, "200", "202"), idle: true},
	{call: "POST /v1/guests/links", ask: (*rightsWorld).mailedLink, want: strings.ReplaceAll(everybody, "200", "201"), idle: true},
	{call: "POST /v1/guests/secret/rotate", ask: func(*rightsWorld) asked { return asked{path: "/v1/guests/secret/rotate", body: `{}`} }, want: fmt.Sprintf(admins, 200)},
	{call: "GET /v1/events/{event_id}/sale-check", ask: event("/sale-check"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},

	{call: "GET /v1/charts/{chart_id}", ask: path("/v1/charts/hall"), want: everybody},
	{call: "GET /v1/events", ask: path("/v1/events"), want: everybody},
	{call: "GET /v1/events/{event_id}", ask: event(""), want: everybody},
	{call: "GET /v1/events/{event_id}/seats", ask: event("/seats"), want: everybody},
	{call: "GET /v1/events/{event_id}/heat", ask: event("/heat"), want: everybody},
	{call: "GET /v1/events/{event_id}/room/draw", ask: func(w *rightsWorld) asked { return asked{path: "/v1/events/" + w.drawn + "/room/draw"} }, want: everybody},
	{call: "GET /v1/events/{event_id}/room/draw/{draw_id}/{chunk}", ask: (*rightsWorld).drawChunk, want: everybody, only: "http api"},
	{call: "GET /v1/events/{event_id}/room/progress", ask: func(w *rightsWorld) asked { return asked{path: "/v1/events/" + w.drawn + "/room/progress"} }, want: everybody},
	{call: "GET /v1/events/{event_id}/room/entrants", ask: func(w *rightsWorld) asked { return asked{path: "/v1/events/" + w.drawn + "/room/entrants"} }, want: everybody, only: "http"},

	{call: "PUT /v1/charts/{chart_id}", ask: (*rightsWorld).newChart, want: "401 401   403 403 403   403 403 201 201   403 403 403", only: "http"},
	{call: "POST /v1/events", ask: (*rightsWorld).newEvent, want: "401 401   403 403 403   403 403 201 201   403 403 403"},
	{call: "POST /v1/events/{event_id}/chart", ask: (*rightsWorld).changeChart, want: "401 401   403 403 403   403 403 200 200   403 403 404"},
	{call: "PATCH /v1/events/{event_id}", ask: (*rightsWorld).changeEvent, want: "401 401   403 403 403   403 403 200 200   403 403 404"},
	{call: "POST /v1/events/{event_id}/cancel", ask: (*rightsWorld).cancelEvent, want: "401 401   403 403 403   403 403 202 202   403 403 404"},
	{call: "DELETE /v1/events/{event_id}", ask: (*rightsWorld).unusedEvent, want: "401 401   403 403 403   403 403 204 204   403 403 404"},
	{call: "DELETE /v1/charts/{chart_id}", ask: (*rightsWorld).unusedChart, want: "401 401   403 403 403   403 403 204 204   403 403 403"},
	{call: "GET /v1/charts/{chart_id}/versions", ask: path("/v1/charts/hall/versions"), want: "401 401   403 403 403   200 200 200 200   403 403 403"},
	{call: "PUT /v1/charts/{chart_id}/draft", ask: (*rightsWorld).newDraft, want: fmt.Sprintf(venueShops, 200), only: "http"},
	{call: "GET /v1/charts/{chart_id}/draft", ask: (*rightsWorld).savedDraft, want: fmt.Sprintf(venueShops, 200), only: "http"},
	{call: "DELETE /v1/charts/{chart_id}/draft", ask: (*rightsWorld).savedDraft, want: fmt.Sprintf(venueShops, 204)},
	{call: "GET /v1/drafts", ask: (*rightsWorld).drafts, want: "401 401   403 403 403   403 403 200 200   403 403 200-"},
	{call: "POST /v1/erasures", ask: (*rightsWorld).eraseEvent, want: "401 401   403 403 403   403 403 202 202   403 403 404"},
	{call: "GET /v1/erasures/{erasure_id}", ask: (*rightsWorld).erasure, want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "GET /v1/charts", ask: func(*rightsWorld) asked { return asked{path: "/v1/charts?q=hall", shows: `"chart_id":"hall"`} }, want: "401 401   403 403 403   200 200 200 200   200- 200- 200-"},
	{call: "GET /v1/venues", ask: func(*rightsWorld) asked { return asked{path: "/v1/venues", shows: `"hall"`} }, want: "401 401   403 403 403   200 200 200 200   200- 200- 200-"},
	{call: "GET /v1/venues/{venue_id}", ask: path(hallProfile), want: everybody},
	{call: "PUT /v1/venues/{venue_id}", ask: (*rightsWorld).newProfile, want: fmt.Sprintf(venueShops, 200)},
	{call: "GET /v1/venues/{venue_id}/logo", ask: (*rightsWorld).storedLogo, want: everybody, only: "http api"},
	{call: "PUT /v1/venues/{venue_id}/logo", ask: (*rightsWorld).newLogo, want: fmt.Sprintf(venueShops, 200), only: "http"},
	{call: "DELETE /v1/venues/{venue_id}/logo", ask: (*rightsWorld).storedLogo, want: fmt.Sprintf(venueShops, 204)},
	{call: "GET /v1/venues/{venue_id}/usage", ask: path("/v1/venues/hall/usage"), want: "401 401   403 403 403   200 200 200 200   403 403 403"},
	{call: "GET /v1/venues/{venue_id}/report", ask: path("/v1/venues/hall/report"), want: "401 401   403 403 403   200 200 200 200   403 403 403"},
	{call: "GET /v1/events/{event_id}/report", ask: event("/report"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "GET /v1/events/{event_id}/attendance", ask: event("/attendance"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "PATCH /v1/venues/{venue_id}/quota", ask: (*rightsWorld).newQuota, want: fmt.Sprintf(admins, 200)},
	{call: "POST /v1/events/{event_id}/seats", ask: (*rightsWorld).block, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "GET /v1/events/{event_id}/vouchers", ask: event("/vouchers"), want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/events/{event_id}/vouchers", ask: (*rightsWorld).newVoucher, want: "401 401   403 403 403   403 403 200 200   403 403 404", only: "http"},
	{call: "POST /v1/events/{event_id}/vouchers/withdraw", ask: (*rightsWorld).oldVouchers, want: "401 401   403 403 403   403 403 200 200   403 403 404", only: "http"},
	{call: "DELETE /v1/events/{event_id}/vouchers/{code}", ask: (*rightsWorld).oldVoucher, want: "401 401   403 403 403   403 403 204 204   403 403 404"},
	{call: "GET /v1/events/{event_id}/blocks", ask: event("/blocks"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "GET /v1/events/{event_id}/series", ask: event("/series"), want: everybody},
	{call: "GET /v1/events/{event_id}/series/availability", ask: (*rightsWorld).availability, want: everybody},
	{call: "PATCH /v1/events/{event_id}/series", ask: forTheRun((*rightsWorld).changeEvent), want: "401 401   403 403 403   403 403 200 200   403 403 404"},
	{call: "POST /v1/events/{event_id}/series/seats", ask: forTheRun((*rightsWorld).block), want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/events/{event_id}/series/vouchers", ask: forTheRun((*rightsWorld).newVoucher), want: "401 401   403 403 403   403 403 200 200   403 403 404", only: "http"},
	{call: "POST /v1/events/{event_id}/series/vouchers/withdraw", ask: forTheRun((*rightsWorld).oldVouchers), want: "401 401   403 403 403   403 403 200 200   403 403 404", only: "http"},
	{call: "POST /v1/events/{event_id}/copy", ask: (*rightsWorld).eventCopy, want: "401 401   403 403 403   403 403 201 201   403 403 404"},

	{call: "GET /v1/stocks", ask: func(*rightsWorld) asked { return asked{path: "/v1/stocks", shows: hallStock} }, want: "401 401   403 403 403   200 200 200 200   200- 200- 200-"},
	{call: "GET /v1/stocks/{stock_id}", ask: path("/v1/stocks/" + hallStock), want: everybody},
	{call: "GET /v1/stocks/{stock_id}/adjustments", ask: path("/v1/stocks/" + hallStock + "/adjustments"), want: "401 401   403 403 403   200 200 200 200   403 403 403"},
	{call: "POST /v1/stocks/{stock_id}/adjustments", ask: delivery("stocks"), want: fmt.Sprintf(venueShops, 200)},
	{call: "POST /v1/events/{event_id}/adjustments", ask: delivery("events"), want: "401 401   403 403 403   403 403 200 200   403 403 404"},

	{call: "GET /v1/events/{event_id}/packages", ask: event("/packages"), want: everybody},
	{call: "PUT /v1/events/{event_id}/packages/{name}", ask: (*rightsWorld).newPackage, want: "401 401 403 403 403 403 403 200 200 403 403 404"},
	{call: "DELETE /v1/events/{event_id}/packages/{name}", ask: ofPackage("", ""), want: "401 401 403 403 403 403 403 204 204 403 403 404"},
	{call: "GET /v1/events/{event_id}/packages/{name}/seats", ask: ofPackage("/seats", ""), want: everybody},
	{call: "POST /v1/events/{event_id}/packages/{name}/seats", ask: ofPackage("/seats", "{}"), want: "401 401 200 200 404 403 200 200 200 403 404 404", idle: true},
	{call: "POST /v1/events/{event_id}/packages/{name}/renewals", ask: (*rightsWorld).startRenewals, want: "401 401 403 403 403 403 202 202 202 403 404 404"},
	{call: "GET /v1/events/{event_id}/packages/{name}/renewals", ask: ofPackage("/renewals", ""), want: "401 401 403 403 403 200 200 200 200 404 404 404"},

	{call: "POST /v1/reservations", ask: (*rightsWorld).claim, want: "401 401   201 403 404   403 201 201 201   403 404 404"},
	{call: "POST /v1/reservations", about: "the header names the holder", ask: (*rightsWorld).claimByHeader, want: "401 401   201 403 404   403 201 201 201   403 404 404"},
	{call: "POST /v1/reservations", about: "of a stock", ask: (*rightsWorld).claimCounts, want: "401 401   201 403 404   403 201 201 201   403 404 404"},
	{call: "POST /v1/reservations", about: "the best seat", ask: (*rightsWorld).claimBest, want: "401 401   201 403 404   403 201 201 201   403 404 404"},
	{call: "POST /v1/reservations", about: "one of the events is another venue's", ask: (*rightsWorld).claimBoth, want: "401 401   404 403 404   403 404 404 201   403 404 404"},
	{call: "POST /v1/reservations", about: "a ticket for staff", ask: (*rightsWorld).claimForStaff, want: "401 401   400 403 404   403 201 201 201   403 404 404"},
	{call: "POST /v1/reservations", about: "for 45 days", ask: (*rightsWorld).claimForLong, want: "401 401   400 403 404   403 201 201 201   403 404 404"},
	{call: "POST /v1/reservations/{hold_id}/extend", about: "by 45 days", ask: hold("/extend", `{"ttl_seconds":3888000,"fencing_token":%d}`), want: "401 401   400 404 404   403 200 200 200   403 404 404"},
	{call: "GET /v1/counter", ask: path("/v1/counter"), want: "401 401   403 403 403   403 200 200 200   403 200 200"},
	{call: "GET /v1/till/report", ask: path("/v1/till/report"), want: "401 401   403 403 403   200 200 200 200   200 200 200"},
	{call: "GET /v1/till/closings", ask: path("/v1/till/closings"), want: "401 401   403 403 403   200 200 200 200   200 200 200"},
	{call: "POST /v1/till/closings", ask: (*rightsWorld).closeTill, want: "401 401   403 403 403   403 201 201 201   403 201 201", idle: true}, // it changes only the audit log
	{call: "POST /v1/counter/reservations", ask: func(w *rightsWorld) asked { return asked{path: "/v1/counter/reservations", body: w.claim().body} }, want: "401 401   403 403 403   403 201 201 201   403 404 404"},
	{call: "PATCH /v1/counter/reservations/{hold_id}", ask: func(w *rightsWorld) asked {
		return asked{path: "/v1/counter/reservations/" + w.newHold().HoldID, body: `{"reprice":true}`}
	}, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/counter/quotes", ask: func(w *rightsWorld) asked { return asked{path: "/v1/counter/quotes", body: w.claim().body} }, want: "401 401   403 403 403   403 200 200 200   403 404 404", idle: true},
	{call: "POST /v1/quotes", ask: (*rightsWorld).quote, want: "401 401   200 403 404   403 200 200 200   403 404 404", idle: true},
	{call: "POST /v1/events/{event_id}/channel", ask: (*rightsWorld).channel, want: "401 401   200 200 404   403 200 200 200   403 404 404", idle: true},
	{call: "POST /v1/reservations/{hold_id}/accept", ask: (*rightsWorld).accept, want: "401 401   200 404 404   403 200 200 200   403 404 404", idle: true},
	{call: "PATCH /v1/reservations/{hold_id}", ask: hold("", `{"reprice":true}`), want: "401 401   200 404 404   403 200 200 200   403 404 404"},
	{call: "GET /v1/reservations/{hold_id}", ask: hold("", ""), want: "401 401   200 404 404   200 200 200 200   404 404 404"},
	{call: "DELETE /v1/reservations/{hold_id}", ask: hold("", ""), want: "401 401   204 404 404   403 204 204 204   403 404 404"},
	{call: "POST /v1/reservations/{hold_id}/extend", ask: hold("/extend", `{"ttl_seconds":300,"fencing_token":%d}`), want: "401 401   200 404 404   403 200 200 200   403 404 404"},
	{call: "DELETE /v1/reservations/{hold_id}/payment", ask: hold("/payment", ""), want: "401 401   204 404 404   403 204 204 204   403 404 404", idle: true},
	{call: "GET /v1/reservations/{hold_id}/fence", ask: hold("/fence?token=%d", ""), want: "401 401   403 403 403   403 200 200 200   403 404 404"},

	{call: "POST /v1/reservations/{hold_id}/confirm", ask: hold("/confirm", `{"reference":"order-1"}`), want: "401 401   403 403 403   403 201 201 201   403 404 404"},
	{call: "POST /v1/bookings", ask: pay(`{"method":"sandbox"}`), want: "401 401   201 404 404   403 201 201 201   403 404 404"},
	{call: "POST /v1/bookings", about: "money that was taken elsewhere", ask: pay(`{"method":"external","reference":"cash"}`), want: "401 401   403 404 404   403 201 201 201   403 404 404"},
	{call: "GET /v1/bookings", about: "of an event", ask: bookings("limit=1000&event_id={event}", ""), want: "401 401   200 200- 404   200 200 200 200   404 404 404"},
	{call: "GET /v1/bookings", about: "of a holder", ask: bookings("limit=1000&holder_id={holder}", ""), want: "401 401   200 403 200-   200 200 200 200   200- 200- 200-"},
	{call: "GET /v1/bookings", about: "of an event as CSV", ask: bookings("format=csv&event_id={event}", ""), want: "401 401   200 200- 404   200 200 200 200   404 404 404", only: "http"},
	{call: "GET /v1/bookings", about: "of a holder as NDJSON", ask: bookings("holder_id={holder}", "application/x-ndjson"), want: "401 401   200 403 200-   200 200 200 200   200- 200- 200-", only: "http"},
	{call: "GET /v1/reservations", ask: holdsOf, want: "401 401   200 403 200-   200 200 200 200   200- 200- 200-"},
	{call: "PATCH /v1/bookings/{booking_id}", ask: correction, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/import", ask: anImport, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/import-file", ask: aBookingFile, want: "401 401   403 403 403   403 200 200 200   403 404 404", only: "http"},
	{call: "GET /v1/bookings/{booking_id}", ask: booking(""), want: "401 401   200 404 404   200 200 200 200   404 404 404"},
	{call: "DELETE /v1/bookings/{booking_id}", ask: booking(""), want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/{booking_id}/cancel", ask: booking("/cancel"), want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/{booking_id}/cancel/preview", ask: booking("/cancel/preview"), want: "401 401   403 403 403   403 200 200 200   403 404 404", idle: true},
	{call: "POST /v1/bookings/{booking_id}/move/preview", ask: (*rightsWorld).previewMove, want: "401 401   403 403 403   403 200 200 200   403 404 404", idle: true},
	{call: "GET /v1/bookings/{booking_id}/history", ask: (*rightsWorld).history, want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "GET /v1/bookings", about: "by a search", ask: bookings("limit=1000&sort=newest", ""), want: "401 401   200 200- 200-   200 200 200 200   200- 200- 200-"},
	{call: "POST /v1/bookings/{booking_id}/refund", ask: ofKeptCash("/refund", `{}`), want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/{booking_id}/tender", ask: ofKeptCash("/tender", `{"method":"card"}`), want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/{booking_id}/payout", ask: (*rightsWorld).payout, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/{booking_id}/disputes", ask: (*rightsWorld).dispute, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "GET /v1/disputes", ask: (*rightsWorld).disputes, want: "401 401   403 403 403   403 200 200 200   403 200- 200-"},
	{call: "GET /v1/mail", ask: path("/v1/mail"), want: everybody},
	{call: "GET /v1/mail/failed", ask: path("/v1/mail/failed"), want: "401 401   403 403 403   200 200 200 200   200 200 200"},
	{call: "POST /v1/mail/retry", ask: path("/v1/mail/retry"), want: fmt.Sprintf(admins, 200), idle: true},
	{call: "GET /v1/bookings/{booking_id}/mail", ask: (*rightsWorld).bookingMail, want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "POST /v1/bookings/{booking_id}/mail", ask: (*rightsWorld).bookingMail, want: "401 401   403 403 403   403 202 202 202   403 404 404"},
	{call: "POST /v1/venues/{venue_id}/order-links", ask: (*rightsWorld).orderLinks, want: strings.ReplaceAll(everybody, "200", "202"), idle: true},
	{call: "GET /v1/bookings/{booking_id}/tickets", ask: booking("/tickets"), want: "401 401   200 404 404   200 200 200 200   404 404 404"},
	{call: "GET /v1/tickets/{ticket}/code", ask: (*rightsWorld).ticketCode, want: everybody, only: "http"},
	{call: "GET /v1/events/{event_id}/ticket-keys", ask: event("/ticket-keys"), want: everybody},
	{call: "GET /v1/events/{event_id}/tickets", ask: event("/tickets"), want: "401 401   403 403 403   200 200 200 200   404 404 404", only: "http"},
	{call: "GET /v1/events/{event_id}/units", ask: event("/units"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "GET /v1/events/{event_id}/door-list", ask: event("/door-list"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "GET /v1/events/{event_id}/checkins", ask: event("/checkins"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "POST /v1/checkins", ask: (*rightsWorld).scan, want: "401 401   403 403 403   403 201 201 201   403 409 409"},
	{call: "GET /v1/checkins/{checkin_id}", ask: (*rightsWorld).checkin, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "DELETE /v1/checkins/{checkin_id}", ask: (*rightsWorld).checkin, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/{booking_id}/move", ask: (*rightsWorld).move, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/{booking_id}/assign", ask: (*rightsWorld).assign, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/bookings/{booking_id}/reissue", ask: booking("/reissue"), want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "GET /v1/feed", ask: func(w *rightsWorld) asked { return asked{path: "/v1/feed?limit=5", shows: w.sold} }, want: "401 401   403 403 403   200 200 200 200   200- 200- 200-"},

	{call: "POST /v1/events/{event_id}/queue", ask: (*rightsWorld).join, want: "401 401   201 403 404   403 201 201 201   403 404 404"},
	{call: "POST /v1/events/{event_id}/queue/takeover", ask: (*rightsWorld).takeover, want: "401 401   200 403 404   403 200 200 200   403 404 404"},
	// Who has a queue ticket may use it, as with one of paper.
	{call: "GET /v1/queue/{ticket}", ask: (*rightsWorld).queueTicket, want: "401 401   200 404 404   403 200 200 200   403 404 404"},
	{call: "DELETE /v1/queue/{ticket}", ask: (*rightsWorld).queueTicket, want: "401 401   204 404 404   403 204 204 204   403 404 404"},
	{call: "PUT /v1/queue/{ticket}/request", ask: seatRequest(`{"quantity":2}`), want: "401 401   200 404 404   403 200 200 200   403 404 404"},
	{call: "DELETE /v1/queue/{ticket}/request", ask: seatRequest(""), want: "401 401   200 404 404   403 200 200 200   403 404 404"},
	{call: "GET /v1/events/{event_id}/room/demand", ask: func(w *rightsWorld) asked { return asked{path: "/v1/events/" + w.queued + "/room/demand"} }, want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "POST /v1/admissions", ask: (*rightsWorld).admission, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "GET /v1/events/{event_id}/networks", ask: event("/networks"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "DELETE /v1/events/{event_id}/networks/{network_id}", ask: event("/networks/net_00000001"), want: "401 401   403 403 403   403 200 200 200   403 404 404", idle: true},
	{call: "GET /v1/events/{event_id}/onsale", ask: event("/onsale"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "GET /v1/events/{event_id}/onsale/summary", ask: event("/onsale/summary"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "GET /v1/events/{event_id}/room", ask: func(w *rightsWorld) asked { return asked{path: "/v1/events/" + w.queued + "/room"} }, want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "POST /v1/events/{event_id}/room/health", ask: (*rightsWorld).healthReport, want: "401 401   403 403 403   403 204 204 204   403 404 404", idle: true},
	{call: "PATCH /v1/events/{event_id}/room", ask: (*rightsWorld).changeRoom, want: "401 401   403 403 403   403 200 200 200   403 404 404"},
	{call: "POST /v1/events/{event_id}/room/invitations", ask: (*rightsWorld).invite, want: "401 401   403 403 403   403 200 200 200   403 404 404", only: "http"},
	{call: "GET /v1/events/{event_id}/room/invitations", ask: func(w *rightsWorld) asked { return asked{path: "/v1/events/" + w.invited + "/room/invitations"} }, want: "401 401   403 403 403   403 200 200 200   403 404 404", only: "http"},
	{call: "DELETE /v1/events/{event_id}/room/invitations/{code}", ask: (*rightsWorld).invitation, want: "401 401   403 403 403   403 204 204 204   403 404 404"},

	{call: "POST /v1/events/{event_id}/waitlist", ask: (*rightsWorld).wait, want: "401 401   201 403 404   403 201 201 201   403 404 404"},
	{call: "GET /v1/events/{event_id}/waitlist", ask: event("/waitlist"), want: "401 401   403 403 403   200 200 200 200   404 404 404"},
	{call: "GET /v1/waitlist", ask: (*rightsWorld).ownEntries, want: "401 401   200 403 404   200 200 200 200   404 404 404"},
	{call: "GET /v1/waitlist/{entry_id}", ask: (*rightsWorld).waiting, want: "401 401   200 404 404   200 200 200 200   404 404 404"},
	{call: "PUT /v1/waitlist/{entry_id}/tickets", ask: (*rightsWorld).entryTickets, idle: true, want: "401 401   200 404 404   403 200 200 200   403 404 404"},
	{call: "DELETE /v1/waitlist/{entry_id}", ask: (*rightsWorld).waiting, want: "401 401   204 404 404   403 204 204 204   403 404 404"},
	{call: "POST /v1/bookings/{booking_id}/resale", ask: booking("/resale"), want: "401 401   200 404 404   403 200 200 200   403 404 404"},
	{call: "GET /v1/bookings/{booking_id}/resale", ask: (*rightsWorld).forResale, want: "401 401   200 404 404   200 200 200 200   404 404 404"},
	{call: "DELETE /v1/bookings/{booking_id}/resale", ask: (*rightsWorld).forResale, want: "401 401   200 404 404   403 200 200 200   403 404 404"},

	{call: "POST /v1/webhooks/{method}", ask: (*rightsWorld).notice, want: everybody, only: "http api"}, // its signature proves who sends it

	{call: "GET /v1/venues/{venue_id}/webhooks", ask: path("/v1/venues/hall/webhooks"), want: fmt.Sprintf(venueShops, 200)},
	{call: "POST /v1/venues/{venue_id}/webhooks", ask: (*rightsWorld).newWebhook, want: fmt.Sprintf(venueShops, 201)},
	{call: "GET /v1/venues/{venue_id}/webhooks/{webhook_id}", ask: webhook("", ""), want: fmt.Sprintf(venueShops, 200)},
	{call: "PATCH /v1/venues/{venue_id}/webhooks/{webhook_id}", ask: webhook("", `{"news":true}`), want: fmt.Sprintf(venueShops, 200)},
	{call: "PATCH /v1/venues/{venue_id}/webhooks/{webhook_id}", about: "for another venue's bookings too", ask: webhook("", `{"other_venues":["arena"]}`), want: "401 401   403 403 403   403 403 403 200   403 403 403"},
	{call: "DELETE /v1/venues/{venue_id}/webhooks/{webhook_id}", ask: webhook("", ""), want: fmt.Sprintf(venueShops, 204)},
	{call: "POST /v1/venues/{venue_id}/webhooks/{webhook_id}/rotate-secret", ask: webhook("/rotate-secret", "{}"), want: fmt.Sprintf(venueShops, 200)},
	{call: "GET /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters", ask: webhook("/dead-letters", ""), want: fmt.Sprintf(venueShops, 200)},
	{call: "POST /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/retry", ask: webhook("/dead-letters/retry", `{"all":true}`), want: fmt.Sprintf(venueShops, 200), idle: true},
	{call: "POST /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/drop", ask: webhook("/dead-letters/drop", `{"all":true}`), want: fmt.Sprintf(venueShops, 200), idle: true},
	{call: "GET /v1/venues/{venue_id}/origins", ask: path("/v1/venues/hall/origins"), want: fmt.Sprintf(venueShops, 200)},
	{call: "PUT /v1/venues/{venue_id}/origins", ask: (*rightsWorld).newOrigin, want: fmt.Sprintf(venueShops, 200)},

	{call: "GET /v1/admin/doctor", ask: path("/v1/admin/doctor"), want: fmt.Sprintf(admins, 404)}, // this server has no checks
	{call: "GET /v1/admin/cluster", ask: path("/v1/admin/cluster"), want: fmt.Sprintf(admins, 200)},
	{call: "GET /v1/admin/backup", ask: path("/v1/admin/backup"), want: fmt.Sprintf(admins, 200), only: "http"},
	{call: "GET /v1/admin/backup/status", ask: path("/v1/admin/backup/status"), want: fmt.Sprintf(admins, 200)},
	{call: "GET /v1/admin/payments/open", ask: path("/v1/admin/payments/open"), want: fmt.Sprintf(admins, 200)},
	{call: "POST /v1/admin/payments/end", ask: (*rightsWorld).endedPayment, want: fmt.Sprintf(admins, 200), idle: true},
	{call: "GET /v1/admin/hooks/failed", ask: path("/v1/admin/hooks/failed"), want: fmt.Sprintf(admins, 200)},
	{call: "POST /v1/admin/hooks/retry", ask: allMessages("retry"), want: fmt.Sprintf(admins, 200), idle: true},
	{call: "POST /v1/admin/hooks/drop", ask: allMessages("drop"), want: fmt.Sprintf(admins, 200), idle: true},

	{call: "GET /v1/keys", ask: path("/v1/keys"), want: fmt.Sprintf(admins, 200)},
	{call: "POST /v1/keys", ask: func(*rightsWorld) asked { return asked{path: "/v1/keys", body: `{"name":"till","role":"viewer"}`} }, want: fmt.Sprintf(admins, 201)},
	{call: "DELETE /v1/keys/{key_id}", ask: (*rightsWorld).oldKey, want: fmt.Sprintf(admins, 204)},
	{call: "GET /v1/staff", ask: path("/v1/staff"), want: fmt.Sprintf(admins, 200)},
	{call: "POST /v1/staff", ask: (*rightsWorld).newStaff, want: fmt.Sprintf(admins, 201)},
	{call: "PATCH /v1/staff/{staff_id}", ask: listedStaff(`{"role":"viewer"}`), want: fmt.Sprintf(admins, 200)},
	{call: "DELETE /v1/staff/{staff_id}", ask: listedStaff(""), want: fmt.Sprintf(admins, 204)},
	{call: "GET /v1/sessions", ask: path("/v1/sessions"), want: fmt.Sprintf(admins, 200)},
	{call: "POST /v1/sessions", ask: func(*rightsWorld) asked { return asked{path: "/v1/sessions", body: `{"name":"Ada","role":"door"}`} }, want: fmt.Sprintf(admins, 201), only: "http"},
	{call: "DELETE /v1/sessions/{session_id}", ask: func(w *rightsWorld) asked { return asked{path: "/v1/sessions/" + w.newLink().SessionID} }, want: fmt.Sprintf(admins, 204)},
	// What the request brings counts, not who sends it.
	{call: "GET /v1/sign-in", ask: path("/v1/sign-in"), want: everybody, only: "http"},
	{call: "POST /v1/sign-in", ask: (*rightsWorld).signIn, want: strings.ReplaceAll(everybody, "200", "201"), only: "http"},
	{call: "DELETE /v1/sign-in", ask: path("/v1/sign-in"), want: strings.ReplaceAll(everybody, "200", "204"), only: "http", idle: true},
	{call: "POST /v1/sign-in/mail", ask: (*rightsWorld).linkByMail, want: strings.ReplaceAll(everybody, "200", "202"), only: "http", idle: true},
	{call: "POST /v1/sign-in/oidc", ask: path("/v1/sign-in/oidc"), want: strings.ReplaceAll(everybody, "200", "404"), only: "http"},
	{call: "GET /v1/audit", ask: path("/v1/audit"), want: fmt.Sprintf(admins, 200)},
}

// TestEveryCallHasItsRights checks that the table, which TestWhoMayCall tries, has the calls of the description and no others.
func TestEveryCallHasItsRights(t *testing.T) {
	var rows []string
	for _, row := range rights {
		rows = append(rows, row.call)
	}
	slices.Sort(rows)
	var all []string
	for _, call := range servedCalls() {
		if _, path, _ := strings.Cut(call, " "); strings.HasPrefix(path, "/v1/") {
			all = append(all, call)
		}
	}
	rows = slices.Compact(rows)
	if !slices.Equal(rows, all) {
		t.Errorf("the table has rows for\n%q\nand described are\n%q", rows, all)
	}
}

// needsOperator reports whether a call that the row's buyer may not make changes something. The audit log must have it.
func (r right) needsOperator() bool {
	buyer := strings.Fields(r.want)[slices.Index(rightsColumns, "buyer")]
	onlyReads := r.call == "POST /v1/admissions" || r.call == "POST /v1/counter/quotes" || strings.HasSuffix(r.call, "/preview") ||
		strings.HasSuffix(r.call, "/room/health")
	return (buyer == "400" || buyer == "403" || r.call == "POST /v1/sign-in") && !onlyReads
}

// TestNamingAHolderDoesNotAvoidTheAudit makes each change that needs an operator, for a holder.
func TestNamingAHolderDoesNotAvoidTheAudit(t *testing.T) {
	w := newRightsWorld(t)
	for _, row := range rights {
		method, _, _ := strings.Cut(row.call, " ")
		if method == "GET" || !row.needsOperator() {
			continue
		}
		w.nextHolder()
		r := row.ask(w)
		r.headers = append(r.headers, "Usher-Holder: "+w.holder)
		got := w.overHTTP(w.as("admin"), method, r)
		if strings.HasSuffix(row.call, "/confirm") || strings.HasSuffix(row.call, "/adjustments") {
			got.fails(403, "forbidden") // nobody makes these for a holder
		} else if got.status >= 300 || !w.isAudited(method+" "+r.path) {
			t.Errorf("%s %s is not in the audit log, or has failed: %d %s", row.call, row.about, got.status, got.body)
		}
	}
}

func (w *rightsWorld) overAPIPort(caller, method string, r asked) reply {
	return w.port.call(method, r.path, r.body, append(r.headers, caller)...)
}

// socketRights has the response to each frame of a client, for each of rightsColumns: "ok", or the code of the error.
// The caller has sent its key or token over the websocket.
var socketRights = map[string]struct {
	frame func(w *rightsWorld) string
	want  string
}{
	"subscribeEvent": {func(w *rightsWorld) string { return fmt.Sprintf(`{"id":7,"subscribe":{"event_id":%q}}`, w.event) }, allOK},
	"subscribeStock": {func(*rightsWorld) string { return fmt.Sprintf(`{"id":7,"subscribe":{"stock_id":%q}}`, hallStock) }, allOK},
	"focus": {func(w *rightsWorld) string {
		return fmt.Sprintf(`{"id":7,"focus":{"event_id":%q,"section":"S1"}}`, w.event)
	}, allOK},
	"unsubscribe": {func(w *rightsWorld) string { return fmt.Sprintf(`{"id":7,"unsubscribe":{"event_id":%q}}`, w.event) }, allOK},
	"subscribeSettings": {func(w *rightsWorld) string {
		return fmt.Sprintf(`{"id":7,"subscribe":{"event_id":%q,"topic":"settings"}}`, w.event)
	}, allOK},
	"subscribeHolder": {
		func(w *rightsWorld) string {
			return fmt.Sprintf(`{"id":7,"subscribe":{"event_id":%q,"topic":"holder","holder_id":%q}}`, w.event, w.holder)
		},
		"unauthenticated unauthenticated   ok forbidden unknown_event   ok ok ok ok   unknown_event unknown_event unknown_event",
	},
	"subscribeHold": {
		func(w *rightsWorld) string {
			return fmt.Sprintf(`{"id":7,"subscribe":{"hold_id":%q}}`, w.newHold().HoldID)
		},
		"unauthenticated unauthenticated   ok unknown_hold unknown_hold   ok ok ok ok   unknown_hold unknown_hold unknown_hold",
	},
	"subscribeEntry": {
		func(w *rightsWorld) string {
			return fmt.Sprintf(`{"id":7,"subscribe":{"entry_id":%q}}`, strings.TrimPrefix(w.waiting().path, "/v1/waitlist/"))
		},
		"unauthenticated unauthenticated   ok unknown_entry unknown_entry   ok ok ok ok   unknown_entry unknown_entry unknown_entry",
	},
	"subscribeTicket": {
		func(w *rightsWorld) string {
			return fmt.Sprintf(`{"id":7,"subscribe":{"ticket":%q}}`, w.joinRoom(w.queued, w.holder).Ticket)
		},
		"unauthenticated unauthenticated   ok unknown_ticket unknown_ticket   forbidden ok ok ok   forbidden unknown_ticket unknown_ticket",
	},
	"priority": {func(w *rightsWorld) string {
		return fmt.Sprintf(`{"id":7,"priority":{"event_id":%q,"level":"low"}}`, w.event)
	}, allOK},
	"batch": {
		func(w *rightsWorld) string {
			return fmt.Sprintf(`{"id":8,"batch":[{"id":7,"subscribe":{"hold_id":%q}}]}`, w.newHold().HoldID)
		},
		"unauthenticated unauthenticated   ok unknown_hold unknown_hold   ok ok ok ok   unknown_hold unknown_hold unknown_hold",
	},
	// A client that sends a key is told whether it is valid. That is the first frame of every caller here.
	"auth": {func(w *rightsWorld) string {
		return fmt.Sprintf(`{"id":7,"auth":{"token":%q}}`, bearerOf(w.as("admin")))
	}, allOK},
	// TestWhoMayCall makes every call also over a websocket.
	"call": {func(*rightsWorld) string { return `{"id":7,"call":"GET /v1/events"}` }, allOK},
}

const allOK = "ok ok   ok ok ok   ok ok ok ok   ok ok ok"

func bearerOf(header string) string {
	_, token, _ := strings.Cut(header, "Bearer ")
	return token
}

// TestWhoMaySend sends every frame that the description has for each caller.
func TestWhoMaySend(t *testing.T) {
	w := newRightsWorld(t)
	codeOf := func(c *client, id int) string { return cmp.Or(c.skipTo("id", id).str("error.code"), "ok") }
	for name, row := range socketRights {
		want := strings.Fields(row.want)
		for _, c := range w.callers {
			w.nextHolder()
			s := w.h.dial(live.ProtocolJSON)
			if token := bearerOf(c.header(w.holder)); token != "" {
				s.send(`{"id":1,"auth":{"token":%q}}`, token)
				if got := codeOf(s, 1); got != map[bool]string{true: "unauthenticated", false: "ok"}[c.column == "wrong"] {
					t.Errorf("%s: its key gets %s", c.name, got)
				}
			}
			s.send("%s", row.frame(w))
			if got := codeOf(s, 7); got != want[slices.Index(rightsColumns, c.column)] {
				t.Errorf("%s for %s: %s, want %s", name, c.name, got, want[slices.Index(rightsColumns, c.column)])
			}
			_ = s.ws.Close()
		}
	}
	var api struct {
		Operations map[string]struct {
			Action   string
			Messages []struct {
				Ref string `json:"$ref"`
			}
		}
	}
	check(json.Unmarshal(apidocs.AsyncAPI(), &api))
	var all []string
	for _, operation := range api.Operations {
		for _, m := range operation.Messages {
			if operation.Action == "receive" {
				all = append(all, m.Ref[strings.LastIndex(m.Ref, "/")+1:])
			}
		}
	}
	slices.Sort(all)
	if rows := slices.Sorted(maps.Keys(socketRights)); !slices.Equal(rows, all) {
		t.Errorf("the table has rows for\n%q\nand described are\n%q", rows, all)
	}
}

// TestWhoMayOperate makes every call of the operations listener from this machine and from another one, with keys of each role.
func TestWhoMayOperate(t *testing.T) {
	w := newRightsWorld(t)
	h := newServer(t, onEngine(w.e), withMetrics)
	local := h.serve(h.node.OpsHandler())
	remote := h.remoteOps()
	for _, call := range described().Calls() {
		if _, path, _ := strings.Cut(call, " "); !strings.HasPrefix(path, "/v1/") && operatorRights[call] == "" {
			t.Errorf("%s has no row", call)
		}
	}
	for call, may := range operatorRights {
		method, path, _ := strings.Cut(call, " ")
		path = strings.NewReplacer("{event_id}", w.queued, "{node_id}", "none", "{key_id}", "none", "{session_id}", "none", "{staff_id}", "none").Replace(path)
		allowed := func(a reply, who string) { a.require(a.status != 401 && a.status != 403, "denied to %s", who) }
		allowed(must(local.try(method, path, nil, asOperator)), "this machine")
		for _, c := range w.callers {
			switch a := must(remote.try(method, path, nil, asOperator, c.header("ann"))); {
			case may == "everybody" || c.column == "admin":
				allowed(a, c.name)
			case c.column == "none" || c.column == "wrong":
				a.fails(401, "unauthenticated")
			default:
				a.fails(403, "forbidden")
			}
		}
	}
}

// operatorRights has every call of the operations listener that the description has. All but probes and metrics need an
// admin's key, unless they come from this machine.
var operatorRights = map[string]string{
	"GET /livez": "everybody", "GET /readyz": "everybody", "GET /metrics": "everybody",
	"GET /backup": "admins", "GET /doctor": "admins", "GET /rooms/{event_id}/keys": "admins",
	"GET /cluster": "admins", "POST /cluster/transfer": "admins", "POST /cluster/spread": "admins", "POST /cluster/skip": "admins",
	"POST /cluster/nodes/{node_id}/add": "admins", "POST /cluster/nodes/{node_id}/drain": "admins", "POST /cluster/nodes/{node_id}/remove": "admins",
	"GET /payments/open": "admins", "GET /payments/ended": "admins", "POST /payments/end": "admins", "GET /payments/mismatches": "admins",
	"GET /hooks/failed": "admins", "POST /hooks/retry": "admins", "POST /hooks/drop": "admins",
	"GET /v1/keys": "admins", "POST /v1/keys": "admins", "DELETE /v1/keys/{key_id}": "admins", "GET /v1/audit": "admins",
	"GET /v1/staff": "admins", "POST /v1/staff": "admins", "PATCH /v1/staff/{staff_id}": "admins", "DELETE /v1/staff/{staff_id}": "admins",
	"GET /v1/sessions": "admins", "POST /v1/sessions": "admins", "DELETE /v1/sessions/{session_id}": "admins",
	"GET /debug/pprof/": "admins", "GET /docs/": "admins", "GET /none": "admins", // not described, and closed all the same
}
