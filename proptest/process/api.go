package process

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

const RequestTimeout = 20 * time.Second

// client keeps a connection for each buyer of the largest crowd.
var client = &http.Client{Timeout: RequestTimeout, Transport: &http.Transport{MaxIdleConnsPerHost: 256}}

// API is the HTTP client of all tests. It may be used concurrently.
type API struct {
	Base    string   // http://host:port
	Sockets *Sockets // if not nil, calls with JSON go over websockets
	Secret  string   // the API key for requests that have none, and for the websockets
}

type Request struct {
	Method, Path, Body string
	MediaType          string // of Body; empty means JSON
	Key                string
	Secret             string
	Admission          string
	Header             map[string]string // further headers; only over HTTP
}

func Get(path string) Request { return Request{Method: http.MethodGet, Path: path} }

func Post(path, body string) Request { return Request{Method: http.MethodPost, Path: path, Body: body} }

// call returns the request as a call of a batch or a websocket.
func (w *Request) call() map[string]any {
	call := map[string]any{"call": w.Method + " " + w.Path}
	if w.Body != "" {
		call["body"] = json.RawMessage(w.Body)
	}
	if w.Key != "" {
		call["idempotency_key"] = w.Key
	}
	if w.Admission != "" {
		call["headers"] = map[string]string{"Admission-Token": w.Admission}
	}
	return call
}

type Response struct {
	Status int
	Body   string
	Header http.Header // nil in a batch and over a websocket
}

// Do sends a request. An error means that there was no response.
func (a API) Do(request Request) (Response, error) {
	if a.Sockets != nil && request.MediaType == "" {
		return a.Sockets.do(a, request)
	}
	req, err := http.NewRequest(request.Method, a.Base+request.Path, strings.NewReader(request.Body))
	if err != nil {
		return Response{}, err
	}
	if request.Body != "" {
		req.Header.Set("Content-Type", cmp.Or(request.MediaType, "application/json"))
	}
	if request.Key != "" {
		// The header is in lower case on purpose. With the canonical Idempotency-Key, Go's client silently retries after a broken
		// connection, and the second response does not show how the first request ended.
		req.Header["idempotency-key"] = []string{request.Key}
	}
	if secret := cmp.Or(request.Secret, a.Secret); secret != "" {
		req.Header.Set("Authorization", "Bearer "+secret)
	}
	if request.Admission != "" {
		req.Header.Set("Admission-Token", request.Admission)
	}
	for name, value := range request.Header {
		req.Header.Set(name, value)
	}
	res, err := client.Do(req)
	if err != nil {
		return Response{}, err
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(res.Body)
	return Response{res.StatusCode, string(raw), res.Header}, err
}

// ErrNotFound is the error of [API.Expect] for an unexpected status 404.
var ErrNotFound = errors.New("status 404")

// Expect returns an error unless the response has the status. It decodes the body into into, unless that is nil.
func (a API) Expect(status int, request Request, into any) (Response, error) {
	res, err := a.Do(request)
	switch {
	case err != nil:
	case res.Status == status && into != nil:
		err = json.Unmarshal([]byte(res.Body), into)
	case res.Status == status:
	case res.Status == http.StatusNotFound:
		err = fmt.Errorf("%w: %s", ErrNotFound, res.Body)
	default:
		err = fmt.Errorf("status %d, want %d: %.600s", res.Status, status, res.Body)
	}
	if err != nil {
		err = fmt.Errorf("%s %s%s %.200s: %w", request.Method, a.Base, request.Path, request.Body, err)
	}
	return res, err
}

// Must is Expect that fails the test. Only the test's own goroutine may call it.
func (a API) Must(t testing.TB, status int, request Request, into any) Response {
	t.Helper()
	res, err := a.Expect(status, request, into)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

func (a API) Read(path string, into any) error {
	_, err := a.Expect(http.StatusOK, Get(path), into)
	return err
}

type SeatStatus struct {
	SeatID string `json:"seat_id"`
	Status string `json:"status"`
}

func (a API) Seats(event string) ([]SeatStatus, error) {
	var m struct{ Seats []SeatStatus }
	err := a.Read("/v1/events/"+event+"/seats", &m)
	return m.Seats, err
}

// ErrBadBatch means that a server accepted a batch, but did not return one response for each call.
var ErrBadBatch = errors.New("the response to a batch is malformed")

// Batch always returns one response for each request. If the batch is refused as a whole, each is that refusal.
func (a API) Batch(requests []Request) ([]Response, error) {
	calls := make([]map[string]any, len(requests))
	answers := make([]Response, len(requests))
	for i := range requests {
		calls[i] = requests[i].call()
	}
	body, err := json.Marshal(map[string]any{"calls": calls})
	if err != nil {
		return answers, err
	}
	whole, err := a.Do(Post("/v1/batch", string(body)))
	if err != nil || whole.Status != http.StatusOK {
		return slices.Repeat([]Response{whole}, len(requests)), err
	}
	var batch struct {
		Answers []struct {
			Status int
			Body   json.RawMessage
		}
	}
	if json.Unmarshal([]byte(whole.Body), &batch) != nil || len(batch.Answers) != len(requests) {
		return answers, fmt.Errorf("%w: %.300s", ErrBadBatch, whole.Body)
	}
	for i, one := range batch.Answers {
		answers[i] = Response{Status: one.Status, Body: string(one.Body)}
	}
	return answers, nil
}

// Identity returns the fields of a response that must be the same in each retry.
func (a Response) Identity() string {
	var v struct {
		HoldID    string   `json:"hold_id"`
		BookingID string   `json:"booking_id"`
		SeatIDs   []string `json:"seat_ids"`
		Token     uint64   `json:"fencing_token"`
		Expires   string   `json:"expires_at"`
		Version   uint64   `json:"version"`
	}
	if a.Body != "" {
		if err := json.Unmarshal([]byte(a.Body), &v); err != nil {
			return a.Body
		}
	}
	if isHold := v.Token != 0; isHold { // a retry shows whether the hold has been booked since
		v.BookingID = ""
	}
	return fmt.Sprint(v)
}

type Hold struct {
	HoldID    string    `json:"hold_id"`
	EventID   string    `json:"event_id"`
	SeatIDs   []string  `json:"seat_ids"`
	HolderID  string    `json:"holder_id"`
	Status    string    `json:"status"`
	Token     uint64    `json:"fencing_token"`
	ExpiresAt time.Time `json:"expires_at"`
	Items     []Night   `json:"items"` // set for a stay, which is a hold over several events

	BookingID string `json:"-"` // set by the test when the hold is booked
}

type Night struct {
	EventID string   `json:"event_id"`
	SeatIDs []string `json:"seat_ids"`
	Token   uint64   `json:"fencing_token,omitempty"` // once it is granted
}

func (n Night) Equal(o Night) bool {
	return n.EventID == o.EventID && n.Token == o.Token && slices.Equal(n.SeatIDs, o.SeatIDs)
}
