package seats

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// block blocks or unblocks seats. Either way, they leave their channel.
func (m *Model) block(now int64, c *shard.Block, out *shard.Result) {
	e := m.begin(now, c.Event, &c.Key, out)
	if e == nil {
		return
	}
	if len(c.Reason) > inventory.MaxReasonLen {
		out.Err = inventory.ErrBadRequest
		return
	}
	if out.Err = e.refuseBlock(now, c.Seats, out); out.Err != nil {
		return
	}
	m.endLapsed(now, e, c.Seats)
	to := inventory.Blocked
	if c.Unblock {
		to = inventory.Available
	}
	for _, seat := range c.Seats {
		if e.Seats[seat].Status != to {
			e.setStatus(seat, to)
			out.Count++
		}
		e.Seats[seat].Channel = 0
		e.setReason(seat, c.Reason, !c.Unblock)
	}
	out.Version = e.Version()
	e.remember(now, &c.Key, out)
}

// refuseBlock returns why seats cannot be taken off sale. Only shard.Restrict takes places of an area, which BlockHouse in
// package boxoffice tests.
func (e *ModelEvent) refuseBlock(now int64, seats []uint32, out *shard.Result) error {
	if err := e.checkSeats(seats, inventory.MaxBlockSeats); err != nil {
		return err
	}
	if slices.ContainsFunc(seats, isArea) {
		return inventory.ErrUnknownSeat
	}
	for _, seat := range seats {
		if st := e.statusAt(now, seat); st == inventory.Held || st == inventory.Booked {
			out.Conflicts = append(out.Conflicts, inventory.Conflict{Seat: seat, Status: st})
			out.Err = inventory.ErrSeatsUnavailable
		}
	}
	return out.Err
}

// endLapsed ends the holds on these seats. The caller has checked that those holds have expired.
func (m *Model) endLapsed(now int64, e *ModelEvent, seats []uint32) {
	for _, seat := range seats {
		if e.Seats[seat].Status == inventory.Held {
			m.end(now, e, e.Seats[seat].Granted, inventory.HoldExpired)
		}
	}
	m.endBundles(now)
}

func (e *ModelEvent) setReason(seat uint32, reason []byte, blocked bool) {
	delete(e.Reasons, seat)
	if blocked && len(reason) > 0 {
		e.Reasons[seat] = string(reason)
	}
}

func (m *Model) allot(now int64, c *shard.Allot, out *shard.Result) {
	e := m.begin(now, c.Event, &c.Key, out)
	if e == nil {
		return
	}

	byName := slices.IndexFunc(e.Channels, func(ch ModelChannel) bool { return ch.Name == string(c.Name) })
	byKey := slices.IndexFunc(e.Channels, func(ch ModelChannel) bool { return ch.Hash == c.Hash })
	badName := len(c.Name) < 1 || len(c.Name) > inventory.MaxChannelName
	malformed := badName || len(c.Reason) > inventory.MaxReasonLen || c.Hash == [16]byte{}
	keyOfAnotherChannel := byKey >= 0 && byKey != byName
	tooManyChannels := byName < 0 && len(e.Channels) >= inventory.MaxChannels
	if malformed || keyOfAnotherChannel || tooManyChannels {
		out.Err = inventory.ErrBadRequest
		return
	}
	if out.Err = e.refuseBlock(now, c.Seats, out); out.Err != nil {
		return
	}
	m.endLapsed(now, e, c.Seats)

	// A channel's free seats count as blocked.
	if byName < 0 {
		byName = len(e.Channels)
		e.Channels = append(e.Channels, ModelChannel{Name: string(c.Name)})
	}
	e.Channels[byName].Hash = c.Hash
	for _, seat := range c.Seats {
		if e.Seats[seat].Status == inventory.Available {
			e.setStatus(seat, inventory.Blocked)
			out.Count++
		}
		e.Seats[seat].Channel = byName + 1
		e.setReason(seat, c.Reason, true)
	}
	out.Version = e.Version()
	e.remember(now, &c.Key, out)
}
