// Package fingerprint hashes the fields of a request, so that a retry can be told from another request with the same
// idempotency key. The hashes are in the log, and a retry may reach another release, so the encoding never changes.
package fingerprint

import (
	"crypto/sha256"
	"encoding/binary"
)

// Sum returns the SHA-256 of what Append writes.
func Sum(fields ...string) [32]byte {
	return sha256.Sum256(Append(make([]byte, 0, 256), fields...))
}

// Half returns the first half of Sum.
func Half(fields ...string) [16]byte {
	sum := Sum(fields...)
	return [16]byte(sum[:])
}

// Append appends each field after its length, so that different lists cannot have equal bytes.
func Append(b []byte, fields ...string) []byte {
	for _, s := range fields {
		b = append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
	}
	return b
}
