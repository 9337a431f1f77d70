package machine

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// TestDirectoryEra checks that events which are not active in a restored directory, or are placed later, differ from
// those the old cluster may have created, also after a snapshot.
func TestDirectoryEra(t *testing.T) {
	m := fullDirectory(t, 30)
	p := m.Dir.Placement("hall:2026-01-04")
	if got := m.Dir.CreationOf(p); got.Epoch != p.Create.Epoch || got.Secret != p.Create.Secret || got.TokenBase != p.Create.TokenBase {
		t.Errorf("never restored, it founds %+v of %+v", got, p.Create)
	}
	seen := map[[16]byte]bool{p.Create.Epoch: true}
	base := uint64(0)
	for i := range 3 {
		if err := m.BeginEra([32]byte{byte(i)}, 0); err != nil {
			t.Fatal(err)
		}
		got := m.Dir.CreationOf(p)
		if seen[got.Epoch] || got.Secret == p.Create.Secret || got.TokenBase <= base+1<<32-1 || p.Create.TokenBase != 0 {
			t.Errorf("restored, it founds %+v of %+v", got, p.Create)
		}
		if again := m.Dir.CreationOf(p); again.Epoch != got.Epoch || again.Secret != got.Secret {
			t.Error("it founds otherwise each time")
		}
		seen[got.Epoch] = true
		base = got.TokenBase
	}
	raw := directoryBytes(t, m)
	back := &Directory{Dir: directory.New(4)}
	if err := back.Restore(bytes.NewReader(raw)); err != nil {
		t.Fatal(err)
	}
	if back.Digest() != m.Digest() || !bytes.Equal(directoryBytes(t, back), raw) || !reflect.DeepEqual(back.Dir.Freeze().Era, m.Dir.Freeze().Era) {
		t.Error("what was restored is another directory")
	}
	for i := range raw {
		raw[i] ^= 0x10
		if err := back.Restore(bytes.NewReader(raw)); !errors.Is(err, shard.ErrBadSnapshot) {
			t.Fatalf("byte %d flipped: %v", i, err)
		}
		raw[i] ^= 0x10
	}
	m.Dir.SetEra(directory.Era{Base: inventory.MaxToken})
	if err := m.BeginEra([32]byte{}, 0); !errors.Is(err, inventory.ErrNoEras) {
		t.Errorf("no tokens left: %v", err)
	}
}

// TestDirectoryKeepsGroupsOfRuledEvents checks that a restored snapshot keeps an event's group and does not choose it
// again.
func TestDirectoryKeepsGroupsOfRuledEvents(t *testing.T) {
	create := shard.CreateEvent{ID: "ruled", Chart: [32]byte{1}, Rules: inventory.Rules{PerHolder: 2}}
	for _, name := range []string{"without an end", "with an end"} {
		t.Run(name, func(t *testing.T) { keepsGroup(t, create) })
		create.OffsaleAt = 1_800_000_000_000
	}
}

func keepsGroup(t *testing.T, create shard.CreateEvent) {
	m, other := fullDirectory(t, 30), fullDirectory(t, 30)
	c := command.Envelope{Cmd: &directory.PlaceEvent{ChartID: "hall", Create: create}}
	var out command.Result
	if !other.Apply(m.Now(), &c, &out) || out.Err != nil {
		t.Fatal(out.Err)
	}
	p := *other.Dir.Placement("ruled")
	p.Group = p.Group%4 + 1 // not the one that would be chosen now
	if !m.Dir.PutPlacement(&p) {
		t.Fatal("it is there already")
	}
	back := &Directory{Dir: directory.New(4)}
	if err := back.Restore(bytes.NewReader(directoryBytes(t, m))); err != nil {
		t.Fatal(err)
	}
	if got := back.Dir.Placement("ruled"); got.Group != p.Group || got.Create.Rules != create.Rules || got.Create.OffsaleAt != create.OffsaleAt {
		t.Errorf("%+v, was %+v", got, p)
	}
}
