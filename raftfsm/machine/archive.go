package machine

import (
	"fmt"
	"time"

	"github.com/usherhq/usher/raftfsm/archive"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// leavingAtOnce is how many events are archived together. Commands wait only while they are chosen and removed, not while they are
// written.
const leavingAtOnce = 64

// Archiving says where the ended events of a group go.
type Archiving struct {
	Dir   string        // the folder for the archive; empty: compressed, in memory
	After time.Duration // how long after the end of its sale an event stays; negative: for ever
}

// newArchive returns an empty archive, or nil if events stay.
func (a *Archiving) newArchive() shard.Archive {
	if a.After < 0 {
		return nil
	}
	return archive.In(a.Dir)
}

// forgetParsed frees what reads have left in memory of an archive's events.
func forgetParsed(to shard.Archive) {
	if a, ok := to.(*archive.Archive); ok {
		a.ForgetParsed()
	}
}

// endedBefore returns until when a sale must have ended at the time now, both in unix ms.
func (a *Archiving) endedBefore(now int64) int64 { return now - a.After.Milliseconds() }

// SetArchiving lets ended events leave memory from now on. It must be called before the machine is used.
func (m *Seats) SetArchiving(a Archiving) {
	m.archiving = a
	m.State.SetArchive(a.newArchive())
}

// ArchiveEnded moves the events out of memory whose sales have ended long enough ago at now, in unix ms, and what reads have left of
// others. It returns how many it archived.
func (f *FSM) ArchiveEnded(now int64) (done int, err error) {
	done, err = archiveAll(f, func(m *Seats) []shard.Leaving {
		return m.State.LeavingEvents(m.archiving.endedBefore(now), leavingAtOnce)
	}, func(m *Seats, list []shard.Leaving) int { return m.State.Leave(list) })
	if err == nil {
		_, err = archiveAll(f, func(m *Seats) []boxoffice.Leaving {
			return m.Office.LeavingFiles(leavingAtOnce)
		}, func(m *Seats, list []boxoffice.Leaving) int { return m.Office.Leave(list) })
	}
	var archived []uint32
	if f.View(func(m Machine) {
		if s, ok := m.(*Seats); ok {
			forgetParsed(s.State.ArchiveTo())
			archived = s.State.ArchivedEvents()
		}
	}) == nil && len(archived) > 0 && f.onSettingsChanged != nil {
		f.onSettingsChanged(archived) // the engine keeps nothing either of events that nobody asks for
	}
	return done, err
}

// leaving is something that is about to leave memory.
type leaving[L any] interface {
	*L
	Store(shard.Archive) error
}

// archiveAll archives what choose returns, until that is nothing. Only choose and remove run under the FSM's lock. It returns how
// many were removed.
func archiveAll[L any, P leaving[L]](f *FSM, choose func(*Seats) []L, remove func(*Seats, []L) int) (done int, err error) {
	for removed := leavingAtOnce; removed == leavingAtOnce && err == nil; done += removed {
		var from *Seats
		var to shard.Archive
		var list []L
		if err := f.changeSeats(func(m *Seats) { from, to, list = m, m.State.ArchiveTo(), choose(m) }); err != nil || len(list) == 0 {
			return done, err
		}
		for i := range list {
			if err := P(&list[i]).Store(to); err != nil {
				return done, fmt.Errorf("group %d: archiving an event: %w", f.group, err)
			}
		}
		removed = 0
		err = f.changeSeats(func(m *Seats) {
			if m == from && m.State.ArchiveTo() == to { // otherwise a snapshot has replaced the state
				removed = remove(m, list)
			}
		})
	}
	return done, err
}

// changeSeats calls do under the FSM's lock, if the machine is that of a shard group and has not halted.
func (f *FSM) changeSeats(do func(*Seats)) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer f.recoverArchive(&err)
	if m, ok := f.machine.(*Seats); ok && f.HaltedErr() == nil {
		do(m)
	}
	return nil
}

// recoverArchive is deferred. It halts the replica if an archived event could not be read, and sets err to the reason. A restart makes
// the archive anew.
func (f *FSM) recoverArchive(err *error) {
	switch p := recover().(type) {
	case nil:
	case *shard.ArchiveError:
		f.haltForArchive(p)
		*err = f.HaltedErr()
	default:
		panic(p)
	}
}

func (f *FSM) haltForArchive(err error) {
	f.Halt(fmt.Errorf("%w: group %d: %w: %w", outcome.ErrHalted, f.group, disk.ErrDamaged, err))
	f.signal.raise() // whoever waits for an entry learns that the replica has halted
}
