package publicid

import (
	"encoding/base64"
	"encoding/binary"
	"hash/crc32"
)

// A position is an opaque cursor for a list or the feed. It has a version, numbers, and a checksum of these and the list's name,
// so that a position in another list is rejected.
const positionVersion = 1

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// SealPosition returns the text for numbers in the caller's own encoding. The text is not secret, and its checksum detects typos
// but not forgery.
func SealPosition(numbers []byte, list ...string) string {
	b := append([]byte{positionVersion}, numbers...)
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(b, positionSum(b, list)))
}

// OpenPosition returns the numbers of a position, or nil if text does not have the form of one. ok
// is false if SealPosition did not make text for the same list.
func OpenPosition(text string, list ...string) (numbers []byte, ok bool) {
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	const versionSize, sumSize = 1, 4
	if err != nil || len(b) < versionSize+sumSize || b[0] != positionVersion {
		return nil, false
	}
	rest := b[:len(b)-sumSize]
	sum := binary.BigEndian.Uint32(b[len(b)-sumSize:])
	return rest[versionSize:], positionSum(rest, list) == sum
}

func positionSum(b []byte, list []string) uint32 {
	sum := crc32.Checksum(b, castagnoli)
	for _, s := range list {
		sum = crc32.Update(sum, castagnoli, []byte{0})
		sum = crc32.Update(sum, castagnoli, []byte(s))
	}
	return sum
}
