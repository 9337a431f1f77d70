// Package causal records which entries of other groups a log entry may depend on, with a vector clock.
//
// A process learns of a committed entry by applying it, or from a forwarded batch of commands or its response. Its
// [Clock] has the last such entry of each group, and each entry that the process proposes carries that [Vector]. A
// continuous backup uses the vectors to find consistent cuts without a pause: see package ship, and
// docs/internals/continuous-backup.md.
package causal

import (
	"encoding/binary"
	"errors"
)

const (
	maxGroups = 65 // with the directory
	// MaxBytes is the largest size of an encoded vector.
	MaxBytes   = maxGroups*2*binary.MaxVarintLen64 + lengthSize
	lengthSize = 2
)

// Position names a committed entry of a group.
type Position struct {
	Index uint64
	// Term is no earlier than the term in which the entry was committed, so the leader of Term had the entry. If a log
	// has an entry of this term at Index, it is therefore the committed one.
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

// Split splits a message that ends with a vector into the bytes before the vector, and the input of Decode.
func Split(message []byte) (before, vector []byte, err error) {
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

// Decode decodes a vector from Split. It reuses the memory of into.
func Decode(vector []byte, into Vector) (Vector, error) {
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
		into, vector = append(into, Position{index, term}), vector[n+m:]
	}
	return into, nil
}
