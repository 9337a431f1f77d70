package server

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
)

type DiskFlags struct {
	DiskReserve  reserve    `placeholder:"SIZE" help:"Free space to keep on the data directory's disk, e.g. 2GiB; 0 for none. With less, the node warns and lets other nodes lead (512MiB, or a tenth of the disk if that is less)."`
	ArchiveAfter period     `placeholder:"TIME" help:"How long after the end of its sale an event stays in memory, and a stock's booking after its last change, e.g. 30d or 12h; off: forever. Afterwards it is read from the data directory (30d)."`
	EraseWithin  cli.Period `placeholder:"TIME" help:"How long erased personal data may stay in the data directory, e.g. 6h or 7d. Give all nodes the same value (24h)."`
}

// reserve is the value of engine.Config.DiskReserve: a number of bytes, or -1 for no reserve.
type reserve int64

func (r *reserve) UnmarshalText(text []byte) error {
	s := strings.TrimSpace(string(text))
	size, negative := strings.CutPrefix(s, "-")
	n, err := humanize.ParseBytes(size)
	switch {
	case err != nil || n > math.MaxInt64:
		return fmt.Errorf("%q is not a size: want e.g. 2GiB, or 0 for no reserve", s)
	case n == 0 || negative:
		*r = -1
	default:
		*r = reserve(n)
	}
	return nil
}

// period is the value of engine.Config.ArchiveAfter: a duration, or -1 to never archive.
type period time.Duration

func (p *period) UnmarshalText(text []byte) error {
	s := strings.ToLower(strings.TrimSpace(string(text)))
	if s == "off" || s == "never" {
		*p = -1
		return nil
	}
	var d cli.Period
	if d.UnmarshalText(text) != nil {
		return fmt.Errorf("%q is not a duration: want e.g. 30d, 12h or off", strings.TrimSpace(string(text)))
	}
	*p = period(max(d, 1)) // at least 1 ns, because 0 selects the default in engine.Config
	return nil
}
