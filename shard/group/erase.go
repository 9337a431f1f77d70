package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// Erase removes personal data from records of one event. It names the records by number, so the log learns nothing about the
// person, and replicas neither search nor depend on Unicode's tables. It is idempotent, and skips records that are gone.
type Erase struct {
	Event uint32
	Items []EraseItem
}

// MaxErase is the largest number of items in an Erase. Applying that many takes about a millisecond.
const MaxErase = 256

// EraseItem is a record to erase.
type EraseItem struct {
	Kind   EraseKind
	Number uint32
	Holder Pseudonym // replaces the record's holder, if it has one
}

// EraseKind says which kind of record an item's Number refers to, and what is removed.
type EraseKind uint8

// The kinds of items. The numbers are in logs and never change.
const (
	EraseHold           EraseKind = 1  // the holder of a hold
	EraseBooking        EraseKind = 2  // the holder of a booking, and its order except for the shop's reference
	EraseReference      EraseKind = 3  // the holder of a booking and its whole order; the pseudonym replaces the reference
	EraseParty          EraseKind = 4  // an entry of the waiting list
	EraseInvitation     EraseKind = 5  // the holder of an invitation to the event's waiting room
	EraseInvitationCode EraseKind = 6  // withdraws such an invitation
	EraseContact        EraseKind = 10 // the contact of a queue ticket; Number is a waitroom.TicketSubject

	// For the last three kinds, Number is a checkout. Checkouts are numbered per group, so Erase.Event does not matter.

	EraseUnpaidDetails EraseKind = 7 // a checkout's order, except for the reference
	EraseUnpaidOrder   EraseKind = 8 // all of a checkout's order
	EraseOptions       EraseKind = 9 // the payment provider's own fields of a checkout
)

func (g *Group) erase(now int64, c *Erase, out *shard.Result) {
	out.Reset(now)
	eventExists := int(c.Event) < g.State.Events() && !g.State.Deleted(c.Event)
	for _, item := range c.Items {
		switch item.Kind {
		case EraseUnpaidDetails, EraseUnpaidOrder:
			keepReference := item.Kind == EraseUnpaidDetails
			g.Office.EraseUnpaidOrder(item.Number, keepReference)
		case EraseOptions:
			g.State.DropOptions(item.Number)
		case EraseContact: // the waiting room of a series outlives a deleted event
			g.Rooms.EraseContact(now, c.Event, item.Number)
		default:
			if eventExists {
				g.eraseInEvent(now, c.Event, item)
			}
		}
	}
}

// eraseInEvent erases a record of an event, which must exist.
func (g *Group) eraseInEvent(now int64, event uint32, item EraseItem) {
	const (
		keepReference      = ""
		withdrawInvitation = ""
	)
	pseudonym := item.Holder.Holder()
	switch item.Kind {
	case EraseHold:
		g.State.Own(event).SetHoldHolder(item.Number, pseudonym)
	case EraseBooking:
		g.eraseBooking(now, event, item.Number, pseudonym, keepReference)
	case EraseReference:
		g.eraseBooking(now, event, item.Number, pseudonym, string(pseudonym))
	case EraseParty:
		g.Office.EraseParty(now, event, item.Number, pseudonym)
	case EraseInvitation:
		g.Rooms.EraseInvitation(now, event, item.Number, string(pseudonym))
	case EraseInvitationCode:
		g.Rooms.EraseInvitation(now, event, item.Number, withdrawInvitation)
	}
}

// eraseBooking replaces a booking's holder and erases its order. An empty newReference keeps the order's reference.
func (g *Group) eraseBooking(now int64, event, booking uint32, pseudonym []byte, newReference string) {
	e := g.State.Own(event)
	if booking == 0 || booking > e.Bookings() {
		return
	}

	holderChanged := string(e.BookingHolder(booking)) != string(pseudonym)
	e.SetBookingHolder(booking, pseudonym)
	orderChanged := g.Office.EraseOrder(event, booking, newReference)

	// The feed lets shops erase their copies.
	changed := holderChanged || orderChanged
	if changed && g.State.BookingIsShown(event, booking) {
		g.State.NoteOrder(now, event, booking)
	}
}

var opErase = opcode.Define[Erase](opcode.Op{Number: 105, Since: shard.RecoveryVersion})

func (*Erase) Op() *opcode.Op { return opErase }

// Fields implements [fields.Value].
func (c *Erase) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.FixedList(f, fields.Len16, &c.Items, MaxErase, func(f *fields.Fields, it *EraseItem) {
		fields.Fixed8(f, &it.Kind)
		fields.Fixed32(f, &it.Number)
		f.Array(it.Holder[:])
		f.Require(EraseHold <= it.Kind && it.Kind <= EraseContact, "the kind of record to erase is unknown")
	})
}

// Work implements [opcode.Costly].
func (c *Erase) Work() int { return 1 + 8*len(c.Items) }
