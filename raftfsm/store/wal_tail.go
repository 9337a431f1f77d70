package store

import (
	"bytes"
	"errors"
	"hash/crc32"
	"math/bits"
	"os"
	"slices"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
)

// An append that fails its checksum at the end of a raft-wal log is either torn or corrupt. A torn one was cut short by a power
// loss, a full disk or a failed fsync. It was never acknowledged, and must be dropped. A corrupt one may have been acknowledged,
// and must not be dropped.

// sectorBytes is the least that a disk writes or loses.
const sectorBytes = 512

// isTorn reports whether the tail may end in a torn append. data is the tail, and start is the end of its intact appends. The
// rest is corrupt instead if an intact append follows, or if it differs from an intact append in only one bit.
//
// The flip may have broken a frame's header, so besides the append that readAppend finds, the whole rest is tried as one append.
func isTorn(data []byte, start int) bool {
	if _, end, _ := readAppend(data, start); end > 0 && hasFlippedBit(data[:end], start) {
		return false
	}
	return !hasLaterAppend(data, start) && !hasFlippedBit(data, start)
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
	sector := at / sectorBytes * sectorBytes
	if isZero(data[max(sector, start):min(sector+sectorBytes, len(data))]) {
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

// eraseTorn durably overwrites a torn append with zeros. raft-wal (v0.4.0 to v0.4.2) would leave it, and later read its remains as
// frames. Worse, the torn append may include the index that ends a full segment. The library would then treat the segment as
// complete, and lose entries that were acknowledged earlier.
func eraseTorn(path string, start, end int) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(make([]byte, end-start), int64(start))
	return errors.Join(err, f.Sync(), f.Close())
}
