package webhooks

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment/signed"
)

func TestRetryAfter(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 5, 1, 10, 0, 0, 0, time.UTC)
	date := func(after time.Duration) string { return now.Add(after).Format(http.TimeFormat) }
	for _, c := range []struct {
		text, date string
		want       time.Duration
	}{
		{"", "", 0},
		{"0", "", 0},
		{" 120 ", "", 2 * time.Minute},
		{"3600", "", time.Hour},
		{"3601", "", MaxWait},
		{"99999999999999999999999", "", MaxWait},
		{"-5", "", 0},
		{"1.5", "", 0},
		{"soon", "", 0},
		{date(90 * time.Second), "", 90 * time.Second},
		{date(-time.Hour), "", 0},
		{date(24 * time.Hour), "", MaxWait},
		{"Saturday, 01-May-27 10:00:30 GMT", "", 30 * time.Second},    // the old format of RFC 850
		{date(time.Hour), date(time.Hour - time.Minute), time.Minute}, // the receiver's clock is ahead
		{date(time.Minute), "whenever", time.Minute},
	} {
		h := http.Header{"Retry-After": {c.text}, "Date": {c.date}}
		if got := retryAfter(h, now); got != c.want {
			t.Errorf("Retry-After %q at %q: %v, want %v", c.text, c.date, got, c.want)
		}
	}
}

// TestAnswers: what each status means, with and without a Retry-After.
func TestAnswers(t *testing.T) {
	t.Parallel()
	var answer atomic.Pointer[http.HandlerFunc]
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { (*answer.Load())(w, r) }))
	defer s.Close()
	sender := NewSender(Hook{URL: s.URL, Secrets: []signed.Secret{secret(t, "a")}}, time.Minute)
	defer sender.Close()
	send := func(h http.HandlerFunc) error {
		answer.Store(&h)
		return sender.Send(t.Context(), "msg_1", time.Now(), []byte(`{}`))
	}
	refuses := map[int]bool{400: true, 401: true, 403: true, 404: true, 405: true, 413: true, 415: true, 418: true, 422: true, 451: true}
	fails := map[int]bool{408: true, 409: true, 425: true, 500: true, 501: true, 502: true, 503: true, 504: true}
	for _, status := range []int{301, 302, 307, 400, 401, 403, 404, 405, 408, 409, 413, 415, 418, 422, 425, 429, 451, 500, 501, 502, 503, 504} {
		for _, wait := range []time.Duration{0, 7 * time.Second} {
			err := send(func(w http.ResponseWriter, _ *http.Request) {
				if wait > 0 {
					w.Header().Set("Retry-After", "7")
				}
				w.WriteHeader(status)
			})
			var a *AnswerError
			if !errors.As(err, &a) || a.Status != status || a.Wait != wait || a.Refuses() != (refuses[status] && wait == 0) || Unreachable(err) ||
				a.Fails() != (fails[status] && wait == 0) {
				t.Errorf("%d, Retry-After %v: %+v, refuses: %v, fails: %v", status, wait, err, a.Refuses(), a.Fails())
			}
		}
	}
	for _, c := range []struct{ kind, text, want string }{
		{"application/json", "{\"error\":\n\t\"no such event\"}\n", `the receiver responded with 422: {"error":  "no such event"}`},
		{"text/plain; charset=utf-8", "no \x1b[31msuch\x00 event \xff", "the receiver responded with 422: no [31msuch event"},
		{"text/html", "<!DOCTYPE html>", "the receiver responded with 422"},
		{"text/plain", strings.Repeat("x", 1000), "the receiver responded with 422: " + strings.Repeat("x", 200) + "…"},
		{"text/plain", strings.Repeat("é", 101) + "x", "the receiver responded with 422: " + strings.Repeat("é", 100) + "…"},
	} {
		err := send(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", c.kind)
			w.WriteHeader(http.StatusUnprocessableEntity)
			_, _ = fmt.Fprint(w, c.text)
		})
		if err == nil || err.Error() != c.want {
			t.Errorf("%s %q: %q, want %q", c.kind, c.text, err, c.want)
		}
	}
}

// TestUnreachable distinguishes a receiver that cannot be connected to from one that closes the connection.
func TestUnreachable(t *testing.T) {
	t.Parallel()
	s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer s.Close()
	sender := NewSender(Hook{URL: s.URL, Secrets: []signed.Secret{secret(t, "a")}}, time.Minute)
	defer sender.Close()
	if err := sender.Send(t.Context(), "msg_1", time.Now(), nil); err == nil || Unreachable(err) {
		t.Errorf("one that hangs up: %v", err)
	}
	s.Close()
	if err := sender.Send(t.Context(), "msg_1", time.Now(), nil); !Unreachable(err) {
		t.Errorf("one that is not there: %v", err)
	}
}

// TestSendsOverAConnectionThatWasClosed: a receiver may close an idle connection just when the
// next message is on its way. This is not a failure.
func TestSendsOverAConnectionThatWasClosed(t *testing.T) {
	t.Parallel()
	var taken atomic.Int32
	var hungUp atomic.Bool
	var connections sync.Map
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, used := connections.LoadOrStore(r.RemoteAddr, true); used && hungUp.CompareAndSwap(false, true) {
			panic(http.ErrAbortHandler) // hangs up without an answer
		}
		if r.Header.Values("Idempotency-Key") != nil {
			t.Error("the receiver gets a header that is none")
		}
		taken.Add(1)
	}))
	defer s.Close()
	sender := NewSender(Hook{URL: s.URL, Secrets: []signed.Secret{secret(t, "a")}}, time.Minute)
	defer sender.Close()
	// As a rule the second message uses the first one's connection. On a busy machine net/http may open another.
	var sent int32
	for ; !hungUp.Load() && sent < 20; sent++ {
		if err := sender.Send(t.Context(), fmt.Sprint("msg_", sent), time.Now(), []byte(`{}`)); err != nil {
			t.Fatalf("message %d: %v", sent, err)
		}
	}
	if !hungUp.Load() || taken.Load() != sent {
		t.Errorf("%d of %d messages were taken; the receiver hung up: %v", taken.Load(), sent, hungUp.Load())
	}
}

// TestAnswerTextHasNoSecrets: many servers repeat the path or the query that they refuse.
func TestAnswerTextHasNoSecrets(t *testing.T) {
	t.Parallel()
	const path, token = "pa7h-of-the-shop", "t0ken of the shop"
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusNotFound)
		_, _ = fmt.Fprintf(w, `{"error":"Not Found","path":%q,"uri":"%s","parts":%q,"secret":"whsec_%s","pad":"%s %s"}`,
			r.URL.Path, r.RequestURI, r.URL.Query(), strings.Repeat("a", 32), strings.Repeat("x", 60), path)
	}))
	defer s.Close()
	sender := NewSender(Hook{URL: s.URL + "/hooks/" + path + "?key=t0ken+of+the+shop", Secrets: []signed.Secret{secret(t, "a")}}, time.Minute)
	defer sender.Close()
	err := sender.Send(t.Context(), "msg_1", time.Now(), []byte(`{}`))
	if err == nil || !strings.Contains(err.Error(), `404: {"error":"Not Found"`) {
		t.Fatalf("%v, want the status and what the receiver says", err)
	}
	for _, piece := range []string{"pa7h", "t0ken", "aaaa"} {
		if strings.Contains(err.Error(), piece) {
			t.Errorf("it has %q: %v", piece, err)
		}
	}
}
