package billing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file prices a change of a stay: a booking of consecutive events ("nights"), as in a hotel, that gains or drops nights. An added
// night costs today's price, less the voucher of the sale. A dropped night gives back what its tickets cost. The fees per booking do
// not change, and a voucher for a fixed amount counts once for all nights.
//
// The work is to fill in the command. Command.Nights starts with the dropped nights, and Command.Stay.Added has an "arrival" for each
// added night. The money of dropped nights is "transferred" to added nights, and only the difference is charged or refunded. A pricer
// prices the tickets of one night, and an "origin" records the voucher, channel and fees of new tickets. A voucher is a percentage if
// its Amount is nil.

// StayChange is a change of a stay without its money.
type StayChange struct {
	// Command lists the dropped nights, and the places and types on the added nights.
	Command  *boxoffice.ChangeNights
	Channels [][]string                // by added night and by ticket: the channel that the ticket takes its place from
	Sold     [][]string                // by added night and by ticket: the channel of the original sale
	Kept     []boxoffice.ChangeTickets // for each night that stays, a command that changes nothing yet
}

// stayPricer holds the state that the steps of PriceStay share.
type stayPricer struct {
	StayChange
	first   *pricer // of the night that has the booking's voucher
	voucher pricing.CodedVoucher
	added   [][]account.Ticket // by added night

	// freed lists the uses of the voucher that dropped tickets give up, and that added tickets can take over. Uses are counted per
	// night, so each element is the index of a night.
	freed []uint8
}

// PriceStay completes the command that changes a stay, and returns the currency of its amounts. v is from txn.WithNights.
func PriceStay(v txn.View, b *account.Booking, change StayChange) (currency string, err error) {
	s := stayPricer{StayChange: change}
	s.first, err = newPricer(v, b, 0)
	if err != nil {
		return "", err
	}
	s.voucher = VoucherOf(b.Nights[0].Charges.Settings, &s.first.terms.HoldTerms)
	s.freed = s.droppedUses()

	// Price the added nights without a discount.
	currency = b.Currency()
	for i := range change.Command.Stay.Added {
		to := v.At(change.Command.Stay.Added[i].Night.Event)
		currency = cmp.Or(currency, to.Prices.Currency)
		if to.Prices.Currency != "" && to.Prices.Currency != currency {
			return "", input.Invalid("through", "%s costs %s, and the stay is paid in %s", to.ID, to.Prices.Currency, currency)
		}
		if err := s.priceAdded(i, to); err != nil {
			return "", err
		}
	}

	// Apply the voucher. What the added nights cannot use of a fixed amount goes to the nights that stay.
	if s.voucher.Amount == nil {
		for _, tickets := range s.added {
			s.deduct(s.voucher.Voucher, withVoucher(tickets))
		}
	} else {
		left := s.spread(s.voucherLeft(), s.added)
		s.discountKept(left)
	}
	s.settle()

	// The fees per booking were paid with the first night, but must not be refunded if that night is dropped. Stay.Fees turns them into
	// PackageFees, which are refunded only with the whole booking. That is needed only once.
	if b.Nights[0].PackageFees == 0 {
		change.Command.Stay.Fees = b.OwnFees(0)
	}
	return currency, nil
}

// priceAdded prices the tickets of Command.Stay.Added[index], whose event is to. They get today's prices and fees, without a discount,
// and their origins are recorded in the command.
func (s *stayPricer) priceAdded(index int, to txn.View) error {
	arrival := &s.Command.Stay.Added[index].Arrival
	arrival.Counter = s.first.terms.Counter
	target, err := s.first.pricerOfTarget(to)
	if err != nil {
		return err
	}

	// If the booking has had this night before, the night's charges still hold the fees of that time. The new tickets pay today's
	// fees, so their origin must record these if they differ.
	charges := target.charges
	var feesOfOrigin string
	fees := target.withOwnTaxes(to.Prices.For(&boxoffice.HoldTerms{Counter: arrival.Counter}).TicketFees())
	if note := feesNote(fees); note != feesNote(charges.TicketFees()) && !target.foreign {
		feesOfOrigin = note
		charges = account.Charges{List: charges.WithFees(fees)}
	}

	// Price each ticket, and record its origin. The first len(voucherNights) tickets get the voucher.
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
	s.added = append(s.added, tickets)
	return nil
}

// withVoucher returns those of an added night's tickets that have the voucher. They come first.
func withVoucher(tickets []account.Ticket) []account.Ticket {
	if end := slices.IndexFunc(tickets, func(t account.Ticket) bool { return t.Voucher == "" }); end >= 0 {
		return tickets[:end]
	}
	return tickets
}

// voucherLeft returns how much of the voucher's fixed amount no ticket uses once the nights are dropped.
func (s *stayPricer) voucherLeft() int64 {
	b := s.first.booking
	left := s.voucher.Amount.Amount - b.Discounts()
	for _, dropped := range s.Command.Nights {
		for _, t := range b.Nights[b.NightOf(dropped.Event)].Valid() {
			left += t.Discount()
		}
	}
	return max(left, 0)
}

// spread divides a discount among the valid tickets of some nights as the original sale of a stay does: first among the nights, by the
// sums of their prices, and then among each night's tickets. It returns what the tickets cannot take.
func (s *stayPricer) spread(discount int64, nights [][]account.Ticket) (left int64) {
	sums := make([]int64, len(nights))
	for night, tickets := range nights {
		for _, t := range (&account.Detail{Tickets: tickets}).Valid() {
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

// deduct takes a voucher off the prices of one night's valid tickets, on top of the discounts that they have.
func (s *stayPricer) deduct(voucher pricing.Voucher, tickets []account.Ticket) {
	valid := (&account.Detail{Tickets: tickets}).Valid()
	prices := make([]int64, len(valid))
	for i, t := range valid {
		prices[i] = t.Price()
	}
	s.first.charges.Deduct(&voucher, prices)
	for i, t := range valid {
		if full := t.FullPrice(); prices[i] != t.Price() {
			t.SetPrice(full, full-prices[i])
		}
	}
}

// discountKept gives a discount to the nights that stay, and adds the commands that refund it.
func (s *stayPricer) discountKept(discount int64) {
	b := s.first.booking
	after := make([][]account.Ticket, len(s.Kept))
	for i, cmd := range s.Kept {
		after[i] = slices.Clone(b.Nights[b.NightOf(cmd.Event)].Tickets)
	}
	s.spread(discount, after)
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

// settle lets the dropped nights pay for the added nights as far as their money reaches. The rest is charged or refunded.
func (s *stayPricer) settle() {
	b := s.first.booking
	cmd := s.Command
	var droppedWorth int64
	for _, dropped := range cmd.Nights {
		if dropped.Action == boxoffice.ActionCancel {
			droppedWorth += b.WorthOf(b.NightOf(dropped.Event))
		}
	}

	// Each added night takes what it can from that money, and the buyer pays the rest.
	var transferred int64
	for i, tickets := range s.added {
		arrival := &cmd.Stay.Added[i].Arrival
		var costs int64
		for j := range tickets {
			arrival.Night.Changes[j].Amount = tickets[j].Amount
			arrival.Night.Changes[j].Off = tickets[j].Off
			costs += tickets[j].Amount
		}
		arrival.Transfer = min(costs, droppedWorth-transferred)
		arrival.Night.Payment.Amount = costs - arrival.Transfer
		if tickets[0].Charges.Taxed() {
			arrival.Tax, arrival.Night.Tax = account.NotesOfPurchase(tickets, arrival.Transfer, arrival.Night.Payment.Amount)
		}
		transferred += arrival.Transfer
		cmd.Payment.Amount += arrival.Night.Payment.Amount
	}

	// The dropped nights supply the transferred money in their order, and refund what they have left.
	cmd.Stay.Transfers = make([]int64, len(cmd.Nights))
	for i := range cmd.Nights {
		dropped := &cmd.Nights[i]
		if dropped.Action != boxoffice.ActionCancel {
			continue
		}
		index := b.NightOf(dropped.Event)
		worth := b.WorthOf(index)
		cmd.Stay.Transfers[i] = min(worth, transferred)
		dropped.Refund = worth - cmd.Stay.Transfers[i]
		transferred -= cmd.Stay.Transfers[i]

		var tickets []account.Ticket
		for _, change := range dropped.Changes {
			tickets = append(tickets, b.Nights[index].Tickets[change.Index])
		}
		dropped.Tax = b.Nights[index].NoteOfReversedTax(tickets)
	}
}
