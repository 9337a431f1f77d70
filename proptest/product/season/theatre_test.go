//go:build slow

package season

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/proptest/process"
)

// theatre is a box office with three nodes and a payment provider.
type theatre struct {
	t        *testing.T
	cluster  *process.Cluster
	provider *provider
	ledger   ledger
	stalls   map[string]int64 // by event: the price of the stalls, in cents, after raiseStalls
	feed     feedReader
	gala     int // how many bookings the gala has when it is cancelled

	calls atomic.Int64 // numbers the idempotency keys, and chooses the nodes in turn
}

func openTheatre(t *testing.T, gala int) *theatre {
	th := &theatre{t: t, gala: gala, stalls: map[string]int64{}, provider: newProvider(t), feed: feedReader{bookings: map[string]booking{}}}
	th.cluster = process.Start(t, process.Config{Flags: th.provider.flags})
	return th
}

// mishap is the value of a panic that ends an act. Buyers are goroutines, and those must not call t.Fatal.
type mishap string

// need ends the act unless ok is true.
func need(ok bool, format string, args ...any) {
	if !ok {
		panic(mishap(fmt.Sprintf(format, args...)))
	}
}

// attempt runs f, and fails the test if f ends with a mishap.
func (th *theatre) attempt(f func()) {
	defer func() {
		switch v := recover().(type) {
		case nil:
		case mishap:
			th.t.Error(v)
		default:
			panic(v)
		}
	}()
	f()
}

// atOnce is how many buyers call at the same time.
const atOnce = 24

// together calls f with 0 to n-1, several at a time, and waits for all.
func (th *theatre) together(n int, f func(i int)) {
	var all errgroup.Group
	all.SetLimit(atOnce)
	for i := 0; i < n && !th.t.Failed(); i++ {
		all.Go(func() error {
			th.attempt(func() { f(i) })
			return nil
		})
	}
	_ = all.Wait() // attempt reports to t
	need(!th.t.Failed(), "not all of %d callers came to their end", n)
}

// waitFor polls check until it reports true. After a timeout, the act ends with what check saw last.
func waitFor(what string, check func() (saw any, ok bool)) {
	err := process.Poll(func() error {
		saw, ok := check()
		return process.Unless(ok, "%+v", saw)
	})
	need(err == nil, "waiting for %s: %v", what, err)
}

// object is a JSON object in a request.
type object = map[string]any

// answer is what a call was answered.
type answer struct {
	process.Response
	call string // the request, for messages
	Code string // of an error
}

// call makes a request at the next node. route is a method and a path, such as "POST /v1/events".
func (th *theatre) call(route string, body object) answer { return th.callAt(-1, route, body) }

// callAt makes a request as a careful shop does. While there is no result, it retries the request with the same idempotency key,
// at the next node. It begins at the node with the given index, or at any node if that is negative.
func (th *theatre) callAt(node int, route string, body object) answer {
	var w process.Request
	w.Method, w.Path, _ = strings.Cut(route, " ")
	n := int(th.calls.Add(1))
	if node < 0 {
		node = n
	}
	if w.Method != http.MethodGet {
		w.Key = fmt.Sprint("season-", n)
	}
	if body != nil {
		text, err := json.Marshal(body)
		need(err == nil, "%s: %v", route, err)
		w.Body = string(text)
	}
	a := answer{call: fmt.Sprintf("%s %.300s", route, w.Body)}
	waitFor("the result of "+a.call, func() (any, bool) {
		api := th.cluster.Nodes[node%len(th.cluster.Nodes)].Public()
		node++
		var err error
		a.Response, err = api.Do(w)
		if err != nil {
			return err, false
		}
		paying := a.Status == http.StatusAccepted && strings.HasPrefix(w.Path, "/v1/bookings")
		return a.Response, a.Status != http.StatusServiceUnavailable && !paying
	})
	if a.Status >= http.StatusBadRequest {
		var problem struct{ Code string }
		a.into(a.Status, &problem)
		a.Code = problem.Code
	}
	return a
}

// read gets what a path shows after all writes that were answered, whichever node is asked.
func (th *theatre) read(path string, into any) {
	th.call("GET "+withQuery(path, "consistency=linearizable"), nil).into(http.StatusOK, into)
}

// readPages gets the items of all pages of a list.
func readPages[T any](th *theatre, path string) (all []T) {
	for after := ""; ; {
		var page struct {
			Items []T
			Next  string
		}
		th.read(withQuery(path, "limit=1000"+after), &page)
		all = append(all, page.Items...)
		if page.Next == "" {
			return all
		}
		after = "&after=" + page.Next
	}
}

func withQuery(path, query string) string {
	if strings.Contains(path, "?") {
		return path + "&" + query
	}
	return path + "?" + query
}

// is ends the act unless the response has the status.
func (a answer) is(status int) {
	need(a.Status == status, "%s: %d %.600s, want %d", a.call, a.Status, a.Body, status)
}

// into decodes the response, which must have the status.
func (a answer) into(status int, v any) {
	a.is(status)
	err := json.Unmarshal([]byte(a.Body), v)
	need(err == nil, "%s: %v in %.600s", a.call, err, a.Body)
}

// refused ends the act unless the response is an error with the code.
func (a answer) refused(code string) {
	need(a.Code == code, "%s: %d %.600s, want %s", a.call, a.Status, a.Body, code)
}
