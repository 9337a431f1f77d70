//go:build slow && !race

package released

import (
	"cmp"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// call is one request, which both servers get. {names} in it are replaced by values from earlier responses.
type call struct {
	method, path string // the path as in the route
	query, body  string
	mediaType    string // of body; empty means JSON
	header       map[string]string
	operators    bool              // to the operations listener
	keep         map[string]string // field of the response → name for later calls; items.x is x of the first item
	until        string            // the call is retried until the response has this text
	startsWork   bool              // the body shows how far background work has got, so a later call compares it instead
}

const chart = `{"name":"Hall","categories":[{"name":"stalls"},{"name":"pit"}],"sections":[{"name":"main","rows":[{"name":"A","seats":[
{"seat_id":"A-1","number":"1","category":"stalls"},{"seat_id":"A-2","number":"2","category":"stalls"},{"seat_id":"A-3","number":"3","category":"stalls"},
{"seat_id":"A-4","number":"4","category":"stalls"},{"seat_id":"A-5","number":"5","category":"stalls"},{"seat_id":"A-6","number":"6","category":"stalls"},
{"seat_id":"A-7","number":"7","category":"stalls"},{"seat_id":"A-8","number":"8","category":"stalls"}]}]}],
"areas":[{"area_id":"pit","name":"Pit","capacity":10,"category":"pit"}]}`

// onSale is an event with all that a real on-sale uses.
const onSale = `{"venue_id":"hall","chart_id":"hall","event_date":"2099-05-04","orphans":"avoid","limits":{"per_holder":6},
"prices":{"stalls":{"amount":5000,"currency":"EUR"},"pit":{"amount":0,"currency":"EUR"}},"ticket_types":{"child":{"stalls":{"amount":2500,"currency":"EUR"}}},
"fees":{"service":{"per":"ticket","amount":{"amount":250,"currency":"EUR"}}},"vouchers":{"FRIEND-OF-ADA":{"percent":10,"uses":1}},
"waiting_room":{"max_active":10,"new_per_minute":60}}`

// drawn is a chart with a drawing, display names and a table.
const drawn = `{"name":"Club","categories":[{"name":"front","display_name":"Front"}],"sections":[{"name":"main","display_name":"Main room","rows":[{"name":"T","kind":"table","seats":[
{"seat_id":"T-1","number":"1","category":"front","x":0,"y":0},{"seat_id":"T-2","number":"2","category":"front","x":10,"y":0}]}]}],
"focal_points":[{"x":5,"y":-40}],"drawings":[{"kind":"rect","role":"stage","x":5,"y":-40,"width":60,"height":20,"text":"Stage"}]}`

// atCounter is an event that staff sell, and that asks buyers for their details.
const atCounter = `{"venue_id":"hall","chart_id":"hall","event_date":"2099-05-06","prices":{"stalls":{"amount":5000,"currency":"EUR"},"pit":{"amount":3000,"currency":"EUR"}},
"ticket_types":{"child":{"stalls":{"amount":2500,"currency":"EUR"}}},"ticket_type_info":{"child":{"display_name":"Child under 14"}},
"fees":{"service":{"per":"ticket","amount":{"amount":250,"currency":"EUR"},"display_name":"Service fee"}},"checkout":{"name":"required","terms_url":"/terms"}}`

// inSeason is the first night of a series with tax, at which guests can buy.
const inSeason = `{"venue_id":"hall","chart_id":"hall","event_date":"2099-06-01","series":"summer","guest_checkout":true,
"prices":{"stalls":{"amount":5000,"currency":"EUR"},"pit":{"amount":0,"currency":"EUR"}},"taxes":{"VAT":{"percent":7,"included":true}}}`

// withPresale is an event whose presale is open, and whose general sale is not.
const withPresale = `{"venue_id":"hall","chart_id":"hall","event_date":"2099-08-01","onsale_at":"2099-01-01T10:00:00Z",
"waiting_room":{"max_active":10,"new_per_minute":600},"channels":{"fans":{"key":"fans-only","presale":{"from":"2020-01-01T00:00:00Z","all_seats":true}}}}`

// roomTypes is a chart whose area has named units.
const roomTypes = `{"categories":[{"name":"double"}],"areas":[{"area_id":"double","name":"Double","category":"double","capacity":2,"units":["101","102"]}]}`

func keyed(key string) map[string]string { return map[string]string{"Idempotency-Key": key} }

func logo() string {
	var file strings.Builder
	_ = png.Encode(&file, image.NewGray(image.Rect(0, 0, 64, 64))) // a Builder does not fail
	return file.String()
}

var admitted = map[string]string{"Admission-Token": "{admission}"}

// script calls every route at least once. allRoutes checks that.
var script = []call{
	{method: "PUT", path: "/v1/charts/{chart_id}", body: chart},
	{method: "GET", path: "/v1/charts/{chart_id}"},
	{method: "POST", path: "/v1/events", body: `{"venue_id":"hall","chart_id":"hall","event_date":"2099-05-01","name":"First night","prices":{"stalls":{"amount":5000,"currency":"EUR"},"pit":{"amount":0,"currency":"EUR"}}}`, keep: map[string]string{"event_id": "event_id"}},
	{method: "POST", path: "/v1/events", body: `{"venue_id":"hall","chart_id":"hall","event_date":"2099-05-02","waiting_room":{"max_active":10,"new_per_minute":60,"tiers":{"gold":"3:1"}}}`, keep: map[string]string{"event_id": "gated"}},
	{method: "GET", path: "/v1/events"},
	{method: "GET", path: "/v1/events/{event_id}"},
	{method: "GET", path: "/v1/events/{event_id}/seats", query: "?versions=1"},
	{method: "GET", path: "/v1/events/{event_id}/heat"},
	{method: "POST", path: "/v1/events/{event_id}/seats", body: `{"action":"block","seat_ids":["A-8"],"reason":"camera"}`},
	{method: "POST", path: "/v1/events/{event_id}/seats", body: `{"action":"allot","seat_ids":["A-7"],"channel":"press","channel_key":"press-key-1"}`},
	{method: "GET", path: "/v1/events/{event_id}/blocks"},

	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{event_id}","seat_ids":["A-1","A-2"],"areas":[{"area_id":"pit","quantity":2}],"holder_id":"ann"}`, keep: map[string]string{"hold_id": "hold_id", "fencing_token": "token"}},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{event_id}","seat_ids":["A-2"],"holder_id":"bob"}`}, // taken
	{method: "GET", path: "/v1/reservations/{hold_id}"},
	{method: "POST", path: "/v1/reservations/{hold_id}/extend", body: `{"fencing_token":{token},"ttl_seconds":600}`},
	{method: "GET", path: "/v1/reservations/{hold_id}/fence", query: "?token={token}"},
	{method: "POST", path: "/v1/bookings", body: `{"hold_id":"{hold_id}","payment":{"method":"sandbox"}}`, keep: map[string]string{"booking_id": "booking_id"}},
	{method: "GET", path: "/v1/bookings/{booking_id}", until: `"captured"`},
	{method: "GET", path: "/v1/bookings", query: "?event_id={event_id}"},
	{method: "POST", path: "/v1/bookings/{booking_id}/cancel", body: `{"seat_ids":["A-1"]}`},
	{method: "DELETE", path: "/v1/bookings/{booking_id}"},
	{method: "GET", path: "/v1/feed"},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{event_id}","best":{"quantity":2},"holder_id":"bob"}`, keep: map[string]string{"hold_id": "hold_id", "fencing_token": "token"}},
	{method: "POST", path: "/v1/bookings", body: `{"hold_id":"{hold_id}","payment":{"method":"sandbox","outcome":"decline"}}`}, // 402
	{method: "DELETE", path: "/v1/reservations/{hold_id}"},
	{method: "POST", path: "/v1/webhooks/{method}", body: `{}`}, // without a signature

	{method: "POST", path: "/v1/events/{gated}/queue", body: `{"holder_id":"cyd","tier":"gold"}`, keep: map[string]string{"ticket": "ticket"}},
	{method: "GET", path: "/v1/queue/{ticket}", until: `"admitted"`, keep: map[string]string{"admission_token": "admission"}},
	{method: "POST", path: "/v1/admissions", body: `{"event_id":"{gated}","admission_token":"{admission}","holder_id":"cyd","start":true}`},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{gated}","seat_ids":["A-1"],"holder_id":"cyd"}`, header: map[string]string{"Admission-Token": "{admission}"}},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{gated}","seat_ids":["A-2"],"holder_id":"dan"}`}, // not admitted
	{method: "GET", path: "/v1/events/{gated}/room"},
	{method: "PATCH", path: "/v1/events/{gated}/room", body: `{"new_per_minute":30,"reason":"slower"}`},
	{method: "PATCH", path: "/v1/events/{gated}/room", body: `{"message":"Doors open at eight"}`},
	{method: "GET", path: "/v1/events/{gated}/room/progress", until: `"message"`},
	{method: "POST", path: "/v1/events/{gated}/room/health", body: `{"requests":100,"slow":1}`},
	{method: "GET", path: "/v1/events/{gated}/networks"},
	{method: "DELETE", path: "/v1/events/{gated}/networks/{network}"},
	{method: "GET", path: "/v1/events/{gated}/room/draw"},
	{method: "GET", path: "/v1/events/{gated}/room/entrants"},
	{method: "DELETE", path: "/v1/queue/{ticket}"},

	{method: "POST", path: "/v1/events", body: `{"venue_id":"hall","chart_id":"hall","event_date":"2099-05-03","offsale_at":"2099-05-03 18:00","limits":{"per_holder":4},"waiting_room":{"max_active":10,"new_per_minute":60,"invited_only":true}}`, keep: map[string]string{"event_id": "invited"}},
	{method: "POST", path: "/v1/events/{invited}/room/invitations", body: `[{"code":"SEASON-K7Q4","seats":2},{"code":"SEASON-XM2P"}]`},
	{method: "POST", path: "/v1/events/{invited}/queue", body: `{"holder_id":"fay"}`}, // not invited
	{method: "POST", path: "/v1/events/{invited}/queue", body: `{"holder_id":"fay","invitation":"SEASON-K7Q4"}`, keep: map[string]string{"ticket": "ticket"}},
	{method: "GET", path: "/v1/queue/{ticket}", until: `"admitted"`},
	{method: "DELETE", path: "/v1/events/{invited}/room/invitations/{code}"},
	{method: "GET", path: "/v1/events/{invited}/room/invitations"},
	{method: "GET", path: "/v1/events/{invited}/onsale"}, // an event with claims would have a latency only at times

	{method: "POST", path: "/v1/events", body: onSale, keep: map[string]string{"event_id": "real"}},
	{method: "POST", path: "/v1/events/{real}/queue", body: `{"holder_id":"hal"}`, keep: map[string]string{"ticket": "ticket"}},
	{method: "GET", path: "/v1/queue/{ticket}", until: `"admitted"`, keep: map[string]string{"admission_token": "admission"}},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{real}","seat_ids":["A-2"],"holder_id":"hal"}`, header: admitted}, // an orphan
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{real}","seats":[{"seat_id":"A-1"},{"seat_id":"A-2","ticket_type":"child"}],"voucher":"friend-of-ada","holder_id":"hal"}`, header: admitted, keep: map[string]string{"hold_id": "hold_id"}},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{real}","best":{"quantity":2,"ticket_types":{"child":1}},"holder_id":"hal"}`, header: admitted},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{real}","areas":[{"area_id":"pit","quantity":1}],"voucher":"friend-of-ada","holder_id":"hal"}`, header: admitted}, // used up
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{real}","areas":[{"area_id":"pit","quantity":3}],"holder_id":"hal"}`, header: admitted},                           // over the limit
	{method: "GET", path: "/v1/reservations", query: "?holder_id=hal&event_id={real}"},
	{method: "GET", path: "/v1/events/{real}/vouchers"},
	{method: "POST", path: "/v1/bookings", body: `{"hold_id":"{hold_id}","payment":{"method":"sandbox"},"order_reference":"W-1","email":"hal@example.org","names":{"A-1":"Hal"}}`, keep: map[string]string{"booking_id": "booking_id"}},
	{method: "GET", path: "/v1/bookings/{booking_id}", until: `"captured"`},
	{method: "PATCH", path: "/v1/bookings/{booking_id}", body: `{"email":"hal@example.com"}`},
	{method: "POST", path: "/v1/bookings/{booking_id}/move", body: `{"seats":{"A-1":"A-8"}}`},
	{method: "GET", path: "/v1/bookings/{booking_id}/tickets", keep: map[string]string{"items.ticket": "signed", "items.ticket_id": "ticket"}},
	{method: "GET", path: "/v1/tickets/{ticket}/code"},
	{method: "GET", path: "/v1/events/{real}/ticket-keys"},
	{method: "GET", path: "/v1/events/{real}/tickets"},
	{method: "POST", path: "/v1/checkins", body: `{"ticket":"{signed}","event_id":"{real}","door":"north"}`, keep: map[string]string{"checkin_id": "checkin_id"}},
	{method: "GET", path: "/v1/checkins/{checkin_id}"},
	{method: "GET", path: "/v1/events/{real}/checkins"},
	{method: "DELETE", path: "/v1/checkins/{checkin_id}"},
	{method: "POST", path: "/v1/bookings/{booking_id}/resale", body: `{"seat_ids":["A-8"]}`},
	{method: "GET", path: "/v1/bookings/{booking_id}/resale"},
	{method: "DELETE", path: "/v1/bookings/{booking_id}/resale"},

	{method: "POST", path: "/v1/events", body: `{"venue_id":"hall","chart_id":"hall","event_date":"2099-05-05"}`, keep: map[string]string{"event_id": "full"}},
	{method: "PATCH", path: "/v1/events/{full}", body: `{"name":"Last night"}`},
	{method: "POST", path: "/v1/events/{full}/chart", body: `{"chart_id":"hall"}`},
	{method: "POST", path: "/v1/bookings/import", body: `{"items":[{"event_id":"{full}","seat_ids":["A-1","A-2","A-3","A-4","A-5","A-6","A-7","A-8"],"areas":[{"area_id":"pit","quantity":10}],"order_reference":"old-1"}]}`},
	{method: "POST", path: "/v1/events/{full}/waitlist", body: `{"holder_id":"ida","quantity":2}`, keep: map[string]string{"entry_id": "entry_id"}},
	{method: "GET", path: "/v1/events/{full}/waitlist"},
	{method: "GET", path: "/v1/waitlist/{entry_id}"},
	{method: "GET", path: "/v1/waitlist", query: "?event_id={full}&holder_id=ida"},
	{method: "PUT", path: "/v1/waitlist/{entry_id}/tickets", body: `{"holder_id":"ida","ticket_types":{}}`},
	{method: "DELETE", path: "/v1/waitlist/{entry_id}"},
	{method: "POST", path: "/v1/events/{full}/cancel", body: `{"reason":"storm"}`},

	{method: "POST", path: "/v1/events", body: atCounter, keep: map[string]string{"event_id": "counter"}},
	{method: "POST", path: "/v1/events/{counter}/seats", body: `{"action":"block","areas":[{"area_id":"pit","quantity":2}],"until":"2099-05-01 12:00"}`, header: keyed("block")},
	{method: "GET", path: "/v1/events/{counter}/blocks"},
	{method: "POST", path: "/v1/events/{counter}/vouchers", body: `{"items":[{"code":"GIFT-K7Q4","percent":25,"uses":1,"tickets":4,"valid_until":"2099-05-01"},{"code":"GIFT-XM2P","percent":10},{"code":"SEASON-XM2P","percent":10}]}`},
	{method: "POST", path: "/v1/events/{counter}/vouchers/withdraw", body: `{"items":[{"code":"GIFT-XM2P"},{"code":"GIFT-9"}]}`},
	{method: "DELETE", path: "/v1/events/{counter}/vouchers/{code}"},
	{method: "POST", path: "/v1/quotes", body: `{"event_id":"{counter}","seat_ids":["A-1","A-2"],"voucher":"GIFT-K7Q4"}`},
	{method: "GET", path: "/v1/counter"},
	{method: "POST", path: "/v1/counter/quotes", body: `{"event_id":"{counter}","seat_ids":["A-1"],"areas":[{"area_id":"pit","quantity":1}]}`},
	{method: "POST", path: "/v1/counter/reservations", body: `{"event_id":"{counter}","seat_ids":["A-1","A-2"],"voucher":"GIFT-K7Q4","holder_id":"jan"}`, keep: map[string]string{"hold_id": "hold_id"}},
	{method: "PATCH", path: "/v1/reservations/{hold_id}", body: `{"seat_ids":["A-1","A-2","A-3"]}`, keep: map[string]string{"hold_id": "hold_id"}},
	{method: "PATCH", path: "/v1/counter/reservations/{hold_id}", body: `{"seat_ids":["A-1","A-2","A-3"]}`, keep: map[string]string{"hold_id": "hold_id"}},
	{method: "GET", path: "/v1/events/{counter}/vouchers"},
	{method: "POST", path: "/v1/bookings", body: `{"hold_id":"{hold_id}","payment":{"method":"cash"},"seller":"till 1","buyer_name":"Jan","accepted_terms":["/terms"]}`, keep: map[string]string{"booking_id": "booking_id"}},
	{method: "GET", path: "/v1/bookings/{booking_id}", until: `"captured"`},
	{method: "POST", path: "/v1/bookings/{booking_id}/move/preview", body: `{"seats":{"A-1":"A-8"}}`},
	{method: "POST", path: "/v1/bookings/{booking_id}/cancel/preview", body: `{"seat_ids":["A-3"],"keep":{"amount":500,"currency":"EUR"}}`},
	{method: "POST", path: "/v1/bookings/{booking_id}/cancel", body: `{"seat_ids":["A-3"],"keep":{"amount":500,"currency":"EUR"}}`},
	{method: "GET", path: "/v1/bookings/{booking_id}", until: `"owed":3500`},
	{method: "POST", path: "/v1/bookings/{booking_id}/payout", body: `{"by":"till 1","with":"cash"}`},
	{method: "POST", path: "/v1/bookings/{booking_id}/reissue", body: `{}`},
	{method: "GET", path: "/v1/bookings/{booking_id}/tickets", keep: map[string]string{"items.ticket": "signed"}},
	{method: "POST", path: "/v1/checkins", body: `{"ticket":"{signed}","event_id":"{real}","door":"north"}`},
	{method: "POST", path: "/v1/checkins", body: `{"ticket":"{signed}","event_id":"{real}","door":"north","exit":true}`},
	{method: "GET", path: "/v1/events/{counter}/door-list"},
	{method: "GET", path: "/v1/events/{counter}/attendance"},
	{method: "GET", path: "/v1/till/report", query: "?seller=till+1", keep: map[string]string{"to": "now"}},
	{method: "POST", path: "/v1/till/closings", body: `{"seller":"till 1","to":"{now}","counts":[{"method":"cash","currency":"EUR","float":10000,"counted":18500}]}`},
	{method: "GET", path: "/v1/till/closings", query: "?seller=till+1"},
	{method: "POST", path: "/v1/bookings/{booking_id}/refund", body: `{}`},
	{method: "POST", path: "/v1/bookings/{booking_id}/disputes", body: `{"dispute_id":"case-1","amount":{"amount":1000,"currency":"EUR"},"status":"open","reason":"fraudulent"}`},
	{method: "GET", path: "/v1/disputes"},
	{method: "GET", path: "/v1/bookings/{booking_id}/history"},
	{method: "POST", path: "/v1/bookings/import-file", query: "?event_id={counter}", mediaType: "text/csv", body: "Order,Seat ID,Name,Price\nold-2,A-6,Kim,60.00 EUR\n"},
	{method: "GET", path: "/v1/events/{counter}/report", query: "?by=category"},
	{method: "GET", path: "/v1/venues/{venue_id}/report", query: "?from=2099-05-06&to=2099-05-06"},
	{method: "POST", path: "/v1/erasures", body: `{"holder_id":"jan"}`, keep: map[string]string{"erasure_id": "erasure_id"}},
	{method: "GET", path: "/v1/erasures/{erasure_id}"},

	{method: "POST", path: "/v1/events", body: inSeason, keep: map[string]string{"event_id": "night"}},
	{method: "POST", path: "/v1/events/{night}/copy", body: `{"event_date":"2099-06-02"}`, keep: map[string]string{"event_id": "second_night"}},
	{method: "PATCH", path: "/v1/events/{night}/series", body: `{"name":"Summer"}`},
	{method: "POST", path: "/v1/events/{night}/series/seats", body: `{"action":"block","seat_ids":["A-8"]}`},
	{method: "POST", path: "/v1/events/{night}/series/vouchers", body: `{"items":[{"code":"SUMMER","percent":10}]}`},
	{method: "POST", path: "/v1/events/{night}/series/vouchers/withdraw", body: `{"items":[{"code":"SUMMER"}]}`},
	{method: "GET", path: "/v1/events/{night}/series"},
	{method: "GET", path: "/v1/events/{night}/series/availability", query: "?through={second_night}"},
	{method: "GET", path: "/v1/events/{night}/seats", query: "?through={second_night}"},
	{method: "POST", path: "/v1/quotes", body: `{"event_id":"{night}","through":"{second_night}","seat_ids":["A-5"]}`},
	{method: "PUT", path: "/v1/events/{night}/packages/{package}", body: `{"event_ids":["{night}","{second_night}"],"prices":{"stalls":{"amount":8000,"currency":"EUR"}}}`},
	{method: "GET", path: "/v1/events/{night}/packages"},
	{method: "GET", path: "/v1/events/{night}/packages/{package}/seats"},
	{method: "POST", path: "/v1/events/{night}/packages/{package}/seats", body: `{}`},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{night}","package":"{package}","seat_ids":["A-1"],"holder_id":"lea"}`, keep: map[string]string{"hold_id": "hold_id"}},
	{method: "POST", path: "/v1/bookings", body: `{"hold_id":"{hold_id}","payment":{"method":"cash"},"seller":"till 2"}`, keep: map[string]string{"booking_id": "booking_id"}},
	{method: "GET", path: "/v1/bookings/{booking_id}", until: `"captured"`},
	{method: "POST", path: "/v1/bookings/{booking_id}/tender", body: `{"method":"card"}`},
	{method: "GET", path: "/v1/bookings/{booking_id}/tickets"},
	{method: "POST", path: "/v1/events/{night}/copy", body: `{"event_date":"2099-07-01","series":"next"}`, keep: map[string]string{"event_id": "next"}},
	{method: "POST", path: "/v1/events/{next}/copy", body: `{"event_date":"2099-07-02"}`},
	{method: "PUT", path: "/v1/events/{next}/packages/{package}", body: `{"event_ids":["{next}","hall:2099-07-02"],"prices":{"stalls":{"amount":8000,"currency":"EUR"}}}`},
	{method: "POST", path: "/v1/events/{next}/packages/{package}/renewals", body: `{"from_event_id":"{night}","deadline":"{deadline}"}`, startsWork: true},
	{method: "GET", path: "/v1/events/{next}/packages/{package}/renewals", until: `"status":"done"`},
	{method: "DELETE", path: "/v1/events/{night}/packages/{package}"},

	{method: "GET", path: "/v1/events/{night}/sale-check"},
	{method: "POST", path: "/v1/guests", body: `{"event_id":"{night}"}`},
	{method: "POST", path: "/v1/guests/codes", body: `{"event_id":"{night}","email":"max@example.org"}`},
	{method: "POST", path: "/v1/guests/links", body: `{"link":"{booking_id}.x"}`}, // not a link that was mailed
	{method: "POST", path: "/v1/guests/secret/rotate", body: `{}`},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{night}","seat_ids":["A-3"],"holder_id":"max"}`, keep: map[string]string{"hold_id": "hold_id"}},
	{method: "DELETE", path: "/v1/reservations/{hold_id}/payment"},
	{method: "POST", path: "/v1/bookings", body: `{"hold_id":"{hold_id}","payment":{"method":"sandbox"},"email":"max@example.org"}`, keep: map[string]string{"booking_id": "booking_id"}},
	{method: "GET", path: "/v1/bookings/{booking_id}", until: `"captured"`},
	{method: "POST", path: "/v1/bookings/{booking_id}/move", body: `{"event_id":"{second_night}"}`},
	{method: "POST", path: "/v1/bookings/{booking_id}/mail", startsWork: true},
	{method: "GET", path: "/v1/bookings/{booking_id}/mail", until: `"sent"`},
	{method: "GET", path: "/v1/mail"},
	{method: "GET", path: "/v1/mail/failed"},
	{method: "POST", path: "/v1/mail/retry"},
	{method: "POST", path: "/v1/venues/{venue_id}/order-links", body: `{"email":"max@example.org"}`},

	{method: "POST", path: "/v1/events", body: withPresale, keep: map[string]string{"event_id": "presale"}},
	{method: "POST", path: "/v1/events/{presale}/channel", body: `{"channel_key":"fans-only"}`},
	{method: "POST", path: "/v1/events/{presale}/queue", body: `{"holder_id":"ned","request":{"quantity":1}}`, keep: map[string]string{"ticket": "ticket"}},
	{method: "PUT", path: "/v1/queue/{ticket}/request", body: `{"quantity":2}`},
	{method: "GET", path: "/v1/events/{presale}/room/demand", until: `"tickets":2`},
	{method: "DELETE", path: "/v1/queue/{ticket}/request"},
	{method: "GET", path: "/v1/events/{presale}/room/draw/{draw_id}/{chunk}"}, // before the draw
	{method: "GET", path: "/v1/events/{presale}/onsale/summary"},
	{method: "POST", path: "/v1/events/{presale}/queue", body: `{"holder_id":"ola","channel_key":"fans-only","request":{"quantity":2}}`, until: `"hold_id"`, keep: map[string]string{"hold_id": "hold_id"}},
	{method: "POST", path: "/v1/reservations/{hold_id}/accept", body: `{"holder_id":"ola"}`},

	{method: "POST", path: "/v1/stocks/{stock_id}/adjustments", body: `{"counts":{"air.42":30,"socks":5},"reason":"delivery"}`, header: keyed("delivery-1")},
	{method: "POST", path: "/v1/reservations", body: `{"stock_id":"{stock_id}","counts":{"socks":6},"holder_id":"pia"}`}, // out of stock
	{method: "POST", path: "/v1/reservations", body: `{"stock_id":"{stock_id}","counts":{"air.42":1,"socks":2},"holder_id":"pia"}`, keep: map[string]string{"hold_id": "hold_id"}},
	{method: "POST", path: "/v1/reservations/{hold_id}/confirm", body: `{"reference":"order-7"}`, keep: map[string]string{"booking_id": "booking_id"}},
	{method: "POST", path: "/v1/bookings/{booking_id}/cancel", body: `{"counts":{"socks":1},"restock":false}`, header: keyed("return-1")},
	{method: "GET", path: "/v1/stocks/{stock_id}"},
	{method: "GET", path: "/v1/stocks/{stock_id}/adjustments"},
	{method: "GET", path: "/v1/stocks"},

	{method: "PUT", path: "/v1/charts/{inn}", body: roomTypes},
	{method: "POST", path: "/v1/events", body: `{"venue_id":"{inn}","chart_id":"{inn}","event_date":"2099-09-01","series":"inn"}`, keep: map[string]string{"event_id": "tonight"}},
	{method: "POST", path: "/v1/events/{tonight}/copy", body: `{"event_date":"2099-09-02"}`, keep: map[string]string{"event_id": "tomorrow"}},
	{method: "POST", path: "/v1/reservations", body: `{"event_id":"{tonight}","through":"{tomorrow}","counts":{"double":1},"holder_id":"quy"}`, keep: map[string]string{"hold_id": "hold_id"}},
	{method: "POST", path: "/v1/reservations/{hold_id}/confirm", body: `{"reference":"order-8"}`, keep: map[string]string{"booking_id": "booking_id"}},
	{method: "POST", path: "/v1/bookings/{booking_id}/assign", body: `{"units":["102"]}`, until: `"102"`},
	{method: "GET", path: "/v1/events/{tonight}/units"},
	{method: "POST", path: "/v1/events/{tomorrow}/adjustments", body: `{"counts":{"double":-1},"reason":"repair"}`, header: keyed("repair-1"), until: `"on_hand"`},

	{method: "POST", path: "/v1/events", body: `{"venue_id":"hall","chart_id":"hall","event_date":"2099-09-03","guest_checkout":true,"prices":{"stalls":{"amount":0,"currency":"EUR"},"pit":{"amount":0,"currency":"EUR"}},"onsale_at":"2099-01-01T10:00:00Z","waiting_room":{"max_active":10,"new_per_minute":60}}`, keep: map[string]string{"event_id": "lobby"}},
	{method: "POST", path: "/v1/guests", body: `{"event_id":"{lobby}"}`, keep: map[string]string{"token": "guest", "refresh_token": "refresh"}},
	{method: "POST", path: "/v1/events/{lobby}/queue", body: `{}`, header: map[string]string{"Authorization": "Bearer {guest}"}},
	{method: "POST", path: "/v1/events/{lobby}/queue/takeover", body: `{"holder_id":"ray","refresh_token":"{refresh}"}`, until: `"lobby"`},

	{method: "PUT", path: "/v1/venues/{venue_id}", body: `{"name":"The Hall","contact_email":"office@hall.example"}`},
	{method: "PUT", path: "/v1/venues/{venue_id}/logo", body: logo(), mediaType: "image/png"},
	{method: "GET", path: "/v1/venues/{venue_id}"},
	{method: "GET", path: "/v1/venues/{venue_id}/logo"},
	{method: "DELETE", path: "/v1/venues/{venue_id}/logo"},

	{method: "PUT", path: "/v1/charts/{other}/draft", body: `{"name":"Club","seats":2,"edited":true,"design":{"sections":[]}}`},
	{method: "GET", path: "/v1/charts/{other}/draft"},
	{method: "GET", path: "/v1/drafts"},
	{method: "DELETE", path: "/v1/charts/{other}/draft"},
	{method: "PUT", path: "/v1/charts/{other}", body: drawn},
	{method: "GET", path: "/v1/charts/{other}"},
	{method: "GET", path: "/v1/charts/{other}/versions"},
	{method: "GET", path: "/v1/charts"},
	{method: "POST", path: "/v1/events", body: `{"venue_id":"{other}","chart_id":"{other}","event_date":"2099-05-07","unpublished":true}`, keep: map[string]string{"event_id": "unsold"}},
	{method: "GET", path: "/v1/venues"},
	{method: "PATCH", path: "/v1/venues/{other}/quota", body: `{"events":10}`},
	{method: "GET", path: "/v1/venues/{other}/usage"},
	{method: "DELETE", path: "/v1/events/{unsold}"},
	{method: "DELETE", path: "/v1/charts/{other}"},

	// This venue has no bookings, so its webhook gets no message.
	{method: "POST", path: "/v1/venues/{other}/webhooks", body: `{"url":"{api}/first"}`, keep: map[string]string{"webhook_id": "webhook_id"}},
	{method: "GET", path: "/v1/venues/{other}/webhooks"},
	{method: "PATCH", path: "/v1/venues/{other}/webhooks/{webhook_id}", body: `{"url":"{api}/second","imported":true}`},
	{method: "POST", path: "/v1/venues/{other}/webhooks/{webhook_id}/rotate-secret", body: `{"overlap_seconds":3600}`},
	{method: "GET", path: "/v1/venues/{other}/webhooks/{webhook_id}"},
	{method: "GET", path: "/v1/venues/{other}/webhooks/{webhook_id}/dead-letters"},
	{method: "POST", path: "/v1/venues/{other}/webhooks/{webhook_id}/dead-letters/retry", body: `{"all":true}`},
	{method: "POST", path: "/v1/venues/{other}/webhooks/{webhook_id}/dead-letters/drop", body: `{"all":true}`},
	{method: "DELETE", path: "/v1/venues/{other}/webhooks/{webhook_id}"},
	{method: "PUT", path: "/v1/venues/{other}/origins", body: `{"origins":["https://shop.example"]}`},
	{method: "GET", path: "/v1/venues/{other}/origins"},

	{method: "POST", path: "/v1/staff", body: `{"email":"sue@hall.example","name":"Sue","role":"box-office","venues":["hall"]}`, keep: map[string]string{"staff_id": "staff_id"}},
	{method: "PATCH", path: "/v1/staff/{staff_id}", body: `{"role":"door"}`},
	{method: "GET", path: "/v1/staff"},
	{method: "POST", path: "/v1/sign-in/mail", body: `{"email":"nobody@hall.example"}`},
	{method: "DELETE", path: "/v1/staff/{staff_id}"},
	{method: "GET", path: "/v1/sign-in"},
	{method: "POST", path: "/v1/sign-in/oidc"}, // there is no identity provider
	{method: "POST", path: "/v1/sessions", body: `{"name":"North gate","role":"door","venues":["hall"]}`, keep: map[string]string{"session_id": "session_id", "token": "link"}},
	{method: "POST", path: "/v1/sign-in", body: `{"link":"{link}"}`},
	{method: "GET", path: "/v1/sessions"},
	{method: "DELETE", path: "/v1/sign-in"},
	{method: "DELETE", path: "/v1/sessions/{session_id}"},

	{method: "GET", path: "/v1/admin/doctor"},
	{method: "GET", path: "/v1/admin/cluster"},
	{method: "GET", path: "/v1/admin/backup/status"},
	{method: "GET", path: "/v1/admin/backup"}, // not where callers are trusted
	{method: "GET", path: "/v1/admin/payments/open"},
	{method: "POST", path: "/v1/admin/payments/end", body: `{"checkout_id":"hold_x","by":"ann","reason":"in cash"}`},
	{method: "GET", path: "/v1/admin/hooks/failed"},
	{method: "POST", path: "/v1/admin/hooks/retry", body: `{"all":true}`},
	{method: "POST", path: "/v1/admin/hooks/drop", body: `{"all":true}`},

	{method: "POST", path: "/v1/batch", body: `{"calls":[{"id":1,"call":"POST /v1/reservations","body":{"event_id":"{event_id}","seat_ids":["A-6"],"holder_id":"gil"}}]}`},
	{method: "GET", path: "/v1/charts/{chart_id}", query: "?format=compact"},
	{method: "GET", path: "/v1/caller"},
	{method: "POST", path: "/v1/keys", body: `{"name":"web-shop","role":"shop","venues":["hall"]}`, keep: map[string]string{"key_id": "key_id", "secret": "secret"}},
	{method: "GET", path: "/v1/caller", header: map[string]string{"Authorization": "Bearer {secret}"}},
	{method: "GET", path: "/v1/keys", header: map[string]string{"Authorization": "Bearer {secret}"}}, // not for a shop
	{method: "DELETE", path: "/v1/keys/{key_id}"},
	{method: "GET", path: "/v1/keys"},
	{method: "GET", path: "/v1/audit", query: "?limit=1", until: `"status"`}, // an entry gets its status after the response
	{method: "GET", path: "/v1/audit"},

	{method: "GET", path: "/livez", operators: true},
	{method: "GET", path: "/readyz", query: "?verbose", operators: true},
	{method: "GET", path: "/cluster", operators: true},
	{method: "POST", path: "/cluster/nodes/{node_id}/add", operators: true}, // a single node refuses this call and the next ones
	{method: "POST", path: "/cluster/nodes/{node_id}/drain", operators: true},
	{method: "POST", path: "/cluster/nodes/{node_id}/remove", operators: true},
	{method: "POST", path: "/cluster/transfer", query: "?group=0", operators: true},
	{method: "POST", path: "/cluster/spread", operators: true},
	{method: "POST", path: "/cluster/skip", query: "?group=1&entry=1&command=1", operators: true}, // no group has halted
	{method: "GET", path: "/doctor", operators: true},
	{method: "GET", path: "/hooks/failed", operators: true},
	{method: "POST", path: "/hooks/retry", body: `{"all":true}`, operators: true},
	{method: "POST", path: "/hooks/drop", body: `{"all":true}`, operators: true},
	{method: "GET", path: "/payments/open", operators: true},
	{method: "GET", path: "/payments/ended", operators: true},
	{method: "GET", path: "/payments/mismatches", query: "?since=2020-01-01T00:00:00Z", operators: true},
	{method: "POST", path: "/payments/end", body: `{"checkout_id":"hold_x","by":"ann","reason":"in cash"}`, operators: true},
	{method: "GET", path: "/rooms/{gated}/keys", operators: true},
	{method: "GET", path: "/backup", operators: true},
}

// pair has the old and the new binary, and what the new one has lost.
type pair struct {
	old, now *server
	lost     []string
	asked    map[string]bool // "GET /v1/events"
}

func (p *pair) missing(format string, args ...any) {
	p.lost = append(p.lost, fmt.Sprintf(format, args...))
}

// calls makes all calls of the script.
func (p *pair) calls() error {
	for _, s := range []*server{p.old, p.now} {
		s.kept["chart_id"] = "hall"
		s.kept["method"] = "sandbox"
		s.kept["node_id"] = "x"
		s.kept["code"] = "SEASON-XM2P"
		s.kept["venue_id"] = "hall"
		s.kept["other"] = "club" // other is a venue and its chart
		s.kept["stock_id"] = "shop"
		s.kept["inn"] = "inn"
		s.kept["package"] = "season"
		s.kept["deadline"] = time.Now().AddDate(0, 0, 14).Format(time.DateOnly)
		s.kept["draw_id"] = strings.Repeat("0", 32)
		s.kept["chunk"] = "0"
		s.kept["network"] = "net_1a2b3c4d"
	}
	for i := range script {
		c := &script[i]
		before, err := p.old.askUntil(c)
		if err != nil {
			return fmt.Errorf("the released binary: %s %s: %w", c.method, c.path, err)
		}
		after, err := p.now.askUntil(c)
		if err != nil {
			return fmt.Errorf("%s %s: %w", c.method, c.path, err)
		}
		p.asked[c.method+" "+route(c.path)] = true
		if statusAndType(before) != statusAndType(after) {
			p.missing("%s %s: %s, was %s: %s", c.method, c.path, statusAndType(after), statusAndType(before), after.Body)
			continue
		}
		if strings.HasSuffix(statusAndType(before), "json") && !c.startsWork {
			p.compare(c.method+" "+c.path, []byte(before.Body), []byte(after.Body))
		}
	}
	return nil
}

func statusAndType(r process.Response) string {
	mediaType, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
	return fmt.Sprint(r.Status, " ", mediaType)
}

// askUntil retries a call until the response has the expected text, and keeps the values that later calls need.
func (s *server) askUntil(c *call) (a process.Response, err error) {
	timeout := process.Poll(func() error {
		a, err = s.send(c)
		return process.Unless(err != nil || strings.Contains(a.Body, c.until), "the response has no %s: %s", c.until, a.Body)
	})
	if err = cmp.Or(err, timeout); err != nil {
		return a, err
	}
	var fields map[string]any
	if len(c.keep) > 0 {
		err = json.Unmarshal([]byte(a.Body), &fields)
	}
	if items, _ := fields["items"].([]any); len(items) > 0 {
		first, _ := items[0].(map[string]any)
		for field, value := range first {
			fields["items."+field] = value
		}
	}
	for field, name := range c.keep {
		if fields[field] == nil {
			return a, fmt.Errorf("%d without %s: %s", a.Status, field, a.Body)
		}
		s.kept[name] = fmt.Sprint(fields[field])
	}
	return a, err
}

// compare notes what an old response or frame has and the new one lacks.
func (p *pair) compare(what string, before, after []byte) {
	var old, now any
	if err := json.Unmarshal(before, &old); err != nil {
		p.missing("%s: the released binary answers %q", what, before)
		return
	}
	if err := json.Unmarshal(after, &now); err != nil {
		p.missing("%s is no JSON any more: %q", what, after)
		return
	}
	if list, grows := growingLists[what]; grows {
		dropAdded(list, old, now)
	}
	for _, l := range lostFields("", old, now) {
		p.missing("%s: %s", what, l)
	}
}

// growingLists names, by call, the list in its response to which a release may add items.
var growingLists = map[string]string{
	"POST /v1/events": "warnings", "POST /v1/events/{night}/copy": "warnings", "POST /v1/events/{next}/copy": "warnings",
	"GET /v1/audit": "items", "GET /doctor": "findings", "GET /v1/admin/doctor": "findings",
}

// dropAdded removes the items that a new response has added to a list. All old items must still be there, in their order.
func dropAdded(list string, old, now any) {
	before, _ := old.(map[string]any)
	after, _ := now.(map[string]any)
	want, _ := before[list].([]any)
	have, _ := after[list].([]any)
	var kept []any
	for _, item := range have {
		if len(kept) < len(want) && len(lostFields("", want[len(kept)], item)) == 0 {
			kept = append(kept, item)
		}
	}
	if len(kept) == len(want) && len(have) > len(want) {
		after[list] = kept
	}
}

var (
	letters   = regexp.MustCompile(`^[a-z]+(_[a-z]+)*$`)
	randomID  = regexp.MustCompile(`^((key|ses|stf|wh|erase)_[a-z]{12,}|[a-f]{8,})$`) // about 8 % of the ids of keys have no digit
	fieldName = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
)

// isWord reports whether programs compare with a text, as they do with a state. Times and most ids have digits, and texts
// for people have spaces.
func isWord(text string) bool { return letters.MatchString(text) && !randomID.MatchString(text) }

// lostFields lists the fields that an old value has and a new one lacks, and the fields whose type has changed. Numbers and
// ids may differ, words may not.
func lostFields(at string, old, now any) (lost []string) {
	switch old := old.(type) {
	case map[string]any:
		have, ok := now.(map[string]any)
		if !ok {
			return []string{fmt.Sprintf("%s is no object but %v", at, now)}
		}
		for name, value := range old {
			if !fieldName.MatchString(name) {
				continue // it is an id
			}
			if _, ok := have[name]; !ok {
				lost = append(lost, at+"."+name)
				continue
			}
			lost = append(lost, lostFields(at+"."+name, value, have[name])...)
		}
		return lost
	case []any:
		have, ok := now.([]any)
		if !ok || len(have) != len(old) {
			return []string{fmt.Sprintf("%s is %v, was %v", at, now, old)}
		}
		for i := range old {
			lost = append(lost, lostFields(fmt.Sprintf("%s[%d]", at, i), old[i], have[i])...)
		}
		return lost
	case string:
		if text, ok := now.(string); !ok || isWord(old) && text != old {
			return []string{fmt.Sprintf("%s is %v, was %q", at, now, old)}
		}
	default:
		if fmt.Sprintf("%T", old) != fmt.Sprintf("%T", now) {
			return []string{fmt.Sprintf("%s is %v, was %v", at, now, old)}
		}
	}
	return nil
}

var (
	placeholder = regexp.MustCompile(`\{[a-z_]+\}`)
	routeText   = regexp.MustCompile(`"((?:[A-Z]+ )?)(/(?:v1|livez|readyz|backup|doctor|cluster|payments|rooms|hooks)\b[^" ?\\]*)"`)
	methodText  = regexp.MustCompile(`"(GET|POST|PUT|PATCH|DELETE)"[:,]`)
)

// route returns a path with {} for each placeholder.
func route(path string) string { return placeholder.ReplaceAllString(path, "{}") }

// allRoutes reports the routes in the released binary's source that the script does not call.
func (p *pair) allRoutes(source string) error {
	routes := map[string]bool{}
	err := filepath.WalkDir(filepath.Join(source, "transport"), func(file string, _ fs.DirEntry, err error) error {
		if file == filepath.Join(source, "transport", "examples") {
			return filepath.SkipDir // their routes are not Usher's
		}
		if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return err
		}
		text, err := os.ReadFile(file)
		for line := range strings.Lines(string(text)) {
			all := routeText.FindAllStringSubmatch(line, -1)
			if len(all) != 1 {
				continue // a line with several lists routes that are defined elsewhere
			}
			m := all[0]
			if strings.Contains(line, "forAdmins(") {
				m[2] = "/v1/admin" + m[2] // that function adds the prefix
			}
			if m[1] != "" {
				routes[m[1]+route(m[2])] = true
			}
			for _, method := range methodText.FindAllStringSubmatch(line, -1) {
				routes[method[1]+" "+route(m[2])] = true
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	if len(routes) < 30 {
		return fmt.Errorf("%d routes were found in %s: its source cannot be read", len(routes), source)
	}
	for r := range routes {
		if !p.asked[r] {
			p.missing("%s is never called: add it to the script in calls_test.go", r)
		}
	}
	return nil
}
