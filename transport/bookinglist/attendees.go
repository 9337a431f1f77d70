package bookinglist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// An order has one e-mail address. Those of its other attendees become metadata, with their names, so that an erasure can find
// their tickets: see engine.AttendeeKey.

const (
	maxAttendeeFields = 40                         // leaves room for the shop's own fields
	maxNoted          = 2 * engine.MaxSeatsPerHold // more than fit
	maxDetails        = 32 << 10                   // the engine's limit for the bytes of names and metadata
)

var (
	address     = regexp.MustCompile(`[^\s<>(),;:"]+@[^\s<>(),;:"]+`)
	ofAttendees = header(`(?i)attendee|guest|participant|visitor|holder|teilnehm|gast|besucher|invit|asistente`)
)

// An attendee is an address in a line, with that line's name.
type attendee struct {
	entry string
	// doubt is the key of its column, if that is unknown. The address may then be a seller's, so it counts only if the order's lines differ.
	doubt string
}

// noteAttendee notes the addresses of a line that are not the buyer's.
func (r *reader) noteAttendee(row spreadsheet.Row, b *draft) {
	note := func(at int, doubt string) {
		for _, email := range address.FindAllString(row.Cell(at), maxAttendeeFields) {
			if !strings.EqualFold(email, b.Email) && len(b.attendees) < maxNoted {
				b.attendees = append(b.attendees, attendee{strings.TrimSpace(spreadsheet.Clip(r.name(row), maxValue) + " <" + email + ">"), doubt})
			}
		}
	}
	for _, at := range r.All(colEmail) {
		if row.Cell(at) != b.Email {
			note(at, "")
		}
	}
	for _, c := range r.kept {
		switch cell := row.Cell(c.at); {
		case !strings.Contains(cell, "@") || r.Columns[c.at].Field == colEmail:
		case ofAttendees.MatchString(c.key):
			note(c.at, "")
		default:
			if note(c.at, c.key); b.Metadata[c.key] != cell && !slices.Contains(b.varying, c.key) {
				b.varying = append(b.varying, c.key)
			}
		}
	}
}

// listAttendees gives each attendee a field of the metadata. In a large order, several share one.
func (r *reader) listAttendees(b *draft) {
	var entries []string
	for _, a := range b.attendees {
		if (a.doubt == "" || slices.Contains(b.varying, a.doubt)) && !slices.Contains(entries, a.entry) {
			entries = append(entries, a.entry)
		}
	}
	if len(entries) == 0 {
		return
	}
	room, size, n := max(1, min(maxAttendeeFields, maxFields-len(b.Metadata))), b.sizeOfDetails(), 0
	for some := range slices.Chunk(entries, (len(entries)+room-1)/room) {
		n++
		key, text := fmt.Sprint(engine.AttendeeKey, n), strings.Join(some, ", ")
		if size += len(key) + len(text); size > maxDetails || len(text) > maxValue || len(b.Metadata) >= maxFields {
			r.unlisted.Add(b.row, fmt.Sprintf("order %s has no room for the addresses of all its attendees, so an erasure by such an address will not find their names", b.OrderReference))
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
