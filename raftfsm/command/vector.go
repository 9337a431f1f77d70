package command

import (
	"encoding/binary"
	"errors"
)

// A process learns of a committed entry by applying it, or from a forwarded batch or its response. Its [VectorClock] has the last
// such entry of each group, and each entry that it proposes carries that [Vector]. A continuous backup uses the vectors to find
// consistent cuts without a pause: see package continuous, and docs/internals/design.md#continuous-backup.

const (
	maxGroups = 65 // with the directory
	// MaxVectorBytes is the largest size of an encoded vector.
	MaxVectorBytes = maxGroups*2*binary.MaxVarintLen64 + lengthSize
	lengthSize     = 2
)

// Position names a committed entry of a group.
type Position struct {
	Index uint64
	// Term is the term in which the entry was committed, or a later one. So a replica's entry at Index that has this term is the
	// committed entry.
	Term uint64
}

// Vector has a position for each group, by number. Groups beyond its end are at index 0.
type Vector []Position

var errBadVector = errors.New("the vector clock is malformed")

// appendTo appends index and term of each group as varints, and then the length of those in 2 bytes, so that the vector
// can be found at the end of a message.
func (v Vector) appendTo(buf []byte) []byte {
	start := len(buf)
	for _, p := range v {
		buf = binary.AppendUvarint(binary.AppendUvarint(buf, p.Index), p.Term)
	}
	return binary.LittleEndian.AppendUint16(buf, uint16(len(buf)-start))
}

// SplitVector splits a message that ends with a vector into the bytes before the vector, and the input of DecodeVector.
func SplitVector(message []byte) (before, vector []byte, err error) {
	end := len(message) - lengthSize
	if end < 0 {
		return nil, nil, errBadVector
	}
	start := end - int(binary.LittleEndian.Uint16(message[end:]))
	if start < 0 {
		return nil, nil, errBadVector
	}
	return message[:start], message[start:end], nil
}

// DecodeVector decodes a vector from SplitVector. It reuses the memory of into.
func DecodeVector(vector []byte, into Vector) (Vector, error) {
	into = into[:0]
	for len(vector) > 0 {
		index, n := binary.Uvarint(vector)
		if n <= 0 || len(into) == maxGroups {
			return nil, errBadVector
		}
		term, m := binary.Uvarint(vector[n:])
		if m <= 0 {
			return nil, errBadVector
		}
		into = append(into, Position{index, term})
		vector = vector[n+m:]
	}
	return into, nil
}
