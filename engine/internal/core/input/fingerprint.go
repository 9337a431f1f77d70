package input

import (
	"crypto/sha256"
	"encoding/binary"
)

// This file hashes the fields of a request, so that a retry can be told from another request with the same
// idempotency key. The hashes are in the log, and a retry may reach another release, so the encoding never changes.

// Fingerprint returns the SHA-256 of what AppendFingerprint writes.
func Fingerprint(fields ...string) [32]byte {
	return sha256.Sum256(AppendFingerprint(make([]byte, 0, 256), fields...))
}

// HalfFingerprint returns the first half of Fingerprint.
func HalfFingerprint(fields ...string) [16]byte {
	sum := Fingerprint(fields...)
	return [16]byte(sum[:])
}

// AppendFingerprint appends each field after its length, so that different lists cannot have equal bytes.
func AppendFingerprint(b []byte, fields ...string) []byte {
	for _, s := range fields {
		b = append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
	}
	return b
}
