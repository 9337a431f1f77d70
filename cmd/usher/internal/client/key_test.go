package client

import (
	"context"
	"encoding/binary"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"unicode/utf16"

	"github.com/usherhq/usher/transport"
)

const secret = "usk_d2f6k3x7q4ma_ABCDEFGHIJKLMNOPQRSTUVWXYZ"

// utf16Text is how some shells write what a command prints into a file.
func utf16Text(text string) string {
	raw := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		raw = binary.LittleEndian.AppendUint16(raw, unit)
	}
	return string(raw)
}

func TestKeyFileAsPeopleSaveIt(t *testing.T) {
	dir := t.TempDir()
	printed := "key_id       key_d2f6k3x7q4ma\nsecret       " + secret + "\nsigning_key  usig_ABC\n"
	for text, want := range map[string]string{
		secret:                            secret,
		"\ufeff  " + secret + " \r\n\r\n": secret,
		printed:                           secret,
		strings.ReplaceAll(printed, "\n", "\r\n"): secret,
		utf16Text(printed):                        secret,
		`{"key_id":"key_d2f6k3x7q4ma","secret":"` + secret + `","signing_key":"usig_ABC"}`: secret,
		"USHER_KEY=\"" + secret + "\"\n":               secret,
		"eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.x-Y_z\n": "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.x-Y_z",
		"": "is empty", "\n": "is empty",
		"usig_ABC":                   "only a signing_key",
		"two words":                  "no key secret",
		secret + "\n" + secret + "B": "secrets of 2 keys",
	} {
		path := filepath.Join(dir, "key")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := ReadKey(path)
		if err != nil {
			got = err.Error()
			if strings.Contains(got, "ABC") {
				t.Errorf("%q: the error tells the secret: %v", text, err)
			}
		}
		if !strings.Contains(got, want) || err == nil && got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
	for path, want := range map[string]string{dir: "is a directory", filepath.Join(dir, "none"): syscall.ENOENT.Error(), secret: "not the secret itself"} {
		if _, err := ReadKey(path); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "ABC") {
			t.Errorf("%s: %v, want %s", path, err, want)
		}
	}
}

// TestRefusedKey: an error says what to do, and stays the server's for those who look at its code.
func TestRefusedKey(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shop.key")
	if err := os.WriteFile(path, []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	answer := ""
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusUnauthorized)
		_, _ = w.Write([]byte(answer))
	}))
	defer server.Close()
	for _, c := range []struct{ file, answer, want string }{
		{"", `{"status":401,"code":"unauthenticated","detail":"send a key"}`, "use --key-file FILE"},
		{"", `{"status":401,"code":"unauthenticated","detail":"this server has no keys yet: create the first one on its own machine, with usher key create"}`, "this server has no keys yet"},
		{path, `{"status":401,"code":"unauthenticated","detail":"the key key_x (web) is revoked"}`, "refuses the key in " + path + ": the key key_x (web) is revoked. To create another key"},
		{path, `{"status":403,"code":"forbidden","detail":"it needs one of admin"}`, "the key in " + path + " does not allow this: it needs one of admin (403 forbidden)"},
	} {
		answer = c.answer
		a, err := ServerFlag{Server: server.URL, KeyFlag: KeyFlag{c.file}}.API()
		if err != nil {
			t.Fatal(err)
		}
		_, _, err = a.Call(context.Background(), Get("/v1/feed"))
		_, opened := a.Open(context.Background(), "/v1/bookings", "text/csv")
		for _, err := range []error{err, opened} {
			var p *Problem
			if !errors.As(err, &p) || p.Code == "" || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%v, want %s", err, c.want)
			}
		}
	}
}

func TestReasonsInAnyLetters(t *testing.T) {
	for reason, want := range map[string]string{
		" a storm ": "a storm", "für immer & ewig": "UTF-8''f%C3%BCr%20immer%20%26%20ewig", "utf-8''x": "UTF-8''utf-8%27%27x", "": "", "a\nb": "UTF-8''a%0Ab",
	} {
		a, err := AdminChange{reasonFlag{reason}, AdminFlag{Admin: "127.0.0.1:9090"}}.API()
		if err != nil {
			t.Fatal(err)
		}
		if got := a.header.Get(transport.ReasonHeader); got != want {
			t.Errorf("%q is sent as %q, want %q", reason, got, want)
		}
	}
}
