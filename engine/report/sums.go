package report

import (
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
)

// sums are Figures without a currency and a capacity.
type sums struct {
	tickets, checkedIn, bookings            int32
	paid, refunded, chargedBack, owed, kept int64
	fees, discounts, transferred            int64
}

func (s *sums) add(more *sums) { s.addTimes(more, 1) }

// addTimes adds other sums (sign 1), or subtracts them (sign -1).
func (s *sums) addTimes(more *sums, sign int64) {
	s.tickets += int32(sign) * more.tickets
	s.checkedIn += int32(sign) * more.checkedIn
	s.bookings += int32(sign) * more.bookings
	s.paid += sign * more.paid
	s.refunded += sign * more.refunded
	s.chargedBack += sign * more.chargedBack
	s.owed += sign * more.owed
	s.kept += sign * more.kept
	s.transferred += sign * more.transferred
	s.fees += sign * more.fees
	s.discounts += sign * more.discounts
}

func (s *sums) net() int64 { return s.paid - s.refunded - s.chargedBack + s.transferred }

// setMoney takes the totals of a ledger.
func (s *sums) setMoney(l *ledger.Ledger) {
	s.paid, s.refunded, s.chargedBack, s.owed, s.kept = l.Paid, l.Refunded, l.ChargedBack, l.Owed, l.Kept
	s.transferred = l.Transferred
}

// moneyOf returns what an entry's amount, or a part of it, adds to the totals of its ledger.
func moneyOf(e *ledger.Entry, amount int64) (s sums) {
	if e.State == ledger.Cancelled {
		return s
	}
	switch e.Type {
	case ledger.Payment, ledger.TaxAdjustment: // the parts of an adjustment move a payment from one rate to another
		s.paid = amount
	case ledger.Refund:
		s.refunded = amount
	case ledger.Kept:
		s.kept = amount
	case ledger.Chargeback:
		s.chargedBack = amount
	case ledger.ChargebackReversal:
		s.chargedBack = -amount
	case ledger.TransferIn, ledger.TransferOut:
		s.transferred = e.Sign() * amount
	}
	s.owed = onlyIf(e.State == ledger.Owed, amount)
	return s
}

func (s *sums) figures(currency string, capacity int) Figures {
	money := func(amount int64) payment.Money { return payment.Money{Amount: amount, Currency: currency} }
	f := Figures{
		Tickets: int(s.tickets), CheckedIn: int(s.checkedIn), Bookings: int(s.bookings), Capacity: capacity,
		Paid: money(s.paid), Refunded: money(s.refunded), ChargedBack: money(s.chargedBack), Net: money(s.net()),
		Owed: money(s.owed), Kept: money(s.kept), Fees: money(s.fees), Discounts: money(s.discounts),
	}
	if s.transferred != 0 {
		f.Transferred = money(s.transferred)
	}
	return f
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
