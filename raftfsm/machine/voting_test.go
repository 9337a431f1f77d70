package machine

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
)

// TestVoteMissing checks that only nodes that should become voters are reported as waiting for a vote, not surplus
// nodes.
func TestVoteMissing(t *testing.T) {
	m, do := roster(t)
	must := func(c command.Envelope) {
		t.Helper()
		if err := do(c); err != nil {
			t.Fatal(err)
		}
	}
	all := func(int) bool { return true }
	none := func(int) bool { return false }
	expect := func(node string, votes func(int) bool, want string) {
		t.Helper()
		nodes := m.Dir.Membership()
		if got := nodes.VoteMissing(node, votes); want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", node, got, want)
		}
	}
	expect("n1", all, "")
	expect("n1", none, "does not vote in group 0")
	expect("n1", func(g int) bool { return g != 3 }, "does not vote in group 3")
	expect("n4", none, "not in the directory")
	must(put("n4", 4, 2))
	expect("n4", none, "")

	// One of the three voters is lost permanently, so the fourth node must replace it.
	must(set("n3", directory.MemberRemoved))
	expect("n4", none, "group 0 has too few voters")
	expect("n1", all, "")
	for g := range 5 {
		was := m.Dir.Voters(g)
		must(command.Envelope{Cmd: &directory.PlaceVoters{Group: uint16(g), Voters: []string{"n1", "n2", "n4"}, Was: was}})
	}
	expect("n4", none, "does not vote in group 0")
	expect("n4", all, "")
	must(set("n4", directory.MemberDraining))
	expect("n4", none, "")

	replica := put("r", 5, 2)
	replica.Cmd.(*directory.PutMember).Member.ReadReplica = true
	must(replica)
	must(set("n2", directory.MemberRemoved))
	expect("r", none, "")
}
