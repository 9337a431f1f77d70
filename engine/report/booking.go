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

// booking holds what reports need of a booking's record in one event. It shares no memory that the state changes.
type booking struct {
	billing.Share
	number uint32
	seats  []seat         // one for each of the night's tickets
	ledger *ledger.Ledger // the event's share, set later by service.complete; nil if nothing has a price
}

type seat struct {
	category, section string

	checkedIn bool
	door      string
	enteredAt int64 // unix ms
}

// readBooking copies booking record n of the viewed event, which must not be the record of a surcharge.
func readBooking(v txn.View, n uint32) (booking, error) {
	share, err := billing.LoadShare(v, n)
	if err != nil {
		return booking{}, err
	}
	b := booking{Share: share, number: n, seats: make([]seat, len(share.Detail.Tickets))}
	for i := range b.seats {
		ticket := &share.Detail.Tickets[i]
		s := &b.seats[i]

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

func (b *booking) night() *account.Night { return &b.Booking.Nights[b.Night] }

// sale returns the entry of the sale's payment, which even a booking without a ledger has.
func (b *booking) sale() *ledger.Entry { return &b.Booking.Sale().Entry }

// count returns how many of the booking's tickets this event has sold, and how many are valid now. A ticket that was exchanged
// from another night can be valid here, but was not sold here.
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

type adder struct {
	cells
	zone        *time.Location
	currency    string
	lastMovedAt int64 // when money last moved, unix ms
	sellers     sellerSet

	taxes   taxSums
	taxKeys map[tax.Key]string

	// A booking over several events is counted in each. repeats notes those that include an earlier event, so that a report on
	// both can subtract the duplicates.
	repeats repeats

	earlier eventList
	tickets []sums

	// dayOf caches its last result, which is valid in [dayFrom, dayTo).
	day            string
	dayFrom, dayTo time.Time
}

func (a *adder) addBooking(b *booking) {
	currency := a.currency
	if b.ledger != nil {
		currency = b.ledger.Currency
	}
	add := func(by By, key string, amounts *sums) { a.addItem(heading{by, key, currency}, amounts) }
	figures := b.Booking.TicketFigures(b.Night, b.ledger)
	a.setTickets(b, figures)
	a.earlier = earlierNights(b.Booking.Nights[:b.Night])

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
	add("", "", &whole)
	if hasOneVoucher {
		add(ByVoucher, b.Detail.Voucher, &whole)
	} else { // exchanges have brought tickets of sales with different vouchers together
		for i := range a.tickets {
			ticket, _ := b.ticket(i)
			add(ByVoucher, ticket.Voucher, &a.tickets[i])
		}
	}

	// The booking and its tickets count once, under the payment of the sale. Its money is added entry by entry, since a refund
	// may have another day or seller.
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

func (a *adder) addItem(h heading, s *sums) {
	a.add(h, s)
	if s.bookings > 0 && a.earlier != "" {
		a.repeats.add(repeat{h, a.earlier}, s.bookings)
	}
}

// setTickets fills a.tickets with what each ticket adds. The booking itself counts with its first ticket that is not cancelled,
// or with its first ticket if all are.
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

// ticket returns the ticket and the seat for element i of account.Booking.TicketFigures, which has one element even for a night
// without tickets.
func (b *booking) ticket(i int) (*account.Ticket, *seat) {
	if i == len(b.seats) {
		return &account.Ticket{Voucher: b.Detail.Voucher}, new(seat)
	}
	return &b.Detail.Tickets[i], &b.seats[i]
}

// dayOf returns a time's date in the event's zone. It caches the result for an entryPeriod, within which the date cannot change,
// since most bookings are minutes apart.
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
