package billing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file decides which channel's prices apply to each ticket before and after a move to other seats. A channel reserves places for
// buyers who know its key, and may have its own prices. A ticket's Key identifies the place that it was sold with.
//
// A move never gives a channel's price to a "foreign" ticket, which was imported or sold before the event had prices, because the next
// move would mistake that price for a discount.

// ticketChannels names the channels whose prices apply to a ticket before and after a move. An empty name means general sale.
type ticketChannels struct {
	before, after string
	takes         bool // the move takes a free seat or place from the channel named by after
	joined        bool // the ticket entered the channel named by before through an earlier move, not through its sale
}

// findChannels works out the channel that each ticket is in before the move.
func (p *pricer) findChannels() {
	// Start with the places that the sale bought through a channel.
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

	// Add the channels that tickets have moved into since. A seat knows its channel. A standing area only counts a hold's places in a
	// channel, so the places that the sale does not explain go to the first tickets that have changed.
	ev := p.Inventory()
	hold := ev.Booking(p.booking.Nights[p.night].Record).Hold
	for i := range p.tickets {
		t := &p.tickets[i]
		channels := &p.channels[i]
		area, _, inArea := inventory.SplitCode(t.Seat)
		hasChanged := t.Code != t.Key || t.Arrived()
		if !inArea {
			channels.before = cmp.Or(ev.Channel(t.Seat), channels.before)
		} else if places, name := ev.PlacesOfChannel(hold, area); !t.Ended && hasChanged && channels.before == "" && counted[t.Seat] < places {
			channels.before = name
			counted[t.Seat]++
		}

		// Note whether the ticket is in another channel than it was sold through.
		firstPlace := boxoffice.TicketPlace(t.Key)
		ownChannel := p.soldThrough(firstPlace, t.Key)
		if t.Arrived() {
			ownChannel = t.Channel
		}
		channels.joined = channels.before != "" && t.Seat != firstPlace && channels.before != ownChannel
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
		channels := &p.channels[i]
		channels.after = p.soldThrough(t.Seat, t.Key)
		switch {
		case p.foreign:
		case t.Seat == p.tickets[i].Seat:
			channels.after = channels.before
		case left[t.Seat] > 0:
			channels.after = channel
			channels.takes = true
			left[t.Seat]--
		case !t.InArea():
			channels.after = cmp.Or(p.Inventory().Channel(t.Seat), channels.after)
		}
	}
}

// soldThrough returns the channel through which the night's sale bought a place, or "" if there is none. key is the Key of the ticket
// on that place.
func (p *pricer) soldThrough(place, key uint32) string {
	if boxoffice.TicketPlace(key) == place {
		place = key // tells the places of an area apart
	}
	if _, bought := slices.BinarySearch(p.terms.Channel.Seats, place); bought {
		return p.terms.Channel.Name
	}
	return ""
}

// costsAsMuch reports whether today, a current price, is also the current price of ticket i's place. For a ticket that was sold
// through a channel, both the channel's price and the general price count. For a ticket that has only moved into a channel, only the
// channel's price counts.
func (p *pricer) costsAsMuch(i int, today int64) bool {
	t := &p.tickets[i]
	in := p.channels[i]
	hasChannelPrice := in.joined || in.before == t.Channel
	return hasChannelPrice && today == p.priceOf(t, in.before) || !in.joined && today == p.priceOf(t, "")
}
