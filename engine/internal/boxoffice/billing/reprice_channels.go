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
//
// A pricer holds the tickets of one night, which is a booking's share in one event. A ticket's Seat is its present place. All tickets
// in one standing area have the same Seat, but their Keys tell them apart; boxoffice.TicketPlace turns a Key into such a Seat. A
// ticket's Code differs from its Key once it has changed, and it has "arrived" if it came from another night.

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
	counted := make(map[uint32]uint32) // for each Ticket.Seat, how many valid tickets are known to be in a channel
	for i := range p.tickets {
		ticket := &p.tickets[i]
		p.channels[i].before = p.soldThrough(ticket.Seat, ticket.Key)
		if !ticket.Ended && p.channels[i].before != "" {
			counted[ticket.Seat]++
		}
	}
	if p.foreign {
		return
	}

	// Add the channels that tickets have moved into since. A seat knows its channel. A standing area stores only how many of the hold's
	// places are in a channel, not which tickets have them. If that count is higher than the sale bought through the channel, the extra
	// places are assigned to the first tickets that have changed since the sale.
	event := p.Inventory()
	hold := event.Booking(p.booking.Nights[p.night].Record).Hold
	for i := range p.tickets {
		ticket := &p.tickets[i]
		channels := &p.channels[i]
		area, _, inArea := inventory.SplitCode(ticket.Seat)
		hasChanged := ticket.Code != ticket.Key || ticket.Arrived()
		if !inArea {
			channels.before = cmp.Or(event.Channel(ticket.Seat), channels.before)
		} else {
			places, name := event.PlacesOfChannel(hold, area)
			mayHaveJoined := !ticket.Ended && hasChanged && channels.before == ""
			if mayHaveJoined && counted[ticket.Seat] < places {
				channels.before = name
				counted[ticket.Seat]++
			}
		}

		// Note whether the ticket is in another channel than it was sold through.
		firstPlace := boxoffice.TicketPlace(ticket.Key)
		ownChannel := p.soldThrough(firstPlace, ticket.Key)
		if ticket.Arrived() {
			ownChannel = ticket.Channel
		}
		channels.joined = channels.before != "" && ticket.Seat != firstPlace && channels.before != ownChannel
	}
}

// followChannels sets the channel that each ticket is in after a move. after holds the tickets with their new places, and taken lists
// the seats and places that the move takes from channel.
func (p *pricer) followChannels(after []account.Ticket, channel string, taken []uint32) {
	left := make(map[uint32]int) // for each Ticket.Seat, how many taken places no ticket has got yet
	for _, code := range eachPlace(taken) {
		left[boxoffice.TicketPlace(code)]++
	}
	for i := range after {
		ticket := &after[i]
		channels := &p.channels[i]
		channels.after = p.soldThrough(ticket.Seat, ticket.Key)
		switch {
		case p.foreign: // never gets a channel's price from a move
		case ticket.Seat == p.tickets[i].Seat:
			channels.after = channels.before
		case left[ticket.Seat] > 0:
			channels.after = channel
			channels.takes = true
			left[ticket.Seat]--
		case !ticket.InArea():
			channels.after = cmp.Or(p.Inventory().Channel(ticket.Seat), channels.after)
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

// costsAsMuch reports whether the place of ticket i has the same current price as some other place. The parameter today is the current
// price of that other place. For a ticket that was sold through a channel, both the channel's price and the general price count. For a
// ticket that has only moved into a channel, only the channel's price counts.
func (p *pricer) costsAsMuch(i int, today int64) bool {
	ticket := &p.tickets[i]
	channels := p.channels[i]
	if channels.joined {
		return today == p.priceOf(ticket, channels.before)
	}
	isInChannelOfSale := channels.before == ticket.Channel
	if isInChannelOfSale && today == p.priceOf(ticket, channels.before) {
		return true
	}
	return today == p.priceOf(ticket, "")
}
