package store

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"math/bits"
	"slices"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/segment"
)

// An append that fails its checksum at the end of a raft-wal log is either torn or corrupt. A torn one was cut short by a power
// loss, a full disk or a failed fsync. It was never acknowledged, and must be dropped. A corrupt one may have been acknowledged,
// and must not be dropped.
//
// A segment is all zeros beyond its last append. So a torn append differs from an intact one only by zeros, which fill whole
// sectors or all of its end. An append with any other difference counts as corrupt.

// sectorBytes is the least that a disk writes or loses.
const sectorBytes = 512

// isTorn reports whether the tail ends in a torn append. data is the tail, and start is the end of its intact appends.
func isTorn(data []byte, start int) bool {
	if !isPartlyUnwritten(data, start) || hasLaterAppend(data, start) {
		return false
	}

	// Earlier releases did not mark entries with zeros of their own, so look for a single flipped bit too. It may have broken a
	// frame's header, so besides the append that readAppend finds, the whole rest is tried as one append.
	if _, end, _ := readAppend(data, start); end > 0 && hasFlippedBit(data[:end], start) {
		return false
	}
	return !hasFlippedBit(data, start)
}

// isPartlyUnwritten follows the frames of the append at start as far as they were written, and reports whether missing bytes
// explain all that is wrong with them.
func isPartlyUnwritten(data []byte, start int) bool {
	hasGap := false
	for at := max(start, walFileHeader); at < len(data); {
		if hasBlankSector(data, start, at, at+walFrameHeader) {
			return true
		}
		kind, length := walFrame(data[at:])
		body := at + walFrameHeader
		if kind == walFrameCommit {
			return hasGap && body == len(data) // a later append would prove that this one was on the disk
		}
		if kind != walFrameEntry && kind != walFrameIndex || length > segment.MaxEntrySize {
			return false
		}

		end := body + padded(length)
		lacksSector := hasBlankSector(data, start, body, min(end, len(data)))
		if end >= len(data) {
			return hasGap || lacksSector || !hidesCommit(data, start, at)
		}
		switch {
		case kind == walFrameIndex: // it has no seal
			hasGap = hasGap || lacksSector
		case !failsSeal(data[body:][:length]):
		case lacksSector:
			hasGap = true
		default:
			return false
		}
		at = end
	}
	return true
}

// hasBlankSector reports whether one of the bytes from..to is in a sector that has only zeros of the append at start.
func hasBlankSector(data []byte, start, from, to int) bool {
	for sector := from / sectorBytes * sectorBytes; sector < to; sector += sectorBytes {
		if isZero(data[max(sector, start):min(sector+sectorBytes, len(data))]) {
			return true
		}
	}
	return false
}

// hidesCommit reports whether the frame at the offset at reaches the end of the data only because its header is corrupt. Either it
// is the commit frame with another type, or its length has grown to cover the commit frame.
func hidesCommit(data []byte, start, at int) bool {
	const (
		maxFlips      = 4  // of the checksum's 32 bits. A length comes as near by chance once in 100,000 times.
		shortestEntry = 32 // bytes, with its padding
	)
	kind, value := walFrame(data[at:])
	body := data[at+walFrameHeader:]
	switch {
	case len(body) == 0:
		return at > start && bits.OnesCount32(value^crc32.Checksum(data[start:at], crcTable)) <= maxFlips
	case kind == walFrameEntry:
		return len(body) > shortestEntry && !beginsEntryOf(body, value)
	}
	lastKind, _ := walFrame(data[len(data)-walFrameHeader:])
	return lastKind == walFrameCommit // an index has only offsets, which are higher
}

// beginsEntryOf reports whether encoded is the beginning of a sealed entry of the given length. wal.BinaryCodec writes the index,
// term, type and length of the data as varints, and then the data, the seal with its length, and a time.
func beginsEntryOf(encoded []byte, length uint32) bool {
	const varints, timeBytes = 4, 15
	head := 0
	var dataBytes uint64
	for range varints {
		var n int
		dataBytes, n = binary.Uvarint(encoded[head:])
		if n <= 0 {
			return false
		}
		head += n
	}
	return uint64(length) == uint64(head+1+sealLen+timeBytes)+dataBytes
}

// hasLaterAppend reports whether an intact append follows. An append begins only when the one before it is on the disk.
func hasLaterAppend(data []byte, start int) bool {
	for at := max(start, walFileHeader) + walFrameHeader; at < len(data); at += walFrameHeader {
		if _, _, ok := readAppend(data, at); ok {
			return true
		}
	}
	return false
}

func hasFlippedBit(data []byte, start int) bool {
	bit, found := locateFlip(data[start:])
	if !found {
		return false
	}
	at := start + bit/8
	if hasBlankSector(data, start, at, at+1) {
		return false // the sector may never have been written
	}
	// The CRC of a long torn append can point at a bit by chance, so each entry must match its seal after the repair.
	repaired := bytes.Clone(data)
	repaired[at] ^= 1 << (bit % 8)
	entries, _, ok := readAppend(repaired, start)
	return ok && !slices.ContainsFunc(entries, failsSeal)
}

// locateFlip returns the one bit that must change for data to end in a commit frame with its checksum, if there is such a bit.
func locateFlip(data []byte) (bit int, found bool) {
	// The flipped bit may be in the commit frame itself, which has its type in the low half and the CRC in the high half.
	commit := len(data) - walFrameHeader
	wanted := uint64(crc32.Checksum(data[:commit], crcTable))<<32 | walFrameCommit
	difference := wanted ^ littleEndian.Uint64(data[commit:])
	if bits.OnesCount64(difference) == 1 {
		return 8*commit + bits.TrailingZeros64(difference), true
	}
	// Otherwise try each bit of the data, from the last. A CRC is linear, so a flipped bit's effect depends only on its distance
	// from the end. Each round advances the effect by one step of the CRC.
	effect := uint32(1)
	for bit := 8*commit - 1; bit >= 0; bit-- {
		effect = effect>>1 ^ (effect&1)*crc32.Castagnoli
		if uint64(effect)<<32 == difference {
			return bit, true
		}
	}
	return 0, false
}

func failsSeal(encoded []byte) bool {
	var l raft.Log
	err := catchDecoder(func() error { return new(wal.BinaryCodec).Decode(encoded, &l) })
	return err != nil || CheckSeal(&l) != nil
}
