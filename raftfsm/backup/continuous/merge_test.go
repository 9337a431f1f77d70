package continuous

import (
	"errors"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
	"pgregory.net/rapid"

	"github.com/usherhq/usher/raftfsm/command"
)

// fakeLog is a replica that may have more entries than it has applied.
type fakeLog struct {
	entries            []raft.Log // from index 1
	applied, compacted uint64
}

func (f *fakeLog) Applied() uint64     { return f.applied }
func (f *fakeLog) CommitIndex() uint64 { return f.applied }

func (f *fakeLog) ReadEntry(index uint64, l *raft.Log) error {
	if index <= f.compacted || index > uint64(len(f.entries)) {
		return raft.ErrLogNotFound
	}
	*l = f.entries[index-1]
	return nil
}

// add appends an entry that depends on causes.
func (f *fakeLog) add(term uint64, causes ...command.Position) {
	var c command.VectorClock
	c.Merge(causes)
	data := command.EndAfter(command.Begin(nil), command.Head{Origin: 1}, &c)
	f.entries = append(f.entries, raft.Log{Index: uint64(len(f.entries) + 1), Term: term, Data: data})
}

func at(index uint64) command.Position { return command.Position{Index: index, Term: 1} }

func mergerOf(logs ...*fakeLog) *merger {
	var all []groupLog
	for _, l := range logs {
		all = append(all, l)
	}
	return newMerger(all, make([]position, len(logs)))
}

func ignore(int, *raft.Log) error { return nil }

// TestEveryPrefixIsACut merges random histories from replicas that lag by different amounts. The stream must be closed under
// causes after each entry, and must end at the largest such cut of what the replicas have.
func TestEveryPrefixIsACut(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		groups := rapid.IntRange(2, 5).Draw(t, "groups")
		logs := make([]*fakeLog, groups)
		causes := make([][]command.Vector, groups)
		for g := range logs {
			logs[g] = new(fakeLog)
		}
		for _, g := range rapid.SliceOfN(rapid.IntRange(0, groups-1), 10, 60).Draw(t, "order of commits") {
			v := make(command.Vector, groups)
			for other := range v {
				v[other] = at(rapid.Uint64Range(0, uint64(len(logs[other].entries))).Draw(t, "known"))
			}
			logs[g].add(1, v...)
			causes[g] = append(causes[g], v)
		}
		all := make([][]raft.Log, groups)
		for g, l := range logs {
			all[g] = l.entries
			l.entries = nil
		}
		m := mergerOf(logs...)
		for range 4 {
			var known command.Vector
			for g, l := range logs {
				l.applied = rapid.Uint64Range(l.applied, uint64(len(all[g]))).Draw(t, "applied")
				known = append(known, at(l.applied))
				l.entries = all[g][:l.applied]
			}
			if err := m.advance(known, func(g int, l *raft.Log) error {
				if !covers(indexes(m.at), causes[g][l.Index-1]) {
					t.Fatalf("entry %d of group %d needs %v, but the stream has %v", l.Index, g, causes[g][l.Index-1], indexes(m.at))
				}
				return nil
			}); err != nil {
				t.Fatal(err)
			}
			if got, want := indexes(m.at), largestCut(known, causes); !slices.Equal(got, want) {
				t.Fatalf("the stream ends at %v, and the largest cut is %v", got, want)
			}
		}
	})
}

// largestCut rolls groups back until no entry has a cause outside.
func largestCut(within command.Vector, causes [][]command.Vector) (cut []uint64) {
	for _, p := range within {
		cut = append(cut, p.Index)
	}
	for again := true; again; {
		again = false
		for g := range cut {
			if bad := slices.IndexFunc(causes[g][:cut[g]], func(v command.Vector) bool { return !covers(cut, v) }); bad >= 0 {
				cut[g] = uint64(bad)
				again = true
			}
		}
	}
	return cut
}

func TestGroupWithoutLeader(t *testing.T) {
	for name, c := range map[string]struct {
		terms []uint64 // of the entries that the replica has of group 0; it has applied the first
		want  []uint64
	}{
		"the replica has the last committed entry": {[]uint64{1, 2, 2}, []uint64{2, 3}},
		"it has one that was overwritten":          {[]uint64{1, 1}, []uint64{1, 1}},
		"it lacks the entry":                       {[]uint64{1}, []uint64{1, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			lost := &fakeLog{applied: 1}
			selling := &fakeLog{applied: 3}
			for _, term := range c.terms {
				lost.add(term)
			}
			selling.add(1, at(1))
			selling.add(1, command.Position{Index: 2, Term: 2})
			selling.add(1, at(1))
			m := mergerOf(lost, selling)
			if err := m.advance(command.Vector{at(1), at(3)}, ignore); err != nil || !slices.Equal(indexes(m.at), c.want) {
				t.Errorf("the stream ends at %v, want %v: %v", indexes(m.at), c.want, err)
			}
		})
	}
}

func TestGaps(t *testing.T) {
	compacted := &fakeLog{applied: 1, compacted: 1}
	compacted.add(1)
	old := &fakeLog{applied: 1, entries: []raft.Log{{Index: 1, Data: command.End(command.Begin(nil), command.Head{Origin: 1})}}}
	for name, l := range map[string]*fakeLog{"compacted": compacted, "without a vector clock": old} {
		if err := mergerOf(l).advance(command.Vector{at(1)}, ignore); !errors.Is(err, errGap) {
			t.Errorf("an entry that is %s: %v", name, err)
		}
	}
}
