package cli

import (
	"os"
	"strings"
)

// An environment variable can be set only once, so for a repeatable flag it contains several values, separated by newlines or
// commas. A value may itself contain a comma, so a comma separates only if another value begins after it.

// ValueList splits each of values into single values. begins reports whether the text after a comma begins a new value.
func ValueList(values []string, begins func(string) bool) (all []string) {
	for _, v := range values {
		for line := range strings.Lines(v) {
			from := 0
			for i := range len(line) {
				if line[i] == ',' && begins(strings.TrimSpace(line[i+1:])) {
					all = appendValue(all, line[from:i])
					from = i + 1
				}
			}
			all = appendValue(all, line[from:])
		}
	}
	return all
}

func appendValue(all []string, v string) []string {
	v = strings.TrimSpace(v)
	if v != "" {
		all = append(all, v)
	}
	return all
}

func URLList(values []string) []string {
	return ValueList(values, func(s string) bool { return strings.HasPrefix(s, "http://") || strings.HasPrefix(s, "https://") })
}

// PathList splits lists of paths. It does not split a text that is itself the path of a file.
func PathList(values []string) (all []string) {
	for _, v := range values {
		if _, err := os.Stat(v); err == nil {
			all = append(all, v)
			continue
		}
		all = append(all, ValueList([]string{v}, func(string) bool { return true })...)
	}
	return all
}
