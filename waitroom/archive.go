package waitroom

import (
	"bytes"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// A room whose events have all been evicted follows them to the archive. Reads load it from there, and the first
// command that changes it reloads it permanently. So no result, digest or snapshot depends on what is archived.

// archivedRoom is what stays in memory of an archived room. It never changes.
type archivedRoom struct {
	id     string
	stored frame.Stored
	digest uint64
	left   Left
}

// Left counts the tickets of an archived room.
type Left struct{ Joined, Waiting uint32 }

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
	return frame.Parsed(a.stored, a.id, func(data []byte) (*Room, error) {
		f := frame.NewReader(bytes.NewReader(data), maxFrame, ErrBadSnapshot)
		if f.Version = snapshotVersion; f.Read() != frameRoom {
			f.Fail("it does not begin with a room")
		}
		r, _ := rs.read(f, no)
		if f.Err == nil && r.digestOfAll() != a.digest {
			f.Fail("the digest is %016x, recomputed %016x", a.digest, r.digestOfAll())
		}
		return r, f.Err
	})
}

// own returns a room that exists, for a command. It reloads the room from the archive.
func (rs *Rooms) own(no uint32) *Room {
	if rs.list[no] == nil {
		rs.list[no], rs.archived[no] = rs.load(no), nil
	}
	rs.list[no].noteWrite()
	return rs.list[no]
}

// Reload loads an event's rooms from the archive. It must be called when the event's sale may resume.
func (rs *Rooms) Reload(event uint32) {
	for _, no := range rs.Family(event) {
		rs.own(no)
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
	return r.phase == Line && r.countInside() == 0 && !slices.ContainsFunc(r.events, func(e uint32) bool { return !archived(e) }) &&
		r.LastContact() == 0 // the job that removes contacts does not read the archive
}

func (r *Room) newEviction() Eviction {
	return Eviction{r.freeze(), archivedRoom{id: r.id, digest: r.digestOfAll(), left: Left{r.tickets, r.states[Waiting]}}}
}

// Store writes the room to an archive.
func (l *Eviction) Store(to frame.Archive) (err error) {
	l.into.stored, err = frame.StoreFrames(to, frameTrailer, func(f *frame.Writer) { l.was.write(f) })
	return err
}

// Evict removes stored rooms from memory, except for those that have changed since EvictableRooms returned them. It returns how many
// it removed.
func (rs *Rooms) Evict(list []Eviction, archived func(event uint32) bool) (done int) {
	for _, l := range list {
		if r := rs.list[l.was.no]; r != nil && l.into.stored != nil && r.digestOfAll() == l.into.digest && r.evictable(archived) {
			rs.list[r.no], rs.archived[r.no] = nil, new(l.into)
			r.noteWrite()
			done++
		}
	}
	return done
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
