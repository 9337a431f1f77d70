//go:build slow

package main

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// secretShop is a node whose provider and receivers of webhooks answer wrongly in all ways. shown has all that people can
// see of it: its output, and its responses.
type secretShop struct {
	t        *testing.T
	dir      string
	secrets  map[string]string // by what they are
	shown    *testkit.Text
	api, ops string
}

const tokenInURL = "us3r-in-a-url"

// rudeProvider is a mock of Stripe that answers each request wrongly, in the next way.
func rudeProvider(t *testing.T) string {
	var asked atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		key := r.Header.Get("Authorization")
		switch asked.Add(1) % 5 {
		case 0:
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = fmt.Fprintf(w, `{"error":{"type":"invalid_request_error","message":"Invalid API Key provided: %s"}}`, key)
		case 1:
			_, _ = fmt.Fprintf(w, "<html>%s", key)
		case 2:
			http.Redirect(w, r, "http://"+tokenInURL+"@127.0.0.1:1/", http.StatusTemporaryRedirect)
		case 3:
			panic(http.ErrAbortHandler)
		case 4:
			w.WriteHeader(http.StatusInternalServerError)
			_, _ = fmt.Fprintf(w, `{"error":{"type":"api_error","message":"%s"}}`, key)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// rudeReceiver refuses messages, and repeats where they were sent to. After the first ones, which are then dead-lettered, it
// answers in other ways, too.
func rudeReceiver(t *testing.T) string {
	var asked atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Location", "http://"+tokenInURL+"@127.0.0.1:1/")
		status := http.StatusNotFound
		if n := asked.Add(1); n > 3 {
			status = []int{http.StatusFound, http.StatusBadGateway, http.StatusNotFound}[n%3]
		}
		w.WriteHeader(status)
		_, _ = fmt.Fprintf(w, `{"error":"Not Found","path":%q,"query":%q}`, r.URL.Path, r.URL.RawQuery)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func (s *secretShop) write(name, text string) string {
	path := filepath.Join(s.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return path
}

// call sends a request, and keeps the response among what is shown, except for what only the caller may see.
func (s *secretShop) call(method, url, body string, headers ...string) string {
	s.t.Helper()
	timeout := time.Minute // only ends a call that hangs
	if strings.Contains(body, `"method":"stripe"`) {
		timeout = 2 * time.Second // the provider lets no checkout end
	}
	ctx, cancel := context.WithTimeout(s.t.Context(), timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		s.t.Fatal(err)
	}
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i+1 < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return "" // a checkout that gets no response from its provider
	}
	defer res.Body.Close()
	raw, _ := io.ReadAll(res.Body) // what came counts
	if !strings.Contains(url, "/queue") && (method != http.MethodPost || !strings.HasSuffix(url, "/v1/keys")) {
		fmt.Fprintf(s.shown, "%s %s: %s\n%s\n", method, url, res.Status, raw)
	}
	return string(raw)
}

// until repeats a request until its response has a text.
func (s *secretShop) until(url, text string) {
	s.t.Helper()
	for end := time.Now().Add(30 * time.Second); !strings.Contains(s.call(http.MethodGet, url, ""), text); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			s.t.Fatalf("%s does not say %q:\n%s", url, text, s.shown)
		}
	}
}

func (s *secretShop) start(args ...string) *exec.Cmd {
	s.t.Helper()
	path, err := exec.LookPath("usher")
	if err != nil {
		s.t.Fatal(err)
	}
	cmd := exec.Command(path, args...)
	cmd.Stderr = s.shown
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		s.t.Fatal(err)
	}
	lines := bufio.NewReader(out)
	first, _ := lines.ReadString('\n') // without a line there are no addresses
	urls := address.FindAllString(first, 2)
	if len(urls) != 2 {
		s.t.Fatalf("it does not serve: %s", s.shown)
	}
	s.api, s.ops = urls[0], urls[1]
	go func() { _, _ = io.Copy(s.shown, lines) }() // ends with the process
	return cmd
}

// search looks for the secrets in all that was shown, also in other notations.
func (s *secretShop) search() {
	s.t.Helper()
	text := s.shown.String()
	for what, secret := range s.secrets {
		forms := []string{secret, hex.EncodeToString([]byte(secret)), base64.StdEncoding.EncodeToString([]byte(secret))}
		if key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_")); err == nil {
			forms = append(forms, strings.TrimPrefix(secret, "whsec_"), string(key), hex.EncodeToString(key))
		}
		for _, form := range forms {
			if i := strings.Index(text, form); i >= 0 {
				s.t.Errorf("%s is shown: …%s…", what, text[max(0, i-300):min(len(text), i+len(form)+100)])
				break
			}
		}
	}
}

func webhookSecret(fill string) string {
	return "whsec_" + base64.StdEncoding.EncodeToString([]byte(strings.Repeat(fill, 8)))
}

// TestSecretsAreShownNowhere makes everything fail that has to do with a secret, with all logs on, and searches what a node
// says and answers.
func TestSecretsAreShownNowhere(t *testing.T) {
	t.Parallel()
	s := &secretShop{t: t, dir: t.TempDir(), shown: &testkit.Text{}, secrets: map[string]string{
		"Stripe's key": "sk_test_51KeyOfTheShop", "Stripe's next key": "sk_test_51NextKeyOfTheShop", "Stripe's webhook secret": "whsec_StripesOwnSecret",
		"the secret of external": webhookSecret("ext3"), "the secret of the sandbox": webhookSecret("sbx3"), "the hook's secret": webhookSecret("ho0k"),
		"the hook's next secret": webhookSecret("n3xt"), "the hook's path": "pa7h-of-the-hook", "the hook's query": "qu3ry-of-the-hook", "a user in a URL": tokenInURL,
		"what is no secret": "n0t-a-secret-at-all",
	}}
	of := func(what string) string { return s.secrets[what] }
	hookFile, keyFile := s.write("hook", of("the hook's secret")), s.write("key", of("Stripe's key"))
	node := s.start("serve", "--data", filepath.Join(s.dir, "data"), "--groups", "1", "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--log-level", "debug",
		"--payments", "stripe,external,sandbox", "--stripe-key-file", keyFile, "--stripe-url", strings.Replace(rudeProvider(t), "://", "://"+tokenInURL+":"+tokenInURL+"@", 1),
		"--stripe-webhook-secret-file", s.write("stripe", of("Stripe's webhook secret")), "--external-webhook-secret-file", s.write("external", of("the secret of external")),
		"--sandbox-webhook-secret-file", s.write("sandbox", of("the secret of the sandbox")), "--hook-set-aside-after", "10ms",
		"--hook", rudeReceiver(t)+"/hooks/"+of("the hook's path")+"?token="+of("the hook's query"), "--hook", "http://127.0.0.1:1/"+of("the hook's path"), "--hook-secret-file", hookFile)
	defer func() { _ = node.Process.Kill(); _ = node.Wait() }() // it may have ended

	s.call(http.MethodPut, s.api+"/v1/charts/hall", `{"name":"Hall","categories":[{"name":"a"}],"sections":[{"name":"s","rows":[{"name":"A","seats":[{"seat_id":"A-1","number":"1","category":"a"},{"seat_id":"A-2","number":"2","category":"a"},{"seat_id":"A-3","number":"3","category":"a"}]}]}]}`)
	s.call(http.MethodPost, s.api+"/v1/events", `{"venue_id":"hall","event_date":"2030-05-01","chart_id":"hall","prices":{"a":{"amount":5000,"currency":"EUR"}}}`)
	s.call(http.MethodPost, s.api+"/v1/events", `{"venue_id":"hall","event_date":"2030-05-02","chart_id":"hall","waiting_room":{"max_active":1,"new_per_minute":600}}`)
	for seat, pay := range map[string]string{
		"A-1": `{"method":"stripe","payment_method":"pm_card_visa"}`, "A-2": `{"method":"sandbox"}`, "A-3": `{"method":"stripe","payment_method":"` + of("Stripe's key") + `"}`,
	} {
		var hold struct {
			ID string `json:"hold_id"`
		}
		answer := s.call(http.MethodPost, s.api+"/v1/reservations", `{"event_id":"hall:2030-05-01","seat_ids":["`+seat+`"],"holder_id":"ann"}`)
		if err := json.Unmarshal([]byte(answer), &hold); err != nil || hold.ID == "" {
			t.Fatalf("%v in %s", err, answer)
		}
		s.call(http.MethodPost, s.api+"/v1/bookings", `{"hold_id":"`+hold.ID+`","payment":`+pay+`}`)
	}
	s.until(s.ops+"/hooks/failed", "msg_")
	s.notices()
	s.queue()

	// The secrets are replaced, first by what is none.
	s.write("hook", of("what is no secret"))
	s.write("key", of("what is no secret"))
	s.until(s.ops+"/readyz?verbose", "cannot be used")
	s.until(s.ops+"/readyz?verbose", keyFile)
	s.write("hook", of("the hook's next secret"))
	s.write("key", of("Stripe's next key"))
	for end := time.Now().Add(30 * time.Second); strings.Count(s.shown.String(), "a secret was replaced") < 2; time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("the new secrets are not in use: %s", s.shown)
		}
	}
	s.keys()
	for _, path := range []string{"/metrics", "/debug/pprof/cmdline", "/debug/pprof/goroutine?debug=2", "/debug/pprof/heap?debug=1", "/readyz?verbose", "/cluster", "/payments/open", "/hooks/failed", "/v1/audit"} {
		s.call(http.MethodGet, s.ops+path, "")
		s.call(http.MethodGet, s.api+path, "")
	}
	if err := node.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := node.Wait(); err != nil {
		t.Errorf("it ended with %v", err)
	}
	for _, want := range []string{"Not Found", "127.0.0.1:1", "level=DEBUG", "stripe: ", "bad_notice", "revoked", "usher_hook_deliveries_total", "serve\x00--data"} {
		if !strings.Contains(s.shown.String(), want) {
			t.Errorf("nothing that has to do with %q was shown, so the test shows little:\n%s", want, s.shown)
		}
	}
	s.search()
}

// notices sends notices that are refused: with wrong signatures, and with right ones over wrong bodies.
func (s *secretShop) notices() {
	for method, what := range map[string]string{"external": "the secret of external", "sandbox": "the secret of the sandbox"} {
		secret, err := signed.ParseSecret(s.secrets[what])
		if err != nil {
			s.t.Fatal(err)
		}
		url := s.api + "/v1/webhooks/" + method
		body := `{"type":"payment.nonsense"}`
		h := signed.Sign([]signed.Secret{secret}, "msg_1", time.Now(), []byte(body))
		for _, sent := range []string{body, body + " "} {
			s.call(http.MethodPost, url, sent, signed.HeaderID, h.Get(signed.HeaderID), signed.HeaderTimestamp, h.Get(signed.HeaderTimestamp), signed.HeaderSignature, h.Get(signed.HeaderSignature))
		}
	}
	s.call(http.MethodPost, s.api+"/v1/webhooks/stripe", `{}`, "Stripe-Signature", fmt.Sprintf("t=%d,v1=00", time.Now().Unix()))
}

// queue joins a queue, and uses ticket and token in wrong places. Both are secrets of the buyer's.
func (s *secretShop) queue() {
	event := s.api + "/v1/events/hall:2030-05-02"
	var position struct {
		Ticket string `json:"ticket"`
		Token  string `json:"admission_token"`
	}
	for end := time.Now().Add(30 * time.Second); position.Token == "" && time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if err := json.Unmarshal([]byte(s.call(http.MethodPost, event+"/queue", `{"holder_id":"ann"}`)), &position); err != nil {
			s.t.Fatal(err)
		}
	}
	if position.Ticket == "" || position.Token == "" {
		s.t.Fatalf("no one is let in: %+v", position)
	}
	s.secrets["a queue ticket"], s.secrets["an admission token"] = position.Ticket, position.Token
	s.call(http.MethodPost, s.api+"/v1/reservations", `{"event_id":"hall:2030-05-02","seat_ids":["A-1"],"holder_id":"bob"}`, "Admission-Token", position.Token)
	s.call(http.MethodPost, s.api+"/v1/reservations", `{"event_id":"hall:2030-05-02","seat_ids":["A-1"],"holder_id":"ann"}`, "Admission-Token", position.Token+"x")
	s.call(http.MethodPatch, event+"/room", `{"rotate_key":true}`)
	s.call(http.MethodPatch, event+"/room", `{"rotate_key":true}`)
	s.call(http.MethodPost, s.api+"/v1/reservations", `{"event_id":"hall:2030-05-02","seat_ids":["A-1"],"holder_id":"ann"}`, "Admission-Token", position.Token)
	s.call(http.MethodPatch, s.api+"/v1/queue/"+position.Ticket, "")
	s.call(http.MethodDelete, s.api+"/v1/queue/"+position.Ticket, "")
}

// keys makes a key, and uses its secrets rightly and wrongly.
func (s *secretShop) keys() {
	s.t.Helper()
	var key struct {
		ID      string `json:"key_id"`
		Secret  string `json:"secret"`
		Signing string `json:"signing_key"`
	}
	answer := s.call(http.MethodPost, s.ops+"/v1/keys", `{"name":"web","role":"shop"}`, "Usher-Operator", "test")
	if err := json.Unmarshal([]byte(answer), &key); err != nil || key.Secret == "" || key.Signing == "" {
		s.t.Fatalf("no key was made: %v", err)
	}
	s.secrets["a key's secret"], s.secrets["a signing key"] = key.Secret, key.Signing
	for _, sent := range []string{key.Secret, key.Secret + "x", key.Signing, "e30." + key.Signing + ".e30"} {
		for _, path := range []string{"/v1/caller", "/v1/feed", "/v1/keys", "/v1/bookings?limit=0"} {
			s.call(http.MethodGet, s.api+path, "", "Authorization", "Bearer "+sent)
			s.call(http.MethodGet, s.ops+path, "", "Authorization", "Bearer "+sent)
		}
	}
	s.call(http.MethodGet, s.ops+"/v1/keys", "")
	s.call(http.MethodDelete, s.ops+"/v1/keys/"+key.ID, "", "Usher-Operator", "test")
	s.call(http.MethodGet, s.api+"/v1/feed", "", "Authorization", "Bearer "+key.Secret)
}

// TestMistakesShowNoSecrets: a secret at the wrong place of a command line is refused without being repeated.
func TestMistakesShowNoSecrets(t *testing.T) {
	t.Parallel()
	s := &secretShop{t: t, dir: t.TempDir(), shown: &testkit.Text{}, secrets: map[string]string{"a password": "pa55w0rd", "a key": "sk_test_51KeyOfTheShop", "a webhook secret": webhookSecret("ho0k")}}
	secret := s.write("secret", s.secrets["a webhook secret"])
	url := "https://ada:" + s.secrets["a password"] + "@shop.example"
	serve := []string{"serve", "--data", filepath.Join(s.dir, "data"), "--listen", "127.0.0.1:0", "--api-listen", "127.0.0.1:0", "--admin-listen", "off"}
	for _, args := range [][]string{
		{"--hook", url, "--hook-secret-file", secret},
		{"--hook", "https://shop.example", "--hook-secret-file", s.secrets["a webhook secret"]},
		{"--payments", "stripe", "--stripe-key-file", s.secrets["a key"]},
		{"--payments", "stripe", "--stripe-key-file", " " + s.secrets["a key"]},
		{"--payments", "stripe", "--stripe-key-file", secret},
		{"--stripe-key", s.secrets["a key"]},
		{"--allowed-origin", url + "/shop"},
		{"--read-url", url + "/reads"},
	} {
		s.refuses(append(slices.Clone(serve), args...))
	}
	silent := "http://ada:" + s.secrets["a password"] + "@127.0.0.1:1"
	for _, args := range [][]string{
		{"cluster", "status", "--admin", silent}, {"backup", "--out", filepath.Join(s.dir, "backup"), "--admin", silent}, {"hooks", "failed", "--admin", silent},
		{"feed", "--server", silent}, {"bookings", "export", "--event", "hall:2030-05-01", "--server", silent}, {"chart", "import", s.write("hall.csv", "seat_id\nA-1\n"), "--chart-id", "hall", "--server", "ftp" + silent},
		{"verify-draw", "--event", "hall:2030-05-01", "--server", silent},
	} {
		s.refuses(args)
	}
	s.search()
}

// refuses runs a command that has to fail, and keeps what it says.
func (s *secretShop) refuses(args []string) {
	s.t.Helper()
	path, err := exec.LookPath("usher")
	if err != nil {
		s.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Stdout, cmd.Stderr = s.shown, s.shown
	if err := cmd.Run(); err == nil || ctx.Err() != nil {
		s.t.Errorf("%q ended with %v", args, err)
	}
}
