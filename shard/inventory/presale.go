package inventory

import "github.com/usherhq/usher/shard/fields"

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

// presaleOf gives a channel without a presale one that begins with the event's sale.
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

func (e *Event) reachAt(now int64, channel uint8, byLine bool) (_ Reach, begun bool) {
	presale := e.presaleOf(channel)

	// A buyer from the channel's own line gets only the channel's seats, or that line would be a shortcut past the general one.
	if now >= e.onsale {
		return Reach{Channel: channel, Only: byLine}, now >= presale.From
	}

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

	presaleOver := now >= min(e.onsale, orNever(presale.Until))
	nothingToOffer := !hasAny && presaleOver
	sale.Over = e.SaleOver(now) || nothingToOffer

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

func (e *Event) stockOfChannel(no uint8, name string) (hasAny, hasFree bool) {
	stock := e.allottedTo(no)

	for i := 0; stock.free == 0 && i < len(e.lots.list); i++ {
		if lot := &e.lots.list[i]; lot.Channel == name && !lot.Ended {
			stock.all += lot.Free + lot.Taken
			stock.free += lot.Free
		}
	}
	return stock.all > 0, stock.free > 0
}
