package inventory

import "github.com/usherhq/usher/shard/fields"

// This file decides when a channel is on sale, and which seats its key opens. A channel is a set of seats for buyers who know its
// key. Normally it opens with the event's sale, but a presale gives it a start of its own. A channel can also have its own line in
// the waiting room.
//
// Channels are numbered from 1, and 0 means no channel. A Reach names the channel whose seats a claim may have, and its field Only
// excludes the general sale. A channel's standing places are counted in batches, called lots.

// Presale gives a channel a start of its own. Its key opens nothing before From. From then until the event's sale begins, the key
// opens the channel's seats, or all seats.
type Presale struct {
	Channel  string
	From     int64 // unix ms
	Until    int64 // from then, in unix ms, the key opens nothing until the event's sale begins; 0 means no such pause
	AllSeats bool  // the key also opens the seats of the general sale
}

// MaxPresales is how many channels of an event can have a presale.
const MaxPresales = 8

// presaleFields encodes or decodes a presale.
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

// presaleOf returns the presale of a channel. If the channel has none, the result is a presale that begins with the event's sale.
func (e *Event) presaleOf(channel uint8) Presale {
	for _, presale := range e.Presales() {
		if channel != 0 && presale.Channel == e.channels[channel-1].name {
			return presale
		}
	}
	return Presale{From: e.onsale}
}

// ReachOf returns which seats a claim may have at the time now, and whether its sale has begun. key is the hash of a channel's
// key, or zero. byLine says whether the holder was admitted from the channel's own line. Read-only.
func (e *Event) ReachOf(now int64, key [16]byte, byLine bool) (_ Reach, begun bool) {
	return e.reachAt(now, e.channelOf(key), byLine)
}

// reachAt returns which seats a claim with a channel, or with 0 for none, may have at the time now, and whether its sale has
// begun. byLine says whether the holder was admitted from the channel's own line.
func (e *Event) reachAt(now int64, channel uint8, byLine bool) (_ Reach, begun bool) {
	presale := e.presaleOf(channel)

	// During the event's sale, a buyer with a key may have the channel's seats and those of the general sale. A buyer who was admitted
	// from the channel's own line gets only the channel's seats. Otherwise that line would be a shortcut past the general line.
	if now >= e.onsale {
		return Reach{Channel: channel, Only: byLine}, now >= presale.From
	}

	// Before the event's sale, the presale decides. orNever turns an Until of 0 into a time that is never reached.
	return Reach{Channel: channel, Only: !presale.AllSeats}, presale.From <= now && now < orNever(presale.Until)
}

// ChannelSale is the state of the sale for the buyers who wait in a channel's line.
type ChannelSale struct {
	Left      bool  // the buyers could get something now
	Over      bool  // they never will, unless the event or its channels change
	OpensAt   int64 // when their sale begins, in unix ms; math.MaxInt64 if there is no such channel
	ChangesAt int64 // the next time at which their sale begins or resumes; math.MaxInt64 if there is none
}

// SaleOf returns the state of a channel's sale. Read-only.
func (e *Event) SaleOf(channel string, now int64) ChannelSale {
	no := e.ChannelNamed(channel)
	if no == 0 {
		return ChannelSale{Over: true, OpensAt: never, ChangesAt: never}
	}

	presale := e.presaleOf(no)
	sale := ChannelSale{OpensAt: presale.From, ChangesAt: never}
	hasAny, hasFree := e.stockOfChannel(no, channel)

	// A channel without seats or places has nothing to offer once its presale is over.
	presaleOver := now >= min(e.onsale, orNever(presale.Until))
	nothingToOffer := !hasAny && presaleOver
	sale.Over = e.SaleOver(now) || nothingToOffer

	// The buyers can get the channel's free seats. Unless they are limited to the channel, they can also get the seats of the general
	// sale that the waiting room has not promised to others.
	const byLine = true
	if reach, begun := e.reachAt(now, no, byLine); begun && !sale.Over {
		sale.Left = hasFree
		if !hasFree && !reach.Only {
			sale.Left = e.hasUnpromised(now)
		}
	}

	if now < presale.From {
		sale.ChangesAt = presale.From
	} else if now < e.onsale {
		sale.ChangesAt = e.onsale
	}
	return sale
}

// stockOfChannel reports whether the channel with this number and name has any seats or standing places, and whether one of them is
// free.
func (e *Event) stockOfChannel(no uint8, name string) (hasAny, hasFree bool) {
	stock := e.allottedTo(no) // counts only the seats

	// Add the standing places, until a free one is found.
	for i := 0; stock.free == 0 && i < len(e.lots.list); i++ {
		if lot := &e.lots.list[i]; lot.Channel == name && !lot.Ended {
			stock.all += lot.Free + lot.Taken
			stock.free += lot.Free
		}
	}
	return stock.all > 0, stock.free > 0
}
