package billing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file decides which channel's prices apply to each ticket before and after a move. A move never gives a channel's price to a
// foreign ticket (see pricer.foreign), because the next move would mistake that price for a discount.

// ticketChannels are the channels whose prices a ticket has before and after a move; empty: none.
type ticketChannels struct {
	before, after string
	takes         bool // the move takes a free seat or place from the channel in after
	joined        bool // the ticket has entered the channel in before by an earlier move, not by its sale
}

// findChannels sets the channels that the tickets are in. Places in areas are only counted, so those that the sale does not account
// for go to the first tickets that have changed.
func (p *pricer) findChannels() {
	p.channels = make([]ticketChannels, len(p.tickets))
	counted := make(map[uint32]uint32) // by Ticket.Seat
	for i := range p.tickets {
		t := &p.tickets[i]
		p.channels[i].before = p.soldThrough(t.Seat, t.Key)
		if !t.Ended && p.channels[i].before != "" {
			counted[t.Seat]++
		}
	}
	if p.foreign {
		return
	}

	ev := p.Inventory()
	hold := ev.Booking(p.booking.Nights[p.night].Record).Hold
	for i := range p.tickets {
		t := &p.tickets[i]
		in := &p.channels[i]
		area, _, inArea := inventory.SplitCode(t.Seat)
		hasChanged := t.Code != t.Key || t.Arrived()
		if !inArea {
			in.before = cmp.Or(ev.Channel(t.Seat), in.before)
		} else if places, name := ev.PlacesOfChannel(hold, area); !t.Ended && hasChanged && in.before == "" && counted[t.Seat] < places {
			in.before = name
			counted[t.Seat]++
		}

		firstPlace := boxoffice.TicketPlace(t.Key)
		ownChannel := p.soldThrough(firstPlace, t.Key)
		if t.Arrived() {
			ownChannel = t.Channel
		}
		in.joined = in.before != "" && t.Seat != firstPlace && in.before != ownChannel
	}
}

// followChannels sets the channels that the tickets are in after a move, which takes some seats and places from a channel.
func (p *pricer) followChannels(after []account.Ticket, channel string, taken []uint32) {
	left := make(map[uint32]int) // by Ticket.Seat
	for _, code := range eachPlace(taken) {
		left[boxoffice.TicketPlace(code)]++
	}
	for i := range after {
		t := &after[i]
		in := &p.channels[i]
		in.after = p.soldThrough(t.Seat, t.Key)
		switch {
		case p.foreign:
		case t.Seat == p.tickets[i].Seat:
			in.after = in.before
		case left[t.Seat] > 0:
			in.after = channel
			in.takes = true
			left[t.Seat]--
		case !t.InArea():
			in.after = cmp.Or(p.Inventory().Channel(t.Seat), in.after)
		}
	}
}

// soldThrough returns the channel through which the night's sale has bought a place, if any. key is that of the ticket on it.
func (p *pricer) soldThrough(place, key uint32) string {
	if boxoffice.TicketPlace(key) == place {
		place = key // tells the places of an area apart
	}
	if _, bought := slices.BinarySearch(p.terms.Channel.Seats, place); bought {
		return p.terms.Channel.Name
	}
	return ""
}

// costsAsMuch reports whether a price of today is also that of the place which ticket i has. A ticket that was sold through a channel
// has both that channel's price and the general price. A ticket that has only moved into a channel has just the former.
func (p *pricer) costsAsMuch(i int, today int64) bool {
	t := &p.tickets[i]
	in := p.channels[i]
	hasChannelPrice := in.joined || in.before == t.Channel
	return hasChannelPrice && today == p.priceOf(t, in.before) || !in.joined && today == p.priceOf(t, "")
}
