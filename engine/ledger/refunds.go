package ledger

// Refunds divides a ledger's refunds by state. With Owed, they add up to Refunded.
type Refunds struct {
	Succeeded int64 `json:"succeeded,omitempty"` // a provider has refunded it, or staff have paid it out
	Pending   int64 `json:"pending,omitempty"`   // it waits for the provider, or for the outcome of a dispute
	Refused   int64 `json:"refused,omitempty"`   // the provider keeps refusing it
}

func (r *Refunds) add(e *Entry) {
	switch {
	case e.State == Succeeded:
		r.Succeeded += e.Amount
	case e.Refused:
		r.Refused += e.Amount
	case e.State == Pending:
		r.Pending += e.Amount
	}
}

// Refundable returns the part of Net that no cancellation has kept. It is 0 if chargebacks have taken more than that.
func (l *Ledger) Refundable() int64 { return max(l.Net-l.Kept, 0) }
