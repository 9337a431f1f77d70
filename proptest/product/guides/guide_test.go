//go:build slow && !race

package guides

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/proptest/process"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

// TestGuides follows each page of docs/guides.
func TestGuides(t *testing.T) {
	t.Parallel()
	root := process.Repository(t)
	pages, err := filepath.Glob(filepath.Join(root, "docs", "guides", "*.md"))
	if err != nil || len(pages) == 0 {
		t.Fatal(pages, err)
	}
	stripe := httptest.NewServer(fakestripe.New(fakestripe.Config{}))
	t.Cleanup(stripe.Close)
	instead := map[string][]string{
		"waiting-room.md": {"+90 seconds", "+12 seconds"}, // until the sale begins
		"go.md":           {"go get github.com/usherhq/usher/transport@latest", useClone},
		"payments.md":     {"--stripe-key-file", "--stripe-url " + stripe.URL + " --stripe-key-file"},
	}
	instead["hotel.md"] = instead["go.md"]
	elsewhere := httptest.NewServer(http.HandlerFunc(answerCharts))
	t.Cleanup(elsewhere.Close)
	instead["charts.md"] = []string{"https://api-eu.seatsio.net", elsewhere.URL, "https://pretix.eu", elsewhere.URL,
		"--dry-run", "--dry-run --server http://" + API} // no server has to run then, unless another one is named
	for _, page := range pages {
		name := filepath.Base(page)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := Open(t, filepath.Join("docs", "guides", name), instead[name]...)
			g.Follow()
			if left := g.Running(); left != "" {
				t.Errorf("the page leaves this running:\n%s", left)
			}
		})
	}
}

func TestGatewayGuide(t *testing.T) {
	t.Parallel()
	g := Open(t, "docs/operations/gateways.md")
	g.Follow()
	if left := g.Running(); left != "" {
		t.Errorf("the page leaves this running:\n%s", left)
	}
}

// useClone gives a new module this repository's code and the dependencies that it has already.
const useClone = `sed 's|^module .*|module example.com/shop|' ../go.mod > go.mod && cp ../go.sum . && export GOFLAGS="$GOFLAGS -mod=mod" &&
go mod edit -require=github.com/usherhq/usher@v0.0.0 -replace=github.com/usherhq/usher="$(dirname "$(readlink -f ../go.mod)")"`

// answerCharts answers like seats.io and pretix, to callers whose keys are "yours".
func answerCharts(w http.ResponseWriter, r *http.Request) {
	key, _, _ := r.BasicAuth()
	switch {
	case r.URL.Path == "/charts/yours/version/published" && key == "yours":
		http.ServeFile(w, r, "../../../transport/charts/testdata/seatsio-sampleChart.json")
	case r.URL.Path == "/api/v1/organizers/yours/seatingplans/1/" && r.Header.Get("Authorization") == "Token yours":
		_, _ = io.WriteString(w, pretixPlan) // the page notices if this fails
	default:
		http.NotFound(w, r)
	}
}

const pretixPlan = `{"id": 1, "name": "Hall", "layout": {"name": "Hall", "size": {"width": 100, "height": 100},
"categories": [{"name": "Front", "color": "#0072b2"}], "zones": [{"name": "Stalls", "zone_id": "s", "position": {"x": 0, "y": 0},
"areas": [], "rows": [{"row_number": "A", "position": {"x": 0, "y": 0}, "seats": [
{"seat_guid": "A-1", "seat_number": "1", "category": "Front", "position": {"x": 0, "y": 0}},
{"seat_guid": "A-2", "seat_number": "2", "category": "Front", "position": {"x": 20, "y": 0}}]}]}]}}`
