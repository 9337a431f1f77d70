package account

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
)

// This file divides a booking's money among its nights. Payments and nights are independent: a night has a balance, and any payment
// of the booking can refund it.

// addShares lists a payment, with one row for each night that it has paid for.
func (k *books) addShares(p *Payment) {
	first := len(k.rows)
	add := func(night int, amount int64) {
		l := row{Entry: p.Entry, night: night, payment: p, source: k.taxes.ofPayment(night, p)}
		l.Amount = amount
		l.Voucher = p.Voucher
		k.rows = append(k.rows, l)
	}
	if p == k.Sale() {
		for i := range k.Nights {
			if k.Nights[i].Sold {
				add(i, k.Nights[i].Share)
			}
		}
	}
	for _, r := range k.journalOf(p) {
		if r.Kind == shard.JournalShare {
			add(int(r.Night), r.Amount)
		}
	}
	if len(k.rows) == first { // a surcharge from the time when the booking had only one night
		add(0, p.Entry.Amount)
	}
}

var transferTypes = map[shard.JournalKind]ledger.Type{shard.JournalTransferOut: ledger.TransferOut, shard.JournalTransferIn: ledger.TransferIn}

// addTransfers lists the money that exchanges have moved between nights.
func (k *books) addTransfers() {
	sale := k.Sale()
	for i, r := range k.journalOf(sale) {
		kind, isTransfer := transferTypes[r.Kind]
		if !isTransfer {
			continue
		}
		l := row{Entry: sale.Entry, night: int(r.Night), payment: sale, source: k.taxes.ofRecord(i)}
		l.Type = kind
		l.Reason = ledger.Move
		l.State = ledger.Succeeded
		l.Amount = r.Amount
		l.At = localtime.FromLog(r.At)
		k.rows = append(k.rows, l)
	}
}

// balances returns how much of each night's money is neither refunded nor kept, with its PackageFees. The first night has what the
// others leave, because the journal lacks the refunds of early releases.
func (b *Booking) balances() []int64 {
	left := make([]int64, len(b.Nights))
	for i := range b.Journal {
		r := &b.Journal[i]
		if !b.isSpent(r.Payment) {
			continue
		}
		isRefund := r.Kind == shard.JournalRefund && r.Reason != shard.RefundOfKept
		switch {
		case r.Kind == shard.JournalShare, r.Kind == shard.JournalTransferIn:
			left[r.Night] += r.Amount
		case r.Kind == shard.JournalTransferOut, r.Kind == shard.JournalKept, isRefund:
			left[r.Night] -= r.Amount
		}
	}

	left[0] = 0
	for p := range b.spentPayments() {
		left[0] += p.Refundable
	}
	for i := 1; i < len(left); i++ {
		left[i] += b.Nights[i].Share
		left[0] -= left[i]
	}
	return left
}

// refundableFor returns how much a night can refund while the booking goes on.
func (b *Booking) refundableFor(night int) int64 {
	return max(b.balances()[night]-b.Nights[night].PackageFees, 0)
}

// WorthOf returns what a night gives back for its valid tickets. The night must be loaded.
func (b *Booking) WorthOf(night int) (amount int64) {
	for _, t := range b.Nights[night].Valid() {
		amount += t.Amount
	}
	return min(amount, b.refundableFor(night))
}

// Discounts returns what the voucher has taken off the prices on all nights, which must be loaded. Cancelled tickets count, so that
// their share is not granted again. Tickets that have made way for other nights do not.
func (b *Booking) Discounts() (sum int64) {
	for _, night := range b.Nights {
		for i := range night.Tickets {
			if t := &night.Tickets[i]; t.Off > 0 && !t.Departed {
				sum += t.Discount()
			}
		}
	}
	return sum
}

// OwnFees returns the share of a night's refundable money that belongs to none of its tickets: the fees per booking that it was
// sold with, other than those of a package. The night must be loaded.
func (b *Booking) OwnFees(night int) int64 {
	n := &b.Nights[night]
	left := b.refundableFor(night) - amountOfAll(n.ForResale)
	for i := range n.Tickets {
		if !n.Tickets[i].Ended {
			left -= n.Tickets[i].Amount
		}
	}
	return max(left, 0)
}

// dividePooled gives nights to the rows of a booking whose journal names none. Refunds, chargebacks and kept money use up the
// nights' shares of the sale in order.
func (k *books) dividePooled() {
	if !k.Pooled {
		return
	}
	shares := make([]int64, len(k.Nights))
	for i := range k.Nights {
		shares[i] = k.Nights[i].Share
	}

	// A cancellation may have said which nights keep money. The other rows get what that leaves.
	used := make([]int64, len(shares))
	keptIsDivided := slices.ContainsFunc(k.rows, func(l row) bool { return l.Type == ledger.Kept && l.night > 0 })
	for i := range k.rows {
		if l := &k.rows[i]; keptIsDivided && l.counts(ledger.Kept) {
			used[l.night] += l.Amount
		}
	}

	reversed := k.reversedChargebacks()
	var divided []row
	for i, l := range k.rows {
		if l.Type == ledger.Payment || l.Type == ledger.Kept && keptIsDivided {
			divided = append(divided, l)
			continue
		}
		taken := used
		if _, isReversed := reversed[i]; isReversed || l.Type == ledger.ChargebackReversal || l.State == ledger.Cancelled {
			taken = make([]int64, len(shares)) // the row leaves the totals as they are, so it uses nothing up
		}
		for night, amount := range useUp(taken, shares, l.Amount) {
			l.night = night
			l.Amount = amount
			if amount > 0 {
				divided = append(divided, l)
			}
		}
	}
	k.rows = divided
}

// useUp divides an amount among nights that have used some of their shares already, and adds the result to used. A chargeback of
// money that was refunded exceeds the shares. It then uses them up a second time, and the last night gets any rest.
func useUp(used, shares []int64, amount int64) []int64 {
	amounts := slices.Clone(used)
	twice := make([]int64, len(shares))
	for i, share := range shares {
		twice[i] = 2 * share
	}
	amount = fill(used, shares, amount)
	amount = fill(used, twice, amount)
	used[len(used)-1] += amount
	for i := range amounts {
		amounts[i] = used[i] - amounts[i]
	}
	return amounts
}
