package bookings

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// checkChannel rejects a channel that the event does not have. Buyers may use no channel, and get the same error.
func (p *planner) checkChannel() error {
	if p.Channel != "" && (p.Buyer || p.to.Inventory().KeyOf(p.Channel) == [16]byte{}) {
		return input.Invalid("channel", "the event has no channel %q", p.Channel)
	}
	return nil
}

// channelsFor returns the channels from which an exchange may take seats. vacated has the places that its tickets leave.
func (p *planner) channelsFor(vacated []uint32) []string {
	switch ev := p.Inventory(); {
	case p.Channel != "":
		return []string{p.Channel}
	case p.OwnChannels && !p.Buyer:
		return p.withChannelsOfSales(ev.ChannelsOf(ev.Booking(p.Booking).Hold, vacated), vacated)
	}
	return nil
}

// withChannelsOfSales adds the channels that tickets from other nights were sold through, if they vacate their places.
func (p *planner) withChannelsOfSales(channels []string, vacated []uint32) []string {
	for _, t := range p.booking.Nights[p.booking.NightOf(p.No)].Tickets {
		vacates := !t.Ended && slices.ContainsFunc(vacated, func(code uint32) bool { return boxoffice.TicketPlace(code) == t.Seat })
		if vacates && t.Arrived() && t.Channel != "" && !slices.Contains(channels, t.Channel) {
			channels = append(channels, t.Channel)
		}
	}
	return channels
}

// openChannel sets the channel whose seats an exchange needs, if the request may use it. It returns the seats and places that
// come from that channel.
func (p *planner) openChannel(cmd *boxoffice.ChangeTickets, free, take []uint32) []uint32 {
	ev := p.to.Inventory()
	cmd.Channel = ev.ChannelWithKey(ev.KeyFor(&inventory.Item{Seats: take}, p.channelsFor(free)))
	taken := ev.FromChannel(cmd.Channel, take)
	cmd.FromChannel = inventory.People(taken)
	return taken
}
