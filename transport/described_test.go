package transport

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/errcode"
	"github.com/usherhq/usher/transport/apidocs"
	"github.com/usherhq/usher/transport/internal/apicheck"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// The descriptions of the API, against which every request, response and text frame of these tests is checked.
var (
	described     = sync.OnceValue(func() *apicheck.Checker { return must(apicheck.New()) }) // fuzzing needs none of them
	describedLive = sync.OnceValue(func() *apicheck.Live { return must(apicheck.NewLive()) })
)

// asDescribed serves h, and fails the test if an exchange is not as the API's description says.
func asDescribed(t testing.TB, h http.Handler) http.Handler {
	checked := described().Handler(h, func(err error) { t.Errorf("openapi.json: %v", err) })
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/debug/") || strings.HasPrefix(r.URL.Path, "/docs") {
			h.ServeHTTP(w, r) // not part of the API
		} else {
			checked.ServeHTTP(w, r)
		}
	})
}

// allSeen fails the tests if something is described that none of them has seen. It is for [goleak.Cleanup], and ends the
// process. If only some of the tests ran, it checks nothing.
func allSeen(code int) {
	some := false
	for _, name := range []string{"test.run", "test.skip", "test.list", "test.fuzz"} {
		some = some || flag.Lookup(name).Value.String() != ""
	}
	if code == 0 && !some {
		for name, unseen := range map[string][]string{"openapi.json": described().Unseen(), "asyncapi.json": describedLive().Unseen()} {
			for _, pointer := range unseen {
				fmt.Printf("%s describes %s, but no test has seen it\n", name, pointer)
				code = 1
			}
		}
	}
	os.Exit(code)
}

// routes returns those of a node that are made with dispatch.Define.
func (s *Server) routes() []dispatch.Route {
	return slices.Concat(s.api.Routes(), s.sessions.BrowserRoutes(), s.sessions.AdminRoutes(nil))
}

// TestEveryRouteIsDescribed checks that the description has the calls that the server serves, and no others.
func TestEveryRouteIsDescribed(t *testing.T) {
	h := newServer(t)
	served := []string{"GET /v1/live", "GET /v1/relay", "POST /v1/batch", "GET /doctor"} // package transport serves these itself
	for _, route := range h.node.routes() {
		served = append(served, route.Method+" "+route.Pattern)
	}
	pattern := regexp.MustCompile(`"((?:GET|POST) /[^"]*)"`)
	files := must(filepath.Glob("internal/ops/*.go"))
	for _, file := range files {
		source := must(os.ReadFile(file))
		for _, m := range pattern.FindAllStringSubmatch(string(source), -1) {
			served = append(served, m[1])
		}
	}
	slices.Sort(served)
	served = slices.Compact(served)
	if calls := described().Calls(); !slices.Equal(calls, served) {
		t.Errorf("the description has %q\nthe server has %q", calls, served)
	}
}

// TestPermissionsAreDescribed checks that the description names the permission that each call needs.
func TestPermissionsAreDescribed(t *testing.T) {
	var api struct {
		Paths map[string]map[string]struct {
			Right access.Right `json:"x-right"`
		}
	}
	check(json.Unmarshal(apidocs.OpenAPI(), &api))
	for _, route := range newServer(t).node.routes() {
		if got := api.Paths[route.Pattern][strings.ToLower(route.Method)].Right; got != route.Needs {
			t.Errorf("%s %s needs the permission %q, and its x-right is %q", route.Method, route.Pattern, route.Needs, got)
		}
	}
}

// TestErrorsAreDescribed checks that each code of an error in the sources is described, with its status, title and
// retryable, and that no other is.
func TestErrorsAreDescribed(t *testing.T) {
	var api struct {
		Components struct {
			Examples map[string]struct{ Value map[string]any }
		}
	}
	check(json.Unmarshal(apidocs.OpenAPI(), &api))
	examples := api.Components.Examples
	kind := regexp.MustCompile(`\b[kK]ind\{(?:Status: )?(\d{3}), (?:Code: )?"([a-z_]+)", (?:Title: )?"([^"]+)", (?:Retryable: )?(true|false)\}`)
	found := map[string]bool{}
	describe := func(code, want string) {
		e := examples[code].Value
		if got := fmt.Sprint(e["status"], e["title"], e["retryable"]); !found[code] && got != want {
			t.Errorf("%s is described as %s, not as %s", code, got, want)
		}
		found[code] = true // hold_expired and no_quorum have two titles, and the first one counts
	}
	kinds := []errcode.Kind{errcode.BadChart, errcode.Internal, errcode.Of(context.DeadlineExceeded)}
	for _, entry := range errcode.Table {
		kinds = append(kinds, entry.Kind)
	}
	for _, k := range kinds {
		if k.Status != http.StatusAccepted { // a pending payment is no error in HTTP
			describe(k.Code, fmt.Sprint(k.Status, k.Title, k.Retryable))
		}
	}
	check(filepath.WalkDir("internal", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, m := range kind.FindAllStringSubmatch(string(source), -1) {
			describe(m[2], m[1]+m[3]+m[4])
		}
		return err
	}))
	for code := range examples {
		if !found[code] {
			t.Errorf("%s is described, but the sources do not have it", code)
		}
	}
}
