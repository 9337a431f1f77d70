//go:build slow

package season

import (
	"slices"
	"sync"
)

// ledger is what the theatre believes it has sold. Its amounts come from the theatre's price list, not from Usher's responses.
type ledger struct {
	mu    sync.Mutex
	sales []*sale
}

// sale is one booking in the ledger. Only one goroutine at a time changes it.
type sale struct {
	bookingID, eventID, holderID string

	holdID     string  // by which the provider knows the sale's first payment
	places     []place // that the buyer has now
	paid, back int64   // cents, in all
	cancelled  bool
}

// place is a seat, or a place in the pit.
type place struct {
	id     string
	price  int64 // cents that go back for it
	cameIn bool
}

func atListPrice(ids ...string) (all []place) {
	for _, id := range ids {
		all = append(all, place{id: id, price: listPrice(id)})
	}
	return all
}

func (l *ledger) add(s *sale) *sale {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sales = append(l.sales, s)
	return s
}

// of returns the sales of a night.
func (l *ledger) of(n night) []*sale {
	l.mu.Lock()
	defer l.mu.Unlock()
	id := n.id()
	return slices.DeleteFunc(slices.Clone(l.sales), func(s *sale) bool { return s.eventID != id })
}

func (s *sale) path() string { return "/v1/bookings/" + s.bookingID }

// take removes a place from the sale, and returns it.
func (s *sale) take(id string) place {
	i := slices.IndexFunc(s.places, func(p place) bool { return p.id == id })
	need(i >= 0, "the ledger has no %s in %s", id, s.bookingID)
	p := s.places[i]
	s.places = slices.Delete(s.places, i, i+1)
	return p
}

// cancel notes that the buyer has no place any more, and gets all money back.
func (s *sale) cancel() {
	s.cancelled = true
	s.places = nil
	s.back = s.paid
}
