package fakestripe

import (
	"encoding/json"
	"net/http"
)

// This file builds the fake server's responses, and imitates Stripe's idempotency keys: the response to a POST is stored under its
// key, and replayed to a retry.

// Types of errors.
const (
	invalid     = "invalid_request_error"
	cardError   = "card_error"
	idempotency = "idempotency_error"
)

// apiError is the error object of a response.
type apiError struct {
	Type          string `json:"type"`
	Code          string `json:"code,omitempty"`
	DeclineCode   string `json:"decline_code,omitempty"`
	Param         string `json:"param,omitempty"`
	Message       string `json:"message"`
	PaymentIntent any    `json:"payment_intent,omitempty"`
}

// response is the result of a request. A retry under the same key returns it again.
type response struct {
	status int
	body   []byte
	intent string // the id of the intent in question
	// stored is true if Stripe would store the response under the key. It does not do so for requests that it refused at once.
	stored bool
}

// storedResponse is what an idempotency key replays.
type storedResponse struct {
	request  string // method, path and parameters
	response response
}

func done(intentID string, body any) response {
	return response{http.StatusOK, encode(body), intentID, true}
}

// failed returns an error response. Errors about a parameter are not stored under the key.
func failed(status int, e apiError) response {
	return response{status: status, body: encode(map[string]any{"error": e}), stored: e.Param == ""}
}

func encode(v any) []byte {
	raw, err := json.Marshal(v)
	if err != nil {
		panic(err) // unreachable: v has only strings, numbers and maps
	}
	return raw
}

func (a response) write(w http.ResponseWriter, replayed bool) {
	w.Header().Set("Content-Type", "application/json")
	if replayed {
		w.Header().Set("Idempotent-Replayed", "true")
	}
	w.WriteHeader(a.status)
	_, _ = w.Write(a.body) // the client may have left
}

// requestOf returns the parts of a request that must be equal under the same key.
func requestOf(r *http.Request) string {
	return r.Method + " " + r.URL.Path + "?" + r.Form.Encode()
}

// storeResponse stores a response under a key.
func (s *Server) storeResponse(key string, r *http.Request, a response) {
	if key == "" {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keys[key] = &storedResponse{requestOf(r), a}
}

// ForgetKeys deletes all idempotency keys. Stripe may do so after a day.
func (s *Server) ForgetKeys() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.keys)
}

// respondOnce executes a request once for each idempotency key. replayed is true if it returns the stored response.
func (s *Server) respondOnce(c Call, r *http.Request) (a response, replayed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	keyed := r.Method == http.MethodPost && c.Key != ""
	if earlier := s.keys[c.Key]; keyed && earlier != nil {
		if earlier.request != requestOf(r) {
			return failed(http.StatusBadRequest, apiError{Type: idempotency, Message: "the key was used with other parameters"}), false
		}
		return earlier.response, true
	}
	a = s.execute(c, r)
	if keyed && a.stored {
		s.keys[c.Key] = &storedResponse{requestOf(r), a}
	}
	return a, false
}
