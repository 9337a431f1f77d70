package tickets

import (
	"encoding/binary"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// maxScanned is how many bookings one page checks for changes, and maxSearched how many orders a search compares.
const (
	maxScanned  = 1 << 16
	maxSearched = 2000
)

// Pass goes once through an event's bookings, page by page, and finds those that have changed since the pass before. Each page
// may be read on another node.
type Pass struct {
	Reset bool // it has begun again with all bookings, so the reader must forget what it has
	Done  bool

	at passPosition
}

// passPosition is the content of a cursor.
type passPosition struct {
	Epoch   [16]byte
	Since   uint64 // the reader has all changes up to this place in the feed; 0: nothing
	Until   uint64 // the end of the feed on the node that was furthest behind in this pass
	Booking uint32 // the last one that this pass has checked; 0: it has not begun
}

// Resume returns the pass that a cursor of [Pass.Cursor] continues, or the first one.
func Resume(v txn.View, cursor string) (*Pass, error) {
	p := new(Pass)
	if cursor != "" {
		b, ok := publicid.OpenPosition(cursor, "door list", v.ID)
		if _, err := binary.Decode(b, binary.BigEndian, &p.at); !ok || err != nil {
			return nil, input.ErrCursor
		}
	}
	if epoch := v.Inventory().Epoch(); cursor == "" || p.at.Epoch != epoch {
		p.Reset, p.at = true, passPosition{Epoch: epoch}
	}
	if end := v.Seats().FeedEnd(); p.at.Booking == 0 || end < p.at.Until {
		p.at.Until = end
	}
	return p, nil
}

// Changed yields the changed bookings of one page, until the caller has enough.
func (p *Pass) Changed(v txn.View, yield func(booking uint32) (more bool)) {
	ev := v.Inventory()
	for scanned, more := 0, true; more && p.at.Booking < ev.Bookings() && scanned < maxScanned; scanned++ {
		if p.at.Booking++; p.wants(v, p.at.Booking) {
			more = yield(p.at.Booking)
		}
	}
	if p.Done = p.at.Booking >= ev.Bookings(); p.Done {
		p.at = passPosition{Epoch: p.at.Epoch, Since: p.at.Until}
	}
}

func (p *Pass) wants(v txn.View, n uint32) bool {
	b := v.Inventory().Booking(n)
	changed := b.Seq > p.at.Since
	switch {
	case p.at.Since == 0:
		changed = b.State == inventory.BookingBooked
	case !changed && b.Bundle != 0: // the feed has the changes of a multi-event booking under its first event
		lead := Lead(v, n)
		changed = v.Seats().Event(lead.Event).Booking(lead.Booking).Seq > p.at.Since
	}
	return changed && v.Seats().PaidFor(v.No, n) == 0
}

// Cursor returns the position of the next page or, once the pass is done, of the next pass.
func (p *Pass) Cursor(v txn.View) string {
	b, _ := binary.Append(nil, binary.BigEndian, &p.at) // it fails only for types of no fixed size
	return publicid.SealPosition(b, "door list", v.ID)
}

// Lead returns the record that has a booking's order: for a multi-event booking that of its first event, if that is in this group.
func Lead(v txn.View, booking uint32) boxoffice.OrderAt {
	if b, ok := v.Seats().Bundle(v.Inventory().Booking(booking).Bundle); ok && b.Home == 0 && b.Parts[0].Booking != 0 {
		return boxoffice.OrderAt{Event: b.Parts[0].Event, Booking: b.Parts[0].Booking}
	}
	return boxoffice.OrderAt{Event: v.No, Booking: booking}
}

// Named yields the uncancelled bookings with a name, the buyer's or an attendee's, until the caller has enough.
func Named(v txn.View, name string, yield func(booking uint32) (more bool)) {
	q := boxoffice.OrderQuery{Name: name, After: boxoffice.OrderAt{Event: v.No}, Budget: maxSearched, Reaches: func(id string) bool { return id == v.ID }}
	for _, found := range v.Office.FindOrders(&q, nil) {
		if v.Inventory().Booking(found.Booking).State == inventory.BookingBooked && !yield(found.Booking) {
			return
		}
	}
}

// DisplayNames returns what buyers see in place of the names of sections and the ids of areas, where that differs.
func DisplayNames(c *chart.Chart) (sections, areas map[string]string) {
	sections, areas = make(map[string]string), make(map[string]string)
	for _, s := range c.Sections {
		if s.DisplayName != "" || s.Unnamed {
			sections[s.Name] = s.DisplayName
		}
	}
	for _, a := range c.Areas {
		if a.Name != "" && a.Name != a.AreaID {
			areas[a.AreaID] = a.Name
		}
	}
	return sections, areas
}
