package shard

import "github.com/usherhq/usher/shard/inventory"

// HoldAside holds seats that a paid change is to give to a booking, until a time in unix ms, and returns the hold's number. The
// caller must have ended expired holds, and checked that the seats are available: on general sale, or in the named channel.
//
// The seats count towards the limits of holder, who has the booking. But the hold belongs to ExchangeHolder, because the buyer could
// otherwise book or release it.
func (s *State) HoldAside(now int64, event uint32, seats []uint32, channel string, holder []byte, until int64) uint32 {
	var hold inventory.Outcome
	e := s.own(event)
	e.Grant(now, seats, &inventory.Terms{TTL: until - now, Holder: []byte(ExchangeHolder)}, noBundle, &hold)
	e.TakePlaces(channel, hold.Number, seats)
	if s.version >= GuardedChangesVersion {
		e.SetBeneficiary(hold.Number, holder)
	}
	return hold.Number
}

// ExchangeHolder is the holder of the seats that HoldAside holds.
const ExchangeHolder = "usher-exchange"

// KeepAsideUntil changes when a hold of HoldAside ends. If until is not after now, the hold is released at once. A hold that has
// ended or is being paid for stays as it is.
func (s *State) KeepAsideUntil(now int64, event, hold uint32, until int64) {
	if s.Deleted(event) {
		return
	}
	current, known := s.at(event).Hold(hold)
	if !known || current.State() != inventory.HoldHeld || current.Paying() {
		return
	}

	e := s.own(event)
	if until > now {
		e.SetExpiry(hold, until)
	} else {
		e.EndHold(now, hold, inventory.HoldReleased)
	}
}
