//go:build slow

package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// fence matches a block of code in a document.
var fence = regexp.MustCompile("(?ms)^ *```.*?^ *```$")

// TestDocsLinks checks that every link within the documents leads to an existing page and heading.
func TestDocsLinks(t *testing.T) {
	pages := manualPages(t)
	texts := map[string]string{}
	headings := map[string][]string{}
	for _, page := range pages {
		raw := readFile(t, page)
		texts[page] = fence.ReplaceAllString(raw, "")
		for _, m := range regexp.MustCompile(`(?m)^#+ (.+)$`).FindAllStringSubmatch(texts[page], -1) {
			headings[page] = append(headings[page], anchorOf(m[1]))
		}
	}
	links := 0
	for page, text := range texts {
		for _, m := range regexp.MustCompile(`\]\(([^/)\s:][^)\s:]*)\)`).FindAllStringSubmatch(text, -1) {
			links++
			path, anchor, _ := strings.Cut(m[1], "#")
			to := page
			if path != "" {
				to = filepath.Join(filepath.Dir(page), path)
			}
			if _, err := os.Stat(to); err != nil {
				t.Errorf("%s links to %s: %v", page, m[1], err)
			} else if anchor != "" && !slices.Contains(headings[to], anchor) {
				t.Errorf("%s links to %s, but there is no such heading", page, m[1])
			}
		}
	}
	if links < 100 {
		t.Errorf("only %d links were found, so this test checked hardly anything", links)
	}
}

// anchorOf returns the anchor that GitHub gives a heading.
func anchorOf(heading string) string {
	kept := regexp.MustCompile(`[^\p{L}\p{N}_ -]`).ReplaceAllString(strings.ToLower(heading), "")
	return strings.ReplaceAll(kept, " ", "-")
}
