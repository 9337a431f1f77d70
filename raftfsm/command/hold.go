package command

import (
	"encoding/binary"
	"math"

	"github.com/usherhq/usher/raftfsm/wire"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// Holds are most commands of a busy sale, so they have a hand-written codec, which is faster than shard.Hold.Fields.
// TestHoldCodecMatchesFields compares the two.
//
// The layout is: op (1 byte), event (4), TTL (4), the holder with its length (1, or 255 and then 2), the seats (4 each) with
// their count (2). With opHoldFlags, a byte of hold flags, a byte for Admitted and perhaps a mark (4) follow. The last byte says
// whether an idempotency key follows: the key's hash, and a fingerprint of the request.

// Package shard defines these ops.
const (
	opHold      = 1
	opRelease   = 3
	opHoldFlags = 11 // a hold with the flags Lease, Buyer and Admitted, or a mark
	opClaim     = 12

	opClaimOverride = 251
	opClaimAdjacent = 253
	opClaimSpan     = 130
)

// The bits in the byte of hold flags.
const (
	flagLease    = 1
	flagBuyer    = 2
	flagMark     = 4
	allHoldFlags = flagLease | flagBuyer | flagMark
)

func isClaimOp(number uint8) bool {
	return number == opClaim || number == opClaimOverride || number == opClaimAdjacent || number == opClaimSpan
}

// holdFits reports whether a hold is within the limits of the encoding.
func holdFits(h *shard.Hold) bool {
	if len(h.Seats) > seating.MaxSeatsPerHold || len(h.Holder) > inventory.MaxHolderLen {
		return false
	}
	if h.TTL < 0 || h.TTL > math.MaxUint32 {
		return false
	}
	return h.Mark == 0 || h.Buyer
}

func appendHold(buf []byte, h *shard.Hold) []byte {
	number := h.Op().Number
	buf = wire.PutU32(wire.PutU32(append(buf, number), h.Event), uint32(h.TTL))
	if len(h.Holder) < math.MaxUint8 {
		buf = append(buf, byte(len(h.Holder)))
	} else {
		buf = wire.PutU16(append(buf, math.MaxUint8), uint16(len(h.Holder)))
	}
	buf = wire.PutU32s(append(buf, h.Holder...), h.Seats)
	if number == opHoldFlags {
		flags := wire.Bit(h.Lease, flagLease) | wire.Bit(h.Buyer, flagBuyer) | wire.Bit(h.Mark != 0, flagMark)
		buf = wire.PutBool(append(buf, flags), h.Admitted)
		if h.Mark != 0 {
			buf = wire.PutU32(buf, uint32(h.Mark))
		}
	}
	if h.Key.IsZero() {
		return append(buf, 0)
	}
	return append(append(append(buf, 1), h.Key.Hash[:]...), h.Key.Print[:]...)
}

func (r *Reader) hold(h *shard.Hold, number uint8) {
	if size := readShortHold(r.Buf, number, h); size > 0 {
		r.Buf = r.Buf[size:]
		return
	}
	*h = shard.Hold{Seats: h.Seats[:0]}
	r.decode(h, number)
}

// readShortHold decodes a hold and returns its length, or 0 to leave a holder of 255 bytes or more, or corrupt input, to the
// general codec. It is one function because it is hot, and its steps are too large to be inlined.
func readShortHold(data []byte, number uint8, h *shard.Hold) int {
	// Find where the holder and the seats end.
	const head = 4 + 4 + 1 // event, TTL, length of the holder
	if len(data) < head || data[head-1] == 255 {
		return 0
	}
	holderEnd := head + int(data[head-1])
	seatsStart := holderEnd + 2 // after the count of the seats
	if len(data) < seatsStart {
		return 0
	}
	seatsEnd := seatsStart + 4*int(binary.LittleEndian.Uint16(data[holderEnd:]))
	const tail = 3 // the flags, Admitted and the key's byte; input that ends sooner is left to the general codec, even if it is valid
	if len(data) < seatsEnd+tail {
		return 0
	}

	h.Event = binary.LittleEndian.Uint32(data)
	h.TTL = int64(binary.LittleEndian.Uint32(data[4:]))
	h.Holder = data[head:holderEnd:holderEnd]
	seats := h.Seats[:0]
	for i := seatsStart; i < seatsEnd; i += 4 {
		seats = append(seats, binary.LittleEndian.Uint32(data[i:]))
	}
	h.Seats = seats
	at := seatsEnd

	// Read the flags, Admitted and the mark, which the plain op lacks.
	var flags, admitted byte
	if number == opHoldFlags {
		flags, admitted = data[at], data[at+1]
		at += 2
	}
	if flags > allHoldFlags || admitted > 1 {
		return 0
	}
	h.Lease = flags&flagLease != 0
	h.Buyer = flags&flagBuyer != 0
	h.Admitted = admitted == 1

	h.Mark = 0
	if flags&flagMark != 0 {
		if len(data) < at+4+1 { // the mark, and the byte that says whether a key follows
			return 0
		}
		h.Mark = network.Mark(binary.LittleEndian.Uint32(data[at:]))
		if h.Mark == 0 || !h.Buyer {
			return 0
		}
		at += 4
	}

	// Read the idempotency key, if there is one.
	h.Key = inventory.Key{}
	hasKey := data[at]
	at++
	if hasKey == 0 {
		return at
	}
	if hasKey != 1 || len(data) < at+len(h.Key.Hash)+len(h.Key.Print) {
		return 0
	}
	at += copy(h.Key.Hash[:], data[at:])
	at += copy(h.Key.Print[:], data[at:])
	if h.Key.IsZero() {
		return 0
	}
	return at
}
