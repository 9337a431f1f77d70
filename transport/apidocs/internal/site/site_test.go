package site

import (
	"io/fs"
	"net/http/httptest"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/usherhq/usher/docs"
)

var links = regexp.MustCompile(` (?:href|src)="([^"]*)"`)

// TestPages checks that every file is a page, and that every link to another page of the site leads to a heading there.
func TestPages(t *testing.T) {
	s := New(docs.Files, map[string][]byte{"/openapi.json": nil, "/asyncapi.json": nil})
	pages := map[string]string{}
	err := fs.WalkDir(docs.Files, ".", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) != ".md" {
			return err
		}
		w := httptest.NewRecorder()
		s.ServeHTTP(w, httptest.NewRequest("GET", urlOf(name), nil))
		page := w.Body.String()
		if w.Code != 200 || !strings.Contains(page, "<h1") || strings.Contains(w.Header().Get("Content-Security-Policy"), "unsafe") {
			t.Errorf("%s: %d %v", name, w.Code, w.Header())
		}
		if strings.Count(page, ` href="`+urlOf(name)+`"`) == 0 {
			t.Errorf("%s is not in the navigation", name)
		}
		if strings.Contains(page, " style=") || strings.Contains(page, "<script>") {
			t.Errorf("%s has a style or script that its policy forbids", name)
		}
		pages[urlOf(name)] = page
		return err
	})
	pages["/docs/known.js"] = regexp.MustCompile(`'(/docs/[^']+)'`).ReplaceAllString(string(s.files["/docs/known.js"].Plain), ` href="$1"`)
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for url, page := range pages {
		for _, m := range links.FindAllStringSubmatch(page, -1) {
			to, fragment, _ := strings.Cut(m[1], "#")
			if strings.Contains(to, "://") {
				continue
			}
			to, _, _ = strings.Cut(to, "?")
			if to == "" {
				to = url
			}
			found++
			if s.files[to] == nil {
				t.Errorf("%s links to %s, which is not there", url, m[1])
			} else if fragment != "" && !strings.Contains(pages[to], ` id="`+fragment+`"`) {
				t.Errorf("%s links to %s, but there is no such heading", url, m[1])
			}
		}
	}
	if !strings.Contains(pages["/docs/api/"], ` href="/openapi.json"`) {
		t.Error("the address of the description, which people copy, has more than its path")
	}
	if len(pages) < 15 || found < 1000 {
		t.Errorf("only %d pages and %d links were found, so this test checked hardly anything", len(pages), found)
	}
}

const sample = "# Things\n\n" + `## Make a ` + "`thing`" + `

` + "`POST /v1/things/{id}`" + `

| | | |
|---|---|---|
| header ` + "`Idempotency-Key?`" + ` | text | See [the other](../README.md#a-b), [code](../../x.go), [away](https://example.com). |

` + "```http\nPOST /v1/things/7?a=b\nX-Test: yes\n\n{\"a\": \"<b>\"}\n```\n\n```json\n{\"id\": 7}\n```\n\n## Make a thing\n"

// TestPage checks what becomes of each part of a page that is not plain Markdown.
func TestPage(t *testing.T) {
	s := New(fstest.MapFS{
		"README.md":     {Data: []byte("# All\n\n## A & b\n\n- [Folder](api/README.md)\n")},
		"api/README.md": {Data: []byte("# Folder\n\n## [Things](things.md)\n\nAlso [more](more.md).\n")},
		"api/things.md": {Data: []byte(sample)},
		"api/more.md":   {Data: []byte("# More\n")},
	}, nil)
	page := string(s.files["/docs/api/things"].Plain)
	for _, piece := range []string{
		`<h2 id="make-a-thing">`, `<h2 id="make-a-thing-1">`,
		`<span class="method POST">POST</span> <code>/v1/things/{id}</code>`,
		`<a href="/docs/#a-b">`, `<a href="` + repository + `x.go">`, `<a href="https://example.com">`,
		`aria-label="Path">/v1/things/7?a=b</textarea>`, `{&#34;a&#34;: &#34;&lt;b&gt;&#34;}</textarea>`, `<input name="Idempotency-Key" value=""`, `<input name="X-Test" value="yes"`,
		`<details open>`, `<li class="nested"><a href="/docs/api/things"`, `<section class="call" aria-labelledby="make-a-thing">`, `<a href="/docs/api/things" aria-current="page">Things</a>`,
	} {
		if !strings.Contains(page, piece) {
			t.Errorf("the page lacks %s:\n%s", piece, page)
		}
	}
	var order []string
	for _, m := range regexp.MustCompile(`<li(?: class="nested")?><a href="([^"]+)"`).FindAllStringSubmatch(page, -1) {
		order = append(order, m[1])
	}
	if got := strings.Join(order, " "); got != "/docs/api/ /docs/api/things /docs/api/more" {
		t.Errorf("the navigation has %s", got)
	}
}
