package inventory

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// Event.sum is the sum of the hashes of all the event's records. Every change subtracts the record's old hash, and adds the new one.
//
// Snapshots store digests, so the hashes must never change. A field that was added later is therefore skipped while it is unset.

// Digest returns a hash of the event's state. Its cost does not depend on the number of seats, holds or bookings.
func (e *Event) Digest() uint64 {
	h := frame.MixBytes(uint64(e.no), []byte(e.id))
	h = frame.MixBytes(h, e.chart[:])
	h = frame.MixBytes(h, e.epoch[:])
	h = frame.MixBytes(h, e.secret[:])
	h = frame.MixBytes(h, e.meta)
	for _, v := range [...]uint64{
		uint64(e.seats), e.firstBase(), uint64(e.created), uint64(e.onsale), uint64(e.maxKeys), e.version,
		uint64(e.lastHold), uint64(e.lastBooking), e.keys.head, e.keys.next, e.sum,
	} {
		h = frame.Mix(h, v)
	}
	h = e.lots.Mix(e.eraSum(h))

	if e.offsale != never {
		h = frame.Mix(h, uint64(e.offsale)^frame.K3)
	}
	if e.limits != (HoldLimits{}) {
		h = frame.Mix(h^frame.K2, uint64(e.limits.Life)<<32|uint64(e.limits.BuyerSeats))
	}
	if e.limits.hasNewerLimits() {
		h = frame.MixBytes(h, fields.Append(nil, (*newerLimits)(&e.limits)))
	}
	if e.planSum == [32]byte{} && e.rules == (Rules{}) {
		return h
	}
	h = frame.MixBytes(h, e.planSum[:])
	gated := uint64(0)
	if e.rules.Gated {
		gated = 1
	}
	return frame.Mix(h, uint64(e.rules.PerHolder)<<32|uint64(e.rules.Orphans)<<8|gated)
}

func (e *Event) eraSum(h uint64) uint64 {
	if len(e.pastEras) == 0 {
		return h
	}
	for _, era := range e.Eras() {
		h = frame.Mix(frame.Mix(frame.Mix(h, era.Hold), era.Booking), era.Base)
		h = frame.MixBytes(h, era.Salt[:])
		if era.At != 0 {
			h = frame.Mix(h, uint64(era.At))
		}
	}
	return h
}

// seatSum is 0 for a seat that never changed, so that a new event's sum is 0.
func seatSum(seat uint32, status Status, owner uint32, version uint64) uint64 {
	if version == 0 {
		return 0
	}
	return frame.Mix(uint64(seat)<<32|uint64(owner), version<<2|uint64(status))
}

func (a *area) sum(no uint32) uint64 {
	if a.version == 0 {
		return 0
	}
	h := frame.Mix(frame.Mix(uint64(areaBit|no), uint64(a.held)<<32|uint64(a.booked)), a.version)
	if a.added != 0 {
		h = frame.Mix(h, uint64(a.added)^frame.K3)
	}
	return h
}

func (c *channel) sum(no uint8) uint64 {
	return frame.MixBytes(frame.MixBytes(uint64(no)^frame.K2, c.hash[:]), []byte(c.name))
}

func channelSeatSum(seat uint32, no uint8) uint64 {
	if no == 0 {
		return 0
	}
	return frame.Mix(uint64(seat)^frame.K2, uint64(no))
}

func reasonSum(seat uint32, reason string) uint64 {
	return frame.MixBytes(uint64(seat)^frame.K3, []byte(reason))
}

func untilSum(seat uint32, until int64) uint64 {
	if until == 0 {
		return 0
	}
	return frame.Mix(frame.Mix(uint64(seat), frame.K3), uint64(until))
}

func (p *holdPage) sum(slot, n uint32) uint64 {
	seats := p.seatsOf(slot)
	h := frame.Mix(uint64(n)<<32|uint64(len(seats))<<8|uint64(p.state[slot]), uint64(p.expires[slot]))
	h = frame.Mix(h, uint64(p.heldAt[slot]))
	for _, seat := range seats {
		h = frame.Mix(h, uint64(seat))
	}
	h = frame.MixBytes(h, p.holder(slot))
	if flagsAndBundle := uint64(p.flags[slot])<<32 | uint64(p.bundle(slot)); flagsAndBundle != 0 {
		h = frame.Mix(h, flagsAndBundle^frame.K2)
	}
	if mark := p.mark(slot); mark != 0 {
		h = frame.Mix(h, uint64(mark)^frame.K3)
	}
	return h
}

func (p *bookingPage) sum(slot, n uint32) uint64 {
	record := &p.records[slot]
	currency := uint64(record.Currency[0])<<16 | uint64(record.Currency[1])<<8 | uint64(record.Currency[2])
	h := frame.Mix(uint64(n)<<32|uint64(record.Hold), uint64(record.State)<<24|currency)
	h = frame.Mix(h, uint64(record.BookedAt))
	h = frame.Mix(h, uint64(record.CancelledAt))
	h = frame.Mix(h, uint64(record.Amount))
	for _, seat := range p.seatsOf(slot) {
		h = frame.Mix(h, uint64(seat))
	}
	h = frame.MixBytes(frame.MixBytes(h, p.holder(slot)), p.payment(slot))
	if record.Bundle != 0 {
		h = frame.Mix(h, uint64(record.Bundle)^frame.K2)
	}
	if record.Seq != 0 { // these fields came with the feed of bookings
		h = frame.Mix(frame.Mix(h, record.Seq^frame.K3), uint64(record.Kind)<<40|uint64(record.Money)<<32|uint64(record.Checkout))
		h = frame.Mix(frame.Mix(h, uint64(record.ChangedAt)), uint64(record.Refunded))
	}
	return h
}

func (r *keyRecord) sum(seq uint64) uint64 {
	h := frame.MixBytes(frame.MixBytes(seq, r.key.Hash[:]), r.key.Print[:])
	h = frame.Mix(h, uint64(r.at))
	h = frame.Mix(h, r.token)
	h = frame.Mix(h, r.version)
	h = frame.Mix(h, uint64(r.expires))
	return frame.Mix(h, uint64(r.number)<<32|uint64(r.count))
}
