package publicid

import (
	"encoding/base64"
	"encoding/binary"
	"hash/crc32"
)

// A position is a pagination cursor for a list or the feed, which clients get as opaque text. It has a version, numbers, and a
// checksum of these and the list's name, so that a position in another list is rejected.
const positionVersion = 1

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// SealPosition returns the text for a position; list names the list.
func SealPosition(numbers []byte, list ...string) string {
	b := append([]byte{positionVersion}, numbers...)
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(b, positionSum(b, list)))
}

// OpenPosition returns the numbers of a position, or nil if text does not have the form of one. ok
// is false if SealPosition did not make text for the same list.
func OpenPosition(text string, list ...string) (numbers []byte, ok bool) {
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(b) < 5 || b[0] != positionVersion {
		return nil, false
	}
	rest := b[:len(b)-4]
	sum := binary.BigEndian.Uint32(b[len(b)-4:])
	return rest[1:], positionSum(rest, list) == sum
}

func positionSum(b []byte, list []string) uint32 {
	sum := crc32.Checksum(b, castagnoli)
	for _, s := range list {
		sum = crc32.Update(sum, castagnoli, []byte{0})
		sum = crc32.Update(sum, castagnoli, []byte(s))
	}
	return sum
}
