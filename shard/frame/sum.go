package frame

import (
	"encoding/binary"
	"math/bits"
)

// Replicas compare their states by a digest, which is the sum, modulo 2^64, of one hash for each record, so it can be updated
// record by record. It finds accidents, not attacks: the log's connections are authenticated for that. The hash folds 128-bit
// products, like wyhash.

const (
	k0 = 0xa0761d6478bd642f
	k1 = 0xe7037ed1a0b428db
)

// Constants that make the hashes of different kinds of records differ.
const (
	K2 = 0x8ebc6af09c88c6e3
	K3 = 0x589965cc75374cc3
)

// Mix folds b into a.
func Mix(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a^k0, b^k1)
	return hi ^ lo
}

// MixBytes folds b, with its length, into h.
func MixBytes(h uint64, b []byte) uint64 {
	h = Mix(h, uint64(len(b))^K2)

	// The bytes after the last whole word are the top bytes of the last eight, so a shift extracts them without a loop. If none
	// remain, the shift by 64 gives 0.
	if len(b) >= 8 {
		last := binary.LittleEndian.Uint64(b[len(b)-8:])
		rest := len(b) % 8
		for ; len(b) >= 8; b = b[8:] {
			h = Mix(h, binary.LittleEndian.Uint64(b))
		}
		return Mix(h^last>>(64-8*rest), K3)
	}

	var tail uint64
	for i, c := range b {
		tail |= uint64(c) << (8 * i)
	}
	return Mix(h^tail, K3)
}
