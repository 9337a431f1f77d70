package site

import (
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/usherhq/usher/docs"
)

// TestReleasedAddresses follows every released address as a browser would: through the permanent redirect, and then
// through the alias of its anchor. Each must end at an existing file, or at a heading.
func TestReleasedAddresses(t *testing.T) {
	s := New(docs.Files, nil)
	list, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	get := func(url string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		s.ServeHTTP(w, httptest.NewRequest("GET", url, nil))
		return w
	}
	for line := range strings.Lines(string(list)) {
		words := strings.Fields(line)
		if words[0] == "#" {
			continue
		}
		w := get(words[0])
		if w.Code == http.StatusMovedPermanently {
			to := w.Header().Get("Location")
			if strings.Contains(to, "#") {
				t.Errorf("%s redirects to %s, which would replace the reader's anchor", words[0], to)
			}
			w = get(to)
		}
		if w.Code != http.StatusOK {
			t.Errorf("%s: status %d; add its new address to moved.txt", words[0], w.Code)
			continue
		}
		page := w.Body.String()
		aliases := map[string]string{}
		for _, m := range aliasLink.FindAllStringSubmatch(page, -1) {
			aliases[m[1]] = m[2]
		}
		for _, id := range words[1:] {
			to, moved := aliases[id]
			switch {
			case moved && hasHeading(page, id):
				t.Errorf("%s#%s is both a heading and an alias", words[0], id)
			case moved:
				url, id, _ := strings.Cut(to, "#")
				if w := get(url); w.Code != http.StatusOK || id != "" && !hasHeading(w.Body.String(), id) {
					t.Errorf("moved.txt points to %s, which does not exist", to)
				}
			case !hasHeading(page, id):
				t.Errorf("%s#%s is gone; add its new address to moved.txt", words[0], id)
			}
		}
	}
}

var aliasLink = regexp.MustCompile(`<a class="moved" id="([^"]+)" href="([^"]+)"`)

func hasHeading(page, id string) bool {
	for _, level := range "123456" {
		if strings.Contains(page, "<h"+string(level)+` id="`+id+`"`) {
			return true
		}
	}
	return false
}
