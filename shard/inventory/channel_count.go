package inventory

// This file counts the seats of each channel, a set of seats for buyers who know its key. A channel's free seats have the status
// Blocked. Event.allotted keeps two running counts for each channel, and the full counts by status take a scan of all seats.
//
// Channels are numbered from 1, and 0 means no channel. So arrays of counts are indexed by the number, and e.channels by the number
// minus 1. A channel that has ended has lost its key.

// ChannelSeats counts the seats of each channel that has not ended, by the channel's name. The seats that its buyers can still
// have are counted as Blocked. Read-only.
func (e *Event) ChannelSeats() map[string]Counts {
	if len(e.channels) == 0 {
		return nil
	}
	counts := e.channelCounts()
	byName := make(map[string]Counts)
	for i, c := range e.channels {
		if !c.ended() {
			byName[c.name] = counts[i+1]
		}
	}
	return byName
}

// channelCounts scans all seats, and returns their counts by channel number.
func (e *Event) channelCounts() (counts [MaxChannels + 1]Counts) {
	for _, page := range e.seatPages {
		for index := uint32(0); page.channel != nil && index < seatsInPage; index++ {
			if no := page.channel[index]; no != 0 {
				*counts[no].of(page.status(index))++
			}
		}
	}
	return counts
}

// allotment counts the seats of a channel, and the free ones among them.
type allotment struct{ all, free uint32 }

// allottedTo returns the running counts of a channel.
func (e *Event) allottedTo(channel uint8) allotment {
	if e.allotted == nil {
		return allotment{}
	}
	return e.allotted[channel]
}

// countAllotted adds a seat with this status to the running counts of a channel, or subtracts it. sign is countUp or countDown.
func (e *Event) countAllotted(channel uint8, status Status, sign int32) {
	if channel == 0 {
		return
	}
	if e.allotted == nil {
		e.allotted = new([MaxChannels + 1]allotment)
	}
	e.allotted[channel].all += uint32(sign) // adding uint32(-1) subtracts 1
	if status == Blocked {
		e.allotted[channel].free += uint32(sign)
	}
}

// recountAllotted computes the running counts from the seats. It returns nil for an event without channels.
func (e *Event) recountAllotted() *[MaxChannels + 1]allotment {
	if len(e.channels) == 0 {
		return nil
	}
	var all [MaxChannels + 1]allotment
	for no, c := range e.channelCounts() {
		all[no] = allotment{all: c.Available + c.Held + c.Booked + c.Blocked, free: c.Blocked}
	}
	return &all
}
