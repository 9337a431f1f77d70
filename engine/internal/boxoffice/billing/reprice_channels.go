package billing

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// ticketChannels names the channels whose prices apply to a ticket before and after a move; empty means general sale.
type ticketChannels struct {
	before, after string
	takes         bool // the move takes a free place from the new channel
	joined        bool // an earlier move, not the sale, put the ticket into its old channel
}

func (p *pricer) findChannels() {
	p.channels = make([]ticketChannels, len(p.tickets))
	counted := make(map[uint32]uint32) // valid tickets in a channel, by Ticket.Seat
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

	// Add the channels that tickets have moved into since the sale. An area stores only how many of the hold's places are in a
	// channel, so any extra places go to the first tickets that have changed.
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

		firstPlace := boxoffice.TicketPlace(ticket.Key)
		ownChannel := p.soldThrough(firstPlace, ticket.Key)
		if ticket.Arrived() {
			ownChannel = ticket.Channel
		}
		channels.joined = channels.before != "" && ticket.Seat != firstPlace && channels.before != ownChannel
	}
}

// followChannels sets each ticket's channel after a move that takes the places in taken from channel.
func (p *pricer) followChannels(after []account.Ticket, channel string, taken []uint32) {
	left := make(map[uint32]int) // taken places without a ticket yet, by Ticket.Seat
	for _, code := range eachPlace(taken) {
		left[boxoffice.TicketPlace(code)]++
	}
	for i := range after {
		ticket := &after[i]
		channels := &p.channels[i]
		channels.after = p.soldThrough(ticket.Seat, ticket.Key)
		switch {
		case p.foreign: // never gets a channel's price, which the next move would mistake for a discount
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

// soldThrough returns the channel through which the night's sale bought the place of the ticket with key, or "".
func (p *pricer) soldThrough(place, key uint32) string {
	if boxoffice.TicketPlace(key) == place {
		place = key // tells the places of an area apart
	}
	if _, bought := slices.BinarySearch(p.terms.Channel.Seats, place); bought {
		return p.terms.Channel.Name
	}
	return ""
}

// costsAsMuch reports whether the current price of ticket i's place equals today, the current price of another place. For a
// ticket that was sold through a channel, the channel's and the general price both count. For one that has moved into a channel,
// only the channel's does.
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
