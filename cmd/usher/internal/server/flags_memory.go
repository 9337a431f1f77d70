package server

import (
	"fmt"
	"math"

	"github.com/dustin/go-humanize"
)

type MemoryFlags struct {
	RequestMemory  memory `placeholder:"SIZE" help:"Memory for the bodies of calls in flight, of which each organizer and all visitors get a share. The largest bodies need 96MiB (256MiB)."`
	ResponseMemory memory `placeholder:"SIZE" help:"Memory for responses that clients have yet to read, shared likewise (256MiB)."`
}

// memory is a number of bytes; 0 for the default.
type memory int

// UnmarshalText rejects less than 1 MiB, which suggests a forgotten unit.
func (m *memory) UnmarshalText(text []byte) error {
	n, err := humanize.ParseBytes(string(text))
	if err != nil || n < 1<<20 || n > math.MaxInt>>8 {
		return fmt.Errorf("%q is not a size of at least 1MiB: want e.g. 512MiB", text)
	}
	*m = memory(n)
	return nil
}
