package report

import (
	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/payment"
)

// sums holds the counters of one item. Money is in minor units, and its currency is in the heading.
type sums struct {
	tickets, checkedIn, bookings int32
	account.Figures
	fees, discounts int64
}

func (s *sums) add(more *sums) { s.addTimes(more, 1) }

func (s *sums) addTimes(more *sums, sign int64) {
	s.tickets += int32(sign) * more.tickets
	s.checkedIn += int32(sign) * more.checkedIn
	s.bookings += int32(sign) * more.bookings
	s.Add(more.Figures, sign)
	s.fees += sign * more.fees
	s.discounts += sign * more.discounts
}

func (s *sums) figures(currency string, capacity int) Figures {
	money := func(amount int64) payment.Money { return payment.Money{Amount: amount, Currency: currency} }
	f := Figures{
		Tickets: int(s.tickets), CheckedIn: int(s.checkedIn), Bookings: int(s.bookings), Capacity: capacity,
		Paid: money(s.Paid), Refunded: money(s.Refunded), ChargedBack: money(s.ChargedBack), Net: money(s.Net()),
		Owed: money(s.Owed), Kept: money(s.Kept), Fees: money(s.fees), Discounts: money(s.discounts),
	}
	if s.Transferred != 0 {
		f.Transferred = money(s.Transferred)
	}
	return f
}

// heading names one sum of an event. An empty by stands for the total.
type heading struct {
	by       By
	key      string
	currency string // empty if neither the booking nor its event has a price
}

type cell struct {
	heading
	sums
}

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
		i = len(c.list)
		c.list = append(c.list, cell{heading: h})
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
