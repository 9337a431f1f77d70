package bookings

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// openChannel sets cmd.Channel to the channel whose places an exchange needs, if the request may use it, and returns those places.
func (p *planner) openChannel(cmd *boxoffice.ChangeTickets, free, take []uint32) []uint32 {
	ev := p.to.Inventory()

	keyHash := ev.KeyFor(&inventory.Item{Seats: take}, p.channelsFor(free))
	cmd.Channel = ev.ChannelWithKey(keyHash)
	taken := ev.FromChannel(cmd.Channel, take)
	cmd.FromChannel = inventory.People(taken)
	return taken
}

// checkChannel rejects an unknown channel. Buyers may use no channel, and get the same error.
func (p *planner) checkChannel() error {
	if p.Channel == "" {
		return nil
	}
	if p.Buyer || p.to.Inventory().KeyOf(p.Channel) == [16]byte{} {
		return input.Invalid("channel", "the event has no channel %q", p.Channel)
	}
	return nil
}

// channelsFor returns the channels from which an exchange may take seats.
func (p *planner) channelsFor(vacated []uint32) []string {
	switch ev := p.Inventory(); {
	case p.Channel != "":
		return []string{p.Channel}
	case !p.Buyer:
		return p.withChannelsOfSales(ev.ChannelsOf(ev.Booking(p.Booking).Hold, vacated), vacated)
	}
	return nil
}

// withChannelsOfSales adds, for each ticket from another night that vacates its place, the channel through which it was first sold.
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
