package live

import (
	"slices"

	"github.com/usherhq/usher/engine"
)

// newcomers are the subscriptions to an event's seats that have not been brought up to date yet, grouped by what they need.
// Afterwards they are followers, which get only deltas.
type newcomers struct {
	fresh      []*sub            // need a snapshot
	recovering map[uint64][]*sub // by version: need the changes since then
	versions   []uint64          // the keys of recovering
	remaining  []*sub            // wait for the next tick
}

// advance reads the event's changes once, all at one moment, and sends them to followers and newcomers.
//
// The snapshot is read before the changes. The changes since the snapshot's version are then read too, so a newcomer
// misses nothing that happens in between and is sent nothing twice.
func (h *hub) advance() error {
	cursor, err := h.seats.SeatVersion(h.ctx, h.eventID)
	if err != nil {
		return err
	}
	if cursor.Epoch != h.epoch && h.nights != nil {
		h.restart(cursor)
	} else if cursor.Epoch != h.epoch {
		w, err := h.server.backend.Watch(h.ctx, h.eventID, cursor) // the id may be a new event's, after a deletion
		if err != nil {
			return err
		}
		h.watcher.Close()
		h.watcher = w
		h.restart(cursor)
		h.ring() // for changes before w began
	}
	if len(h.pending) == 0 && cursor.Version == h.version {
		h.sendTurns()
		return nil
	}
	if len(h.pending) == 0 && h.turns.len() == 0 {
		h.version, h.areas = cursor.Version, nil // no subscriptions
		return nil
	}
	n := h.sortNewcomers(cursor)
	sinceVersions := append([]uint64{h.version}, n.versions...)
	var snapshot *engine.SeatMap
	if len(n.fresh) > 0 || len(n.versions) > 0 && h.areas == nil {
		snapshot, err = h.seats.SeatMap(h.ctx, h.eventID, 0)
		if err != nil {
			return err
		}
		sinceVersions = append(sinceVersions, snapshot.Version)
	}
	changes, err := h.seats.Changes(h.ctx, h.eventID, sinceVersions...)
	if err != nil {
		return err
	}
	if changes.Epoch != h.epoch || (snapshot != nil && snapshot.Epoch != h.epoch) {
		return errEpochMoved
	}
	h.updateAreas(snapshot, changes)
	h.sendUpdates(n, snapshot, changes)
	return nil
}

// updateAreas brings areas to changes.Version.
func (h *hub) updateAreas(snapshot *engine.SeatMap, changes engine.Changes) {
	newer := changes.Deltas[0].Areas // the first delta is since the hub's version, the last since the snapshot's
	if snapshot != nil {
		h.areas = AllAreas(snapshot)
		newer = changes.Deltas[len(changes.Deltas)-1].Areas
	}
	if h.areas == nil {
		return
	}
	for _, a := range newer {
		h.areas[a.Index] = a
	}
}

// restart switches to a new epoch. A version of the old epoch means nothing in it, so all followers need a snapshot. Perhaps
// the event has moved to another chart.
func (h *hub) restart(cursor engine.Cursor) {
	h.epoch = cursor.Epoch
	h.version = cursor.Version
	h.areas = nil
	for _, s := range h.turns.all() {
		h.turns.remove(s)
		h.pending = append(h.pending, s)
	}
	h.turns.backlog = backlog{}
	h.heat.restart()
}

// sortNewcomers groups the pending subscriptions by what they need. A version of another epoch is useless, so the
// client needs a snapshot. A version that this replica has not reached comes from another node. Its client waits up to
// Timing.Behind ticks for this replica to reach it.
func (h *hub) sortNewcomers(cursor engine.Cursor) newcomers {
	n := newcomers{recovering: map[uint64][]*sub{}}
	for i, s := range h.pending {
		if i == joinsPerTick {
			n.remaining = append(n.remaining, h.pending[i:]...)
			break
		}
		if s.since != nil && s.since.epoch == h.epoch && s.since.version > cursor.Version && s.since.waited < h.server.Timing.Behind {
			s.since.waited++
			n.remaining = append(n.remaining, s)
			continue
		}
		if s.since == nil || s.since.epoch != h.epoch || s.since.version > cursor.Version {
			n.fresh = append(n.fresh, s)
			continue
		}
		version := s.since.version
		if n.recovering[version] == nil && len(n.versions) == sincesPerTick {
			n.remaining = append(n.remaining, s)
			continue
		}
		if n.recovering[version] == nil {
			n.versions = append(n.versions, version)
		}
		n.recovering[version] = append(n.recovering[version], s)
	}
	return n
}

// sendUpdates brings newcomers, and the followers whose turn it is, to changes.Version. The deltas are in the order in which advance
// asked for them.
func (h *hub) sendUpdates(n newcomers, snapshot *engine.SeatMap, changes engine.Changes) {
	h.pending = n.remaining
	if changes.Version != h.version {
		h.turns.backlog.add(changes.Deltas[0], h.turns.oldest(h.version))
		h.turns.round++
		h.turns.countDelta()
		h.version = changes.Version
		clear(h.deltas)
	}
	h.sendTurns()
	for i, version := range n.versions {
		h.sendSince(n.recovering[version], changes.Deltas[1+i])
	}
	if snapshot != nil {
		h.sendSnapshots(n.fresh, snapshot, changes.Deltas[len(changes.Deltas)-1])
	}
	if len(h.pending) > 0 {
		h.ring()
	}
}

// sendSince sends newcomers that have the same version all changes since then, and makes them followers. If more than
// maxRecover seats have changed, they wait for a snapshot instead.
//
// In binary connections the counts of all areas follow. A client may have lost its connection between a delta and the
// text frame behind it: it then has the delta's version, but the areas' old counts.
func (h *hub) sendSince(subs []*sub, d engine.Delta) {
	if len(d.Seats) > maxRecover {
		for _, s := range subs {
			s.since = nil
		}
		h.pending = append(h.pending, subs...)
		return
	}
	delta := newDelta(h.eventID, d)
	areas := newAreas(h.eventID, h.version, h.areas)
	for _, s := range subs {
		f := jsonFrame("recovered", recoveredMessage{s.id, RecoveredBody{h.eventID, h.epoch, h.version}})
		f.sub = s
		s.conn.send(f)
		if !delta.empty() {
			delta.send(s)
		}
		if s.conn.binary {
			areas.sendAreas(s)
		}
		h.addFollower(s)
	}
}

// sendSnapshots sends newcomers the whole seat map and the changes since it was read, and makes them followers.
func (h *hub) sendSnapshots(subs []*sub, m *engine.SeatMap, since engine.Delta) {
	snapshot := newSnapshot(m)
	delta := newDelta(h.eventID, since)
	if h.nights != nil {
		snapshot.text = func(id uint64) []byte { return appendCountedSnapshot(nil, id, m) }
	}
	for _, s := range subs {
		snapshot.send(s)
		if !delta.empty() {
			delta.send(s)
		}
		h.addFollower(s)
	}
}

func (h *hub) addFollower(s *sub) {
	s.since = nil
	h.turns.add(s, h.version)
	h.stale.sendIfStale(s)
}

// broadcast is a message to many subscriptions. Each form of it is made once, when the first subscription needs it. The
// text form of a delta and the text frame beside a binary one are the same for all subscriptions. All other forms
// contain the subscription's id.
type broadcast struct {
	label    string
	fresh    bool // a snapshot; see frame.fresh
	shared   bool // the text form does not contain the id
	deferred bool // see frame
	nothing  bool // a delta without changes
	text     func(id uint64) []byte
	binary   func(id uint64) []byte
	areas    func() []byte // makes the text frame that follows the binary one; nil if there is none
	frames   map[form]frame
}

// form identifies a text or binary frame for one subscription id, or the text frame beside a binary one.
type form struct {
	binary, areas bool
	id            uint64
}

func newDelta(eventID string, d engine.Delta) *broadcast {
	return &broadcast{
		label:   "delta",
		shared:  true,
		nothing: d.From == d.To,
		text:    func(uint64) []byte { return AppendJSONDelta(nil, eventID, d) },
		binary:  func(id uint64) []byte { return AppendBinDelta(nil, id, d) },
		areas:   func() []byte { return AreasFrame(eventID, &d.From, d.To, d.Areas) },
		frames:  map[form]frame{},
	}
}

func newSnapshot(m *engine.SeatMap) *broadcast {
	return &broadcast{
		label: "snapshot",
		fresh: true,
		text:  func(id uint64) []byte { return AppendJSONSnapshot(nil, id, m) },
		binary: func(id uint64) []byte {
			return AppendBinSnapshot(slices.Grow([]byte(nil), len(m.Packed)+64), id, m)
		},
		areas:  func() []byte { return AreasFrame(m.EventID, nil, m.Version, AllAreas(m)) },
		frames: map[form]frame{},
	}
}

// newAreas has only the text frame of binary connections, with the counts of all areas.
func newAreas(eventID string, version uint64, areas []engine.AreaFree) *broadcast {
	return &broadcast{
		label:  "delta",
		areas:  func() []byte { return AreasFrame(eventID, nil, version, areas) },
		frames: map[form]frame{},
	}
}

func (b *broadcast) empty() bool { return b.nothing }

func (b *broadcast) send(s *sub) {
	if !s.conn.binary {
		key := form{id: s.id}
		if b.shared {
			key.id = 0
		}
		b.sendForm(s, key, b.fresh, func() frame { return textFrame(b.label, b.text(key.id)) })
		return
	}
	b.sendForm(s, form{binary: true, id: s.id}, b.fresh, func() frame { return binaryFrame(b.label, b.binary(s.id)) })
	b.sendAreas(s)
}

func (b *broadcast) sendAreas(s *sub) {
	b.sendForm(s, form{areas: true}, false, func() frame {
		text := b.areas()
		if text == nil {
			return frame{}
		}
		return textFrame(b.label, text)
	})
}

// sendForm queues one form of the broadcast, unless that form has no message.
func (b *broadcast) sendForm(s *sub, key form, fresh bool, build func() frame) {
	f, ok := b.frames[key]
	if !ok {
		f = build()
		f.seats = true
		f.fresh = fresh
		f.deferred = b.deferred
		b.frames[key] = f
	}
	if f.message == nil {
		return
	}
	f.sub = s
	s.conn.send(f)
}
