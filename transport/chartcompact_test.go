package transport

import (
	"os"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/charts/sample"
)

// TestCompactChart writes a chart that uses every feature in its compact form. The client's tests read the same two
// files, and convert the compact one back. Browsers keep the compact form for a year, so its bytes never change.
func TestCompactChart(t *testing.T) {
	full := readFile(t, "web/test/testdata/chart.json")
	h := newTestServer(t, 1)
	if a := h.call("PUT", "/v1/charts/mixed", full); a.status != 201 {
		t.Fatalf("%d %s", a.status, a.body)
	}
	if a := h.call("GET", "/v1/charts/mixed", ""); string(a.body) != full {
		t.Errorf("testdata/chart.json is not canonical:\n%s", a.body)
	}
	a := h.call("GET", "/v1/charts/mixed?format=compact", "")
	if want := readFile(t, "web/test/testdata/compact.json"); string(a.body) != want {
		t.Errorf("the compact form has changed; browsers keep the old one, so a new form needs another name in ?format=:\n%s\nwant\n%s", a.body, want)
	}
	tag := a.header.Get("ETag")
	if a := h.call("GET", "/v1/charts/mixed?format=compact", "", "If-None-Match: "+tag); a.status != 304 {
		t.Errorf("its own tag: %d", a.status)
	}
	if a := h.call("GET", "/v1/charts/mixed", "", "If-None-Match: "+tag); a.status != 200 {
		t.Errorf("the other form's tag: %d", a.status)
	}
	if a := h.call("GET", "/v1/charts/mixed?format=csv", ""); a.status != 400 {
		t.Errorf("a form that there is not: %d", a.status)
	}
}

// The client's tests read these two files, too.
func TestCompactChartWithFloorsAndViews(t *testing.T) {
	h := newTestServer(t, 1)
	if a := h.call("PUT", "/v1/charts/house", readFile(t, "web/test/testdata/floors.json")); a.status != 201 || !strings.Contains(string(a.body), `"warnings":[]`) {
		t.Fatalf("%d %s", a.status, a.body)
	}
	for format, file := range map[string]string{"usher": "floors.json", "compact": "floors-compact.json"} {
		if a := h.call("GET", "/v1/charts/house?format="+format, ""); string(a.body) != readFile(t, "web/test/testdata/"+file) {
			t.Errorf("it differs from %s:\n%s", file, a.body)
		}
	}
}

func TestCompactStadiumIsSmall(t *testing.T) {
	t.Parallel()
	h := newTestServer(t, 1)
	if a := h.call("PUT", "/v1/charts/stadium", string(sample.Metalist), "Content-Type: text/csv"); a.status != 201 {
		t.Fatalf("%d %s", a.status, a.body)
	}
	a := h.call("GET", "/v1/charts/stadium?format=compact", "", "Accept-Encoding: gzip")
	if len(a.body) > 60_000 || a.header.Get("Content-Encoding") != "gzip" {
		t.Errorf("%d bytes, %v", len(a.body), a.header)
	}
	t.Logf("39,616 seats in %d bytes", len(a.body))
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(text))
}
