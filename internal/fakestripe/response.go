package fakestripe

import (
	"encoding/json"
	"net/http"
)

const (
	invalid     = "invalid_request_error"
	cardError   = "card_error"
	idempotency = "idempotency_error"
)

type apiError struct {
	Type          string `json:"type"`
	Code          string `json:"code,omitempty"`
	DeclineCode   string `json:"decline_code,omitempty"`
	Param         string `json:"param,omitempty"`
	Message       string `json:"message"`
	PaymentIntent any    `json:"payment_intent,omitempty"`
}

type response struct {
	status int
	body   []byte
	intent string
	// stored is false for a request that Stripe refuses at once, and does not store under its key.
	stored bool
}

type storedResponse struct {
	request  string
	response response
}

func done(intentID string, body any) response {
	return response{http.StatusOK, encode(body), intentID, true}
}

func failed(status int, e apiError) response {
	return response{status: status, body: encode(map[string]any{"error": e}), stored: e.Param == ""}
}

func encode(v any) []byte {
	raw, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return raw
}

func (a response) write(w http.ResponseWriter, replayed bool) {
	w.Header().Set("Content-Type", "application/json")
	if replayed {
		w.Header().Set("Idempotent-Replayed", "true")
	}
	w.WriteHeader(a.status)
	_, _ = w.Write(a.body)
}

// requestOf returns what a retry must not change. Stripe does not document whether that includes the API version, so Usher must
// not rely on either.
func requestOf(r *http.Request) string {
	return versionOf(r) + " " + r.Method + " " + r.URL.Path + "?" + r.Form.Encode()
}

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
