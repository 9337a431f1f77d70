package machine

import (
	"bytes"
	"io"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/command/commandtest"
	"github.com/usherhq/usher/shard"
)

// countingMachine is a machine whose change count grows with every shard.Expire.
type countingMachine struct {
	Machine
	n uint64
}

func (m *countingMachine) changeCount() uint64 { return m.n }

func (m *countingMachine) Apply(now int64, c *command.Envelope, out *command.Result) bool {
	if _, ok := c.Cmd.(*shard.Expire); ok {
		m.n++
	}
	return m.Machine.Apply(now, c, out)
}

// TestChangeCountIsReported checks that FSMConfig.OnCheckoutsChanged is called once after each batch that changed the
// change count, and after every restore, without the lock.
func TestChangeCountIsReported(t *testing.T) {
	m := &countingMachine{Machine: NewSeats()}
	told := 0
	f := &FSM{group: 1, machine: m, clock: clock.NewLogical(clock.System(), 1), results: NewResultTable(0), onHalt: func(err error) { t.Error(err) }}
	f.onCheckoutsChanged = func() {
		if !f.mu.TryLock() {
			t.Error("told under the lock")
			return
		}
		f.mu.Unlock()
		told++
	}
	at := uint64(0)
	tick := &shard.Tick{}
	expire := &shard.Expire{Limit: 1}
	entry := func(ops ...command.Command) *raft.Log {
		var cmds []command.Envelope
		for _, op := range ops {
			cmds = append(cmds, command.Envelope{Cmd: op})
		}
		at++
		return &raft.Log{Index: at, Type: raft.LogCommand, Data: commandtest.Entry(int64(at), cmds)}
	}
	wants := func(what string, n int) {
		t.Helper()
		if told != n {
			t.Errorf("%s: told %d times, want %d", what, told, n)
		}
	}
	f.ApplyBatch([]*raft.Log{entry(tick), entry(tick)})
	wants("nothing moved", 0)
	f.ApplyBatch([]*raft.Log{entry(tick, expire), entry(expire, expire), entry(tick)})
	wants("three moves of one batch", 1)
	f.ApplyBatch([]*raft.Log{entry(tick)})
	wants("nothing moved since", 1)

	var raw bytes.Buffer
	z, err := zstd.NewWriter(&raw)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := m.Freeze().WriteTo(z); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	if err := f.Restore(io.NopCloser(bytes.NewReader(raw.Bytes()[:raw.Len()/2]))); err == nil {
		t.Error("half a snapshot was restored")
	}
	wants("a restore that failed", 1)
	m.n = 0
	if err := f.Restore(io.NopCloser(&raw)); err != nil {
		t.Fatal(err)
	}
	wants("a restore", 2)
	f.ApplyBatch([]*raft.Log{entry(tick)})
	wants("nothing moved since the restore", 2)
	f.ApplyBatch([]*raft.Log{entry(expire)})
	wants("a move after the restore", 3)
}
