package waitroom

import (
	"bytes"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// A room follows its events to the archive, and only a summary stays in memory. A read parses the room from the archive, and a
// command that changes it brings it back. So no result or digest depends on what is archived, and each replica can evict on its
// own.
//
// An eviction has three steps, so that the slow one does not block commands: EvictableRooms, Eviction.Store, and Evict.

// EvictableRooms returns up to limit rooms that can follow their events to the archive. archived reports whether an event is there,
// which implies that its sale is over. Like a command, the call needs exclusive access to the rooms.
func (rs *Rooms) EvictableRooms(archived func(event uint32) bool, limit int) (list []Eviction) {
	for r := range rs.inMemory() {
		if len(list) < limit && r.evictable(archived) {
			list = append(list, r.newEviction())
		}
	}
	if len(list) > 0 {
		// The evictions share pages with the rooms, so commands must copy them.
		rs.gen++
	}
	return list
}

// evictable reports whether nothing can happen in the room any more without a command.
func (r *Room) evictable(archived func(event uint32) bool) bool {
	if r.phase != Opened || r.countInside() > 0 || !allArchived(r.events, archived) {
		return false
	}

	// The job that removes e-mail addresses does not read the archive.
	return r.LastContact() == 0
}

func allArchived(events []uint32, archived func(event uint32) bool) bool {
	return !slices.ContainsFunc(events, func(event uint32) bool { return !archived(event) })
}

// Eviction is a room that may be archived, as it was when EvictableRooms returned it.
type Eviction struct {
	was  frozenRoom
	into archivedRoom
}

func (r *Room) newEviction() Eviction { return Eviction{was: r.freeze(), into: r.summary()} }

// Store writes the room to an archive. It may run concurrently with commands.
func (e *Eviction) Store(to frame.Archive) (err error) {
	e.into.stored, err = to.Store(frame.Encode(frameTrailer, func(f *frame.Writer) { e.was.write(f) }))
	return err
}

// Evict removes stored rooms from memory, except rooms that have changed since EvictableRooms returned them. It returns how many it
// removed.
func (rs *Rooms) Evict(list []Eviction, archived func(event uint32) bool) (evicted int) {
	for _, eviction := range list {
		r := rs.list[eviction.was.no]
		if r == nil || eviction.into.stored == nil {
			continue
		}
		unchanged := r.digestOfAll() == eviction.into.digest
		if unchanged && r.evictable(archived) {
			rs.list[r.no] = nil
			rs.archived[r.no] = new(eviction.into)
			r.noteWrite()
			evicted++
		}
	}
	return evicted
}

// evictNow evicts a room in one step. The room stays in memory if the archive fails.
func (rs *Rooms) evictNow(r *Room, to frame.Archive) {
	if eviction := r.newEviction(); eviction.Store(to) == nil {
		rs.Evict([]Eviction{eviction}, func(uint32) bool { return true })
	}
}

// archivedRoom is the summary that stays in memory of an archived room. It never changes.
type archivedRoom struct {
	roomKeys
	stored frame.Stored // the room's snapshot frames
	digest uint64
	left   Left
	eras   uint32 // len(Room.eras)
}

type roomKeys struct {
	id        string
	events    []uint32
	ofChannel bool
	generalNo uint32 // only if ofChannel
}

func (r *Room) keys() roomKeys {
	return roomKeys{id: r.id, events: r.events, ofChannel: r.channel != "", generalNo: r.generalNo}
}

// Left counts the tickets and invitations of an archived room.
type Left struct {
	Joined               uint64
	Waiting, Invitations uint32
}

func (r *Room) summary() archivedRoom {
	return archivedRoom{
		roomKeys: r.keys(),
		digest:   r.digestOfAll(),
		left:     Left{Joined: r.Joined(), Waiting: r.inState[Waiting], Invitations: r.lastInvitation},
		eras:     uint32(len(r.eras)),
	}
}

func (a *archivedRoom) Fields(f *fields.Fields) {
	f.Text(&a.id, MaxID)
	f.U32s(&a.events, MaxNights)
	f.Bool(&a.ofChannel)
	f.U32(&a.generalNo)
	f.U64(&a.digest)
	f.U64(&a.left.Joined)
	f.U32(&a.left.Waiting)
	f.U32(&a.left.Invitations)
	f.U32(&a.eras)
}

// Archived reports whether room no is archived, and counts its tickets. Such a room admits nobody, and nobody is inside.
func (rs *Rooms) Archived(no uint32) (Left, bool) {
	if int(no) < len(rs.archived) && rs.archived[no] != nil {
		return rs.archived[no].left, true
	}
	return Left{}, false
}

// roomForWrite brings room no, which must exist, back into memory if it is archived.
func (rs *Rooms) roomForWrite(no uint32) *Room {
	if rs.list[no] == nil {
		rs.list[no] = rs.load(no)
		rs.archived[no] = nil
	}
	rs.list[no].noteWrite()
	return rs.list[no]
}

// Reload loads an event's rooms from the archive. It must be called when the event's sale may resume.
func (rs *Rooms) Reload(event uint32) {
	for _, no := range rs.Family(event) {
		rs.roomForWrite(no)
	}
}

// load parses an archived room for reading. The room stays archived.
func (rs *Rooms) load(no uint32) *Room {
	a := rs.archived[no]
	return frame.Parsed(a.stored, a.id, rs.parser(no, a))
}

// Loader returns an object that loads and parses archived room no, or nil if the room is in memory. Read-only.
func (rs *Rooms) Loader(no uint32) frame.Loader {
	if a := rs.archived[no]; a != nil {
		return frame.NewLoader(a.stored, rs.parser(no, a))
	}
	return nil
}

// parser returns a function that does not read rs.
func (rs *Rooms) parser(no uint32, a *archivedRoom) func([]byte) (*Room, error) {
	return func(data []byte) (*Room, error) {
		f := frame.NewReader(bytes.NewReader(data), maxFrame, ErrBadSnapshot)
		f.Version = snapshotVersion
		if f.Read() != frameRoom {
			f.Fail("it does not begin with a room")
		}
		// An empty Rooms gives the pages generation 0, so a command copies each page before it changes it.
		r, _ := new(Rooms).read(f, no)
		if f.Err == nil && r.digestOfAll() != a.digest {
			f.Fail("the digest is %016x, recomputed %016x", a.digest, r.digestOfAll())
		}
		if f.Err != nil {
			return nil, f.Err
		}
		r.rooms = rs
		return r, nil
	}
}

// inMemory skips the archived rooms, in which nothing is ever due.
func (rs *Rooms) inMemory() iter.Seq[*Room] {
	return func(yield func(*Room) bool) {
		for _, r := range rs.list {
			if r != nil && !yield(r) {
				return
			}
		}
	}
}

// AppendStored appends the blocks of the archive that the rooms still need. Read-only.
func (rs *Rooms) AppendStored(list []frame.Stored) []frame.Stored {
	for _, a := range rs.archived {
		if a != nil {
			list = append(list, a.stored)
		}
	}
	return list
}
