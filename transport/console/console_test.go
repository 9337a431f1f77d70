package console

import (
	"html/template"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func get(url string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	Handler().ServeHTTP(w, httptest.NewRequest("GET", url, nil))
	return w
}

func TestPaths(t *testing.T) {
	const page = "text/html; charset=utf-8"
	for _, c := range []struct {
		url, contentType string
		status           int
	}{
		{"/console", page, 301},
		{"/console/", page, 200},
		{"/console/events/hall:2030-05-01:19:30/map", page, 200},
		{"/console/charts/hall.seated", page, 200},
		{"/console/console.js", "text/javascript; charset=utf-8", 200},
		{"/console/texts/en.json", "application/json", 200},
		{"/console/missing.js", "text/plain; charset=utf-8", 404},
		{"/console/texts/xx.json", "text/plain; charset=utf-8", 404},
		{"/elsewhere", "text/plain; charset=utf-8", 404},
	} {
		if w := get(c.url); w.Code != c.status || w.Header().Get("Content-Type") != c.contentType {
			t.Errorf("%s: %d %s, want %d %s", c.url, w.Code, w.Header().Get("Content-Type"), c.status, c.contentType)
		}
	}
}

func TestPageRunsOnlyItsOwnFiles(t *testing.T) {
	w := get("/console/")
	policy := w.Header().Get("Content-Security-Policy")
	for _, piece := range []string{"default-src 'self';", "script-src 'self' 'wasm-unsafe-eval';", "connect-src 'self';", "frame-ancestors 'none'", "require-trusted-types-for 'script'"} {
		if !strings.Contains(policy, piece) {
			t.Errorf("the policy lacks %s: %s", piece, policy)
		}
	}
	if got := w.Header().Get("Permissions-Policy"); !strings.Contains(got, "camera=(self)") {
		t.Errorf("the door cannot use the camera: %s", got)
	}
	if !strings.Contains(w.Body.String(), `"/console/console.js?v=`) {
		t.Errorf("the page does not name the version of its script:\n%s", w.Body)
	}
}

func TestOtherOriginsLoadOnlyTheDesigner(t *testing.T) {
	for url, want := range map[string]string{
		"/console/designer.js":   "*",
		"/console/designer.d.ts": "*",
		"/console/texts/en.json": "*",
		"/console/console.js":    "",
		"/console/":              "",
	} {
		if w := get(url); w.Code != 200 || w.Header().Get("Access-Control-Allow-Origin") != want {
			t.Errorf("%s: %d, allows the origins %q, want %q", url, w.Code, w.Header().Get("Access-Control-Allow-Origin"), want)
		}
	}
}

func TestBannerBeginsEveryScreen(t *testing.T) {
	handler := HandlerWithBanner(func(*http.Request) template.HTML { return `<a href="/">Back</a>` })
	for url, want := range map[string]bool{"/console/": true, "/console/operations/cluster": true, "/console/console.js": false} {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("GET", url, nil))
		if got := strings.Contains(w.Body.String(), "<body>\n  <a href=\"/\">Back</a>"); w.Code != 200 || got != want {
			t.Errorf("%s: %d, has the banner: %t, want %t", url, w.Code, got, want)
		}
	}
	if page := get("/console/").Body.String(); strings.Contains(page, "Back") {
		t.Errorf("the banner has reached the page of Handler:\n%s", page)
	}
}
