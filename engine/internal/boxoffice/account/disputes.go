package account

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/money"
)

// addDisputes adds rows, copied from template, for a payment's chargebacks and reversals. The buyer already has that money, so a
// chargeback replaces (cancels) the outstanding refunds in r. It returns what the bank has taken and not given back.
func (k *books) addDisputes(template row, r *refunds) (chargedBack int64) {
	p := template.payment

	toOffset := int64(0) // what the bank has taken, less the refunds already recorded as replaced
	isOpen := false
	for _, d := range p.Disputes {
		k.Disputes = append(k.Disputes, d)
		entry := template
		entry.Type = ledger.Chargeback
		entry.Reason = ""
		entry.State = ledger.Succeeded
		entry.Amount = d.Amount
		entry.At = localtime.FromLog(d.OpenedAt)
		k.rows = append(k.rows, entry)

		if d.Status == dispute.Won {
			entry.Type = ledger.ChargebackReversal
			entry.At = localtime.FromLog(d.ClosedAt)
			k.rows = append(k.rows, entry)
			continue
		}
		chargedBack += d.Amount
		toOffset += d.Amount - d.Covered
		isOpen = isOpen || d.Status == dispute.Open
	}

	// While a dispute is open, nothing is owed, because all refunds wait for its outcome.
	if isOpen {
		for i := range r.rows {
			if r.rows[i].isOutstandingRefund() {
				r.rows[i].State = ledger.Pending
			}
		}
	}
	replaced := r.replaceOutstanding(toOffset)

	// More than p.Refunding can be replaced if a shop pays the refund, which counts as returned while the shop still owes it to
	// the buyer.
	r.returned -= max(replaced-p.Refunding, 0)
	return chargedBack
}

// replaceOutstanding cancels outstanding refunds up to amount, the newest first.
func (r *refunds) replaceOutstanding(amount int64) (replaced int64) {
	for i := len(r.rows) - 1; i >= 0 && replaced < amount; i-- {
		entry := &r.rows[i]
		if !entry.isOutstandingRefund() {
			continue
		}
		if share := min(amount-replaced, entry.Amount); share > 0 {
			replaced += share
			replacedRow := r.split(i, entry.Amount-share)
			r.rows[replacedRow].State = ledger.Cancelled
		}
	}
	return replaced
}

func (l *row) isOutstandingRefund() bool {
	return l.Type == ledger.Refund && (l.State == ledger.Owed || l.State == ledger.Pending)
}

// limitKeptToNet cancels kept money that the organizer no longer has. A chargeback can take more than was left of its payment,
// and the excess reduces what was kept of the others.
func (k *books) limitKeptToNet() {
	sums := figuresOfRows(k.rows)
	if sums.Kept > max(sums.Net(), 0) {
		all := refunds{rows: k.rows}
		all.limitKept(sums.Kept, sums.Paid-sums.ChargedBack)
		k.rows = all.rows
	}
}

// divideChargebacks gives each night its share of the chargebacks. A chargeback that was reversed stays with the first night, like
// its reversal.
func (k *books) divideChargebacks() {
	if !k.namesNights() { // one night, or dividePooled divides the rows
		return
	}
	limits := k.chargebackLimits()
	reversed := k.reversedChargebacks()
	taken := make([]int64, len(k.Nights))
	var divided []row
	for i, entry := range k.rows {
		if _, isReversed := reversed[i]; entry.Type != ledger.Chargeback || isReversed {
			divided = append(divided, entry)
			continue
		}

		before := slices.Clone(taken)
		rest := money.Fill(taken, entry.Amount, limits...)
		taken[len(taken)-1] += rest // the bank has taken more than was paid

		for night := range k.Nights {
			entry.night = night
			entry.Amount = taken[night] - before[night]
			entry.source = k.taxes.ofShare(night)
			if entry.Amount > 0 {
				divided = append(divided, entry)
			}
		}
	}
	k.rows = divided
}

// chargebackLimits returns rising limits for each night's share of the chargebacks, indexed by limit and then by night. A
// chargeback takes first the refunds that it has replaced, then the money for valid tickets, then what was kept, and last what
// was refunded.
func (k *books) chargebackLimits() [][]int64 {
	n := len(k.Nights)
	replaced := make([]int64, n)
	unkept := make([]int64, n)
	net := make([]int64, n)
	paid := make([]int64, n)
	for i := range k.rows {
		entry := &k.rows[i]
		if entry.Type == ledger.Refund && entry.State == ledger.Cancelled {
			replaced[entry.night] += entry.Amount
		}
		sums := FiguresOfEntry(&entry.Entry, entry.Amount)
		paid[entry.night] += sums.Paid + sums.Transferred
		net[entry.night] += sums.Paid + sums.Transferred - sums.Refunded
		unkept[entry.night] += sums.Paid + sums.Transferred - sums.Refunded - sums.Kept
	}
	return [][]int64{replaced, unkept, net, paid}
}

func (k *books) reversedChargebacks() map[int]int {
	rows := make([]*row, len(k.rows))
	for i := range k.rows {
		rows[i] = &k.rows[i]
	}
	return pairReversals(rows)
}

// pairReversals maps the index of each chargeback that was reversed to the index of its reversal.
func pairReversals(rows []*row) (pairs map[int]int) {
	for j, reversal := range rows {
		if reversal.Type != ledger.ChargebackReversal {
			continue
		}
		if pairs == nil {
			pairs = make(map[int]int)
		}
		for i, candidate := range rows {
			_, isPaired := pairs[i]
			matches := candidate.Type == ledger.Chargeback && candidate.Amount == reversal.Amount && candidate.PaymentID == reversal.PaymentID
			if matches && !isPaired {
				pairs[i] = j
				break
			}
		}
	}
	return pairs
}
