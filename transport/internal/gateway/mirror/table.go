package mirror

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine"
)

var errMalformed = errors.New("mirror: the upstream's response is malformed")

// pageSeats is how many seats a search for changes skips at once.
const pageSeats = 256

const (
	statusBits   = 2
	statusMask   = 1<<statusBits - 1
	seatsPerByte = 8 / statusBits
)

// table holds the seats and areas of one epoch of an event. Only the follower changes it. A seat's or area's version is an upper
// bound: at least that of its last change, and at most the table's. So a delta since any version, even one that this mirror never
// had, includes all that has changed.
type table struct {
	*layout
	eventID, epoch string
	version        atomic.Uint64 // written under mu

	mu       sync.RWMutex
	packed   []byte   // two bits of status for each seat
	versions []uint64 // by seat
	pages    []uint64 // for each run of pageSeats seats, the greatest of their versions
	areas    []Area
}

func newTable(eventID string, l *layout, res *SeatsResponse) (*table, error) {
	seats := l.index.Len()
	t := &table{
		layout: l, eventID: eventID, epoch: res.Epoch, packed: res.Snapshot.Packed, areas: res.Areas,
		versions: make([]uint64, seats), pages: make([]uint64, (seats+pageSeats-1)/pageSeats),
	}
	if len(t.packed) != (seats+seatsPerByte-1)/seatsPerByte || len(t.areas) > len(l.index.Areas()) {
		return nil, errMalformed
	}
	t.version.Store(res.Version)

	rest := res.Snapshot.Versions
	for i := range t.versions {
		v, n := binary.Uvarint(rest)
		if n <= 0 {
			return nil, errMalformed
		}
		t.versions[i] = v
		t.pages[i/pageSeats] = max(v, t.pages[i/pageSeats])
		rest = rest[n:]
	}
	return t, nil
}

func (t *table) cursor() engine.Cursor {
	return engine.Cursor{Epoch: t.epoch, Version: t.version.Load()}
}

// apply applies a delta completely or not at all. It ignores the response of an upstream that lags.
func (t *table) apply(res *SeatsResponse) error {
	if res.Version <= t.version.Load() {
		return nil
	}
	seats, ok := decodeChanges(res.Changed, len(t.versions))
	if !ok || slices.ContainsFunc(res.Areas, func(a Area) bool { return int(a.Index) >= len(t.areas) }) {
		return errMalformed
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range seats {
		index := c.Seat / seatsPerByte
		shift := statusBits * (c.Seat % seatsPerByte)
		t.packed[index] = t.packed[index]&^(statusMask<<shift) | byte(c.Status)<<shift
		t.versions[c.Seat] = res.Version
		t.pages[c.Seat/pageSeats] = res.Version
	}
	for _, a := range res.Areas {
		t.areas[a.Index] = a
	}
	t.version.Store(res.Version)
	return nil
}

func encodeChanges(seats []engine.SeatChange) []byte {
	out := make([]byte, 0, 2*len(seats))
	last := uint32(0)
	for _, c := range seats {
		out = binary.AppendUvarint(out, uint64(c.Seat-last)<<statusBits|uint64(c.Status))
		last = c.Seat
	}
	return out
}

func decodeChanges(data []byte, seats int) (out []engine.SeatChange, ok bool) {
	for seat := uint64(0); len(data) > 0; {
		v, n := binary.Uvarint(data)
		seat += v >> statusBits
		if n <= 0 || seat >= uint64(seats) {
			return nil, false
		}
		out = append(out, engine.SeatChange{Seat: uint32(seat), Status: engine.SeatStatus(v & statusMask)})
		data = data[n:]
	}
	return out, true
}

func (t *table) seatMap(withVersions bool) *engine.SeatMap {
	t.mu.RLock()
	defer t.mu.RUnlock()
	m := &engine.SeatMap{
		EventID: t.eventID, Epoch: t.epoch, Version: t.version.Load(), Seats: len(t.versions), Packed: slices.Clone(t.packed), Chart: t.index,
	}
	for _, a := range t.areas {
		m.Areas = append(m.Areas, a.AreaCount)
	}
	if withVersions {
		m.Versions = slices.Clone(t.versions)
		m.AreaVersions = make([]uint64, len(t.areas))
		for i, a := range t.areas {
			m.AreaVersions[i] = a.Version
		}
	}
	return m
}

func (t *table) changes(since []uint64) (engine.Changes, error) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	out := engine.Changes{Epoch: t.epoch, Version: t.version.Load(), Deltas: make([]engine.Delta, len(since))}
	for i, from := range since {
		if from > out.Version {
			return engine.Changes{}, fmt.Errorf("%w: event %s is at version %d, not at %d", engine.ErrEpochChanged, t.eventID, out.Version, from)
		}
		out.Deltas[i] = t.delta(from)
	}
	return out, nil
}

// delta returns the changes since a version. The caller holds mu.
func (t *table) delta(from uint64) engine.Delta {
	d := engine.Delta{From: from, To: t.version.Load()}
	m := engine.SeatMap{Packed: t.packed}
	for page, newest := range t.pages {
		if newest <= from {
			continue
		}
		for i := page * pageSeats; i < min((page+1)*pageSeats, len(t.versions)); i++ {
			if t.versions[i] > from {
				d.Seats = append(d.Seats, engine.SeatChange{Seat: uint32(i), Status: m.Status(i)})
			}
		}
	}
	for i, a := range t.areas {
		if a.Version > from {
			d.Areas = append(d.Areas, engine.AreaFree{Index: uint32(i), Free: a.Free})
		}
	}
	return d
}

func (t *table) available(seats []uint32) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	m := engine.SeatMap{Packed: t.packed}
	return !slices.ContainsFunc(seats, func(s uint32) bool { return m.Status(int(s)) != engine.SeatAvailable })
}
