package input

import (
	"crypto/sha256"
	"encoding/binary"
)

// A fingerprint tells a retry from another request with the same idempotency key. Fingerprints are in the log, and a retry may
// reach another release, so the encoding never changes.

func Fingerprint(fields ...string) [32]byte {
	return sha256.Sum256(AppendFingerprint(make([]byte, 0, 256), fields...))
}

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
