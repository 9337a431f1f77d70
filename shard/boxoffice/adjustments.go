package boxoffice

import (
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// An event's history of adjustments is bounded by size and not by age, because a stock never ends. Its weight counts deltas, of about 16
// bytes each.
const (
	maxHistoryWeight = 1 << 20
	recordWeight     = 16 // of a record without its deltas
)

// AreaDelta is a change of an area's capacity.
type AreaDelta struct {
	Area  uint32
	Delta int64
}

func (d *AreaDelta) list(f *fields.Fields) {
	f.U32(&d.Area)
	f.I64(&d.Delta)
}

// Adjustment is a delivery, a write-off or a stocktake in an event's history.
type Adjustment struct {
	At     int64       // unix ms
	Deltas []AreaDelta // ascending by area; empty once the record has dropped out of the history
	Reason string
	By     string
	Key    inventory.Key
}

// Fields implements [fields.Value].
func (r *Adjustment) Fields(f *fields.Fields) {
	f.I64(&r.At)
	fields.List(f, &r.Deltas, seating.MaxPlanAreas, func(f *fields.Fields, d *AreaDelta) { d.list(f) })
	f.Text(&r.Reason, inventory.MaxReasonLen)
	f.Text(&r.By, shard.MaxByLen)
	key(f, &r.Key)
}

func (r *Adjustment) isDropped() bool { return len(r.Deltas) == 0 }
func (r *Adjustment) weight() int     { return recordWeight + len(r.Deltas) }

func (r *Adjustment) keptUntil() int64 {
	if r.isDropped() {
		return 0
	}
	return never
}

// adjustments derives all its fields from the ledger. The records from oldest on are not dropped.
type adjustments struct {
	ledger[Adjustment]
	oldest uint32 // 0 while there is no record
	weight int
	byKey  map[[16]byte]uint32
}

func (h *adjustments) init() {
	h.ledger = newLedger(frameAdjustments, h.index, nil)
}

// index counts a record. Records arrive in order, and are stored again only to drop them.
func (h *adjustments) index(n uint32, r *Adjustment) {
	if r.isDropped() {
		return
	}
	if h.oldest == 0 {
		h.oldest = n
		h.byKey = make(map[[16]byte]uint32)
	}
	h.weight += r.weight()
	if !r.Key.IsZero() {
		h.byKey[r.Key.Hash] = n
	}
}

// append returns the keys of the records that it has dropped to make room.
func (h *adjustments) append(gen uint64, r Adjustment) (dropped []inventory.Key) {
	h.add(gen, r)
	for ; h.weight > maxHistoryWeight; h.oldest++ {
		old := h.get(h.oldest)
		h.weight -= old.weight()
		if h.byKey[old.Key.Hash] == h.oldest {
			delete(h.byKey, old.Key.Hash)
			dropped = append(dropped, old.Key)
		}
		h.put(gen, h.oldest, Adjustment{})
	}
	return dropped
}

func (h *adjustments) withKey(key *inventory.Key) *Adjustment { return h.get(h.byKey[key.Hash]) }

func (h *adjustments) check(e *inventory.Event) error {
	for n, r := range h.all() {
		if r.isDropped() != (n < h.oldest) {
			return fmt.Errorf("adjustment %d is out of place in a history that begins at %d", n, h.oldest)
		}
		for _, d := range r.Deltas {
			if int(d.Area) >= e.Areas() {
				return fmt.Errorf("adjustment %d is for area %d of %d", n, d.Area, e.Areas())
			}
		}
	}
	return nil
}

// Adjustments returns the numbers of the oldest and the newest adjustment that an event remembers, or zeros. Read-only.
func (o *Office) Adjustments(event uint32) (oldest, newest uint32) {
	h := &o.read(event).adjustments
	return h.oldest, h.last()
}

// Adjustment returns one of the records that Adjustments has named. Callers must not change it. Read-only.
func (o *Office) Adjustment(event, n uint32) *Adjustment { return o.read(event).adjustments.get(n) }
