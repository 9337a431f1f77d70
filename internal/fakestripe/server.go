package fakestripe

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Config says how a Server behaves. The zero Config produces no faults.
type Config struct {
	// Before and After, if set, choose a fault before and after each request is handled. They are called concurrently.
	Before, After func(Call) Fault
	Webhook       Webhook
	Limits        Limits
}

type Call struct {
	N      int64 // from 1
	Op     Op
	Intent string // empty for Create
	Charge string // metadata[usher_charge] of the intent
	Key    string // Idempotency-Key
}

type Op string

const (
	Create      Op = "create"
	Retrieve    Op = "retrieve"
	Confirm     Op = "confirm"
	Capture     Op = "capture"
	Cancel      Op = "cancel"
	Refund      Op = "refund"
	ListRefunds Op = "list_refunds"

	UpdateRefund Op = "update_refund"
	ListEvents   Op = "list_events"
	ListDisputes Op = "list_disputes"
	ListIntents  Op = "list_intents"

	SearchIntents Op = "search_intents"
)

// Fault is what goes wrong with a request. The Server first waits for Delay, then applies Kind.
type Fault struct {
	Kind  Kind
	Delay time.Duration
	After time.Duration // sent as Retry-After; 0: no such header
}

type Kind int

// A fault from Config.Before leaves the request without effect. One from Config.After only loses the response.
const (
	None        Kind = iota
	Hang             // no response until the client disconnects
	Fail             // 500, not stored
	FailKept         // 500, stored under the idempotency key and replayed
	Drop             // the connection is closed without a response
	Busy             // 409: another request uses the key
	Limited          // 429 of a rate limiter
	Locked           // 429: another request works on the object
	LockedKept       // the same, stored under the idempotency key and replayed
	Unprocessed      // 402 processing_error, stored under the idempotency key and replayed
)

// Server is an http.Handler that imitates Stripe. Close it after use.
type Server struct {
	cfg    Config
	closed chan struct{}
	outbox *outbox

	mu      sync.Mutex
	calls   int64
	ids     int64
	intents map[string]*intent
	order   []*intent
	keys    map[string]*storedResponse
	usage   usage
	events  []storedEvent
}

func New(cfg Config) *Server {
	s := &Server{cfg: cfg, closed: make(chan struct{}), intents: map[string]*intent{}, keys: map[string]*storedResponse{}}
	s.usage = usage{endpoints: map[Op][]time.Time{}, refused: map[string]int{}}
	if cfg.Webhook.URL != "" {
		s.outbox = newOutbox(cfg.Webhook)
	}
	return s
}

// Close ends hanging requests, drops unsent events, and waits for those in flight.
func (s *Server) Close() {
	s.mu.Lock()
	select {
	case <-s.closed:
	default:
		close(s.closed)
	}
	s.mu.Unlock()
	if s.outbox != nil {
		s.outbox.close()
	}
}

func (s *Server) Drain() {
	if s.outbox != nil {
		s.outbox.drain()
	}
}

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !strings.HasPrefix(r.Header.Get("Authorization"), "Bearer sk_") {
		failed(http.StatusUnauthorized, apiError{Type: invalid, Message: "no API key"}).write(w, false)
		return
	}
	// Read the body first: only then does the HTTP server notice that a client disconnects.
	if err := r.ParseForm(); err != nil {
		failed(http.StatusBadRequest, apiError{Type: invalid, Message: err.Error()}).write(w, false)
		return
	}
	c, ok := s.call(r)
	if !ok {
		failed(http.StatusNotFound, apiError{Type: invalid, Message: "unrecognized request URL " + r.Method + " " + r.URL.Path}).write(w, false)
		return
	}
	if reason := s.limited(c.Op, time.Now()); reason != "" {
		tooMany(w, reason)
		return
	}
	defer s.requestEnded()
	if s.cfg.Before != nil && s.applyFault(w, r, c, s.cfg.Before(c)) {
		return
	}

	a, replayed := s.respondOnce(c, r)
	if s.cfg.After != nil {
		c.Intent = cmp.Or(c.Intent, a.intent)
		if s.applyFault(w, r, c, s.cfg.After(c)) {
			return
		}
	}
	a.write(w, replayed)
}

// applyFault returns true if the fault replaces the response.
func (s *Server) applyFault(w http.ResponseWriter, r *http.Request, c Call, f Fault) bool {
	if f.Delay > 0 {
		timer := time.NewTimer(f.Delay)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-r.Context().Done():
		case <-s.closed:
		}
	}
	if f.After > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(f.After.Seconds())))
	}
	switch f.Kind {
	case None:
		return false
	case Hang:
		select {
		case <-r.Context().Done():
		case <-s.closed:
		}
		panic(http.ErrAbortHandler)
	case Drop:
		panic(http.ErrAbortHandler)
	case Busy:
		failed(http.StatusConflict, apiError{Type: invalid, Code: "idempotency_key_in_use", Message: "another request uses the key"}).write(w, false)
	case Limited:
		tooMany(w, "global-rate")
	case Locked, LockedKept:
		a := failed(http.StatusTooManyRequests, apiError{Type: invalid, Code: "lock_timeout", Message: "another request accesses the object"})
		if f.Kind == LockedKept {
			s.storeResponse(c.Key, r, a)
		}
		a.write(w, false)
	case Unprocessed:
		a := failed(http.StatusPaymentRequired, apiError{Type: cardError, Code: "processing_error", Message: "An error occurred while processing the card."})
		s.storeResponse(c.Key, r, a)
		a.write(w, false)
	case Fail, FailKept:
		a := failed(http.StatusInternalServerError, apiError{Type: "api_error", Message: "something went wrong"})
		if f.Kind == FailKept {
			s.storeResponse(c.Key, r, a)
		}
		a.write(w, false)
	default:
		panic(fmt.Sprintf("fakestripe: no such fault: %d", f.Kind))
	}
	return true
}

func (s *Server) call(r *http.Request) (c Call, ok bool) {
	path, ok := strings.CutPrefix(r.URL.Path, "/v1/")
	if !ok {
		return Call{}, false
	}
	switch r.Method {
	case http.MethodGet:
		c, ok = getCall(path, r.Form)
	case http.MethodPost:
		c, ok = postCall(path, r.PostForm)
	default:
		ok = false
	}
	if !ok {
		return Call{}, false
	}
	c.Key = r.Header.Get("Idempotency-Key")

	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls++
	c.N = s.calls
	if pi := s.intents[c.Intent]; pi != nil {
		c.Charge = pi.metadata["usher_charge"]
	}
	return c, true
}

func getCall(path string, query url.Values) (c Call, ok bool) {
	switch path {
	case "payment_intents":
		return Call{Op: ListIntents}, true
	case "payment_intents/search":
		return Call{Op: SearchIntents}, true
	case "refunds":
		return Call{Op: ListRefunds, Intent: query.Get("payment_intent")}, true
	case "events":
		return Call{Op: ListEvents}, true
	case "disputes":
		return Call{Op: ListDisputes}, true
	}
	if segments := strings.Split(path, "/"); len(segments) == 2 && segments[0] == "payment_intents" {
		return Call{Op: Retrieve, Intent: segments[1]}, true
	}
	return Call{}, false
}

func postCall(path string, form url.Values) (c Call, ok bool) {
	segments := strings.Split(path, "/")
	switch {
	case path == "payment_intents":
		return Call{Op: Create, Charge: form.Get("metadata[usher_charge]")}, true
	case path == "refunds":
		return Call{Op: Refund, Intent: form.Get("payment_intent")}, true
	case len(segments) == 2 && segments[0] == "refunds":
		return Call{Op: UpdateRefund}, true
	case len(segments) == 3 && segments[0] == "payment_intents":
		op := Op(segments[2])
		return Call{Op: op, Intent: segments[1]}, op == Confirm || op == Capture || op == Cancel
	}
	return Call{}, false
}

var errNotPending = errors.New("fakestripe: the intent does not require action")

// Authenticate acts for the buyer at the bank.
func (s *Server) Authenticate(intentID string, ok bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	pi := s.intents[intentID]
	if pi == nil || pi.status != requiresAction {
		return errNotPending
	}
	switch {
	case ok:
		s.authorize(pi)
	case pi.isRedirect():
		s.decline(pi, apiError{Type: invalid, Code: "payment_intent_payment_attempt_failed", Message: "The customer did not complete the payment."})
	default:
		s.decline(pi, apiError{Type: cardError, Code: "payment_intent_authentication_failure", Message: "The buyer was not authenticated."})
	}
	return nil
}
