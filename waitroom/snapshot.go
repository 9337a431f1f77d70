package waitroom

import (
	"io"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// A snapshot is a sequence of checksummed frames: a header, the frames of each room, and a trailer with the digest.
// Frozen.WriteTo and the methods that it calls define the bytes.

// Freeze returns the rooms as they are now. It copies only the references to pages, about one for each thousand tickets. It also begins
// a new generation, so commands copy an older page before they write to it.
func (rs *Rooms) Freeze() *Frozen {
	rs.gen++
	frozen := &Frozen{rooms: make([]*frozenRoom, len(rs.list)), archived: slices.Clone(rs.archived)}
	for r := range rs.inMemory() {
		frozen.rooms[r.no] = new(r.freeze())
	}
	return frozen
}

// FreezeWithBlocks freezes the rooms for a snapshot that stores finished rooms as compressed blocks. A room is finished if it is
// archived, or if it is idle and isHistory is true for all its events. A finished room that is still in memory is compressed by
// storing it in scratch, which must not fail.
func (rs *Rooms) FreezeWithBlocks(scratch frame.Archive, isHistory func(event uint32) bool) *Frozen {
	frozen := rs.Freeze()
	frozen.scratch = scratch
	frozen.ended = make(map[int]*Eviction)
	for r := range rs.inMemory() {
		if r.evictable(isHistory) {
			frozen.ended[int(r.no)] = new(r.newEviction())
		}
	}
	return frozen
}

// Frozen holds the rooms as they were at one moment. One goroutine may read it and write it out while commands change the rooms.
type Frozen struct {
	rooms    []*frozenRoom   // by number; nil for an archived room
	archived []*archivedRoom // by number; nil for a room in memory

	// Only FreezeWithBlocks sets these.
	scratch frame.Archive
	ended   map[int]*Eviction // the rooms in memory that are written as blocks, by number
}

// frozenRoom shares its pages with the room. They never change.
type frozenRoom struct {
	head
	sched   []schedule
	pages   []ticketPage
	active  []*activePage
	invited []*invitationPage
}

func (r *Room) freeze() frozenRoom {
	return frozenRoom{
		head:    r.head,
		sched:   r.schedules(),
		pages:   slices.Clone(r.pages),
		active:  slices.Clone(r.active.pages),
		invited: slices.Clone(r.invited.pages),
	}
}

func (r *Room) schedules() []schedule {
	list := make([]schedule, len(r.lanes))
	for i := range r.lanes {
		list[i] = r.lanes[i].schedule
		list[i].ordinals = r.lanes[i].given()
	}
	return list
}

const (
	snapshotMagic   = "USHERRMS"
	snapshotVersion = 1
)

// Kinds of frames. The numbers are in snapshots and never change.
const (
	frameHeader      frame.Kind = 1
	frameRoom        frame.Kind = 2
	frameTickets     frame.Kind = 3
	frameActive      frame.Kind = 4
	frameTrailer     frame.Kind = 5
	frameInvitations frame.Kind = 6 // a room has at least one such frame if and only if it has Config.Invited
	frameMessage     frame.Kind = 7 // directly after frameRoom, and only of a room with a message
	frameEvicted     frame.Kind = 8 // replaces a room's frames with its summary; the room's block follows
	frameMarks       frame.Kind = 9 // after a frameTickets that has live tickets of guests
)

const maxFrame = 1 << 20

// WriteTo writes the snapshot. Equal rooms give the same bytes, whatever commands made them, unless they have different blocks.
func (z *Frozen) WriteTo(w io.Writer) (int64, error) {
	f := frame.NewWriter(w)
	f.Begin(frameHeader)
	f.Raw([]byte(snapshotMagic))
	f.Version = snapshotVersion
	f.U16(f.Version)
	f.U32(uint32(len(z.rooms)))
	f.End()

	digest := uint64(0)
	for no := range z.rooms {
		digest += z.writeRoom(f, no)
	}

	f.Begin(frameTrailer)
	f.U64(digest)
	f.End()
	return f.Written(), f.Err
}

func (z *Frozen) writeRoom(f *frame.Writer, no int) uint64 {
	archived := z.archived[no]
	if ended := z.ended[no]; ended != nil {
		eviction := *ended // a copy, so that the block is freed once it is written
		_ = eviction.Store(z.scratch)
		archived = &eviction.into
	}
	switch {
	case archived == nil:
		return z.rooms[no].write(f)
	case z.scratch == nil: // the snapshot has no blocks, so the room's frames are copied from the archive
		frame.CopyFrames(f, archived.stored, archived.id)
	default:
		archived.writeBlock(f)
	}
	return archived.digest
}

func (a *archivedRoom) writeBlock(f *frame.Writer) {
	f.Begin(frameEvicted)
	f.Str(fields.Append(nil, a))
	f.End()
	f.Block(a.stored, a.id)
}
