package shard

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// Chart is a seat map in the log, as an opaque document. The state machine needs only its number of seats.
//
// A chart has two checksums, because two releases may pack the same document into different bytes: Sum identifies the chart, and
// Blob verifies the bytes.
type Chart struct {
	Sum   [32]byte // identity: SHA-256 of the canonical document
	Blob  [32]byte // SHA-256 of Data when complete
	Seats uint32
	Size  uint32 // bytes of Data when complete
	Data  []byte // the packed document; chunks are appended, written bytes never change
}

// Complete reports whether all bytes have arrived and were verified.
func (c *Chart) Complete() bool { return len(c.Data) == int(c.Size) }

// Charts stores the charts of a log, in the order of their first chunks.
type Charts struct {
	list  []*Chart
	bySum map[[32]byte]int
}

// ErrBadChunk means that a chunk does not continue the bytes that have arrived, or that the document has
// another checksum than announced.
var ErrBadChunk = errors.New("usher: the chart's bytes are out of order or do not match its checksum")

// ChartChunk is one chunk of a chart's document, which can be too large for one log entry. The first chunk (Offset 0) announces
// the chart. Duplicates are ignored, so a sender may retry.
type ChartChunk struct {
	Sum, Blob [32]byte
	Seats     uint32
	Size      uint32 // bytes of the whole packed document
	Offset    uint32
	Data      []byte
}

// ChunkBytes is the largest size of ChartChunk.Data.
const ChunkBytes = 64 << 10

var opChartChunk = opcode.Define[ChartChunk](opcode.Op{Number: 9, Since: 1})

func (*ChartChunk) Op() *opcode.Op { return opChartChunk }

func (c *ChartChunk) Fields(f *fields.Fields) {
	f.Array(c.Sum[:])
	f.Array(c.Blob[:])
	fields.Fixed32(f, &c.Seats)
	fields.Fixed32(f, &c.Size)
	fields.Fixed32(f, &c.Offset)
	fields.Blob(f, fields.Len32, &c.Data, ChunkBytes)
}

func (c *ChartChunk) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	out.Err = s.PutChart(c)
}

// Get returns the chart with this identity, complete or not, or nil.
func (c *Charts) Get(sum [32]byte) *Chart {
	if i, ok := c.bySum[sum]; ok {
		return c.list[i]
	}
	return nil
}

// Len returns the number of charts.
func (c *Charts) Len() int { return len(c.list) }

// Put adds a chunk to its chart.
func (c *Charts) Put(chunk *ChartChunk) error {
	hasValidSize := chunk.Size > 0 && chunk.Size <= MaxChartBytes
	isWithinDocument := uint64(chunk.Offset)+uint64(len(chunk.Data)) <= uint64(chunk.Size)
	if chunk.Seats > seating.MaxSeats || !hasValidSize || !isWithinDocument {
		return inventory.ErrBadRequest
	}

	old := c.Get(chunk.Sum)
	if old != nil && old.Complete() {
		return nil
	}
	if old == nil || old.Blob != chunk.Blob {
		// A new chart, or the same chart packed by another version of Usher: start over.
		old = &Chart{Sum: chunk.Sum, Blob: chunk.Blob, Seats: chunk.Seats, Size: chunk.Size}
	}

	have := uint32(len(old.Data))
	isDuplicate := have > 0 && chunk.Offset+uint32(len(chunk.Data)) <= have
	if isDuplicate {
		return nil
	}
	if chunk.Offset != have || chunk.Size != old.Size || chunk.Seats != old.Seats {
		return ErrBadChunk
	}

	next := *old
	next.Data = append(old.Data, chunk.Data...) // a snapshot may be reading old.Data, whose bytes an append leaves alone
	if next.Complete() && sha256.Sum256(next.Data) != next.Blob {
		c.Drop(chunk.Sum)
		return ErrBadChunk
	}
	c.set(&next)
	return nil
}

func (c *Charts) set(ch *Chart) {
	if i, ok := c.bySum[ch.Sum]; ok {
		c.list[i] = ch
		return
	}
	if c.bySum == nil {
		c.bySum = make(map[[32]byte]int)
	}
	c.bySum[ch.Sum] = len(c.list)
	c.list = append(c.list, ch)
}

// Drop removes the charts with these sums, if there are any. The others keep their order.
func (c *Charts) Drop(sums ...[32]byte) {
	for _, sum := range sums {
		delete(c.bySum, sum)
	}
	c.list = slices.DeleteFunc(c.list, func(ch *Chart) bool {
		_, stays := c.bySum[ch.Sum]
		return !stays
	})
	for i, ch := range c.list {
		c.bySum[ch.Sum] = i
	}
}

// Sums is a list of the hashes that identify charts and plans.
type Sums [][32]byte

// MaxSums is the length of the longest Sums in a command.
const MaxSums = 1_000

// Fields lists the sums.
func (s *Sums) Fields(f *fields.Fields) {
	fields.List(f, (*[][32]byte)(s), MaxSums, func(f *fields.Fields, sum *[32]byte) { f.Raw(sum[:]) })
}

// Sums returns the sums of all charts, complete or not.
func (c *Charts) Sums() Sums {
	sums := make(Sums, len(c.list))
	for i, ch := range c.list {
		sums[i] = ch.Sum
	}
	return sums
}

// Freeze returns the list of charts as it is now; it stays valid while c changes.
func (c *Charts) Freeze() []*Chart { return append([]*Chart(nil), c.list...) }

// RestoreCharts rebuilds Charts from a list that Freeze returned.
func RestoreCharts(list []*Chart) (Charts, error) {
	var c Charts
	for _, ch := range list {
		if c.Get(ch.Sum) != nil || len(ch.Data) > int(ch.Size) || ch.Seats > seating.MaxSeats {
			return Charts{}, ErrBadChunk
		}
		if ch.Complete() {
			if sum := sha256.Sum256(ch.Data); !bytes.Equal(sum[:], ch.Blob[:]) {
				return Charts{}, ErrBadChunk
			}
		}
		c.set(ch)
	}
	return c, nil
}
