package inventory

import "github.com/usherhq/usher/shard/seating"

// RefuseAgain returns why the seats of an ended hold cannot be granted to its holder again, or nil. It is for a payment that
// arrives late. The holder has paid, and so needs no new admission and may leave single free seats.
func (e *Event) RefuseAgain(now int64, seats []uint32, terms *Terms) error {
	var out Outcome
	switch {
	case e.SaleOver(now):
		return ErrSaleOver
	case e.holdsUsedUp():
		return ErrTooManyHolds
	case e.conflicts(now, seats, terms.Reach(), &out) != nil:
		return ErrSeatsUnavailable
	case e.refusePromisedSeats(now, seats, terms, &out) != nil:
		return ErrPromised
	case e.RefuseProducts(terms.Holder, seats, nil, &out) != nil:
		return ErrProductLimit
	}
	return e.RefuseLimit(terms, countPeople(seats), &out)
}

// RefuseSold returns why seats that another system has sold cannot be imported as a booking, or nil. terms.Channel is the channel
// that the seats are allotted to. Read-only.
func (e *Event) RefuseSold(now int64, seats []uint32, terms *Terms, out *Outcome) error {
	if err := e.CheckSeats(seats, seating.MaxSeatsPerHold); err != nil {
		return err
	}
	if e.holdsUsedUp() {
		return ErrTooManyHolds
	}
	if err := e.conflicts(now, seats, terms.Reach(), out); err != nil {
		return err
	}
	return e.refusePromisedSeats(now, seats, terms, out)
}
