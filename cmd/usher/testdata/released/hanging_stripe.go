// This program serves the fake of Stripe for make_killed.sh, and prints its address. Each new payment hangs at the next step of plan,
// and so do all its later requests. The file stuck gets a line for each such payment, and the file requests a line of JSON for each
// request that had an effect.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"

	"github.com/usherhq/usher/internal/fakestripe"
)

// step is a call whose request is lost or, if executed is set, whose response.
type step struct {
	op       fakestripe.Op
	executed bool
}

var plan = []step{
	{fakestripe.Refund, false}, {fakestripe.Refund, true},
	{fakestripe.Capture, false}, {fakestripe.Capture, true},
	{fakestripe.Confirm, false}, {fakestripe.Confirm, true},
}

type request struct{ Path, Key, Form string }

var (
	mu       sync.Mutex
	hangsAt  = map[string]step{} // by intent
	stuck    = map[string]bool{}
	received = map[string]request{} // by idempotency key
)

func main() {
	stripe := fakestripe.New(fakestripe.Config{Before: before, After: after})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		check(r.ParseForm())
		key := r.Header.Get("Idempotency-Key")
		mu.Lock()
		received[key] = request{r.URL.Path, key, r.PostForm.Encode()}
		mu.Unlock()
		stripe.ServeHTTP(w, r)
	}))
	fmt.Println(server.URL)
	select {}
}

func before(c fakestripe.Call) fakestripe.Fault {
	mu.Lock()
	defer mu.Unlock()
	return hang(c, false)
}

func after(c fakestripe.Call) fakestripe.Fault {
	mu.Lock()
	defer mu.Unlock()
	if _, known := hangsAt[c.Intent]; !known && c.Op == fakestripe.Create {
		hangsAt[c.Intent] = plan[len(hangsAt)]
	}
	if c.Key != "" {
		line, err := json.Marshal(received[c.Key])
		check(err)
		appendLine("requests", string(line))
	}
	return hang(c, true)
}

func hang(c fakestripe.Call, executed bool) fakestripe.Fault {
	if !stuck[c.Intent] && hangsAt[c.Intent] == (step{c.Op, executed}) {
		stuck[c.Intent] = true
		appendLine("stuck", c.Intent)
	}
	if stuck[c.Intent] {
		return fakestripe.Fault{Kind: fakestripe.Hang}
	}
	return fakestripe.Fault{}
}

func appendLine(name, line string) {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	check(err)
	_, err = fmt.Fprintln(f, line)
	check(err)
	check(f.Close())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
