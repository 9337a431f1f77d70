package process

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"
)

// maxClients is the largest number of simultaneous calls to a node.
const maxClients = 24

// API calls a server.
type API struct {
	Base    string // may change with each start, while no client is at work
	Client  *http.Client
	Sockets *Sockets // if not nil, calls with JSON go over websockets
}

// Request is a request to the API. It can be repeated if it has a key. Secret is that of the caller's key; empty: none.
// Admission is the token from a waiting room.
type Request struct{ Method, Path, MediaType, Body, Key, Secret, Admission string }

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

// Answer is the server's answer, whatever its status.
type Answer struct {
	Status int
	Body   string
}

// Do sends a request. An error means that there was no answer.
func (a *API) Do(w Request) (Answer, error) {
	if a.Sockets != nil && w.MediaType == "" {
		return a.Sockets.do(a.Base, w)
	}
	req, err := http.NewRequest(w.Method, a.Base+w.Path, strings.NewReader(w.Body))
	if err != nil {
		return Answer{}, err
	}
	if w.MediaType == "" {
		w.MediaType = "application/json"
	}
	if w.Body != "" {
		req.Header.Set("Content-Type", w.MediaType)
	}
	if w.Key != "" {
		// If Go's client finds this header in its own spelling, it repeats a request by itself
		// after a broken connection. The tests have to make the repetition themselves, because
		// the answer to a second request does not show how the first one ended.
		req.Header["idempotency-key"] = []string{w.Key}
	}
	if w.Secret != "" {
		req.Header.Set("Authorization", "Bearer "+w.Secret)
	}
	if w.Admission != "" {
		req.Header.Set("Admission-Token", w.Admission)
	}
	res, err := a.Client.Do(req)
	if err != nil {
		return Answer{}, err
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(res.Body)
	return Answer{res.StatusCode, string(raw)}, err
}

// ErrBadBatch means that a server accepted a batch, but its response does not have one answer for each call.
var ErrBadBatch = errors.New("the response to a batch is malformed")

// Batch sends requests as one batch. It always returns one answer for each: that of the batch, if it was refused as a whole.
func (a *API) Batch(requests []Request) ([]Answer, error) {
	calls, answers := make([]map[string]any, len(requests)), make([]Answer, len(requests))
	for i := range requests {
		calls[i] = requests[i].call()
	}
	body, err := json.Marshal(map[string]any{"calls": calls})
	if err != nil {
		return answers, err
	}
	whole, err := a.Do(Request{Method: http.MethodPost, Path: "/v1/batch", Body: string(body)})
	if err != nil || whole.Status != http.StatusOK {
		return slices.Repeat([]Answer{whole}, len(requests)), err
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
		answers[i] = Answer{one.Status, string(one.Body)}
	}
	return answers, nil
}

// Identity returns the part of an answer that has to be the same each time; server_time and
// similar fields may differ.
func (a Answer) Identity() string {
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
	return fmt.Sprint(v)
}

// NewAPI returns an API without an address.
func NewAPI() *API {
	return &API{Client: &http.Client{
		Timeout:   20 * time.Second,
		Transport: &http.Transport{MaxIdleConnsPerHost: maxClients},
	}}
}

// Hold is a hold as the API returns it.
type Hold struct {
	HoldID    string    `json:"hold_id"`
	EventID   string    `json:"event_id"`
	SeatIDs   []string  `json:"seat_ids"`
	HolderID  string    `json:"holder_id"`
	Status    string    `json:"status"`
	Token     uint64    `json:"fencing_token"`
	ExpiresAt time.Time `json:"expires_at"`
	Items     []Night   `json:"items"` // of a stay

	BookingID string `json:"-"` // set by the test when the hold is booked
}

// Night is the part of a stay that belongs to one event.
type Night struct {
	EventID string   `json:"event_id"`
	SeatIDs []string `json:"seat_ids"`
	Token   uint64   `json:"fencing_token,omitempty"` // once it is granted
}

// Equal reports whether two nights are the same.
func (n Night) Equal(o Night) bool {
	return n.EventID == o.EventID && n.Token == o.Token && slices.Equal(n.SeatIDs, o.SeatIDs)
}
