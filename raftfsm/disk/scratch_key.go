package disk

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
)

// ScratchKey encrypts a temporary file, whose data may stay on the disk long after its deletion. The key exists only in memory. It
// does not authenticate the data: readers rely on their checksums.
type ScratchKey struct{ block cipher.Block }

// NewScratchKey returns a random key.
func NewScratchKey() *ScratchKey {
	key := make([]byte, 32)
	rand.Read(key)
	block, _ := aes.NewCipher(key) // it fails only for other sizes
	return &ScratchKey{block}
}

// Stream encrypts or decrypts the piece of the file that begins at an offset. No offset may be written twice.
func (k *ScratchKey) Stream(offset int64) cipher.Stream {
	var counter [aes.BlockSize]byte
	binary.BigEndian.PutUint64(counter[:], uint64(offset))
	return cipher.NewCTR(k.block, counter[:])
}
