package main

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// minimum is a line of .ci/rounds.
type minimum struct {
	dir, test, measure string
	rounds             int
}

// covers reports whether the line is about a test, given as "package test".
func (m minimum) covers(test string) bool { return strings.HasSuffix(test, "/"+m.dir+" "+m.test) }

func readRounds(file string) (all []minimum, err error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		f := strings.Fields(line)
		if len(f) == 0 || f[0] == "#" {
			continue
		}
		n, err := strconv.Atoi(f[len(f)-1])
		if err != nil || len(f) != 4 {
			return nil, fmt.Errorf("%s: invalid line: %s", file, line)
		}
		all = append(all, minimum{f[0], f[1], f[2], n})
	}
	return all, err
}

// roundsLine matches what property.FromEnv and rapid log.
var roundsLine = regexp.MustCompile(`\.go:\d+: (USHER_PROPTEST_\w+)=(\d+)$|\[(rapid)\] OK, passed (\d+) tests`)

func (p *pkg) noteRounds(e event) {
	m := roundsLine.FindStringSubmatch(strings.TrimSpace(e.Output))
	if m == nil {
		return
	}
	test, _, _ := strings.Cut(e.Test, "/")
	n, _ := strconv.Atoi(m[2] + m[4])
	p.rounds[test+" "+m[1]+m[3]] = n
}
