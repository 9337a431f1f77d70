package waitroom

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/opcode"
)

// Contacts are for ballots, whose buyers do not watch the queue. A room sends no mail itself: it puts an entry into an event's
// feed, which the mailer follows.

// Contact is the recipient of a ticket's mail. It takes several times the memory of a ticket, and is removed when the ticket ends,
// unless Room.lastingContact keeps it.
type Contact struct{ Holder, Email, Language string }

// In bytes.
const (
	maxEmail    = 254
	maxLanguage = 35
	maxContact  = MaxHolder + maxEmail + maxLanguage + 5 // the whole contact, encoded with its lengths
)

// Fields implements fields.Value.
func (c *Contact) Fields(f *fields.Fields) {
	f.Text(&c.Holder, MaxHolder)
	f.Text(&c.Email, maxEmail)
	f.Text(&c.Language, maxLanguage)
}

func (c *Contact) sum(n uint32) uint64 {
	if c == nil {
		return 0
	}
	return frame.MixBytes(uint64(n)^frame.K2, fields.Append(nil, c))
}

// SetContact is the command that replaces the contact of a ticket, or removes it if Contact is zero. A ticket that has ended gets no
// new contact. The command is idempotent.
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
	old := r.Contact(c.Ticket)
	state := r.ticket(c.Ticket).current()
	removes := c.Contact == Contact{}

	removesExisting := removes && old != nil
	allowed := state.live() || removesExisting
	unchanged := old != nil && *old == c.Contact
	if !allowed || unchanged {
		return Result{}
	}

	if removes {
		r.setContact(c.Ticket, nil)
	} else {
		r.setContact(c.Ticket, new(c.Contact))
		if old == nil && state == Admitted { // the ticket's turn came before its contact did, so no mail was sent
			r.announce(now, c.Ticket, r.onSale(now))
		}
	}
	r.noteChange(c.Ticket)
	r.version++
	return Result{}
}

// Contact returns the contact of ticket n, or nil if it has none. The ticket must exist. Callers must not change the contact.
func (r *Room) Contact(n uint32) *Contact {
	return r.pages[(n-1)>>ticketShift].contact((n - 1) & (ticketsInPage - 1))
}

func (r *Room) setContact(n uint32, c *Contact) {
	if old := r.Contact(n); old != c {
		page, offset := r.pageForWrite(n)
		page.setContact(offset, c)
		r.sum += c.sum(n) - old.sum(n)
		if old == nil {
			r.pin(n, 1)
		} else if c == nil {
			r.pin(n, -1)
		}
	}
}

func (p *ticketPage) contact(offset uint32) *Contact {
	if p.contacts == nil {
		return nil
	}
	return p.contacts[offset]
}

func (p *ticketPage) setContact(offset uint32, c *Contact) {
	if p.contacts == nil {
		p.contacts = new([ticketsInPage]*Contact)
	}
	p.contacts[offset] = c
}

// lastingContact returns the contact that ticket n keeps if its session ends with an active hold, or nil. The mailed link still
// opens that hold, and must be revoked if the address is corrected or erased.
func (r *Room) lastingContact(n uint32) *Contact {
	contact := r.Contact(n)
	if contact == nil || r.ticket(n).current() != InShop {
		return nil
	}
	if r.rooms.version() < endedLinksSince {
		return nil // old logs must apply as they did
	}
	isActive := func(h holdRef) bool { return r.rooms.inv.Held(h.event, h.hold) }
	if !slices.ContainsFunc(r.active.get(n).holds, isActive) {
		return nil
	}
	return contact
}

// endedLinksSince equals shard.EndedLinksVersion.
const endedLinksSince = 18

// announce puts the admission of a ticket with a contact into the feed of its offer's event, or else of its most wanted event in
// the set candidates.
func (r *Room) announce(now int64, n uint32, candidates uint64) {
	if r.Contact(n) == nil {
		return
	}
	events := r.wantedEvents(n, candidates)
	if offer := r.active.get(n).offer; offer.Hold != 0 {
		events = []uint32{offer.Event}
	}
	if len(events) > 0 {
		line := slices.Index(r.rooms.Family(events[0]), r.no)
		r.rooms.seller.Announce(now, events[0], TicketSubject(line, n))
	}
}

// TicketSubject returns the number by which an event's feed refers to ticket n. An event has a general room, and may have a room for each
// sales channel. Rooms.Family lists them, and line is the index of the ticket's room in that list.
func TicketSubject(line int, n uint32) uint32 {
	return ticketSubjectBit + uint32(line)*maxTickets + n - 1
}

// ticketSubjectBit keeps a TicketSubject from equalling the number of a party on a waiting list.
const ticketSubjectBit = 1 << 31

// Announced returns the ticket that a TicketSubject refers to. It returns false if the ticket does not exist any more. Read-only.
func (rs *Rooms) Announced(event, subject uint32) (TicketRef, bool) {
	family := rs.Family(event)
	line := int((subject &^ ticketSubjectBit) / maxTickets)
	ticket := subject%maxTickets + 1
	if subject < ticketSubjectBit || line >= len(family) || !rs.Room(family[line]).hasTicket(ticket) {
		return TicketRef{}, false
	}
	return TicketRef{Room: family[line], Ticket: ticket}, true
}

// EraseContact removes the contact of the ticket that a TicketSubject refers to, if it has one. The ticket keeps its position.
func (rs *Rooms) EraseContact(now int64, event, subject uint32) {
	if ref, ok := rs.Announced(event, subject); ok && rs.Room(ref.Room).Contact(ref.Ticket) != nil {
		(&SetContact{TicketRef: ref}).apply(rs, now)
	}
}

// LastContact returns a ticket number above which no ticket has a contact. It returns 0 if no ticket has one.
func (r *Room) LastContact() uint32 {
	for pages := len(r.pages); pages > 0; pages-- {
		if contacts := r.pages[pages-1].contacts; contacts != nil && *contacts != [ticketsInPage]*Contact{} {
			return min(uint32(pages)<<ticketShift, r.highestNumber())
		}
	}
	return 0
}

// WantedEvents returns the events that ticket n waits for, the preferred one first. The ticket must exist.
func (r *Room) WantedEvents(n uint32) []uint32 { return r.wantedEvents(n, everyNight) }
