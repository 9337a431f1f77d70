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

// minimum is a line of .ci/rounds, whose four columns are the fields below.
type minimum struct {
	dir     string // the package's directory in the repository
	test    string
	measure string // what is counted: the name of an environment variable, or "rapid" for the cases of the library rapid
	rounds  int    // the lowest count that is accepted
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
// OK, passed 600 tests". Each alternative captures the measure and then the count.
var roundsLine = regexp.MustCompile(`\.go:\d+: (USHER_PROPTEST_\w+)=(\d+)$|\[(rapid)\] OK, passed (\d+) tests`)

// noteRounds records the number of rounds if an event's output states one.
func (p *pkg) noteRounds(e event) {
	m := roundsLine.FindStringSubmatch(strings.TrimSpace(e.Output))
	if m == nil {
		return
	}

	// Only one alternative of the pattern has matched, so the groups of the other are empty.
	test, _, _ := strings.Cut(e.Test, "/")
	measure := m[1] + m[3]
	count, _ := strconv.Atoi(m[2] + m[4])
	p.rounds[test+" "+measure] = count
}
