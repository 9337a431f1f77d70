package transport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/request"
)

// A dry run answers as storing the chart would, but stores nothing. It works even on a node that cannot reach the
// others.
func TestDryRunOfAChart(t *testing.T) {
	h := newTestServer(t, 4)
	csv := "seat_id,section,row,number,category\nA1,A,1,1,gold\nA2,A,1,2,gold\nB1,B,1,1,silver\n"
	h.fake.Fail = engine.ErrNoQuorum
	dry := h.want(h.call("PUT", "/v1/charts/new?dry_run=true", csv, noType), 200, "")
	h.fake.Fail = nil
	if dry.header.Get("Location") != "" || dry.header.Get("ETag") != "" || dry.json["dry_run"] != true {
		t.Errorf("%v %s", dry.header, dry.body)
	}
	h.want(h.call("GET", "/v1/charts/new", ""), 404, "unknown_chart")

	put := h.want(h.call("PUT", "/v1/charts/new?dry_run=false", csv, noType), 201, "")
	if want := strings.Replace(string(dry.body), `,"dry_run":true`, "", 1); string(put.body) != want {
		t.Errorf("stored %s\ndry run %s", put.body, want)
	}
	for _, part := range []string{
		`"rows":2,"format":"csv","warnings":[]`, `{"name":"A","rows":1,"seats":2,`, `{"name":"silver","seats":1,`,
	} {
		if !strings.Contains(string(put.body), part) {
			t.Errorf("%s is missing in %s", part, put.body)
		}
	}

	h.want(h.call("PUT", "/v1/charts/new?dry_run=true", csv, "Content-Type: application/octet-stream"), 200, "")
	h.want(h.call("PUT", "/v1/charts/new?dry_run=true", csv+"A1,A,1,3,gold\n", noType), 422, "bad_chart")
	if a := h.want(h.call("PUT", "/v1/charts/new", csv, "Content-Type: multipart/form-data; boundary=x"), 415, "unsupported_media_type"); !strings.Contains(string(a.body), "curl -T") {
		t.Errorf("a form: %s", a.body)
	}
	// curl -d @hall.csv
	if a := h.want(h.call("PUT", "/v1/charts/new", strings.ReplaceAll(csv, "\n", ""), "Content-Type: "+request.CurlType), 400, "bad_request"); !strings.Contains(string(a.body), "curl -T") {
		t.Errorf("a file in one line: %s", a.body)
	}
	h.want(h.call("PUT", "/v1/charts/a%20b?dry_run=true", csv, noType), 400, "bad_request")
	h.want(h.call("PUT", "/v1/charts/new?dry_run=perhaps", csv, noType), 400, "bad_request")
}

// The report on a chart with a section for every seat lists only some sections, but counts all.
func TestReportIsBounded(t *testing.T) {
	h := newTestServer(t, 4)
	var csv strings.Builder
	csv.WriteString("seat_id,section,row,number,category\n")
	for i := range maxListed + 1 {
		fmt.Fprintf(&csv, "%d,section %d,1,1,gold\n", i, i)
	}
	a := h.want(h.call("PUT", "/v1/charts/wide?dry_run=true", csv.String(), noType), 200, "")
	listed := a.json["contents"].(map[string]any)["sections"].([]any)
	if len(listed) != maxListed || fmt.Sprint(a.json["sections"]) != fmt.Sprint(maxListed+1) {
		t.Errorf("%d sections listed, %v counted", len(listed), a.json["sections"])
	}
}

// The answer to a chart of mistakes lists 10,000 of them, but counts all.
func TestProblemsAreBounded(t *testing.T) {
	h := newTestServer(t, 4)
	same := strings.Repeat("1,A,1,1,gold\n", 10_002)
	a := h.want(h.call("PUT", "/v1/charts/bad", "seat_id,section,row,number,category\n"+same, noType), 422, "bad_chart")
	if listed := a.json["problems"].([]any); len(listed) != 10_000 || fmt.Sprint(a.json["problems_total"]) != "10001" {
		t.Errorf("%d problems listed, %v counted", len(listed), a.json["problems_total"])
	}
}
