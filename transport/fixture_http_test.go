package transport

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/enginetest"
)

// noType sends a body without a content type, as many clients do.
const noType = "Content-Type: "

func (h *testServer) get(path string, headers ...string) reply {
	h.Helper()
	return h.call("GET", path, "", headers...)
}

func (h *testServer) post(path, body string, headers ...string) reply {
	h.Helper()
	return h.call("POST", path, body, headers...)
}

func (h *testServer) put(path, body string, headers ...string) reply {
	h.Helper()
	return h.call("PUT", path, body, headers...)
}

func (h *testServer) patch(path, body string, headers ...string) reply {
	h.Helper()
	return h.call("PATCH", path, body, headers...)
}

func (h *testServer) delete(path string, headers ...string) reply {
	h.Helper()
	return h.call("DELETE", path, "", headers...)
}

// call makes a request, and checks the form of an error response. Headers are "Name: value".
func (h *testServer) call(method, path, body string, headers ...string) reply {
	h.Helper()
	a, err := h.try(method, path, strings.NewReader(body), headers...)
	if err != nil {
		h.Fatalf("%s %s: %v", method, path, err)
	}
	if probe := strings.HasPrefix(path, "/readyz") || path == "/livez"; a.status >= 400 && method != "HEAD" && !probe {
		a.checkProblem(method, path)
	}
	return a
}

// try makes a request that may fail. If the response is cut off, it returns what has arrived, and an error.
func (h *testServer) try(method, path string, body io.Reader, headers ...string) (reply, error) {
	h.Helper()
	h.settle()
	r := must(http.NewRequest(method, h.url+path, body))
	r.Header = headerOf(headers)
	r.Host = r.Header.Get("Host")
	if slices.Contains(headers, noType) {
		r.Header.Del("Content-Type")
	} else if r.Body != http.NoBody && r.Header.Get("Content-Type") == "" {
		r.Header.Set("Content-Type", "application/json")
	}
	res, err := h.carrier.RoundTrip(r)
	if err != nil {
		return reply{}, err
	}
	defer res.Body.Close()
	a := reply{t: h.T, about: method + " " + path, status: res.StatusCode, header: res.Header, raw: res}
	a.body, err = io.ReadAll(res.Body)
	if err == nil && len(a.body) > 0 && a.header.Get("Content-Encoding") == "" {
		if kind := a.header.Get("Content-Type"); strings.HasSuffix(kind, "json") && !strings.HasSuffix(kind, "ndjson") {
			a.parse()
		}
	}
	return a, err
}

// localRequest is like httptest.NewRequest, but the request comes directly from this machine.
func localRequest(method, target string, body io.Reader) *http.Request {
	r := httptest.NewRequest(method, target, body)
	r.RemoteAddr = "127.0.0.1:50000"
	r.Host = "127.0.0.1:8080"
	return r
}

func headerOf(lines []string) http.Header {
	header := http.Header{}
	for _, line := range lines {
		name, value, _ := strings.Cut(line, ": ")
		header.Set(name, value)
	}
	return header
}

// connect opens a connection for bytes that are not a proper request.
func (h *testServer) connect() net.Conn {
	c := must(h.carrier.DialContext(h.Context(), "tcp", h.addr()))
	h.Cleanup(func() { c.Close() })
	return c
}

func (h *testServer) addr() string { return must(url.Parse(h.url)).Host }

// later makes a request in the background.
func later(request func() reply) <-chan reply {
	done := make(chan reply, 1)
	go func() { done <- request() }()
	return done
}

// reservation returns the body of ann's claim for seats of the test event.
func reservation(seats ...string) string {
	return wants(fmt.Sprintf(`"seat_ids":%s,"ttl_seconds":60`, must(json.Marshal(seats))))
}

// wants returns the body of ann's claim with these fields.
func wants(fields string) string {
	return fmt.Sprintf(`{"event_id":%q,"holder_id":"ann",%s}`, testEventID, fields)
}

func ofItems(items string) string { return `{"holder_id":"ann","items":[` + items + `]}` }

func (h *testServer) reserve(seats ...string) reply {
	h.Helper()
	return h.post("/v1/reservations", reservation(seats...))
}

func (h *testServer) claim(event, holder, fields string, headers ...string) reply {
	h.Helper()
	return h.post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"holder_id":%q,%s}`, event, holder, fields), headers...)
}

// hold holds seats for ann, and returns the hold's id.
func (h *testServer) hold(seats ...string) string {
	h.Helper()
	return h.reserve(seats...).is(201).str("hold_id")
}

func (h *testServer) pay(holdID string) reply {
	h.Helper()
	return h.payWith(holdID, `{"method":"sandbox"}`)
}

func (h *testServer) payWith(holdID, payment string, headers ...string) reply {
	h.Helper()
	return h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":%s}`, holdID, payment), headers...)
}

// book sells seats to ann, and returns the booking's path.
func (h *testServer) book(seats ...string) string {
	h.Helper()
	return h.pay(h.hold(seats...)).is(201).location()
}

// event creates an event of the chart "hall" and returns its id. more is empty or begins with a comma.
func (h *testServer) event(date, more string) string {
	h.Helper()
	return h.post("/v1/events", `{"venue_id":"hall","event_date":"`+date+`","chart_id":"hall"`+more+`}`).is(201).str("event_id")
}

// settled reads a path once the engine's background work is done, such as the capture of a payment.
func (h *testServer) settled(path string) reply {
	h.Helper()
	enginetest.Drain(h, h.engine)
	return h.get(path).is(200)
}

// batch sends calls in one batch, and returns their responses.
func (h *testServer) batch(frames []string, headers ...string) []reply {
	h.Helper()
	var all struct{ Answers []json.RawMessage }
	h.post("/v1/batch", `{"calls":[`+strings.Join(frames, ",")+`]}`, headers...).is(200).decode(&all)
	if len(all.Answers) != len(frames) {
		h.Fatalf("%d responses to %d calls", len(all.Answers), len(frames))
	}
	replies := make([]reply, len(frames))
	for i, frame := range all.Answers {
		replies[i] = replyInFrame(h.T, frame)
	}
	return replies
}

// inBatch makes one call in a batch. The headers are the batch's.
func (h *testServer) inBatch(method, path, body string, headers ...string) reply {
	h.Helper()
	return h.batch([]string{frameOf(1, method, path, body)}, headers...)[0]
}

// frameOf returns the frame of a call, for a batch or a websocket.
func frameOf(id int, method, path, body string, headers ...string) string {
	frame := map[string]any{"id": id, "call": method + " " + path}
	if body != "" {
		frame["body"] = json.RawMessage(body)
	}
	given := map[string]string{}
	for _, line := range headers {
		name, value, _ := strings.Cut(line, ": ")
		given[name] = value
	}
	if len(given) > 0 {
		frame["headers"] = given
	}
	return string(must(json.Marshal(frame)))
}
