package shard

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"regexp"
	"strconv"
	"testing"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// Kinds of an event's frames; see package inventory.
const (
	frameEvent            = inventory.FrameEvent
	frameSeats frame.Kind = 4
	frameHolds frame.Kind = 5
	frameBooks frame.Kind = 6
)

// snapFrame is one frame of a snapshot. The tests parse frames with code of their own.
type snapFrame struct {
	kind frame.Kind
	body []byte
}

func splitFrames(tb testing.TB, b []byte) (fs []snapFrame) {
	tb.Helper()
	fs, ok := parseFrames(b)
	if !ok {
		tb.Fatal("a good snapshot does not parse")
	}
	return fs
}

// parseFrames splits arbitrary bytes into frames; ok is false if they do not end with a complete frame.
func parseFrames(b []byte) (fs []snapFrame, ok bool) {
	for len(b) > 0 {
		if len(b) < 9 {
			return fs, false
		}
		n := uint64(binary.LittleEndian.Uint32(b[1:]))
		if n+9 > uint64(len(b)) {
			return fs, false
		}
		fs = append(fs, snapFrame{frame.Kind(b[0]), bytes.Clone(b[5 : 5+n])})
		b = b[n+9:]
	}
	return fs, true
}

// joinFrames writes the frames with correct checksums.
func joinFrames(fs []snapFrame) (b []byte) {
	for _, f := range fs {
		at := len(b)
		b = append(b, byte(f.kind))
		b = binary.LittleEndian.AppendUint32(b, uint32(len(f.body)))
		b = append(b, f.body...)
		b = binary.LittleEndian.AppendUint32(b, crc32.Checksum(b[at:], crc32.MakeTable(crc32.Castagnoli)))
	}
	return b
}

var recomputed = regexp.MustCompile(`recomputed ([0-9a-f]{16})`)

// forge writes the frames with correct checksums and, if Restore gets as far as comparing it, the correct digest. Only
// a faulty or malicious release can produce such a snapshot.
func forge(fs []snapFrame) []byte {
	b := joinFrames(fs)
	_, err := Restore(bytes.NewReader(b), nil, 0)
	m := recomputed.FindStringSubmatch(fmt.Sprint(err))
	if m == nil {
		return b
	}
	digest, _ := strconv.ParseUint(m[1], 16, 64)
	fs[len(fs)-1].body = binary.LittleEndian.AppendUint64(nil, digest)
	return joinFrames(fs)
}
