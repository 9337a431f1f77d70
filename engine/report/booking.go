package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// booking has what reports need of a booking's record in one event. It shares no memory that the state changes.
type booking struct {
	number  uint32
	sale    ledger.Entry   // see billing.SaleOf
	ledger  *ledger.Ledger // the event's share; nil if nothing has a price
	voucher string
	tickets []soldTicket // never empty, because the booking's money is divided among them
	part    *part        // nil unless the booking is over several events. Then sale and ledger are set later: see readParts

	imported     bool
	charges      billing.Charges
	forExchanges int64 // see billing.RefundedByExchanges
}

// soldTicket is a ticket that a booking has or had.
type soldTicket struct {
	sums
	category, section, kind, channel string

	amount    int64 // as in boxoffice.Ticket
	forMoves  int64 // the part of refunded that is for moves to a cheaper seat
	exchanged bool  // it was sold with another place or type
	arrived   bool  // from another night
	cancelled bool  // it has ended, and its refund does not depend on a resale
	resale    resaleState

	door      string
	enteredAt int64 // unix ms
}

type resaleState uint8

const (
	notForResale resaleState = iota
	forResale
	resold
)

// readBooking reads booking n, which must not be the record of a payment for a move.
func readBooking(v txn.View, n uint32) (booking, error) {
	record := v.Inventory().Booking(n)
	sold, err := billing.TicketsToChange(v, n)
	if err != nil {
		return booking{}, err
	}
	terms := v.Office.PriceTerms(v.No, sold.SoldAs)
	fees, bookingFees, err := billing.Fees(v, n, sold.List, &terms)
	if err != nil {
		return booking{}, err
	}
	b := booking{number: n, voucher: terms.Voucher, tickets: make([]soldTicket, max(len(sold.List), 1))}
	b.imported = record.Money == inventory.MoneyElsewhere
	if b.charges, err = billing.ChargesOf(v, n, &terms); err != nil {
		return booking{}, err
	}
	// A booking that was sold without tax can only gain some through a change of its tickets. Looking for it costs a tenth more.
	switch mayHaveTax := b.charges.Taxed() || sold.Revision != 0; {
	case v.Bundle(n).Split.Sold > 0:
		var account *billing.Account
		if account, err = billing.TaxedAccountOf(v, n); account.Ledger != nil {
			b.ledger = account.Ledger.OfEvent(v.ID)
		}
		b.part, b.sale, b.forExchanges = partOf(v, record), billing.SaleOf(v.First(n)), billing.RefundedByExchanges(v, n)
	case record.Bundle != 0:
		if b.part = partOf(v, record); mayHaveTax {
			b.part.tax, err = billing.TaxOfPart(v, n)
		}
	case mayHaveTax:
		var account *billing.Account
		account, err = billing.TaxedAccountOf(v, n)
		b.ledger = account.Ledger
	default:
		b.ledger = billing.AccountOf(v, n).Ledger
	}
	if b.part == nil {
		b.sale = saleOf(v, n, b.ledger)
	}
	if err != nil {
		return booking{}, err
	}
	booked := record.State == inventory.BookingBooked && v.Seats().NightOf(v.No, n).End == 0
	admits := booked && !v.Office.IsCancelled(v.No)
	for i := range sold.List {
		from, t := &sold.List[i], &b.tickets[i]
		t.describe(v, from, &terms)
		if t.cancelled = from.Ended || !booked; from.Ended || !admits {
			continue
		}
		if t.tickets, t.fees = 1, fees[i]; terms.Voucher != "" {
			t.discounts = from.Off
		}
		if in, used := v.Office.CheckinOf(boxoffice.TicketRef{Event: v.No, Booking: n, Code: from.Key}); used {
			t.checkedIn, t.door, t.enteredAt = 1, in.Door, in.At
		}
	}
	if booked {
		b.tickets[max(slices.IndexFunc(b.tickets, func(t soldTicket) bool { return !t.cancelled }), 0)].bookings = 1
	}
	if sold.Revision != 0 {
		for i, exchanged := range billing.Exchanged(record, sold.List, &terms) {
			b.tickets[i].exchanged = exchanged
		}
	}
	if terms.Seats == nil {
		b.noteChannelPlaces(v.Inventory(), record.Hold, sold.List)
	}
	b.noteResales(v.Office.Resales(v.No, n), booked)
	if admits && bookingFees > 0 {
		divider{b.tickets, make([]int64, len(b.tickets))}.all(bookingFees, func(t *soldTicket, share int64) { t.fees += share },
			func(t *soldTicket) int64 { return t.amount })
	}
	return b, nil
}

// sold counts the tickets of the sale.
func (b *booking) sold() (n int) {
	for i := range b.tickets {
		n += int(onlyIf(!b.tickets[i].arrived, 1))
	}
	return n
}

// saleOf is billing.SaleOf, but takes the entry from the booking's ledger if it can, which is faster. l may be nil.
func saleOf(v txn.View, n uint32, l *ledger.Ledger) ledger.Entry {
	if l != nil && len(l.Entries) > 0 && l.Entries[0].Type == ledger.Payment && l.Entries[0].Reason == ledger.Sale {
		return l.Entries[0]
	}
	return billing.SaleOf(v, n)
}

// describe sets where the ticket is now, and how it was sold.
func (t *soldTicket) describe(v txn.View, from *boxoffice.Ticket, terms *boxoffice.PriceTerms) {
	t.kind, t.amount, t.arrived = from.Type, from.Amount, from.Arrived()
	if no, _, inArea := inventory.SplitCode(from.Seat); inArea {
		area := &v.Chart.Areas()[no]
		t.category, t.section = area.Category, area.AreaID
	} else {
		t.category, t.section = v.Chart.Category(from.Seat), v.Chart.Section(from.Seat)
	}
	// A ticket's Key is the seat that it was sold with. If the sale stored no price terms, the channel is read from that seat, which
	// remembers it even after the channel has ended.
	if _, through := slices.BinarySearch(terms.Channel.Seats, from.Key); through {
		t.channel = terms.Channel.Name
	} else if ev := v.Inventory(); terms.Seats == nil && from.Key < ev.Seats() {
		t.channel = ev.Channel(from.Key)
	}
}

// noteChannelPlaces sets the channel of the standing places of a sale without terms. Only a booking's present places have one.
func (b *booking) noteChannelPlaces(ev *inventory.Event, hold uint32, tickets boxoffice.TicketList) {
	counted := make(map[uint32]uint32) // by area
	for i, t := range tickets {
		if area, _, inArea := inventory.SplitCode(t.Seat); inArea && !t.Ended {
			if places, channel := ev.PlacesOfChannel(hold, area); counted[area] < places {
				b.tickets[i].channel, counted[area] = channel, counted[area]+1
			}
		}
	}
}

// noteResales marks the tickets that were given back. Those of a cancelled booking that were not sold count as cancelled.
func (b *booking) noteResales(all []boxoffice.Listing, booked bool) {
	for _, r := range all {
		if r.Ticket == 0 {
			continue
		}
		switch t := &b.tickets[r.Ticket-1]; {
		case r.Status == boxoffice.ResaleSold:
			t.resale, t.cancelled = resold, false
		case r.Status == boxoffice.ResaleOpen && booked:
			t.resale, t.cancelled = forResale, false
		}
	}
}

// entryPeriod is the length of the items of ByTime. All time zones differ from UTC by a multiple of it.
const entryPeriod = 5 * time.Minute

// adder adds bookings up.
type adder struct {
	cells
	zone        *time.Location
	currency    string // of the event
	lastMovedAt int64  // when money last moved, unix ms

	taxes   taxSums
	taxKeys map[tax.Key]string // the results of TaxKey

	day            string // the last result of dayOf, which holds from dayFrom until before dayTo
	dayFrom, dayTo time.Time
}

func (a *adder) addBooking(b *booking) {
	currency := a.currency
	if b.ledger != nil {
		currency = b.ledger.Currency
		splitMoney(b.ledger, b.tickets, b.forExchanges)
	}
	add := func(by By, key string, s *sums) { a.add(heading{by, key, currency}, s) }
	addPayment := func(e *ledger.Entry, s *sums) {
		add(ByPaymentMethod, e.Method, s)
		add(BySeller, e.Seller, s)
		add(ByDay, a.dayOf(cmp.Or(e.At, b.sale.At)), s)
	}
	var whole sums
	for i := range b.tickets {
		t := &b.tickets[i]
		whole.add(&t.sums)
		add(ByCategory, t.category, &t.sums)
		add(BySection, t.section, &t.sums)
		add(ByTicketType, t.kind, &t.sums)
		add(ByChannel, t.channel, &t.sums)
		if t.checkedIn > 0 {
			entered := &sums{tickets: 1, checkedIn: 1}
			add(ByDoor, t.door, entered)
			add(ByTime, localtime.FromLog(t.enteredAt).Truncate(entryPeriod).In(a.zone).Format(time.RFC3339), entered)
		}
	}
	add("", "", &whole) // the event's total
	add(ByVoucher, b.voucher, &whole)
	whole.setMoney(&ledger.Ledger{}) // the counts go with the sale's payment, the money with each entry below
	addPayment(&b.sale, &whole)
	if b.ledger == nil {
		return
	}
	for i := range b.ledger.Entries {
		e := &b.ledger.Entries[i]
		addPayment(e, new(moneyOf(e, e.Amount)))
	}
	if b.ledger.Tax != nil {
		a.addTax(b)
	}
	a.lastMovedAt = max(a.lastMovedAt, lastMovement(b.ledger))
}

// dayOf returns a time's date in the event's zone. Most bookings were made within minutes of the one before.
func (a *adder) dayOf(t time.Time) string {
	if t.Before(a.dayFrom) || !t.Before(a.dayTo) {
		a.dayFrom = t.Truncate(entryPeriod)
		a.dayTo, a.day = a.dayFrom.Add(entryPeriod), t.In(a.zone).Format(time.DateOnly)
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
