package machine

import (
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
)

// roster returns a directory with a cluster of three first nodes, and a function that applies a command to it.
func roster(t *testing.T) (*Directory, func(command.Envelope) error) {
	t.Helper()
	m := &Directory{Dir: directory.New(4)}
	do := func(c command.Envelope) error {
		var out command.Result
		if !m.Apply(m.Advance(m.Now()+1000), &c, &out) {
			t.Fatalf("the directory does not know command %d", c.Cmd.Op().Number)
		}
		if err := m.Check(); err != nil {
			t.Fatalf("after command %d: %v", c.Cmd.Op().Number, err)
		}
		return out.Err
	}
	if err := do(command.Envelope{Cmd: &directory.CreateCluster{Cluster: directory.ID128{1}, Voters: 3, Members: []directory.Member{
		{NodeID: "n1", Incarnation: directory.ID128{1}, Version: 2}, {NodeID: "n2", Incarnation: directory.ID128{2}, Version: 2}, {NodeID: "n3", Incarnation: directory.ID128{3}, Version: 2},
	}}}); err != nil {
		t.Fatal(err)
	}
	return m, do
}

func put(id string, incarnation byte, version uint32) command.Envelope {
	return command.Envelope{Cmd: &directory.PutMember{Member: directory.Member{NodeID: id, Incarnation: directory.ID128{incarnation}, Addr: "h:1", Version: version}}}
}

func set(id string, s directory.MemberState) command.Envelope {
	return command.Envelope{Cmd: &directory.SetMember{NodeID: id, State: s}}
}

func TestMembersComeOnce(t *testing.T) {
	m, do := roster(t)
	if err := do(command.Envelope{Cmd: &directory.CreateCluster{Cluster: directory.ID128{9}, Voters: 3, Members: []directory.Member{{NodeID: "x"}}}}); !errors.Is(err, directory.ErrConflict) {
		t.Errorf("a second cluster is founded: %v", err)
	}
	if err := do(put("n4", 4, 2)); err != nil {
		t.Fatal(err)
	}
	if err := do(put("n4", 5, 2)); !errors.Is(err, directory.ErrNodeWiped) {
		t.Errorf("a wiped node comes back under its id: %v", err)
	}
	if err := do(put("n4", 4, 3)); err != nil || m.Dir.Member("n4").Version != 3 {
		t.Errorf("a node that was upgraded: %v, %+v", err, m.Dir.Member("n4"))
	}
	if err := do(set("n4", directory.MemberRemoved)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []command.Envelope{put("n4", 4, 2), put("n4", 6, 2), set("n4", directory.MemberActive)} {
		if err := do(c); !errors.Is(err, directory.ErrNodeRemoved) {
			t.Errorf("a removed node comes back: %v", err)
		}
	}
	if err := do(set("n9", directory.MemberDraining)); !errors.Is(err, directory.ErrUnknownNode) {
		t.Errorf("a node that never was: %v", err)
	}
}

func TestVotersAreMembers(t *testing.T) {
	m, do := roster(t)
	was := m.Dir.Voters(2)
	assign := func(voters, was []string) error {
		return do(command.Envelope{Cmd: &directory.PlaceVoters{Group: 2, Voters: voters, Was: was}})
	}
	if err := assign([]string{"n1", "n4"}, was); !errors.Is(err, directory.ErrUnknownNode) {
		t.Errorf("a stranger votes: %v", err)
	}
	if err := assign([]string{"n1", "n1"}, was); !errors.Is(err, directory.ErrUnknownNode) {
		t.Errorf("a node votes twice: %v", err)
	}
	if err := assign([]string{"n1", "n2"}, []string{"n1"}); !errors.Is(err, directory.ErrConflict) {
		t.Errorf("a plan made from what is no longer so: %v", err)
	}
	if err := assign([]string{"n2", "n1"}, was); err != nil || !slices.Equal(m.Dir.Voters(2), []string{"n2", "n1"}) {
		t.Errorf("%v, %v", err, m.Dir.Voters(2))
	}
	if err := do(set("n2", directory.MemberRemoved)); err != nil {
		t.Fatal(err)
	}
	for g := range 5 {
		if slices.Contains(m.Dir.Voters(g), "n2") {
			t.Errorf("a removed node votes in group %d: %v", g, m.Dir.Voters(g))
		}
	}
	if err := do(command.Envelope{Cmd: &directory.PutMember{Member: directory.Member{NodeID: "r", ReadReplica: true}}}); err != nil {
		t.Fatal(err)
	}
	if err := assign([]string{"n1", "r"}, []string{"n1"}); !errors.Is(err, directory.ErrUnknownNode) {
		t.Errorf("a read replica votes: %v", err)
	}
}

func TestVersionWaitsForTheLastNode(t *testing.T) {
	m, do := roster(t)
	raise := command.Envelope{Cmd: &directory.RaiseVersion{Version: 3}}
	for _, id := range []string{"n1", "n2"} {
		if err := do(put(id, id[1]-'0', 3)); err != nil {
			t.Fatal(err)
		}
	}
	if err := do(raise); !errors.Is(err, directory.ErrConflict) || m.Dir.ClusterVersion() != 0 {
		t.Errorf("the version is raised while a node cannot read it: %v, %d", err, m.Dir.ClusterVersion())
	}
	if err := do(set("n3", directory.MemberRemoved)); err != nil {
		t.Fatal(err)
	}
	if err := do(raise); err != nil || m.Dir.ClusterVersion() != 3 {
		t.Errorf("%v, %d", err, m.Dir.ClusterVersion())
	}
	if err := do(command.Envelope{Cmd: &directory.RaiseVersion{Version: 2}}); err != nil || m.Dir.ClusterVersion() != 3 {
		t.Errorf("the version fell: %v, %d", err, m.Dir.ClusterVersion())
	}
}

// TestForgetCluster checks that a restored directory belongs to no cluster, and that a new cluster can be founded in
// it.
func TestForgetCluster(t *testing.T) {
	m, do := roster(t)
	if err := m.BeginEra([32]byte{}, 0); err != nil {
		t.Fatal(err)
	}
	if err := m.Check(); err != nil || !m.Dir.Cluster().IsZero() || len(m.Dir.Members()) != 0 || m.Dir.Voters(1) != nil {
		t.Errorf("%v, %v", err, m.Dir.Members())
	}
	if err := do(command.Envelope{Cmd: &directory.CreateCluster{Cluster: directory.ID128{7}, Voters: 1, Members: []directory.Member{{NodeID: "z"}}}}); err != nil || m.Dir.Cluster() != (directory.ID128{7}) {
		t.Error(err)
	}
}

// TestReplacementOfALostNode checks that a node that repeats its request gets the same id again, that a node that has
// lost its data once more gets the next id, and that no id is given twice.
func TestReplacementOfALostNode(t *testing.T) {
	m, do := roster(t)
	expect := func(incarnation byte, as string, lost ...string) {
		t.Helper()
		node := put("n1", incarnation, 2).Cmd.(*directory.PutMember).Member
		if got := m.Dir.Replacement(&node); got != as {
			t.Errorf("folder %d comes in as %s, not %s", incarnation, got, as)
		}
		if got := m.Dir.JoinedAs("n1"); !slices.Equal(got, lost) {
			t.Errorf("n1 has been %v, not %v", got, lost)
		}
	}
	expect(77, "n1.2", "n1")
	for _, c := range []command.Envelope{set("n1", directory.MemberRemoved), put("n1.2", 77, 2), put("n1.x", 7, 2), put("n11.5", 8, 2)} {
		if err := do(c); err != nil {
			t.Fatal(err)
		}
	}
	expect(77, "n1.2", "n1.2")
	expect(78, "n1.3", "n1.2")
	if err := do(set("n1.2", directory.MemberRemoved)); err != nil {
		t.Fatal(err)
	}
	expect(77, "n1.3")
}
