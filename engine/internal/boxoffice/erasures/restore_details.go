package erasures

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
)

// Details that were removed from a booking after the cut must not come back either. Like changes of access, they have no records
// in the backup, and are found by comparing states. A detail that was replaced is not repeated: that is a change like any other,
// and may be the reason for the restore.

// Detail names one detail of a restored booking's order.
type Detail struct {
	at      eventRef
	booking uint32
	kind    detailKind
	ticket  boxoffice.SeatName // of a ticketName, without the name
	key     string             // of metadata
}

type detailKind uint8

const (
	orderReference detailKind = iota
	emailAddress
	buyerName
	ticketName
	metadata
)

// MissingDetails returns the details of the restored bookings that the same bookings lack in one group of another state.
func MissingDetails(restored, other []machine.Machine, g int) (missing []Detail) {
	own := restored[g].(*machine.Seats).Office
	theirs := other[g].(*machine.Seats).Office
	for no := range uint32(min(own.Seats().Events(), theirs.Seats().Events())) {
		if own.Seats().Deleted(no) || theirs.Seats().Deleted(no) {
			continue
		}
		at := eventRef{g, no}
		bookings := min(own.Seats().Event(no).Bookings(), theirs.Seats().Event(no).Bookings())
		for n := uint32(1); n <= bookings; n++ {
			lacking := missingIn(theirs.Order(no, n).Order, own.Order(no, n).Order)
			record := at.record(group.EraseBooking, n)
			if len(lacking) == 0 || !own.Seats().BookingIsShown(no, n) || tagOf(own, record) != tagOf(theirs, record) {
				continue
			}
			for _, d := range lacking {
				d.at = at
				d.booking = n
				missing = append(missing, d)
			}
		}
	}
	return missing
}

// missingIn returns the details of own that other lacks, without their booking.
func missingIn(other, own boxoffice.Order) (missing []Detail) {
	addText := func(kind detailKind, own, other string) {
		if own != "" && other == "" {
			missing = append(missing, Detail{kind: kind})
		}
	}
	addText(orderReference, own.Reference, other.Reference)
	addText(emailAddress, own.Email, other.Email)
	addText(buyerName, own.BuyerName, other.BuyerName)

	for _, name := range own.Names {
		// An exchange moves a name to another ticket.
		isKept := slices.ContainsFunc(other.Names, func(n boxoffice.SeatName) bool { return n.Name == name.Name })
		if !isKept && other.NameOn(int(name.Part), name.Seat) == "" {
			missing = append(missing, Detail{kind: ticketName, ticket: boxoffice.SeatName{Part: name.Part, Seat: name.Seat}})
		}
	}
	for _, field := range own.Free {
		if !slices.ContainsFunc(other.Free, func(f boxoffice.OrderField) bool { return f.Key == field.Key }) {
			missing = append(missing, Detail{kind: metadata, key: field.Key})
		}
	}
	return missing
}

// RemoveDetails removes details from a restored state. Those of one booking must be adjacent. It returns the number of bookings.
func RemoveDetails(machines []machine.Machine, details []Detail) (bookings int, _ error) {
	r := newRestored(machines)
	for len(details) > 0 {
		first := details[0]
		cmd := &boxoffice.ChangeOrder{Event: first.at.event, Booking: first.booking}
		for len(details) > 0 && details[0].at == first.at && details[0].booking == first.booking {
			details[0].removeBy(&cmd.Change)
			details = details[1:]
		}
		if err := r.apply(first.at.group, cmd).Err; err != nil {
			return bookings, fmt.Errorf("booking %d of event %d in group %d: %w", first.booking, first.at.event, first.at.group, err)
		}
		bookings++
	}
	return bookings, nil
}

// removeBy adds the detail to a change, which removes whatever it sets without a value.
func (d Detail) removeBy(change *boxoffice.OrderChange) {
	switch d.kind {
	case orderReference:
		change.SetReference = true
	case emailAddress:
		change.SetEmail = true
	case buyerName:
		change.SetBuyerName = true
	case ticketName:
		change.Order.Names = append(change.Order.Names, d.ticket)
	case metadata:
		change.Order.Free = append(change.Order.Free, boxoffice.OrderField{Key: d.key})
	}
}
