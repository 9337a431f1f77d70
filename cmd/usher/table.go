package main

import (
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/term"
)

// cells joins the cells of a table's row. They may have text from outside.
func cells(texts ...string) string {
	for i := range texts {
		texts[i] = orDash(term.OnScreen(texts[i]))
	}
	return strings.Join(texts, "\t")
}

// timeText returns "" for the zero time.
func timeText(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format(time.RFC3339)
}

func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// printFacts prints a line for each name and value, unless the value is empty.
func printFacts(t *term.Term, facts [][2]string) {
	for _, f := range facts {
		if f[1] != "" {
			say(t, "  %-10s %s", f[0], f[1])
		}
	}
}

// joined joins the texts that are not empty.
func joined(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(s string) bool { return s == "" }), ", ")
}
