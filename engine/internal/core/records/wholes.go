package records

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Corrections holds what a list that was read from one event's records may have got wrong, by the records' booking ids. A booking of
// one event has no entry. Call Note under the group's lock, and Read afterwards.
type Corrections map[string]*Correction

// Correction is what only the other events of a booking may know.
type Correction struct {
	Record    Ref
	Code      string
	Cancelled bool
	Order     Order

	keys map[string]uint32 // by ticket id
}

// Note returns the correction of record n, or nil if it needs none.
func (c Corrections) Note(v txn.View, n uint32) *Correction {
	if v.Inventory().Booking(n).Bundle == 0 {
		return nil
	}
	id := v.BookingID(n)
	if c[id] == nil {
		c[id] = &Correction{Record: Ref{v.Event, n}, keys: make(map[string]uint32)}
	}
	return c[id]
}

// NoteTicket prepares NameOn for a ticket of the record. c may be nil.
func (c *Correction) NoteTicket(id string, key uint32) {
	if c != nil {
		c.keys[id] = key
	}
}

// NameOn returns the attendee of a noted ticket, or "".
func (c *Correction) NameOn(ticketID string) string { return c.Order.NameOn(c.keys[ticketID]) }

func (c Corrections) Read(ctx context.Context) (err error) {
	for _, correction := range c {
		correction.Cancelled, err = CancelledElsewhere(ctx, correction.Record)
		if err != nil {
			return err
		}
		correction.Code, err = Code(ctx, correction.Record)
		if err != nil {
			return err
		}
		correction.Order, err = OrderOf(ctx, correction.Record)
		if err != nil {
			return err
		}
	}
	return nil
}

// Wholes collects holds and bookings of one group, in order to visit their parts in other events. The zero value is empty.
type Wholes struct{ bundles []uint32 }

func (w *Wholes) AddHold(h inventory.Hold) { w.add(h.Bundle()) }

func (w *Wholes) AddBooking(b *inventory.Booking) { w.add(b.Bundle) }

func (w *Wholes) add(bundle uint32) {
	if bundle != 0 {
		w.bundles = append(w.bundles, bundle)
	}
}

// EachPart calls fn with the parts of those holds and bookings that have several, under the lock of each part's group. The records
// were added from group. view reads a group's state, so that a restore can pass state that no replica has yet.
func (w *Wholes) EachPart(group int, view func(group int, fn func(*boxoffice.Office)) error, fn func(group int, p shard.Part)) error {
	for _, n := range w.bundles {
		var b shard.BundleInfo
		if err := view(group, func(o *boxoffice.Office) { b, _ = o.Seats().Bundle(n) }); err != nil {
			return err
		}
		if err := homeOf(group, &b).eachPart(view, fn); err != nil {
			return err
		}
	}
	return nil
}

// eachPart visits the home first. Its record names the other groups, and only their own records have their parts' bookings.
func (h Home) eachPart(view func(int, func(*boxoffice.Office)) error, fn func(group int, p shard.Part)) error {
	groups := []int{h.Group}
	for i := 0; i < len(groups); i++ {
		group := groups[i]
		if err := view(group, func(o *boxoffice.Office) {
			var b shard.BundleInfo
			if group == h.Group {
				b, _ = o.Seats().Bundle(h.bundle)
			} else {
				b, _ = o.Seats().JoinedBundle(shard.Txn{Home: uint16(h.Group), Bundle: h.bundle})
			}
			for _, p := range b.Parts {
				if p.Group == 0 {
					fn(group, p)
				} else if !slices.Contains(groups, int(p.Group)) {
					groups = append(groups, int(p.Group))
				}
			}
		}); err != nil {
			return err
		}
	}
	return nil
}
