package inspect

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
)

// TestRecoverMakesLostEventsAnew tests a data directory whose directory group has an event that is missing in
// the event's group.
func TestRecoverMakesLostEventsAnew(t *testing.T) {
	m := machine.New(0, 4).(*machine.Directory)
	for i := range uint16(5) {
		id := fmt.Sprintf("hall:2026-01-%02d", i+1)
		m.Dir.PutPlacement(&directory.Placement{Create: shard.CreateEvent{ID: id}, Group: 1 + i%4, Active: true})
	}
	folder := &storedReplica{groups: []*storedGroup{{m: m}}}
	for range 4 {
		folder.groups = append(folder.groups, &storedGroup{m: machine.NewSeats()})
	}
	r := &Folder{Machines: []machine.Machine{m}, in: &inspection{replicas: []*storedReplica{folder}}}
	if lost := r.DropMissingEvents(); len(lost) != 5 || m.Dir.Placement("hall:2026-01-01").Active {
		t.Errorf("%q", lost)
	}
	if err := m.Check(); err != nil {
		t.Error(err)
	}
}

// TestRecoverFinishesDeletions tests a data directory whose directory group has removed an event that its group still has.
func TestRecoverFinishesDeletions(t *testing.T) {
	m := machine.New(0, 1).(*machine.Directory)
	seats := machine.NewSeats()
	var out shard.Result
	sum := sha256.Sum256([]byte("x"))
	seats.State.Apply(1, &shard.ChartChunk{Sum: sum, Blob: sum, Seats: 1, Size: 1, Data: []byte("x")}, &out)
	seats.State.Apply(1, &shard.CreateEvent{ID: "hall:2026-01-01", Chart: sum}, &out)
	m.Dir.RestoreDeletion(directory.Deletion{EventID: "hall:2026-01-01", At: 2})
	warnings := (&Folder{Machines: []machine.Machine{m, seats}}).FinishDeletions()
	if err := seats.Check(); len(warnings) > 0 || !seats.State.Deleted(0) || err != nil {
		t.Errorf("%q, deleted: %v, %v", warnings, seats.State.Deleted(0), err)
	}
}

// TestRecoverFinishesDeletionOfAnIDInUse: the directory group has a new event with the id, and its group has the old one or the new one.
func TestRecoverFinishesDeletionOfAnIDInUse(t *testing.T) {
	sum := sha256.Sum256([]byte("x"))
	next := shard.CreateEvent{ID: "hall:2026-01-01", Chart: sum, Secret: [32]byte{2}}
	for secret, behind := range map[byte]bool{1: true, 2: false} {
		m := machine.New(0, 1).(*machine.Directory)
		seats := machine.NewSeats()
		var out shard.Result
		seats.State.Apply(1, &shard.ChartChunk{Sum: sum, Blob: sum, Seats: 1, Size: 1, Data: []byte("x")}, &out)
		seats.State.Apply(1, &shard.CreateEvent{ID: next.ID, Chart: sum, Secret: [32]byte{secret}}, &out)
		m.Dir.RestoreDeletion(directory.Deletion{EventID: next.ID, At: 2})
		m.Dir.PutPlacement(&directory.Placement{Create: next, Group: 1, Active: true})
		r := &Folder{Machines: []machine.Machine{m, seats}, in: &inspection{replicas: []*storedReplica{{groups: []*storedGroup{{m: m}, {m: seats}}}}}}
		warnings := r.FinishDeletions()
		lost := r.DropMissingEvents()
		if len(warnings) > 0 || seats.State.Deleted(0) != behind || m.Dir.Listed(next.ID).Active == behind {
			t.Errorf("behind: %v; deleted: %v, %q, %q", behind, seats.State.Deleted(0), warnings, lost)
		}
	}
}
