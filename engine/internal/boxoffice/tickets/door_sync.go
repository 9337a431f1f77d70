package tickets

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/binary"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file keeps a scanner's copy of the door list up to date: the first pass returns all valid bookings, and each later one
// only those that have changed.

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

// passPosition is where a pass stands.
type passPosition struct {
	Epoch   [16]byte
	First   bool   // the reader has nothing, and needs all valid bookings
	Since   uint64 // unless First: the reader has all changes up to this sequence number of the feed
	Until   uint64 // Since of the next pass: the event's last change when this one began, or less if a node lagged
	Booking uint32 // the last one that this pass has checked; 0: it has not begun
}

// passCursor is the content of a cursor.
type passCursor struct {
	Epoch   [16]byte
	First   bool
	Keyed   bool     // the feed had its encryption key when the cursor was made
	Places  [16]byte // Since and Until, encrypted: the feed also counts the changes of other organizers
	Booking uint32
}

func cursorCipher(key shard.FeedKey) cipher.Block {
	own := sha256.Sum256(append([]byte("door list"), key.Secret[:]...))
	block, _ := aes.NewCipher(own[:]) // the size is valid
	return block
}

// Resume returns the pass that a cursor of [Pass.Cursor] continues, or the first one.
func Resume(v txn.View, cursor string) (*Pass, error) {
	var c passCursor
	if cursor != "" {
		b, ok := publicid.OpenPosition(cursor, "door list", v.ID)
		if _, err := binary.Decode(b, binary.BigEndian, &c); !ok || err != nil {
			return nil, input.ErrCursor
		}
	}
	key, epoch := v.Seats().FeedKey(), v.Inventory().Epoch()
	p := &Pass{Reset: cursor == "" || c.Epoch != epoch || c.Keyed == key.IsZero(), at: passPosition{Epoch: epoch, First: true}}
	if !p.Reset {
		cursorCipher(key).Decrypt(c.Places[:], c.Places[:])
		p.at = passPosition{epoch, c.First, binary.BigEndian.Uint64(c.Places[:]), binary.BigEndian.Uint64(c.Places[8:]), c.Booking}
	}
	if p.at.Booking == 0 || v.Seats().FeedEnd() < p.at.Until {
		p.at.Until = 0
		for n := range v.Inventory().Bookings() {
			p.at.Until = max(p.at.Until, lastChange(v, n+1))
		}
	}
	return p, nil
}

// lastChange returns the place in the feed of a booking's last change. The feed has the changes of a multi-event booking under
// its first event.
func lastChange(v txn.View, n uint32) uint64 {
	b := v.Inventory().Booking(n)
	if b.Bundle == 0 {
		return b.Seq
	}
	orderAt := orderRecordOf(v, n)
	return max(b.Seq, v.Seats().Event(orderAt.Event).Booking(orderAt.Booking).Seq)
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
	changed := lastChange(v, n) > p.at.Since
	if p.at.First {
		changed = v.Inventory().Booking(n).State == inventory.BookingBooked
	}
	return changed && v.Seats().PaidFor(v.No, n) == 0 // the payment for a move has no tickets
}

// Cursor returns the position of the next page or, once the pass is done, of the next pass.
func (p *Pass) Cursor(v txn.View) string {
	key := v.Seats().FeedKey()
	c := passCursor{Epoch: p.at.Epoch, First: p.at.First, Keyed: !key.IsZero(), Booking: p.at.Booking}
	binary.BigEndian.PutUint64(c.Places[:], p.at.Since)
	binary.BigEndian.PutUint64(c.Places[8:], p.at.Until)
	cursorCipher(key).Encrypt(c.Places[:], c.Places[:])
	b, _ := binary.Append(nil, binary.BigEndian, &c) // it fails only for types of no fixed size
	return publicid.SealPosition(b, "door list", v.ID)
}

// orderRecordOf returns the record that has a booking's order: for a multi-event booking that of its first event, if that is in this group.
func orderRecordOf(v txn.View, booking uint32) boxoffice.OrderAt {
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
