package inventory

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/network"
)

// An event's idempotency table has a fixed size, so each buyer may use only a share of it. The buyer's id is part of Key.Print, so
// that it is stored wherever the key is: bytes 0–15 are the fingerprint, 16–23 a marker, and 24–31 the id.
//
// Guests cost nothing, so the guests of one network have a share together, and so have all guests. A guest's id is even, and has the
// guest's mark in its high half. The ids of other buyers are odd.

// buyerMark precedes the buyer's id in Key.Print. A SHA-256 has it there with a probability of 2⁻⁶⁴.
const buyerMark = "\x00buyer\x00\x01"

// twoMark takes the place of buyerMark in a key with two fingerprints. The buyer's id follows, or 0.
const twoMark = "\x00prints\x01"

// AddPrint gives k a second fingerprint, so that a retry is recognized if either one matches. It is for requests whose first
// fingerprint has seat numbers: after a change of the chart, the same seat ids may have other numbers, or none. Each fingerprint
// keeps 64 bits. Replicas before cluster version 11 would take the key for that of another request.
func (k *Key) AddPrint(second [32]byte) {
	buyer := k.Buyer()
	copy(k.Print[8:16], second[:])
	copy(k.Print[16:24], twoMark)
	binary.LittleEndian.PutUint64(k.Print[24:], buyer)
}

func (k *Key) hasTwoPrints() bool { return string(k.Print[16:24]) == twoMark }

// SetBuyer makes k a key of the buyer with this id, which must not be 0. It comes before AddPrint. Replicas before cluster
// version 10 would ignore the buyer.
func (k *Key) SetBuyer(id uint64) {
	copy(k.Print[16:24], buyerMark)
	binary.LittleEndian.PutUint64(k.Print[24:], id)
}

// SetGuest is SetBuyer for a guest, whose mark must not be 0. Replicas before network.Since would take the guest for any buyer.
func (k *Key) SetGuest(id uint64, m network.Mark) { k.SetBuyer(uint64(m)<<32 | uint64(uint32(id)&^1)) }

// Mark returns the mark of the key's guest; 0: it is not a guest's.
func (k *Key) Mark() network.Mark {
	if id := k.Buyer(); id&1 == 0 {
		return network.Mark(id >> 32)
	}
	return 0
}

// Buyer returns the id of the key's buyer; 0: it is not a buyer's.
func (k *Key) Buyer() uint64 {
	if string(k.Print[16:24]) != buyerMark && !k.hasTwoPrints() {
		return 0
	}
	return binary.LittleEndian.Uint64(k.Print[24:])
}

// SameRequest reports whether two keys have the fingerprint of one request. They match even if only one of them names a buyer or
// has a second fingerprint, since a request can be retried after an upgrade, or after the first API key was created.
func (k *Key) SameRequest(other *Key) bool {
	if k.hasTwoPrints() || other.hasTwoPrints() {
		return [8]byte(k.Print[:]) == [8]byte(other.Print[:]) || [16]byte(k.Print[8:]) == [16]byte(other.Print[8:])
	}
	return k.Print == other.Print || [16]byte(k.Print[:]) == [16]byte(other.Print[:]) && k.Buyer()|other.Buyer() != 0
}

// keyShares returns how many records one buyer may have in a table of this size: usually, and while buyers together have half
// the table. The second is still enough for a purchase, and it takes thousands of buyers to use up the rest.
func keyShares(maxKeys uint32) (usual, scarce uint32) {
	return max(maxKeys>>10, 3), max(maxKeys>>15, 2)
}

// RefuseKey returns why there is no room to remember the result of a command with this key, or nil. Buyers together leave a
// quarter of the table to the organizer.
func (e *Event) RefuseKey(k *Key) error {
	t := &e.keys
	if k.IsZero() {
		return nil
	}
	if buyer := k.Buyer(); buyer != 0 {
		usual, scarce := keyShares(e.maxKeys)
		switch has := t.shares[buyer]; {
		case has >= usual, has >= scarce && t.ofBuyers >= e.maxKeys/2:
			return ErrKeyShare
		case t.ofBuyers >= e.maxKeys-e.maxKeys/4:
			return ErrIdempotencyFull
		}
		if err := e.refuseGuestKey(k.Mark()); err != nil {
			return err
		}
	}
	if t.next-t.head >= uint64(e.maxKeys) {
		return ErrIdempotencyFull
	}
	return nil
}

// refuseGuestKey is the part of RefuseKey that is for guests. Guests together leave an eighth of the table to the buyers of shops. Once
// they have half of it, a network gets as much as one buyer usually does, so it takes over a hundred networks to use up the rest.
func (e *Event) refuseGuestKey(m network.Mark) error {
	if m == 0 {
		return nil
	}
	t := &e.keys
	ofBuyer, _ := keyShares(e.maxKeys)
	share := e.limits.Guests.Share(e.maxKeys, 2*ofBuyer)
	if t.ofGuests >= e.maxKeys/2 && share != network.Unbounded {
		share = network.Share(ofBuyer)
	}
	switch {
	case t.ofNetworks[uint64(m.Network())] >= share.For(m):
		return network.ErrKeys
	case t.ofGuests >= e.maxKeys/2+e.maxKeys/8:
		return ErrIdempotencyFull
	}
	return nil
}

// RefusePaymentKey is RefuseKey for a command that sells a hold. Only the buyer's own records can be in its way, so nobody can
// prevent another's payment. The table has room for one such result for each hold, see maxKeyRecords.
func (e *Event) RefusePaymentKey(k *Key) error {
	if k.Buyer() == 0 {
		return e.RefuseKey(k)
	}
	if usual, _ := keyShares(e.maxKeys); e.keys.shares[k.Buyer()] >= usual {
		return ErrKeyShare
	}
	return nil
}

// NearsShare reports whether k is of a buyer who has used three quarters of its share. Read-only.
func (e *Event) NearsShare(k *Key) bool {
	share, scarce := keyShares(e.maxKeys)
	if e.keys.ofBuyers >= e.maxKeys/2 {
		share = scarce
	}
	return k.Buyer() != 0 && e.keys.shares[k.Buyer()] >= share-share/4
}

// Charge takes a record from the share of the key's buyer for Retention, as far as there is room. It is for commands that
// leave something behind even if they have no result to remember, such as a payment that fails. So the share also bounds
// what one buyer can store elsewhere. Keys of others are not charged.
func (e *Event) Charge(now int64, k *Key) {
	if k.Buyer() == 0 || e.RefuseKey(k) != nil {
		return
	}
	receipt := Key{Print: k.Print} // gets a hash that no request's key matches
	copy(receipt.Hash[:], buyerMark)
	binary.LittleEndian.PutUint64(receipt.Hash[8:], e.keys.next)
	e.Remember(now, &receipt, &Outcome{})
}

// countShare counts a record that enters the table (sign 1) or leaves it (sign -1). A link comes with a result, so it
// counts only for buyers together: the number of calls that a buyer can make does not depend on it.
func (t *keyTable) countShare(a *keyRecord, sign int) {
	buyer := a.key.Buyer()
	if buyer == 0 {
		return
	}
	t.ofBuyers += uint32(sign)
	if a.count != isLink {
		t.shares.add(buyer, sign)
	}
	mark := a.key.Mark()
	if mark != 0 {
		t.ofGuests += uint32(sign)
	}
	if mark.Network() != 0 {
		t.ofNetworks.add(uint64(mark.Network()), sign)
	}
}
