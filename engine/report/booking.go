package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file adds one booking to the sums of its event. Each grouping of a report, such as by category or by seller, has one "item" for
// each key, and the booking's tickets and money are added to the item that they belong to. A booking over several events has one "night"
// in each, and only this event's night is added.

// booking holds what reports need of a booking's record in one event. It shares no memory that the state changes.
type booking struct {
	billing.Share                // the whole Booking, the index of this event's Night in it, and that night's tickets in Detail
	number        uint32         // of the booking's record in the event
	seats         []seat         // one for each of the night's tickets
	ledger        *ledger.Ledger // the event's share, set later by service.complete; nil if nothing has a price
}

// seat says where a ticket is, and whether it was used.
type seat struct {
	category, section string

	checkedIn bool
	door      string
	enteredAt int64 // unix ms
}

// readBooking copies booking record n of the viewed event. A surcharge for a move to other seats has a record of its own, and n must
// not be such a record.
func readBooking(v txn.View, n uint32) (booking, error) {
	share, err := billing.LoadShare(v, n)
	if err != nil {
		return booking{}, err
	}
	b := booking{Share: share, number: n, seats: make([]seat, len(share.Detail.Tickets))}
	for i := range b.seats {
		ticket := &share.Detail.Tickets[i]
		s := &b.seats[i]

		// A ticket's Seat is either the number of a seat, or a code for a standing area. An area counts as a section.
		if areaNo, _, inArea := inventory.SplitCode(ticket.Seat); inArea {
			area := &v.Chart.Areas()[areaNo]
			s.category = area.Category
			s.section = area.AreaID
		} else {
			s.category = v.Chart.Category(ticket.Seat)
			s.section = v.Chart.Section(ticket.Seat)
		}
		if entry, used := v.Office.CheckinOf(boxoffice.TicketRef{Event: v.No, Booking: n, Code: ticket.Key}); used {
			s.checkedIn = true
			s.door = entry.Door
			s.enteredAt = entry.At
		}
	}
	return b, nil
}

// night returns the event's night of the booking.
func (b *booking) night() *account.Night { return &b.Booking.Nights[b.Night] }

// sale returns the entry of the sale's payment, which even a booking without a ledger has.
func (b *booking) sale() *ledger.Entry { return &b.Booking.Sale().Entry }

// count returns two numbers of the booking's tickets for this event: how many the event has sold, and how many are valid now. A ticket
// that was exchanged from another night has Arrived. It can be valid here, but was not sold here.
func (b *booking) count() (sold, valid int) {
	for i := range b.Detail.Tickets {
		t := &b.Detail.Tickets[i]
		if !t.Arrived() {
			sold++
		}
		if !t.Ended && b.night().Admits() {
			valid++
		}
	}
	return sold, valid
}

// entryPeriod is the length of the items of ByTime. All time zones differ from UTC by a multiple of it.
const entryPeriod = 5 * time.Minute

// adder adds up the bookings of one event.
type adder struct {
	cells                      // the sums so far, one for each item
	zone        *time.Location // of the event
	currency    string         // of the event
	lastMovedAt int64          // when money last moved, unix ms
	sellers     sellerSet

	// Tax is summed apart from the cells.
	taxes   taxSums
	taxKeys map[tax.Key]string // caches the results of TaxKey

	// A booking over several events is counted in each of them. repeats notes the bookings that also include an earlier event, so that a
	// report on both events can subtract the duplicates.
	repeats repeats

	// These fields describe the booking that is being added.
	earlier eventList // its nights before this event
	tickets []sums    // what each of its tickets adds

	// dayOf caches its last result, which is valid for the times from dayFrom until before dayTo.
	day            string
	dayFrom, dayTo time.Time
}

// addBooking adds a booking to the event's total, and to its items in every grouping.
func (a *adder) addBooking(b *booking) {
	currency := a.currency
	if b.ledger != nil {
		currency = b.ledger.Currency
	}
	add := func(by By, key string, amounts *sums) { a.addItem(heading{by, key, currency}, amounts) }
	figures := b.Booking.TicketFigures(b.Night, b.ledger)
	a.setTickets(b, figures)
	a.earlier = earlierNights(b.Booking.Nights[:b.Night])

	// Each ticket counts with its share of the money under its own properties.
	var whole sums
	hasOneVoucher := true
	for i := range a.tickets {
		amounts := &a.tickets[i]
		ticket, place := b.ticket(i)
		whole.add(amounts)
		add(ByCategory, place.category, amounts)
		add(BySection, place.section, amounts)
		add(ByTicketType, ticket.Type, amounts)
		add(ByChannel, ticket.Channel, amounts)
		if amounts.checkedIn > 0 {
			entered := &sums{tickets: 1, checkedIn: 1}
			add(ByDoor, place.door, entered)
			add(ByTime, localtime.FromLog(place.enteredAt).Truncate(entryPeriod).In(a.zone).Format(time.RFC3339), entered)
		}
		hasOneVoucher = hasOneVoucher && ticket.Voucher == b.Detail.Voucher
	}
	add("", "", &whole) // the event's total
	if hasOneVoucher {
		add(ByVoucher, b.Detail.Voucher, &whole)
	} else { // exchanges have brought tickets of sales with different vouchers together
		for i := range a.tickets {
			ticket, _ := b.ticket(i)
			add(ByVoucher, ticket.Voucher, &a.tickets[i])
		}
	}

	// Add the booking to the groupings by payment method, seller and day. Its tickets and the booking itself are counted once, under the
	// payment of the original sale. Its money is added entry by entry, since a refund may have another day or seller. So the money is
	// first cleared from whole.
	addPayment := func(e *ledger.Entry, amounts *sums) {
		add(ByPaymentMethod, e.Method, amounts)
		add(BySeller, e.Seller, amounts)
		add(ByDay, a.dayOf(cmp.Or(e.At, b.sale().At)), amounts)
	}
	whole.Figures = account.Figures{}
	addPayment(b.sale(), &whole)
	if b.ledger == nil {
		return
	}
	for i := range b.ledger.Entries {
		e := &b.ledger.Entries[i]
		addPayment(e, &sums{Figures: account.FiguresOfEntry(e, e.Amount)})
	}
	if b.ledger.Tax != nil {
		a.addTax(b)
		a.addTaxByVoucher(b, figures, hasOneVoucher)
	}
	a.lastMovedAt = max(a.lastMovedAt, lastMovement(b.ledger))
	a.sellers |= sellersOf(b.ledger)
}

// addItem adds sums of the booking that is being added to an item. A heading names the item by its grouping, key and currency. If the
// booking also has earlier nights, addItem notes it as a repeat.
func (a *adder) addItem(h heading, s *sums) {
	a.add(h, s)
	if s.bookings > 0 && a.earlier != "" {
		a.repeats.add(repeat{h, a.earlier}, s.bookings)
	}
}

// setTickets sets a.tickets to what each of a booking's tickets adds. The booking itself is counted with its first ticket that is not
// cancelled, or with its first ticket if all are.
func (a *adder) setTickets(b *booking, figures []account.TicketFigures) {
	a.tickets = a.tickets[:0]
	for i := range figures {
		f := &figures[i]
		s := sums{Figures: f.Figures, fees: f.Fees, discounts: f.Discount}
		if f.Valid {
			s.tickets = 1
		}
		if f.Valid && b.seats[i].checkedIn {
			s.checkedIn = 1
		}
		a.tickets = append(a.tickets, s)
	}
	if b.night().IsBooked() {
		first := slices.IndexFunc(figures, func(f account.TicketFigures) bool { return !f.Cancelled })
		a.tickets[max(first, 0)].bookings = 1
	}
}

// ticket returns the ticket and the seat for element i of account.Booking.TicketFigures. A night without tickets still has one
// element, for which ticket returns an empty ticket and seat.
func (b *booking) ticket(i int) (*account.Ticket, *seat) {
	if i == len(b.seats) {
		return &account.Ticket{Voucher: b.Detail.Voucher}, new(seat)
	}
	return &b.Detail.Tickets[i], &b.seats[i]
}

// dayOf returns a time's date in the event's zone. The date cannot change within an entryPeriod, and most bookings were made within
// minutes of the previous booking, so the result is cached for that period.
func (a *adder) dayOf(t time.Time) string {
	if t.Before(a.dayFrom) || !t.Before(a.dayTo) {
		a.dayFrom = t.Truncate(entryPeriod)
		a.dayTo = a.dayFrom.Add(entryPeriod)
		a.day = t.In(a.zone).Format(time.DateOnly)
	}
	return a.day
}

// lastMovement returns the time of a ledger's last entry or payout, in unix ms.
func lastMovement(l *ledger.Ledger) (at int64) {
	for i := range l.Entries {
		at = max(at, l.Entries[i].At.UnixMilli(), l.Entries[i].PaidOutAt.UnixMilli())
	}
	return at
}
