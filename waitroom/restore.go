package waitroom

import (
	"crypto/sha256"
	"errors"
	"io"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// Restore reads a snapshot, and nothing after it. It verifies every frame's checksum and order, every number's range
// and the digest, and every invariant. It returns either the rooms that were frozen or an error that wraps
// ErrBadSnapshot and says where.
//
// Rooms whose events are all archived go to the archive one by one, so that they are never in memory together. Those that the
// snapshot has as blocks are only copied, and left to Check. With a nil archive all rooms stay in memory, and archived is not called.
func Restore(in io.Reader, inv Inventory, to frame.Archive, archived func(event uint32) bool) (*Rooms, error) {
	f := frame.NewReader(in, maxFrame, ErrBadSnapshot)
	if f.Read() != frameHeader || string(f.Take(8)) != "USHERRMS" {
		f.Fail("this is not a snapshot of waiting rooms")
	}
	f.Version = f.U16()
	if f.Err == nil && f.Version != snapshotVersion {
		f.Fail("version %d, this release reads %d", f.Version, snapshotVersion)
	}
	rs := New(inv)
	rs.archive = to
	count := f.U32()
	f.Done()
	kind := f.Read()
	for f.Err == nil && (kind == frameRoom || kind == frameEvicted) {
		if kind == frameEvicted {
			kind = rs.readEvicted(f, to, archived)
			continue
		}
		var r *Room
		r, kind = rs.read(f, uint32(len(rs.list)))
		if f.Err == nil {
			rs.addRestored(f, r)
		}
		if f.Err == nil && to != nil && r.evictable(archived) {
			rs.evictNow(r, to)
		}
	}
	if f.Err == nil && kind != frameTrailer {
		f.Fail("a frame of kind %d where a room or the end was expected", kind)
	}
	want := f.U64()
	f.Done()
	if f.Err == nil && len(rs.list) != int(count) {
		f.Fail("%d rooms of %d", len(rs.list), count)
	}
	if f.Err == nil && rs.Digest() != want {
		f.Fail("the digest is %016x, recomputed %016x", want, rs.Digest())
	}
	if f.Err != nil {
		return nil, f.Err
	}
	return rs, nil
}

// read reads room no, whose first frame was just taken, and returns it with the kind of the frame after it.
func (rs *Rooms) read(f *frame.Reader, no uint32) (*Room, frame.Kind) {
	r := &Room{rooms: rs}
	r.no = no
	r.head.read(f)
	if f.Err != nil {
		return nil, 0
	}
	r.init()
	for i := range r.lanes {
		r.lanes[i].schedule = schedule{f.U64(), f.U64()}
	}
	if f.More() {
		if err := readTrimmed(f.Str(maxFrame), headExtras{&r.head}); err != nil || !r.hasExtras() {
			f.Fail("the optional fields of room %s are empty or corrupt: %v", r.id, err)
		}
	}
	f.Done()
	f.Restart(frameRoom)
	kind := f.Read()
	if f.Err == nil && kind == frameMessage {
		r.message = string(f.Str(MaxMessage))
		if r.message == "" {
			f.Fail("room %s has an empty message", r.id)
		}
		f.Done()
		kind = f.Read()
	}
	for ; f.Err == nil && (kind == frameTickets || kind == frameMarks || kind == frameActive || kind == frameInvitations); kind = f.Read() {
		switch kind {
		case frameTickets:
			r.readTickets(f)
		case frameMarks:
			r.readMarks(f)
		case frameActive:
			r.readActive(f)
		default:
			r.readInvitations(f)
		}
		f.Done()
	}
	if f.Err == nil && uint32(len(r.pages)) != (r.tickets+ticketsInPage-1)/ticketsInPage {
		f.Fail("room %s: tickets are missing", r.id)
	}
	if f.Err == nil {
		r.finishRestore(f)
	}
	return r, kind
}

// addRestored checks a room that was read, and adds it.
func (rs *Rooms) addRestored(f *frame.Reader, r *Room) {
	rs.failIfDuplicate(f, r.keys())
	if f.Err != nil {
		return
	}
	if err := r.check(); err != nil {
		f.Fail("room %s: %v", r.id, err)
		return
	}
	rs.add(r)
}

// wantNew fails if the room exists already, or one of its events has another room.
func (rs *Rooms) failIfDuplicate(f *frame.Reader, r roomKeys) {
	if _, twice := rs.byID[r.id]; twice {
		f.Fail("room %s twice", r.id)
	}
	for i, e := range r.events {
		if _, twice := rs.byEvent[e]; twice && !r.ofChannel {
			f.Fail("event %d has two rooms", e)
		}
		for _, other := range r.events[:i] {
			if other == e {
				f.Fail("event %d twice in room %s", e, r.id)
			}
		}
	}
}

func (h *head) read(f *frame.Reader) {
	h.id = string(f.Str(MaxID))
	h.events = f.U32s(MaxNights)
	h.cfg.read(f)
	copy(h.secret[:], f.Take(32))
	copy(h.seed[:], f.Take(32))
	copy(h.epoch[:], f.Take(16))
	n := f.U32()
	for i := uint32(0); i < n && i < maxEras && f.Err == nil; i++ {
		e := Era{First: f.U32()}
		copy(e.Salt[:], f.Take(16))
		h.eras = append(h.eras, e)
	}
	h.state = State(f.U8())
	h.reason = string(f.Str(MaxReason))
	h.pace = f.U32()
	h.keyNo = f.U32()
	h.version = f.U64()
	h.phase = Phase(f.U8())
	h.tickets = f.U32()
	h.drawAt = f.I64()
	h.entrants = f.U32()
	h.scanned = f.U32()
	h.listed = f.U32()
	h.drawn = f.U32()
	copy(h.drawDigest[:], f.Take(32))
	h.admitsSince = f.I64()
	h.credit = f.I64()
	h.creditAt = f.I64()
	h.clock = f.U64()
	h.admissions.read(f)
	h.gaveUp.read(f)
	h.gaveUpNear.read(f)
	if f.Err == nil && !h.valid() {
		f.Fail("the fields of room %q are out of range", h.id)
	}
}

// valid reports whether the head's values are possible, without reading the tickets.
func (h *head) valid() bool {
	return h.id != "" && len(h.events) > 0 && h.cfg.valid() && len(h.eras) > 0 && h.eras[0] == Era{} &&
		h.state <= Draining && h.phase <= Opened && h.tickets <= maxTickets && h.pace >= 1 && h.pace <= h.cfg.NewPerMinute && h.keyNo >= 1 &&
		h.entrants <= h.tickets && h.scanned <= h.tickets && h.listed <= min(h.entrants, h.scanned) && h.drawn <= h.listed &&
		h.credit >= 0 && h.credit <= creditCap(h.pace) && (h.phase == Drawing || h.drawn == h.entrants) &&
		(h.phase != Drawing || h.drawn < h.entrants) && (h.drawn == 0 || h.listed == h.entrants) &&
		(h.drawAt != 0 || h.entrants == 0 && h.scanned == 0) && (h.phase != Before || h.drawAt == 0) && h.drawAt >= 0
}

func (c *Config) read(f *frame.Reader) {
	c.MaxActive, c.NewPerMinute = f.U32(), f.U32()
	c.FirstUse = f.I64()
	c.Session = f.I64()
	c.OpensAt = f.I64()
	c.Lobby, c.Auto = f.Flag(), f.Flag()
	n := f.U32()
	for i := uint32(0); i < n && i <= MaxTiers && f.Err == nil; i++ {
		c.Tiers = append(c.Tiers, Tier{Name: string(f.Str(MaxID)), General: f.U16(), Lane: f.U16()})
	}
}

func (m *minuteCounter) read(f *frame.Reader) {
	m.newest = f.I64()
	if m.newest < 0 || m.newest > bucketOf(1<<63-1) {
		f.Fail("invalid admission count in tenth of a second %d", m.newest)
		return
	}
	sum := uint64(0)
	for k := range int64(buckets) {
		n := f.U32()
		m.counts[(m.newest+1+k)%buckets] = n
		sum += uint64(n)
	}
	m.sum = uint32(sum)
	if sum > 1<<32-1 {
		f.Fail("%d in a minute", sum)
	}
}

func (r *Room) readTickets(f *frame.Reader) {
	no, used := f.U32(), f.U32()
	f.InOrder(no)
	if f.Err != nil || int(no) != len(r.pages) || no*ticketsInPage >= r.tickets || used != min(ticketsInPage, r.tickets-no*ticketsInPage) {
		f.Fail("%d tickets in page %d of room %s, which has %d", used, no, r.id, r.tickets)
		return
	}
	page := ticketPage{gen: r.rooms.gen, tickets: new([ticketsInPage]ticket)}
	list := page.tickets[:used]
	for i := range list {
		copy(list[i].id[:], f.Take(16))
	}
	for i := range list {
		list[i].slot = f.U32()
	}
	for i := range list {
		list[i].lowNights = f.U32()
	}
	for i := range list {
		list[i].lane = f.U8()
	}
	for i := range list {
		list[i].state = f.U8()
	}
	if len(r.events) > NarrowNights && f.Flag() {
		for i := range used {
			page.setWanted(i, Nights{list[i].lowNights, f.U64()})
		}
		if page.highNights == nil {
			f.Fail("room %s has an empty list of nights", r.id)
		}
	}
	all := r.allNights()
	for i := range list {
		t := &list[i]
		if t.current() >= ticketStates || int(t.lane) >= len(r.lanes) || !page.wanted(uint32(i)).valid(all) || t.slot != noSlot && t.slot >= r.tickets {
			f.Fail("ticket %d of room %s", int(no)*ticketsInPage+i+1, r.id)
			return
		}
	}
	r.pages = append(r.pages, page)
	r.readRequests(f, &r.pages[no], used)
}

// readRequests reads what may follow the tickets of a page: their requests, and then their contacts.
func (r *Room) readRequests(f *frame.Reader, p *ticketPage, used uint32) {
	empty := f.More() // the last list, which is written only if it has something
	for i, more := uint32(0), f.More(); more && i < used; i++ {
		var q PackedRequest
		copy(q[:], f.Take(len(q)))
		p.setRequest(i, &q)
		empty = empty && q.Quantity() == 0
	}
	for i, more := uint32(0), f.More(); more && i < used; i++ {
		var c Contact
		if err := readTrimmed(f.Str(maxContact), &c); err != nil {
			f.Fail("a contact in room %s: %v", r.id, err)
		} else if c != (Contact{}) {
			p.setContact(i, &c)
		}
		empty = p.contacts == nil
	}
	if empty {
		f.Fail("room %s has an empty list of requests or contacts", r.id)
	}
}

// readMarks reads the marks of the page of tickets that was read last.
func (r *Room) readMarks(f *frame.Reader) {
	last := len(r.pages) - 1
	if last < 0 || r.pages[last].marks != nil || r.active.byTicket.Len() > 0 || r.cfg.Invited {
		f.Fail("room %s has marks that follow no tickets", r.id)
		return
	}
	page := &r.pages[last]
	for i := range min(ticketsInPage, r.tickets-uint32(last)*ticketsInPage) {
		if mark := network.Mark(f.U32()); mark != 0 {
			page.setMark(i, mark)
		}
	}
	if page.marks == nil {
		f.Fail("room %s has an empty list of marks", r.id)
	}
}

// readTrimmed is fields.Read for data that must be as fields.Append writes it, since equal rooms have equal snapshots.
func readTrimmed(data []byte, v fields.Value) error {
	if len(data) > 0 && data[len(data)-1] == 0 {
		return fields.ErrCorrupt
	}
	return fields.Read(data, v)
}

func (r *Room) readActive(f *frame.Reader) {
	no, n := f.U32(), f.U32()
	f.InOrder(no)
	if n == 0 || n > activeInFrame || uint64(no)*activeInFrame != uint64(r.active.byTicket.Len()) {
		f.Fail("%d admissions in frame %d, %d before", n, no, r.active.byTicket.Len())
	}
	var tickets []uint32
	for last := uint32(0); n > 0 && f.Err == nil; n-- {
		ticket := f.U32()
		deadline := f.I64()
		holds := f.U8()
		if r.active.get(ticket) != nil || !r.hasTicket(ticket) || ticket <= last {
			f.Fail("an admission of ticket %d in room %s", ticket, r.id)
			return
		}
		last = ticket
		tickets = append(tickets, ticket)
		r.active.put(r.rooms.gen, ticket, deadline)
		for ; holds > 0 && f.Err == nil; holds-- {
			at := holdRef{f.U32(), f.U32()}
			if r.active.byHold.Get(at.key()) != 0 {
				f.Fail("hold %d of event %d is in two sessions", at.hold, at.event)
				return
			}
			r.active.change(r.rooms.gen, ticket, func(a *admissionRecord) { a.holds = append(a.holds, at) })
			r.active.byHold.Set(at.key(), ticket)
		}
	}
	for i := 0; r.takesRequests && i < len(tickets); i++ {
		r.active.change(r.rooms.gen, tickets[i], func(a *admissionRecord) { a.offer.read(f) })
	}
	if f.More() {
		r.readActiveExtras(f, tickets)
	}
}

// readActiveExtras reads the list that ends a frame of admissions if one of them has extras.
func (r *Room) readActiveExtras(f *frame.Reader, tickets []uint32) {
	empty := true
	for _, ticket := range tickets {
		var x activeExtras
		if err := readTrimmed(f.Str(maxFrame), &x); err != nil {
			f.Fail("the admission of ticket %d in room %s: %v", ticket, r.id, err)
			return
		}
		r.active.change(r.rooms.gen, ticket, func(a *admissionRecord) { a.activeExtras = x })
		r.promised += x.promise.left
		empty = empty && x == activeExtras{}
	}
	if empty {
		f.Fail("room %s has an empty list of sessions", r.id)
	}
}

// readGuests reads invitations. The first frame makes the room one for invited people.
func (r *Room) readInvitations(f *frame.Reader) {
	no := f.U32()
	given := f.U32()
	n := f.U32()
	f.InOrder(no)
	g := &r.invited
	if len(r.pages)*ticketsInPage < int(r.tickets) || given > maxTickets || n > invitationsInFrame || r.cfg.Invited != (no > 0) || no > 0 && (given != r.lastInvitation || n == 0) ||
		uint64(no)*invitationsInFrame != uint64(len(g.byCode)) {
		f.Fail("%d invitations in frame %d of room %s, %d before, %d numbers given", n, no, r.id, len(g.byCode), given)
		return
	}
	r.cfg.Invited = true
	r.lastInvitation = given
	for ; n > 0 && f.Err == nil; n-- {
		no := f.U32()
		v := invitation{seats: f.U32(), ticket: f.U32(), code: string(f.Str(MaxCode)), holder: string(f.Str(MaxHolder))}
		public := Invitation{v.code, v.seats}
		key := CodeKey(v.code)
		if no <= g.restored || no > given || !public.valid() || g.byCode[key] != 0 || (v.holder == "") != (v.ticket == 0) || v.ticket != 0 && !r.hasTicket(v.ticket) {
			f.Fail("invitation %d of room %s", no, r.id)
			return
		}
		g.restored = no
		g.byCode[key] = no
		r.changeInvitation(no, func(to *invitation) { *to = v })
	}
}

// maxEras limits the eras of a room. Each restore from a backup begins one.
const maxEras = 4096

// ErrNoEras means that rooms were restored too often.
var ErrNoEras = errors.New("usher: the waiting room was restored too often")

// BeginEra begins a new era of every room. Call it on a state that comes from a backup and may lack
// tickets that were given after the backup. New tickets get the same numbers, but other ids, and all
// tokens from before become invalid. seed is random, and the same for the whole restore. Archived rooms return to the archive one
// by one.
func (rs *Rooms) BeginEra(seed [32]byte) error {
	for no, a := range rs.archived {
		if a != nil && a.eras >= maxEras || a == nil && len(rs.list[no].eras) >= maxEras {
			return ErrNoEras
		}
	}
	for no := range uint32(len(rs.list)) {
		_, wasArchived := rs.Archived(no)
		r := rs.roomForWrite(no)
		r.beginEra(seed)
		if wasArchived && rs.archive != nil {
			rs.evictNow(r, rs.archive)
		}
	}
	return nil
}

func (r *Room) beginEra(seed [32]byte) {
	text := append(append(append([]byte("usher room era\x00"), seed[:]...), r.id...), r.epoch[:]...)
	sum := sha256.Sum256(text)
	era := Era{First: r.tickets + 1, Salt: [16]byte(sum[:16])}
	r.epoch = [16]byte(sum[16:])
	r.eras = append(r.eras[:len(r.eras):len(r.eras)], era)
	r.version++
}
