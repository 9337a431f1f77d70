package live

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

// The encoders of snapshots and deltas append bytes by hand, because they run for every change.

func AppendJSONSnapshot(b []byte, id uint64, seatMap *engine.SeatMap) []byte {
	b = response.AppendUint(b, `{"id":`, id)
	b = response.AppendString(b, `,"snapshot":{"event_id":`, seatMap.EventID)
	b = response.AppendString(b, `,"epoch":`, seatMap.Epoch)
	b = response.AppendUint(b, `,"version":`, seatMap.Version)
	b = append(b, `,"seats":"`...)
	b = base64.StdEncoding.AppendEncode(b, seatMap.Packed)
	b = append(b, '"')
	return append(appendAreasFree(b, AllAreas(seatMap)), `}}`...)
}

// AppendJSONDelta appends a frame without an id, so that all subscribers of the event can share it.
func AppendJSONDelta(b []byte, eventID string, delta engine.Delta) []byte {
	b = response.AppendString(b, `{"delta":{"event_id":`, eventID)
	b = response.AppendUint(b, `,"from":`, delta.From)
	b = response.AppendUint(b, `,"to":`, delta.To)
	b = append(b, `,"seats":[`...)
	for _, change := range delta.Seats {
		b = response.AppendUint(b, `[`, change.Seat)
		statusDigit := '0' + byte(change.Status&statusMask)
		b = append(b, ',', statusDigit, ']', ',')
	}
	b = response.CloseList(b)
	return append(appendAreasFree(b, delta.Areas), `}}`...)
}

// AppendBinSnapshot appends the binary frame that responds to subscription id with a seat map:
//
//	byte     BinSnapshot
//	uvarint  id
//	uvarint  version
//	uvarint  number of seats
//	16 bytes epoch
//	bytes    the packed statuses
//
// If the engine's epoch is not 32 hex digits, the frame has zeros instead, with which clients cannot resume.
func AppendBinSnapshot(b []byte, id uint64, seatMap *engine.SeatMap) []byte {
	b = append(b, BinSnapshot)
	b = binary.AppendUvarint(b, id)
	b = binary.AppendUvarint(b, seatMap.Version)
	b = binary.AppendUvarint(b, uint64(seatMap.Seats))
	var epoch [EpochBytes]byte
	if raw, err := hex.DecodeString(seatMap.Epoch); err == nil && len(raw) == EpochBytes {
		copy(epoch[:], raw)
	}
	b = append(b, epoch[:]...)
	return append(b, seatMap.Packed...)
}

// AppendBinDelta appends the binary frame of a delta for subscription id:
//
//	byte     BinDelta
//	uvarint  id
//	uvarint  version before
//	uvarint  version after
//	uvarint  number of changed seats
//	uvarint  for each changed seat, in ascending order: gap<<2 | status
//
// The gap is the number of unchanged seats between this seat and the previous changed one.
func AppendBinDelta(b []byte, id uint64, delta engine.Delta) []byte {
	b = append(b, BinDelta)
	b = binary.AppendUvarint(b, id)
	b = binary.AppendUvarint(b, delta.From)
	b = binary.AppendUvarint(b, delta.To)
	b = binary.AppendUvarint(b, uint64(len(delta.Seats)))
	next := uint64(0)
	for _, change := range delta.Seats {
		gap := uint64(change.Seat) - next
		b = binary.AppendUvarint(b, gap<<statusBits|uint64(change.Status&statusMask))
		next = uint64(change.Seat) + 1
	}
	return b
}

// The first byte of a binary frame is its kind.
const (
	BinSnapshot = 1
	BinDelta    = 2
)

const EpochBytes = 16

const (
	statusBits   = 2
	statusMask   = 1<<statusBits - 1
	seatsPerByte = 8 / statusBits
)

// appendCountedSnapshot adds the number of seats, which a gateway needs for its binary frames.
func appendCountedSnapshot(b []byte, id uint64, seatMap *engine.SeatMap) []byte {
	b = bytes.TrimSuffix(AppendJSONSnapshot(b, id, seatMap), []byte(`}}`))
	return append(response.AppendInt(b, `,"n":`, seatMap.Seats), `}}`...)
}
