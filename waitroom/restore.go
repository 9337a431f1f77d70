package waitroom

import (
	"io"
	"math"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// Restore reads a snapshot, and nothing after it. It verifies every frame's checksum and order, every number's range, the digest
// and every invariant. An error wraps ErrBadSnapshot, and says where the fault is.
//
// A room whose events are all archived moves to the given archive as soon as it is read, so at most one is in memory at a time.
// If the snapshot has it as a compressed block, the block is only copied, and Check verifies it. With a nil archive all rooms
// stay in memory, and archived is not called.
func Restore(in io.Reader, inv Inventory, to frame.Archive, archived func(event uint32) bool) (*Rooms, error) {
	f := frame.NewReader(in, maxFrame, ErrBadSnapshot)
	if f.Read() != frameHeader || string(f.Take(len(snapshotMagic))) != snapshotMagic {
		f.Fail("this is not a snapshot of waiting rooms")
	}
	f.Version = f.U16()
	if f.Err == nil && f.Version != snapshotVersion {
		f.Fail("version %d, this release reads %d", f.Version, snapshotVersion)
	}
	count := f.U32()
	f.Done()

	rs := New(inv)
	rs.archive = to
	next := rs.readRooms(f, archived)

	if f.Err == nil && next != frameTrailer {
		f.Fail("a frame of kind %d where a room or the end was expected", next)
	}
	digest := f.U64()
	f.Done()
	if f.Err == nil && len(rs.list) != int(count) {
		f.Fail("%d rooms of %d", len(rs.list), count)
	}
	if f.Err == nil && rs.Digest() != digest {
		f.Fail("the digest is %016x, recomputed %016x", digest, rs.Digest())
	}
	if f.Err != nil {
		return nil, f.Err
	}
	return rs, nil
}

// readRooms returns the kind of the frame after the last room.
func (rs *Rooms) readRooms(f *frame.Reader, archived func(event uint32) bool) frame.Kind {
	kind := f.Read()
	for f.Err == nil && beginsRoom(kind) {
		if kind == frameEvicted {
			kind = rs.readEvicted(f, rs.archive, archived)
			continue
		}
		var r *Room
		r, kind = rs.read(f, uint32(len(rs.list)))
		if f.Err == nil {
			rs.addRestored(f, r)
		}
		if f.Err == nil && rs.archive != nil && r.evictable(archived) {
			rs.evictNow(r, rs.archive)
		}
	}
	return kind
}

func beginsRoom(kind frame.Kind) bool { return kind == frameRoom || kind == frameEvicted }

// read begins at the current frame, and returns room no with the kind of the frame after it.
func (rs *Rooms) read(f *frame.Reader, no uint32) (*Room, frame.Kind) {
	// The first frame holds the head, the schedules of the lanes, and the optional fields.
	r := &Room{rooms: rs}
	r.no = no
	r.head.read(f)
	if f.Err != nil {
		return nil, 0
	}
	r.init()
	for i := range r.lanes {
		r.lanes[i].schedule = schedule{base: f.U64(), served: f.U64()}
	}
	if f.More() {
		if err := readTrimmed(f.Str(maxFrame), headExtras{&r.head}); err != nil || !r.hasExtras() {
			f.Fail("the optional fields of room %s are empty or corrupt: %v", r.id, err)
		}
	}
	r.readForgotten(f)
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

	// The records follow in any number of frames.
	for ; f.Err == nil && holdsRecords(kind); kind = f.Read() {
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
	if f.Err == nil && !r.hasAllPages() {
		f.Fail("room %s: tickets are missing", r.id)
	}
	if f.Err == nil {
		r.extendPages((r.highestNumber() + ticketsInPage - 1) / ticketsInPage)
		r.finishRestore(f)
	}
	return r, kind
}

// readForgotten reads what writeForgotten writes, and validates the head, which is complete only now.
func (r *Room) readForgotten(f *frame.Reader) {
	if r.forgotten > 0 {
		for i := range r.lanes {
			r.lanes[i].ordinals = f.U64()
		}
		for i := range r.eras {
			r.eras[i].Lap = f.U32()
		}
	}
	if f.Err == nil && !r.head.valid() {
		f.Fail("the fields of room %q are out of range", r.id)
	}
}

// hasAllPages reports whether the pages that were read include the newest, which is never forgotten.
func (r *Room) hasAllPages() bool {
	if r.tickets == 0 {
		return r.forgotten == 0
	}
	newest := pageOf(r.tickets)
	return r.keepsPage(newest) && r.pages[newest].lap == r.lap
}

func holdsRecords(kind frame.Kind) bool {
	return kind == frameTickets || kind == frameMarks || kind == frameActive || kind == frameInvitations
}

// readEvicted reads a room's summary and compressed block, and returns the kind of the next frame. It parses the block only if
// one of the room's events is in memory.
func (rs *Rooms) readEvicted(f *frame.Reader, to frame.Archive, archived func(event uint32) bool) frame.Kind {
	summary := new(archivedRoom)
	no := uint32(len(rs.list))
	err := fields.Read(f.Str(maxFrame), summary)
	lacksGeneralRoom := summary.ofChannel && summary.generalNo >= no
	invalid := summary.id == "" || len(summary.events) == 0 || lacksGeneralRoom
	if err != nil || to == nil || invalid {
		f.Fail("evicted room %q is invalid, or there is no archive: %v", summary.id, err)
		return 0
	}
	f.Done()

	staysArchived := allArchived(summary.events, archived)
	if !staysArchived {
		to = to.InMemory()
	}
	summary.stored = f.Block(to)
	if summary.stored == nil {
		f.Fail("room %s lacks its block", summary.id)
		return 0
	}
	if staysArchived {
		rs.failIfDuplicate(f, summary.roomKeys)
		rs.list = append(rs.list, nil)
		rs.archived = append(rs.archived, summary)
		rs.index(no, summary.roomKeys)
		return f.Read()
	}

	data, err := summary.stored.Load()
	var r *Room
	if err == nil {
		r, err = rs.parser(no, summary)(data)
	}
	if err != nil {
		f.Fail("room %s: %v", summary.id, err)
		return 0
	}
	rs.addRestored(f, r)
	return f.Read()
}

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

func (rs *Rooms) failIfDuplicate(f *frame.Reader, keys roomKeys) {
	if _, twice := rs.byID[keys.id]; twice {
		f.Fail("room %s twice", keys.id)
	}
	for i, event := range keys.events {
		if _, twice := rs.byEvent[event]; twice && !keys.ofChannel {
			f.Fail("event %d has two rooms", event)
		}
		for _, other := range keys.events[:i] {
			if other == event {
				f.Fail("event %d twice in room %s", event, keys.id)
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
	eraCount := f.U32()
	for i := uint32(0); i < eraCount && i < maxEras && f.Err == nil; i++ {
		era := Era{First: f.U32()}
		copy(era.Salt[:], f.Take(16))
		h.eras = append(h.eras, era)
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
	if f.Err == nil && !h.cfg.valid() {
		f.Fail("the settings of room %q are out of range", h.id)
	}
}

func (h *head) valid() bool {
	// The first era, which lasts until a restore from a backup, is the zero value.
	if h.id == "" || len(h.events) == 0 || h.keyNo == 0 {
		return false
	}
	if len(h.eras) == 0 || h.eras[0] != (Era{}) {
		return false
	}
	if h.state > Draining || h.phase > Opened || h.tickets > maxTickets {
		return false
	}
	// Only a room that has opened forgets, and only one that has forgotten begins another lap.
	if (h.forgotten > 0 && h.phase != Opened) || uint64(h.lap) > h.forgotten {
		return false
	}
	return h.paceIsValid() && h.cfg.valid() && h.drawIsValid()
}

func (h *head) paceIsValid() bool {
	paceOK := h.pace >= 1 && h.pace <= h.cfg.NewPerMinute
	creditOK := h.credit >= 0 && h.credit <= creditCap(h.pace)
	return paceOK && creditOK
}

// drawIsValid checks the draw's progress. A draw first scans the tickets to list all entrants, and only then draws their slots.
func (h *head) drawIsValid() bool {
	if h.drawAt < 0 {
		return false
	}

	if max(h.entrants, h.scanned) > h.highestNumber() || h.listed > min(h.entrants, h.scanned) || h.drawn > h.listed {
		return false
	}

	if h.drawn > 0 && h.listed != h.entrants {
		return false
	}

	if (h.phase == Drawing) != (h.drawn < h.entrants) {
		return false
	}

	if h.drawAt == 0 {
		return h.entrants == 0 && h.scanned == 0
	}
	return h.phase != Before
}

// read reads at most one tier too many, which is enough for Config.valid to reject them.
func (c *Config) read(f *frame.Reader) {
	c.MaxActive = f.U32()
	c.NewPerMinute = f.U32()
	c.FirstUse = f.I64()
	c.Session = f.I64()
	c.OpensAt = f.I64()
	c.Lobby = f.Flag()
	c.Auto = f.Flag()
	tierCount := f.U32()
	for i := uint32(0); i < tierCount && i <= MaxTiers && f.Err == nil; i++ {
		c.Tiers = append(c.Tiers, Tier{Name: string(f.Str(MaxID)), General: f.U16(), Lane: f.U16()})
	}
}

// read expects the oldest bucket first.
func (m *minuteCounter) read(f *frame.Reader) {
	m.newest = f.I64()
	if m.newest < 0 || m.newest > bucketOf(math.MaxInt64) {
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
	if sum > math.MaxUint32 {
		f.Fail("%d in a minute", sum)
	}
}

// readTrimmed rejects trailing zeros, which fields.Append never writes, because equal rooms must have equal snapshots.
func readTrimmed(data []byte, v fields.Value) error {
	if len(data) > 0 && data[len(data)-1] == 0 {
		return fields.ErrCorrupt
	}
	return fields.Read(data, v)
}
