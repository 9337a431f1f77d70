package inventory

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/network"
)

// This file keeps the public from filling an event's idempotency table, which remembers the results of commands and has a fixed
// size. Each buyer may use only a share of the table, and so may all buyers together.
//
// A guest is a buyer without an account, so anybody can pose as many guests. The guests of one IP network therefore have a share
// together, and so have all guests. A guest's mark identifies the network.

// RefuseKey returns why there is no room to remember the result of a command with this key, or nil.
func (e *Event) RefuseKey(key *Key) error {
	keys := &e.keys
	if key.IsZero() {
		return nil
	}

	// keys.shares counts the records of each buyer, and keys.ofBuyers counts those of all buyers. A buyer's share shrinks from usual
	// to scarce once buyers have half of the table. Together they leave a quarter of the table to the organizer.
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

	// The table is a queue of the records head ≤ n < next, and no caller may exceed its size.
	if keys.next-keys.head >= uint64(e.maxKeys) {
		return ErrIdempotencyFull
	}
	return nil
}

// keyShares returns how many records one buyer may have in a table of this size. The usual share is 1/1,024 of the table. The
// scarce share, 1/32,768, applies while buyers together have half the table. That is still enough for a purchase, and it takes
// thousands of buyers to use up the rest.
func keyShares(maxKeys uint32) (usual, scarce uint32) {
	return max(maxKeys>>10, 3), max(maxKeys>>15, 2)
}

// refuseGuestKey returns why there is no room for a record of the guest with this mark, or nil. It accepts the mark 0, which is
// not a guest's.
func (e *Event) refuseGuestKey(mark network.Mark) error {
	if mark == 0 {
		return nil
	}

	// A network gets the event's percentage of the table, and at least the usual shares of two buyers.
	keys := &e.keys
	ofBuyer, _ := keyShares(e.maxKeys)
	share := e.limits.Guests.Share(e.maxKeys, 2*ofBuyer)

	// Once guests have half of the table, a network gets only as much as one buyer usually does. It then takes over a hundred
	// networks to use up the rest.
	if keys.ofGuests >= e.maxKeys/2 && share != network.Unbounded {
		share = network.Share(ofBuyer)
	}

	// Guests together stop at five eighths of the table, which leaves an eighth to the buyers of shops. share.For halves the network's
	// share for a guest who has not confirmed an e-mail address.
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

// RefusePaymentKey returns why there is no room to remember the result of a command that sells a hold, or nil. A buyer is refused
// only if their own share is used up, however full the table is. So nobody can block another buyer's payment by filling the table.
// To allow for this, the table may exceed its size by one result for each hold; see maxKeyRecords.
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

// Charge uses up one record of the share of the key's buyer for Retention, if there is room. It is for commands that leave
// something behind even if they have no result to remember, such as a payment that fails. So the share also bounds what one buyer
// can store elsewhere. It does nothing if the key is not a buyer's.
func (e *Event) Charge(now int64, key *Key) {
	if key.Buyer() == 0 || e.RefuseKey(key) != nil {
		return
	}

	// Store a record without a result. Its fingerprint names the buyer, so the record counts towards the buyer's share. Its hash is a
	// fixed marker followed by the record's number, which makes the hash unique.
	receipt := Key{Print: key.Print} // gets a hash that no request's key matches
	copy(receipt.Hash[:], buyerMark)
	binary.LittleEndian.PutUint64(receipt.Hash[8:], e.keys.next)
	e.Remember(now, &receipt, &Outcome{})
}

// countShare counts a record that enters the table, with the sign countUp, or that leaves it, with countDown. A link is an extra
// record that leads from a second key to a result. It does not count towards the buyer's own share, so that links do not reduce the
// number of calls that a buyer can make.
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
