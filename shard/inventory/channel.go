package inventory

import (
	"bytes"
	"iter"
	"slices"
)

// A channel is a set of seats for buyers who know its key: a fan club, a sponsor, a
// reseller. For everybody else its seats are blocked, also after a hold or booking of
// them has ended.
type channel struct {
	hash [16]byte // of the channel's key, which itself is not in the log; zero: it has ended, see channel_change.go
	name string
}

// channelOf returns the number of the channel with that key; 0: there is none.
func (e *Event) channelOf(hash [16]byte) uint8 {
	for i := range e.channels {
		if e.channels[i].hash == hash && !e.channels[i].ended() {
			return uint8(i + 1)
		}
	}
	return 0
}

// ChannelWithKey returns the name of the channel whose key has this hash; empty: there is none. Read-only.
func (e *Event) ChannelWithKey(hash [16]byte) string {
	if no := e.channelOf(hash); no != 0 {
		return e.channels[no-1].name
	}
	return ""
}

func (e *Event) channelNamed(name string) uint8 {
	for i := range e.channels {
		if e.channels[i].name == name && !e.channels[i].ended() {
			return uint8(i + 1)
		}
	}
	return 0
}

// KeyFor chooses the one channel key with which an item is claimed, for a caller who may use the named channels without knowing
// their keys. It returns the key's hash, or zero if none of the channels helps. It prefers the channel of the first wanted seat
// that is in one of them, then the first channel with free places in a wanted area, then the first in which the item's search
// finds seats. Read-only.
func (e *Event) KeyFor(it *Item, names []string) [16]byte {
	for _, seat := range seatsOnly(it.Seats) {
		if seat < e.seats && e.KeptFor(seat) != "" && slices.Contains(names, e.KeptFor(seat)) {
			return e.channels[e.seatChannel(seat)-1].hash
		}
	}
	for _, name := range names {
		if no := e.channelNamed(name); no != 0 && e.hasPlacesFor(it.Seats, no) {
			return e.channels[no-1].hash
		}
	}
	if !it.searches() {
		return [16]byte{}
	}
	var known []uint8
	for _, name := range names {
		if no := e.channelNamed(name); no != 0 {
			known = append(known, no)
		}
	}
	if len(known) == 0 {
		return [16]byte{}
	}
	if len(known) > 1 && it.Best != nil && e.plan != nil && it.Best.Fits(e.plan) {
		for _, no := range known {
			if _, ok := e.plan.FindBest(it.Best, e.FreeFor(nil, no), max(e.rules.Orphans, it.Orphans), nil); ok {
				return e.channels[no-1].hash
			}
		}
	}
	return e.channels[known[0]-1].hash
}

// KeyAt is KeyFor for a claim at a time. It leaves out the channels whose sale has not begun. Before the event's sale every seat needs
// a presale's key, so it prefers one that opens all seats. Read-only.
func (e *Event) KeyAt(now int64, it *Item, names []string) [16]byte {
	if e.limits.Presales == nil {
		return e.KeyFor(it, names)
	}
	var open []string
	for _, name := range names {
		if r, begun := e.reachAt(now, e.channelNamed(name), false); begun && now < e.onsale && !r.Only {
			open = slices.Insert(open, 0, name)
		} else if begun {
			open = append(open, name)
		}
	}
	if key := e.KeyFor(it, open); key != [16]byte{} || now >= e.onsale || len(open) == 0 {
		return key
	}
	return e.KeyOf(open[0])
}

// hasPlacesFor reports whether a channel has free places in any of the areas among the seats.
func (e *Event) hasPlacesFor(seats []uint32, channel uint8) bool {
	return slices.ContainsFunc(placesOnly(seats), func(code uint32) bool {
		no, _, _ := SplitCode(code)
		return e.channelPlaces(no, channel) > 0
	})
}

// ChannelOfPlaces returns the Terms.Channel with which an item is granted: that of its key, if any places are off general sale.
func (e *Event) ChannelOfPlaces(it *Item) uint8 {
	if !e.lots.Any() {
		return 0
	}
	return e.channelOf(it.Channel)
}

// ChannelOfHold returns the number of the channel whose seats or places a hold has; 0: none.
func (e *Event) ChannelOfHold(n uint32) uint8 {
	h, _ := e.Hold(n)
	if no := e.ChannelIn(h.Seats()); no != 0 {
		return no
	}
	for _, code := range placesOnly(h.Seats()) {
		area, _, _ := SplitCode(code)
		if places, name := e.lots.Of(n, area); places > 0 {
			return e.channelNamed(name)
		}
	}
	return 0
}

// KeyOf returns the hash of the key of the channel with this name; zero: there is none.
func (e *Event) KeyOf(name string) (hash [16]byte) {
	if no := e.channelNamed(name); no != 0 {
		hash = e.channels[no-1].hash
	}
	return hash
}

// seatChannel returns the number of the channel that a seat is allotted to; 0: none.
func (e *Event) seatChannel(seat uint32) uint8 {
	p := e.seatPages[seat>>seatShift]
	if p.channel == nil {
		return 0
	}
	return p.channel[seat&(seatsInPage-1)]
}

// seatsOfChannel returns a channel's seats, ascending. The caller may remove the current seat from the channel while iterating.
func (e *Event) seatsOfChannel(no uint8) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for page := range e.seatPages {
			for i := 0; e.seatPages[page].channel != nil; i++ {
				skip := bytes.IndexByte(e.seatPages[page].channel[i:], no)
				if skip < 0 {
					break
				}
				i += skip
				if !yield(uint32(page<<seatShift + i)) {
					return
				}
			}
		}
	}
}

// ChannelIn returns the number of the channel that any of a hold's seats is allotted to; 0: none. There is at
// most one, because a claim has one key.
func (e *Event) ChannelIn(seats []uint32) uint8 {
	for _, seat := range seatsOnly(seats) {
		if no := e.seatChannel(seat); no != 0 {
			return no
		}
	}
	return 0
}

// KeptFor returns the name of the channel that a seat is allotted to; empty: none.
func (e *Event) KeptFor(seat uint32) string {
	if no := e.seatChannel(seat); no != 0 && !e.channels[no-1].ended() {
		return e.channels[no-1].name
	}
	return ""
}

// Channel returns the name of the channel whose prices a seat has: the one that it is allotted to, or was when it was taken;
// empty: none.
func (e *Event) Channel(seat uint32) string {
	if no := e.seatChannel(seat); no != 0 {
		return e.channels[no-1].name
	}
	return ""
}

// setChannel allots a seat to a channel (0: none). It copies the page's list if a frozen page may share it.
func (e *Event) setChannel(seat uint32, no uint8) {
	old := e.seatChannel(seat)
	if old == no {
		return
	}
	p, i := e.ownSeat(seat)
	switch {
	case p.channel == nil:
		p.channel = new([seatsInPage]uint8)
	case !p.ownsChannel:
		p.channel = new(*p.channel)
	}
	p.channel[i] = no
	p.ownsChannel = true
	e.countAllotted(old, p.status(i), -1)
	e.countAllotted(no, p.status(i), 1)
	if no == 0 && p.channel[seatsInPage-1] == 0 && *p.channel == [seatsInPage]uint8{} {
		p.channel = nil
	}
	if e.history.followed {
		e.history = new(history) // invalidates cached searches: the version does not show this change
	}
	e.sum += channelSeatSum(seat, no) - channelSeatSum(seat, old)
}

// statusWhenFree returns the status of a seat that is neither held nor booked.
func (e *Event) statusWhenFree(seat uint32) Status {
	if no := e.seatChannel(seat); no != 0 && !e.channels[no-1].ended() {
		return Blocked
	}
	return Available
}

// freeSeat takes a seat from the hold with this number, or from its booking.
func (e *Event) freeSeat(seat, hold uint32) {
	st := e.statusWhenFree(seat)
	e.setSeat(seat, st, hold)
	if st == Available && len(e.channels) > 0 {
		e.setChannel(seat, 0) // it may be of an ended channel
	}
}

// Channels returns the number of channels, with those that have ended.
func (e *Event) Channels() int { return len(e.channels) }

// CanAllot reports whether Allot can use this name and hash of a key. The hash must not be zero or belong to
// another channel, and there are at most MaxChannels.
func (e *Event) CanAllot(name []byte, hash [16]byte) bool {
	no := e.channelNamed(string(name))
	other := e.channelOf(hash)
	return len(name) > 0 && len(name) <= MaxChannelName && hash != [16]byte{} &&
		(other == 0 || other == no) && (no != 0 || e.spareNumber() != 0)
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

// Block takes seats that are neither held nor booked off sale, also for the channel that they were allotted to. It
// returns how many were available before.
func (e *Event) Block(seats []uint32, reason []byte) uint32 {
	return e.changeStatus(seats, Available, Blocked, string(reason))
}

// Unblock puts blocked seats on sale for everybody, and returns how many were blocked before.
func (e *Event) Unblock(seats []uint32) uint32 { return e.changeStatus(seats, Blocked, Available, "") }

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

// RefuseBlock returns why seats cannot be blocked, unblocked or allotted, or nil. It adds held and booked seats to
// out as conflicts.
func (e *Event) RefuseBlock(now int64, seats []uint32, out *Outcome) error {
	if err := e.CheckSeats(seats, MaxBlockSeats); err != nil {
		return err
	}
	if len(seatsOnly(seats)) < len(seats) {
		return ErrUnknownSeat // places in an area have no numbers to block
	}
	for _, seat := range seats {
		if !e.offers(seat) {
			return ErrUnknownSeat
		}
		if st := e.statusAt(now, seat); st == Held || st == Booked {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: st})
		}
	}
	if len(out.Conflicts) > 0 {
		return ErrSeatsUnavailable
	}
	return nil
}
