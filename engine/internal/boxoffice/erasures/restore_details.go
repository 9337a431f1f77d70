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

// orderRef names the order of a booking, or else that of a checkout that has made no booking yet.
type orderRef struct {
	at                eventRef
	booking, checkout uint32
}

// Detail names one detail of a restored order.
type Detail struct {
	orderRef
	kind   detailKind
	ticket boxoffice.SeatName // of a ticketName, without the name
	key    string             // of metadata
}

type detailKind uint8

const (
	orderReference detailKind = iota
	emailAddress
	buyerName
	ticketName
	metadata
)

// MissingDetails returns the details of the restored orders that their bookings lack in one group of another state.
func MissingDetails(restored, other []machine.Machine, g int) (missing []Detail) {
	own := restored[g].(*machine.Seats).Office
	theirs := other[g].(*machine.Seats).Office
	for no := range uint32(min(own.Seats().Events(), theirs.Seats().Events())) {
		if own.Seats().Deleted(no) || theirs.Seats().Deleted(no) {
			continue
		}
		at := eventRef{g, no}
		for n := uint32(1); n <= theirs.Seats().Event(no).Bookings(); n++ {
			ref, order := restoredOrder(own, theirs, at, n)
			for _, d := range missingIn(theirs.Order(no, n).Order, order) {
				d.orderRef = ref
				missing = append(missing, d)
			}
		}
	}
	return missing
}

// restoredOrder returns the order in own that is booking n in theirs, or an empty one.
func restoredOrder(own, theirs *boxoffice.Office, at eventRef, n uint32) (_ orderRef, none boxoffice.Order) {
	// Two clusters give the same numbers to different records after they have parted.
	isShared := func(kind group.EraseKind, number uint32) bool {
		record := at.record(kind, number)
		return tagOf(own, record) == tagOf(theirs, record)
	}
	if own.Seats().BookingIsShown(at.event, n) && isShared(group.EraseBooking, n) {
		return orderRef{at: at, booking: n}, own.Order(at.event, n).Order
	}

	// A late payment is booked with another hold, and a checkout that was forgotten loses its number.
	b := theirs.Seats().Event(at.event).Booking(n)
	checkout, found := own.Seats().CheckoutOf(at.event, b.Hold)
	if !found || !isShared(group.EraseHold, b.Hold) {
		checkout, found = own.Seats().Checkout(b.Checkout)
		found = found && checkout.Event == at.event && isShared(group.EraseBooking, n)
	}
	unpaid := own.UnpaidOrder(checkout.Number)
	if !found || unpaid == nil || !theirs.Seats().BookingIsShown(at.event, n) {
		return orderRef{}, none
	}
	return orderRef{at: at, checkout: checkout.Number}, *unpaid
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

// RemoveDetails removes details from a restored state. Those of one order must be adjacent. It returns the number of orders.
func RemoveDetails(machines []machine.Machine, details []Detail) (orders int, _ error) {
	r := newRestored(machines)
	for ; len(details) > 0; orders++ {
		order := details[0].orderRef
		cmd := &boxoffice.ChangeOrder{Event: order.at.event, Booking: order.booking}
		for len(details) > 0 && details[0].orderRef == order {
			details[0].removeBy(&cmd.Change)
			details = details[1:]
		}
		if order.checkout != 0 {
			machines[order.at.group].(*machine.Seats).Office.ChangeUnpaidOrder(order.checkout, &cmd.Change)
		} else if err := r.apply(order.at.group, cmd).Err; err != nil {
			return orders, fmt.Errorf("booking %d of event %d in group %d: %w", order.booking, order.at.event, order.at.group, err)
		}
	}
	return orders, nil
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
