package inventory

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/network"
)

// The idempotency table has a fixed size, so each buyer may use only a share of it, and so may all buyers together. Anybody can
// pose as many guests, so each network has a share too, and so have all guests.

// RefuseKey returns why there is no room to remember the result of a command with this key, or nil.
func (e *Event) RefuseKey(key *Key) error {
	keys := &e.keys
	if key.IsZero() {
		return nil
	}

	// Buyers leave a quarter of the table to the organizer.
	if buyer := key.Buyer(); buyer != 0 {
		usual, scarce := keyShares(e.maxKeys)
		switch used := keys.shares[buyer]; {
		case used >= usual:
			return ErrKeyShare
		case used >= scarce && keys.ofBuyers >= e.maxKeys/2:
			return ErrKeyShare
		case keys.ofBuyers >= e.maxKeys-e.maxKeys/4:
			return ErrIdempotencyFull
		}
		if err := e.refuseGuestKey(key.Mark()); err != nil {
			return err
		}
	}

	if keys.next-keys.head >= uint64(e.maxKeys) {
		return ErrIdempotencyFull
	}
	return nil
}

// keyShares returns how many records one buyer may have. The scarce share applies while buyers have half the table. It is still
// enough for a purchase, and it takes thousands of buyers to use up the rest.
func keyShares(maxKeys uint32) (usual, scarce uint32) {
	return max(maxKeys>>10, 3), max(maxKeys>>15, 2)
}

// refuseGuestKey accepts the mark 0, which is not a guest's.
func (e *Event) refuseGuestKey(mark network.Mark) error {
	if mark == 0 {
		return nil
	}

	keys := &e.keys
	ofBuyer, _ := keyShares(e.maxKeys)
	share := e.limits.Guests.Share(e.maxKeys, 2*ofBuyer)

	// Once guests have half of the table, a network gets one buyer's share. It then takes over a hundred networks to use up the rest.
	if keys.ofGuests >= e.maxKeys/2 && share != network.Unbounded {
		share = network.Share(ofBuyer)
	}

	// Guests stop at five eighths of the table, which leaves an eighth to the buyers of shops.
	switch {
	case keys.ofNetworks[uint64(mark.Network())] >= share.For(mark):
		return network.ErrKeys
	case keys.ofGuests >= e.maxKeys/2+e.maxKeys/8:
		return ErrIdempotencyFull
	}
	return nil
}

// NetworkHasKeys reports whether the network of the guest with this mark is below its share of the table. Read-only.
func (e *Event) NetworkHasKeys(mark network.Mark) bool {
	return e.refuseGuestKey(mark) != network.ErrKeys
}

// RefusePaymentKey is RefuseKey for a command that sells a hold. A buyer is refused only if their own share is used up, so that
// nobody can block a payment by filling the table. The table may therefore exceed its size by one result for each hold.
func (e *Event) RefusePaymentKey(key *Key) error {
	if key.Buyer() == 0 {
		return e.RefuseKey(key)
	}
	if usual, _ := keyShares(e.maxKeys); e.keys.shares[key.Buyer()] >= usual {
		return ErrKeyShare
	}
	return nil
}

// NearsShare reports whether the key belongs to a buyer who has used three quarters of their share. Read-only.
func (e *Event) NearsShare(key *Key) bool {
	share, scarce := keyShares(e.maxKeys)
	if e.keys.ofBuyers >= e.maxKeys/2 {
		share = scarce
	}
	return key.Buyer() != 0 && e.keys.shares[key.Buyer()] >= share-share/4
}

// Charge uses up one record of the share of the key's buyer, if any, for Retention, if there is room. It is for commands without
// a result that still leave something behind, such as a failed payment, so that the share bounds what a buyer can store
// elsewhere.
func (e *Event) Charge(now int64, key *Key) {
	if key.Buyer() == 0 || e.RefuseKey(key) != nil {
		return
	}

	// Store a record without a result. Its fingerprint names the buyer, and its hash matches no request's key.
	receipt := Key{Print: key.Print}
	copy(receipt.Hash[:], buyerMark)
	binary.LittleEndian.PutUint64(receipt.Hash[8:], e.keys.next)
	e.Remember(now, &receipt, &Outcome{})
}

// countShare counts a record that enters or leaves the table. Links stay out of the buyer's own share, so that they do not reduce
// the number of calls that a buyer can make.
func (t *keyTable) countShare(record *keyRecord, sign int) {
	buyer := record.key.Buyer()
	if buyer == 0 {
		return
	}
	t.ofBuyers += uint32(sign)
	if record.count != isLink {
		t.shares.add(buyer, sign)
	}
	mark := record.key.Mark()
	if mark != 0 {
		t.ofGuests += uint32(sign)
	}
	if mark.Network() != 0 {
		t.ofNetworks.add(uint64(mark.Network()), sign)
	}
}
