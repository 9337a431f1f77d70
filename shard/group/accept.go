package group

import (
	"bytes"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/waitroom"
)

// Accept is a command that gives an offered hold to its holder, and begins the holder's session in the waiting room. The room
// knows only a hash of the buyer's id, so until then the hold is pending, with a placeholder as its holder. Accept is idempotent.
type Accept struct {
	Event, Hold uint32
	Holder      []byte
}

// accept applies an Accept. Its errors are:
//
//   - shard.ErrUnknownEvent;
//   - inventory.ErrUnknownHold, also for a hold that was offered to another holder;
//   - inventory.ErrHoldExpired and inventory.ErrHoldReleased;
//   - the errors of waitroom.Rooms.Enter;
//   - inventory.ErrLimitExceeded, as for a claim. The hold is then released.
func (g *Group) accept(now int64, c *Accept, out *shard.Result) error {
	event := g.State.Live(c.Event)
	out.Event = c.Event
	if event == nil {
		return shard.ErrUnknownEvent
	}

	hold, known := event.Hold(c.Hold)
	admission, offeredToHolder := g.Rooms.AdmissionOf(c.Event, c.Hold, c.Holder)
	switch {
	case known && !hold.Pending() && bytes.Equal(hold.Holder(), c.Holder):
		return nil // the holder has accepted it before
	case !known || !hold.Pending() || len(c.Holder) == 0:
		return inventory.ErrUnknownHold
	case hold.State() == inventory.HoldReleased:
		return inventory.ErrHoldReleased
	case hold.State() != inventory.HoldHeld || hold.Expires() <= now:
		return inventory.ErrHoldExpired
	case !offeredToHolder:
		return inventory.ErrUnknownHold
	}
	offeredUntil := hold.Expires()

	if _, err := g.Rooms.Enter(now, admission, c.Event); err != nil {
		return err
	}

	// Accepting fails if the holder has got other seats since the offer, and would now exceed the limit.
	g.State.EndExpired(now, c.Event)
	if err := g.State.Accept(now, c.Event, c.Hold, c.Holder, &out.Outcome); err != nil {
		g.State.Apply(now, &shard.Release{Event: c.Event, Hold: c.Hold}, new(shard.Result))
		g.Rooms.SettleOffer(admission, waitroom.MissLimit, noExtension)
		return err
	}

	// The session must last at least as long as the offer would have.
	g.Rooms.SettleOffer(admission, noMiss, offeredUntil)
	return nil
}

// noExtension tells SettleOffer to leave the session's end as it is.
const noExtension = 0

// acceptWithClaim accepts a buyer's pending offer when the buyer claims further seats, so that the limits count both holds.
func (g *Group) acceptWithClaim(now int64, e *Envelope, offer waitroom.Offer) {
	c := Accept{Event: offer.Event, Hold: offer.Hold}
	if hold, ok := e.Cmd.(*shard.Hold); ok {
		c.Holder = hold.Holder
	} else {
		c.Holder = e.Cmd.(*shard.Claim).Holder
	}
	err := g.accept(now, &c, new(shard.Result))

	// If the offered hold has ended, settle the offer, so that the leader can reject the session's later claims from memory.
	if err != nil && !g.seats().Held(offer.Event, offer.Hold) {
		g.Rooms.SettleOffer(e.Admission, noMiss, noExtension)
	}
}

var opAccept = opcode.Define[Accept](opcode.Op{Number: 226, Since: shard.RequestsVersion})

func (*Accept) Op() *opcode.Op { return opAccept }

// Fields implements [fields.Value].
func (c *Accept) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Hold)
	fields.Blob(f, fields.Len8Or16, &c.Holder, inventory.MaxHolderLen)
}
