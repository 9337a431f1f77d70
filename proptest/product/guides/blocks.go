package guides

import (
	"regexp"
	"strings"
)

type Block struct {
	Line     int    // the line number of the opening fence, from 1
	Heading  string // the nearest heading above the block
	Above    string // the last line of text since the previous block
	Language string
	Text     string // without the indentation of a list
}

var (
	fence   = regexp.MustCompile("^( *)```(.*)$")
	heading = regexp.MustCompile(`^#+ (.*)$`)
)

func Blocks(page string) (all []Block) {
	var current Block
	inBlock := false
	indent := ""
	for i, line := range strings.Split(page, "\n") {
		switch fenceMatch := fence.FindStringSubmatch(line); {
		case fenceMatch != nil && !inBlock:
			inBlock = true
			indent = fenceMatch[1]
			current.Line = i + 1
			current.Language = fenceMatch[2]
		case fenceMatch != nil:
			all = append(all, current)
			inBlock = false
			current = Block{Heading: current.Heading}
		case inBlock:
			current.Text += strings.TrimPrefix(line, indent) + "\n"
		case line != "":
			current.Above = line
			if h := heading.FindStringSubmatch(line); h != nil {
				current.Heading = h[1]
			}
		}
	}
	return all
}
