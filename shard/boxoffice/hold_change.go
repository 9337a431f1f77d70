package boxoffice

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// ErrNotChangeable means that a kind of hold does not allow the change. The errors that wrap it say why.
var ErrNotChangeable = errors.New("usher: the hold cannot be changed in this way")

// The reasons for ErrNotChangeable.
var (
	ErrChangeOfBundle   = fmt.Errorf("%w: it has seats of several events", ErrNotChangeable)
	ErrChangeOfOffer    = fmt.Errorf("%w: an offer of the waiting list keeps its seats", ErrNotChangeable)
	ErrChangeOfExchange = fmt.Errorf("%w: it pays for an exchange of tickets", ErrNotChangeable)
	ErrChangeOfLongHold = fmt.Errorf("%w: adding seats to a hold with more than an hour left needs the permission to run sales", ErrNotChangeable)
	ErrChangeOfChannel  = fmt.Errorf("%w: it would have seats of two channels", ErrNotChangeable)
)

// ChangeHold replaces a hold by one with other seats or terms, and the same expiry. A rejected change leaves the hold as it is.
//
// A hold never changes in place, because a payment may have been computed from it, and a fencing token vouches for it. Whatever
// still names the old hold, such as a payment in flight, is rejected.
type ChangeHold struct {
	Hold    uint32
	Token   uint64   // the fencing token; 0 skips the check, except for a lease
	Seats   []uint32 // all seats and area codes of the new hold, ascending
	Channel [16]byte // hash of a channel's key, needed only for added seats
	Terms   EventTerms
	Buyer   bool // the caller is a buyer, who may hold only a limited number of seats
	Long    bool // the caller may hold seats for longer than inventory.MaxTTL
	// Admitted means that the holder has an admission, which only added seats need. Room and Ticket identify its queue ticket, if
	// it is from the event's own waiting room.
	Admitted     bool
	Room, Ticket uint32
	Key          inventory.Key
	// Shrink means that the change only gives places back. The rest keep their prices and voucher, so only Event, Settings and
	// Types of Terms are used.
	Shrink       bool
	AllowOrphans bool // with Shrink
	ByLine       bool // the buyer was admitted from a channel's line
	Override     bool // take places even if a waiting room has promised them
}

var opChangeHold = opcode.Define[ChangeHold](opcode.Op{Number: 170, Since: shard.CheckoutVersion, Office: true})

func (*ChangeHold) Op() *opcode.Op { return opChangeHold }

// Fields implements [fields.Value].
func (c *ChangeHold) Fields(f *fields.Fields) {
	f.U32(&c.Terms.Event)
	f.U32(&c.Hold)
	f.U64(&c.Token)
	key(f, &c.Key)
	f.U32s(&c.Seats, seating.MaxSeatsPerHold)
	f.U32(&c.Terms.Settings)
	c.Terms.HoldTerms.list(f)
	f.U32(&c.Terms.VoucherUses)
	c.Terms.Discount.list(f)
	c.Terms.Limits.list(f)
	f.Bool(&c.Buyer)
	f.Bool(&c.Long)
	f.Bool(&c.Admitted)
	f.U32(&c.Room)
	f.U32(&c.Ticket)
	f.Raw(c.Channel[:])
	f.Bool(&c.Shrink)
	f.Bool(&c.AllowOrphans)
	c.Terms.listRare(f)
	f.Bool(&c.ByLine)
	f.Bool(&c.Override)
}

// apply describes the new hold in out. The errors are those of a claim and of an extension, and ErrNotChangeable.
func (c *ChangeHold) apply(o *Office, now int64, out *shard.Result) {
	event := c.Terms.Event
	o.seats.Once(now, event, &c.Key, out, func(*inventory.Event) {
		o.seats.EndExpired(now, event)
		const asPackage = false
		if out.Err = o.RefuseHoldChangeAs(now, event, c.Hold, c.Token, asPackage); out.Err != nil {
			return
		}
		if out.Err = c.refuse(o, now, out); out.Err != nil {
			return
		}

		if out.Err = o.refuseGrowthInTours(event, c.Hold, []ChangeHold{*c}, out); out.Err == nil {
			const noBundle = 0
			c.replace(o, now, noBundle, &out.Outcome)
		}
	})
}

func (c *ChangeHold) newTerms() *EventTerms {
	t := c.Terms
	t.Instead = 0 // the new hold has today's prices
	t.SetTickets(inventory.People(c.Seats))
	return &t
}

// replace makes a change that refuse has accepted. bundle is the new hold's bundle, or 0.
func (c *ChangeHold) replace(o *Office, now int64, bundle uint32, out *inventory.Outcome) {
	event := c.Terms.Event

	party := o.read(event).waitlist.byHold[c.Hold]
	o.seats.Own(event).ReplaceIn(now, c.Hold, &inventory.Item{Seats: c.Seats, Channel: c.Channel}, c.Buyer, bundle, out)

	f := o.write(event)
	if c.Shrink {
		o.addTerms(f, c.keptTerms(o, now, out.Number))
		o.noteReplacement(now, event, c.Hold, out.Number)
		return
	}
	o.noteReplacement(now, event, c.Hold, out.Number)
	if party == 0 {
		o.storeTerms(now, out.Number, c.newTerms())
		return
	}

	record := *f.waitlist.get(party)
	delete(f.waitlist.byHold, record.Hold)
	record.Hold = out.Number
	record.Terms = Terms{Events: []EventTerms{*c.newTerms()}}
	record.VoucherLost = false
	record.TypesLost = false
	o.noteOffer(now, f, party, record)
}

func (c *ChangeHold) keptTerms(o *Office, now int64, hold uint32) termsRecord {
	kept := termsRecord{rest: &moreTerms{Channel: channelOf(o.seats.Event(c.Terms.Event), hold)}}
	if old, ok := o.termsOf(c.Terms.Event, c.Hold); ok {
		kept = old
	}

	kept.Hold = hold
	kept.Types = c.Terms.Types
	kept.RecheckAt = now + recheckDelay
	details := kept.change()
	details.Instead = cmp.Or(details.Instead, c.Hold)
	details.Tickets = min(details.Tickets, inventory.People(c.Seats))
	details.Channel.Seats = slices.DeleteFunc(slices.Clone(details.Channel.Seats), func(code uint32) bool { return !hasPlace(c.Seats, code) })
	return kept
}

func (c *ChangeHold) refuseShrink(o *Office, out *shard.Result) error {
	switch event := c.Terms.Event; {
	case o.IsCancelled(event):
		return inventory.ErrSaleOver
	case c.Terms.Settings != 0 && c.Terms.Settings != o.SettingsVersion(event):
		return ErrSettingsChanged
	default:
		return o.seats.Event(event).RefuseShrink(c.Hold, c.Seats, c.AllowOrphans, &out.Outcome)
	}
}

func (c *ChangeHold) refuse(o *Office, now int64, out *shard.Result) (err error) {
	newTerms := c.newTerms()
	if err := o.seats.Event(newTerms.Event).CheckSeats(c.Seats, seating.MaxSeatsPerHold); err != nil {
		return err
	}

	// Check that this kind of hold allows the change. The waiting list chooses among the free seats before any are added.
	old, _ := o.seats.Event(newTerms.Event).HoldInfo(c.Hold)
	_, added := inventory.Difference(old.Seats, c.Seats)
	isOffer := o.read(newTerms.Event).waitlist.byHold[c.Hold] != 0
	changesSeats := c.Shrink || !slices.Equal(old.Seats, c.Seats)
	switch {
	case isOffer && changesSeats:
		return ErrChangeOfOffer
	case c.Shrink:
		return c.refuseShrink(o, out)
	case len(added) == 0:
	case inventory.IsLong(old.Expires-now) && !c.Long && !old.Renewal:
		return ErrChangeOfLongHold
	default:
		if err := o.BeforeClaim(now, newTerms.Event); err != nil {
			return err
		}
	}

	if err := o.refuseTerms(now, newTerms, c.Hold, &out.Outcome); err != nil {
		return err
	}
	claimTerms := inventory.Terms{TTL: inventory.MinTTL, Holder: []byte(old.Holder), Admitted: c.Admitted || len(added) == 0, Buyer: c.Buyer, ByLine: c.ByLine}
	claimTerms.Override = c.Override
	err = o.seats.RefuseReplacement(now, c.Hold, &inventory.Item{Event: newTerms.Event, Seats: c.Seats, Channel: c.Channel}, &claimTerms, out)
	if err == inventory.ErrTwoChannels {
		return ErrChangeOfChannel
	}
	return err
}

// RefuseHoldChangeAs returns why a hold allows no change at all at now, or nil. asPackage says whether the change is a
// ChangePackageHold, which a package's hold needs and no other hold allows. Read-only.
func (o *Office) RefuseHoldChangeAs(now int64, event, hold uint32, token uint64, asPackage bool) error {
	if err := o.seats.CheckUsable(now, event, hold, token); err != nil {
		return err
	}
	h, _ := o.seats.Event(event).Hold(hold)
	paid, _ := o.seats.CheckoutOf(event, hold)
	switch {
	case token == 0 && h.Lease():
		return inventory.ErrTokenRequired
	case h.Bundle() != 0 && !asPackage:
		return ErrChangeOfBundle
	case asPackage != (o.PriceTerms(event, hold).Package != nil):
		return ErrChangeOfBundle
	case o.moves.byCheckout[paid.Number] != 0:
		return ErrChangeOfExchange
	case h.Paying():
		return shard.ErrPaymentOpen
	}
	return nil
}

// noteReplacement links old to its replacement for as long as old can be read.
func (o *Office) noteReplacement(now int64, event, old, by uint32) {
	r, _ := o.termsOf(event, old)
	r.Hold = old
	r.change().ReplacedBy = by
	r.RecheckAt = now + recheckDelay
	o.write(event).terms.storeUpdated(o.gen, r)
}

// ReplacedBy returns the hold that has replaced this one, or 0. Read-only.
func (o *Office) ReplacedBy(event, hold uint32) uint32 {
	if r := o.read(event).terms.of(hold); r != nil {
		return r.more().ReplacedBy
	}
	return 0
}
