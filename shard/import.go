package shard

import "github.com/usherhq/usher/shard/inventory"

// This file imports bookings that another system has sold, so that their seats are not sold again. A list of seats may also contain
// area codes, each of which packs a standing area and a number of its places into one uint32.

// Import is a booking that another system has made.
type Import struct {
	Seats  []uint32 // seats and area codes, ascending
	Holder []byte   // 1…MaxHolderLen
	Sale   inventory.Sale

	Override bool // take the seats even if a waiting room has promised them to admitted buyers
}

// Valid reports whether everything but the seats is within its limits.
func (c *Import) Valid() bool {
	validHolder := len(c.Holder) > 0 && len(c.Holder) <= inventory.MaxHolderLen
	validSale := c.Sale.Amount >= 0 && len(c.Sale.Payment) <= inventory.MaxPaymentLen
	return validHolder && validSale
}

// Import books seats that another system has sold, and returns the booking's number. It ignores the event's rules and times of sale,
// because the sale has already happened. If the seats are not free, the error is ErrSeatsUnavailable, and out.Conflicts lists them.
func (s *State) Import(now int64, event uint32, c *Import, out *Result) (uint32, error) {
	e := s.at(event)
	if e.Guarantees(now) { // expired holds affect what a waiting room has promised
		e = s.endAllExpired(now, e)
	}
	terms := inventory.Terms{TTL: inventory.MinTTL, Holder: c.Holder, Channel: e.ChannelIn(c.Seats), Override: c.Override}
	if err := e.RefuseSold(now, c.Seats, &terms, &out.Outcome); err != nil {
		return 0, err
	}

	// Every booking needs a hold, so grant a hold and sell it at once.
	s.beginFeed()
	e = s.own(event)
	s.endExpiredOn(e, now, c.Seats)
	var granted inventory.Outcome
	e.Grant(now, c.Seats, &terms, noBundle, &granted)
	n := s.sell(now, e, granted.Number, &c.Sale)
	s.noteChange(now, e, n, inventory.ChangeImported, func(b *inventory.Booking) { b.Money = inventory.MoneyElsewhere })
	return n, nil
}

// RefuseImport returns why Import would refuse a booking, or nil. Read-only.
func (s *State) RefuseImport(now int64, event uint32, c *Import, out *Result) error {
	e := s.Event(event)
	terms := inventory.Terms{Holder: c.Holder, Channel: e.ChannelIn(c.Seats), Override: c.Override}
	return e.RefuseSold(now, c.Seats, &terms, &out.Outcome)
}
