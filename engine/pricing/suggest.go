package pricing

import (
	"fmt"
	"strings"

	"github.com/agnivade/levenshtein"
)

// This file finds what a user probably meant by a name that does not exist.

// maxNamed is how many names a message lists.
const maxNamed = 20

// suggestCategory returns the error message for a name that is not one of a chart's categories. It suggests the likely
// intended name, and lists the others.
func suggestCategory(name string, categories []string) string {
	return suggest(name, categories, "the chart has no category", "the chart has no categories")
}

// suggestTicketType returns the error message for a name that is not one of an event's ticket types.
func suggestTicketType(name string, types []string) string {
	return suggest(name, types, "the event has no ticket type", "the event has no ticket types")
}

// suggest builds the message for an unknown name. It starts with prefix, or is ifNone if there are no known names.
func suggest(name string, known []string, prefix, ifNone string) string {
	if len(known) == 0 {
		return ifNone
	}
	var names []string
	nearest := ""
	minDistance := -1
	for _, other := range known {
		if normalized(other) == normalized(name) {
			return fmt.Sprintf("%s %q: did you mean %q?", prefix, name, other)
		}
		if d := levenshtein.ComputeDistance(normalized(other), normalized(name)); minDistance < 0 || d < minDistance {
			nearest = other
			minDistance = d
		}
		names = append(names, fmt.Sprintf("%q", other))
	}
	problem := fmt.Sprintf("%s %q; ", prefix, name)
	if len(names) > 1 && minDistance <= len([]rune(name))/2 {
		problem += fmt.Sprintf("the nearest is %q; ", nearest)
	}
	more := ""
	if len(names) > maxNamed {
		more = fmt.Sprintf(" and %d more", len(names)-maxNamed)
		names = names[:maxNamed]
	}
	return problem + "it has " + strings.Join(names, ", ") + more
}

// normalized removes letter case and white space from a name, for comparisons.
func normalized(name string) string {
	return strings.ToLower(strings.Join(strings.Fields(name), ""))
}
