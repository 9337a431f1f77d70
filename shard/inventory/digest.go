package inventory

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// Digest returns a hash of the event's state, by which replicas are compared. It is cheap, because every change updates e.sum: it
// subtracts a record's old hash and adds the new one. The sum functions below compute those hashes.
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
	if e.offsale != never { // unset fields are skipped, so that digests in older snapshots still match
		h = frame.Mix(h, uint64(e.offsale)^frame.K3)
	}
	if e.limits != (HoldLimits{}) {
		h = frame.Mix(h^frame.K2, uint64(e.limits.Life)<<32|uint64(e.limits.BuyerSeats))
	}
	if e.limits.NeedVersion17() {
		h = frame.MixBytes(h, fields.Append(nil, (*newerLimits)(&e.limits)))
	}
	if e.planSum == [32]byte{} && e.rules == (Rules{}) {
		return h // as for offsale
	}
	h = frame.MixBytes(h, e.planSum[:])
	gated := uint64(0)
	if e.rules.Gated {
		gated = 1
	}
	return frame.Mix(h, uint64(e.rules.PerHolder)<<32|uint64(e.rules.Orphans)<<8|gated)
}

// eraSum mixes the eras into the event's digest, if the event was ever restored.
func (e *Event) eraSum(h uint64) uint64 {
	if len(e.pastEras) == 0 {
		return h
	}
	for _, a := range e.Eras() {
		h = frame.Mix(frame.Mix(frame.Mix(h, a.Hold), a.Booking), a.Base)
		h = frame.MixBytes(h, a.Salt[:])
		if a.At != 0 {
			h = frame.Mix(h, uint64(a.At))
		}
	}
	return h
}

// seatSum returns 0 for a seat that never changed, so that a new event's sum is 0.
func seatSum(seat uint32, st Status, owner uint32, version uint64) uint64 {
	if version == 0 {
		return 0
	}
	return frame.Mix(uint64(seat)<<32|uint64(owner), version<<2|uint64(st))
}

func (a *area) sum(no uint32) uint64 {
	if a.version == 0 {
		return 0
	}
	return frame.Mix(frame.Mix(uint64(areaBit|no), uint64(a.held)<<32|uint64(a.booked)), a.version)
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

// sum returns the digest of hold n, which is in slot i.
func (p *holdPage) sum(i, n uint32) uint64 {
	seats := p.seatsOf(i)
	h := frame.Mix(uint64(n)<<32|uint64(len(seats))<<8|uint64(p.state[i]), uint64(p.expires[i]))
	h = frame.Mix(h, uint64(p.heldAt[i]))
	for _, seat := range seats {
		h = frame.Mix(h, uint64(seat))
	}
	h = frame.MixBytes(h, p.holder(i))
	if special := uint64(p.flags[i])<<32 | uint64(p.bundle(i)); special != 0 {
		h = frame.Mix(h, special^frame.K2)
	}
	if mark := p.mark(i); mark != 0 {
		h = frame.Mix(h, uint64(mark)^frame.K3)
	}
	return h
}

func (p *bookingPage) sum(i, n uint32) uint64 {
	r := &p.recs[i]
	h := frame.Mix(uint64(n)<<32|uint64(r.Hold), uint64(r.State)<<24|uint64(r.Currency[0])<<16|uint64(r.Currency[1])<<8|uint64(r.Currency[2]))
	h = frame.Mix(h, uint64(r.BookedAt))
	h = frame.Mix(h, uint64(r.CancelledAt))
	h = frame.Mix(h, uint64(r.Amount))
	for _, seat := range p.seatsOf(i) {
		h = frame.Mix(h, uint64(seat))
	}
	h = frame.MixBytes(frame.MixBytes(h, p.holder(i)), p.payment(i))
	if r.Bundle != 0 {
		h = frame.Mix(h, uint64(r.Bundle)^frame.K2)
	}
	if r.Seq != 0 { // skipped without a feed, so that digests in older snapshots still match
		h = frame.Mix(frame.Mix(h, r.Seq^frame.K3), uint64(r.Kind)<<40|uint64(r.Money)<<32|uint64(r.Checkout))
		h = frame.Mix(frame.Mix(h, uint64(r.ChangedAt)), uint64(r.Refunded))
	}
	return h
}

func (a *keyRecord) sum(seq uint64) uint64 {
	h := frame.MixBytes(frame.MixBytes(seq, a.key.Hash[:]), a.key.Print[:])
	h = frame.Mix(h, uint64(a.at))
	h = frame.Mix(h, a.token)
	h = frame.Mix(h, a.version)
	h = frame.Mix(h, uint64(a.expires))
	return frame.Mix(h, uint64(a.number)<<32|uint64(a.count))
}
