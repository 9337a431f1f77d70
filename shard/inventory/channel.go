package inventory

import (
	"bytes"
	"iter"
	"slices"
)

// A channel's free seats have the status Blocked, so that nobody else gets them. Channels are numbered from 1, and 0 means none.
// A channel that has ended loses its key, but keeps its name for the held and booked seats, whose price may depend on it.

type channel struct {
	hash [16]byte // the hash of the key, which itself is not in the log; zero once the channel has ended
	name string
}

func (c *channel) ended() bool { return c.hash == [16]byte{} }

// Channels returns the number of channels, including the ended ones.
func (e *Event) Channels() int { return len(e.channels) }

func (e *Event) channelOf(hash [16]byte) uint8 {
	for i := range e.channels {
		if e.channels[i].hash == hash && !e.channels[i].ended() {
			return uint8(i + 1)
		}
	}
	return 0
}

// ChannelNamed returns the number of the channel with this name, or 0 if there is none. It ignores ended channels.
func (e *Event) ChannelNamed(name string) uint8 {
	for i := range e.channels {
		if e.channels[i].name == name && !e.channels[i].ended() {
			return uint8(i + 1)
		}
	}
	return 0
}

// ChannelWithKey returns the name of the channel whose key has this hash, or "" if there is none. Read-only.
func (e *Event) ChannelWithKey(hash [16]byte) string {
	if no := e.channelOf(hash); no != 0 {
		return e.channels[no-1].name
	}
	return ""
}

// KeyOf returns the hash of the named channel's key, or zero if there is no such channel.
func (e *Event) KeyOf(name string) (hash [16]byte) {
	if no := e.ChannelNamed(name); no != 0 {
		hash = e.channels[no-1].hash
	}
	return hash
}

func (e *Event) seatChannel(seat uint32) uint8 {
	page := e.seatPages[seat>>seatShift]
	if page.channel == nil {
		return 0
	}
	return page.channel[seat&(seatsInPage-1)]
}

// KeptFor returns the name of the channel that a seat is allotted to. It returns "" if there is none, or if the channel has ended.
func (e *Event) KeptFor(seat uint32) string {
	if no := e.seatChannel(seat); no != 0 && !e.channels[no-1].ended() {
		return e.channels[no-1].name
	}
	return ""
}

// Channel returns the name of the channel whose prices apply to a seat, or "". That is the channel which the seat is allotted to,
// or was allotted to when it was taken.
func (e *Event) Channel(seat uint32) string {
	if no := e.seatChannel(seat); no != 0 {
		return e.channels[no-1].name
	}
	return ""
}

// ChannelIn returns the number of the channel that any of a hold's seats is allotted to, or 0. There is at most one such channel,
// because a claim has one key.
func (e *Event) ChannelIn(seats []uint32) uint8 {
	for _, seat := range seatsOnly(seats) {
		if no := e.seatChannel(seat); no != 0 {
			return no
		}
	}
	return 0
}

// ChannelOfHold returns the number of the channel whose seats or standing places hold n has, or 0.
func (e *Event) ChannelOfHold(n uint32) uint8 {
	hold, _ := e.Hold(n)
	if no := e.ChannelIn(hold.Seats()); no != 0 {
		return no
	}
	for _, code := range placesOnly(hold.Seats()) {
		area, _, _ := SplitCode(code)
		if places, name := e.lots.Of(n, area); places > 0 {
			return e.ChannelNamed(name)
		}
	}
	return 0
}

// ChannelsOf returns the names of the channels that the listed seats and places of a hold, or of its booking, come from. Read-only.
func (e *Event) ChannelsOf(hold uint32, seats []uint32) (names []string) {
	for _, code := range seats {
		var name string
		if areaNo, _, inArea := SplitCode(code); inArea {
			_, name = e.lots.Of(hold, areaNo)
		} else {
			name = e.KeptFor(code)
		}
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// FromChannel takes a list of free seats and places, and returns the ones that would come from the named channel. Read-only.
func (e *Event) FromChannel(channel string, seats []uint32) (from []uint32) {
	for _, code := range seats {
		if areaNo, quantity, inArea := SplitCode(code); inArea {
			quantity = min(quantity, e.ChannelPlaces(areaNo, channel))
			if quantity > 0 {
				from = append(from, AreaCode(areaNo, quantity))
			}
		} else if channel != "" && e.KeptFor(code) == channel {
			from = append(from, code)
		}
	}
	return from
}

// ChannelOfPlaces returns the Terms.Channel with which an item is granted. A grant needs the channel only for its standing places,
// so the result is 0 unless some places are off general sale.
func (e *Event) ChannelOfPlaces(item *Item) uint8 {
	if !e.lots.Any() {
		return 0
	}
	return e.channelOf(item.Channel)
}

// seatsOfChannel yields a channel's seats, ascending. It looks the page up at each step, because the caller may remove the
// current seat from the channel.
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

func (e *Event) hasSeats(channel uint8) bool {
	for range e.seatsOfChannel(channel) {
		return true
	}
	return false
}

// setChannel allots a seat to a channel, or with 0 to none, without changing its status.
func (e *Event) setChannel(seat uint32, no uint8) {
	old := e.seatChannel(seat)
	if old == no {
		return
	}

	page, slot := e.ownSeat(seat)
	switch {
	case page.channel == nil:
		page.channel = new([seatsInPage]uint8)
	case !page.ownsChannel:
		page.channel = new(*page.channel)
	}
	page.channel[slot] = no
	page.ownsChannel = true
	e.countAllotted(old, page.status(slot), countDown)
	e.countAllotted(no, page.status(slot), countUp)

	// Drop an empty list. Testing its last element first is a shortcut.
	if no == 0 && page.channel[seatsInPage-1] == 0 && *page.channel == [seatsInPage]uint8{} {
		page.channel = nil
	}

	// This change does not raise the event's version, so the searches' cached rankings would miss it. Each remembers the address
	// of the history that it follows, so a new history invalidates them.
	if e.history.followed {
		e.history = new(history)
	}

	e.sum += channelSeatSum(seat, no) - channelSeatSum(seat, old)
}

func (e *Event) freeSeat(seat, hold uint32) {
	status := e.statusWhenFree(seat)
	e.setSeat(seat, status, hold)
	if status == Available && len(e.channels) > 0 {
		e.setChannel(seat, 0) // the seat may still belong to an ended channel
	}
}

func (e *Event) statusWhenFree(seat uint32) Status {
	if no := e.seatChannel(seat); no != 0 && !e.channels[no-1].ended() {
		return Blocked
	}
	return Available
}
