package live

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// The wire_*.go files encode seat maps, their changes and their heat for both subprotocols of the websocket.

// The kinds of binary frames. The kind is a frame's first byte.
const (
	BinSnapshot = 1
	BinDelta    = 2
)

const EpochBytes = 16

// AppendJSONSnapshot appends the text frame that responds to subscription id with a seat map.
func AppendJSONSnapshot(b []byte, id uint64, m *engine.SeatMap) []byte {
	b = response.AppendUint(b, `{"id":`, id)
	b = response.AppendString(b, `,"snapshot":{"event_id":`, m.EventID)
	b = response.AppendString(b, `,"epoch":`, m.Epoch)
	b = response.AppendUint(b, `,"version":`, m.Version)
	b = append(b, `,"seats":"`...)
	b = base64.StdEncoding.AppendEncode(b, m.Packed)
	b = append(b, '"')
	return append(appendAreasFree(b, AllAreas(m)), `}}`...)
}

// appendCountedSnapshot is AppendJSONSnapshot with the number of seats, which a gateway needs for its binary frames.
func appendCountedSnapshot(b []byte, id uint64, m *engine.SeatMap) []byte {
	b = bytes.TrimSuffix(AppendJSONSnapshot(b, id, m), []byte(`}}`))
	return append(response.AppendInt(b, `,"n":`, m.Seats), `}}`...)
}

// AppendJSONDelta appends the text frame of a delta. It is the same for all followers of the event.
func AppendJSONDelta(b []byte, eventID string, d engine.Delta) []byte {
	b = response.AppendString(b, `{"delta":{"event_id":`, eventID)
	b = response.AppendUint(b, `,"from":`, d.From)
	b = response.AppendUint(b, `,"to":`, d.To)
	b = append(b, `,"seats":[`...)
	for _, c := range d.Seats {
		b = response.AppendUint(b, `[`, c.Seat)
		b = append(b, ',', '0'+byte(c.Status&3), ']', ',')
	}
	b = response.CloseList(b)
	return append(appendAreasFree(b, d.Areas), `}}`...)
}

// AppendBinSnapshot appends the binary frame that responds to subscription id with a seat map: 1, id, version, number
// of seats, the epoch's 16 bytes, the packed map. If the engine's epoch is not 32 hex digits, the frame has zeros, with
// which clients cannot resume.
func AppendBinSnapshot(b []byte, id uint64, m *engine.SeatMap) []byte {
	b = append(b, BinSnapshot)
	b = binary.AppendUvarint(b, id)
	b = binary.AppendUvarint(b, m.Version)
	b = binary.AppendUvarint(b, uint64(m.Seats))
	var epoch [EpochBytes]byte
	if raw, err := hex.DecodeString(m.Epoch); err == nil && len(raw) == EpochBytes {
		copy(epoch[:], raw)
	}
	b = append(b, epoch[:]...)
	return append(b, m.Packed...)
}

// AppendBinDelta appends the binary frame of a delta for subscription id: 2, id, from, to, count, and one number for
// each seat. Its two lowest bits are the seat's status. The others are how many seats lie between this seat and the one
// before.
func AppendBinDelta(b []byte, id uint64, d engine.Delta) []byte {
	b = append(b, BinDelta)
	b = binary.AppendUvarint(b, id)
	b = binary.AppendUvarint(b, d.From)
	b = binary.AppendUvarint(b, d.To)
	b = binary.AppendUvarint(b, uint64(len(d.Seats)))
	next := uint64(0) // the lowest index that the next seat can have
	for _, c := range d.Seats {
		b = binary.AppendUvarint(b, (uint64(c.Seat)-next)<<2|uint64(c.Status&3))
		next = uint64(c.Seat) + 1
	}
	return b
}
