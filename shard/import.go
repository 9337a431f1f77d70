package shard

import "github.com/usherhq/usher/shard/inventory"

// Import is a booking that another system has made. It ignores the rules and times of sale, because the sale has already happened.
// The methods take its first event as an argument.
type Import struct {
	Seats  []uint32       // seats and area codes, ascending
	Holder []byte         // 1…MaxHolderLen
	Sale   inventory.Sale // its Amount is that of the first event, with Fees

	Override bool // take the seats even if a waiting room has promised them to admitted buyers

	Later []ImportPart // further events of the group, which make the booking a bundle
	Fees  int64        // with Later: how much of Sale.Amount is refunded only with the whole booking
}

// ImportPart is what an Import has in one event.
type ImportPart struct {
	Event  uint32
	Seats  []uint32
	Amount int64
}

// Parts returns all events of the booking, beginning with the first.
func (c *Import) Parts(first uint32) []ImportPart {
	return append([]ImportPart{{Event: first, Seats: c.Seats, Amount: c.Sale.Amount}}, c.Later...)
}

// Valid reports whether everything but the seats is within its limits, and no event occurs twice.
func (c *Import) Valid(first uint32) bool {
	parts := c.Parts(first)
	for i, part := range parts {
		for _, earlier := range parts[:i] {
			if earlier.Event == part.Event {
				return false
			}
		}
		if part.Amount < 0 {
			return false
		}
	}
	validHolder := len(c.Holder) > 0 && len(c.Holder) <= inventory.MaxHolderLen
	validFees := c.Fees == 0 || len(c.Later) > 0 && c.Fees > 0 && c.Fees <= c.Sale.Amount
	return validHolder && validFees && len(parts) <= MaxItems && len(c.Sale.Payment) <= inventory.MaxPaymentLen
}

// HoldImport holds the booking's seats in all its events for ttl milliseconds, or holds none. With an error, out.Event is the event
// that has refused; with ErrSeatsUnavailable, out.Conflicts gains the seats. Several holds form a bundle.
func (s *State) HoldImport(now int64, first uint32, c *Import, ttl int64, out *Result) ([]inventory.Granted, error) {
	var joint bundle
	if len(c.Later) > 0 {
		joint.state = BundleHeld
	}
	return s.holdImport(now, first, c, ttl, joint, out)
}

// ReserveImport is HoldImport until KeepReserved or DropReserved. Even a single hold is in an open bundle meanwhile, so that it
// does not expire, and no caller and no cancellation can end it.
func (s *State) ReserveImport(now int64, first uint32, c *Import, out *Result) ([]inventory.Granted, error) {
	return s.holdImport(now, first, c, never-now, bundle{state: BundleOpen, since: never}, out)
}

// KeepReserved turns the holds of a ReserveImport, of which hold is the first, into those of a HoldImport.
func (s *State) KeepReserved(now int64, first, hold uint32) {
	e := s.own(first)
	h, _ := e.Hold(hold)
	n := h.Bundle()
	parts := s.bundles.Get(n).parts
	if len(parts) > 1 {
		s.putBundle(n, bundle{state: BundleHeld, parts: parts})
	} else {
		s.putBundle(n, bundle{state: BundleEnded, endedAt: now})
		e.Unbundle(hold)
	}
	s.moveExpiry(e, hold, now+inventory.MinTTL)
}

// DropReserved releases the holds of a ReserveImport, of which hold is the first.
func (s *State) DropReserved(now int64, first, hold uint32) {
	h, _ := s.at(first).Hold(hold)
	s.giveUp(now, h.Bundle(), asReleased)
}

// holdImport puts the holds into the bundle joint, unless that is zero.
func (s *State) holdImport(now int64, first uint32, c *Import, ttl int64, joint bundle, out *Result) ([]inventory.Granted, error) {
	parts := c.Parts(first)
	for _, part := range parts {
		if e := s.at(part.Event); e.Guarantees(now) {
			s.endAllExpired(now, e)
		}
	}
	for _, part := range parts {
		if err := s.RefuseImport(now, c, part, out); err != nil {
			out.Event = part.Event
			return nil, err
		}
	}

	s.beginFeed()
	bundleNo := uint32(noBundle)
	if joint.state != 0 {
		bundleNo = s.newBundle(joint)
	}
	granted := make([]inventory.Granted, len(parts))
	holds := make([]Part, len(parts))
	for i, part := range parts {
		e := s.own(part.Event)
		terms := inventory.Terms{TTL: ttl, Holder: c.Holder, Channel: e.ChannelIn(part.Seats), Override: c.Override}
		s.endExpiredOn(e, now, part.Seats)
		var hold inventory.Outcome
		e.Grant(now, part.Seats, &terms, bundleNo, &hold)
		granted[i] = inventory.Granted{Event: part.Event, Hold: hold.Number, Seats: part.Seats}
		holds[i] = Part{Event: part.Event, Hold: hold.Number}
	}
	if bundleNo != noBundle {
		s.addParts(bundleNo, holds)
	}
	return granted, nil
}

// SellImport books the holds that HoldImport has just made, of which hold is the first. It returns the booking's number.
func (s *State) SellImport(now int64, first, hold uint32, c *Import) uint32 {
	sale := Book{Event: first, Hold: hold, Amount: c.Sale.Amount - c.Fees, Currency: c.Sale.Currency, Payment: c.Sale.Payment}
	for _, part := range c.Parts(first) {
		sale.Parts = append(sale.Parts, part.Amount)
	}
	return s.book(now, s.own(first), &sale, c.Fees, inventory.ChangeImported, func(b *inventory.Booking) { b.Money = inventory.MoneyElsewhere })
}

// ReleaseImport ends the holds of an earlier HoldImport, and reports whether they had lasted until now.
func (s *State) ReleaseImport(now int64, first, hold uint32) bool {
	h, ok := s.at(first).Hold(hold)
	if !ok || h.State() != inventory.HoldHeld || h.Expires() <= now || !s.holdIsShown(s.at(first), hold) {
		return false
	}
	e := s.own(first)
	e.EndHold(now, hold, inventory.HoldReleased)
	s.endDependents(now, e)
	return true
}

// RefuseImport returns why HoldImport would refuse one part of a booking, or nil. Read-only.
func (s *State) RefuseImport(now int64, c *Import, part ImportPart, out *Result) error {
	e := s.Event(part.Event)
	terms := inventory.Terms{Holder: c.Holder, Channel: e.ChannelIn(part.Seats), Override: c.Override}
	return e.RefuseSold(now, part.Seats, &terms, &out.Outcome)
}
