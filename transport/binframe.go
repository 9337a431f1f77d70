package transport

import (
	"encoding/binary"
	"errors"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/live"
)

// A binary frame of the websocket subprotocol usher.v1.bin is a byte for its kind, the subscription's ID, and the content. A
// snapshot of all seats comes first, and deltas follow.

// BinFrame is a parsed binary frame: a delta if Delta is set, otherwise a snapshot.
type BinFrame struct {
	ID      uint64 // the subscription's id
	Delta   *engine.Delta
	Version uint64           // of a snapshot
	Seats   int              // of a snapshot: how many there are
	Epoch   [epochBytes]byte // of a snapshot
	Packed  []byte           // of a snapshot: ⌈N/4⌉ bytes, not copied
}

// ErrBadFrame is the error for a binary frame that is not valid in usher.v1.bin.
var ErrBadFrame = errors.New("transport: malformed binary frame")

// ParseBinFrame parses a binary frame of usher.v1.bin, for Go clients and tests. It never allocates more than a small
// multiple of the frame's size.
func ParseBinFrame(data []byte) (BinFrame, error) {
	if len(data) == 0 {
		return BinFrame{}, ErrBadFrame
	}
	r := binReader{data: data[1:]}
	f := BinFrame{ID: r.uvarint()}
	switch data[0] {
	case live.BinSnapshot:
		r.snapshot(&f)
	case live.BinDelta:
		r.delta(&f)
	default:
		r.bad = true
	}
	if r.bad || len(r.data) > 0 {
		return BinFrame{}, ErrBadFrame
	}
	return f, nil
}

// binReader returns only zeros after the first error.
type binReader struct {
	data []byte
	bad  bool
}

// uvarint accepts only the shortest form, so that each value has one encoding.
func (r *binReader) uvarint() uint64 {
	v, n := binary.Uvarint(r.data)
	isPadded := n > 1 && r.data[n-1] == 0
	if n <= 0 || isPadded {
		r.bad = true
		r.data = nil
		return 0
	}
	r.data = r.data[n:]
	return v
}

func (r *binReader) take(n uint64) []byte {
	if n > uint64(len(r.data)) {
		r.bad = true
		r.data = nil
		return nil
	}
	b := r.data[:n]
	r.data = r.data[n:]
	return b
}

// snapshot reads the version, the number of seats, the epoch, and the packed status of every seat.
func (r *binReader) snapshot(f *BinFrame) {
	f.Version = r.uvarint()
	seats := r.uvarint()
	if seats > seatsPerByte*uint64(len(r.data)) {
		r.bad = true
		return
	}
	f.Seats = int(seats)
	copy(f.Epoch[:], r.take(live.EpochBytes))
	f.Packed = r.take((seats + seatsPerByte - 1) / seatsPerByte)
}

// delta reads the two versions, the number of changed seats, and the changes.
func (r *binReader) delta(f *BinFrame) {
	d := &engine.Delta{From: r.uvarint(), To: r.uvarint()}
	count := r.uvarint()
	if count > uint64(len(r.data)) { // each seat takes at least one byte
		r.bad = true
		return
	}

	// The changes are sorted by seat. Each is one integer: the number of seats skipped since the previous change, followed by the new status.
	d.Seats = make([]engine.SeatChange, 0, count)
	next := uint64(0)
	for range count {
		change := r.uvarint()
		skipped := change >> statusBits
		index := next + skipped
		if r.bad || index > maxSeatIndex {
			r.bad = true
			return
		}
		d.Seats = append(d.Seats, engine.SeatChange{Seat: uint32(index), Status: engine.SeatStatus(change & statusMask)})
		next = index + 1
	}
	f.Delta = d
}

const (
	epochBytes   = live.EpochBytes
	maxSeatIndex = 1<<32 - 1
	statusBits   = 2
	statusMask   = 1<<statusBits - 1
	seatsPerByte = 8 / statusBits
)
