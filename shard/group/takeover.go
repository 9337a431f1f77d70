package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/waitroom"
)

// TakeOver is a command that gives a holder the queue tickets and invitations of an anonymous guest. It is idempotent. If Result.More
// is set, a draw is in progress, and nothing has changed.
//
// Errors: those of waitroom.Rooms.TakeOver, shard.ErrUnknownEvent, and waitroom.ErrInUse if the guest has got seats with the turn or
// the invitation. The new holder's limits would not count those seats.
type TakeOver waitroom.Takeover

func (g *Group) takeOver(now int64, c *TakeOver, out *shard.Result) error {
	out.Event = c.Event
	if g.State.Live(c.Event) == nil {
		return shard.ErrUnknownEvent
	}
	if c.From == "" || c.To == "" || c.From == c.To {
		return waitroom.ErrBadRequest
	}

	hasSeats := false
	use := g.Rooms.UseOf(now, c.Event, c.From, func(event, hold uint32) {
		hasSeats = hasSeats || g.isHeldOrBooked(now, event, hold)
	})

	// A session does not list all its ended holds, and an invitation outlasts its sessions. So ask the events too.
	if use.InShop || use.Invited {
		hasSeats = hasSeats || g.countsPlacesOf(c.Event, c.From)
	}
	switch {
	case hasSeats || use.Untracked:
		return waitroom.ErrInUse
	case use.Drawing:
		out.More = true
		return nil
	}
	return g.Rooms.TakeOver(now, (*waitroom.Takeover)(c))
}

func (g *Group) isHeldOrBooked(now int64, event, hold uint32) bool {
	if g.seats().Over(event, now) {
		return false
	}
	g.State.EndExpired(now, event)
	state, _, known := g.State.Event(event).HoldState(hold)
	return known && (state == inventory.HoldHeld || state == inventory.HoldBooked)
}

func (g *Group) countsPlacesOf(event uint32, holder string) bool {
	for _, night := range g.Rooms.EventsWith(event) {
		if !g.seats().Over(night, g.Now()) && g.State.Event(night).HolderSeats(holder) > 0 {
			return true
		}
	}
	return false
}

var opTakeOver = opcode.Define[TakeOver](opcode.Op{Number: 229, Since: waitroom.TakeoverVersion})

func (*TakeOver) Op() *opcode.Op { return opTakeOver }

func (c *TakeOver) Fields(f *fields.Fields) {
	const maxEmail = 254
	f.U32(&c.Event)
	f.Text(&c.From, waitroom.MaxHolder)
	f.Text(&c.To, waitroom.MaxHolder)
	f.Bool(&c.Confirmed)
	f.Text(&c.Email, maxEmail)
}

// Work implements [opcode.Costly]. A takeover may scan a room's invitations.
func (*TakeOver) Work() int { return 64 }
