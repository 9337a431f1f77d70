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

// Position is how far a reader has read a group's feed.
type Position struct {
	Era uint64 // changes after a restore from a backup
	Seq uint64
	// Encrypted means that Era and Seq together are one AES block, encrypted with the feed's key.
	Encrypted bool
}

// unread is the position of a new reader in a halted group, whose era is unknown. It stands for the start of the feed.
var unread = Position{Era: math.MaxUint64}

func (p Position) encrypt(key *shard.FeedKey) Position {
	if !key.Covers(p.Seq) {
		return p
	}
	return p.transform(key, cipher.Block.Encrypt)
}

// decrypt with another key gives an era that no feed has.
func (p Position) decrypt(key *shard.FeedKey) Position { return p.transform(key, cipher.Block.Decrypt) }

func (p Position) transform(key *shard.FeedKey, with func(c cipher.Block, dst, src []byte)) Position {
	c, _ := aes.NewCipher(key.Secret[:])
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

// uvarint takes and returns ok so that calls can be chained.
func uvarint(b []byte, ok bool) (uint64, []byte, bool) {
	v, n := binary.Uvarint(b)
	if !ok || n <= 0 {
		return 0, nil, false
	}
	return v, b[n:], true
}
