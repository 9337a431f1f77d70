package waitroom

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"
	"testing"
)

// small returns a snapshot with frames of every kind: of a room whose draw is in progress, of one with a session that
// has holds, and of one for invited people.
func small(t testing.TB) []byte {
	inv := newStock()
	rs := New(inv)
	for i, id := range []string{"event/a", "event/b"} {
		c := wide()
		if i == 0 {
			c.Lobby = true
			c.OpensAt = 10
			c.Tiers = []Tier{{"gold", 2, 1}}
		}
		if _, err := rs.Open(1, &OpenRoom{ID: id, Event: uint32(i), Config: c}); err != nil {
			t.Fatal(err)
		}
	}
	for n := range uint64(6) {
		if _, err := rs.Join(1, &Join{Room: uint32(n % 2), Entrants: []Entrant{{ID: ident(n), Lane: 0}}}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := rs.Enter(2, TicketRef{1, 2}, 1); err != nil {
		t.Fatal(err)
	}
	rs.NoteHold(TicketRef{1, 2}, 1, 77)
	addInvited(t, rs)
	addRequests(t, rs)
	r := rs.Room(0)
	r.openIfDue(10)
	r.listEntrants(10)
	r.drawSlots(1)
	if r.phase != Drawing {
		t.Fatal("the draw is through")
	}
	return freeze(t, rs)
}

func wantDamaged(t *testing.T, b []byte, what string, at int) {
	t.Helper()
	if rs, err := Restore(bytes.NewReader(b), newStock(), nil, nil); !errors.Is(err, ErrBadSnapshot) || rs != nil {
		t.Fatalf("%s %d: accepted, or another error: %v", what, at, err)
	}
}

// snapFrame is a frame without its checksum.
type snapFrame struct {
	kind byte
	body []byte
}

func framesOf(b []byte) (fs []snapFrame) {
	for len(b) >= 9 {
		n := int(binary.LittleEndian.Uint32(b[1:]))
		if n > len(b)-9 {
			return fs
		}
		fs = append(fs, snapFrame{b[0], slices.Clone(b[5 : 5+n])})
		b = b[9+n:]
		if fs[len(fs)-1].kind == byte(frameTrailer) {
			return fs // the bytes after it belong to the caller
		}
	}
	return fs
}

func joinFrames(fs []snapFrame) (b []byte) {
	for _, f := range fs {
		at := len(b)
		b = append(b, f.kind)
		b = binary.LittleEndian.AppendUint32(b, uint32(len(f.body)))
		b = append(b, f.body...)
		b = binary.LittleEndian.AppendUint32(b, crc32.Checksum(b[at:], crc32.MakeTable(crc32.Castagnoli)))
	}
	return b
}

func TestFramesLostOrDoubled(t *testing.T) {
	fs := framesOf(small(t))
	if !bytes.Equal(joinFrames(fs), small(t)) || len(fs) < 6 {
		t.Fatalf("%d frames, put together otherwise", len(fs))
	}
	for i := range fs {
		wantDamaged(t, joinFrames(append(fs[:i:i], fs[i+1:]...)), "lost frame", i)
		if i < len(fs)-1 {
			wantDamaged(t, joinFrames(append(fs[:i+1:i+1], fs[i:]...)), "doubled frame", i)
			swapped := slices.Clone(fs)
			swapped[i], swapped[i+1] = swapped[i+1], swapped[i]
			wantDamaged(t, joinFrames(swapped), "swapped frame", i)
		}
	}
}

func TestRestoreStopsAtItsEnd(t *testing.T) {
	in := bytes.NewReader(append(small(t), "something else"...))
	if _, err := Restore(in, newStock(), nil, nil); err != nil || in.Len() != len("something else") {
		t.Fatalf("%v, %d bytes left", err, in.Len())
	}
}

// forged returns the snapshot of small with a room's values changed. Its checksums and its digest
// match the new values.
func forged(t *testing.T, change func(h *head, p []ticket)) []byte {
	t.Helper()
	rs := thaw(t, small(t), newStock())
	r := rs.Room(0)
	change(&r.head, r.pages[0].tickets[:])
	return freeze(t, rs)
}

func TestWhatCannotBeIsRefused(t *testing.T) {
	before := func(h *head, p []ticket) {
		h.phase = Before
		h.drawAt = 0
		h.entrants = 0
		h.listed = 0
		h.drawn = 0
		for i := range p {
			p[i].slot = noSlot
			p[i].state = 0
		}
	}
	for name, change := range map[string]func(h *head, p []ticket){
		"tickets looked at before the opening": func(h *head, p []ticket) { before(h, p) },
		"a place before the draw": func(h *head, p []ticket) {
			before(h, p)
			h.scanned = 0
			p[0].slot = 0
			p[0].state = uint8(GaveUp)
		},
		"a lobby in a room without one": func(h *head, p []ticket) {
			before(h, p)
			h.scanned = 0
			h.cfg.Lobby = false
		},
		"entrants before the opening": func(h *head, p []ticket) {
			before(h, p)
			h.scanned = 1
			h.entrants = 1
			h.listed = 1
			h.drawn = 1
		},
		"another was drawn": func(h *head, p []ticket) { swapFirst(p) },
		"another digest":    func(h *head, _ []ticket) { h.drawDigest[0]++ },
		"who was looked at is not listed": func(h *head, p []ticket) {
			h.listed = 0
			h.drawn = 0
			unplace(p)
		},
		"a minute at the end of time": func(h *head, _ []ticket) { h.admissions.newest = 1<<63 - 1 - buckets },
		"a lobby without a draw":      func(h *head, p []ticket) { h.phase = Opened },
		"more listed than there are":  func(h *head, _ []ticket) { h.listed++ },
		"less than no credit":         func(h *head, _ []ticket) { h.credit = -1 },
		"more than a second's credit": func(h *head, _ []ticket) { h.credit = creditCap(h.pace) + 1 },
		"the key before the first":    func(h *head, _ []ticket) { h.keyNo = 0 },
		"a state that there is not":   func(h *head, _ []ticket) { h.state = Draining + 1 },
		"no event":                    func(h *head, _ []ticket) { h.events = nil },
		"the other room's event":      func(h *head, _ []ticket) { h.events = []uint32{1} },
		"the other room's name":       func(h *head, _ []ticket) { h.id = "event/b" },
		"two tickets in one place": func(_ *head, p []ticket) {
			p[0].slot = 0
			p[1].slot = 0
			p[2].slot = 0
		},
		"two live tickets of one person":        func(_ *head, p []ticket) { p[1].id = p[0].id },
		"an admission that is nobody's":         func(_ *head, p []ticket) { p[0].state = p[0].state&inDraw | uint8(Admitted) },
		"nights that the room has not":          func(_ *head, p []ticket) { p[0].lowNights = 1 << 15 },
		"an era that is not the first of all":   func(h *head, _ []ticket) { h.eras = []Era{{First: 3}} },
		"pace above what may be":                func(h *head, _ []ticket) { h.pace = h.cfg.NewPerMinute + 1 },
		"the draw is through, but the room not": func(h *head, _ []ticket) { h.drawn = h.entrants },
	} {
		t.Run(name, func(t *testing.T) { wantDamaged(t, forged(t, change), name, 0) })
	}
}

// unplace undoes the places that were drawn.
func unplace(p []ticket) {
	for i := range p {
		if p[i].slot != noSlot {
			p[i].slot = noSlot
			p[i].state = uint8(InLobby)
		}
	}
	p[0].state = uint8(InLobby)
}

// swapFirst gives the only place that is drawn to another ticket.
func swapFirst(p []ticket) {
	at := slices.IndexFunc(p[:3], func(t ticket) bool { return t.slot == 0 })
	other := (at + 1) % 3
	p[at].slot = noSlot
	p[other].slot = 0
	p[at].state, p[other].state = p[other].state, p[at].state
}

// stride returns the step to the next byte to change. It skips most of a room's counters, which are alike.
func stride(at, size int) int {
	if size > 4000 && at > 500 && at < size-600 {
		return 201
	}
	return 1
}

// forgeNumbers writes an extreme number at each position of a snapshot. Rounds 0 to 3 together write each number at each position.
func forgeNumbers(t *testing.T, round int) {
	values := []uint32{0, 1, 1<<31 - 1, 1<<32 - 1}
	fs := framesOf(small(t))
	for k := range fs {
		for at := 0; at+4 <= len(fs[k].body); at += stride(at, len(fs[k].body)) {
			was := binary.LittleEndian.Uint32(fs[k].body[at:])
			binary.LittleEndian.PutUint32(fs[k].body[at:], values[(at+at/4+round)%len(values)])
			survives(t, forge(joinFrames(fs)))
			binary.LittleEndian.PutUint32(fs[k].body[at:], was)
		}
	}
}
