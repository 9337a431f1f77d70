package tickets

import (
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

// maxCommas bounds the search for a name that has commas.
const maxCommas = 8

// splitSections splits lists of names at their commas, except for those within the name of a section, as in "Stalls, left".
func splitSections(c *chart.Index, lists []string) (names []string) {
	for _, list := range lists {
		for parts := strings.Split(list, ","); len(parts) > 0; {
			n := min(len(parts), maxCommas+1)
			for ; n > 1; n-- {
				if _, _, ok := c.Shown().SectionRange(strings.TrimSpace(strings.Join(parts[:n], ","))); ok {
					break
				}
			}
			if name := strings.TrimSpace(strings.Join(parts[:n], ",")); name != "" {
				names = append(names, name)
			}
			parts = parts[n:]
		}
	}
	return names
}
