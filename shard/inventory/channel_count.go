package inventory

// Arrays of counts are indexed by a channel's number, and e.channels by the number minus 1.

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

type allotment struct{ all, free uint32 }

func (e *Event) allottedTo(channel uint8) allotment {
	if e.allotted == nil {
		return allotment{}
	}
	return e.allotted[channel]
}

func (e *Event) countAllotted(channel uint8, status Status, sign int32) {
	if channel == 0 {
		return
	}
	if e.allotted == nil {
		e.allotted = new([MaxChannels + 1]allotment)
	}
	e.allotted[channel].all += uint32(sign)
	if status == Blocked {
		e.allotted[channel].free += uint32(sign)
	}
}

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
