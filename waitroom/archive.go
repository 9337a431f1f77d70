package waitroom

import (
	"bytes"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// This file moves finished waiting rooms out of memory. When all events of a room have been evicted to the archive, the room follows
// them, and only a summary stays. A read parses the room from the archive, and the first command that changes it brings it back into
// memory. So no result or digest depends on what is archived, and each replica can evict on its own.
//
// An eviction has three steps, so that the slow one does not block commands: EvictableRooms, Eviction.Store, and Evict.
//
// A command is anything that changes the rooms, and runs while nothing else uses them. A room's digest is a hash of its whole state.
// Its block is its encoded form in the archive, a sequence of checksummed frames as in a snapshot.

// EvictableRooms returns up to limit rooms that can follow their events to the archive. archived reports whether an event is there,
// which implies that its sale is over. Like a command, the call needs exclusive access to the rooms.
func (rs *Rooms) EvictableRooms(archived func(event uint32) bool, limit int) (list []Eviction) {
	for r := range rs.inMemory() {
		if len(list) < limit && r.evictable(archived) {
			list = append(list, r.newEviction())
		}
	}
	if len(list) > 0 {
		// The evictions share pages with the rooms. In a new generation, commands copy such a page before they change it.
		rs.gen++
	}
	return list
}

// evictable reports whether nothing can happen in the room any more without a command.
func (r *Room) evictable(archived func(event uint32) bool) bool {
	if r.phase != Opened || r.countInside() > 0 || !allArchived(r.events, archived) {
		return false
	}

	// A room stays while it holds e-mail addresses of buyers, because the job that removes them does not read the archive.
	return r.LastContact() == 0
}

func allArchived(events []uint32, archived func(event uint32) bool) bool {
	return !slices.ContainsFunc(events, func(event uint32) bool { return !archived(event) })
}

// Eviction is a room that may be archived, as it was when EvictableRooms returned it.
type Eviction struct {
	was  frozenRoom   // the room at that moment
	into archivedRoom // what will replace the room in memory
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
			continue // the room is archived already, or was not stored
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
	stored frame.Stored // the room's block: its snapshot frames, in the archive
	digest uint64
	left   Left
	eras   uint32 // the length of the room's list of eras, to which each restore from a backup adds one
}

// roomKeys holds the values by which a room is found.
type roomKeys struct {
	id        string
	events    []uint32
	ofChannel bool   // whether the room serves a sales channel
	generalNo uint32 // if so, the number of the general room for the same events
}

func (r *Room) keys() roomKeys {
	return roomKeys{id: r.id, events: r.events, ofChannel: r.channel != "", generalNo: r.generalNo}
}

// Left counts the tickets and invitations of an archived room.
type Left struct {
	Joined               uint64
	Waiting, Invitations uint32
}

// summary returns what stays in memory when the room is archived, without its block.
func (r *Room) summary() archivedRoom {
	return archivedRoom{
		roomKeys: r.keys(),
		digest:   r.digestOfAll(),
		left:     Left{Joined: r.Joined(), Waiting: r.inState[Waiting], Invitations: r.lastInvitation},
		eras:     uint32(len(r.eras)),
	}
}

// Fields encodes or decodes the summary for a snapshot, without the block.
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

// roomForWrite returns room no, which must exist, for a command to change. It brings an archived room back into memory.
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

// load returns archived room no for reading. The room stays archived.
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

// parser returns a function that parses the block of archived room no, and verifies its digest. That function does not read rs.
func (rs *Rooms) parser(no uint32, a *archivedRoom) func([]byte) (*Room, error) {
	return func(data []byte) (*Room, error) {
		f := frame.NewReader(bytes.NewReader(data), maxFrame, ErrBadSnapshot)
		f.Version = snapshotVersion
		if f.Read() != frameRoom {
			f.Fail("it does not begin with a room")
		}
		// Reading into an empty Rooms gives the pages generation 0. That is older than any real generation, so a command copies
		// each page before it changes it.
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

// inMemory returns the rooms that are not archived. Nothing is ever due in the others.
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
