package shard

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// A plain span is a stay or a journey at its events' usual prices: without ticket types, a voucher, a channel or the fees of the
// counter. Its claim carries no terms, and names equal places once. The box office stores nothing for it until it is booked, since a
// flag of each night's hold says all that its price depends on.

var opClaimSpan = opcode.Define[Claim](opcode.Op{Number: 130, Since: PlainSpanVersion})

func (c *Claim) isPlainSpan() bool { return len(c.Settings) > 0 }

func (c *Claim) nightFields(f *fields.Fields) {
	fields.FixedList(f, fields.Len8, &c.Settings, MaxItems, (*fields.Fields).U32)
	if f.Reading() {
		c.Items = slices.Grow(c.Items[:0], len(c.Settings))[:len(c.Settings)]
	}
	f.Require(c.isPlainSpan() && len(c.Items) == len(c.Settings), "a span needs the version of each night's settings")
	for i := range c.Items {
		item := &c.Items[i]
		repeats := !f.Reading() && i > 0 && item.AsksLike(&c.Items[i-1])
		f.Bool(&repeats)
		if !repeats || i == 0 {
			f.Require(!repeats, "the first night repeats another")
			if f.Reading() {
				*item = inventory.Item{}
			}
			inventory.ItemFields(f, item)
			continue
		}
		if f.Reading() {
			*item = c.Items[i-1]
		}
		f.U32(&item.Event)
	}
}

// spanFits reports whether a plain span has only what its holds' flags can stand for.
func (c *Claim) spanFits() bool {
	if len(c.Settings) != len(c.Items) || c.Any || c.Txn != (Txn{}) {
		return false
	}
	for i := range c.Items {
		if c.Items[i].Channel != [16]byte{} {
			return false
		}
	}
	return true
}

func (s *State) refuseSettings(c *Claim, out *Result) bool {
	for i, version := range c.Settings {
		if err := s.office.RefuseSettings(c.Items[i].Event, version); err != nil {
			out.Err = err
			out.Event = c.Items[i].Event
			out.Version = 0
			return true
		}
	}
	return false
}

func (c *Claim) nightFlag(item int) inventory.HoldFlags {
	switch {
	case !c.isPlainSpan():
		return 0
	case item == 0:
		return inventory.HoldFirstNight
	}
	return inventory.HoldLaterNight
}
