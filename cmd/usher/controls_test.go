package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestCommandsPrintNoControls(t *testing.T) {
	const controls = "\x7f\u009b\u202e\u2066"
	name := strings.Repeat("ä"+controls, 10_000) // so that characters are split between reads
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", cmp.Or(r.Header.Get("Accept"), "application/json"))
		fmt.Fprintf(w, `{"name":"%s","items":[{"seat_id":"%[1]s","signed":"%[1]s"}]}`, name)
	}))
	defer srv.Close()
	for command, isJSON := range map[string]bool{
		"chart export-draft a": true, "chart drafts --json": true, "bookings export --event a:2030-01-01 --format ndjson": true, "tickets show b": false,
	} {
		var out, errs bytes.Buffer
		if code := run(t.Context(), append(strings.Fields(command), "--server", srv.URL), nil, &out, &errs); code != 0 {
			t.Errorf("%s: exit code %d: %s", command, code, &errs)
		}
		if text := out.String(); strings.ContainsAny(text, controls) || !strings.Contains(text, "ä") {
			t.Errorf("%s prints %.40q", command, text)
		}
		var got struct{ Name string }
		if err := json.Unmarshal(out.Bytes(), &got); isJSON && (err != nil || got.Name != name) {
			t.Errorf("%s changes the value to %.40q: %v", command, got.Name, err)
		}
	}
}
