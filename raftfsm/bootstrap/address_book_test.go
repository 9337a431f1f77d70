package bootstrap

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/usherhq/usher/raftfsm/directory"
)

// answerOfB is a response of node b, whose one log ends at stored.
func answerOfB(addr string, stored, committed uint64) Answer {
	progress := Progress{Stored: []uint64{stored}, Committed: []uint64{committed}}
	return Answer{addr, Hello{Self: directory.Member{NodeID: "b", Addr: addr}, Progress: progress}}
}

func TestWhichAddressIsBelieved(t *testing.T) {
	t.Parallel()
	live := answerOfB("old:1", 10, 10)
	opening := answerOfB("new:1", 0, 0)
	opening.Progress = Progress{}
	for name, c := range map[string]struct {
		rounds           [][]Answer
		registered, want string
	}{
		"a node has moved":                {rounds: [][]Answer{{live}, {}, {answerOfB("new:1", 10, 0)}}, registered: "old:1", want: "new:1"},
		"a node is silent":                {rounds: [][]Answer{{live}, {}}, registered: "new:1", want: "old:1"},
		"a node still opens its logs":     {rounds: [][]Answer{{live}, {opening}}, want: "old:1"},
		"an equal copy beside the node":   {rounds: [][]Answer{{live}, {answerOfB("new:1", 10, 0), live}}, want: "old:1"},
		"the directory chooses":           {rounds: [][]Answer{{answerOfB("new:1", 10, 0)}, {answerOfB("new:1", 10, 0), live}}, registered: "old:1", want: "old:1"},
		"an old copy of a silent node":    {rounds: [][]Answer{{live}, {answerOfB("new:1", 9, 0)}}, want: "old:1"},
		"an old copy after a restart":     {rounds: [][]Answer{{live}, {answerOfB("old:1", 10, 0)}, {answerOfB("new:1", 9, 0)}}, want: "old:1"},
		"an old copy at the first round":  {rounds: [][]Answer{{answerOfB("new:1", 9, 0), live}}, registered: "new:1", want: "old:1"},
		"entries that were not committed": {rounds: [][]Answer{{answerOfB("old:1", 12, 10)}, {answerOfB("new:1", 10, 0)}}, want: "new:1"},
	} {
		book := newAddressBook()
		for _, answers := range c.rounds {
			book.Learn(answers, map[string]string{"b": c.registered})
		}
		if got, _ := book.LastAddr("b"); got != c.want {
			t.Errorf("%s: the book has %q, want %q", name, got, c.want)
		}
	}
}

func TestACallerGivesOnlyHints(t *testing.T) {
	t.Parallel()
	cluster := directory.ID128{1}
	for name, c := range map[string]struct {
		from    string
		cluster directory.ID128
		want    []string
	}{
		"a member":                  {"b", cluster, []string{"new:1", "third:1"}},
		"under another node's name": {"c", cluster, nil},
		"a node of another cluster": {"b", directory.ID128{2}, nil},
	} {
		p := openTestPort(t, "a", 1, func(c *PortConfig) { c.Cluster = cluster })
		caller := answerOfB("new:1", 1, 1).Hello
		caller.Cluster = c.cluster
		caller.Peers = []string{p.addr, "third:1"}
		body, err := json.Marshal(caller)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.serveHello(t.Context(), c.from, body); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(p.Hints(), c.want) || len(p.LastAddrs()) > 0 {
			t.Errorf("%s: the hints are %q, want %q, and the book has %v", name, p.Hints(), c.want, p.LastAddrs())
		}
	}
}
