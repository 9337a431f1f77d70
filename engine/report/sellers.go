package report

import (
	"github.com/cespare/xxhash/v2"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard/spelling"
)

// sellerSet is a Bloom filter of the people who have taken or paid out money, with one bit for each. It lets a till's report skip
// the sales of others, and above all the online sales.
type sellerSet uint64

// sellerBit returns the set of one caseless name, or the empty set for "".
func sellerBit(name string) sellerSet {
	if name == "" {
		return 0
	}
	return 1 << (xxhash.Sum64String(name) % 64)
}

func sellersOf(l *ledger.Ledger) (set sellerSet) {
	for taking := range account.Takings(l) {
		set |= sellerBit(spelling.Caseless(taking.Person))
	}
	return set
}

func (s sellerSet) mayHave(wanted sellerSet) bool { return s&wanted == wanted }

// hasSeller reports whether the person with a caseless name has moved money in a ledger. "" matches every ledger.
func hasSeller(l *ledger.Ledger, name string) bool {
	if name == "" {
		return true
	}
	for taking := range account.Takings(l) {
		if spelling.Caseless(taking.Person) == name {
			return true
		}
	}
	return false
}
