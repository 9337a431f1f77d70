package client_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/oapi-codegen/nullable"

	"github.com/usherhq/usher/transport/client"
)

var lastSeat = 10 // the examples have those up to it

// wish returns a claim of a new holder for a free seat.
func wish() client.HoldRequest {
	lastSeat++
	return client.HoldRequest{EventID: event, SeatIDs: []string{fmt.Sprint("A-1-", lastSeat)}, HolderID: fmt.Sprint("Åsa ", lastSeat)}
}

func sold(t *testing.T) *client.Booking {
	t.Helper()
	hold := must(usher.Reserve(t.Context(), wish()))
	booking, paying, err := usher.Book(t.Context(), client.BookRequest{HoldID: hold.HoldID, Payment: client.PaymentRequest{Method: "sandbox"}})
	if err != nil || paying != nil {
		t.Fatal(paying, err)
	}
	return booking
}

// mishap is what comes instead of an answer that the server has given.
type mishap func(*http.Request) (*http.Response, error)

func lost(*http.Request) (*http.Response, error) { return nil, io.ErrUnexpectedEOF }

func brokenOff(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: 201, Body: io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF))}, nil
}

func silence(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
}

func proxy(status int, retryAfter string) mishap {
	return func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: status, Header: http.Header{"Retry-After": {retryAfter}}, Body: io.NopCloser(strings.NewReader("<html>"))}, nil
	}
}

// network replaces the first answers of the server, and notes the idempotency key of each request.
type network struct {
	mishaps []mishap
	keys    []string
}

func (n *network) RoundTrip(r *http.Request) (*http.Response, error) {
	n.keys = append(n.keys, r.Header.Get("Idempotency-Key"))
	response, err := http.DefaultTransport.RoundTrip(r)
	if err != nil || len(n.keys) > len(n.mishaps) {
		return response, err
	}
	response.Body.Close()
	return n.mishaps[len(n.keys)-1](r)
}

func unlucky(mishaps ...mishap) (*client.Client, *network) {
	n := &network{mishaps: mishaps}
	return must(client.New(client.Config{Server: server, Key: adminKey, Attempts: 3, Transport: n})), n
}

func wantError(t *testing.T, err error, code string, outcome client.ProblemOutcome) *client.Error {
	t.Helper()
	var e *client.Error
	if !errors.As(err, &e) || client.Code(err) != code || e.Outcome != outcome {
		t.Fatalf("want %s with the outcome %q, got %#v", code, outcome, err)
	}
	return e
}

func TestRefusalIsNotTriedAgain(t *testing.T) {
	wanted := wish()
	must(usher.Reserve(t.Context(), wanted))
	c, n := unlucky()
	wanted.HolderID = "bob"
	_, err := c.Reserve(t.Context(), wanted)
	if e := wantError(t, err, "seats_unavailable", "not_applied"); e.Status != 409 || e.RequestID == "" || !strings.HasPrefix(e.Help, server) || len(n.keys) != 1 {
		t.Errorf("%#v after %d tries", e, len(n.keys))
	}
}

func TestWriteWithLostAnswersTakesEffectOnce(t *testing.T) {
	for _, bad := range []mishap{lost, brokenOff, proxy(502, "")} {
		c, n := unlucky(bad, bad)
		wanted := wish()
		hold := must(c.Reserve(t.Context(), wanted))
		holds := must(usher.Holds(t.Context(), client.HoldsParams{HolderID: &wanted.HolderID})).Items
		if len(n.keys) != 3 || len(slices.Compact(n.keys)) != 1 || len(holds) != 1 || holds[0].HoldID != hold.HoldID {
			t.Errorf("the keys %q made %+v", n.keys, holds)
		}
	}
}

func TestWriteStaysInDoubt(t *testing.T) {
	for _, status := range []int{429, 404} { // a proxy says 404 while it knows no server
		c, _ := unlucky(lost, proxy(status, ""), proxy(status, ""))
		wanted := wish()
		_, err := c.Reserve(t.Context(), wanted)
		e := wantError(t, err, fmt.Sprint("http_", status), "unknown")
		if hold := must(usher.Reserve(t.Context(), wanted, client.IdempotencyKey(e.IdempotencyKey))); hold.Status != client.HoldStatusHeld {
			t.Errorf("its key gives %+v", hold)
		}
	}
}

func TestWriteWithoutKeyIsNotRepeated(t *testing.T) {
	c, n := unlucky(lost)
	_, err := c.CreateKey(t.Context(), client.KeyRequest{Name: "gate", Role: "door"})
	wantError(t, err, "network", "unknown")
	if !slices.Equal(n.keys, []string{""}) {
		t.Errorf("the tries had the keys %q", n.keys)
	}
}

func TestWaitsEnd(t *testing.T) {
	c, _ := unlucky(proxy(429, "600"))
	_, err := c.Events(t.Context())
	if e := wantError(t, err, "http_429", ""); e.RetryAfter != 10*time.Minute {
		t.Errorf("RetryAfter is %v", e.RetryAfter)
	}

	c, _ = unlucky(proxy(429, "20"))
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if _, err := c.Events(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("after the context has ended: %v", err)
	}

	c = must(client.New(client.Config{Server: server, Attempts: 1, Timeout: 50 * time.Millisecond, Transport: &network{mishaps: []mishap{silence}}}))
	_, err = c.Events(t.Context())
	wantError(t, err, "timeout", "")
}

func TestPaymentThatGoesOn(t *testing.T) {
	hold := must(usher.Reserve(t.Context(), wish()))
	booking, paying, err := usher.Book(t.Context(), client.BookRequest{HoldID: hold.HoldID, Payment: client.PaymentRequest{Method: "sandbox", Outcome: "pending"}})
	if err != nil || booking != nil || paying.Status != client.HoldStatusPaying {
		t.Errorf("%+v, %+v, %v", booking, paying, err)
	}
}

func TestIDsQueriesAndHeaders(t *testing.T) {
	ctx := t.Context()
	booking := sold(t)
	must(usher.Booking(ctx, booking.BookingID, client.Header("usher-holder", booking.HolderID)))
	for holder, code := range map[string]string{booking.HolderID: "", "bob": "unknown_booking", "": "bad_request"} {
		if _, err := usher.Booking(ctx, booking.BookingID, client.BookingParams{HolderID: &holder}); client.Code(err) != code {
			t.Errorf("as %q: %v", holder, err)
		}
	}
	_, err := usher.Booking(ctx, booking.BookingID+"?")
	wantError(t, err, "unknown_booking", "")
	if _, err := usher.Booking(ctx, ""); err == nil || !strings.Contains(err.Error(), "booking_id must be an id") {
		t.Errorf("without an id: %v", err)
	}

	stay := client.HoldRequest{HolderID: "ada"}
	inn := fmt.Sprint("inn-", lastSeat)
	for _, night := range []string{"2030-06-01", "2030-06-02"} {
		made := must(usher.CreateEvent(ctx, client.EventSpec{ChartID: "hall", VenueID: inn, EventDate: night}))
		stay.Items = append(stay.Items, client.ItemRequest{EventID: made.EventID, SeatIDs: []string{"A-1-1"}})
	}
	hold := must(usher.Reserve(ctx, stay))
	tokens := map[string]int64{}
	for _, item := range hold.Items {
		tokens[item.EventID] = item.FencingToken + 1
	}
	wantError(t, usher.Release(ctx, hold.HoldID, client.ReleaseParams{FencingTokens: tokens}), "stale_fencing_token", "not_applied")
	if err := usher.Release(ctx, hold.HoldID); err != nil {
		t.Error(err)
	}
}

func TestNullRemovesASetting(t *testing.T) {
	for _, step := range []struct {
		change client.EventChange
		want   string
	}{
		{client.EventChange{Name: nullable.NewNullableWithValue("Tosca")}, "Tosca"},
		{client.EventChange{HoldSeconds: nullable.NewNullableWithValue[int64](600)}, "Tosca"},
		{client.EventChange{Name: nullable.NewNullNullable[string]()}, ""},
	} {
		if changed := must(usher.ChangeEvent(t.Context(), event, step.change)); changed.Name != step.want {
			t.Errorf("%+v: the name is %q", step.change, changed.Name)
		}
	}
}

func TestFiles(t *testing.T) {
	booking := sold(t)
	ticket := must(usher.Tickets(t.Context(), booking.BookingID)).Items[0].Ticket
	for want, response := range map[string]*http.Response{
		"\n" + booking.BookingID + ",": must(usher.Download(t.Context(), "/v1/bookings?format=csv&event_id="+event)),
		"\x89PNG":                      must(usher.TicketCode(t.Context(), ticket, client.TicketCodeParams{Format: "png"})),
	} {
		if body := must(io.ReadAll(response.Body)); !strings.Contains(string(body), want) {
			t.Errorf("%.80q lacks %q", body, want)
		}
		response.Body.Close()
	}
	chart := must(usher.Chart(t.Context(), "hall"))
	if report := must(usher.PutChart(t.Context(), "hall", *chart, client.PutChartParams{DryRun: true})); report.Seats != 300 {
		t.Errorf("the chart that was read is stored as %+v", report)
	}
}
