package features

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
)

// of returns those of some tickets that are for the night.
func (n *night) of(tickets []*ticket) []*ticket {
	return where(tickets, func(t *ticket) bool { return t.night == n })
}

// nightsOf returns the nights of some tickets of one order, in the order of its items.
func nightsOf(tickets []*ticket) []*night {
	if len(tickets) == 0 {
		return nil
	}
	return where(tickets[0].order.nights, func(n *night) bool { return n.of(tickets) != nil })
}

func idsOf(nights []*night) (ids []string) {
	for _, n := range nights {
		ids = append(ids, n.id)
	}
	return ids
}

func wasSold(t *ticket) bool { return !t.arrived() }

// isFrozen reports whether a booking changes only as a whole.
func (o *order) isFrozen() bool { return len(o.nights) > 1 && o.night().series == "" }

// nightsLeft includes a night whose tickets have all been resold.
func (o *order) nightsLeft() []*night {
	return where(o.nights, func(n *night) bool { return o.ends[n] == "" })
}

// cancellation is what cancelling some tickets or nights of a booking ends.
type cancellation struct {
	*order
	gone    []*ticket
	emptied []*night
}

// cancelling returns the cancellation of some tickets. A night ends with its last one.
func (o *order) cancelling(tickets []*ticket) cancellation {
	rest := without(o.with(valid, listed), tickets)
	return cancellation{o, tickets, without(nightsOf(tickets), nightsOf(rest))}
}

func (o *order) cancellingNights(nights ...*night) cancellation {
	c := cancellation{order: o, emptied: where(o.nightsLeft(), func(n *night) bool { return slices.Contains(nights, n) })}
	for _, n := range c.emptied {
		c.gone = append(c.gone, n.of(o.with(valid, listed))...)
	}
	return c
}

func (c cancellation) isLast() bool { return len(c.emptied) == len(c.nightsLeft()) }

// endsFees reports whether a night's fees per booking are refunded with it. Those of a package or a stay wait for the last night.
func (c cancellation) endsFees(n *night) bool {
	return slices.Contains(c.emptied, n) && c.terms[n].share == nil && !c.feesWait
}

// released returns the money that is refunded or kept.
func (c cancellation) released() pool {
	if c.isLast() {
		return c.worth(c.gone, c.nights...)
	}
	return c.worth(c.gone, where(c.nights, c.endsFees)...)
}

// keeps divides what a cancellation keeps among the nights, where nil stands for the fees that go with the last night. It takes all
// fees first, and then the tickets of the nights in their order. endsFees says which nights have their own fees per booking.
func (c cancellation) keeps(kept int64, endsFees func(*night) bool) map[*night]int64 {
	shares := map[*night]pool{nil: c.released()}
	each := make(map[*night]int64)
	for _, n := range c.nights {
		shares[n] = c.worth(n.of(c.gone), where([]*night{n}, endsFees)...)
		shares[nil] = shares[nil].minus(shares[n])
	}
	for _, limit := range []func(pool) pool{pool.fees, slices.Clone[pool]} {
		for _, n := range append(slices.Clone(c.nights), nil) {
			more := min(kept, limit(shares[n]).sum().gross-each[n])
			each[n] += more
			kept -= more
		}
	}
	return each
}

func (c cancellation) carryOut(kept int64) {
	keeps := c.keeps(kept, c.endsFees)
	for _, n := range c.nights {
		amount := amountOf(n.of(c.gone))
		if bought := c.terms[n]; c.endsFees(n) {
			amount += c.bookingFees(c.tickets, n).sum().gross
			bought.feeless = true
			c.terms[n] = bought
		}
		c.keep(n, keeps[n])
		c.refund(n, amount-keeps[n])
		if slices.Contains(c.emptied, n) {
			c.ends[n] = engine.ItemCancelled
		}
	}
	end(c.gone)
	if c.nightsLeft() == nil {
		c.keep(nil, keeps[nil])
		c.cancel()
	}
}

// verifyNights compares the items of a booking of several nights, and each night's share of its money and its tax.
func verifyNights(o *order, b *engine.Booking, source string) {
	if len(o.nights) == 1 {
		return
	}
	same(len(b.Items), len(o.nights), "the items of", source, o.bookingID)
	resold := o.trial() // as if all that is listed were resold, night by night
	for _, n := range o.nights {
		share := *b
		if b.Ledger != nil {
			share.Ledger = b.Ledger.OfEvent(n.id)
			before := resold.total().refunded
			resold.refund(n, amountOf(n.of(o.with(listed))))
			same(share.Ledger.ForResale, resold.total().refunded-before, "what is for resale on", n.id, "in", source, o.bookingID)
		}
		switch l := cmp.Or(share.Ledger, new(ledger.Ledger)); {
		case o.total().chargedBack > 0:
			need(l.Kept <= l.Net && l.Net-l.Kept <= o.costOn(n).gross, "a chargeback leaves %s with %d, and %d kept, of %s %s", n.id, l.Net, l.Kept, source, o.bookingID)
		case o.imported: // its tax follows the payments
			same(l.Net-l.Kept, o.costOn(n).gross, "the share of", n.id, "in the imported", source, o.bookingID)
		default:
			f := flowsOf(&share)
			same(f.net.minus(f.kept), o.costOn(n), "the share of", n.id, "in", source, o.bookingID)
		}
		same(statusOn(n, b), o.ends[n], "the status of", n.id, "in", source, o.bookingID)
	}
}

func statusOn(n *night, b *engine.Booking) engine.ItemStatus {
	if i := slices.IndexFunc(b.Items, func(it engine.HoldItem) bool { return it.EventID == n.id }); i >= 0 {
		return b.Items[i].Status
	}
	return ""
}
