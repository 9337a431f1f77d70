package account

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/money"
)

// Payments and nights are independent: a night has a balance, and any payment of the booking can refund it.

func (k *books) addShares(p *Payment) {
	rowsBefore := len(k.rows)
	add := func(night int, amount int64) {
		entry := row{Entry: p.Entry, night: night, payment: p, source: k.taxes.ofPayment(night, p)}
		entry.Amount = amount
		entry.Voucher = p.Voucher
		k.rows = append(k.rows, entry)
	}

	if p == k.Sale() {
		for i := range k.Nights {
			if k.Nights[i].Sold {
				add(i, k.Nights[i].Share)
			}
		}
	}
	for _, record := range k.journalOf(p) {
		if record.Kind == shard.JournalShare {
			add(int(record.Night), record.Amount)
		}
	}
	if len(k.rows) == rowsBefore { // a surcharge from the time when the booking had only one night
		add(0, p.Entry.Amount)
	}
}

var transferTypes = map[shard.JournalKind]ledger.Type{shard.JournalTransferOut: ledger.TransferOut, shard.JournalTransferIn: ledger.TransferIn}

func (k *books) addTransfers() {
	sale := k.Sale()
	for i, record := range k.journalOf(sale) {
		kind, isTransfer := transferTypes[record.Kind]
		if !isTransfer {
			continue
		}
		entry := row{Entry: sale.Entry, night: int(record.Night), payment: sale, source: k.taxes.ofRecord(i)}
		entry.Type = kind
		entry.Reason = ledger.Move
		entry.State = ledger.Succeeded
		entry.Amount = record.Amount
		entry.At = localtime.FromLog(record.At)
		k.rows = append(k.rows, entry)
	}
}

// balances returns, for each night, the money that is neither refunded nor kept, including the night's PackageFees.
func (b *Booking) balances() []int64 {
	left := make([]int64, len(b.Nights))
	for i := range b.Journal {
		record := &b.Journal[i]
		if !b.isSpent(record.Payment) {
			continue
		}
		isRefund := record.Kind == shard.JournalRefund && record.Reason != shard.RefundOfKept
		switch {
		case record.Kind == shard.JournalShare, record.Kind == shard.JournalTransferIn:
			left[record.Night] += record.Amount
		case record.Kind == shard.JournalTransferOut, record.Kind == shard.JournalKept, isRefund:
			left[record.Night] -= record.Amount
		}
	}

	// Early releases made refunds without a journal record, so the first night's sum may be wrong. That night gets what the
	// others leave of the refundable money.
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
func (b *Booking) WorthOf(night int) int64 {
	return min(b.Nights[night].amountOfValid(), b.refundableFor(night))
}

// Discounts sums the voucher's discounts on all nights, which must be loaded. Cancelled tickets count, so that their share is not
// granted again. An exchanged ticket counts only through its successor.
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

// OwnFees returns a night's refundable fees per booking, other than those of a package. The night must be loaded.
func (b *Booking) OwnFees(night int) int64 {
	n := &b.Nights[night]
	return max(b.refundableFor(night)-amountOfAll(n.ForResale)-n.amountOfValid(), 0)
}

// dividePooled assigns the rows of a pooled booking to nights. Refunds, chargebacks and kept money use up the nights' shares of
// the sale in order.
func (k *books) dividePooled() {
	if !k.Pooled {
		return
	}
	shares := make([]int64, len(k.Nights))
	for i := range k.Nights {
		shares[i] = k.Nights[i].Share
	}

	// A cancellation can say how much is kept for each night. Those rows use up their nights' shares first.
	used := make([]int64, len(shares))
	keptIsDivided := slices.ContainsFunc(k.rows, func(entry row) bool { return entry.Type == ledger.Kept && entry.night > 0 })
	if keptIsDivided {
		used = k.keptByNight()
	}

	reversed := k.reversedChargebacks()
	var divided []row
	for i, entry := range k.rows {
		isDividedKept := entry.Type == ledger.Kept && keptIsDivided
		if entry.Type == ledger.Payment || isDividedKept {
			divided = append(divided, entry)
			continue
		}
		taken := used
		_, isReversed := reversed[i]
		if isReversed || entry.Type == ledger.ChargebackReversal || entry.State == ledger.Cancelled {
			taken = make([]int64, len(shares)) // the row changes no total
		}
		for night, amount := range useUp(taken, shares, entry.Amount) {
			entry.night = night
			entry.Amount = amount
			if amount > 0 {
				divided = append(divided, entry)
			}
		}
	}
	k.rows = divided
}

func (k *books) keptByNight() []int64 {
	kept := make([]int64, len(k.Nights))
	for i := range k.rows {
		if entry := &k.rows[i]; entry.counts(ledger.Kept) {
			kept[entry.night] += entry.Amount
		}
	}
	return kept
}

// useUp returns each night's portion of an amount, and adds it to used. A chargeback of refunded money exceeds the shares, and
// uses them up a second time.
func useUp(used, shares []int64, amount int64) []int64 {
	usedBefore := slices.Clone(used)
	twice := make([]int64, len(shares))
	for i, share := range shares {
		twice[i] = 2 * share
	}
	rest := money.Fill(used, amount, shares, twice)
	used[len(used)-1] += rest

	portions := make([]int64, len(used))
	for i := range portions {
		portions[i] = used[i] - usedBefore[i]
	}
	return portions
}
