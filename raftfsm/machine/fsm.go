package machine

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// FSM connects raft to a Machine, and guards its state with a lock for readers. raft calls Apply, ApplyBatch, Snapshot and
// Restore from one goroutine. Methods that only read may be called from any goroutine.
//
// A replica that cannot apply an entry halts: it applies nothing more and serves no reads, because its state could differ from
// that of the others.
type FSM struct {
	group              int
	clock              *clock.Logical
	results            *ResultTable
	recovery           Recovery
	skips              Skips
	onSeatsChanged     func([]uint32)
	onSettingsChanged  func([]uint32)
	onEvicted          func([]uint32)
	onCheckoutsChanged func()
	onHalt             func(error)
	onSnapshot         func(time.Duration, int64)
	onApplied          func(uint64, Machine)

	// These fields can be read without mu.
	halted  atomic.Pointer[error]
	applied atomic.Uint64 // stays as it is after a halt
	term    atomic.Uint64 // of the last applied entry; stored after applied
	signal  appliedSignal
	bytes   atomic.Int64
	Notes   DigestNotes

	archiveMu sync.Mutex                 // held during ArchiveEnded; taken before mu
	evicted   atomic.Pointer[evictedSet] // nil if no event is evicted
	reloaded  uint64                     // ReloadedBookings at the last evictReloaded

	lookupMu sync.Mutex   // held by the one reader that may use the state's indexes; taken before mu
	mu       sync.RWMutex // guards machine and its state
	machine  Machine

	// These fields belong to the goroutine that applies the entries.
	reader      command.Reader
	prefetch    inventory.Prefetch
	wanted      [][]command.Result // where the proposer wants the results of the entry's next commands
	unwanted    command.Result
	dirty       []uint32
	changed     []uint32
	digestAsked bool
	position    uint32 // of the current command in its entry, from 1; 0 outside a command
	replaced    bool   // the last batch has discarded or rebuilt the state
	changeCount uint64 // at the end of the last batch
}

var _ raft.BatchingFSM = (*FSM)(nil)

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
	// The next two callbacks and OnCheckoutsChanged are called without the FSM's lock. They must not block, and may be nil.
	//
	// OnSeatsChanged gets the events whose seats a batch has changed, or nil after a restore.
	OnSeatsChanged func(events []uint32)
	// OnSettingsChanged gets the events that a batch has created, or whose settings it has changed, or nil after a restore.
	OnSettingsChanged func(events []uint32)
	// OnEvicted gets all evicted events after each ArchiveEnded. It defaults to OnSettingsChanged.
	OnEvicted func(events []uint32)
	// OnCheckoutsChanged is called after a restore, and after a batch that changed a checkout, the feed of bookings, or a venue's
	// integrations.
	OnCheckoutsChanged func()
	// OnSnapshot, if not nil, gets the duration and the bytes of each written snapshot.
	OnSnapshot func(time.Duration, int64)
	// OnApplied, if not nil, is called after each committed entry, under the FSM's lock. It must only read the machine.
	OnApplied func(index uint64, m Machine)
}

// NewFSM returns the state machine of a replica.
func NewFSM(c FSMConfig) *FSM {
	if c.OnEvicted == nil {
		c.OnEvicted = c.OnSettingsChanged
	}
	return &FSM{
		group:              c.Group,
		clock:              c.Clock,
		results:            c.Results,
		machine:            c.Machine,
		recovery:           c.Recovery,
		skips:              c.Skips,
		onHalt:             c.OnHalt,
		onApplied:          c.OnApplied,
		onSeatsChanged:     c.OnSeatsChanged,
		onSettingsChanged:  c.OnSettingsChanged,
		onCheckoutsChanged: c.OnCheckoutsChanged,
		onSnapshot:         c.OnSnapshot,
		onEvicted:          c.OnEvicted,
	}
}

// Apply applies one entry, and returns nil or an error.
func (f *FSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch applies entries in order. It returns nil or an error for each entry. The results of
// commands go to the ResultTable, if this process proposed the entry.
func (f *FSM) ApplyBatch(logs []*raft.Log) []any {
	responses := make([]any, len(logs))
	f.dirty = f.dirty[:0]
	f.changed = f.changed[:0]

	// An entry that skips an earlier command rebuilds the whole state without that command.
	for i, l := range logs {
		if skip := skipIn(l); skip != nil && f.recovery != nil {
			responses[i] = f.applySkip(l, skip)
		} else if err := f.applyOne(l); err != nil {
			responses[i] = err
		}
	}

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

// applyOne takes the lock for each entry, not for the batch: even one entry can make readers wait for thousands of claims.
func (f *FSM) applyOne(l *raft.Log) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer f.recoverEntry(l, &err)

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

	// The Recovery records which entries were never applied, so it must learn of this one before anybody sees its effects.
	if err == nil && f.recovery != nil {
		if err = f.recovery.Applied(l.Index); err != nil {
			err = f.haltAt(l, err)
		}
	}
	if err != nil {
		f.signal.raise()
		return err
	}

	if f.onApplied != nil {
		f.onApplied(l.Index, f.machine)
	}
	f.applied.Store(l.Index)
	f.term.Store(l.Term)
	f.signal.raise()
	return nil
}

// ApplyEntry applies one entry of a replay, without raft and without the lock. An entry that cannot be applied halts the replica.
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

// applyEntry keeps f.position up to date, for the report of a panic.
func (f *FSM) applyEntry(l *raft.Log) error {
	// An entry that skips an earlier command changes nothing itself. The state must have been built without that command.
	if command.SkipIn(l.Data) != nil {
		return f.checkSkipped(l)
	}

	reader := &f.reader
	skipped := f.skips[l.Index]
	if err := reader.Open(l.Data); err != nil {
		return f.haltAt(l, err)
	}
	now := f.machine.Advance(reader.Head.Stamp)
	f.wanted = f.results.take(reader.Head)
	seats, _ := f.machine.(*Seats)
	prefetches := seats != nil && skipped == nil // only shard groups have claims, and a skipped command must not be touched

	// The memory of a block's claims is loaded into the CPU cache before they are applied.
	first := uint32(1)
	for block := reader.NextBlock(); len(block) > 0; block = reader.NextBlock() {
		if prefetches {
			f.collectPrefetch(seats, block, first)
		}
		f.prefetch.Read()
		for i := range block {
			f.position = first + uint32(i)
			if skipped != nil && slices.Contains(skipped, f.position) {
				continue // nobody waits for the results of a replay
			}
			envelope := &block[i].Envelope
			if !f.machine.Apply(now, envelope, f.nextResult()) {
				return f.haltAt(l, fmt.Errorf("%w: group %d cannot apply command %d", wire.ErrBadEntry, f.group, envelope.Cmd.Op().Number))
			}
			if _, ok := envelope.Cmd.(*shard.Checksum); ok {
				f.digestAsked = true
			}
		}
		first += uint32(len(block))
		f.position = 0
	}
	if reader.Err != nil {
		return f.haltAt(l, reader.Err)
	}

	// Follow sets the clock back if it runs ahead of the leader's, and so must know whether this process is the entry's origin.
	f.clock.Follow(now, reader.Head.Origin == f.results.Origin)
	f.clock.Applied(now)
	f.bytes.Add(int64(len(l.Data)))
	return nil
}

func (f *FSM) collectPrefetch(seats *Seats, block []command.Buffer, first uint32) {
	for i := range block {
		f.position = first + uint32(i)
		seats.Prefetch(&f.prefetch, &block[i].Envelope)
	}
}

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

func (f *FSM) haltAt(l *raft.Log, err error) error {
	err = fmt.Errorf("%w: group %d, entry %d of term %d: %w", outcome.ErrHalted, f.group, l.Index, l.Term, err)
	f.Halt(err)
	return err
}

// Halt halts the replica and calls FSMConfig.OnHalt, unless it had already halted.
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
			_, wasResumable := (*was).(*Panic)
			becomesPermanent := wasResumable && !resumable
			if !becomesPermanent {
				return false
			}
		}
		if f.halted.CompareAndSwap(was, &err) {
			return true
		}
	}
}

// LockSeats read-locks the seats until UnlockSeats, and returns them with the index of the last applied entry, so that a claim
// for taken seats can be rejected without the log.
//
// It returns nil, and locks nothing, in three cases. Group 0 has no seats. A halt may have left an entry half applied. And if
// wait is false, it gives up while an entry is being applied.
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

// LookUp is like View, but do may also call the state's look-ups, which extend its indexes.
func (f *FSM) LookUp(do func(Machine)) error {
	f.lookupMu.Lock()
	defer f.lookupMu.Unlock()
	return f.View(do)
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
	f.lookupMu.Lock() // it reads the indexes
	defer f.lookupMu.Unlock()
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

// RaiseApplied records that the machine has all entries up to index. raft does not tell the FSM which entry a restored snapshot
// ends with.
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
