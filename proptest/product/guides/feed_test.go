//go:build slow && !race

package guides

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// feedPrograms builds the programs of docs/guides/bookings.md in a separate module, with the dependencies' versions of
// this one.
func feedPrograms(t *testing.T) (follower, receiver string) {
	t.Helper()
	found := blocks(t, "docs/guides/bookings.md", "go")
	if len(found) != 2 {
		t.Fatalf("%d programs in the guide", len(found))
	}
	dir := newModule(t)
	for i, name := range []string{"follower", "receiver"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			t.Fatal(err)
		}
		writeText(t, filepath.Join(dir, name, "main.go"), found[i])
	}
	runProgram(t, dir, "go", "build", "-mod=mod", "-o", dir+"/bin/", "./follower", "./receiver")
	return filepath.Join(dir, "bin", "follower"), filepath.Join(dir, "bin", "receiver")
}

// startProgram starts a program that runs until the test ends.
func startProgram(t *testing.T, name string, args ...string) *testkit.Text {
	t.Helper()
	out := &testkit.Text{}
	c := exec.Command(name, args...)
	c.Stdout = out
	c.Stderr = out
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Process.Kill(); err != nil {
			t.Error(err)
		}
		_ = c.Wait() // it was killed, so the error is expected
	})
	return out
}

func awaitSaid(t *testing.T, out *testkit.Text, want string) {
	t.Helper()
	process.Eventually(t, func() error {
		return process.Unless(out.String() == want, "the program printed\n%s\nwant\n%s", out, want)
	})
}

// TestFeedPrograms runs the example programs of docs/guides/bookings.md for shops. One follows the feed through an
// error, a repeated change and a restore; the other receives webhooks.
func TestFeedPrograms(t *testing.T) {
	t.Parallel()
	follower, receiver := feedPrograms(t)

	item := func(id, kind, booking, status string) string {
		return fmt.Sprintf(`{"id":%q,"type":"booking.%s","data":{"booking_id":%q,"status":%q,"payment_status":"captured"}}`, id, kind, booking, status)
	}
	answers := []struct {
		after  string
		status int
		body   string
	}{
		{"", 200, `{"items":[` + item("msg_1", "created", "b1", "booked") + `,` + item("msg_2", "captured", "b2", "booked") + `],"next":"p1","more":true}`},
		{"p1", 503, `{}`},
		{"p1", 200, `{"items":[` + item("msg_1", "created", "b1", "booked") + `,` + item("msg_3", "cancelled", "b1", "cancelled") + `],"next":"p2","more":false}`},
		{"p2", 410, `{}`},
		{"", 200, `{"items":[` + item("msg_0", "captured", "b1", "booked") + `],"next":"p3","more":false}`},
	}
	var mu sync.Mutex
	n := 0
	ended := make(chan struct{})
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		i := n
		n++
		mu.Unlock()
		if i >= len(answers) {
			<-ended
			return
		}
		a := answers[i]
		if got := r.URL.Query().Get("after"); r.URL.Path != "/v1/feed" || got != a.after {
			t.Errorf("request %d is for %s after %q, want %q", i, r.URL.Path, got, a.after)
		}
		w.WriteHeader(a.status)
		fmt.Fprint(w, a.body)
	}))
	defer s.Close()
	defer close(ended)
	out := startProgram(t, follower, s.URL)
	awaitSaid(t, out, "booking.created b1 booked captured\nbooking.captured b2 booked captured\nthe server says 503 Service Unavailable\n"+
		"booking.cancelled b1 cancelled captured\nreset: from the beginning\nbooking.captured b1 booked captured\n")

	takeHooks(t, receiver)
}

func takeHooks(t *testing.T, receiver string) {
	secrets := []string{"whsec_" + strings.Repeat("b2xk", 8), "whsec_" + strings.Repeat("bmV4", 8), "whsec_" + strings.Repeat("b3Ro", 8)}
	file := filepath.Join(t.TempDir(), "secrets")
	writeText(t, file, secrets[0]+"\n"+secrets[1]+"\n")
	addr := process.FreeAddress(t)
	out := startProgram(t, receiver, addr, file)
	post := func(secret, id string, at time.Time, body string) int {
		s, err := signed.ParseSecret(secret)
		if err != nil {
			t.Fatal(err)
		}
		w := process.Request{Method: http.MethodPost, Path: "/usher", Body: body, Header: map[string]string{}}
		for name, values := range signed.Sign([]signed.Secret{s}, id, at, []byte(body)) {
			w.Header[name] = values[0]
		}
		var res process.Response
		process.Eventually(t, func() (err error) { // until the program listens
			res, err = process.API{Base: "http://" + addr}.Do(w)
			return err
		})
		return res.Status
	}
	captured := `{"type":"booking.captured","timestamp":"2030-05-01T10:00:00Z","data":{"booking_id":"b1"}}`
	for _, c := range []struct {
		what, secret, id string
		age              time.Duration
		body             string
		want             int
	}{
		{"the first", secrets[0], "msg_2", 0, captured, 204},
		{"the same again, with the other secret", secrets[1], "msg_2", 0, captured, 204},
		{"an older one", secrets[1], "msg_1", 0, captured, 204},
		{"another's", secrets[2], "msg_3", 0, captured, 401},
		{"one of an hour ago", secrets[0], "msg_3", time.Hour, captured, 401},
		{"no JSON", secrets[0], "msg_3", 0, "?", 400},
		{"a newer one", secrets[0], "msg_4", 0, strings.Replace(captured, "captured", "refunded", 1), 204},
	} {
		if got := post(c.secret, c.id, time.Now().Add(-c.age), c.body); got != c.want {
			t.Errorf("%s: %d, want %d", c.what, got, c.want)
		}
	}
	awaitSaid(t, out, "webhook: booking.captured b1\nwebhook: booking.refunded b1\n")
}
