package transport

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/request"
)

func TestChartLifecycle(t *testing.T) {
	h := newServer(t, noEvent)
	const path, csv = "/v1/charts/hall", "seat_id,section,row,number,category\nA1,A,1,1,gold\nA2,A,1,2,gold\n"
	sum := h.put(path, csv, "Content-Type: text/csv; charset=utf-8").is(201).
		members("areas", "categories", "chart_id", "contents", "format", "read_as", "rows", "seats", "sections", "sha256", "warnings").str("sha256")
	h.put(path, csv, "Content-Type: text/csv").is(200)
	h.put(path, csv, "Content-Type: image/png").fails(415, "unsupported_media_type")
	h.put(path, csv, noType).is(200)
	h.put(path+"?format=csv", csv, noType).is(200)
	h.put(path+"?format=dwg", csv, "Content-Type: text/csv").invalid("format")
	h.put(path, csv+"A1,A,1,3,gold\nA2,A,1,4,gold\n", "Content-Type: text/csv").fails(422, "bad_chart").count("problems", 2)

	a := h.get(path).is(200).hasHeader("ETag", `"`+sum+`"`)
	a.require(len(sum) == 64 && a.header.Get("Cache-Control") != neverStored, "want a cacheable response, got %v", a.header)
	h.get(path, `If-None-Match: "x", W/"`+sum+`"`).is(304)
	h.get(path+"?sha256="+sum).is(200).hasHeader("Cache-Control", "public, max-age=31536000, immutable")
	h.get("/v1/charts/none").fails(404, "unknown_chart")
}

// A dry run responds as storing the chart would, but stores nothing. It does not need the engine, so it works even on a node that
// cannot reach the others.
func TestDryRunOfAChart(t *testing.T) {
	h := newServer(t, noEvent)
	const path, csv = "/v1/charts/new", "seat_id,section,row,number,category\nA1,A,1,1,gold\nA2,A,1,2,gold\nB1,B,1,1,silver\n"
	dry := h.put(path+"?dry_run=true", csv, noType).is(200).field("dry_run", true).hasHeader("Location", "").hasHeader("ETag", "")
	newServer(t, onEngine(new(engine.Engine)), onlyNode).put(path+"?dry_run=true", csv, noType).sameAs(dry)
	h.get(path).fails(404, "unknown_chart")
	h.put(path+"?dry_run=false", csv, noType).is(201).equals(strings.Replace(string(dry.body), `,"dry_run":true`, "", 1)).
		has(`"rows":2,"format":"csv","warnings":[]`, `{"name":"A","rows":1,"seats":2,`, `{"name":"silver","seats":1,`)

	h.put(path+"?dry_run=true", csv, "Content-Type: application/octet-stream").is(200)
	h.put(path+"?dry_run=true", csv+"A1,A,1,3,gold\n", noType).fails(422, "bad_chart")
	h.put(path, csv, "Content-Type: multipart/form-data; boundary=x").fails(415, "unsupported_media_type").has("curl -T")
	oneLine := strings.ReplaceAll(csv, "\n", "") // as curl -d @hall.csv sends it
	h.put(path, oneLine, "Content-Type: "+request.CurlType).fails(400, "bad_request").has("curl -T")
	h.put("/v1/charts/a%20b?dry_run=true", csv, noType).fails(400, "bad_request")
	h.put(path+"?dry_run=perhaps", csv, noType).invalid("dry_run")
}

func TestChartGuessesCanBeChanged(t *testing.T) {
	h := newServer(t, noEvent)
	const path, csv = "/v1/charts/new?dry_run=true", "Seat\nLeft\nA1-A10\nRight\nA1-A10\n"
	h.put(path, csv, noType).is(200).field("seats", 20).field("sections", 2).
		has(`{"header":"Seat","field":"number","samples":["Left","A1-A10","Right"]}`, `{"option":"ranges","value":true,"example":"A1-A10"}`)
	h.put(path+"&ranges=false", csv, noType).is(200).field("seats", 2)
	h.put(path+"&split=false", "Seat\nA1\nB1\n", noType).is(200).field("rows", 1)
	h.put(path+"&headings=false", "Seat\nA1\nGangway\nB1\n", noType).is(200).field("sections", 1)
	h.put(path+"&headings=false", csv, noType).fails(422, "bad_chart").count("problems", 3).field("problems_total", 10).
		has("7 more like it", `{"option":"headings","value":false,"example":"Left"}`)
	h.put(path+"&ranges=some", csv, noType).invalid("ranges")
	h.put(path, readFile("charts/testdata/hall.xlsx"), noType).is(200).has(`"read_as":{"sheet":"`, `"sheets":["`)
}

// A deployment script that sends the same file as before the upgrade changes nothing.
func TestReimportKeepsAChartWithoutDrawings(t *testing.T) {
	const released = "bc1a354ab5230d376bb49918fa6f453e1cad2c5d88306271755fc7771ef2bd8c" // the file's sum in releases without drawings
	const path = "/v1/charts/hall"
	h := newServer(t, noEvent)
	file := readFile("charts/testdata/seatsio-sampleChart.json")
	h.put(path+"?drawings=false", file).is(201).field("sha256", released).count("warnings", 0)
	h.put(path, file).is(200).field("sha256", released).count("warnings", 1).has("ask for its drawings")
	drawn := h.put(path+"?drawings=true", file).is(201).field("contents.drawings", 3).count("warnings", 0).str("sha256")
	h.put(path, file).is(200).field("sha256", drawn).count("warnings", 0)
	h.put("/v1/charts/new", file).is(201).field("sha256", drawn)
	h.put(path+"?drawings=some", file).invalid("drawings")

	native := string(h.get(path).count("drawings", 3).body) // whoever writes drawings into Usher's own format wants them
	h.put(path+"?drawings=false", native).is(201).field("sha256", released)
	h.put(path, native).is(201).field("sha256", drawn)
}

// TestChartReportIsTheResponse checks that ChartReport, which users decode, has exactly the fields that the API writes.
func TestChartReportIsTheResponse(t *testing.T) {
	h := newServer(t, noEvent)
	for _, query := range []string{"", "?dry_run=true"} {
		a := h.put("/v1/charts/hall"+query, "seat_id,section,row,number,category\nA1,A,1,1,gold\n", "Content-Type: text/csv")
		a.equals(string(must(json.Marshal(fromJSON[ChartReport](string(a.body))))) + "\n")
	}
}

// TestCompactChart writes charts that use every feature in their compact form. The client's tests read the same
// files, and convert the compact ones back. Browsers keep the compact form for a year, so its bytes never change: a new form
// needs another name in ?format=.
func TestCompactChart(t *testing.T) {
	h := newServer(t, noEvent)
	for full, compact := range map[string]string{"chart.json": "compact.json", "floors.json": "floors-compact.json", "drawn.json": "drawn-compact.json"} {
		path := "/v1/charts/" + full
		if a := h.put(path, readFile("web/test/testdata/"+full)).is(201); full == "floors.json" {
			a.count("warnings", 0)
		}
		h.get(path).equals(readFile("web/test/testdata/" + full))
		h.get(path + "?format=usher").equals(readFile("web/test/testdata/" + full))
		tag := h.get(path + "?format=compact").equals(readFile("web/test/testdata/" + compact)).header.Get("ETag")
		h.get(path+"?format=compact", "If-None-Match: "+tag).is(304)
		h.get(path, "If-None-Match: "+tag).is(200)
		h.get(path + "?format=csv").invalid("format")
	}
}

func readFile(path string) string { return strings.TrimSpace(string(must(os.ReadFile(path)))) }

// The report on a chart with a section for every seat lists only some sections, but counts all.
func TestReportIsBounded(t *testing.T) {
	var csv strings.Builder
	csv.WriteString("seat_id,section,row,number,category\n")
	for i := range maxListed + 1 {
		fmt.Fprintf(&csv, "%d,section %d,1,1,gold\n", i, i)
	}
	newServer(t, noEvent).put("/v1/charts/wide?dry_run=true", csv.String(), noType).is(200).count("contents.sections", maxListed).field("sections", maxListed+1)
}

// The response to a chart full of errors groups them, but counts all.
func TestProblemsAreGrouped(t *testing.T) {
	csv := "seat_id,section,row,number,category\n" + strings.Repeat("1,A,1,1,gold\n", 10_002)
	newServer(t, noEvent).put("/v1/charts/bad", csv, noType).fails(422, "bad_chart").count("problems", 1).field("problems_total", 10_001)
}

// Spreadsheets are accepted under the content types that browsers and mail clients send. Text is read in the charset
// that the sender names.
func TestChartsAsSpreadsheets(t *testing.T) {
	h := newServer(t, noEvent)
	workbook := string(must(os.ReadFile("charts/testdata/hall.xlsx")))
	cyrillic := must(charmap.Windows1251.NewEncoder().String("section;row;seat;category\nПартер;1;2;x\n"))
	for _, in := range []struct{ id, body, contentType, format, section string }{
		{"a", workbook, "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", "xlsx", "Großer Saal"},
		{"b?format=xlsx", workbook, "application/vnd.ms-excel", "xlsx", "Großer Saal"},
		{"c", "section\trow\tseat\tcategory\nS\t1\t2\tx\n", "text/tab-separated-values", "csv", "S"},
		{"d", cyrillic, "text/csv; charset=windows-1251", "csv", "Партер"},
	} {
		h.put("/v1/charts/"+in.id, in.body, "Content-Type: "+in.contentType).is(201).field("contents.sections.0.name", in.section).field("format", in.format)
	}
	h.put("/v1/charts/e", "{}", "Content-Type: application/json; charset=windows-1251").fails(415, "unsupported_media_type")
}

// TestSeatListsOfVenuesCanBeSold takes seat lists as venues send them, and sells seats from them.
func TestSeatListsOfVenuesCanBeSold(t *testing.T) {
	h := newServer(t, noEvent)
	onSale := func(id, chart string, categories ...string) string {
		t.Helper()
		h.put("/v1/charts/"+id, chart, noType).is(201)
		var prices []string
		for _, category := range categories {
			prices = append(prices, fmt.Sprintf(`%q:{"amount":2500,"currency":"EUR"}`, category))
		}
		spec := fmt.Sprintf(`{"venue_id":%q,"event_date":"2030-05-01","chart_id":%[1]q,"prices":{%s}}`, id, strings.Join(prices, ","))
		return h.post("/v1/events", spec).is(201).str("event_id")
	}

	// A space at the end of a category must not make it a different one, which would have no price.
	e := onSale("spaces", "seat_id,section,row,number,category\nA-1,Left,A,1,Stalls\nA-2,Left,A,2,Stalls \n", "Stalls")
	h.pay(h.claim(e, "ann", `"seat_ids":["A-2"]`).is(201).str("hold_id")).is(201).field("amount.amount", 2500)

	// Odd numbers are left of the middle, even ones to the right.
	e = onSale("odd", "seat_id,section,row,number,category,x,y\n1,S,A,1,c,-10,0\n2,S,A,2,c,10,0\n3,S,A,3,c,-20,0\n4,S,A,4,c,20,0\n5,S,A,5,c,-30,0\n6,S,A,6,c,30,0\n", "c")
	for range 3 {
		a := h.claim(e, "ann", `"best":{"quantity":2}`).is(201)
		a.require(slices.Contains([]string{"[1 2]", "[5 3]", "[4 6]"}, a.str("seat_ids")), "want adjacent seats")
	}

	// seats.io can mark a whole category as wheelchair places.
	e = onSale("wheels", `{"categories":{"list":[{"key":1,"label":"Standard"},{"key":2,"label":"Wheelchair","accessible":true}]},"subChart":{"rows":[{"label":"A","sectionLabel":"Left","seats":[
		{"label":"1","x":10,"y":10,"categoryKey":2},{"label":"2","x":30,"y":10,"categoryKey":1}]}]}}`, "Standard", "Wheelchair")
	h.claim(e, "ann", `"best":{"quantity":2}`).fails(409, "seats_unavailable")
	h.claim(e, "ann", `"best":{"quantity":1,"accessible":1}`).is(201).field("seat_ids", "[Left-A-1]")
}
