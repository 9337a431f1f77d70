package engine

import "github.com/usherhq/usher/engine/pricing"

// Currency returns the code of the event's currency. It is empty if the event has no prices or fees that the caller may see.
func (ev *Event) Currency() string {
	return (&pricing.Settings{Prices: ev.Prices, TicketTypes: ev.TicketTypes, ChannelPrices: ev.ChannelPrices, SeatPrices: ev.SeatPrices, Fees: ev.Fees}).Currency()
}
