// Package frame writes and reads frames, the checksummed chunks of which snapshots consist. A Reader and a Writer keep their
// first error, so callers need to check Err only once, at the end.
//
// The package also hashes records for the replicas' digests, and defines the Archive.
//
// A frame is its kind (1 byte), the length of the payload (4 bytes), the payload, and the CRC-32C of everything before the CRC (4
// bytes). Integers are little-endian.
package frame

import "hash/crc32"

// Kind is the type of a frame's content.
type Kind byte

const overhead = 1 + 4 + 4

var castagnoli = crc32.MakeTable(crc32.Castagnoli)
