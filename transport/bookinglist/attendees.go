package bookinglist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// An order stores only the buyer's e-mail address. The addresses and names of its other attendees become metadata, so that an
// erasure of personal data can find their tickets: see engine.AttendeeKey.

const (
	maxAttendeeFields = 40                         // leaves room for the shop's own fields
	maxAttendees      = 2 * engine.MaxSeatsPerHold // collected per booking; more than its metadata can hold
	maxDetails        = 32 << 10                   // the engine's limit for the bytes of names and metadata
)

var (
	address        = regexp.MustCompile(`[^\s<>(),;:"]+@[^\s<>(),;:"]+`)
	attendeeHeader = header(`(?i)attendee|guest|participant|visitor|holder|teilnehm|gast|besucher|invit|asistente`)
)

type attendee struct {
	entry string // "Name <address>"
	// uncertainColumn is the metadata key of a column with a vague header, such as "Contact", or "" if the address is certainly
	// an attendee's. Such a column might hold the seller's address, so it counts only if it differs between the order's lines.
	uncertainColumn string
}

func (r *reader) noteAttendee(row spreadsheet.Row, b *draft) {
	const certain = ""
	note := func(at int, uncertainColumn string) {
		for _, email := range address.FindAllString(row.Cell(at), maxAttendeeFields) {
			if !strings.EqualFold(email, b.Email) && len(b.attendees) < maxAttendees {
				entry := strings.TrimSpace(spreadsheet.Clip(r.name(row), maxValue) + " <" + email + ">")
				b.attendees = append(b.attendees, attendee{entry: entry, uncertainColumn: uncertainColumn})
			}
		}
	}

	for _, at := range r.All(colEmail) {
		if row.Cell(at) != b.Email {
			note(at, certain)
		}
	}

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

func (r *reader) listAttendees(b *draft) {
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

	// An order that exceeds the engine's limits is rejected, because no erasure could find the attendees who are left over.
	freeFields := max(1, min(maxAttendeeFields, maxFields-len(b.Metadata)))
	size := b.sizeOfDetails()
	fieldNumber := 0
	perField := (len(entries) + freeFields - 1) / freeFields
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

func (b *draft) sizeOfDetails() (size int) {
	for _, t := range b.Tickets {
		size += len(t.Name) + len(b.Names[t.SeatID])
	}
	for key, value := range b.Metadata {
		size += len(key) + len(fmt.Sprint(value))
	}
	return size
}
