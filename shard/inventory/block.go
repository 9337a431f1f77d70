package inventory

import "slices"

// A seat that is blocked or allotted to a channel has the status Blocked, and keeps its Owner. Channels are numbered from 1, and
// 0 means none. The log has only the hash of a channel's key.

// RefuseBlock returns why seats cannot be blocked, unblocked or allotted, or nil. It adds held and booked seats to
// out as conflicts.
func (e *Event) RefuseBlock(now int64, seats []uint32, out *Outcome) error {
	if err := e.CheckSeats(seats, MaxBlockSeats); err != nil {
		return err
	}
	if len(seatsOnly(seats)) < len(seats) {
		return ErrUnknownSeat
	}

	for _, seat := range seats {
		if !e.offers(seat) {
			return ErrUnknownSeat // a change of the chart has removed the seat
		}
		if status := e.statusAt(now, seat); status == Held || status == Booked {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: status})
		}
	}
	if len(out.Conflicts) > 0 {
		return ErrSeatsUnavailable
	}
	return nil
}

// Block takes seats that are neither held nor booked off sale, and out of any channel. It returns how many of them were available
// before.
func (e *Event) Block(seats []uint32, reason []byte) uint32 {
	return e.changeStatus(seats, Available, Blocked, string(reason))
}

// Unblock puts blocked seats on sale for everybody, and returns how many were blocked before.
func (e *Event) Unblock(seats []uint32) uint32 { return e.changeStatus(seats, Blocked, Available, "") }

// changeStatus changes only seats whose status is from, but every listed seat leaves its channel and gets the reason.
func (e *Event) changeStatus(seats []uint32, from, to Status, reason string) (changed uint32) {
	for _, seat := range seats {
		if e.Status(seat) == from {
			e.setSeat(seat, to, e.Owner(seat))
			changed++
		}
		e.setChannel(seat, 0)
		e.setReason(seat, reason)
	}
	return changed
}

// CanAllot reports whether Allot can use this channel name and this hash of a key. No other channel may have the same key.
func (e *Event) CanAllot(name []byte, hash [16]byte) bool {
	no := e.ChannelNamed(string(name))
	keyOwner := e.channelOf(hash)
	validName := len(name) > 0 && len(name) <= MaxChannelName
	keyOfAnother := keyOwner != 0 && keyOwner != no
	validKey := hash != [16]byte{} && !keyOfAnother
	if !validName || !validKey {
		return false
	}
	return no != 0 || e.spareNumber() != 0
}

// Allot gives seats that are neither held nor booked to the channel of that name, which it creates if needed, and
// sets the channel's key. It returns how many of the seats were available before.
func (e *Event) Allot(seats []uint32, name []byte, hash [16]byte, reason []byte) (blocked uint32) {
	no := e.numberFor(string(name))
	e.putChannel(no, channel{hash, string(name)})

	why := string(reason)
	for _, seat := range seats {
		if e.Status(seat) == Available {
			e.setSeat(seat, Blocked, e.Owner(seat))
			blocked++
		}
		e.setChannel(seat, no)
		e.setReason(seat, why)
	}
	return blocked
}

func (e *Event) endBlocks(now int64) {
	next := int64(never)
	for seat, until := range e.allEnds() {
		if until > now {
			next = min(next, until)
		} else {
			e.endBlock(seat)
		}
	}
	e.endLots(func(lot *Lot) bool { return orNever(lot.Until) <= now })
	e.nextEnd = min(next, e.lots.NextEnd())
}

// endBlock puts a seat on general sale. A channel's held or booked seat moves to an ended channel instead, and so keeps its price
// until it is freed.
func (e *Event) endBlock(seat uint32) {
	e.setReason(seat, "")
	if e.Status(seat) == Blocked {
		e.setChannel(seat, 0)
		e.setSeat(seat, Available, e.Owner(seat))
		e.NoteFreed()
	} else if name := e.KeptFor(seat); name != "" {
		e.setChannel(seat, e.endedChannel(name))
	}
}

// endedChannel finds or creates an ended channel with this name. It returns 0 if no number is left.
func (e *Event) endedChannel(name string) uint8 {
	if i := slices.Index(e.channels, channel{name: name}); i >= 0 {
		return uint8(i + 1)
	}
	no := e.spareNumber()
	if no != 0 {
		e.putChannel(no, channel{name: name})
	}
	return no
}
