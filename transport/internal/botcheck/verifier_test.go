package botcheck

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
)

// echoService returns the URL of a service whose response is the token itself.
func echoService(t *testing.T) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		token := r.PostFormValue("response")
		if strings.Contains(token, "overloaded") {
			w.WriteHeader(http.StatusTooManyRequests)
		}
		_, _ = io.WriteString(w, strings.ReplaceAll(token, "SITEKEY", r.PostFormValue("sitekey"))) // the test notices if this fails
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// expect verifies a token. It checks that buyers get the proof of work only after errUnavailable, and returns the log.
func expect(t *testing.T, v *Verifier, token string, want error) string {
	t.Helper()
	var log bytes.Buffer
	v.Log = slog.New(slog.NewTextHandler(&log, nil))
	if v.Secret == nil {
		v.Secret = func() string { return "s3cret" }
	}
	if err := v.verify(t.Context(), token, netip.Addr{}); !errors.Is(err, want) || v.isSkipped() != errors.Is(want, errUnavailable) {
		t.Errorf("%s says %s: %v, want %v; falls back: %t", v.Name, token, err, want, v.isSkipped())
	}
	return log.String()
}

func TestScoreActionAndHostname(t *testing.T) {
	url := echoService(t)
	for _, c := range []struct {
		name     string
		minScore float64
		fields   string
		want     error
	}{
		{"recaptcha", 0, `"score":0.0`, errWrong},
		{"recaptcha", 0, `"score":0.4`, errWrong},
		{"recaptcha", 0, `"score":0.5,"action":"buy","hostname":"Shop.example"`, nil},
		{"recaptcha", 0.7, `"score":0.5`, errWrong},
		{"recaptcha", -1, `"score":0`, nil},
		{"recaptcha", 0, `"score":0.9,"action":"login"`, errWrong},
		{"recaptcha", 0, `"score":0.9,"hostname":"shop.example.net"`, errWrong},
		{"recaptcha", 0, `"hostname":"not-provided"`, errWrong},
		{"turnstile", 0, `"action":"","hostname":"shop.example"`, errWrong},
		{"turnstile", 0, `"error-codes":[]`, nil},
		{"hCaptcha", 0, `"score":0,"hostname":"not-provided"`, nil},
		{"hCaptcha", 0.1, `"score":0.9`, nil},
		{"hCaptcha", 0, `"score":0.9`, errWrong},
		{"hCaptcha", 0, `"action":"SITEKEY"`, nil},
	} {
		v := &Verifier{Name: c.name, URL: url, SiteKey: "buy", MinScore: c.minScore, Action: "buy", Hostnames: []string{"shop.example"}}
		token := `{"success":true,` + c.fields + `}`
		if log := expect(t, v, token, c.want); (log != "") != (c.want != nil) {
			t.Errorf("%s: the log has %q", token, log)
		}
		if log := expect(t, v, token, c.want); log != "" {
			t.Errorf("%s is logged twice", token)
		}
	}
	expect(t, &Verifier{URL: url}, `{"success":true,"action":"any","hostname":"any.example"}`, nil)
}

func refusal(code string) string { return `{"success":false,"error-codes":["` + code + `"]}` }

func TestConfigurationErrorsFallBack(t *testing.T) {
	url := echoService(t)
	for _, code := range []string{
		"missing-input-secret", "invalid-input-secret", "bad-request", // all three
		"invalid-widget-id", "invalid-parsed-secret", "internal-error", // Turnstile
		"sitekey-secret-mismatch", "invalid-sitekey", "not-using-dummy-passcode", "invalid-remoteip", // hCaptcha
		"invalid-keys", // reCAPTCHA
	} {
		if log := expect(t, &Verifier{URL: url}, refusal(code), errUnavailable); !strings.Contains(log, code) || strings.Contains(log, "s3cret") {
			t.Errorf("%s: the log has %q", code, log)
		}
	}
	expect(t, &Verifier{URL: url}, refusal("overloaded"), errUnavailable)
	expect(t, &Verifier{URL: url}, `{"success":true,"score":0.9,"error-codes":["Over free quota."]}`, errUnavailable)
	for _, code := range []string{"invalid-input-response", "timeout-or-duplicate", "already-seen-response", "expired-input-response", "browser-error"} {
		expect(t, &Verifier{URL: url}, refusal(code), errWrong)
	}
}

func TestForeignTokenDoesNotSwitchTheServiceOff(t *testing.T) {
	secret := "first"
	v := &Verifier{URL: echoService(t), Secret: func() string { return secret }}
	expect(t, v, `{"success":true}`, nil)
	expect(t, v, refusal("sitekey-secret-mismatch"), errWrong)
	secret = "of another site"
	expect(t, v, refusal("sitekey-secret-mismatch"), errUnavailable)
}
