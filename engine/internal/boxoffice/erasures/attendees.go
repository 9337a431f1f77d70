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

// An erasure removes one person's data. This file handles a person who is only an attendee in somebody else's imported order, whose
// metadata (Order.Free) lists the attendees' e-mail addresses. The order loses only what may be about that person. The commands only
// remove fields, so that two erasures cannot bring back each other's data.
//
// The "subject" recognizes the person by a hash of their address. "findings" collect the person's records in one event, f.at. An
// erasure stores "notes" of the records that it finds, so that it can find them again in a restored backup.

// AttendeeKey begins the keys of the metadata fields that list an imported order's attendees, as "Name <address>".
const AttendeeKey = "imported attendee "

// ofAttendee marks a booking in which the person was an attendee, in an erasure's notes (notes.go). It is stored in logs, so never
// change it.
const ofAttendee group.EraseKind = 128

// The keys of imported metadata are the headers of a file. Some say whom a field is about.
var (
	aboutBuyer = regexp.MustCompile(`(?i)^(buyer|purchaser|billing|invoice|käufer|rechnung)|acheteur|comprador`)
	aboutStaff = regexp.MustCompile(`(?i)(sold|created|updated|scanned|checked.in).?by|seller|agent|organi[sz]er|promoter|staff|cashier|verkäufer|veranstalter`)
	attendee   = regexp.MustCompile(`(?:^|, )(.*?) ?<([^<>]+@[^<>]+)>`)
)

func listsAttendees(d boxoffice.OrderField) bool { return strings.HasPrefix(d.Key, AttendeeKey) }

// mayBeCopied reports whether a field shows that its metadata may be from an import. The console's exchange copies it to a new order.
func mayBeCopied(d boxoffice.OrderField) bool { return listsAttendees(d) || d.Key == "exchanged_from" }

// namesIn returns the names in a field that lists attendees.
func namesIn(d boxoffice.OrderField) (names []string) {
	if listsAttendees(d) {
		for _, entry := range attendee.FindAllStringSubmatch(d.Value, -1) {
			names = append(names, entry[1])
		}
	}
	return names
}

// isIn reports whether a text of an order contains the person's e-mail address. Unlike isMentioned, it also finds addresses with
// characters such as &.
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
	attends bool // otherwise the person has only sold or organized it
}

// visitMentions looks for the person in the order of booking booking, which belongs to somebody else, and notes the change that removes
// them. Only imported orders and their copies are searched.
func (f *findings) visitMentions(o *boxoffice.Office, booking uint32) {
	if f.Kind != directory.OfEmail {
		return
	}
	order := o.Order(f.at.event, booking)
	mayBeImported := order.Imported || slices.ContainsFunc(order.Free, mayBeCopied)
	if !mayBeImported || !f.predatesErasure(o.Seats().Event(f.at.event).Booking(booking).BookedAt) || !o.Seats().BookingIsShown(f.at.event, booking) {
		return
	}

	// Find the fields that contain the address. In a change, a field with a key and no value means its removal.
	found := mention{ChangeOrder: boxoffice.ChangeOrder{Event: f.at.event, Booking: booking}}
	found.attends = slices.ContainsFunc(order.Names, func(t boxoffice.SeatName) bool { return f.isIn(t.Name) })
	for _, field := range order.Free {
		if f.isIn(field.Value) {
			found.attends = found.attends || !aboutStaff.MatchString(field.Key)
			found.Change.Order.Free = append(found.Change.Order.Free, boxoffice.OrderField{Key: field.Key})
		}
	}

	// An attendee loses more than those fields.
	switch {
	case found.attends:
		found.Change = f.withoutAttendee(&order.Order)
	case !f.canNote() && !f.erased[f.at.bookingRecord(booking)] && f.isNoted(o, ofAttendee, booking):
		// This run repeats the erasure after a restore, and a note says that the person attends. In the restored state the person has
		// another address, and can be any of the attendees.
		found.attends = true
		found.Change = boxoffice.OrderChange{NoNames: true, NoFree: true}
	case len(found.Change.Order.Free) == 0:
		return
	}
	f.mentions = append(f.mentions, found)
}

// withoutAttendee returns the change that removes the person's names from the tickets, and all metadata that is not known to be about
// somebody else. If the person's names are unknown, or are no longer on the tickets, the change removes every name except those of the
// other listed attendees.
func (s *subject) withoutAttendee(order *boxoffice.Order) (change boxoffice.OrderChange) {
	// Collect the person's own names from the fields that contain their address.
	var ownNames, removedNames, otherNames []string
	isBuyer := false // the person is also the order's buyer, under a second address
	for _, field := range order.Free {
		if s.isIn(field.Value) {
			ownNames = append(ownNames, namesIn(field)...)
			isBuyer = isBuyer || aboutBuyer.MatchString(field.Key)
		}
	}
	isOwn := func(name string) bool {
		return name != "" && slices.ContainsFunc(ownNames, func(o string) bool { return strings.EqualFold(o, name) })
	}

	// Keep only the fields that are clearly about other attendees, or about the buyer.
	for _, field := range order.Free {
		names := namesIn(field)
		mentionsPerson := s.isIn(field.Value) || isOwn(field.Value) || slices.ContainsFunc(names, isOwn)
		isAboutOthers := listsAttendees(field) || !isBuyer && aboutBuyer.MatchString(field.Key)
		if !mentionsPerson && isAboutOthers {
			otherNames = append(otherNames, names...)
		} else { // remove its names from the tickets too: without the field, no later erasure could find them
			removedNames = append(removedNames, names...)
			change.Order.Free = append(change.Order.Free, boxoffice.OrderField{Key: field.Key})
		}
	}

	// Remove names from the tickets. If the person's ticket cannot be identified, only the names of other attendees stay.
	unsure := len(ownNames) == 0 || slices.ContainsFunc(ownNames, func(name string) bool {
		return !slices.ContainsFunc(order.Names, func(ticket boxoffice.SeatName) bool { return ticket.Name == name })
	})
	for _, ticket := range order.Names {
		if isOwn(ticket.Name) || slices.Contains(removedNames, ticket.Name) || s.isIn(ticket.Name) || unsure && !slices.Contains(otherNames, ticket.Name) {
			change.Order.Names = append(change.Order.Names, boxoffice.SeatName{Part: ticket.Part, Seat: ticket.Seat})
		}
	}
	return change
}

// eraseMentions commits the changes that visitMentions has collected. It notes an attendee's booking first, because the address is
// gone afterwards.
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
