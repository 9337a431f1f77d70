package live

import (
	"slices"

	"github.com/usherhq/usher/engine"
)

// A broadcast is one message about seats on its way to many subscriptions: a snapshot, which is the whole seat map, or a
// delta, which lists the changes between two versions. Clients speak JSON or
// a binary protocol, and some frames contain the subscription's id, so the message has several encodings. Each is built
// when the first subscription needs it, and then shared. Only the goroutine of the event's hub uses a broadcast.
type broadcast struct {
	label       string // the kind of frame, for the metrics
	isSnapshot  bool   // the message replaces all seat frames that were dropped before
	isEmpty     bool   // the message is a delta without changes
	textLacksID bool   // all subscriptions share one text frame
	deferred    bool   // the frames do not wake the connection's writer, so conn.flushDeferred must follow

	text   func(id uint64) []byte // encodes the frame for a JSON client
	binary func(id uint64) []byte // encodes the seats for a binary client
	areas  func() []byte          // encodes the standing areas for a binary client; returns nil if there are none
	counts func(id uint64) []byte // encodes the areas by name for a subscriber to a stock; returns nil if there is nothing to send

	frames map[encoding]frame // the encodings that have been built
}

// encoding identifies one frame of a broadcast: the text or binary frame for a subscription id, the text frame with
// the areas, which follows a binary frame, or the text frame with a stock's counts.
type encoding struct {
	binary, areas, counts bool
	id                    uint64
}

// deltaBroadcast returns a broadcast of the changes between two versions. items names the event's areas.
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

// snapshotBroadcast returns a broadcast of a whole seat map.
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

// includeSeatCount adds the number of seats to a snapshot's JSON frames. Call it before the first send.
func (b *broadcast) includeSeatCount(seatMap *engine.SeatMap) {
	b.text = func(id uint64) []byte { return appendCountedSnapshot(nil, id, seatMap) }
}

// areasBroadcast returns a broadcast of the free places in all areas, for binary clients. It supports only sendAreas.
func areasBroadcast(eventID string, version uint64, areas []engine.AreaFree) *broadcast {
	return &broadcast{
		label:  "delta",
		areas:  func() []byte { return AreasFrame(eventID, nil, version, areas) },
		frames: map[encoding]frame{},
	}
}

// send queues the message for a subscription, in its client's protocol.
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

// sendAreas queues the text frame with the message's areas, if it has any.
func (b *broadcast) sendAreas(s *seatSub) {
	b.sendEncoding(s, encoding{areas: true}, func() frame { return b.frameOf(b.areas()) })
}

// frameOf returns a text frame, which has no message if text is nil.
func (b *broadcast) frameOf(text []byte) frame {
	if text == nil {
		return frame{}
	}
	return textFrame(b.label, text)
}

// sendEncoding queues one encoding of the message. It calls build only the first time, and sends nothing if build
// returned a frame without a message.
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
