package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func get(t *testing.T, method, url string, headers ...string) *http.Response {
	t.Helper()
	r := httptest.NewRequest(method, url, nil)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	Handler().ServeHTTP(w, r)
	return w.Result()
}

func body(t *testing.T, r *http.Response) string {
	t.Helper()
	b, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestTypes(t *testing.T) {
	for url, kind := range map[string]string{
		"/":                "text/html; charset=utf-8",
		"/index.html":      "text/html; charset=utf-8",
		"/app.js":          "text/javascript; charset=utf-8",
		"/usher.js":        "text/javascript; charset=utf-8",
		"/usher.d.ts":      "text/plain; charset=utf-8",
		"/client/chart.js": "text/javascript; charset=utf-8",
		"/elements.js":     "text/javascript; charset=utf-8",
		"/texts/de.js":     "text/javascript; charset=utf-8",
		"/style.css":       "text/css; charset=utf-8",
		"/icon.svg":        "image/svg+xml",
	} {
		r := get(t, "GET", url)
		if r.StatusCode != 200 || r.Header.Get("Content-Type") != kind {
			t.Errorf("%s: %d %s, want 200 %s", url, r.StatusCode, r.Header.Get("Content-Type"), kind)
		}
		if body(t, r) == "" {
			t.Errorf("%s: empty", url)
		}
	}
}

func TestUnknownAndMethods(t *testing.T) {
	for _, url := range []string{"/nothing", "/static/index.html", "/../web.go", "/client", "/client/"} {
		if r := get(t, "GET", "http://x"+url); r.StatusCode != 404 {
			t.Errorf("%s: %d, want 404", url, r.StatusCode)
		}
	}
	r := get(t, "POST", "/")
	if r.StatusCode != 405 || r.Header.Get("Allow") != "GET, HEAD" {
		t.Errorf("POST: %d, Allow %q", r.StatusCode, r.Header.Get("Allow"))
	}
	if r := get(t, "HEAD", "/app.js"); r.StatusCode != 200 || body(t, r) != "" || r.ContentLength == 0 {
		t.Errorf("HEAD: %d, length %d", r.StatusCode, r.ContentLength)
	}
}

func TestSecurityHeadersOnEveryAnswer(t *testing.T) {
	for _, url := range []string{"/", "/usher.js", "/nothing"} {
		h := get(t, "GET", url).Header
		policy := h.Get("Content-Security-Policy")
		for _, piece := range []string{"default-src 'self'", "script-src 'self'", "style-src 'self'", "frame-ancestors 'none'", "base-uri 'none'"} {
			if !strings.Contains(policy, piece) {
				t.Errorf("%s: the policy lacks %s", url, piece)
			}
		}
		if strings.Contains(policy, "unsafe") || strings.Contains(policy, "*") {
			t.Errorf("%s: the policy is lax: %s", url, policy)
		}
		if h.Get("X-Content-Type-Options") != "nosniff" || h.Get("Referrer-Policy") == "" {
			t.Errorf("%s: %v", url, h)
		}
	}
}

// Pages of other origins may import the client and the elements, so they must be able to load its imports too. The page's own files need
// not be open to them.
func TestClientIsShared(t *testing.T) {
	imports := regexp.MustCompile(`from ?['"](\.[^'"]+)['"]`)
	open := []string{"/usher.js", "/elements.js", "/onsale.js", "/season.js", "/texts/ar.js", "/client/chart.js"}
	for i := 0; i < len(open); i++ {
		r := get(t, "GET", open[i])
		if r.StatusCode != 200 || r.Header.Get("Access-Control-Allow-Origin") != "*" || r.Header.Get("Cross-Origin-Resource-Policy") != "cross-origin" {
			t.Errorf("%s is not open to others: %d %v", open[i], r.StatusCode, r.Header)
		}
		if i > 100 {
			t.Fatal("imports without end")
		}
		for _, m := range imports.FindAllStringSubmatch(body(t, r), -1) {
			open = append(open, path.Join(path.Dir(open[i]), m[1]))
		}
	}
	if len(open) < 5 {
		t.Errorf("found only %v: is the pattern right?", open)
	}
	if h := get(t, "GET", "/app.js").Header; h.Get("Access-Control-Allow-Origin") != "" {
		t.Error("/app.js is open to others")
	}
}

func TestLazyFilesAreImportedByVersion(t *testing.T) {
	files := pageFiles()
	for _, lazy := range []string{"/onsale.js", "/season.js"} {
		want := `import(".` + lazy + `?v=` + files[lazy].Version + `")`
		for _, url := range []string{"/app.js", "/elements.js"} {
			if !bytes.Contains(files[url].Plain, []byte(want)) {
				t.Errorf("%s lacks %s", url, want)
			}
		}
	}
}

func TestConditional(t *testing.T) {
	first := get(t, "GET", "/app.js")
	tag := first.Header.Get("ETag")
	if !regexp.MustCompile(`^"[\w-]{22}"$`).MatchString(tag) || first.Header.Get("Cache-Control") != "no-cache, max-age=0" {
		t.Fatalf("ETag %q, Cache-Control %q", tag, first.Header.Get("Cache-Control"))
	}
	for _, match := range []string{tag, "W/" + tag, `"other", ` + tag, "*"} {
		r := get(t, "GET", "/app.js", "If-None-Match", match)
		if r.StatusCode != 304 || body(t, r) != "" || r.Header.Get("ETag") != tag {
			t.Errorf("If-None-Match %s: %d", match, r.StatusCode)
		}
	}
	if r := get(t, "GET", "/app.js", "If-None-Match", `"other"`); r.StatusCode != 200 {
		t.Errorf("another tag: %d", r.StatusCode)
	}
}

func TestCompression(t *testing.T) {
	plain := get(t, "GET", "/app.js")
	packed := get(t, "GET", "/app.js", "Accept-Encoding", "br, gzip;q=0.8")
	if packed.Header.Get("Content-Encoding") != "gzip" || packed.Header.Get("Vary") != "Accept-Encoding" || plain.Header.Get("Vary") != "Accept-Encoding" {
		t.Fatalf("%v", packed.Header)
	}
	if packed.Header.Get("ETag") == plain.Header.Get("ETag") {
		t.Error("two different bodies share a strong ETag")
	}
	z, err := gzip.NewReader(packed.Body)
	if err != nil {
		t.Fatal(err)
	}
	unpacked, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	if string(unpacked) != body(t, plain) {
		t.Error("gzip gives another file")
	}
	for _, refusal := range []string{"", "identity", "gzip;q=0", "*;q=0", "gzip;q=0, *", "br", "gzip;q=x"} {
		if r := get(t, "GET", "/app.js", "Accept-Encoding", refusal); r.Header.Get("Content-Encoding") != "" {
			t.Errorf("Accept-Encoding %q was answered with gzip", refusal)
		}
	}
	if r := get(t, "GET", "/app.js", "Accept-Encoding", "*"); r.Header.Get("Content-Encoding") != "gzip" {
		t.Error("* was not answered with gzip")
	}
}

// The files must not contain what the page's policy forbids. Otherwise they would fail only in a browser.
func TestFilesKeepTheirPolicy(t *testing.T) {
	forbidden := map[string]*regexp.Regexp{
		".html": regexp.MustCompile(`(?i)\son\w+=|<script>|<style|\sstyle=|javascript:|(src|href)="(https?:)?//`),
		".js":   regexp.MustCompile(`innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\(|new Function|setAttribute\('style'|(from|import) '(https?:)?//`),
		".css":  regexp.MustCompile(`@import|url\(['"]?(https?:|//|data:)`),
	}
	all := sources(t)
	for url, f := range pageFiles() { // the bundles too
		all[url] = f.Plain
	}
	for url, content := range all {
		pattern := forbidden[path.Ext(url)]
		if pattern == nil {
			continue
		}
		for i, line := range bytes.Split(content, []byte("\n")) {
			if bytes.HasPrefix(bytes.TrimSpace(line), []byte("*")) {
				continue // an example in a comment
			}
			if found := pattern.Find(line); found != nil {
				t.Errorf("%s:%d: %s", url, i+1, found)
			}
		}
	}
}

// sources returns the files from which the bundles are made, by name.
func sources(t *testing.T) map[string][]byte {
	t.Helper()
	all := map[string][]byte{}
	static := os.DirFS("static")
	err := fs.WalkDir(static, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && (path.Ext(name) == ".js" || path.Ext(name) == ".css") {
			all[name], err = fs.ReadFile(static, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestBundlesAreOfToday checks that dist was made from the present sources. Only CI, which has the bundler, checks that
// dist is what these sources give.
func TestBundlesAreOfToday(t *testing.T) {
	all := sources(t)
	sum := sha256.New()
	// in the order of fs.WalkDir, which keeps the content of a folder together
	for _, name := range slices.SortedFunc(maps.Keys(all), func(a, b string) int {
		return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/"))
	}) {
		fmt.Fprintf(sum, "%s %d\n%s", name, len(all[name]), all[name])
	}
	want, err := os.ReadFile("dist/sources.sum")
	if err != nil || strings.TrimSpace(string(want)) != hex.EncodeToString(sum.Sum(nil)) {
		t.Errorf("transport/web/static has changed since its bundles were made: run `go generate ./transport/web` (%v)", err)
	}
}

// TestPageNamesVersions checks that the page names its files with their versions, so that a browser never asks again
// for a file that it has.
func TestPageNamesVersions(t *testing.T) {
	names := regexp.MustCompile(`(?:src|href)="(/[\w.]+\?v=[\w-]{22})"`).FindAllStringSubmatch(body(t, get(t, "GET", "/")), -1)
	if len(names) != 4 {
		t.Fatalf("%v: want icon (twice), style and script", names)
	}
	for _, m := range names {
		if r := get(t, "GET", m[1]); r.StatusCode != 200 || !strings.Contains(r.Header.Get("Cache-Control"), "immutable") {
			t.Errorf("%s: %d %v", m[1], r.StatusCode, r.Header)
		}
	}
	if r := get(t, "GET", "/app.js?v=of-another-node"); r.StatusCode != 200 || r.Header.Get("Cache-Control") != "no-cache, max-age=0" {
		t.Errorf("another version: %d %v", r.StatusCode, r.Header)
	}
}

// Every module that a file imports must exist. Otherwise a typing error would be noticed only in a browser.
func TestImportsResolve(t *testing.T) {
	imports := regexp.MustCompile(`(?:from|import)\s*\(?['"](\.[^'"?]+)['"?]`)
	links := regexp.MustCompile(`(?:src|href)="(/[^"?]*)`)
	served := pageFiles()
	for url, f := range served {
		for _, m := range imports.FindAllSubmatch(f.Plain, -1) {
			if target := path.Join(path.Dir(url), string(m[1])); served[target] == nil && path.Ext(url) == ".js" {
				t.Errorf("%s imports %s, which is not there", url, target)
			}
		}
		if path.Ext(url) == ".html" {
			for _, m := range links.FindAllSubmatch(f.Plain, -1) {
				if served[string(m[1])] == nil {
					t.Errorf("%s refers to %s, which is not there", url, m[1])
				}
			}
		}
	}
}

func TestPageWithStripe(t *testing.T) {
	for _, key := range []string{"", "sk_test_1", `pk_test_1"><script>`} {
		if _, err := HandlerWithStripeMethods(key, nil); err == nil || key != "" && strings.Contains(err.Error(), key) {
			t.Errorf("the key %q: %v; want an error that does not repeat it", key, err)
		}
	}
	h, err := HandlerWithStripeMethods("pk_test_1", nil)
	if err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	h.(page).ReadingFrom("https://reads.example").ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
	if !strings.Contains(w.Body.String(), `<usher-checkout payment="stripe" stripe-key="pk_test_1">`) {
		t.Errorf("the page does not pay at Stripe: %s", w.Body)
	}
	for _, piece := range []string{"script-src 'self' https://js.stripe.com", "connect-src 'self' https://reads.example https://api.stripe.com", "frame-src https://js.stripe.com", "frame-ancestors 'none'"} {
		if got := w.Header().Get("Content-Security-Policy"); !strings.Contains(got, piece) {
			t.Errorf("the policy lacks %s: %s", piece, got)
		}
	}
	if got := w.Header().Get("Cross-Origin-Opener-Policy"); got != "same-origin-allow-popups" {
		t.Errorf("the opener policy %q cuts off the windows of wallets", got)
	}
	if r := get(t, "GET", "/"); strings.Contains(body(t, r)+r.Header.Get("Content-Security-Policy"), "stripe") {
		t.Error("the page without a key names Stripe now")
	}
}

func TestPageWithBanner(t *testing.T) {
	h := HandlerWithBanner(func(r *http.Request) template.HTML {
		return template.HTML(`<aside class="banner">` + r.URL.RawQuery + "</aside>")
	})
	tags := map[string]bool{}
	for _, query := range []string{"one", "two"} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", "/?"+query, nil))
		if !regexp.MustCompile(`<body>\s*<aside class="banner">` + query + `</aside>\s*<header>`).MatchString(w.Body.String()) {
			t.Errorf("the page does not begin with its banner: %s", w.Body)
		}
		tags[w.Header().Get("ETag")] = true
	}
	if len(tags) != 2 {
		t.Error("pages with different banners share an ETag")
	}
	if strings.Contains(body(t, get(t, "GET", "/")), "banner") {
		t.Error("a server's own page has a banner")
	}
}

func TestSmallFilesAreNotPacked(t *testing.T) {
	files := load(fstest.MapFS{"static/index.html": {Data: []byte("x")}, "static/a.bin": {Data: []byte("z")}, "dist/a.bin": {Data: []byte("y")}, "types/a.d.ts": {}})
	r := httptest.NewRequest("GET", "/a.bin", nil)
	r.Header.Set("Accept-Encoding", "gzip")
	w := httptest.NewRecorder()
	page{files: files}.ServeHTTP(w, r)
	if w.Body.String() != "y" || w.Header().Get("Vary") != "" || w.Header().Get("Content-Encoding") != "" {
		t.Errorf("%q %v", w.Body.String(), w.Header())
	}
	if kind := w.Header().Get("Content-Type"); kind != "application/octet-stream" {
		t.Errorf("unknown extension is %s", kind)
	}
}
