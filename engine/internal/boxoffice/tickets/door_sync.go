package tickets

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file keeps a door scanner's offline copy of an event's valid tickets up to date. The scanner reads in "rounds": the first round
// returns all valid bookings, and each later round only the bookings that have changed. Changes are ordered by their sequence numbers
// in the group's feed. A booking over several events stores its order, with the names, in its first event.

// maxScanned is how many bookings one page checks for changes, and maxSearched how many orders a search compares.
const (
	maxScanned  = 1 << 16
	maxSearched = 2000
)

// Round goes once through an event's bookings, page by page, and finds those that have changed since the round before. Each page
// may be read on another node.
type Round struct {
	Reset bool // the round has begun again with all bookings, so the reader must forget its copy
	Done  bool

	at roundPosition
}

// roundPosition is where a round stands.
type roundPosition struct {
	Epoch   [16]byte
	First   bool   // the reader has nothing, and needs all valid bookings
	Since   uint64 // unless First: the reader has all changes up to this sequence number of the feed
	Until   uint64 // Since of the next round: the event's last change when this one began, or less if a node lagged
	Booking uint32 // the last booking that this round has checked; 0 before it has begun
}

// roundCursor is the content of a cursor.
type roundCursor struct {
	Epoch   [16]byte
	First   bool
	Keyed   bool     // the feed had its encryption key when the cursor was made
	Range   [16]byte // Since and Until, encrypted: the feed also counts the changes of other organizers
	Booking uint32
}

func cursorCipher(key shard.FeedKey) cipher.Block {
	own := sha256.Sum256(append([]byte("door list"), key.Secret[:]...))
	block, _ := aes.NewCipher(own[:]) // the size is valid
	return block
}

// Resume returns the round that a cursor of [Round.Cursor] continues, or the first one.
func Resume(v txn.View, cursor string) (*Round, error) {
	var c roundCursor
	if cursor != "" {
		b, ok := publicid.OpenPosition(cursor, "door list", v.ID)
		if _, err := binary.Decode(b, binary.BigEndian, &c); !ok || err != nil {
			return nil, input.ErrCursor
		}
	}
	key := v.Seats().FeedKey()
	epoch := v.Inventory().Epoch()

	// A cursor is worthless after a restore or a change of the chart, which change the epoch, or if its key has changed.
	keyChanged := c.Keyed == key.IsZero()
	p := &Round{Reset: cursor == "" || c.Epoch != epoch || keyChanged, at: roundPosition{Epoch: epoch, First: true}}
	if !p.Reset {
		cursorCipher(key).Decrypt(c.Range[:], c.Range[:])
		p.at = roundPosition{epoch, c.First, binary.BigEndian.Uint64(c.Range[:]), binary.BigEndian.Uint64(c.Range[8:]), c.Booking}
	}

	// Fix where the next round will begin: at the start of this round, and again if this node lags behind the previous one.
	if p.at.Booking == 0 || v.Seats().FeedEnd() < p.at.Until {
		p.at.Until = 0
		for n := range v.Inventory().Bookings() {
			p.at.Until = max(p.at.Until, lastChange(v, n+1, math.MaxUint64))
		}
	}
	return p, nil
}

// lastChange returns the position in the feed of a booking's last change. The feed has the changes of a multi-event booking under
// its first event. If that is archived, and has no change after exactAfter, the result is an upper bound, so that the polls of
// a season's doors do not read the archive.
func lastChange(v txn.View, n uint32, exactAfter uint64) uint64 {
	b := v.Inventory().Booking(n)
	if b.Bundle == 0 {
		return b.Seq
	}
	orderAt := orderRecordOf(v, n)
	if last, archived := v.Seats().LastArchivedChange(orderAt.Event); archived && last <= exactAfter {
		return max(b.Seq, last)
	}
	return max(b.Seq, v.Seats().Event(orderAt.Event).Booking(orderAt.Booking).Seq)
}

// Changed yields the changed bookings of one page, until the caller has enough.
func (p *Round) Changed(v txn.View, yield func(booking uint32) (more bool)) {
	ev := v.Inventory()
	for scanned, more := 0, true; more && p.at.Booking < ev.Bookings() && scanned < maxScanned; scanned++ {
		p.at.Booking++
		if p.wants(v, p.at.Booking) {
			more = yield(p.at.Booking)
		}
	}
	p.Done = p.at.Booking >= ev.Bookings()
	if p.Done {
		p.at = roundPosition{Epoch: p.at.Epoch, Since: p.at.Until}
	}
}

func (p *Round) wants(v txn.View, n uint32) bool {
	changed := v.Inventory().Booking(n).State == inventory.BookingBooked
	if !p.at.First {
		changed = lastChange(v, n, p.at.Since) > p.at.Since
	}
	return changed && v.Seats().PaidFor(v.No, n) == 0 // the payment for a move has no tickets
}

// Cursor returns the position of the next page or, once the round is done, of the next round.
func (p *Round) Cursor(v txn.View) string {
	key := v.Seats().FeedKey()
	c := roundCursor{Epoch: p.at.Epoch, First: p.at.First, Keyed: !key.IsZero(), Booking: p.at.Booking}
	binary.BigEndian.PutUint64(c.Range[:], p.at.Since)
	binary.BigEndian.PutUint64(c.Range[8:], p.at.Until)
	cursorCipher(key).Encrypt(c.Range[:], c.Range[:])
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

// OrderOf returns the order of the booking that a record belongs to, unless that is in another group.
func OrderOf(v txn.View, booking uint32) boxoffice.OrderInfo {
	at := orderRecordOf(v, booking)
	return v.Office.Order(at.Event, at.Booking)
}

// recordOn returns the number of a booking's record in the view's event, given the booking's first record. It returns 0 if there is
// none.
func recordOn(v txn.View, first boxoffice.OrderAt) uint32 {
	if first.Event == v.No {
		return first.Booking
	}
	b, _ := v.Seats().Bundle(v.Seats().Event(first.Event).Booking(first.Booking).Bundle)
	for _, p := range b.Parts {
		if p.Group == 0 && p.Event == v.No {
			return p.Booking
		}
	}
	return 0
}

// withOrders returns the events of the group that have the orders of an event's bookings.
func withOrders(v txn.View) []uint32 {
	ev := v.Inventory()
	events := []uint32{v.No}
	for n := range ev.Bookings() {
		if ev.Booking(n+1).Bundle == 0 {
			continue
		}
		if first := orderRecordOf(v, n+1).Event; !slices.Contains(events, first) {
			events = append(events, first)
		}
	}
	return events
}

// EventToList returns the target that looks an event up for a page of its door list. Before the first page, it also preloads the
// earlier events of the series that store its bookings' orders.
func EventToList(eventID, cursor string) catalog.Target {
	return func(ctx context.Context, c *catalog.Catalog) (*catalog.Event, uint32, error) {
		ref, _, err := catalog.EventID(eventID)(ctx, c)
		if err != nil || cursor != "" || ref.Settings.Series == "" {
			return ref, 0, err
		}
		events, err := txn.Get(ctx, ref, func(v txn.View) ([]uint32, error) { return withOrders(v), nil })
		for _, no := range events {
			c.Replicas.Reader(ref.Group).Preload(no)
		}
		return ref, 0, err
	}
}

// Named yields the bookings that have tickets and a name, the buyer's or an attendee's, until the caller has enough.
func Named(v txn.View, name string, yield func(booking uint32) (more bool)) {
	ev := v.Inventory()
	for _, event := range withOrders(v) {
		eventID := v.Seats().Facts(event).ID
		q := boxoffice.OrderQuery{Name: name, After: boxoffice.OrderAt{Event: event}, Budget: maxSearched, Reaches: func(id string) bool { return id == eventID }}
		for _, found := range v.Office.FindOrders(&q, nil, nil) {
			n := recordOn(v, found)
			if n != 0 && ev.Booking(n).State == inventory.BookingBooked && len(ev.BookingSeats(n)) > 0 && !yield(n) {
				return
			}
		}
	}
}

// DisplayNames returns what buyers see in place of the names of sections and the ids of areas, where that differs.
func DisplayNames(c *chart.Chart) (sections, areas map[string]string) {
	sections = make(map[string]string)
	areas = make(map[string]string)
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
