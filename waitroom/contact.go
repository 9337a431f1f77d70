package waitroom

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/opcode"
)

// Contact says whom to tell when a ticket is admitted. It is for ballots, whose entrants do not watch the line. It takes several times
// the memory of a ticket, and is removed when the ticket ends, except as in Room.lastingContact.
type Contact struct{ Holder, Email, Language string }

// Limits of a Contact, in bytes.
const (
	maxEmail    = 254
	maxLanguage = 35
	maxContact  = MaxHolder + maxEmail + maxLanguage + 5 // encoded
)

// Fields lists the fields of the contact.
func (c *Contact) Fields(f *fields.Fields) {
	f.Text(&c.Holder, MaxHolder)
	f.Text(&c.Email, maxEmail)
	f.Text(&c.Language, maxLanguage)
}

// sum returns the digest of the contact of ticket n, which may be nil.
func (c *Contact) sum(n uint32) uint64 {
	if c == nil {
		return 0
	}
	return frame.MixBytes(uint64(n)^frame.K2, fields.Append(nil, c))
}

// SetContact replaces the contact of a ticket, or removes it if Contact is zero. A ticket that has ended gets no new contact.
// It is idempotent.
type SetContact struct {
	TicketRef
	Contact Contact
}

var opSetContact = opcode.Define[SetContact](opcode.Op{Number: 222, Since: requestsSince})

func (*SetContact) Op() *opcode.Op { return opSetContact }

func (c *SetContact) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed32(f, &c.Ticket)
	f.Nested(&c.Contact, maxContact)
}

func (c *SetContact) apply(rs *Rooms, now int64) Result {
	r, err := rs.roomOfTicket(c.TicketRef)
	if err != nil {
		return Result{Err: err}
	}
	was := r.Contact(c.Ticket)
	state := r.ticket(c.Ticket).current()
	switch {
	case !state.live() && (was == nil || c.Contact != Contact{}), was != nil && *was == c.Contact:
		return Result{}
	case c.Contact == Contact{}:
		r.setContact(c.Ticket, nil)
	default:
		r.setContact(c.Ticket, new(c.Contact))
		if was == nil && state == Admitted { // its turn has come since it joined
			r.announce(now, c.Ticket, r.onSale(now))
		}
	}
	r.noteChange(c.Ticket)
	r.version++
	return Result{}
}

// Contact returns the contact of ticket n, which must exist, or nil. Callers must not change it.
func (r *Room) Contact(n uint32) *Contact {
	return r.pages[(n-1)>>ticketShift].contact((n - 1) & (ticketsInPage - 1))
}

func (p *ticketPage) contact(i uint32) *Contact {
	if p.contacts == nil {
		return nil
	}
	return p.contacts[i]
}

func (p *ticketPage) setContact(i uint32, c *Contact) {
	if p.contacts == nil {
		p.contacts = new([ticketsInPage]*Contact)
	}
	p.contacts[i] = c
}

func (r *Room) setContact(n uint32, c *Contact) {
	if was := r.Contact(n); was != c {
		page, i := r.pageForWrite(n)
		page.setContact(i, c)
		r.sum += c.sum(n) - was.sum(n)
	}
}

// endedLinksSince is shard.EndedLinksVersion.
const endedLinksSince = 18

// lastingContact returns the contact that ticket n keeps when its admission ends, or nil. A contact outlasts a session that leaves a
// hold behind. The mailed link still opens that hold, so a correction or an erasure of the address must still be able to end the link.
func (r *Room) lastingContact(n uint32) *Contact {
	c := r.Contact(n)
	if c == nil || r.ticket(n).current() != InShop || r.rooms.version() < endedLinksSince {
		return nil
	}
	if !slices.ContainsFunc(r.active.get(n).holds, func(h holdRef) bool { return r.rooms.inv.Held(h.event, h.hold) }) {
		return nil
	}
	return c
}

// announced is set in a TicketSubject, which must differ from the numbers of a waiting list's parties.
const ticketSubjectBit = 1 << 31

// TicketSubject numbers ticket n among those of all rooms of an event. line is its room's index in Rooms.Family.
func TicketSubject(line int, n uint32) uint32 {
	return ticketSubjectBit + uint32(line)*maxTickets + n - 1
}

// announce reports the admission of ticket n, if it has a contact. The event is that of its offer, or its first one in a set.
func (r *Room) announce(now int64, n uint32, set uint64) {
	if r.Contact(n) == nil {
		return
	}
	events := r.wantedEvents(n, set)
	if o := r.active.get(n).offer; o.Hold != 0 {
		events = []uint32{o.Event}
	}
	if len(events) > 0 {
		r.rooms.seller.Announce(now, events[0], TicketSubject(slices.Index(r.rooms.Family(events[0]), r.no), n))
	}
}

// Announced returns the ticket of a TicketSubject, as Seller.Announce gets it; false if it is gone. Read-only.
func (rs *Rooms) Announced(event, about uint32) (TicketRef, bool) {
	family := rs.Family(event)
	at := int(about &^ ticketSubjectBit / maxTickets)
	n := about%maxTickets + 1
	if about < ticketSubjectBit || at >= len(family) || !rs.Room(family[at]).hasTicket(n) {
		return TicketRef{}, false
	}
	return TicketRef{family[at], n}, true
}

// EraseContact removes the contact of a TicketSubject, if it has one. The ticket keeps its place.
func (rs *Rooms) EraseContact(now int64, event, subject uint32) {
	if pass, ok := rs.Announced(event, subject); ok && rs.Room(pass.Room).Contact(pass.Ticket) != nil {
		(&SetContact{TicketRef: pass}).apply(rs, now)
	}
}

// LastContact returns a ticket after which none has a contact; 0: none has.
func (r *Room) LastContact() uint32 {
	for i := len(r.pages); i > 0; i-- {
		if c := r.pages[i-1].contacts; c != nil && *c != [ticketsInPage]*Contact{} {
			return min(uint32(i)<<ticketShift, r.tickets)
		}
	}
	return 0
}

// WantedEvents returns the events that ticket n, which must exist, waits for.
func (r *Room) WantedEvents(n uint32) []uint32 { return r.wantedEvents(n, 1<<MaxNights-1) }
