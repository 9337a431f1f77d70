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

// evictAtOnce is the size of a batch. Commands wait while it is chosen and removed, but not while it is written.
const evictAtOnce = 64

const pagesAtOnce = 128

// ArchiveEnded evicts the events whose sales ended long enough before now, in unix ms, with all that belongs to them, and
// the equally old bookings of events whose sale has no end. It also frees what reads have left in memory. It returns how many events
// it archived.
func (f *FSM) ArchiveEnded(now int64) (done int, err error) {
	// Two calls at once would store the same events, and the slower would return while events are left.
	f.archiveMu.Lock()
	defer f.archiveMu.Unlock()
	defer f.forgetIdle()

	// The directory evicts only placements, its records of how events were created.
	if f.group == 0 {
		choosePlacements := func(m *Directory) []directory.Eviction {
			return m.Dir.EvictablePlacements(m.archiving.endedBefore(now), evictAtOnce)
		}
		removePlacements := func(m *Directory, list []directory.Eviction) int { return m.Dir.Evict(list) }
		_, err = archiveAll(f, choosePlacements, removePlacements)
		return 0, err
	}

	chooseEvents := func(m *Seats) []shard.Eviction {
		return m.State.EvictableEvents(m.archiving.endedBefore(now), evictAtOnce)
	}
	removeEvents := func(m *Seats, list []shard.Eviction) int { return m.State.Evict(list) }
	done, eventsErr := archiveAll(f, chooseEvents, removeEvents)

	// The box office calls its records of one event a file.
	chooseFiles := func(m *Seats) []boxoffice.Eviction { return m.Office.EvictableFiles(evictAtOnce) }
	removeFiles := func(m *Seats, list []boxoffice.Eviction) int { return m.Office.Evict(list) }
	_, filesErr := archiveAll(f, chooseFiles, removeFiles)

	chooseRooms := func(m *Seats) []waitroom.Eviction { return m.Rooms.EvictableRooms(m.State.Archived, evictAtOnce) }
	removeRooms := func(m *Seats, list []waitroom.Eviction) int { return m.Rooms.Evict(list, m.State.Archived) }
	_, roomsErr := archiveAll(f, chooseRooms, removeRooms)

	// An event whose sale has no end stays, and loses only its old pages.
	choosePages := func(m *Seats) []frame.PageEviction {
		return m.Office.EvictablePages(m.archiving.endedBefore(now), pagesAtOnce)
	}
	removePages := func(m *Seats, list []frame.PageEviction) int { return m.State.EvictPages(list) }
	_, pagesErr := archiveAll(f, choosePages, removePages)

	var archived []uint32
	viewErr := f.View(func(m Machine) {
		if s, ok := m.(*Seats); ok {
			archived = s.State.ArchivedEvents()
		}
	})
	if len(archived) > 0 && f.onEvicted != nil {
		f.onEvicted(archived) // the engine drops what it has cached about these events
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

	// shared says that other processes use Dir too. The archive then gets a random name, and is encrypted because it holds
	// personal data.
	shared bool
}

// NewOffline returns an empty machine for a check, a restore or the verification of a backup. number is its group, and groups the
// number of shard groups. It evicts ended events to a temporary file, so that its memory does not grow with the history.
func NewOffline(number, groups int) Machine {
	m := New(number, groups)
	m.SetArchiving(Archiving{Dir: os.TempDir(), shared: true})
	return m
}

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

// endedBefore returns the cutoff for eviction, in unix ms, or 0 if events stay forever.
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

// eviction is needed as a constraint because Store has a pointer receiver.
type eviction[L any] interface {
	*L
	Store(frame.Archive) error
}

// archiveAll archives batches until choose returns nothing, and returns the sum of remove's results. Only choose and remove run
// under the FSM's lock.
func archiveAll[M archiver, L any, P eviction[L]](f *FSM, choose func(M) []L, remove func(M, []L) int) (done int, err error) {
	for {
		var archive frame.Archive
		var batch []L
		err = changeArchived(f, func(m M) {
			archive = m.archiveTo()
			batch = choose(m)
		})
		if err != nil || len(batch) == 0 {
			return done, err
		}

		for i := range batch {
			if err := storeEviction(P(&batch[i]).Store, archive); err != nil {
				return done, fmt.Errorf("group %d: archiving an event: %w", f.group, err)
			}
		}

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

func storeEviction(method func(frame.Archive) error, to frame.Archive) (err error) {
	defer recoverFrozen(&err)
	return method(to)
}

func changeArchived[M archiver](f *FSM, do func(M)) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer f.recoverChange(&err)
	if m, ok := f.machine.(M); ok && m.archiveTo() != nil && f.HaltedErr() == nil {
		do(m)
	}
	return nil
}

// recoverArchive is deferred by readers. It halts the replica if an archived event could not be read. A restart rebuilds the archive.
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
	f.signal.raise()
}

// reloadedAtMost is how many bookings a replay loads back before it evicts their events again.
const reloadedAtMost = 1 << 16

// evictReloaded bounds the memory of a replay, which has no background job for eviction. An entry that changes an evicted event
// loads it back, so the erasure of a past year would fill the memory.
func (f *FSM) evictReloaded() {
	m, ok := f.machine.(*Seats)
	if !ok || m.State.ReloadedBookings() < f.reloaded+reloadedAtMost {
		return
	}
	f.reloaded = m.State.ReloadedBookings()
	m.takeDirty(nil)               // a replay announces no changes
	_, _ = f.ArchiveEnded(m.Now()) // what cannot be evicted stays in memory
}
