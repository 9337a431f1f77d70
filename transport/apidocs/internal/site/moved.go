package site

import (
	_ "embed" // for moved.txt
	"strings"
)

//go:embed moved.txt
var movedText string

// moves lists the addresses of earlier releases that have changed.
type moves struct {
	redirects map[string]string  // new URL of a page or file, by its old URL
	aliases   map[string][]alias // by the URL of the page on which a browser ends up with the old anchor
}

// alias is an anchor whose heading was renamed or moved. Browsers do not send anchors to the server, so the page
// contains a hidden link for each alias, and site.js follows it.
type alias struct{ ID, URL string }

// parseMoves reads the format of moved.txt. Each line has an old URL and a new URL, and a line that begins with "# " is a comment. An
// old URL without an anchor becomes a redirect. An old URL with an anchor becomes an alias on its page. If an earlier line has
// redirected that page, the alias goes on the new page, where the browser ends up.
func parseMoves(text string) moves {
	m := moves{redirects: map[string]string{}, aliases: map[string][]alias{}}
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		from, id, isAnchor := strings.Cut(words[0], "#")
		if !isAnchor {
			m.redirects[from] = words[1]
			continue
		}
		if to, ok := m.redirects[from]; ok {
			from = to
		}
		m.aliases[from] = append(m.aliases[from], alias{ID: id, URL: words[1]})
	}
	return m
}
