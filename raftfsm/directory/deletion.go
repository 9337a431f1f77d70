package directory

import (
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// RemoveEvent removes an event that its group has deleted, which frees its id and its share of the quota.
type RemoveEvent struct {
	ID        string
	Placement [16]byte // the event's nonce
	Key       [16]byte // hash of the request's idempotency key; zero: none
}

var opRemoveEvent = opcode.Define[RemoveEvent](opcode.Op{Number: 84, Since: shard.IsolationVersion})

func (*RemoveEvent) Op() *opcode.Op { return opRemoveEvent }

// Fields encodes or decodes the command.
func (c *RemoveEvent) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &c.ID, math.MaxUint8)
	f.Array(c.Placement[:])
	f.Array(c.Key[:])
}

// apply is idempotent, and leaves a later event with the same id alone.
func (c *RemoveEvent) apply(d *Directory, now int64, out *shard.Result) {
	l := d.Listed(c.ID)
	out.Replayed = l == nil || l.Nonce != c.Placement
	if out.Replayed {
		return
	}

	d.addDeletion(Deletion{Venue: l.Venue(), Key: c.Key, At: now, EventID: l.ID, Epoch: l.mustPlacement().Create.Epoch})
	at := d.byID[l.ID]
	d.events = slices.Concat(d.events[:at], d.events[at+1:]) // a snapshot in progress may still read the slice
	delete(d.byID, l.ID)
	d.eventsSum -= l.mustPlacement().sum() + l.sum()
	d.changes.Add(l.ID)
	for ; at < len(d.events); at++ {
		d.byID[d.events[at].ID] = at
	}

	d.load[l.Group]--
	count(d.totals, l, -1)
	d.removed[l.Group]++
	unindex(d.byVenue, l.Venue(), l.ID)
	unindex(d.series, l.Series, l.ID)

	var sums shard.Sums
	for _, use := range l.Charts {
		sums = append(sums, use.Sum, use.Plan)
	}
	d.charts.Drop(d.unused(sums)...)
}

func unindex(index map[string][]string, name, eventID string) {
	index[name] = slices.DeleteFunc(index[name], func(id string) bool { return id == eventID })
	if len(index[name]) == 0 {
		delete(index, name)
	}
}

// Deletion records that an event, a chart or a draft was deleted, for as long as idempotency keys are kept. So a retried deletion
// spares something new with the same id, and a retried creation brings nothing back.
type Deletion struct {
	Venue   string
	Key     [16]byte // hash of the deletion's idempotency key; zero: none
	At      int64    // unix ms
	EventID string   // empty for a chart or a draft
	Epoch   [16]byte // identifies the request that created the event, or that first saved the draft
}

var opDeletion = opcode.Define[Deletion](opcode.Op{Number: 85, Since: shard.IsolationVersion, SnapshotOnly: true})

func (*Deletion) Op() *opcode.Op { return opDeletion }

func (r *Deletion) Fields(f *fields.Fields) {
	fields.Blob(f, fields.Len8, &r.Venue, math.MaxUint8)
	f.Array(r.Key[:])
	fields.Fixed64(f, &r.At)
	fields.Blob(f, fields.Len8, &r.EventID, math.MaxUint8)
	f.Array(r.Epoch[:])
}

// RestoreDeletion adds a deletion from a snapshot.
func (d *Directory) RestoreDeletion(r Deletion) { d.deletions = append(d.deletions, r) }

func (d *Directory) addDeletion(r Deletion) { d.deletions = append(d.recentDeletions(r.At), r) }

func (d *Directory) recentDeletions(now int64) []Deletion {
	old := 0
	for old < len(d.deletions) && d.deletions[old].At+inventory.Retention <= now {
		old++
	}
	return d.deletions[old:]
}

// HasDeleted reports whether a recent deletion was made with this hash of an idempotency key. Read-only.
func (d *Directory) HasDeleted(now int64, key [16]byte) bool {
	return key != [16]byte{} && slices.ContainsFunc(d.recentDeletions(now), func(r Deletion) bool { return r.Key == key })
}

func (d *Directory) wasDeleted(now int64, c *shard.CreateEvent) bool {
	return slices.ContainsFunc(d.recentDeletions(now), func(r Deletion) bool { return r.Epoch == c.Epoch && r.EventID == c.ID })
}

// ErrGroupFull means that the group for a new event has no numbers left.
var ErrGroupFull = fmt.Errorf("%w: the group of the event's series, or every group, has reached its limit of %d events, deleted ones included",
	inventory.ErrBadRequest, shard.MaxEvents)

// Tombstones stores in a snapshot how many events a group has deleted. They still count towards shard.MaxEvents.
type Tombstones struct{ Group, Count uint32 }

var opTombstones = opcode.Define[Tombstones](opcode.Op{Number: 126, Since: shard.IsolationVersion, SnapshotOnly: true})

func (*Tombstones) Op() *opcode.Op { return opTombstones }

func (r *Tombstones) Fields(f *fields.Fields) {
	fields.Fixed32(f, &r.Group)
	fields.Fixed32(f, &r.Count)
}

// RestoreTombstones sets a group's number from a snapshot. It returns false if there is no such group.
func (d *Directory) RestoreTombstones(r Tombstones) bool {
	if r.Group == 0 || int64(r.Group) > int64(d.groups) {
		return false
	}
	d.removed[r.Group] = r.Count
	return true
}

func (d *Directory) freezeTombstones() (list []Tombstones) {
	for group, n := range d.removed {
		if n > 0 {
			list = append(list, Tombstones{uint32(group), n})
		}
	}
	return list
}
