package billing

import (
	"cmp"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// StayChange is a change of a stay without its money.
type StayChange struct {
	// Command lists the dropped nights, and the places and types on the added nights.
	Command  *boxoffice.ChangeNights
	Channels [][]string                // by added night and by ticket: the channel that the ticket takes its place from
	Sold     [][]string                // by added night and by ticket: the channel of the original sale
	Taken    [][]uint32                // by added night: the places that its exchanged tickets take from its channel
	Kept     []boxoffice.ChangeTickets // for each night that stays as it is, a command that changes nothing yet
}

type stayPricer struct {
	StayChange
	first   *pricer // of the night that has the booking's voucher
	voucher pricing.CodedVoucher
	added   []pricedNight // in the order of Command.Stay.Added

	// freed lists, by their nights' indexes, the uses of the voucher that dropped tickets give up and no added ticket has taken
	// over yet.
	freed []uint8
}

type pricedNight struct {
	arrived  []account.Ticket
	edited   []account.Ticket  // the tickets that the night had, as its edit leaves them; nil without an edit
	repriced []*account.Ticket // the elements of edited that have got today's price
}

// PriceStay completes the command that changes a stay, and returns its currency. v is from txn.WithNights.
//
// An added night costs today's price, less the voucher of the sale, and a dropped night gives back what its tickets cost. Only
// the difference is charged or refunded. The fees per booking do not change, and a voucher for a fixed amount counts once for all
// nights.
func PriceStay(v txn.View, b *account.Booking, change StayChange) (currency string, err error) {
	s := stayPricer{StayChange: change}
	s.first, err = newPricer(v, b, 0)
	if err != nil {
		return "", err
	}
	s.voucher = VoucherOf(b.Nights[0].Charges.Settings, &s.first.terms.HoldTerms)
	s.freed = s.droppedUses()

	currency = b.Currency()
	for i := range change.Command.Stay.Added {
		to := v.At(change.Command.Stay.Added[i].Night.Event)
		currency = cmp.Or(currency, to.Prices.Currency)
		if to.Prices.Currency != "" && to.Prices.Currency != currency {
			return "", input.Refused(invalid.OtherCurrency, "through", "%s costs %s, and the stay is paid in %s", to.ID, to.Prices.Currency, currency)
		}
		if err := s.priceAdded(i, to); err != nil {
			return "", err
		}
		if err := s.priceEdit(i, to); err != nil {
			return "", err
		}
	}

	// What the added nights cannot use of a fixed amount goes to the nights that stay.
	if s.voucher.Amount == nil {
		for _, night := range s.added {
			s.deduct(s.voucher.Voucher, withVoucher(night.atTodaysPrices()))
		}
	} else {
		var nights [][]*account.Ticket
		for _, night := range s.added {
			nights = append(nights, night.atTodaysPrices())
		}
		left := s.spread(s.voucherLeft(), nights)
		s.discountKept(left)
	}
	s.settle()

	// The fees per booking must not be refunded with the first night, so Stay.Fees turns them into PackageFees, once.
	if b.Nights[0].PackageFees == 0 {
		change.Command.Stay.Fees = b.OwnFees(0)
	}
	return currency, nil
}

// priceAdded prices the tickets of an added night without a discount, and records their origins.
func (s *stayPricer) priceAdded(index int, to txn.View) error {
	arrival := &s.Command.Stay.Added[index].Arrival
	arrival.Counter = s.first.terms.Counter
	target, err := s.first.pricerOfTarget(to)
	if err != nil {
		return err
	}

	// If the booking has had this night before, its charges hold the fees of that time. New tickets pay today's.
	charges := target.charges
	var feesOfOrigin string
	fees := target.withOwnTaxes(to.Prices.For(&boxoffice.HoldTerms{Counter: arrival.Counter}).TicketFees())
	if note := feesNote(fees); note != feesNote(charges.TicketFees()) && !target.foreign {
		feesOfOrigin = note
		charges = account.Charges{List: charges.WithFees(fees)}
	}

	voucherNights := s.voucherNights(index, to)
	tickets := make([]account.Ticket, len(arrival.Night.Changes))
	for i, change := range arrival.Night.Changes {
		if err := cmp.Or(target.checkNewType(change.Type), to.Prices.RefuseUnpriced(change.Seat)); err != nil {
			return err
		}
		ticket := &tickets[i]
		*ticket = account.Ticket{Seat: change.Seat, Type: change.Type, Charges: charges}
		ticket.SetPrice(target.priceOf(ticket, s.Channels[index][i]), 0)

		origin := boxoffice.Origin{Channel: cmp.Or(s.Channels[index][i], s.Sold[index][i]), Fees: feesOfOrigin}
		if i < len(voucherNights) {
			ticket.Voucher = s.voucher.Code
			origin.Voucher = s.voucher.Code
			origin.Night = voucherNights[i]
		}
		addOrigin(arrival, origin, boxoffice.Descent{Index: uint32(len(target.tickets) + i)})
	}
	s.added = append(s.added, pricedNight{arrived: tickets})
	return nil
}

// priceEdit prices the tickets that an added night exchanges like a move, but without a discount.
func (s *stayPricer) priceEdit(index int, to txn.View) error {
	added := &s.Command.Stay.Added[index]
	if added.Edit == nil {
		return nil
	}
	p, err := s.first.pricerOfTarget(to)
	if err != nil {
		return err
	}
	night := &s.added[index]
	night.edited, err = p.exchanged(added.Edit.Exchanged)
	if err != nil {
		return err
	}
	for _, change := range added.Edit.Ended {
		night.edited[change.Index].Ended = true
	}
	p.followChannels(night.edited, added.Night.Channel, s.Taken[index])
	prices := p.newPrices(night.edited)
	if p.foreign {
		p.keepDiscounts(night.edited, prices)
		return nil
	}
	for _, i := range slices.Sorted(maps.Keys(prices)) {
		night.edited[i].SetPrice(prices[i], 0)
		night.repriced = append(night.repriced, &night.edited[i])
	}
	return nil
}

// atTodaysPrices returns the tickets that have no discount yet, in the order of a sale, which decides how a discount is rounded.
func (n *pricedNight) atTodaysPrices() []*account.Ticket {
	tickets := slices.Concat(n.repriced, validOf(n.arrived))
	slices.SortStableFunc(tickets, func(a, b *account.Ticket) int { return cmp.Compare(a.Seat, b.Seat) })
	return tickets
}

func validOf(tickets []account.Ticket) []*account.Ticket {
	return (&account.Detail{Tickets: tickets}).Valid()
}

func withVoucher(tickets []*account.Ticket) []*account.Ticket {
	return slices.DeleteFunc(tickets, func(t *account.Ticket) bool { return t.Voucher == "" })
}

func (s *stayPricer) ending() (tickets []*account.Ticket) {
	b := s.first.booking
	for _, dropped := range s.Command.Nights {
		tickets = append(tickets, b.Nights[b.NightOf(dropped.Event)].Valid()...)
	}
	for _, added := range s.Command.Stay.Added {
		if added.Edit == nil {
			continue
		}
		for _, change := range added.Edit.Ended {
			tickets = append(tickets, &b.Nights[b.NightOf(added.Night.Event)].Tickets[change.Index])
		}
	}
	return tickets
}

// voucherLeft returns how much of the fixed amount is unused once tickets have ended or got new prices.
func (s *stayPricer) voucherLeft() int64 {
	b := s.first.booking
	left := s.voucher.Amount.Amount - b.Discounts()
	for _, t := range s.ending() {
		left += t.Discount()
	}
	for i, night := range s.added {
		for j := range night.edited {
			if slices.Contains(night.repriced, &night.edited[j]) {
				left += b.Nights[b.NightOf(s.Command.Stay.Added[i].Night.Event)].Tickets[j].Discount()
			}
		}
	}
	return max(left, 0)
}

// spread divides a discount as the sale of a stay does: among the nights, and then among each night's tickets. It returns what
// the tickets cannot take.
func (s *stayPricer) spread(discount int64, nights [][]*account.Ticket) (left int64) {
	sums := make([]int64, len(nights))
	for night, tickets := range nights {
		for _, t := range tickets {
			sums[night] += t.Price()
		}
	}
	left = discount
	discounted := slices.Clone(sums)
	s.first.charges.Deduct(&pricing.Voucher{Amount: &pricing.Money{Amount: discount}}, discounted)
	for night, tickets := range nights {
		share := sums[night] - discounted[night]
		s.deduct(pricing.Voucher{Amount: &pricing.Money{Amount: share}}, tickets)
		left -= share
	}
	return max(left, 0)
}

func (s *stayPricer) deduct(voucher pricing.Voucher, tickets []*account.Ticket) {
	prices := make([]int64, len(tickets))
	for i, t := range tickets {
		prices[i] = t.Price()
	}
	s.first.charges.Deduct(&voucher, prices)
	for i, t := range tickets {
		if full := t.FullPrice(); prices[i] != t.Price() {
			t.SetPrice(full, full-prices[i])
		}
	}
}

// discountKept gives a discount to the nights that stay, and adds the commands that refund it.
func (s *stayPricer) discountKept(discount int64) {
	b := s.first.booking
	after := make([][]account.Ticket, len(s.Kept))
	var nights [][]*account.Ticket
	for i, cmd := range s.Kept {
		after[i] = slices.Clone(b.Nights[b.NightOf(cmd.Event)].Tickets)
		nights = append(nights, validOf(after[i]))
	}
	for _, night := range s.added {
		if night.edited != nil {
			nights = append(nights, validOf(night.edited))
		}
	}
	s.spread(discount, nights)
	for i, cmd := range s.Kept {
		index := b.NightOf(cmd.Event)
		night := &b.Nights[index]
		cmd.Changes = boxoffice.ChangedTickets(storedForm(night.Tickets), storedForm(after[i]), nil)
		if len(cmd.Changes) == 0 {
			continue
		}
		for _, change := range cmd.Changes {
			cmd.Refund += night.Tickets[change.Index].Amount - change.Amount
		}
		cmd.Refund = min(cmd.Refund, b.WorthOf(index))
		cmd.Tax = night.NoteOfPrices(after[i])
		s.Command.Nights = append(s.Command.Nights, cmd)
	}
}
