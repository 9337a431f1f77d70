package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// DeleteEvent deletes an event without bookings, with its holds, its file and the charts that no other event needs. The directory
// removes the event afterwards.
type DeleteEvent struct {
	ID        string
	Placement [16]byte // distinguishes the event from a later one with the same id
	Key       [16]byte // hash of the request's idempotency key, kept for the later command to the directory
}

var opDeleteEvent = opcode.Define[DeleteEvent](opcode.Op{Number: 50, Since: shard.IsolationVersion, Office: true})

func (*DeleteEvent) Op() *opcode.Op { return opDeleteEvent }

// Fields implements [fields.Value].
func (c *DeleteEvent) Fields(f *fields.Fields) {
	f.Text(&c.ID, inventory.MaxEventIDLen)
	f.Raw(c.Placement[:])
	f.Raw(c.Key[:])
}

// apply sets out.Event. It is idempotent. Errors: shard.ErrUnknownEvent, shard.ErrEventInUse.
func (c *DeleteEvent) apply(o *Office, now int64, out *shard.Result) {
	out.Event, out.Replayed = o.seats.FindDeleted(c.ID, c.Placement)
	if out.Replayed {
		return
	}

	event, found := o.seats.Find(c.ID)
	out.Event = event
	if !found {
		out.Err = shard.ErrUnknownEvent
		return
	}
	o.seats.EndExpired(now, event)
	if out.Err = o.seats.RefuseDeletion(now, event); out.Err != nil {
		return
	}

	// RefuseDeletion finds active renewals as bundles, but a renewal of only one event is in no bundle.
	for _, h := range o.seats.Event(event).Holds() {
		if h.Renewal() && h.State() == inventory.HoldHeld {
			out.Err = shard.ErrHasBundles
			return
		}
	}

	charts := o.appendCharts(nil, event)
	o.seats.DeleteEvent(now, event, c.Placement, c.Key[:])

	if o.slot(event) != (slot{}) {
		o.seats.ForgetOffers(event)
		o.dropFile(event)
	} else if o.seats.HasAdmissionNews(event) {
		o.seats.ForgetOffers(event)
	}
	o.seats.DropCharts(o.unused(charts)...)
	o.changed = append(o.changed, event)
}

// dropFile removes an event's file and trims empty slots from the end, so that o.slots is the same as on a replica restored from
// a snapshot.
func (o *Office) dropFile(event uint32) {
	o.setSlot(event, slot{})
	for n := len(o.slots); n > 0 && o.slots[n-1] == (slot{}); n-- {
		o.slots = o.slots[:n-1]
	}
}

// Deletion returns the command that has deleted the event with this id and placement. Read-only.
func (o *Office) Deletion(id string, placement [16]byte) (c DeleteEvent, deleted bool) {
	event, deleted := o.seats.FindDeleted(id, placement)
	if deleted {
		c.ID = id
		c.Placement = placement
		copy(c.Key[:], o.seats.Meta(event)) // a deleted event keeps the key in place of its settings
	}
	return c, deleted
}

// DropCharts removes charts and plans from the group, except for those that an event needs.
type DropCharts struct{ Sums shard.Sums }

var opDropCharts = opcode.Define[DropCharts](opcode.Op{Number: 51, Since: shard.IsolationVersion, Office: true})

func (*DropCharts) Op() *opcode.Op            { return opDropCharts }
func (c *DropCharts) Fields(f *fields.Fields) { c.Sums.Fields(f) }

func (c *DropCharts) apply(o *Office, _ int64, _ *shard.Result) {
	o.seats.DropCharts(o.unused(slices.Clone(c.Sums))...)
}

// UnusedCharts returns the group's charts and plans that no event uses. Read-only.
func (o *Office) UnusedCharts() shard.Sums { return o.unused(o.seats.Charts.Sums()) }

// unused returns the sums that no event needs, in the memory of sums.
func (o *Office) unused(sums shard.Sums) shard.Sums {
	used := make(map[[32]byte]bool)
	var buf shard.Sums
	for event := range uint32(o.seats.Events()) {
		buf = o.appendCharts(buf[:0], event)
		for _, sum := range buf {
			used[sum] = true
		}
	}
	return slices.DeleteFunc(sums, func(sum [32]byte) bool { return used[sum] })
}

// appendCharts appends the charts and plans that an event needs, without reading the archive.
func (o *Office) appendCharts(sums shard.Sums, event uint32) shard.Sums {
	present := o.seats.ChartsOf(event)
	sums = append(sums, present[:]...)
	if a := o.slot(event).archived; a != nil {
		return append(sums, a.pastCharts...)
	}
	return o.read(event).header.settings.appendCharts(sums)
}

func (r *settings) appendCharts(sums shard.Sums) shard.Sums {
	for i, p := range r.Past {
		if i == 0 || p.Plan != r.Past[i-1].Plan || p.Chart != r.Past[i-1].Chart {
			sums = append(sums, p.Chart, p.Plan)
		}
	}
	return sums
}
