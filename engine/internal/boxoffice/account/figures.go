package account

import "github.com/usherhq/usher/engine/ledger"

// Figures are the totals of a ledger, or one night's or one ticket's share of them.
type Figures struct {
	Paid        int64
	Refunded    int64 // what was refunded, or is yet to be
	ChargedBack int64 // less reversals
	Owed        int64 // the share of Refunded that must still be paid out by hand
	Kept        int64
	Transferred int64 // in from other nights, less out
}

func FiguresOf(l *ledger.Ledger) Figures {
	return Figures{Paid: l.Paid, Refunded: l.Refunded, ChargedBack: l.ChargedBack, Owed: l.Owed, Kept: l.Kept, Transferred: l.Transferred}
}

// FiguresOfEntry returns what an entry's amount, or a share of it, adds to the totals of its ledger.
func FiguresOfEntry(e *ledger.Entry, amount int64) (f Figures) {
	if e.State == ledger.Cancelled {
		return f
	}
	switch e.Type {
	case ledger.Payment, ledger.TaxAdjustment: // the pieces of an adjustment move a payment from one rate to another
		f.Paid = amount
	case ledger.Refund:
		f.Refunded = amount
	case ledger.Kept:
		f.Kept = amount
	case ledger.Chargeback:
		f.ChargedBack = amount
	case ledger.ChargebackReversal:
		f.ChargedBack = -amount
	case ledger.TransferIn, ledger.TransferOut:
		f.Transferred = e.Sign() * amount
	}
	if e.State == ledger.Owed {
		f.Owed = amount
	}
	return f
}

func (f *Figures) Add(more Figures, sign int64) {
	f.Paid += sign * more.Paid
	f.Refunded += sign * more.Refunded
	f.ChargedBack += sign * more.ChargedBack
	f.Owed += sign * more.Owed
	f.Kept += sign * more.Kept
	f.Transferred += sign * more.Transferred
}

func (f *Figures) Net() int64 { return f.Paid - f.Refunded - f.ChargedBack + f.Transferred }
