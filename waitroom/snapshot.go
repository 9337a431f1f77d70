package waitroom

import (
	"cmp"
	"io"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

const snapshotVersion = 1

// Kinds of frames. The numbers are in snapshots and never change.
const (
	frameHeader      frame.Kind = 1
	frameRoom        frame.Kind = 2
	frameTickets     frame.Kind = 3
	frameActive      frame.Kind = 4
	frameTrailer     frame.Kind = 5
	frameInvitations frame.Kind = 6 // only of a room with Config.Invited, which has at least one
	frameMessage     frame.Kind = 7 // directly after frameRoom, and only of a room with a message
	frameEvicted     frame.Kind = 8 // in place of a room's frames: its summary, which its block follows
	frameMarks       frame.Kind = 9 // after a frameTickets that has live tickets of guests
)

const maxFrame = 1 << 20

// guestsInFrame is how many invitations one frame has. They fit into maxFrame with the longest texts.
const invitationsInFrame = 1024

// activeInFrame is how many admissions one frame has. They fit into maxFrame with all their holds.
const activeInFrame = 1024

// Frozen is the rooms at one moment. One goroutine may read it and write it out while commands
// change the rooms.
type Frozen struct {
	rooms    []*frozenRoom // nil: it is in archived
	archived []*archivedRoom

	// Only FreezeWithBlocks sets these.
	scratch frame.Archive
	ended   map[int]*Eviction // by number: the rooms in memory that are written as blocks
}

type frozenRoom struct {
	head
	sched   []schedule
	pages   []ticketPage
	active  []*activePage
	invited []*invitationPage
}

func (r *Room) freeze() frozenRoom {
	return frozenRoom{head: r.head, sched: r.schedules(), pages: slices.Clone(r.pages), active: slices.Clone(r.active.pages), invited: slices.Clone(r.invited.pages)}
}

// Freeze returns the rooms as they are. It copies one pointer for each thousand tickets. After it,
// commands copy older pages before they write to them.
func (rs *Rooms) Freeze() *Frozen {
	rs.gen++
	z := &Frozen{rooms: make([]*frozenRoom, len(rs.list)), archived: slices.Clone(rs.archived)}
	for r := range rs.inMemory() {
		z.rooms[r.no] = new(r.freeze())
	}
	return z
}

// FreezeWithBlocks is Freeze for a snapshot that has archived rooms as compressed blocks. It also has those rooms as blocks that
// could be archived if the events were for which isHistory is true. scratch compresses them, and must not fail.
func (rs *Rooms) FreezeWithBlocks(scratch frame.Archive, isHistory func(event uint32) bool) *Frozen {
	z := rs.Freeze()
	z.scratch = scratch
	z.ended = make(map[int]*Eviction)
	for r := range rs.inMemory() {
		if r.evictable(isHistory) {
			z.ended[int(r.no)] = new(r.newEviction())
		}
	}
	return z
}

func (r *Room) schedules() []schedule {
	list := make([]schedule, len(r.lanes))
	for i := range r.lanes {
		list[i] = r.lanes[i].schedule
	}
	return list
}

// WriteTo writes the snapshot. Equal rooms give the same bytes, whatever commands made them, unless they have different blocks.
func (z *Frozen) WriteTo(w io.Writer) (int64, error) {
	f := frame.NewWriter(w)
	f.Begin(frameHeader)
	f.Raw([]byte("USHERRMS"))
	f.Version = snapshotVersion
	f.U16(f.Version)
	f.U32(uint32(len(z.rooms)))
	f.End()
	sum := uint64(0)
	for no := range z.rooms {
		sum += z.writeRoom(f, no)
	}
	f.Begin(frameTrailer)
	f.U64(sum)
	f.End()
	return f.Written(), f.Err
}

// writeRoom writes a room in the form that the snapshot needs, and returns its digest.
func (z *Frozen) writeRoom(f *frame.Writer, no int) uint64 {
	a := z.archived[no]
	if ended := z.ended[no]; ended != nil {
		l := *ended // a copy, so that the block is freed once it is written
		_ = l.Store(z.scratch)
		a = &l.into
	}
	switch {
	case a == nil:
		return z.rooms[no].write(f)
	case z.scratch == nil:
		frame.CopyFrames(f, a.stored, a.id)
	default:
		a.writeBlock(f)
	}
	return a.digest
}

// write writes a room, and returns its digest.
func (z *frozenRoom) write(f *frame.Writer) uint64 {
	f.Begin(frameRoom)
	z.head.write(f)
	for _, s := range z.sched {
		f.U64(s.base)
		f.U64(s.served)
	}
	z.writeExtras(f)
	f.End()
	if z.message != "" {
		f.Begin(frameMessage)
		f.Str([]byte(z.message))
		f.End()
	}
	sum := z.head.headSum(z.sched)
	for i, p := range z.pages {
		used := min(ticketsInPage, z.tickets-uint32(i)*ticketsInPage)
		p.write(f, uint32(i), used, len(z.events) > NarrowNights)
		p.writeMarks(f, used)
		for k := range used {
			sum += p.sum(uint32(i)*ticketsInPage + k + 1)
		}
	}
	sum += z.writeActive(f)
	if z.cfg.Invited {
		sum += z.writeInvitations(f)
	}
	return sum
}

func (h *head) write(f *frame.Writer) {
	f.Str([]byte(h.id))
	f.U32s(h.events)
	h.cfg.write(f)
	f.Raw(h.secret[:])
	f.Raw(h.seed[:])
	f.Raw(h.epoch[:])
	f.U32(uint32(len(h.eras)))
	for _, e := range h.eras {
		f.U32(e.First)
		f.Raw(e.Salt[:])
	}
	f.U8(uint8(h.state))
	f.Str([]byte(h.reason))
	f.U32(h.pace)
	f.U32(h.keyNo)
	f.U64(h.version)
	f.U8(uint8(h.phase))
	f.U32(h.tickets)
	f.I64(h.drawAt)
	f.U32(h.entrants)
	f.U32(h.scanned)
	f.U32(h.listed)
	f.U32(h.drawn)
	f.Raw(h.drawDigest[:])
	f.I64(h.admitsSince)
	f.I64(h.credit)
	f.I64(h.creditAt)
	f.U64(h.clock)
	h.admissions.write(f)
	h.gaveUp.write(f)
	h.gaveUpNear.write(f)
}

func (h *head) writeExtras(f *frame.Writer) {
	if h.hasExtras() {
		f.Str(fields.Append(nil, headExtras{h}))
	}
}

func (c *Config) write(f *frame.Writer) {
	f.U32(c.MaxActive)
	f.U32(c.NewPerMinute)
	f.I64(c.FirstUse)
	f.I64(c.Session)
	f.I64(c.OpensAt)
	f.Flag(c.Lobby)
	f.Flag(c.Auto)
	f.U32(uint32(len(c.Tiers)))
	for _, t := range c.Tiers {
		f.Str([]byte(t.Name))
		f.U16(t.General)
		f.U16(t.Lane)
	}
}

// write writes the buckets, oldest first.
func (m *minuteCounter) write(f *frame.Writer) {
	f.I64(m.newest)
	for k := range int64(buckets) {
		f.U32(m.counts[(m.newest+1+k)%buckets])
	}
}

// write writes a page's tickets field by field, so that equal bytes stand together. wide: the room has more than NarrowNights events.
func (p *ticketPage) write(f *frame.Writer, no, used uint32, wide bool) {
	list := p.tickets[:used]
	f.Begin(frameTickets)
	f.U32(no)
	f.U32(uint32(len(list)))
	for i := range list {
		f.Raw(list[i].id[:])
	}
	for i := range list {
		f.U32(list[i].slot)
	}
	for i := range list {
		f.U32(list[i].lowNights)
	}
	for i := range list {
		f.U8(list[i].lane)
	}
	for i := range list {
		f.U8(list[i].state)
	}
	if wide {
		named := p.highNights != nil && *p.highNights != [ticketsInPage]uint64{}
		f.Flag(named)
		for i := uint32(0); named && i < used; i++ {
			f.U64(p.highNights[i])
		}
	}
	contacts := p.contacts != nil && *p.contacts != [ticketsInPage]*Contact{}
	if contacts || slices.ContainsFunc(list, func(t ticket) bool { return t.request != 0 }) {
		for i := range used {
			q := p.request(i)
			f.Raw(q[:])
		}
	}
	for i := uint32(0); contacts && i < used; i++ {
		f.Str(fields.Append(nil, cmp.Or(p.contacts[i], new(Contact))))
	}
	f.End()
}

func (p *ticketPage) writeMarks(f *frame.Writer, used uint32) {
	if p.marks == nil || *p.marks == [ticketsInPage]network.Mark{} {
		return
	}
	f.Begin(frameMarks)
	for _, mark := range p.marks[:used] {
		f.U32(uint32(mark))
	}
	f.End()
}

// writeActive writes the admissions in the order of their tickets, and returns their digest.
func (z *frozenRoom) writeActive(f *frame.Writer) (sum uint64) {
	var list []admissionRecord
	for _, p := range z.active {
		for i := range p.recs {
			if p.recs[i].ticket != 0 {
				list = append(list, p.recs[i])
			}
		}
	}
	slices.SortFunc(list, func(a, b admissionRecord) int { return cmp.Compare(a.ticket, b.ticket) })
	no := uint32(0)
	for part := range slices.Chunk(list, activeInFrame) {
		f.Begin(frameActive)
		f.U32(no)
		f.U32(uint32(len(part)))
		for i := range part {
			a := &part[i]
			f.U32(a.ticket)
			f.I64(a.deadline)
			f.U8(uint8(len(a.holds)))
			for _, h := range a.holds {
				f.U32(h.event)
				f.U32(h.hold)
			}
			sum += a.sum()
		}
		for i := 0; z.takesRequests && i < len(part); i++ {
			part[i].offer.write(f)
		}
		if slices.ContainsFunc(part, func(a admissionRecord) bool { return a.activeExtras != activeExtras{} }) {
			for i := range part {
				f.Str(fields.Append(nil, &part[i].activeExtras))
			}
		}
		f.End()
		no++
	}
	return sum
}

// writeGuests writes the invitations in the order of their numbers, and returns their digest.
func (z *frozenRoom) writeInvitations(f *frame.Writer) (sum uint64) {
	next := uint32(1)
	for no := uint32(0); no == 0 || next <= z.lastInvitation; no++ {
		var part []uint32 // numbers
		after := z.lastInvitation + 1
		eachInvitation(z.invited, next, z.lastInvitation, func(n uint32, _ *invitation) bool {
			if len(part) == invitationsInFrame {
				after = n
				return false
			}
			part = append(part, n)
			return true
		})
		next = after
		f.Begin(frameInvitations)
		f.U32(no)
		f.U32(z.lastInvitation)
		f.U32(uint32(len(part)))
		for _, n := range part {
			v := &z.invited[(n-1)/invitationsInPage].recs[(n-1)%invitationsInPage]
			f.U32(n)
			f.U32(v.seats)
			f.U32(v.ticket)
			f.Str([]byte(v.code))
			f.Str([]byte(v.holder))
			sum += v.sum(n)
		}
		f.End()
	}
	return sum
}

// Digest returns the same number for equal rooms; 0: there are none. Commands keep the digests of
// tickets and admissions up to date; those of the rooms' heads are computed here.
func (rs *Rooms) Digest() (sum uint64) {
	for no, r := range rs.list {
		if r == nil {
			sum += rs.archived[no].digest
		} else {
			sum += r.digestOfAll()
		}
	}
	return sum
}

// digestOfAll returns the room's share of the digest.
func (r *Room) digestOfAll() uint64 { return r.sum + r.head.headSum(r.schedules()) }

// headSum returns the digest of a room's head and schedules.
func (h *head) headSum(sched []schedule) uint64 {
	f := frame.NewWriter(discard{})
	f.Begin(frameRoom)
	f.U32(h.no)
	h.write(f)
	for _, s := range sched {
		f.U64(s.base)
		f.U64(s.served)
	}
	if h.cfg.Invited {
		f.U32(h.lastInvitation)
	}
	if h.message != "" {
		f.Str([]byte(h.message))
	}
	h.writeExtras(f)
	return frame.MixBytes(frame.K2, f.Frame())
}

type discard struct{}

func (discard) Write(b []byte) (int, error) { return len(b), nil }
