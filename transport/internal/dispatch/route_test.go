package dispatch

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/access"
)

func nothing(*Request) struct{} { return struct{}{} }

func anywhere(*Request, struct{}) error { return nil }

func routeOf(method, pattern string, permission access.Right, scope func(*Request, struct{}) error) Route {
	call := func(context.Context, struct{}) (int, error) { return http.StatusNoContent, nil }
	return Define(method, pattern, permission, scope, nothing, call, func(status int) Response { return Response{Status: status} })
}

func TestInvalidRoutesPanic(t *testing.T) {
	valid := routeOf("GET", "/a/{x}", access.Read, anywhere)
	for name, define := range map[string]func(){
		"no permission":            func() { routeOf("GET", "/a", "", anywhere) },
		"an unknown permission":    func() { routeOf("GET", "/a", "fly", anywhere) },
		"no scope":                 func() { routeOf("GET", "/a", access.Read, nil) },
		"public, but needs keys":   func() { Public("/a", access.Read, nil) },
		"defined twice":            func() { New(Config{}).Add(valid, valid) },
		"a renamed wildcard":       func() { New(Config{}).Add(valid, routeOf("PUT", "/a/{y}", access.Read, anywhere)) },
		"a scope for another path": func() { (&Request{Resource: &Resource{Params: []string{"hold_id"}}}).Path("event_id") },
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("accepted")
				}
			}()
			define()
		})
	}
}

// FuzzMatch compares the router with http.ServeMux: the pattern, the values of its wildcards, and redirects.
func FuzzMatch(f *testing.F) {
	for _, target := range []string{
		"/", "/a", "/a/", "/a/b", "/a/b/", "/a/b/c", "/a/x/c", "/a/x/c/y?q=1", "/a/x%2Fc", "/%61/b", "/a/h%3A1/c/%C3%A5", "/a/å", "/a/%25zz",
		"//a", "/a//c", "/a/./b?q", "/a/x/../b/", "/a/%2E%2E/c", "/a/b/c/d/e", "/a/%zz", "/\\x/../\\y",
	} {
		f.Add(target)
	}
	p := New(Config{})
	mux := http.NewServeMux()
	for _, pattern := range []string{"/a", "/a/b", "/a/{x}", "/a/{x}/c", "/a/{x}/c/{y}"} {
		p.Add(routeOf("GET", pattern, access.See, anywhere))
		mux.HandleFunc(pattern, func(http.ResponseWriter, *http.Request) {})
	}
	f.Fuzz(func(t *testing.T, target string) {
		var got Request
		u, err := url.ParseRequestURI(target)
		if valid := got.SetTarget(target); valid != (err == nil) {
			t.Fatalf("valid: %v, but net/url says %v", valid, err)
		}
		if err != nil || target[0] != '/' || strings.HasSuffix(strings.ToUpper(u.EscapedPath()), "/%2F") { // the mux takes that for a final slash
			return
		}
		want := &http.Request{Method: "GET", URL: u}
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, want)
		found := p.Match(&got)
		if found != (w.Code == http.StatusOK) || (got.redirect != "") != (w.Code/100 == 3) || found && got.Resource.Pattern != want.Pattern {
			t.Fatalf("pattern %q, redirect %q; the mux has %q, %d", got.Resource.Pattern, got.redirect, want.Pattern, w.Code)
		}
		for _, name := range got.Resource.Params {
			if got.Path(name) != want.PathValue(name) {
				t.Fatalf("%s is %q, want %q", name, got.Path(name), want.PathValue(name))
			}
		}
	})
}
