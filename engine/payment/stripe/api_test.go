package stripe

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestClientOfTheSDKIsNotLinked guards the size of the binary: each of these names reaches every service of Stripe, which adds
// about 10 MB.
func TestClientOfTheSDKIsNotLinked(t *testing.T) {
	reachesAll := regexp.MustCompile(`(?m)^[^/\n]*stripego\.(NewClient|Client|\w*EventNotification\w*)\b|stripe-go/v\d+/client"`)
	files, err := filepath.Glob("*.go")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if use := reachesAll.Find(source); use != nil && !strings.HasSuffix(file, "_test.go") {
			t.Errorf("%s: send the request through api.go instead: %s", file, use)
		}
	}
}

func TestListFollowsPages(t *testing.T) {
	var queries []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		queries = append(queries, r.URL.RawQuery)
		if n := len(queries); n < 3 {
			fmt.Fprintf(w, `{"has_more":true,"data":[{"id":"re_%da"},{"id":"re_%db"}]}`, n, n)
			return
		}
		fmt.Fprint(w, `{"has_more":false,"data":[{"id":"re_last"}]}`)
	}))
	defer server.Close()
	p, err := New(Config{APIKey: "sk_test_1", BaseURL: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	refunds, err := p.listRefunds(t.Context(), "pi_1")
	if err != nil || len(refunds) != 5 || refunds[4].ID != "re_last" {
		t.Errorf("%d refunds, %v", len(refunds), err)
	}
	const first = "limit=100&payment_intent=pi_1"
	if want := []string{first, first + "&starting_after=re_1b", first + "&starting_after=re_2b"}; !slices.Equal(queries, want) {
		t.Errorf("queries %q, want %q", queries, want)
	}
}
