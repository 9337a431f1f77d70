package bookinglist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file collects the attendees of a booking while a spreadsheet of bookings is read. An order stores only the buyer's e-mail
// address. The addresses and names of its other attendees become metadata, so that a request to erase personal data can find their
// tickets: see engine.AttendeeKey.
//
// Metadata is the set of free key-value fields of a booking, and a draft is a booking whose lines are still being read. noteAttendee
// runs for each line, and listAttendees once for each finished draft.

const (
	maxAttendeeFields = 40                         // leaves room for the shop's own fields
	maxAttendees      = 2 * engine.MaxSeatsPerHold // collected per booking; more than its metadata can hold
	maxDetails        = 32 << 10                   // the engine's limit for the bytes of names and metadata
)

var (
	address        = regexp.MustCompile(`[^\s<>(),;:"]+@[^\s<>(),;:"]+`)
	attendeeHeader = header(`(?i)attendee|guest|participant|visitor|holder|teilnehm|gast|besucher|invit|asistente`)
)

// An attendee is a person other than the buyer whose e-mail address is in a line of the file.
type attendee struct {
	entry string // "Name <address>"
	// uncertainColumn is empty if the address is certainly an attendee's. Otherwise it is the metadata key of the address's column,
	// whose header is vague, such as "Contact". That column might hold the seller's address, which would be the same on each line. So
	// its addresses count as attendees only if they differ between the lines of the order.
	uncertainColumn string
}

// noteAttendee adds to booking b the e-mail addresses in a row that are not the buyer's.
func (r *reader) noteAttendee(row spreadsheet.Row, b *draft) {
	const certain = "" // the uncertainColumn of an address that is known to be an attendee's
	note := func(at int, uncertainColumn string) {
		for _, email := range address.FindAllString(row.Cell(at), maxAttendeeFields) {
			if !strings.EqualFold(email, b.Email) && len(b.attendees) < maxAttendees {
				entry := strings.TrimSpace(spreadsheet.Clip(r.name(row), maxValue) + " <" + email + ">")
				b.attendees = append(b.attendees, attendee{entry: entry, uncertainColumn: uncertainColumn})
			}
		}
	}

	// Search the columns that are known to hold e-mail addresses.
	for _, at := range r.All(colEmail) {
		if row.Cell(at) != b.Email {
			note(at, certain)
		}
	}

	// Search the columns that become metadata. Unless the header speaks of attendees, it is uncertain whose address a cell holds.
	for _, column := range r.kept {
		switch cell := row.Cell(column.at); {
		case !strings.Contains(cell, "@") || r.Columns[column.at].Field == colEmail:
			// The cell has no address, or has been searched above.
		case attendeeHeader.MatchString(column.key):
			note(column.at, certain)
		default:
			note(column.at, column.key)

			// The metadata holds the column's first value in this booking, so another value shows that the lines differ.
			if b.Metadata[column.key] != cell && !slices.Contains(b.varying, column.key) {
				b.varying = append(b.varying, column.key)
			}
		}
	}
}

// listAttendees writes the booking's attendees into its metadata, one to a field. In a large order, several attendees share a field.
func (r *reader) listAttendees(b *draft) {
	// Keep each attendee once. Leave out the addresses of an uncertain column that is the same on all lines.
	var entries []string
	for _, a := range b.attendees {
		isAttendee := a.uncertainColumn == "" || slices.Contains(b.varying, a.uncertainColumn)
		if isAttendee && !slices.Contains(entries, a.entry) {
			entries = append(entries, a.entry)
		}
	}
	if len(entries) == 0 {
		return
	}

	// Spread the attendees over the fields that are still free. An order that exceeds the engine's limits is rejected,
	// because no erasure could find the attendees who are left over.
	freeFields := max(1, min(maxAttendeeFields, maxFields-len(b.Metadata)))
	size := b.sizeOfDetails()
	fieldNumber := 0
	perField := (len(entries) + freeFields - 1) / freeFields // rounded up
	for some := range slices.Chunk(entries, perField) {
		fieldNumber++
		key := fmt.Sprint(engine.AttendeeKey, fieldNumber)
		text := strings.Join(some, ", ")
		size += len(key) + len(text)
		if size > maxDetails || len(text) > maxValue || len(b.Metadata) >= maxFields {
			r.reject(b, b.row, fmt.Errorf("order %s has too many attendees to store their addresses, by which an erasure finds them: split it into smaller orders", b.OrderReference))
			return
		}
		r.addMetadata(b, key, text)
	}
}

// sizeOfDetails returns the bytes of the booking's names and metadata, which count towards maxDetails.
func (b *draft) sizeOfDetails() (size int) {
	for _, t := range b.Tickets {
		size += len(t.Name) + len(b.Names[t.SeatID])
	}
	for key, value := range b.Metadata {
		size += len(key) + len(fmt.Sprint(value))
	}
	return size
}
