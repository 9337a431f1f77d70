package machine

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/waitroom"
)

// This file evicts ended events from memory to an archive on disk. The FSM, which applies a group's log, does so in three steps:
// it chooses events under its lock, writes them without the lock, and removes them from memory under the lock again.
// archive_disk.go stores the events, and archive_pin.go loads them back.

// evictAtOnce is how many events are archived together. Commands wait only while they are chosen and removed, not while they are
// written.
const evictAtOnce = 64

// Archiving says where the ended events of a group go.
type Archiving struct {
	Dir   string        // the directory for the archive; empty: compressed, in memory
	After time.Duration // how long after the end of its sale an event stays; negative: forever
	// OnParse is called whenever an evicted event, its box office records or its waiting room are parsed for a read or a command. pinned
	// means that this happens without the FSM's lock. It may be nil.
	OnParse func(pinned bool)

	shared bool // Dir is for temporary files: other processes use it too, and it is not fit for personal data
}

// NewOffline returns an empty machine that no node runs: that of a check, a restore or the verification of a backup. It evicts
// every event that has ended to a temporary file, so that its memory does not grow with the history.
func NewOffline(number, groups int) Machine {
	m := New(number, groups)
	m.SetArchiving(Archiving{Dir: os.TempDir(), shared: true})
	return m
}

// newArchive returns an empty archive.
func (a *Archiving) newArchive() frame.Archive {
	to := archiveIn(a.Dir)
	if a.shared {
		to.path = filepath.Join(a.Dir, "usher-archive-"+rand.Text())
		to.key = disk.NewScratchKey()
	}
	to.recent.onParse = a.OnParse
	return to
}

// endedFor returns After in ms, or -1 for forever, as shard.Restore wants it.
func (a *Archiving) endedFor() int64 {
	if a.After < 0 {
		return -1
	}
	return a.After.Milliseconds()
}

// endedBefore returns the time by which a sale must have ended for its event to be evicted at now, both in unix ms.
func (a *Archiving) endedBefore(now int64) int64 {
	if a.After < 0 {
		return 0
	}
	return now - a.endedFor()
}

// SetArchiving implements Machine.
func (m *Seats) SetArchiving(a Archiving) {
	m.archiving = a
	m.State.SetArchive(a.newArchive())
}

// SetArchiving implements Machine.
func (m *Directory) SetArchiving(a Archiving) {
	m.archive = a.newArchive()
	m.archiving = a
}

// ArchiveEnded evicts the events whose sales ended long enough before now, in unix ms, with all that belongs to them. It also
// frees what reads have left in memory. It returns how many events it archived.
func (f *FSM) ArchiveEnded(now int64) (done int, err error) {
	// Two calls at once would store the same events, and the slower would return while events are left.
	f.archiveMu.Lock()
	defer f.archiveMu.Unlock()
	defer f.forgetIdle()

	// The directory has only placements to evict, its records of how events were created.
	if f.group == 0 {
		_, err = archiveAll(f, func(m *Directory) []directory.Eviction {
			return m.Dir.EvictablePlacements(m.archiving.endedBefore(now), evictAtOnce)
		}, func(m *Directory, list []directory.Eviction) int { return m.Dir.Evict(list) })
		return 0, err
	}

	// A shard group evicts the events themselves, then their box office records, and then their waiting rooms.
	done, eventsErr := archiveAll(f, func(m *Seats) []shard.Eviction {
		return m.State.EvictableEvents(m.archiving.endedBefore(now), evictAtOnce)
	}, func(m *Seats, list []shard.Eviction) int { return m.State.Evict(list) })
	_, filesErr := archiveAll(f, func(m *Seats) []boxoffice.Eviction {
		return m.Office.EvictableFiles(evictAtOnce)
	}, func(m *Seats, list []boxoffice.Eviction) int { return m.Office.Evict(list) })
	_, roomsErr := archiveAll(f, func(m *Seats) []waitroom.Eviction {
		return m.Rooms.EvictableRooms(m.State.Archived, evictAtOnce)
	}, func(m *Seats, list []waitroom.Eviction) int { return m.Rooms.Evict(list, m.State.Archived) })

	// Announce all events that are now in the archive.
	var archived []uint32
	viewErr := f.View(func(m Machine) {
		if s, ok := m.(*Seats); ok {
			archived = s.State.ArchivedEvents()
		}
	})
	if len(archived) > 0 && f.onEvicted != nil {
		f.onEvicted(archived) // the engine then drops what it has cached about these events
	}
	return done, cmp.Or(eventsErr, filesErr, roomsErr, viewErr)
}

// forgetIdle drops the cached values of the archive that nobody is using.
func (f *FSM) forgetIdle() {
	_ = changeArchived(f, func(m archiver) { // its only error is a panic
		if a, ok := m.archiveTo().(*diskArchive); ok {
			a.recent.forgetIdle()
		}
	})
}

// WipeArchive overwrites the old versions of archived events, which may have personal data that was erased since.
func (f *FSM) WipeArchive() error {
	f.archiveMu.Lock()
	defer f.archiveMu.Unlock()
	var in *diskArchive
	var keep []frame.Stored
	err := f.View(func(m Machine) {
		if s, ok := m.(*Seats); ok { // the directory archives only settings
			in, _ = s.archiveTo().(*diskArchive)
			keep = s.Rooms.AppendStored(s.Office.AppendStored(s.State.AppendStored(nil)))
		}
	})
	if err != nil || in == nil {
		return err
	}
	return in.Wipe(keep)
}

// archiver is a machine with an archive, which may be nil. A restore may give it another one.
type archiver interface{ archiveTo() frame.Archive }

func (m *Seats) archiveTo() frame.Archive     { return m.State.ArchiveTo() }
func (m *Directory) archiveTo() frame.Archive { return m.archive }

// eviction is something that is about to be moved to the archive.
type eviction[L any] interface {
	*L
	Store(frame.Archive) error
}

// archiveAll archives one batch after another, until choose returns nothing. M is the machine's type, and L that of an eviction.
// choose picks a batch, and remove takes it out of memory once it is stored. Only these two run under the FSM's lock. archiveAll
// returns the sum of remove's results.
func archiveAll[M archiver, L any, P eviction[L]](f *FSM, choose func(M) []L, remove func(M, []L) int) (done int, err error) {
	var to frame.Archive
	for removed := 1; removed > 0 && err == nil; done += removed {
		var list []L
		if err := changeArchived(f, func(m M) {
			to = m.archiveTo()
			list = choose(m)
		}); err != nil || len(list) == 0 {
			return done, err
		}
		for i := range list {
			if err := storeEviction(P(&list[i]).Store, to); err != nil {
				return done, fmt.Errorf("group %d: archiving an event: %w", f.group, err)
			}
		}
		removed = 0
		err = changeArchived(f, func(m M) {
			if m.archiveTo() == to { // otherwise a snapshot has replaced the state
				removed = remove(m, list)
				f.noteEvicted()
			}
		})
	}
	return done, err
}

// storeEviction calls the Store method of an eviction, and turns a panic into an error.
func storeEviction(method func(frame.Archive) error, to frame.Archive) (err error) {
	defer recoverFrozen(&err)
	return method(to)
}

// changeArchived calls do under the FSM's lock, if the machine has an archive and has not halted.
func changeArchived[M archiver](f *FSM, do func(M)) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer f.recoverChange(&err)
	if m, ok := f.machine.(M); ok && m.archiveTo() != nil && f.HaltedErr() == nil {
		do(m)
	}
	return nil
}

// recoverArchive is deferred by readers. It halts the replica if an archived event could not be read, and sets err to the reason.
// A restart rebuilds the archive.
func (f *FSM) recoverArchive(err *error) {
	switch p := recover().(type) {
	case nil:
	case *frame.ArchiveError:
		f.haltForArchive(p)
		*err = f.HaltedErr()
	default:
		panic(p)
	}
}

func (f *FSM) haltForArchive(err error) {
	f.Halt(fmt.Errorf("%w: group %d: %w: %w", outcome.ErrHalted, f.group, disk.ErrDamaged, err))
	f.signal.raise() // wakes the waiters, which then see that the replica has halted
}

// reloadedAtMost is how many bookings a replay brings back from the archive before it evicts their events again.
const reloadedAtMost = 1 << 16

// evictReloaded keeps a replay from collecting the old events that its entries change, as the erasure of a past year does. A
// running replica has a job for that.
func (f *FSM) evictReloaded() {
	m, ok := f.machine.(*Seats)
	if !ok || m.State.ReloadedBookings() < f.reloaded+reloadedAtMost {
		return
	}
	f.reloaded = m.State.ReloadedBookings()
	m.takeDirty(nil)
	_, _ = f.ArchiveEnded(m.Now()) // what cannot be evicted stays in memory
}
