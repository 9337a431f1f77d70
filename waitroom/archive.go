package waitroom

import (
	"bytes"
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// A room whose events have all been evicted follows them to the archive. Reads load it from there, and the first
// command that changes it reloads it permanently. So no result or digest depends on what is archived.

// archivedRoom is what stays in memory of an archived room. It never changes.
type archivedRoom struct {
	roomKeys
	stored frame.Stored
	digest uint64
	left   Left
	eras   uint32
}

// roomKeys are what a room is found by.
type roomKeys struct {
	id        string
	events    []uint32
	ofChannel bool
	generalNo uint32
}

func (r *Room) keys() roomKeys { return roomKeys{r.id, r.events, r.channel != "", r.generalNo} }

// Fields lists what a snapshot has of the room besides its block.
func (a *archivedRoom) Fields(f *fields.Fields) {
	f.Text(&a.id, MaxID)
	f.U32s(&a.events, MaxNights)
	f.Bool(&a.ofChannel)
	f.U32(&a.generalNo)
	f.U64(&a.digest)
	f.U32(&a.left.Joined)
	f.U32(&a.left.Waiting)
	f.U32(&a.left.Invitations)
	f.U32(&a.eras)
}

// Left counts the tickets and invitations of an archived room.
type Left struct{ Joined, Waiting, Invitations uint32 }

// Archived reports whether room no is archived, and counts its tickets. Such a room admits nobody, and nobody is inside.
func (rs *Rooms) Archived(no uint32) (Left, bool) {
	if int(no) < len(rs.archived) && rs.archived[no] != nil {
		return rs.archived[no].left, true
	}
	return Left{}, false
}

// load returns archived room no for reading.
func (rs *Rooms) load(no uint32) *Room {
	a := rs.archived[no]
	return frame.Parsed(a.stored, a.id, rs.parser(no, a))
}

// Loader returns the loader of room no; nil if the room is in memory. Read-only.
func (rs *Rooms) Loader(no uint32) frame.Loader {
	if a := rs.archived[no]; a != nil {
		return frame.NewLoader(a.stored, rs.parser(no, a))
	}
	return nil
}

// parser returns the function that parses an archived room. That function does not read the rooms.
func (rs *Rooms) parser(no uint32, a *archivedRoom) func([]byte) (*Room, error) {
	return func(data []byte) (*Room, error) {
		f := frame.NewReader(bytes.NewReader(data), maxFrame, ErrBadSnapshot)
		f.Version = snapshotVersion
		if f.Read() != frameRoom {
			f.Fail("it does not begin with a room")
		}
		// The pages get generation 0, which is below that of any rooms, so that a command copies what it changes.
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

// own returns a room that exists, for a command. It reloads the room from the archive.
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

// Eviction is a room that may be archived, as it was when EvictableRooms returned it.
type Eviction struct {
	was  frozenRoom
	into archivedRoom
}

// EvictableRooms returns up to limit rooms that can follow their events to the archive. archived says which events are
// there; their sales are over. It counts as a command. Store the rooms, which may run concurrently with commands, and
// then call Evict.
func (rs *Rooms) EvictableRooms(archived func(event uint32) bool, limit int) (list []Eviction) {
	for r := range rs.inMemory() {
		if len(list) < limit && r.evictable(archived) {
			list = append(list, r.newEviction())
		}
	}
	if len(list) > 0 {
		rs.gen++ // so that commands copy what they change of these rooms
	}
	return list
}

func (r *Room) evictable(archived func(event uint32) bool) bool {
	return r.phase == Opened && r.countInside() == 0 && !slices.ContainsFunc(r.events, func(e uint32) bool { return !archived(e) }) &&
		r.LastContact() == 0 // the job that removes contacts does not read the archive
}

func (r *Room) newEviction() Eviction { return Eviction{r.freeze(), r.summary()} }

// summary returns the room as it is once archived, without its block.
func (r *Room) summary() archivedRoom {
	return archivedRoom{roomKeys: r.keys(), digest: r.digestOfAll(), left: Left{r.tickets, r.inState[Waiting], r.lastInvitation}, eras: uint32(len(r.eras))}
}

// checkSummary compares a room with what stays in memory of it, if it is archived.
func (rs *Rooms) checkSummary(r *Room) error {
	a := rs.archived[r.no]
	if a != nil && !bytes.Equal(fields.Append(nil, a), fields.Append(nil, new(r.summary()))) {
		return fmt.Errorf("it is evicted with the summary %+v, recomputed %+v", *a, r.summary())
	}
	return nil
}

// Store writes the room to an archive.
func (l *Eviction) Store(to frame.Archive) (err error) {
	l.into.stored, err = to.Store(frame.Encode(frameTrailer, func(f *frame.Writer) { l.was.write(f) }))
	return err
}

// Evict removes stored rooms from memory, except for those that have changed since EvictableRooms returned them. It returns how many
// it removed.
func (rs *Rooms) Evict(list []Eviction, archived func(event uint32) bool) (done int) {
	for _, l := range list {
		if r := rs.list[l.was.no]; r != nil && l.into.stored != nil && r.digestOfAll() == l.into.digest && r.evictable(archived) {
			rs.list[r.no] = nil
			rs.archived[r.no] = new(l.into)
			r.noteWrite()
			done++
		}
	}
	return done
}

// evictNow evicts a room in one step. It stays in memory if the archive fails.
func (rs *Rooms) evictNow(r *Room, to frame.Archive) {
	if l := r.newEviction(); l.Store(to) == nil {
		rs.Evict([]Eviction{l}, func(uint32) bool { return true })
	}
}

func (a *archivedRoom) writeBlock(f *frame.Writer) {
	f.Begin(frameEvicted)
	f.Str(fields.Append(nil, a))
	f.End()
	f.Block(a.stored, a.id)
}

// readEvicted reads what writeBlock has written, whose first frame was just taken, and returns the kind of the frame after it. The
// room is parsed only if one of its events is in memory. The arguments are those of Restore.
func (rs *Rooms) readEvicted(f *frame.Reader, to frame.Archive, archived func(event uint32) bool) frame.Kind {
	a := new(archivedRoom)
	no := uint32(len(rs.list))
	if err := fields.Read(f.Str(maxFrame), a); err != nil || to == nil || a.id == "" || len(a.events) == 0 || a.ofChannel && a.generalNo >= no {
		f.Fail("evicted room %q is invalid, or there is no archive: %v", a.id, err)
		return 0
	}
	f.Done()
	staysArchived := !slices.ContainsFunc(a.events, func(e uint32) bool { return !archived(e) })
	if !staysArchived {
		to = to.InMemory()
	}
	a.stored = f.Block(to)
	if a.stored == nil {
		f.Fail("room %s lacks its block", a.id)
		return 0
	}
	if staysArchived {
		rs.failIfDuplicate(f, a.roomKeys)
		rs.list, rs.archived = append(rs.list, nil), append(rs.archived, a)
		rs.index(no, a.roomKeys)
		return f.Read()
	}
	data, err := a.stored.Load()
	var r *Room
	if err == nil {
		r, err = rs.parser(no, a)(data)
	}
	if err != nil {
		f.Fail("room %s: %v", a.id, err)
		return 0
	}
	rs.addRestored(f, r)
	return f.Read()
}

// AppendStored appends what the rooms still need of the archive. Read-only.
func (rs *Rooms) AppendStored(list []frame.Stored) []frame.Stored {
	for _, a := range rs.archived {
		if a != nil {
			list = append(list, a.stored)
		}
	}
	return list
}
