package guides

import (
	"regexp"
	"strings"
)

// Block is a fenced block of a page.
type Block struct {
	Line     int    // of the opening fence
	Heading  string // the nearest one above
	Above    string // the last line of text since the block before
	Language string
	Text     string // without the indentation of a list
}

var (
	fence   = regexp.MustCompile("^( *)```(.*)$")
	heading = regexp.MustCompile(`^#+ (.*)$`)
)

// Blocks returns the fenced blocks of a page, in order.
func Blocks(page string) (all []Block) {
	var b Block
	open := false
	indent := ""
	for i, line := range strings.Split(page, "\n") {
		switch f := fence.FindStringSubmatch(line); {
		case f != nil && !open:
			open = true
			indent = f[1]
			b.Line = i + 1
			b.Language = f[2]
		case f != nil:
			all = append(all, b)
			open = false
			b = Block{Heading: b.Heading}
		case open:
			b.Text += strings.TrimPrefix(line, indent) + "\n"
		case line != "":
			b.Above = line
			if h := heading.FindStringSubmatch(line); h != nil {
				b.Heading = h[1]
			}
		}
	}
	return all
}
