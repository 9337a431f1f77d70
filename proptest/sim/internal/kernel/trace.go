//go:build linux

package kernel

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/cespare/xxhash/v2"
)

// The trace's lines and all network packets go into one hash, which shows whether two runs of a seed are identical.

var (
	TraceTo  io.Writer
	Counters = map[string]int{}

	hash = xxhash.New()
)

// Trace adds a line to the trace, and returns it with its time.
func Trace(format string, args ...any) string {
	line := fmt.Sprintf("%10.6f  %s\n", Now().Seconds(), fmt.Sprintf(format, args...))
	_, _ = hash.WriteString(line) // it cannot fail
	if TraceTo != nil {
		outside(func() { _, _ = io.WriteString(TraceTo, line) })
	}
	return line
}

func tracePacket(from, to *Process, data []byte) {
	var head [16]byte
	binary.LittleEndian.PutUint64(head[:], uint64(Now()))
	binary.LittleEndian.PutUint32(head[8:], uint32(from.id))
	binary.LittleEndian.PutUint32(head[12:], uint32(to.id))
	_, _ = hash.Write(head[:])
	_, _ = hash.Write(data)
}

func TraceHash() uint64 { return hash.Sum64() }
