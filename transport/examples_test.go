package transport

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/transport/charts/sample"
)

// newShop returns a server with the README's event, a club with standing room, and two nights at an inn.
func newShop(t *testing.T) *testServer {
	t.Helper()
	h := newServer(t, noEvent, withCounter, provider("external", must(payment.NewExternal())), provider("stripe", fakeStripe(t)))
	h.put("/v1/charts/metalist", string(sample.Metalist), "Content-Type: text/csv").is(201)
	h.put("/v1/charts/club", `{"categories":[{"name":"Standing"}],"areas":[{"area_id":"pit","name":"Pit","category":"Standing","capacity":200}]}`).is(201)
	h.put("/v1/charts/inn", "seat_id,section,row,number\n204,Rooms,2,204\n", "Content-Type: text/csv").is(201)
	for _, event := range [][2]string{
		{"metalist", `"2030-05-01","show_time":"19:30","prices":{"premium":{"amount":12000,"currency":"EUR"},"side":{"amount":6500,"currency":"EUR"},"end":{"amount":3000,"currency":"EUR"}}`},
		{"metalist", `"2030-05-03","show_time":"19:30"`}, {"club", `"2030-05-01","show_time":"21:00"`}, {"inn", `"2030-05-01"`}, {"inn", `"2030-05-02"`},
	} {
		h.post("/v1/events", fmt.Sprintf(`{"chart_id":%q,"venue_id":%[1]q,"event_date":%s}`, event[0], event[1])).is(201)
	}
	return h
}

// httpExample is a request in the documentation: its first line, its headers and its body.
var httpExample = regexp.MustCompile("(?s)```http\n([A-Z]+) (\\S+)\n(.*?)```")

// TestExamplesOfASale sends the examples of the pages about charts, drafts, events, stock, reservations, bookings and batches to a
// server with the event that the README creates. All must succeed.
func TestExamplesOfASale(t *testing.T) {
	t.Parallel()
	h := newShop(t)
	for _, page := range []string{"charts", "drafts", "events", "stock", "reservations", "bookings", "batch"} {
		text := must(os.ReadFile("../docs/api/" + page + ".md"))
		examples := httpExample.FindAllStringSubmatch(string(text), -1)
		if len(examples) == 0 {
			t.Errorf("%s.md has no examples", page)
		}
		for _, m := range examples {
			h.tryExample(m[1], m[2], m[3])
		}
	}
}

// tryExample sends an example. The ids in it become those of a hold and a booking of the seats that the examples are about.
func (h *testServer) tryExample(method, path, rest string) {
	h.Helper()
	head, body, _ := strings.Cut("\n"+rest, "\n\n")
	example := method + " " + path + head + body
	if strings.Contains(example, "hold_7f3k") || strings.Contains(example, "book_9x2m") {
		hold := h.post("/v1/reservations", `{"event_id":"metalist:2030-05-01:19:30","seat_ids":["west-1-1-1","west-1-1-2"],"holder_id":"ada"}`).is(201)
		id := hold.str("hold_id")
		defer h.delete("/v1/reservations/" + id)
		ids := []string{"hold_7f3k", id, `"fencing_token": 7`, fmt.Sprintf(`"fencing_token": %v`, hold.at("fencing_token")), "token=7", fmt.Sprint("token=", hold.at("fencing_token"))}
		if strings.Contains(example, "book_9x2m") {
			paid := `{"method":"sandbox"}`
			if strings.HasSuffix(path, "/tender") {
				paid = `{"method":"cash"}`
			}
			booking := h.payWith(id, paid).is(201)
			defer h.delete(booking.location()) // a preview's response does not name it
			ids = append(ids, "book_9x2m", booking.str("booking_id"))
		}
		real := strings.NewReplacer(ids...)
		path, body = real.Replace(path), real.Replace(body)
	}
	if strings.Contains(head, "Admission-Token") { // a token that an event without a waiting room cannot have given
		h.call(method, path, body).fails(403, "admission_required")
		return
	}
	a := h.call(method, path, body, strings.FieldsFunc(head, func(c rune) bool { return c == '\n' })...)
	if a.status >= 300 || path == "/v1/batch" && !strings.Contains(string(a.body), `"status":201`) {
		h.Errorf("%s %s%s\n%s\ngets %d %s", method, path, head, body, a.status, a.body)
	}
	if id := a.str("booking_id"); id != "" {
		h.delete("/v1/bookings/" + id).is(200)
	} else if strings.Contains(body, "west-1-1-1") && path != "/v1/quotes" && !strings.HasSuffix(path, "/preview") {
		h.delete(fmt.Sprint("/v1/reservations/", a.at("hold_id"))).is(204)
	}
}
