//go:build slow

package cluster

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
)

// logLine is one line of a node's log.
type logLine struct{ node, level, text string }

func (l logLine) String() string { return "node " + l.node + ": " + l.text }

var logLevel = regexp.MustCompile(`^time=\S+ level=(\w+) msg=`)

// logged returns a function that returns what the nodes have logged since then, at the given levels. For nodes
// that join later it returns everything.
func (c *cluster) logged(levels ...string) func() []logLine {
	from := map[string]int64{}
	for _, n := range c.Nodes {
		from[n.ID] = n.LogSize()
	}
	return c.loggedFrom(from, levels...)
}

// loggedFrom is logged from an offset in each node's log.
func (c *cluster) loggedFrom(from map[string]int64, levels ...string) func() []logLine {
	return func() (lines []logLine) {
		for _, n := range c.Nodes {
			for text := range strings.Lines(n.LogFrom(from[n.ID])) {
				if m := logLevel.FindStringSubmatch(text); m != nil && strings.Contains(strings.Join(levels, " "), m[1]) {
					lines = append(lines, logLine{n.ID, m[1], strings.TrimSpace(text)})
				}
			}
		}
		return lines
	}
}

// checkFew checks that there are few lines, because each one costs the person on call some time.
func checkFew(t *testing.T, most int, what string, lines []logLine) {
	t.Helper()
	if len(lines) <= most {
		return
	}
	t.Errorf("%s wrote %d lines, want at most %d", what, len(lines), most)
	for i, l := range lines {
		if i < 20 {
			t.Log(l)
		}
	}
}

// linesWith returns the lines that contain all these words.
func linesWith(lines []logLine, words ...string) (found []logLine) {
	for _, l := range lines {
		all := true
		for _, w := range words {
			all = all && strings.Contains(l.text, w)
		}
		if all {
			found = append(found, l)
		}
	}
	return found
}

// TestClusterNodeDownInTheLog stops a node for a while, under load. Each of the others logs once that
// the node is away, and once that it is back.
func TestClusterNodeDownInTheLog(t *testing.T) {
	t.Parallel()
	c := newCluster(t, process.Config{})
	l := c.newLoad()
	l.start()
	l.hotGroup(c)
	faults, all := c.logged("WARN", "ERROR"), c.logged("INFO", "WARN", "ERROR")
	down := c.Nodes[1]
	down.Kill(t)
	wantEach := func(level, attribute string) {
		t.Helper()
		c.Eventually(func() error {
			if n := len(linesWith(all(), level, attribute, "peer="+down.ID)); n < 2 {
				return fmt.Errorf("%d of 2 nodes logged a line with %s and %s about node %s", n, level, attribute, down.ID)
			}
			return nil
		})
	}
	wantEach("level=WARN", "since=")
	time.Sleep(time.Duration(property.FromEnv(t, "USHER_PROPTEST_DOWN", 5)) * time.Second)
	down.Start(t)
	c.WaitReady(down)
	wantEach("level=INFO", "after=")
	l.stop()
	checkFew(t, 0, "a node that was away", linesWith(faults(), "level=ERROR"))
	ofNodes := slices.DeleteFunc(faults(), func(l logLine) bool { // requests that have waited for the election have a rate limit of their own
		return strings.Contains(l.text, " request_id=") || strings.Contains(l.text, " left_out=")
	})
	checkFew(t, 10, "a node that was away", ofNodes) // two, and more if the machine stalls
	c.verify(l)
}
