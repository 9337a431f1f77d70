package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// ChangePackageHold replaces all parts of a package's hold at once. A rejected change leaves each of them as it is.
type ChangePackageHold struct {
	Event, Hold uint32 // the first night, whose event remembers Key
	Token       uint64
	Key         inventory.Key
	// Nights lists a change for each night that stays, in the order of the bundle. The other nights are released. The Token and Key
	// of these changes are ignored.
	Nights []ChangeHold
}

var opChangePackageHold = opcode.Define[ChangePackageHold](opcode.Op{Number: 230, Since: shard.SeasonsVersion, Office: true})

func (*ChangePackageHold) Op() *opcode.Op { return opChangePackageHold }

// Fields implements [fields.Value].
func (c *ChangePackageHold) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Hold)
	f.U64(&c.Token)
	key(f, &c.Key)
	fields.List(f, &c.Nights, shard.MaxItems, func(f *fields.Fields, night *ChangeHold) {
		f.Limit(night.Hold != 0) // an empty element's length could be trimmed with the trailing zeros
		f.Nested(night, MaxCommand)
	})
}

// Work implements [opcode.Costly].
func (c *ChangePackageHold) Work() int { return 1 + 2*len(c.Nights) }

// apply describes the new hold of the first night in out. With an error, out.Event is the night that it concerns.
func (c *ChangePackageHold) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(*inventory.Event) {
		if out.Err = c.refuse(o, now, out); out.Err != nil {
			return
		}

		o.seats.ReplaceParts(now, c.Event, c.Hold, len(c.Nights), func(i int, bundle uint32) shard.Part {
			result := &out.Outcome
			if i > 0 {
				result = new(inventory.Outcome)
			}
			c.Nights[i].replace(o, now, bundle, result)
			return shard.Part{Event: c.Nights[i].Terms.Event, Hold: result.Number}
		})
		out.Event = c.Event
	})
}

func (c *ChangePackageHold) refuse(o *Office, now int64, out *shard.Result) error {
	const asPackage = true
	if err := o.RefuseHoldChangeAs(now, c.Event, c.Hold, c.Token, asPackage); err != nil {
		return err
	}

	// All parts must be in this group, for which Group is 0.
	parts := o.seats.HoldParts(c.Event, c.Hold)
	if len(c.Nights) == 0 || slices.ContainsFunc(parts, func(p shard.Part) bool { return p.Group != 0 }) {
		return inventory.ErrBadRequest
	}

	// Only staff, for whom Long is set, may enlarge a renewal freely.
	if h, _ := o.seats.Event(c.Event).Hold(c.Hold); h.Renewal() && !c.Nights[0].Long {
		if err := o.RefuseRenewalGrowth(c.Event, c.Hold, c.Nights[0].Seats); err != nil {
			return err
		}
	}

	for i := range c.Nights {
		night := &c.Nights[i]
		at := slices.IndexFunc(parts, func(p shard.Part) bool { return p.Event == night.Terms.Event && p.Hold == night.Hold })
		if at < 0 || o.seats.Deleted(night.Terms.Event) {
			return inventory.ErrBadRequest
		}
		parts = parts[at+1:]
		out.Event = night.Terms.Event
		o.seats.EndExpired(now, night.Terms.Event)
		if err := night.refuse(o, now, out); err != nil {
			return err
		}
	}

	if err := o.refuseGrowthInTours(c.Event, c.Hold, c.Nights, out); err != nil {
		return err
	}

	// Only the first night checks a voucher's limit for the whole series. But checking a later night makes offers to its waiting
	// list, which may use the voucher up, so the first night is checked again.
	first := &c.Nights[0]
	out.Event = first.Terms.Event
	if first.Terms.Limits.Series != 0 {
		return first.refuse(o, now, out)
	}
	return nil
}

// ReplacementOf returns the hold that has replaced a hold, or 0 as newHold. A package's new hold begins with a later night if the
// first has passed. Read-only.
func (o *Office) ReplacementOf(event, hold uint32) (newEvent, newHold uint32) {
	for _, p := range o.seats.HoldParts(event, hold) {
		if p.Group == 0 && o.ReplacedBy(p.Event, p.Hold) != 0 {
			return p.Event, o.ReplacedBy(p.Event, p.Hold)
		}
	}
	return event, 0
}
