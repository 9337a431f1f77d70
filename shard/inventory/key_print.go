package inventory

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/network"
)

// Key.Print can carry a buyer's ID and a second fingerprint, so that they travel with the key without a change of format. It has
// three layouts:
//
//	bytes         0–15                         16–23       24–31
//	plain         the request's SHA-256, in all 32 bytes
//	of a buyer    the first half of that hash  buyerMark   the buyer's ID
//	two prints    8 bytes of each fingerprint  twoMark     the buyer's ID, or 0
//
// A guest's ID is even, and its high half is the guest's mark. The IDs of other buyers are odd.

const (
	secondPrintAt = 8
	markerAt      = 16
	buyerAt       = 24
)

// A SHA-256 contains a given marker at markerAt with a probability of 2⁻⁶⁴.
const (
	buyerMark = "\x00buyer\x00\x01"
	twoMark   = "\x00prints\x01"
)

// SetBuyer makes k a key of the buyer with this ID, which must not be 0. It must be called before AddPrint.
func (k *Key) SetBuyer(id uint64) {
	copy(k.Print[markerAt:buyerAt], buyerMark)
	binary.LittleEndian.PutUint64(k.Print[buyerAt:], id)
}

// SetGuest makes k a key of the guest with this ID and mark. The mark must not be 0.
func (k *Key) SetGuest(id uint64, mark network.Mark) {
	evenID := uint32(id) &^ 1
	k.SetBuyer(uint64(mark)<<32 | uint64(evenID))
}

// Buyer returns the ID of the key's buyer, or 0 if the key is not a buyer's.
func (k *Key) Buyer() uint64 {
	if string(k.Print[markerAt:buyerAt]) != buyerMark && !k.hasTwoPrints() {
		return 0
	}
	return binary.LittleEndian.Uint64(k.Print[buyerAt:])
}

// Mark returns the mark of the key's guest, or 0 if the key is not a guest's.
func (k *Key) Mark() network.Mark {
	if id := k.Buyer(); id&1 == 0 {
		return network.Mark(id >> 32)
	}
	return 0
}

// AddPrint gives k a second fingerprint, so that a retry is recognized if either one matches. Each fingerprint keeps 64 bits.
//
// Some first fingerprints cover seat numbers, which may differ if the chart changes before a retry.
func (k *Key) AddPrint(second [32]byte) {
	buyer := k.Buyer()
	copy(k.Print[secondPrintAt:markerAt], second[:])
	copy(k.Print[markerAt:buyerAt], twoMark)
	binary.LittleEndian.PutUint64(k.Print[buyerAt:], buyer)
}

func (k *Key) hasTwoPrints() bool { return string(k.Print[markerAt:buyerAt]) == twoMark }

// SameRequest reports whether two keys have the fingerprint of one request. They match even if only one of them names a buyer or
// has a second fingerprint, since a request can be retried after an upgrade, or after the first API key was created.
func (k *Key) SameRequest(other *Key) bool {
	if k.hasTwoPrints() || other.hasTwoPrints() {
		// The second fingerprint is compared with its marker, so both keys must have one.
		sameFirst := [8]byte(k.Print[:]) == [8]byte(other.Print[:])
		return sameFirst || [16]byte(k.Print[secondPrintAt:]) == [16]byte(other.Print[secondPrintAt:])
	}
	if k.Print == other.Print {
		return true
	}

	// A buyer's ID overwrites the second half of the fingerprint.
	if k.Buyer() == 0 && other.Buyer() == 0 {
		return false
	}
	return [16]byte(k.Print[:]) == [16]byte(other.Print[:])
}
