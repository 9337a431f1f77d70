package live

import (
	"slices"

	"github.com/usherhq/usher/engine"
)

// broadcast is one snapshot or delta on its way to many subscriptions. Each encoding is built when first needed, and then shared.
// Only the hub's goroutine uses it.
type broadcast struct {
	label       string
	isSnapshot  bool // replaces all seat frames that were dropped before
	isEmpty     bool
	textLacksID bool // all subscriptions share one text frame
	deferred    bool // as frame.deferred

	text   func(id uint64) []byte
	binary func(id uint64) []byte // the seats for a binary client
	areas  func() []byte          // the text frame that follows a binary one; returns nil without areas
	counts func(id uint64) []byte // for a subscriber to a stock; returns nil if there is nothing to send

	frames map[encoding]frame
}

type encoding struct {
	binary, areas, counts bool
	id                    uint64
}

func deltaBroadcast(eventID string, items []engine.AreaCount, delta engine.Delta) *broadcast {
	counts := func(uint64) []byte {
		if len(delta.Areas) == 0 {
			return nil
		}
		return countsFrame(nil, eventID, items, delta.Areas)
	}
	return &broadcast{
		label:       "delta",
		textLacksID: true,
		isEmpty:     delta.From == delta.To,
		text:        func(uint64) []byte { return AppendJSONDelta(nil, eventID, delta) },
		binary:      func(id uint64) []byte { return AppendBinDelta(nil, id, delta) },
		areas:       func() []byte { return AreasFrame(eventID, &delta.From, delta.To, delta.Areas) },
		counts:      counts,
		frames:      map[encoding]frame{},
	}
}

func snapshotBroadcast(seatMap *engine.SeatMap) *broadcast {
	const headerRoom = 64 // bytes before the packed seats
	return &broadcast{
		label:      "snapshot",
		isSnapshot: true,
		text:       func(id uint64) []byte { return AppendJSONSnapshot(nil, id, seatMap) },
		binary: func(id uint64) []byte {
			return AppendBinSnapshot(slices.Grow([]byte(nil), len(seatMap.Packed)+headerRoom), id, seatMap)
		},
		areas:  func() []byte { return AreasFrame(seatMap.EventID, nil, seatMap.Version, AllAreas(seatMap)) },
		counts: func(id uint64) []byte { return countsFrame(&id, seatMap.EventID, seatMap.Areas, AllAreas(seatMap)) },
		frames: map[encoding]frame{},
	}
}

// includeSeatCount must be called before the first send.
func (b *broadcast) includeSeatCount(seatMap *engine.SeatMap) {
	b.text = func(id uint64) []byte { return appendCountedSnapshot(nil, id, seatMap) }
}

// areasBroadcast is for binary clients, and supports only sendAreas.
func areasBroadcast(eventID string, version uint64, areas []engine.AreaFree) *broadcast {
	return &broadcast{
		label:  "delta",
		areas:  func() []byte { return AreasFrame(eventID, nil, version, areas) },
		frames: map[encoding]frame{},
	}
}

func (b *broadcast) send(s *seatSub) {
	wantsCounts := s.subject == subjectCounts
	if s.conn.binary && !wantsCounts {
		b.sendEncoding(s, encoding{binary: true, id: s.id}, func() frame { return binaryFrame(b.label, b.binary(s.id)) })
		b.sendAreas(s)
		return
	}
	key := encoding{counts: wantsCounts, id: s.id}
	if b.textLacksID {
		key.id = 0
	}
	encode := b.text
	if wantsCounts {
		encode = b.counts
	}
	b.sendEncoding(s, key, func() frame { return b.frameOf(encode(key.id)) })
}

func (b *broadcast) sendAreas(s *seatSub) {
	b.sendEncoding(s, encoding{areas: true}, func() frame { return b.frameOf(b.areas()) })
}

func (b *broadcast) frameOf(text []byte) frame {
	if text == nil {
		return frame{}
	}
	return textFrame(b.label, text)
}

func (b *broadcast) sendEncoding(s *seatSub, key encoding, build func() frame) {
	f, built := b.frames[key]
	if !built {
		f = build()
		f.seats = true
		f.fresh = b.isSnapshot && !key.areas // only the frame with the seats makes up for dropped frames
		f.deferred = b.deferred
		b.frames[key] = f
	}
	if f.message != nil {
		s.send(f)
	}
}
