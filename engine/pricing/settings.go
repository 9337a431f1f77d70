package pricing

import "github.com/usherhq/usher/engine/payment"

// Money is an amount in minor units.
type Money = payment.Money

// Settings are the settings of an event that decide what its places cost. All of an event's money is in one currency.
type Settings struct {
	Prices        map[string]Money            // by category
	TicketTypes   map[string]map[string]Money // by ticket type, then by category
	ChannelPrices map[string]ChannelPrices    // by channel
	SeatPrices    map[string]SeatPrice        // by seat id
	Fees          map[string]Fee              // by name
	Vouchers      map[string]Voucher          // by code, as Code returns it
	TicketRules   map[string]TicketRule       // by ticket type
}

// ChannelPrices are the prices of a channel's seats. What they leave open is as for all other seats.
type ChannelPrices struct {
	Prices      map[string]Money            `json:"prices,omitempty"`       // by category
	TicketTypes map[string]map[string]Money `json:"ticket_types,omitempty"` // by ticket type, then by category
}

// SeatPrice is the price of a single seat, in place of that of its category.
type SeatPrice struct {
	Money
	TicketTypes map[string]Money `json:"ticket_types,omitempty"` // for a type that costs something else here
}

// Fee is charged besides the prices: an Amount, or a Percent of what the places cost after the discount.
type Fee struct {
	Per     Per     `json:"per"`
	Amount  *Money  `json:"amount,omitempty"`
	Percent Percent `json:"percent,omitempty"`
}

// Per says how often a fee is charged.
type Per string

// The values of Per.
const (
	PerTicket  Per = "ticket"  // for each place; given back with it
	PerBooking Per = "booking" // once; given back with the last place
)

// Voucher makes the places of one hold cheaper, together by an Amount or by a Percent.
type Voucher struct {
	Amount  *Money  `json:"amount,omitempty"`
	Percent Percent `json:"percent,omitempty"`
	// Uses is how many holds and bookings may use the voucher at a time; 0: any number.
	Uses int `json:"uses,omitempty"`
}

// TicketRule says that tickets of one type are only sold together with others.
type TicketRule struct {
	// Needs has the ticket types of which one must be in the same claim for the same event. Empty: a ticket of no type, or
	// of a type that has no rule.
	Needs []string `json:"needs,omitempty"`
	// PerNeeded is how many tickets of this type may come with each of those; 0: any number.
	PerNeeded int `json:"per_needed,omitempty"`
}

// OnlyByPlace reports whether each place costs the same whatever else is in its hold, and whoever buys it.
func (s *Settings) OnlyByPlace() bool {
	return len(s.Fees) == 0 && len(s.ChannelPrices) == 0 && len(s.TicketRules) == 0
}

// Currency returns the currency of the event's money; empty: nothing costs anything.
func (s *Settings) Currency() string {
	for _, m := range s.Prices { // an event has one currency, so any price tells it, and nothing need be sorted
		return m.Currency
	}
	for m := range s.money() {
		return m.Currency
	}
	return ""
}
