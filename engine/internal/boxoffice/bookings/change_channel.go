package bookings

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file decides from which channel an exchange may take its new seats. A channel reserves places for buyers who know its key, as
// in a presale. Only staff can move tickets into one. The planner's field "to" is the event of the new seats.
//
// Lists of places hold "codes": a seat's number, or a standing area's number packed with a quantity. boxoffice.TicketPlace maps a code
// to the form that a ticket stores. Each event of a booking is a "night".

// openChannel sets cmd.Channel to the channel whose seats an exchange needs, if the request may use it. The exchange frees the places
// in free, and needs the places in take. It returns the places that come from that channel.
func (p *planner) openChannel(cmd *boxoffice.ChangeTickets, free, take []uint32) []uint32 {
	ev := p.to.Inventory()

	// A channel's places can be taken only with its key. KeyFor chooses, among the allowed channels, the key that unlocks the needed
	// places. If there is no such key, cmd.Channel stays empty.
	keyHash := ev.KeyFor(&inventory.Item{Seats: take}, p.channelsFor(free))
	cmd.Channel = ev.ChannelWithKey(keyHash)
	taken := ev.FromChannel(cmd.Channel, take)
	cmd.FromChannel = inventory.People(taken)
	return taken
}

// checkChannel rejects a channel that the event does not have. Buyers may use no channel, and get the same error. KeyOf returns the
// hash of a channel's key, which is zero for an unknown channel.
func (p *planner) checkChannel() error {
	if p.Channel == "" {
		return nil
	}
	if p.Buyer || p.to.Inventory().KeyOf(p.Channel) == [16]byte{} {
		return input.Invalid("channel", "the event has no channel %q", p.Channel)
	}
	return nil
}

// channelsFor returns the channels from which an exchange may take seats: the channel that the request names or, for staff, the
// channels that the tickets are in. vacated lists the places that the tickets leave.
func (p *planner) channelsFor(vacated []uint32) []string {
	switch ev := p.Inventory(); {
	case p.Channel != "":
		return []string{p.Channel}
	case !p.Buyer:
		return p.withChannelsOfSales(ev.ChannelsOf(ev.Booking(p.Booking).Hold, vacated), vacated)
	}
	return nil
}

// withChannelsOfSales extends channels for the tickets that an earlier exchange has brought from another night. If such a ticket
// vacates its place, the channel through which it was first sold is added.
func (p *planner) withChannelsOfSales(channels []string, vacated []uint32) []string {
	for _, t := range p.booking.Nights[p.booking.NightOf(p.No)].Tickets {
		vacates := !t.Ended && slices.ContainsFunc(vacated, func(code uint32) bool { return boxoffice.TicketPlace(code) == t.Seat })
		arrivedWithChannel := t.Arrived() && t.Channel != ""
		if vacates && arrivedWithChannel && !slices.Contains(channels, t.Channel) {
			channels = append(channels, t.Channel)
		}
	}
	return channels
}
