package group

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Erase removes personal data from records of one event. It names them by number, so the log learns nothing about the person, and
// replicas neither search nor depend on Unicode's tables. It is idempotent, and skips records that are gone.
type Erase struct {
	Event uint32
	Items []EraseItem
}

// MaxErase is the largest number of items in an Erase. Applying so many takes about a millisecond.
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
	EraseHold           EraseKind = 1
	EraseBooking        EraseKind = 2 // with its order, except for the reference
	EraseReference      EraseKind = 3 // as EraseBooking, and the pseudonym replaces the reference too
	EraseParty          EraseKind = 4
	EraseInvitation     EraseKind = 5  // of the event's waiting room
	EraseInvitationCode EraseKind = 6  // withdraws the invitation
	EraseContact        EraseKind = 10 // of a queue ticket; Number is a waitroom.TicketSubject

	// For the last three, Number is a checkout. Checkouts are numbered per group, so Erase.Event does not matter.

	EraseUnpaidDetails EraseKind = 7 // of a checkout's order, except for the reference
	EraseUnpaidOrder   EraseKind = 8 // all of a checkout's order
	EraseOptions       EraseKind = 9 // the provider's own fields of a checkout
)

// Pseudonym stands for a holder that was erased.
type Pseudonym [12]byte

const pseudonymPrefix = "erased-"

// Holder returns the pseudonym as a holder id.
func (p Pseudonym) Holder() []byte { return hex.AppendEncode([]byte(pseudonymPrefix), p[:]) }

// PseudonymOf reverses Holder. It returns false for any other holder id.
func PseudonymOf(holder []byte) (p Pseudonym, ok bool) {
	if len(holder) != len(pseudonymPrefix)+2*len(p) || string(holder[:len(pseudonymPrefix)]) != pseudonymPrefix {
		return p, false
	}
	_, err := hex.Decode(p[:], holder[len(pseudonymPrefix):])
	return p, err == nil
}

// IsPseudonym reports whether a holder id is that of a Pseudonym.
func IsPseudonym(holder string) bool {
	if !strings.HasPrefix(holder, pseudonymPrefix) { // spares each claim a copy of its holder
		return false
	}
	_, ok := PseudonymOf([]byte(holder))
	return ok
}

var opErase = opcode.Define[Erase](opcode.Op{Number: 105, Since: shard.RecoveryVersion})

func (*Erase) Op() *opcode.Op { return opErase }

func (c *Erase) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.FixedList(f, fields.Len16, &c.Items, MaxErase, func(f *fields.Fields, it *EraseItem) {
		fields.Fixed8(f, &it.Kind)
		fields.Fixed32(f, &it.Number)
		f.Array(it.Holder[:])
		f.Require(EraseHold <= it.Kind && it.Kind <= EraseContact, "the kind of record to erase is unknown")
	})
}

// MinVersion returns the cluster version that the kinds of the items need.
func (c *Erase) MinVersion() uint32 {
	if slices.ContainsFunc(c.Items, func(it EraseItem) bool { return it.Kind == EraseContact }) {
		return shard.RequestsVersion
	}
	return 0
}

// Work implements [opcode.Costly].
func (c *Erase) Work() int { return 1 + 8*len(c.Items) }

func (g *Group) erase(now int64, c *Erase, out *shard.Result) {
	out.Reset(now)
	live := int(c.Event) < g.State.Events() && !g.State.Deleted(c.Event)
	for _, it := range c.Items {
		switch it.Kind {
		case EraseUnpaidDetails, EraseUnpaidOrder:
			g.Office.EraseUnpaidOrder(it.Number, it.Kind == EraseUnpaidDetails)
		case EraseOptions:
			g.State.DropOptions(it.Number)
		case EraseContact: // the room of a series outlives a deleted event
			g.Rooms.EraseContact(now, c.Event, it.Number)
		default:
			if live {
				g.eraseInEvent(now, c.Event, it)
			}
		}
	}
}

func (g *Group) eraseInEvent(now int64, event uint32, it EraseItem) {
	holder := it.Holder.Holder()
	switch it.Kind {
	case EraseHold:
		g.State.Own(event).SetHoldHolder(it.Number, holder)
	case EraseBooking:
		g.eraseBooking(now, event, it.Number, holder, "")
	case EraseReference:
		g.eraseBooking(now, event, it.Number, holder, string(holder))
	case EraseParty:
		g.Office.EraseParty(now, event, it.Number, holder)
	case EraseInvitation:
		g.Rooms.EraseInvitation(now, event, it.Number, string(holder))
	case EraseInvitationCode:
		g.Rooms.EraseInvitation(now, event, it.Number, "")
	}
}

// eraseBooking also puts the booking into the feed, so that shops can erase their copies.
func (g *Group) eraseBooking(now int64, event, n uint32, holder []byte, reference string) {
	e := g.State.Own(event)
	if n == 0 || n > e.Bookings() {
		return
	}
	renamed := string(e.BookingHolder(n)) != string(holder)
	e.SetBookingHolder(n, holder)
	if changed := g.Office.EraseOrder(event, n, reference) || renamed; changed && g.State.BookingIsShown(event, n) {
		g.State.NoteChange(now, event, n, inventory.ChangeDetails, nil)
	}
}

// Filler only adds an entry to the log. Unlike shard.Tick, any node may propose it: a node that purges its log needs entries
// without personal data to keep. The directory applies it too.
type Filler struct{}

var opFiller = opcode.Define[Filler](opcode.Op{Number: 106, Since: shard.RecoveryVersion})

func (*Filler) Op() *opcode.Op        { return opFiller }
func (*Filler) Fields(*fields.Fields) {}
