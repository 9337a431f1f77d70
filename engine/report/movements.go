package report

import (
	"cmp"
	"context"
	"iter"
	"time"

	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
)

// Movement counts an event's sales and net revenue within one second. A second may have several, which must be added up.
type Movement struct {
	At int64 // unix seconds
	// Tickets and Bookings count sales, also those that were cancelled since, but no imports and no sales whose payment has failed.
	Tickets, Bookings int32
	Net               payment.Money // what it adds to Figures.Net
}

// movementsPerCell converts movements to cells, the unit in which the cache counts memory.
const movementsPerCell = 3

// Movements returns an event's totals, and the movements that have led to them, in no order. The sequence can be read many times.
// Errors: as for Event.
func (svc *Service) Movements(ctx context.Context, eventID string) (Report, iter.Seq[Movement], error) {
	t, err := serviceOf(svc).ofEvent(ctx, EventQuery{EventID: eventID})
	if err != nil {
		return Report{}, nil, err
	}

	return newReport("", 0, []*tally{t}), func(yield func(Movement) bool) {
		for _, block := range t.movements {
			for _, m := range block {
				if !yield(m) {
					return
				}
			}
		}
	}, nil
}

// movementsOf merges consecutive movements of the same second and currency.
func movementsOf(list []booking) (all []Movement) {
	at := func(t time.Time, currency string) *Movement {
		if n := len(all); n == 0 || all[n-1].At != t.Unix() || all[n-1].Net.Currency != currency {
			all = append(all, Movement{At: t.Unix(), Net: payment.Money{Currency: currency}})
		}
		return &all[len(all)-1]
	}

	for i := range list {
		b := &list[i]
		l := cmp.Or(b.ledger, &ledger.Ledger{})
		sold, _ := b.count()
		if sold > 0 && !b.Booking.Imported() && b.sale().State != ledger.Cancelled {
			m := at(b.sale().At, l.Currency)
			m.Tickets += int32(sold)
			m.Bookings++
		}
		for j := range l.Entries {
			e := &l.Entries[j]
			m := at(cmp.Or(e.At, b.sale().At), l.Currency)
			m.Net.Amount += e.Sign() * e.Amount
		}
	}
	return all
}
