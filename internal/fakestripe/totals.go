package fakestripe

type Sum struct {
	Count int64
	Cents int64 // minor units, whatever the currency
}

func (s *Sum) add(cents int64) {
	s.Count++
	s.Cents += cents
}

// Totals has each payment in exactly one of its first six sums.
type Totals struct {
	Unconfirmed Sum // created, never confirmed
	Declined    Sum
	Pending     Sum
	Authorized  Sum // neither captured nor voided
	Captured    Sum // the amount that was captured, refunded or not
	Voided      Sum
	Refunded    Sum // the refunded part of Captured; Count is the number of payments with a refund
	// Twice counts payments that were captured more than once. It must be 0.
	Twice int64
}

func (s *Server) Totals() (t Totals) {
	for _, p := range s.Payments() {
		t.of(p).add(p.Amount)
		if p.Refunded > 0 {
			t.Refunded.add(p.Refunded)
		}
		if p.Captures > 1 {
			t.Twice++
		}
	}
	return t
}

func (t *Totals) of(p Payment) *Sum {
	switch {
	case p.Status == requiresMethod && p.Declined:
		return &t.Declined
	case p.Status == requiresMethod:
		return &t.Unconfirmed
	case p.Status == requiresAction:
		return &t.Pending
	case p.Status == requiresCapture:
		return &t.Authorized
	case p.Status == succeeded:
		return &t.Captured
	}
	return &t.Voided
}

type Payment struct {
	ID        string
	Charge    string // metadata[usher_charge]
	Hold      string
	Status    string
	Amount    int64  // in minor units, as is Refunded
	Currency  string // in lower case
	Declined  bool   // the last confirmation was declined
	Captures  int
	Refunded  int64
	ReturnURL string
}

// Payments returns all payments, oldest first.
func (s *Server) Payments() []Payment {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make([]Payment, len(s.order))
	for i, pi := range s.order {
		out[i] = Payment{
			ID: pi.id, Charge: pi.metadata["usher_charge"], Hold: pi.metadata["hold_id"], Status: pi.status,
			Amount: pi.amount, Currency: pi.currency, Declined: pi.lastError != nil,
			Captures: pi.captures, Refunded: pi.refunded(), ReturnURL: pi.returnURL,
		}
	}
	return out
}
