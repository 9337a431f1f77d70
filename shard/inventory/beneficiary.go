package inventory

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// A beneficiary will get the places of a hold that belongs to the system, once a change of their booking is paid. Until the hold
// ends, it counts towards their limits, but they can neither see nor use it.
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

func (e *Event) countBeneficiary(b beneficiary, sign int) {
	seats := e.seatsFor(b)
	e.countFor(b.holder, sign, seats)
	e.buyerSeats.add(e.holderID(b.holder), sign*int(countPeople(seats)))
}

func (e *Event) seatsFor(b beneficiary) []uint32 {
	page, slot := e.hold(b.hold)
	return page.seatsOf(slot)
}

func (b beneficiary) sum() uint64 { return frame.MixBytes(uint64(b.hold)^frame.K3, b.holder) }

// writeBeneficiaries must follow the writing of the holds.
func (e *Event) writeBeneficiaries(f *frame.Writer) {
	for _, b := range e.beneficiaries {
		f.Begin(frameBeneficiary)
		f.U32(b.hold)
		f.Str(b.holder)
		f.End()
	}
}

// readBeneficiary leaves the counting of the places to finishRestore.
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

func (c *checker) beneficiaries() error {
	for _, b := range c.e.beneficiaries {
		if page, slot := c.e.hold(b.hold); page == nil || page.state[slot] != HoldHeld {
			return fmt.Errorf("hold %d has ended, but has a beneficiary", b.hold)
		}
		c.sum += b.sum()
	}
	return nil
}
