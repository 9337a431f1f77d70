package erasures

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
)

// A person may be only an attendee in somebody else's imported order, whose metadata (Order.Free) lists the attendees' addresses.
// The order loses only what may be about that person. The commands only remove fields, so that two erasures cannot bring back
// each other's data.

// AttendeeKey begins the keys of the metadata fields that list an imported order's attendees, as "Name <address>".
const AttendeeKey = "imported attendee "

// ofAttendee marks, in an erasure's notes, a booking in which the person was an attendee. It is stored in logs, so never change it.
const ofAttendee group.EraseKind = 128

// The keys of imported metadata are the headers of a file. Some say whom a field is about.
var (
	aboutBuyer = regexp.MustCompile(`(?i)^(buyer|purchaser|billing|invoice|käufer|rechnung)|acheteur|comprador`)
	aboutStaff = regexp.MustCompile(`(?i)(sold|created|updated|scanned|checked.in).?by|seller|agent|organi[sz]er|promoter|staff|cashier|verkäufer|veranstalter`)
	attendee   = regexp.MustCompile(`(?:^|, )(.*?) ?<([^<>]+@[^<>]+)>`)
)

func listsAttendees(d boxoffice.OrderField) bool { return strings.HasPrefix(d.Key, AttendeeKey) }

// mayBeCopied reports whether a field may be from an import, whose metadata the console's exchange copies to a new order.
func mayBeCopied(d boxoffice.OrderField) bool { return listsAttendees(d) || d.Key == "exchanged_from" }

func namesIn(d boxoffice.OrderField) (names []string) {
	if listsAttendees(d) {
		for _, entry := range attendee.FindAllStringSubmatch(d.Value, -1) {
			names = append(names, entry[1])
		}
	}
	return names
}

// isIn reports whether text contains the person's address. Unlike isMentioned, it also finds addresses with characters such as &.
func (s *subject) isIn(text string) bool {
	if !strings.Contains(text, "@") {
		return false
	}
	isSeparator := func(r rune) bool { return strings.ContainsRune(" <>,;|", r) }
	isSubject := func(word string) bool { return s.is([]byte(word)) }
	return s.isMentioned([]byte(text)) || slices.ContainsFunc(strings.FieldsFunc(text, isSeparator), isSubject)
}

// A mention is a change that removes the person from somebody else's order.
type mention struct {
	boxoffice.ChangeOrder
	// attends is false if the order names the person only as staff, such as its seller.
	attends bool
}

// visitMentions looks for the person in somebody else's order.
func (f *findings) visitMentions(o *boxoffice.Office, booking uint32) {
	if f.Kind != directory.OfEmail {
		return
	}
	order := o.Order(f.at.event, booking)
	mayBeImported := order.Imported || slices.ContainsFunc(order.Free, mayBeCopied)
	if !mayBeImported {
		return
	}
	if !f.predatesErasure(f.storedAt(o, booking)) || !o.Seats().BookingIsShown(f.at.event, booking) {
		return
	}

	// In a change, a field without a value is removed.
	found := mention{Event: f.at.event, Booking: booking}
	found.attends = slices.ContainsFunc(order.Names, func(t boxoffice.SeatName) bool { return f.isIn(t.Name) })
	for _, field := range order.Free {
		if f.isIn(field.Value) {
			found.attends = found.attends || !aboutStaff.MatchString(field.Key)
			found.Change.Order.Free = append(found.Change.Order.Free, boxoffice.OrderField{Key: field.Key})
		}
	}

	switch {
	case found.attends:
		found.Change = f.withoutAttendee(&order.Order)
	case f.attendsByNoteOnly(o, booking):
		// In the restored state the person has another address, and can be any of the attendees.
		found.attends = true
		found.Change = boxoffice.OrderChange{NoNames: true, NoFree: true}
	case len(found.Change.Order.Free) == 0:
		return
	}
	f.mentions = append(f.mentions, found)
}

// attendsByNoteOnly reports whether the original erasure noted the person as an attendee of a restored booking, whose order may
// lack their address.
func (f *findings) attendsByNoteOnly(o *boxoffice.Office, booking uint32) bool {
	return f.isRestore() && !f.erased[f.at.bookingRecord(booking)] && f.isNoted(o, ofAttendee, booking)
}

type personInOrder struct {
	*subject
	names   []string // listed in the same fields as the person's address
	isBuyer bool     // the person is also the order's buyer, under a second address
}

func (s *subject) findInOrder(order *boxoffice.Order) personInOrder {
	p := personInOrder{subject: s}
	for _, field := range order.Free {
		if s.isIn(field.Value) {
			p.names = append(p.names, namesIn(field)...)
			p.isBuyer = p.isBuyer || aboutBuyer.MatchString(field.Key)
		}
	}
	return p
}

func (p *personInOrder) hasName(name string) bool {
	return name != "" && slices.ContainsFunc(p.names, func(own string) bool { return strings.EqualFold(own, name) })
}

func (p *personInOrder) isNamedBy(text string) bool { return p.isIn(text) || p.hasName(text) }

func (p *personInOrder) isAboutOthers(field boxoffice.OrderField) bool {
	if p.isNamedBy(field.Value) || slices.ContainsFunc(namesIn(field), p.hasName) {
		return false
	}
	isAboutOtherBuyer := !p.isBuyer && aboutBuyer.MatchString(field.Key)
	return listsAttendees(field) || isAboutOtherBuyer
}

func (p *personInOrder) hasKnownTickets(tickets []boxoffice.SeatName) bool {
	for _, name := range p.names {
		if !slices.ContainsFunc(tickets, func(ticket boxoffice.SeatName) bool { return ticket.Name == name }) {
			return false
		}
	}
	return len(p.names) > 0
}

// withoutAttendee removes the person's names from the tickets, and all metadata that is not known to be about somebody else.
func (s *subject) withoutAttendee(order *boxoffice.Order) (change boxoffice.OrderChange) {
	person := s.findInOrder(order)
	var keptNames, removedNames []string
	for _, field := range order.Free {
		if person.isAboutOthers(field) {
			keptNames = append(keptNames, namesIn(field)...)
		} else {
			removedNames = append(removedNames, namesIn(field)...)
			change.Order.Free = append(change.Order.Free, boxoffice.OrderField{Key: field.Key})
		}
	}

	// The names in a removed field are removed from the tickets too, because no later erasure could find them. If the person's tickets
	// cannot be identified, only the names of the other listed attendees stay.
	ticketsAreKnown := person.hasKnownTickets(order.Names)
	for _, ticket := range order.Names {
		mayBeThePerson := !ticketsAreKnown && !slices.Contains(keptNames, ticket.Name)
		if person.isNamedBy(ticket.Name) || mayBeThePerson || slices.Contains(removedNames, ticket.Name) {
			change.Order.Names = append(change.Order.Names, boxoffice.SeatName{Part: ticket.Part, Seat: ticket.Seat})
		}
	}
	return change
}

// eraseMentions notes an attendee's booking before it changes the order, because the address is gone afterwards.
func (f *findings) eraseMentions(ctx context.Context) error {
	for i := range f.mentions {
		m := &f.mentions[i]
		if m.attends {
			if err := f.noteAttendee(ctx, m.Booking); err != nil {
				return err
			}
		}
		if err := f.commit(ctx, f.at.group, &m.ChangeOrder); err != nil {
			return err
		}
		f.progress.Found.Bookings++
		if m.attends {
			f.erased[f.at.bookingRecord(m.Booking)] = true // reasons in the audit log may name the person
		}
	}
	return nil
}
