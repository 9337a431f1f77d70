package inventory

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// A beneficiary is the holder who will get the places of a hold that belongs to the system, once a change of their booking is paid.
// The places count towards the beneficiary's limits until the hold ends, but the beneficiary can neither see nor use the hold.
type beneficiary struct {
	hold   uint32 // in state HoldHeld
	holder []byte
}

// SetBeneficiary counts the places of the newest hold for a further holder. The hold must be held, and have no beneficiary yet.
func (e *Event) SetBeneficiary(hold uint32, holder []byte) {
	b := beneficiary{hold, bytes.Clone(holder)}
	e.beneficiaries = append(slices.Clip(e.beneficiaries), b)
	e.countBeneficiary(b, countUp)
	e.sum += b.sum()
}

// HasBeneficiary reports whether a hold is held, and counts for a beneficiary. Read-only.
func (e *Event) HasBeneficiary(hold uint32) bool {
	_, found := e.findBeneficiary(hold)
	return found
}

// dropBeneficiary stops counting a hold for its beneficiary, if it has one, and forgets who that was.
func (e *Event) dropBeneficiary(hold uint32) {
	i, found := e.findBeneficiary(hold)
	if !found {
		return
	}
	b := e.beneficiaries[i]
	e.beneficiaries = slices.Concat(e.beneficiaries[:i], e.beneficiaries[i+1:])
	e.countBeneficiary(b, countDown)
	e.sum -= b.sum()
}

func (e *Event) findBeneficiary(hold uint32) (index int, found bool) {
	return slices.BinarySearchFunc(e.beneficiaries, hold, func(b beneficiary, hold uint32) int { return cmp.Compare(b.hold, hold) })
}

// countBeneficiary adds a hold's places to its beneficiary's counts, or subtracts them. sign is countUp or countDown.
func (e *Event) countBeneficiary(b beneficiary, sign int) {
	seats := e.seatsFor(b)
	e.countFor(b.holder, sign, seats)
	e.buyerSeats.add(e.holderID(b.holder), sign*int(countPeople(seats)))
}

// seatsFor returns the places that wait for a beneficiary.
func (e *Event) seatsFor(b beneficiary) []uint32 {
	page, slot := e.hold(b.hold)
	return page.seatsOf(slot)
}

// sum returns the beneficiary's share of the event's digest.
func (b beneficiary) sum() uint64 { return frame.MixBytes(uint64(b.hold)^frame.K3, b.holder) }

// writeBeneficiaries writes one frame for each beneficiary. They must follow the holds.
func (e *Event) writeBeneficiaries(f *frame.Writer) {
	for _, b := range e.beneficiaries {
		f.Begin(frameBeneficiary)
		f.U32(b.hold)
		f.Str(b.holder)
		f.End()
	}
}

// readBeneficiary reads one frame of writeBeneficiaries. finishRestore counts the places.
func (e *Event) readBeneficiary(f *frame.Reader) {
	b := beneficiary{hold: f.U32(), holder: bytes.Clone(f.Str(MaxHolderLen))}
	page, slot := e.hold(b.hold)
	at, isRepeated := e.findBeneficiary(b.hold)
	if page == nil || page.state[slot] != HoldHeld || isRepeated || at != len(e.beneficiaries) {
		f.Fail("event %s: a beneficiary of hold %d", e.id, b.hold)
		return
	}
	e.beneficiaries = append(e.beneficiaries, b)
	e.sum += b.sum()
}

// beneficiaries verifies that only holds that are held have beneficiaries.
func (c *checker) beneficiaries() error {
	for _, b := range c.e.beneficiaries {
		if page, slot := c.e.hold(b.hold); page == nil || page.state[slot] != HoldHeld {
			return fmt.Errorf("hold %d has ended, but has a beneficiary", b.hold)
		}
		c.sum += b.sum()
	}
	return nil
}
