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

// pagesAtOnce is how many pages of old bookings are archived together.
const pagesAtOnce = 128

// ArchiveEnded evicts the events whose sales ended long enough before now, in unix ms, with all that belongs to them, and
// the equally old bookings of events whose sale has no end. It also frees what reads have left in memory. It returns how many events
// it archived.
func (f *FSM) ArchiveEnded(now int64) (done int, err error) {
	// Two calls at once would store the same events, and the slower would return while events are left.
	f.archiveMu.Lock()
	defer f.archiveMu.Unlock()
	defer f.forgetIdle()

	// Group 0 is the directory, which has the cluster's metadata and no seats. It evicts only placements, its records of how events
	// were created.
	if f.group == 0 {
		choosePlacements := func(m *Directory) []directory.Eviction {
			return m.Dir.EvictablePlacements(m.archiving.endedBefore(now), evictAtOnce)
		}
		removePlacements := func(m *Directory, list []directory.Eviction) int { return m.Dir.Evict(list) }
		_, err = archiveAll(f, choosePlacements, removePlacements)
		return 0, err
	}

	// Every other group is a shard group, whose machine is a *Seats. It first evicts the events themselves.
	chooseEvents := func(m *Seats) []shard.Eviction {
		return m.State.EvictableEvents(m.archiving.endedBefore(now), evictAtOnce)
	}
	removeEvents := func(m *Seats, list []shard.Eviction) int { return m.State.Evict(list) }
	done, eventsErr := archiveAll(f, chooseEvents, removeEvents)

	// The box office's records of those events follow. The box office calls the records of one event a file.
	chooseFiles := func(m *Seats) []boxoffice.Eviction { return m.Office.EvictableFiles(evictAtOnce) }
	removeFiles := func(m *Seats, list []boxoffice.Eviction) int { return m.Office.Evict(list) }
	_, filesErr := archiveAll(f, chooseFiles, removeFiles)

	// The waiting rooms of evicted events follow too.
	chooseRooms := func(m *Seats) []waitroom.Eviction { return m.Rooms.EvictableRooms(m.State.Archived, evictAtOnce) }
	removeRooms := func(m *Seats, list []waitroom.Eviction) int { return m.Rooms.Evict(list, m.State.Archived) }
	_, roomsErr := archiveAll(f, chooseRooms, removeRooms)

	// An event whose sale has no end stays, and loses only its old pages.
	choosePages := func(m *Seats) []frame.PageEviction {
		return m.Office.EvictablePages(m.archiving.endedBefore(now), pagesAtOnce)
	}
	removePages := func(m *Seats, list []frame.PageEviction) int { return m.State.EvictPages(list) }
	_, pagesErr := archiveAll(f, choosePages, removePages)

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
	return done, cmp.Or(eventsErr, filesErr, roomsErr, pagesErr, viewErr)
}

// Archiving says where and when the ended events of a group are evicted.
type Archiving struct {
	Dir   string        // the directory for the archive; if empty, evicted events are compressed and stay in memory
	After time.Duration // how long after the end of its sale an event stays in memory, or a booking after its last change if there is no end; if negative, forever
	// OnParse is called whenever an evicted event, its box office records or its waiting room are parsed for a read or a command.
	// pinned is true if they are parsed in advance, without the FSM's lock. Pages do not count. OnParse may be nil.
	OnParse func(pinned bool)

	// shared says that Dir is the system's directory for temporary files, which other processes use too. The archive then gets a
	// random name, and is encrypted because it holds personal data.
	shared bool
}

// NewOffline returns an empty machine for a check, a restore or the verification of a backup, which run without a node. number is
// the machine's group, and groups the number of shard groups. The machine evicts every event that has ended to a temporary file,
// so that its memory does not grow with the history.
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

// endedBefore returns the time by which a sale must have ended for its event to be evicted at now, both in unix ms. It returns 0
// if events stay forever.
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

	// List the blocks of the archive that the state still refers to. All others are wiped.
	var in *diskArchive
	var keep []frame.Stored
	err := f.View(func(m Machine) {
		if s, ok := m.(*Seats); ok { // the directory archives only settings
			in, _ = s.archiveTo().(*diskArchive)
			keep = s.State.AppendStored(nil)
			keep = s.Office.AppendStored(keep)
			keep = s.Rooms.AppendStored(keep)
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

// eviction is a pointer to an L, a value that is about to be moved to the archive. The constraint is needed because Store has a
// pointer receiver.
type eviction[L any] interface {
	*L
	Store(frame.Archive) error
}

// archiveAll archives one batch after another, until choose returns nothing. M is the machine's type, and L that of an eviction.
// choose picks a batch, and remove takes it out of memory once it is stored. Only these two run under the FSM's lock. archiveAll
// returns the sum of remove's results.
func archiveAll[M archiver, L any, P eviction[L]](f *FSM, choose func(M) []L, remove func(M, []L) int) (done int, err error) {
	for {
		// Choose a batch, under the lock.
		var archive frame.Archive
		var batch []L
		err = changeArchived(f, func(m M) {
			archive = m.archiveTo()
			batch = choose(m)
		})
		if err != nil || len(batch) == 0 {
			return done, err
		}

		// Write the batch to the archive, while commands are applied as usual.
		for i := range batch {
			if err := storeEviction(P(&batch[i]).Store, archive); err != nil {
				return done, fmt.Errorf("group %d: archiving an event: %w", f.group, err)
			}
		}

		// Remove the batch from memory, under the lock again.
		removed := 0
		err = changeArchived(f, func(m M) {
			if m.archiveTo() == archive { // otherwise a snapshot has replaced the state
				removed = remove(m, batch)
				f.noteEvicted()
			}
		})
		done += removed
		if removed <= 0 || err != nil {
			return done, err
		}
	}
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

// haltForArchive halts the replica, so that it applies no entries and serves no reads, because its archive cannot be read.
func (f *FSM) haltForArchive(err error) {
	f.Halt(fmt.Errorf("%w: group %d: %w: %w", outcome.ErrHalted, f.group, disk.ErrDamaged, err))
	f.signal.raise() // wakes the waiters, which then see that the replica has halted
}

// reloadedAtMost is how many bookings a replay brings back from the archive before it evicts their events again.
const reloadedAtMost = 1 << 16

// evictReloaded is called after each entry of a replay of the log. An entry that changes an evicted event loads the event back,
// so the erasure of a past year would fill the memory. evictReloaded evicts such events again once they have reloadedAtMost
// bookings. A running replica has a background job for that.
func (f *FSM) evictReloaded() {
	m, ok := f.machine.(*Seats)
	if !ok || m.State.ReloadedBookings() < f.reloaded+reloadedAtMost {
		return
	}
	f.reloaded = m.State.ReloadedBookings()
	m.takeDirty(nil)               // a replay announces no changes, so the list of changed events is dropped
	_, _ = f.ArchiveEnded(m.Now()) // what cannot be evicted stays in memory
}
