package report

import (
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
)

// sums are Figures without a currency and a capacity.
type sums struct {
	tickets, checkedIn, bookings            int32
	paid, refunded, chargedBack, owed, kept int64
	fees, discounts                         int64
}

func (s *sums) add(more *sums) {
	s.tickets += more.tickets
	s.checkedIn += more.checkedIn
	s.bookings += more.bookings
	s.paid += more.paid
	s.refunded += more.refunded
	s.chargedBack += more.chargedBack
	s.owed += more.owed
	s.kept += more.kept
	s.fees += more.fees
	s.discounts += more.discounts
}

func (s *sums) net() int64 { return s.paid - s.refunded - s.chargedBack }

// setMoney takes the totals of a ledger.
func (s *sums) setMoney(l *ledger.Ledger) {
	s.paid, s.refunded, s.chargedBack, s.owed, s.kept = l.Paid, l.Refunded, l.ChargedBack, l.Owed, l.Kept
}

func (s *sums) figures(currency string, capacity int) Figures {
	money := func(amount int64) payment.Money { return payment.Money{Amount: amount, Currency: currency} }
	return Figures{
		Tickets: int(s.tickets), CheckedIn: int(s.checkedIn), Bookings: int(s.bookings), Capacity: capacity,
		Paid: money(s.paid), Refunded: money(s.refunded), ChargedBack: money(s.chargedBack), Net: money(s.net()),
		Owed: money(s.owed), Kept: money(s.kept), Fees: money(s.fees), Discounts: money(s.discounts),
	}
}

// heading names one sum of an event. An empty by stands for the total.
type heading struct {
	by       By
	key      string
	currency string // empty: the booking has no price, and neither has its event
}

// cell is one sum of an event, or of some of its bookings.
type cell struct {
	heading
	sums
}

// cells collects sums. The zero value is empty.
type cells struct {
	list  []cell
	index map[heading]int
}

func (c *cells) add(h heading, s *sums) {
	if *s == (sums{}) {
		return
	}
	i, known := c.index[h]
	if !known {
		if c.index == nil {
			c.index = make(map[heading]int)
		}
		i, c.list = len(c.list), append(c.list, cell{heading: h})
		c.index[h] = i
	}
	c.list[i].add(s)
}

// take returns a copy of the sums, and empties c.
func (c *cells) take() []cell {
	all := append([]cell(nil), c.list...)
	c.list = c.list[:0]
	clear(c.index)
	return all
}
