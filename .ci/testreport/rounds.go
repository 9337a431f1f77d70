package main

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// A property test repeats itself for a number of random rounds, and logs that number. The file .ci/rounds lists a minimum for each such
// test, so that CI notices a test that has become shorter.

// minimum is a line of .ci/rounds. measure names what is counted: an environment variable, or "rapid".
type minimum struct {
	dir, test, measure string
	rounds             int
}

// covers reports whether the line is about a test, given as "package test".
func (m minimum) covers(test string) bool { return strings.HasSuffix(test, "/"+m.dir+" "+m.test) }

// readRounds reads the minimums from a file. An empty name means that there are none.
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

// noteRounds records the number of rounds if an event's output states one.
func (p *pkg) noteRounds(e event) {
	m := roundsLine.FindStringSubmatch(strings.TrimSpace(e.Output))
	if m == nil {
		return
	}

	// Only one alternative of the pattern has matched, so the groups of the other are empty.
	test, _, _ := strings.Cut(e.Test, "/")
	n, _ := strconv.Atoi(m[2] + m[4])
	p.rounds[test+" "+m[1]+m[3]] = n
}
