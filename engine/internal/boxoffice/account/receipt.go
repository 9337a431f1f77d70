package account

import (
	"cmp"
	"iter"
	"time"

	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
)

// Receipt is what a buyer has paid and gets back. Paid - Refunded - Owed is the ledger's net amount before chargebacks, and the same
// holds for the tax.
type Receipt struct {
	Paid     Sum
	Refunded Sum // including refunds that a provider has yet to make
	Owed     Sum // refunds that are yet to be paid out by hand
}

type Sum struct {
	Amount int64
	Tax    *tax.Breakdown // nil if there is none
}

// ReceiptOf sums up the ledger of a whole booking. A move to another tax rate changes the tax of money that was paid earlier, so
// it counts towards Paid.
func ReceiptOf(l *ledger.Ledger) Receipt {
	var r Receipt
	for i := range l.Entries {
		switch e := &l.Entries[i]; {
		case e.State == ledger.Cancelled:
		case e.Type == ledger.Payment || onlyMovesTax(e):
			r.Paid.add(e, e.Sign())
		case e.Type == ledger.Refund && e.State == ledger.Owed:
			r.Owed.add(e, 1)
		case e.Type == ledger.Refund:
			r.Refunded.add(e, 1)
		}
	}
	return r
}

func (s *Sum) add(e *ledger.Entry, sign int64) {
	s.Amount += sign * e.Amount
	s.Tax = tax.Sum(s.Amount, s.Tax, signedTax(e, sign))
}

func onlyMovesTax(e *ledger.Entry) bool {
	return e.Type == ledger.TaxAdjustment || e.Type == ledger.TransferIn || e.Type == ledger.TransferOut
}

func signedTax(e *ledger.Entry, sign int64) *tax.Breakdown {
	if e.Tax == nil {
		return nil
	}
	signed := new(tax.Breakdown)
	signed.Add(e.Tax, sign)
	return signed
}

// Tax returns the tax in s.Amount, or nil.
func (s *Statement) Tax() *tax.Breakdown {
	if s.Ledger == nil {
		return nil
	}
	var paid Sum
	for i := range s.Ledger.Entries {
		// Cancelled entries count, because s.Amount includes a sale that was never collected.
		if e := &s.Ledger.Entries[i]; e.Type == ledger.TransferOut {
			paid.add(e, -1)
		} else if e.Type == ledger.Payment || onlyMovesTax(e) {
			paid.add(e, 1)
		}
	}
	return tax.Sum(s.Amount, paid.Tax)
}

// Taking is an entry of a ledger as the till of one person sees it.
type Taking struct {
	*ledger.Entry
	Person string // who has taken the payment, or paid the refund out
	When   time.Time
	With   string
	Sum    // negative for a payout. The Amount is 0 if only tax has moved
}

// Takings yields a ledger's payments, payouts by hand and changes of tax. A change of tax goes to the till that made the sale, or
// a later payout would refund tax at a rate that no till had collected.
func Takings(l *ledger.Ledger) iter.Seq[Taking] {
	return func(yield func(Taking) bool) {
		for i := range l.Entries {
			entry := &l.Entries[i]
			taking := Taking{Entry: entry, Person: entry.Seller, When: entry.At, With: entry.Method}
			switch {
			case entry.State == ledger.Cancelled:
				continue
			case entry.Type == ledger.Payment:
				taking.Sum = Sum{Amount: entry.Amount, Tax: signedTax(entry, 1)}
			case entry.Type == ledger.Refund && !entry.PaidOutAt.IsZero():
				taking.Person = entry.PaidOutBy
				taking.When = entry.PaidOutAt
				taking.With = cmp.Or(entry.PaidOutWith, entry.Method)
				taking.Sum = Sum{Amount: -entry.Amount, Tax: signedTax(entry, -1)}
			case onlyMovesTax(entry) && entry.Tax != nil:
				taking.Sum = Sum{Tax: tax.Sum(0, signedTax(entry, entry.Sign()))}
			default:
				continue
			}
			if !yield(taking) {
				return
			}
		}
	}
}
