package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/shard/boxoffice"
)

// giver is a night whose old tickets give their money back. The pointers are into the command.
type giver struct {
	worth            int64
	transfer, refund *int64
}

// settle lets the old tickets pay for the new ones as far as their money reaches. The rest is charged or refunded.
func (s *stayPricer) settle() {
	cmd := s.Command
	var givers []giver
	bought := make([][]account.Ticket, len(s.added))
	for i := range s.added {
		added := &cmd.Stay.Added[i]
		for j, t := range s.added[i].arrived {
			added.Night.Changes[j].Amount = t.Amount
			added.Night.Changes[j].Off = t.Off
		}
		bought[i] = s.added[i].arrived
		if added.Edit != nil {
			worth, exchanged := s.completeEdit(added, s.added[i].edited)
			bought[i] = slices.Concat(exchanged, bought[i])
			givers = append(givers, giver{worth, &added.Edit.Transfer, &added.Edit.Refund})
		}
	}
	givers = append(givers, s.completeDropped()...)
	var pool int64
	for _, g := range givers {
		pool += g.worth
	}

	var transferred int64
	for i, tickets := range bought {
		arrival := &cmd.Stay.Added[i].Arrival
		costs := amountOf(tickets)
		arrival.Transfer = min(costs, pool-transferred)
		arrival.Night.Payment.Amount = costs - arrival.Transfer
		if len(tickets) > 0 && tickets[0].Charges.Taxed() {
			arrival.Tax, arrival.Night.Tax = account.NotesOfPurchase(tickets, arrival.Transfer, arrival.Night.Payment.Amount)
		}
		transferred += arrival.Transfer
		cmd.Payment.Amount += arrival.Night.Payment.Amount
	}

	// The givers supply the transfers in their order, so a night that stays refunds last.
	for _, g := range givers {
		*g.transfer = min(g.worth, transferred)
		*g.refund = g.worth - *g.transfer
		transferred -= *g.transfer
	}
}

// completeEdit puts a night's edited tickets and their reversed tax into the command. It returns what the old tickets are worth,
// and the exchanged tickets that must be paid for anew.
func (s *stayPricer) completeEdit(added *boxoffice.AddedNight, edited []account.Ticket) (worth int64, exchanged []account.Ticket) {
	b := s.first.booking
	index := b.NightOf(added.Night.Event)
	night := &b.Nights[index]
	added.Edit.Exchanged = boxoffice.ChangedTickets(storedForm(night.Tickets), storedForm(edited), nil)
	var old []account.Ticket
	for _, change := range added.Edit.Exchanged {
		if was := night.Tickets[change.Index]; was.Amount != change.Amount || was.Type != change.Type { // a type may have its own taxes
			old = append(old, was)
			exchanged = append(exchanged, edited[change.Index])
		}
	}
	for _, change := range added.Edit.Ended {
		old = append(old, night.Tickets[change.Index])
	}
	added.Edit.Tax = night.NoteOfReversedTax(old)
	return min(amountOf(old), b.WorthOf(index)), exchanged
}

func (s *stayPricer) completeDropped() (givers []giver) {
	b := s.first.booking
	cmd := s.Command
	cmd.Stay.Transfers = make([]int64, len(cmd.Nights))
	for i := range cmd.Nights {
		dropped := &cmd.Nights[i]
		if dropped.Action != boxoffice.ActionCancel {
			continue
		}
		index := b.NightOf(dropped.Event)
		var tickets []account.Ticket
		for _, change := range dropped.Changes {
			tickets = append(tickets, b.Nights[index].Tickets[change.Index])
		}
		dropped.Tax = b.Nights[index].NoteOfReversedTax(tickets)
		givers = append(givers, giver{b.WorthOf(index), &cmd.Stay.Transfers[i], &dropped.Refund})
	}
	return givers
}

func amountOf(tickets []account.Ticket) (sum int64) {
	for i := range tickets {
		sum += tickets[i].Amount
	}
	return sum
}
