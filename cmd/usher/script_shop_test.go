package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/usherhq/usher/engine/payment/signed"
)

var typeOf = regexp.MustCompile(`"type":"[^"]*"`)

// startShop starts a shop's receiver of webhooks. If the file NAME.status exists, it answers with the
// status in that file. Otherwise it accepts messages, and writes their ids and types into NAME.taken. A message
// that is not signed with one of the SECRETS gets a 401.
func startShop(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: shop NAME SECRETS")
	}
	var secrets []signed.Secret
	for _, line := range strings.Fields(ts.ReadFile(args[1])) {
		s, err := signed.ParseSecret(line)
		ts.Check(err)
		secrets = append(secrets, s)
	}
	status, taken := ts.MkAbs(args[0]+".status"), ts.MkAbs(args[0]+".taken")
	ts.Check(os.WriteFile(taken, nil, 0o600))
	var mu sync.Mutex
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		id, err := signed.Verify(secrets, r.Header, body, time.Now())
		if err != nil {
			http.Error(w, err.Error(), http.StatusUnauthorized)
			return
		}
		if raw, err := os.ReadFile(status); err == nil {
			code, err := strconv.Atoi(strings.TrimSpace(string(raw)))
			if err != nil {
				code = http.StatusInternalServerError
			}
			http.Error(w, "no such event", code)
			return
		}
		f, err := os.OpenFile(taken, os.O_APPEND|os.O_WRONLY, 0)
		if err == nil {
			_, err = fmt.Fprintln(f, id, string(typeOf.Find(body)))
			_ = f.Close() // the write has succeeded or failed already
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
	ts.Defer(s.Close)
	ts.Setenv(args[0], s.URL)
}
