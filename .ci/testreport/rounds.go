package main

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// minimum is a line of .ci/rounds: the fewest random rounds that a property test must log, so that CI notices a test that has
// become shorter.
type minimum struct {
	dir     string // the package's directory in the repository
	test    string
	measure string // what is counted: the name of an environment variable, or "rapid" for the cases of the library rapid
	rounds  int
}

// covers reports whether the line is about a test, given as "package test".
func (m minimum) covers(test string) bool { return strings.HasSuffix(test, "/"+m.dir+" "+m.test) }

func readRounds(file string) (all []minimum, err error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		columns := strings.Fields(line)
		if len(columns) == 0 || columns[0] == "#" {
			continue
		}
		n, err := strconv.Atoi(columns[len(columns)-1])
		if err != nil || len(columns) != 4 {
			return nil, fmt.Errorf("%s: invalid line: %s", file, line)
		}
		all = append(all, minimum{dir: columns[0], test: columns[1], measure: columns[2], rounds: n})
	}
	return all, err
}

// roundsLine matches the two ways in which a test logs its rounds: "USHER_PROPTEST_SEEDS=200" from property.FromEnv, and "[rapid]
// OK, passed 600 tests".
var roundsLine = regexp.MustCompile(`\.go:\d+: (USHER_PROPTEST_\w+)=(\d+)$|\[(rapid)\] OK, passed (\d+) tests`)

func (p *pkg) noteRounds(e event) {
	m := roundsLine.FindStringSubmatch(strings.TrimSpace(e.Output))
	if m == nil {
		return
	}

	// The groups of the alternative that did not match are empty.
	test, _, _ := strings.Cut(e.Test, "/")
	measure := m[1] + m[3]
	count, _ := strconv.Atoi(m[2] + m[4])
	p.rounds[test+" "+measure] = count
}
