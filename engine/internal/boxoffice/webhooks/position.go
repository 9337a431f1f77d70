package webhooks

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

// This file encodes the cursor with which a shop reads the feed of booking changes. The cursor holds one Position for each Raft group.
// A reader who may see only some events gets encrypted positions, because the sequence numbers would reveal other organizers' sales.

// Position is how far a reader has read a group's feed.
type Position struct {
	Era uint64 // changes after a restore from a backup
	Seq uint64 // the sequence number of the last change that was read; 0 at the start
	// Encrypted means that Era and Seq together are the ciphertext of a position, by the feed's key.
	Encrypted bool
}

// unread is the position of a new reader in a halted group, whose era is unknown. It stands for the start of the feed.
var unread = Position{Era: math.MaxUint64}

// encrypt returns the position for a reader that must not learn its Seq.
func (p Position) encrypt(key *shard.FeedKey) Position {
	// A position from before the feed got its encryption key stays as it is.
	if !key.Covers(p.Seq) {
		return p
	}
	return p.transform(key, cipher.Block.Encrypt)
}

// decrypt reverses encrypt. With another key, the result has an era that no feed has.
func (p Position) decrypt(key *shard.FeedKey) Position { return p.transform(key, cipher.Block.Decrypt) }

// transform encrypts or decrypts Era and Seq as one AES block, and flips Encrypted.
func (p Position) transform(key *shard.FeedKey, with func(c cipher.Block, dst, src []byte)) Position {
	c, _ := aes.NewCipher(key.Secret[:]) // the length is valid
	b := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, p.Era), p.Seq)
	with(c, b, b)
	return Position{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:]), !p.Encrypted}
}

// A cursor has the era and the Seq of each group, as uvarints. If any are encrypted, a bit mask of those groups comes first. These
// names, passed to publicid.SealPosition, tell the two formats apart.
const (
	feedList          = "feed"
	encryptedFeedList = "encrypted feed"
)

// FormatPositions returns the text for a reader's position in all groups.
func FormatPositions(at []Position) string {
	var b []byte
	var mask uint64
	for i, p := range at {
		b = binary.AppendUvarint(binary.AppendUvarint(b, p.Era), p.Seq)
		if p.Encrypted {
			mask |= 1 << i
		}
	}
	if mask == 0 {
		return publicid.SealPosition(b, feedList)
	}
	return publicid.SealPosition(slices.Concat(binary.AppendUvarint(nil, mask), b), encryptedFeedList)
}

// ParsePositions reverses FormatPositions.
func ParsePositions(text string) (at []Position, ok bool) {
	var mask uint64
	b, ok := publicid.OpenPosition(text, feedList)
	if !ok {
		mask, b, ok = uvarint(publicid.OpenPosition(text, encryptedFeedList))
	}
	for ok && len(b) > 0 && len(at) < replicas.MaxGroups {
		p := Position{Encrypted: mask>>len(at)&1 == 1}
		p.Era, b, ok = uvarint(b, ok)
		p.Seq, b, ok = uvarint(b, ok)
		at = append(at, p)
	}
	return at, ok && len(b) == 0
}

// uvarint reads a number from the start of b, and returns it with the rest of b. It takes and returns ok so that calls can be chained:
// after one failure, all later calls fail.
func uvarint(b []byte, ok bool) (uint64, []byte, bool) {
	v, n := binary.Uvarint(b)
	if !ok || n <= 0 {
		return 0, nil, false
	}
	return v, b[n:], true
}
