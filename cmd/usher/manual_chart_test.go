package main

import (
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestManualChart checks that the chart in docs/reference/files.md can be imported, and that nothing about it is doubtful.
func TestManualChart(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/files.md")
	if err != nil {
		t.Fatal(err)
	}
	own := regexp.MustCompile("(?s)```json\n(\\{.*?)```").FindStringSubmatch(string(page))
	if own == nil {
		t.Fatal("the page has no chart in JSON")
	}
	var told strings.Builder
	if code := run(t.Context(), []string{"chart", "import", "-", "--dry-run"}, strings.NewReader(own[1]), &told, io.Discard); code != 0 || strings.Contains(told.String(), "warning") {
		t.Errorf("exit %d: %s", code, &told)
	}
}
