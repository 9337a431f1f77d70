package pricing

import (
	"fmt"
	"strings"

	"github.com/agnivade/levenshtein"
)

const maxNamed = 20

func suggestCategory(name string, categories []string) string {
	return suggest(name, categories, "the chart has no category", "the chart has no categories")
}

func suggestTicketType(name string, types []string) string {
	return suggest(name, types, "the event has no ticket type", "the event has no ticket types")
}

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

func normalized(name string) string {
	return strings.ToLower(strings.Join(strings.Fields(name), ""))
}
