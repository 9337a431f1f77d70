package billing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file decides which channel's prices apply to each ticket before and after an exchange.

// ticketChannels are the channels whose prices a ticket has before and after an exchange; empty: none.
type ticketChannels struct {
	before, after string
	takes         bool // the exchange takes a free seat or place from the channel in after
	joined        bool // the ticket entered the channel in before by an earlier move, not by its sale
}

// SetChannels works out the channels of a booking's tickets, for an exchange that takes some seats and places from a channel. hold
// is the booking's hold. A move never gives a channel's price to an imported ticket (see Pricer.foreign), because the next move
// would mistake that price for a discount.
func (p *Pricer) SetChannels(ev *inventory.Event, hold uint32, before, after boxoffice.TicketList, channel string, taken []uint32) {
	p.channels = make([]ticketChannels, len(before))
	for i := range before {
		p.channels[i] = ticketChannels{before: p.soldThrough(&before[i]), after: p.soldThrough(&after[i])}
	}
	if p.foreign {
		return
	}
	p.addEarlierMoves(ev, hold, before)
	left := make(map[uint32]int) // by Ticket.Seat
	for _, code := range eachPlace(taken) {
		left[boxoffice.TicketPlace(code)]++
	}
	for i, t := range after {
		switch in := &p.channels[i]; {
		case t.Seat == before[i].Seat:
			in.after = in.before
		case left[t.Seat] > 0:
			in.after, in.takes = channel, true
			left[t.Seat]--
		case !t.InArea():
			in.after = cmp.Or(ev.Channel(t.Seat), in.after)
		}
	}
}

// soldThrough returns the channel through which the booking has bought a ticket's seat, if any.
func (p *Pricer) soldThrough(t *boxoffice.Ticket) string {
	code := t.Seat
	if boxoffice.TicketPlace(t.Key) == t.Seat {
		code = t.Key // tells the places of an area apart
	}
	if _, bought := slices.BinarySearch(p.terms.Channel.Seats, code); bought {
		return p.terms.Channel.Name
	}
	return ""
}

// addEarlierMoves sets the channels that tickets have entered since the sale. Places in areas are only counted, so those that the sale
// does not account for go to the first tickets that have changed.
func (p *Pricer) addEarlierMoves(ev *inventory.Event, hold uint32, tickets boxoffice.TicketList) {
	counted := make(map[uint32]uint32) // by Ticket.Seat
	for i, t := range tickets {
		if !t.Ended && p.channels[i].before != "" {
			counted[t.Seat]++
		}
	}
	for i, t := range tickets {
		in := &p.channels[i]
		if area, _, inArea := inventory.SplitCode(t.Seat); !inArea {
			in.before = cmp.Or(ev.Channel(t.Seat), in.before)
		} else if places, name := ev.PlacesOfChannel(hold, area); !t.Ended && t.Code != t.Key && in.before == "" && counted[t.Seat] < places {
			in.before = name
			counted[t.Seat]++
		}
		in.joined = in.before != "" && t.Seat != boxoffice.TicketPlace(t.Key) && in.before != p.soldThrough(new(boxoffice.SoldTicket(t.Key)))
	}
}
