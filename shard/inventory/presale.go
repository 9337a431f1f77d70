package inventory

import "github.com/usherhq/usher/shard/fields"

// MaxPresales is how many channels of an event can have a start.
const MaxPresales = 8

// Presale gives a channel a start of its own. Its key opens nothing before From. From then until the event's sale begins, it opens the
// channel's seats, or all seats.
type Presale struct {
	Channel  string
	From     int64 // unix ms
	Until    int64 // from then the key opens nothing until the event's sale begins; 0: there is no such pause
	AllSeats bool
}

func presaleFields(f *fields.Fields, p *Presale) {
	f.Text(&p.Channel, MaxChannelName)
	f.I64(&p.From)
	f.I64(&p.Until)
	f.Bool(&p.AllSeats)
}

// Presales returns the event's presales. Callers must not change them.
func (e *Event) Presales() []Presale {
	if e.limits.Presales == nil {
		return nil
	}
	return *e.limits.Presales
}

// presaleOf returns the presale of a channel. One without a start has an empty presale, which begins with the event's sale.
func (e *Event) presaleOf(channel uint8) Presale {
	for _, p := range e.Presales() {
		if channel != 0 && p.Channel == e.channels[channel-1].name {
			return p
		}
	}
	return Presale{From: e.onsale}
}

// Reach says which seats and places a claim may have. The zero value means those on general sale.
type Reach struct {
	Channel uint8 // also those of the channel with this number
	Only    bool  // and no others
}

// reachAt returns the reach of a claim with a channel (0: none), and whether its sale has begun. byLine is as in Terms.
func (e *Event) reachAt(now int64, channel uint8, byLine bool) (_ Reach, begun bool) {
	p := e.presaleOf(channel)
	if now >= e.onsale {
		return Reach{channel, byLine}, now >= p.From
	}
	return Reach{channel, !p.AllSeats}, p.From <= now && now < orNever(p.Until)
}

// ReachOf returns the reach of a claim with the hash of a channel's key, or none, and whether its sale has begun. byLine is as in
// Terms. Read-only.
func (e *Event) ReachOf(now int64, key [16]byte, byLine bool) (_ Reach, begun bool) {
	return e.reachAt(now, e.channelOf(key), byLine)
}

// ChannelSale is the state of the sale for those who wait in a channel's line.
type ChannelSale struct {
	Left      bool  // they could get something now
	Over      bool  // they never will, unless the event or its channels change
	OpensAt   int64 // unix ms; math.MaxInt64: there is no such channel
	ChangesAt int64 // the next time at which their sale begins or resumes; math.MaxInt64: never
}

// SaleOf returns the state of a channel's sale. Read-only.
func (e *Event) SaleOf(channel string, now int64) ChannelSale {
	no := e.channelNamed(channel)
	if no == 0 {
		return ChannelSale{Over: true, OpensAt: never, ChangesAt: never}
	}
	p := e.presaleOf(no)
	own := e.allottedTo(no)
	for i := 0; own.free == 0 && i < len(e.lots.list); i++ {
		if lot := &e.lots.list[i]; lot.Channel == channel && !lot.Ended {
			own.all = own.all + lot.Free + lot.Taken
			own.free += lot.Free
		}
	}
	reach, begun := e.reachAt(now, no, true)
	s := ChannelSale{OpensAt: p.From, ChangesAt: never, Over: e.SaleOver(now) || own.all == 0 && now >= min(e.onsale, orNever(p.Until))}
	s.Left = begun && !s.Over && (own.free > 0 || !reach.Only && e.hasUnpromised(now))
	if now < p.From {
		s.ChangesAt = p.From
	} else if now < e.onsale {
		s.ChangesAt = e.onsale
	}
	return s
}

// allotment counts the seats of a channel, and the free ones among them.
type allotment struct{ all, free uint32 }

func (e *Event) allottedTo(channel uint8) allotment {
	if e.allotted == nil {
		return allotment{}
	}
	return e.allotted[channel]
}

// countAllotted adds a seat to those of a channel (by = 1), or takes it away (by = -1).
func (e *Event) countAllotted(channel uint8, st Status, by int32) {
	if channel == 0 {
		return
	}
	if e.allotted == nil {
		e.allotted = new([MaxChannels + 1]allotment)
	}
	e.allotted[channel].all += uint32(by)
	if st == Blocked {
		e.allotted[channel].free += uint32(by)
	}
}

// recountAllotted returns nil for an event without channels.
func (e *Event) recountAllotted() *[MaxChannels + 1]allotment {
	if len(e.channels) == 0 {
		return nil
	}
	var all [MaxChannels + 1]allotment
	for no, c := range e.channelCounts() {
		all[no] = allotment{c.Available + c.Held + c.Booked + c.Blocked, c.Blocked}
	}
	return &all
}

// LeftByCategory returns the free seats and places within a reach, by category from 0. The event must have a plan. Read-only.
func (e *Event) LeftByCategory(r Reach) []uint32 {
	left := e.plan.CountByCategory(e.FreeIn(nil, r))
	for i, places := range e.PlacesByArea(r) {
		left[e.plan.Areas()[i].Category] += places
	}
	return left
}
