package billing

import (
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// BarePrice returns what some tickets of a booking have cost without the fees per ticket. Those of an imported ticket are unknown,
// and count as its price.
func BarePrice(v txn.View, booking uint32, tickets boxoffice.TicketList) (sum int64, err error) {
	p, err := NewPricer(v, booking, v.Office.SoldAs(v.No, booking))
	if err != nil {
		return 0, err
	}
	for _, t := range tickets {
		if p.foreign {
			sum += t.Amount
		} else {
			sum += p.withoutFees(t.Amount)
		}
	}
	return sum, nil
}
