package machine

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// This file is where committed log entries reach a group's state. Raft calls the FSM with each entry. The FSM decodes the entry's
// commands, and hands them one by one to the Machine, which holds the state and decides. The FSM also guards that state with a
// lock for readers, and takes and restores snapshots.
//
// A replica that cannot apply an entry halts: it applies nothing more and serves no reads, because its state could differ from
// that of the others. If the cause was a panic, an operator may skip the command, and the replica then resumes.

// FSMConfig is what an FSM needs.
type FSMConfig struct {
	Group   int
	Clock   *clock.Logical
	Results *ResultTable // where this process's proposer expects the results of its entries
	Machine Machine
	OnHalt  func(error) // called once, when the replica halts permanently
	// Recovery lets the replica resume after a panic. If it is nil, a panic halts the replica permanently.
	Recovery Recovery
	// Skips lists the commands that ApplyEntry leaves out. A replica with a Recovery needs none.
	Skips Skips
	// OnSeatsChanged is called after a batch, with the numbers of the events that changed, and after a restore, with nil. The FSM's lock is
	// free then. It must not block. It may be nil.
	OnSeatsChanged func(events []uint32)
	// OnSettingsChanged is called after a batch that created events or changed settings, with the numbers of the events, and after a restore, with nil. The
	// rules of OnSeatsChanged hold for it.
	OnSettingsChanged func(events []uint32)
	// OnEvicted is called by each ArchiveEnded, with the numbers of all evicted events. If it is nil, OnSettingsChanged is called instead.
	OnEvicted func(events []uint32)
	// OnCheckoutsChanged is called after a batch that changed the result of Machine.changeCount, and after a restore. The rules of OnSeatsChanged hold for it.
	OnCheckoutsChanged func()
	// OnSnapshot is called after each written snapshot, with the time it took and its size in bytes. It may be nil.
	OnSnapshot func(time.Duration, int64)
	// OnApplied is called after each entry that raft has committed, while the FSM's lock is held. It must only read the machine. It may be nil.
	OnApplied func(index uint64, m Machine)
}

// NewFSM returns the state machine of a replica.
func NewFSM(c FSMConfig) *FSM {
	if c.OnEvicted == nil {
		c.OnEvicted = c.OnSettingsChanged
	}
	return &FSM{
		group: c.Group, clock: c.Clock, results: c.Results, machine: c.Machine, recovery: c.Recovery, skips: c.Skips, onHalt: c.OnHalt, onApplied: c.OnApplied,
		onSeatsChanged: c.OnSeatsChanged, onSettingsChanged: c.OnSettingsChanged, onCheckoutsChanged: c.OnCheckoutsChanged, onSnapshot: c.OnSnapshot,
		onEvicted: c.OnEvicted,
	}
}

// FSM connects raft to a machine: the FSM decodes and dispatches commands, the machine
// decides. raft calls Apply, ApplyBatch, Snapshot and Restore from one goroutine. Methods
// that only read may be called from any goroutine.
type FSM struct {
	group              int
	clock              *clock.Logical
	results            *ResultTable // this field and the following ones, up to onApplied, come from FSMConfig
	recovery           Recovery
	skips              Skips
	onSeatsChanged     func([]uint32)
	onSettingsChanged  func([]uint32)
	onEvicted          func([]uint32)
	onCheckoutsChanged func()
	onHalt             func(error)
	onSnapshot         func(time.Duration, int64)
	onApplied          func(uint64, Machine)
	halted             atomic.Pointer[error]      // why the replica has halted; nil if it has not
	applied            atomic.Uint64              // index of the last applied entry; stays as it is after a halt
	term               atomic.Uint64              // term of that entry; stored after applied
	signal             appliedSignal              // raised when applied grows
	bytes              atomic.Int64               // size of the entries applied since the last snapshot
	Notes              DigestNotes                // recent digests of the state, for the comparison of replicas
	archiveMu          sync.Mutex                 // held during ArchiveEnded; taken before mu
	evicted            atomic.Pointer[evictedSet] // nil: no event is evicted
	reloaded           uint64                     // the state's count of reloaded bookings at the last evictReloaded

	mu          sync.RWMutex // guards machine and its state
	machine     Machine
	reader      command.Reader
	prefetch    inventory.Prefetch
	wanted      [][]command.Result // where the results of the entry's next commands go, see ResultTable
	unwanted    command.Result     // receives results that nobody waits for
	dirty       []uint32           // events whose seats changed in the last batch
	changed     []uint32           // events whose settings changed in the last batch
	digestAsked bool               // the entry being applied has a shard.Checksum
	position    uint32             // of the command being applied in its entry, from 1; 0: none is
	replaced    bool               // the last batch has discarded or rebuilt the state
	changeCount uint64             // machine.changeCount() at the end of the last batch; only raft's goroutine uses it
}

var _ raft.BatchingFSM = (*FSM)(nil)

// Apply applies one entry, and returns nil or an error.
func (f *FSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch applies entries in order. It returns nil or an error for each entry. The results of
// commands go to the ResultTable, if this process proposed the entry.
func (f *FSM) ApplyBatch(logs []*raft.Log) []any {
	responses := make([]any, len(logs))
	f.dirty = f.dirty[:0]
	f.changed = f.changed[:0]

	// Apply the entries. One that skips an earlier command rebuilds the whole state.
	for i, l := range logs {
		if skip := skipIn(l); skip != nil && f.recovery != nil {
			responses[i] = f.applySkip(l, skip)
		} else if err := f.applyOne(l); err != nil {
			responses[i] = err
		}
	}

	// Announce what has changed, now that the lock is free.
	if f.replaced {
		f.replaced = false
		f.announceReplaced()
		return responses
	}
	if len(f.changed) > 0 && f.onSettingsChanged != nil {
		f.onSettingsChanged(f.changed)
	}
	if len(f.dirty) > 0 && f.onSeatsChanged != nil {
		f.onSeatsChanged(f.dirty)
	}
	if f.HaltedErr() != nil {
		return responses
	}
	if n := f.machine.changeCount(); n != f.changeCount { // no lock: only this goroutine changes the machine
		f.noteChangeCount(n)
	}
	return responses
}

// applyOne applies one entry under the lock. It takes the lock for each entry, not for the batch: even one entry can make readers
// wait for thousands of claims.
func (f *FSM) applyOne(l *raft.Log) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer f.recoverEntry(l, &err)

	// Apply the commands, note which events they changed, and record a digest if one of them asked for it.
	err = f.HaltedErr()
	if err == nil && l.Type == raft.LogCommand {
		f.digestAsked = false
		err = f.applyEntry(l)
		f.dirty = f.machine.takeDirty(f.dirty)
		f.changed = f.machine.takeChanged(f.changed)
		if err == nil && f.digestAsked {
			f.Notes.Add(l.Index, f.machine.Digest())
		}
	}

	// The Recovery must learn of the entry before anybody sees its effects.
	if err == nil && f.recovery != nil {
		if err = f.recovery.Applied(l.Index); err != nil {
			err = f.haltAt(l, err)
		}
	}
	if err != nil {
		f.signal.raise() // wakes the waiters, which then see that the replica has halted
		return err
	}

	// Publish the entry as applied.
	if f.onApplied != nil {
		f.onApplied(l.Index, f.machine)
	}
	f.applied.Store(l.Index)
	f.term.Store(l.Term)
	f.signal.raise()
	return nil
}

// ApplyEntry applies one entry without raft, see Replay. An entry that cannot be applied halts the replica, and no later entry
// is applied.
func (f *FSM) ApplyEntry(l *raft.Log) (err error) {
	defer f.recoverEntry(l, &err)
	if err := f.HaltedErr(); err != nil {
		return err
	}
	if err := f.applyEntry(l); err != nil {
		return err
	}
	f.evictReloaded()
	return nil
}

// applyEntry decodes an entry and applies its commands. It keeps f.position up to date, for the report of a panic.
func (f *FSM) applyEntry(l *raft.Log) error {
	if command.SkipIn(l.Data) != nil {
		return f.checkSkipped(l)
	}

	// Open the entry, advance the machine's time to its stamp, and find out where its results are wanted.
	r := &f.reader
	skipped := f.skips[l.Index]
	if err := r.Open(l.Data); err != nil {
		return f.haltAt(l, err)
	}
	now := f.machine.Advance(r.Head.Stamp)
	f.wanted = f.results.take(r.Head)
	seats, _ := f.machine.(*Seats)

	// Decode the commands in blocks. The memory of a block's claims is loaded into the CPU cache before they are applied.
	first := uint32(1) // the position of the block's first command
	for block := r.NextBlock(); len(block) > 0; block = r.NextBlock() {
		for i := 0; seats != nil && skipped == nil && i < len(block); i++ {
			f.position = first + uint32(i)
			seats.Prefetch(&f.prefetch, &block[i].Envelope)
		}
		f.prefetch.Read()
		for i := range block {
			f.position = first + uint32(i)
			if skipped != nil && slices.Contains(skipped, f.position) {
				continue // nobody waits for the results of a replay
			}
			e := &block[i].Envelope
			if !f.machine.Apply(now, e, f.nextResult()) {
				return f.haltAt(l, fmt.Errorf("%w: group %d cannot apply command %d", wire.ErrBadEntry, f.group, e.Cmd.Op().Number))
			}
			if _, ok := e.Cmd.(*shard.Checksum); ok {
				f.digestAsked = true
			}
		}
		first += uint32(len(block))
		f.position = 0
	}
	if r.Err != nil {
		return f.haltAt(l, r.Err)
	}

	// Let the group's clock follow the entry's time.
	f.clock.Follow(now, r.Head.Origin == f.results.Origin)
	f.clock.Applied(now)
	f.bytes.Add(int64(len(l.Data)))
	return nil
}

// nextResult returns where the result of the entry's next command goes.
func (f *FSM) nextResult() *command.Result {
	for len(f.wanted) > 0 {
		if next := f.wanted[0]; len(next) > 0 {
			f.wanted[0] = next[1:]
			return &next[0]
		}
		f.wanted = f.wanted[1:]
	}
	return &f.unwanted
}

// haltAt halts the replica because of an entry that it cannot apply. If the replica skipped a
// committed command that others apply, its state would differ from theirs.
func (f *FSM) haltAt(l *raft.Log, err error) error {
	err = fmt.Errorf("%w: group %d, entry %d of term %d: %w", outcome.ErrHalted, f.group, l.Index, l.Term, err)
	f.Halt(err)
	return err
}

// Halt halts the replica: it applies no more entries and serves no more reads. It then calls FSMConfig.OnHalt, unless
// the replica had already halted.
func (f *FSM) Halt(err error) {
	if f.HaltQuietly(err) {
		f.onHalt(err)
	}
}

// HaltQuietly halts the replica without calling FSMConfig.OnHalt. It returns false if it had already halted. If err is a *Panic,
// the replica may resume. Any other error is permanent, and so replaces a *Panic.
func (f *FSM) HaltQuietly(err error) bool {
	_, resumable := err.(*Panic)
	for {
		was := f.halted.Load()
		if was != nil {
			if _, wasResumable := (*was).(*Panic); resumable || !wasResumable {
				return false
			}
		}
		if f.halted.CompareAndSwap(was, &err) {
			return true
		}
	}
}

// LockSeats read-locks the seats until UnlockSeats, and returns them with the index of the last applied entry. Claims may be refused
// from this state. LockSeats returns nil, and locks nothing, in three cases: for the directory; after the replica has halted, because
// its last entry may be half applied; and, if wait is false, while an entry is being applied.
func (f *FSM) LockSeats(wait bool) (m *Seats, applied uint64) {
	if wait {
		f.mu.RLock()
	} else if !f.mu.TryRLock() {
		return nil, 0
	}
	m, ok := f.machine.(*Seats)
	if !ok || f.HaltedErr() != nil {
		f.mu.RUnlock()
		return nil, 0
	}
	return m, f.applied.Load()
}

// UnlockSeats ends a LockSeats that returned a state.
func (f *FSM) UnlockSeats() { f.mu.RUnlock() }

// View calls do with the machine, for reading. do must not keep the machine, and must not block, because no entry is applied meanwhile.
func (f *FSM) View(do func(Machine)) (err error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	defer f.recoverArchive(&err)
	// Checked under the lock, because the entry that halted the replica may be half applied.
	if err := f.HaltedErr(); err != nil {
		return err
	}
	do(f.machine)
	return nil
}

// Change calls do with the machine under the write lock. It is for tests that make one replica slow, or different from the others.
func (f *FSM) Change(do func(Machine)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do(f.machine)
}

// Digest returns the machine's digest and the index of the last applied entry.
func (f *FSM) Digest() (index, digest uint64) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	defer f.recoverArchive(new(error)) // the replica halts, and has no digest
	if f.Panic() != nil {
		return f.applied.Load(), 0
	}
	return f.applied.Load(), f.machine.Digest()
}

// Check verifies every invariant of the machine.
func (f *FSM) Check() (err error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	defer f.recoverArchive(&err)
	if p := f.Panic(); p != nil {
		return p
	}
	return f.machine.Check()
}

// Applied returns the index of the last applied entry, or of the last entry in the restored snapshot.
func (f *FSM) Applied() uint64 { return f.applied.Load() }

// AppliedTerm returns the term of the last applied entry.
func (f *FSM) AppliedTerm() uint64 { return f.term.Load() }

// RaiseApplied records that the machine has all entries up to index. It is needed after a restore, because raft does not tell the FSM
// which entry a snapshot ends with.
func (f *FSM) RaiseApplied(index uint64) {
	for {
		current := f.applied.Load()
		if current >= index || f.applied.CompareAndSwap(current, index) {
			return
		}
	}
}

// BytesSinceSnapshot returns the size of the entries that were applied since the last snapshot.
func (f *FSM) BytesSinceSnapshot() int64 { return f.bytes.Load() }

// Watch lets the caller wait for entries to be applied, until it calls unwatch. more returns a channel that is closed when the next
// entry has been applied.
func (f *FSM) Watch() (more func() <-chan struct{}, unwatch func()) {
	f.signal.waiting.Add(1)
	return f.signal.more, func() { f.signal.waiting.Add(-1) }
}

// Watchers returns the number of Watch calls that have not ended.
func (f *FSM) Watchers() int { return int(f.signal.waiting.Load()) }

// Release frees the state after raft has ended, so that a closed node that is still referenced uses little memory. Reads
// return outcome.ErrClosed from then on.
func (f *FSM) Release(empty Machine) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.HaltQuietly(outcome.ErrClosed)
	f.machine = empty
	f.reader = command.Reader{}
	f.unwanted = command.Result{}
	f.dirty = nil
}

// HaltedErr returns why the replica has halted, or nil if it has not.
func (f *FSM) HaltedErr() error {
	if p := f.halted.Load(); p != nil {
		return *p
	}
	return nil
}

// Snapshot freezes the present state. Entries are applied as usual while the snapshot is written.
func (f *FSM) Snapshot() (_ raft.FSMSnapshot, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer f.recoverChange(&err)
	if err := f.HaltedErr(); err != nil {
		return nil, err
	}
	z := f.machine.Freeze()
	f.bytes.Store(0)
	return &fsmSnapshot{z, f.onSnapshot, f.haltForArchive}, nil
}

// Restore replaces the state by a snapshot's, which resumes a replica that has panicked. On an error the state stays as it was.
func (f *FSM) Restore(in io.ReadCloser) error {
	defer in.Close()
	if err := f.HaltedErr(); err != nil && f.Panic() == nil {
		return err
	}
	if err := f.restore(in); err != nil {
		return fmt.Errorf("group %d: %w: %w", f.group, disk.ErrDamaged, err)
	}
	f.announceReplaced()
	return nil
}

// announceReplaced reports that anything may have changed.
func (f *FSM) announceReplaced() {
	if f.onSettingsChanged != nil {
		f.onSettingsChanged(nil)
	}
	if f.onSeatsChanged != nil {
		f.onSeatsChanged(nil)
	}
	f.noteChangeCount(f.machine.changeCount())
}

func (f *FSM) noteChangeCount(count uint64) {
	f.changeCount = count
	if f.onCheckoutsChanged != nil {
		f.onCheckoutsChanged()
	}
}

func (f *FSM) restore(in io.Reader) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := Load(in, f.machine); err != nil {
		return err
	}
	f.beginAnew()
	return nil
}

// Load replaces a machine's state by that of a snapshot which Persist has written.
func Load(snapshot io.Reader, m Machine) error {
	z, err := zstd.NewReader(snapshot, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return err
	}
	defer z.Close()
	return CatchPanic(func() error { return m.Restore(z) })
}

// fsmSnapshot writes a frozen state, compressed. raft calls it from its snapshot
// goroutine, concurrently with Apply.
type fsmSnapshot struct {
	frozen     io.WriterTo
	onSnapshot func(time.Duration, int64) // may be nil
	onCorrupt  func(error)                // called if an archived event cannot be read; may be nil
}

// Persist writes a machine's state as a snapshot, and closes the sink.
func Persist(sink raft.SnapshotSink, m Machine) error {
	return (&fsmSnapshot{frozen: m.Freeze()}).Persist(sink)
}

// Persist streams the snapshot into the sink.
func (s *fsmSnapshot) Persist(sink raft.SnapshotSink) error {
	begin := time.Now()
	out := &countedWriter{Writer: sink}
	if err := compress(out, s.frozen); err != nil {
		if corrupt := (*frame.ArchiveError)(nil); errors.As(err, &corrupt) && s.onCorrupt != nil {
			s.onCorrupt(corrupt)
		}
		_ = sink.Cancel() // the first error shows the cause
		return err
	}
	if err := sink.Close(); err != nil {
		return err
	}
	if s.onSnapshot != nil {
		s.onSnapshot(time.Since(begin), out.n)
	}
	return nil
}

func (s *fsmSnapshot) Release() { s.frozen = nil }

// appliedSignal wakes goroutines that wait for entries to be applied. While none waits, it costs the
// state machine one atomic load per entry.
type appliedSignal struct {
	waiting atomic.Int32
	mu      sync.Mutex
	next    chan struct{} // closed when the next entry has been applied; nil: nobody waits on it
}

// raise wakes the waiting goroutines. It is called after each entry, whether it was applied or halted the replica.
func (s *appliedSignal) raise() {
	if s.waiting.Load() == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next != nil {
		close(s.next)
		s.next = nil
	}
}

// more returns a channel that is closed when the next entry has been applied.
func (s *appliedSignal) more() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil {
		s.next = make(chan struct{})
	}
	return s.next
}
