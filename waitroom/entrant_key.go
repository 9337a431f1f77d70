package waitroom

import "crypto/sha256"

// HashHolder returns the Entrant.ID of a holder: the first half of the SHA-256 of the key and the holder. A room stores only this
// hash, because the names would double its memory. HMAC would protect against length extension. Here the missing half of the
// digest does so, at a third of the cost, which matters when a crowd arrives.
func HashHolder[Text string | []byte](key *EntrantKey, holder Text) [16]byte {
	var buf [len(key) + usualHolderLen]byte // append allocates for longer holders
	sum := sha256.Sum256(append(append(buf[:0], key[:]...), holder...))
	return [16]byte(sum[:16])
}

const usualHolderLen = 128

// EntrantKey is the key with which a room hashes holders.
type EntrantKey [32]byte

// NewEntrantKey derives the key from a room's secret.
func NewEntrantKey(secret [32]byte) EntrantKey {
	return sha256.Sum256(append(secret[:], "usher entrants"...))
}
