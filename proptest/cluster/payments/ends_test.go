//go:build slow && !race

package payments

import (
	"strings"

	"github.com/usherhq/usher/proptest/process"
)

// checkoutEnd is the final state of a checkout, as the API, the provider and the feed report it.
type checkoutEnd struct {
	hold    string // status of the hold, and of its payment
	booking string // status of the booking, and of its money; empty: there is no booking
	seats   string // status of the hold's seats, in order
	bank    string // as money describes it
	feed    string // the booking's last change
}

var (
	endsSold      = checkoutEnd{"booked succeeded", "booked captured", "booked booked", "captured 1×", "booking.captured"}
	endsLate      = checkoutEnd{"expired succeeded late", "booked captured", "booked booked", "captured 1×", "booking.captured"}
	endsDeclined  = checkoutEnd{"released declined", "", "available available", "declined", ""}
	endsRejected  = checkoutEnd{"held failed", "", "held held", "requires_payment_method", ""}
	endsLeft      = checkoutEnd{"released returned", "", "available available", "voided", ""}
	endsTooLate   = checkoutEnd{"expired returned late", "", "booked booked", "voided", ""}
	endsNotKept   = checkoutEnd{"expired returned", "", "available available", "voided", ""}
	endsCancelled = checkoutEnd{"booked succeeded", "cancelled refunded", "available available", "captured 1×, all refunded", "booking.refunded"}
	endsNoMoney   = checkoutEnd{"booked succeeded", "cancelled refunded", "available available", "voided", "booking.refunded"}
	endsTrimmed   = checkoutEnd{"booked succeeded", "booked captured", "available booked", "captured 1×, some refunded", "booking.refunded"}
	endsUnpaid    = checkoutEnd{"booked returned", "cancelled uncollected", "available available", "voided", "booking.uncollected"}
)

func orNone(text string) string {
	if text == "" {
		return "–"
	}
	return text
}

// endState returns the present state of a case, as all of them report it.
func (d *checkoutCase) endState() (e checkoutEnd, err error) {
	h, err := d.read()
	if err != nil {
		return e, err
	}
	e.hold = h.Status + " " + h.Payment.Status
	if h.Payment.Late {
		e.hold += " late"
	}
	if d.booked == "" {
		d.booked = h.Payment.BookingID
	}
	if d.booked != "" {
		b, err := d.booking()
		if err != nil {
			return e, err
		}
		e.booking = b.Status + " " + b.PaymentStatus
	}
	e.seats, err = d.s.seatsOf(d)
	if err != nil {
		return e, err
	}
	var said []string
	for _, p := range d.s.provider.ofHold(d.hold) {
		said = append(said, money(p))
	}
	e.bank = strings.Join(said, " and ")
	if err := d.s.shop.follow(d.s.c.Running()[0]); err != nil {
		return e, err
	}
	e.feed = d.s.shop.db[d.booked].Type
	return e, nil
}

func (s *killStage) seatsOf(d *checkoutCase) (string, error) {
	var m struct{ Seats []process.SeatStatus }
	if err := s.ask("/v1/events/"+d.event+"/seats", &m); err != nil {
		return "", err
	}
	status := map[string]string{}
	for _, seat := range m.Seats {
		status[seat.SeatID] = seat.Status
	}
	var said []string
	for _, id := range d.seats {
		said = append(said, status[id])
	}
	return strings.Join(said, " "), nil
}
