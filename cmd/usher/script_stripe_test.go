package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/usherhq/usher/internal/fakestripe"
)

// startStripe starts a fake of Stripe that has executed the requests in a file of testdata/released. It thus has the payments and the
// idempotency keys that a release left behind. GET /totals returns its fakestripe.Totals.
func startStripe(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: stripe NAME FILE")
	}
	stripe := fakestripe.New(fakestripe.Config{})
	for line := range strings.Lines(ts.ReadFile(args[1])) {
		var stored struct{ Path, Key, Form string }
		ts.Check(json.Unmarshal([]byte(line), &stored))
		r := httptest.NewRequest(http.MethodPost, stored.Path, strings.NewReader(stored.Form))
		r.Header = http.Header{
			"Authorization": {"Bearer sk_test_released"}, "Content-Type": {"application/x-www-form-urlencoded"}, "Idempotency-Key": {stored.Key},
		}
		response := httptest.NewRecorder()
		stripe.ServeHTTP(response, r)
		if response.Code != http.StatusOK {
			ts.Fatalf("%s: %d %s", line, response.Code, response.Body)
		}
	}

	routes := http.NewServeMux()
	routes.Handle("/", stripe)
	routes.HandleFunc("GET /totals", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(stripe.Totals()) // the script notices if this fails
	})
	server := httptest.NewServer(routes)
	ts.Defer(server.Close)
	ts.Defer(stripe.Close)
	ts.Setenv(args[0], server.URL)
}
