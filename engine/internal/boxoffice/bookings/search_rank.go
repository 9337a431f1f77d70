package bookings

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/shard"
)

type location struct {
	group         int
	event, number uint32
}

func locationOf(r records.Ref) location { return location{r.Event.Group, r.Event.No, r.Number} }

// rank is a booking's sort key. Results are in descending order.
type rank struct {
	exact uint8 // 1 for an exact match, or 0
	at    int64 // unix ms; see sortTime
	location
}

// aboveAll is the rank at which the first page starts.
var aboveAll = rank{exact: 2}

func (a rank) compare(b rank) int {
	return cmp.Or(cmp.Compare(a.exact, b.exact), cmp.Compare(a.at, b.at), cmp.Compare(a.group, b.group), cmp.Compare(a.event, b.event), cmp.Compare(a.number, b.number))
}

// cursorLen is the length of an encoded rank, whose fields are exact, group, at, event and number, in that order.
const cursorLen = 1 + 1 + 8 + 4 + 4

// cursor encodes the rank so that it is valid only for the query that list identifies.
func (a rank) cursor(list []string) string {
	b := []byte{a.exact, byte(a.group)}
	b = binary.BigEndian.AppendUint64(b, uint64(a.at))
	b = binary.BigEndian.AppendUint32(b, a.event)
	b = binary.BigEndian.AppendUint32(b, a.number)
	return publicid.SealPosition(b, list...)
}

func parseCursor(text string, list []string) (rank, error) {
	if text == "" {
		return aboveAll, nil
	}
	b, valid := publicid.OpenPosition(text, list...)
	if !valid || len(b) != cursorLen {
		return aboveAll, input.ErrCursor
	}
	return rank{
		exact:    b[0],
		at:       int64(binary.BigEndian.Uint64(b[2:])),
		location: location{group: int(b[1]), event: binary.BigEndian.Uint32(b[10:]), number: binary.BigEndian.Uint32(b[14:])},
	}, nil
}

// lateSales is how long after the end of its sale an event's bookings still sort by their own times, in milliseconds.
const lateSales = 24 * 60 * 60 * 1000

// maxSortTime bounds an event's sortTime without loading the event, so a search can skip old events cheaply.
func maxSortTime(event shard.EventFacts) int64 {
	if event.OffsaleAt == 0 {
		return math.MaxInt64
	}
	return event.OffsaleAt + lateSales
}

// sortTime returns the time by which a booking is sorted. Within an event it grows with the booking's number.
func sortTime(event shard.EventFacts, bookedAt int64) int64 { return min(bookedAt, maxSortTime(event)) }

type topRanks struct {
	want  int
	ranks []rank // descending, after trim
}

func (b *topRanks) trim() {
	slices.SortFunc(b.ranks, func(x, y rank) int { return y.compare(x) })
	b.ranks = b.ranks[:min(len(b.ranks), b.want)]
}

// excludes reports whether r cannot be among the results. Call trim first.
func (b *topRanks) excludes(r rank) bool {
	return len(b.ranks) >= b.want && r.compare(b.ranks[b.want-1]) < 0
}
