package charts

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// Each word that docs/reference/chart-files.md lists must be understood as the column under which it is listed.
func TestManualListsTheWords(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/chart-files.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "| column | words in the header |")
	table, _, _ = strings.Cut(table, "\n\n")
	rows := regexp.MustCompile(`(?m)^\| ([^|]+) \| ([^|]+) \|$`).FindAllStringSubmatch(table, -1)
	if len(rows) != 15 {
		t.Fatalf("%d rows in the table", len(rows))
	}
	names := map[string]column{
		"section": colSection, "row": colRow, "number": colNumber, "category": colCategory, "`seat_id` (may be left out)": colSeatID,
		"last seat, of a range": colLast, "number of seats, of a range": colCount, "seat type": colKind,
		"x and y (both or none)": colX, "accessible": colAccessible, "companion": colCompanion, "restricted view": colRestricted, "sold whole": colWhole,
	}
	others := map[string]map[string]bool{"[floor](#floors-and-views), beside a section": floorWords, "[view](#floors-and-views)": viewWords}
	for _, row := range rows {
		if words := others[row[1]]; words != nil {
			for _, w := range regexp.MustCompile(`[,;] `).Split(row[2], -1) {
				if !words[word(w)] {
					t.Errorf("%s: %q is not understood", row[1], w)
				}
			}
			continue
		}
		want, known := names[row[1]]
		if !known {
			t.Errorf("a column %q", row[1])
		}
		for _, w := range regexp.MustCompile(`[,;] `).Split(row[2], -1) {
			if m, ok := meanings[word(w)]; !ok || m.column != want || m.weak {
				t.Errorf("%s: %q is understood as %+v, %v", row[1], w, m, ok)
			}
		}
	}
}
