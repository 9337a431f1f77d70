//go:build linux

package kernel

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/cespare/xxhash/v2"
)

// The trace is the log of a simulated run. Its lines and all network packets also go into one hash, so that two runs of a seed can be
// shown to be identical.

var (
	// TraceTo gets every line of the trace, unless it is nil.
	TraceTo io.Writer
	// Counters says how often something has happened, by name.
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

// tracePacket adds a packet to the hash of the trace.
func tracePacket(from, to *Process, data []byte) {
	var head [16]byte
	binary.LittleEndian.PutUint64(head[:], uint64(Now()))
	binary.LittleEndian.PutUint32(head[8:], uint32(from.id))
	binary.LittleEndian.PutUint32(head[12:], uint32(to.id))
	_, _ = hash.Write(head[:])
	_, _ = hash.Write(data)
}

// TraceHash returns the hash of all lines of the trace and of all packets so far, with their times.
func TraceHash() uint64 { return hash.Sum64() }
