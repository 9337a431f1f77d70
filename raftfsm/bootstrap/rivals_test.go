package bootstrap

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/raftfsm/directory"
)

// seenNodes parses answers such as "a:X data serves 5": node, cluster, and the fields of its Standing.
func seenNodes(t *testing.T, words ...string) (seen []Answer) {
	t.Helper()
	for i, w := range words {
		f := strings.Fields(w)
		id, cluster, ok := strings.Cut(f[0], ":")
		if !ok {
			t.Fatal(w)
		}
		s := Answer{fmt.Sprintf("host%d:1", i), Hello{Self: directory.Member{NodeID: id}}}
		copy(s.Cluster[:], cluster)
		x := directory.ClusterNames{Clusters: [][16]byte{{'X'}}}
		own := directory.ClusterNames{Clusters: [][16]byte{s.Cluster}, Secrets: [][16]byte{{1}}}
		for _, word := range f[1:] {
			switch word {
			case "data":
				s.Standing.Data = DataThere
			case "none":
				s.Standing.Data = DataNone
			case "soon":
				s.Standing.Serving = ServingSoon
			case "serves":
				s.Standing.Serving = ServingYes
			case "back":
				s.Standing.Suspended = true
			case "replaces-X":
				s.Standing.Lineage = directory.Ancestry{}.Replacement(x, 1).Lineage(own)
			case "copies-X":
				s.Standing.Lineage = directory.Ancestry{}.Copy(x).Lineage(own)
			case "assembling":
				s.Assembling = true
			default:
				if _, err := fmt.Sscan(word, &s.Standing.Since); err != nil {
					t.Fatal(w)
				}
			}
		}
		seen = append(seen, s)
	}
	return seen
}

// TestWhichClusterGoesFirst checks the rule against the situations for which it was made.
func TestWhichClusterGoesFirst(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, first string
		seen        []string
	}{
		{"new nodes that founded one while the node with the data was away", "Y", []string{"a:X none serves 5", "b:X none serves 5", "d:Y data soon 9"}},
		{"the same, and it still opens its logs", "Y", []string{"a:X none serves 5", "b:X none serves 5", "d:Y"}},
		{"the same, and one of the new ones starts, too", "Y", []string{"a:X none serves 5", "b:X", "d:Y"}},
		{"a node that mounted another cluster's volume", "X", []string{"s:Y data serves 1", "a:X data serves 5", "b:X data serves 5"}},
		{"the same, and the others are all starting", "Y", []string{"s:Y data serves 1", "a:X", "b:X"}},
		{"the same before a cluster of one node, which serves", "X", []string{"s:Y data soon 1", "a:X data serves 5"}},
		{"a backup restored beside a node that has lost its majority", "Y", []string{"old:X data 1", "new:Y data soon 9"}},
		{"a replacement before more nodes, even of an older release", "Y", []string{"a:X data serves 1", "b:X data serves 1", "new:Y data replaces-X"}},
		{"an original before a larger copy", "X", []string{"live:X data soon 1", "a:Y data serves copies-X", "b:Y"}},
		{"a copy before an original without a majority", "Y", []string{"old:X data 1", "a:Y data serves copies-X"}},
		{"a backup restored twice: the first one", "X", []string{"a:Y data serves 6", "b:X data serves 5"}},
		{"an older program, whose data nobody knows of, before an empty one", "Y", []string{"a:X none serves 5", "b:X none serves", "old:Y"}},
		{"one node at three addresses counts once", "X", []string{"s:Y data serves 9", "s:Y data serves 9", "s:Y data serves 9", "a:X data serves 5"}},
	} {
		for range 2 {
			all := Rivals(seenNodes(t, c.seen...))
			if len(all) != 2 {
				t.Fatalf("%s: %d clusters", c.name, len(all))
			}
			if all[0].Precedes(all[1]) == all[1].Precedes(all[0]) {
				t.Errorf("%s: it is not decided", c.name)
			}
			first := all[0]
			if all[1].Precedes(first) {
				first = all[1]
			}
			if got := strings.TrimRight(string(first.Cluster[:]), "\x00"); got != c.first {
				t.Errorf("%s: cluster %s goes first", c.name, got)
			}
			slices.Reverse(c.seen)
		}
	}
}

// TestWhichClusterIsJoined: a new node joins a cluster only if it is clear which one is meant, and otherwise
// waits.
func TestWhichClusterIsJoined(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, joined, why string
		seen              []string
	}{
		{"nobody is in one", "", "", []string{"a: assembling", "b: assembling"}},
		{"the one that there is", "X", "", []string{"a: assembling", "b:X data serves 5"}},
		{"the one with the data", "Y", "", []string{"a:X none serves 5", "b:X none serves 5", "d:Y"}},
		{"the one that more are in", "X", "", []string{"s:Y data serves 1", "a:X data serves 5", "b:X data serves 5"}},
		{"one against one", "", "stop the wrong one", []string{"s:Y data serves 1", "a:X data serves 5"}},
		{"one that is suspended", "", "is suspended", []string{"a:X none back", "b:X none back"}},
		{"the other one", "Y", "", []string{"a:X data back", "b:X data back", "d:Y data"}},
	} {
		r, why := chooseCluster(seenNodes(t, c.seen...))
		got := ""
		if r != nil && why == "" {
			got = strings.TrimRight(string(r.Cluster[:]), "\x00")
		}
		if got != c.joined || !strings.Contains(why, c.why) || (c.why == "") != (why == "") {
			t.Errorf("%s: %q, %q", c.name, got, why)
		}
	}
}
