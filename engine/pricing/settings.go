package pricing

import (
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
)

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
	Taxes         tax.Rates                   // of all tickets and fees that have none of their own
	TypeTaxes     map[string]tax.Rates        // by ticket type, in place of Taxes
	Packages      map[string]Package          // those that include this event, by name
	// AnyAmount rounds discounts and fees to the minor unit, and not to payment.Step. It is for settings from before cluster
	// version 17, whose bookings must keep their prices.
	AnyAmount bool
}

// ChannelPrices are the prices of a channel. Anything they omit falls back to the general prices.
type ChannelPrices struct {
	Prices      map[string]Money            `json:"prices,omitempty"`       // by category
	TicketTypes map[string]map[string]Money `json:"ticket_types,omitempty"` // by ticket type, then by category
}

// SeatPrice is the price of an individual seat, which overrides its category's.
type SeatPrice struct {
	Money
	TicketTypes map[string]Money `json:"ticket_types,omitempty"` // overrides for specific ticket types
}

// Fee is an additional charge: an Amount, or a Percent of the discounted price of the places.
type Fee struct {
	Per     Per     `json:"per"`
	Amount  *Money  `json:"amount,omitempty"`
	Percent Percent `json:"percent,omitempty"`
	// DisplayName is what buyers see in place of the fee's name, up to 128 bytes.
	DisplayName string `json:"display_name,omitempty"`
	// Only limits the fee to one kind of sale; empty: it applies to all.
	Only SaleKind `json:"only,omitempty"`
	// SkipFree leaves out tickets that cost nothing after the discount. A fee per booking is left out if all tickets are free.
	SkipFree bool `json:"skip_free,omitempty"`
	// Taxes apply to the fee in place of the event's; nil: the event's apply. With an empty map the fee has no tax.
	Taxes *tax.Rates `json:"taxes,omitempty"`
}

// SaleKind says where a sale is made.
type SaleKind string

// The kinds of sales.
const (
	Online  SaleKind = "online"  // every sale but those at the counter
	Counter SaleKind = "counter" // see engine.HoldRequest.AtCounter
)

// Per says how often a fee is charged.
type Per string

// The values of Per.
const (
	PerTicket  Per = "ticket"  // per place; refunded with it
	PerBooking Per = "booking" // once per booking; refunded with the last place
)

// Voucher discounts the places of one hold by a total Amount or by a Percent.
type Voucher struct {
	Amount  *Money  `json:"amount,omitempty"`
	Percent Percent `json:"percent,omitempty"`
	// Uses is how many holds and bookings may use the voucher at once; 0 means unlimited.
	Uses int `json:"uses,omitempty"`
	// ValidUntil is when holds stop getting the voucher; empty means never. It is a date, which includes that day, or a time
	// such as 2030-05-01 18:00, both in the event's time zone, or RFC 3339. It is stored as RFC 3339, with that zone's offset.
	ValidUntil string `json:"valid_until,omitempty"`
	// Tickets is how many tickets of holds and bookings may have the voucher at once; 0 means unlimited. A voucher always
	// discounts all tickets of its hold, so a claim for more than are left is rejected.
	Tickets int `json:"tickets,omitempty"`
	// TicketsPerUse is how many tickets a hold with the voucher may have; 0 means unlimited.
	TicketsPerUse int `json:"tickets_per_use,omitempty"`
	// Scope says where Uses and Tickets are counted. Empty, or "event", means this event alone. With "series", the series' events
	// with the same code and scope share one count, and a hold or booking of several nights is one use.
	Scope string `json:"scope,omitempty"`
}

// CodedVoucher is a voucher with its code.
type CodedVoucher struct {
	Code string `json:"code"`
	Voucher
}

// TicketRule says that tickets of one type are only sold together with others.
type TicketRule struct {
	// Needs lists ticket types, one of which must be in the same claim for the same event. If it is empty, any ticket with
	// no type, or with a type that has no rule, qualifies.
	Needs []string `json:"needs,omitempty"`
	// PerNeeded is the maximum number of tickets of this type per required ticket; 0 means unlimited.
	PerNeeded int `json:"per_needed,omitempty"`
}

// OnlyByPlace reports whether each place's price is independent of the rest of its hold and of the buyer.
func (s *Settings) OnlyByPlace() bool {
	if len(s.Fees) > 0 || len(s.ChannelPrices) > 0 || len(s.TicketRules) > 0 {
		return false
	}
	return !s.HasTaxes()
}

// HasTaxes reports whether a tax applies to any ticket or fee.
func (s *Settings) HasTaxes() bool {
	for rates := range s.allTaxes() {
		if len(rates) > 0 {
			return true
		}
	}
	return false
}

// Currency returns the event's currency, or "" if nothing has a price.
func (s *Settings) Currency() string {
	for _, m := range s.Prices { // an event has one currency
		return m.Currency
	}
	for m := range s.money() {
		return m.Currency
	}
	return ""
}
