package eventspec

import "github.com/usherhq/usher/engine/payment"

// Package is a set of events of one series that are sold together, with the same seat on all of them, such as a season ticket.
type Package struct {
	DisplayName string   `json:"display_name,omitempty"` // what buyers see in place of its name, up to 200 bytes
	EventIDs    []string `json:"event_ids"`              // its 2…60 nights; they are stored in the order of their dates
	// Prices are those of all nights together, by category. A category without one is not sold as this package.
	Prices map[string]payment.Money `json:"prices"`
	// TicketTypes lists prices by ticket type, then by category. Anything that it omits falls back to Prices.
	TicketTypes map[string]map[string]payment.Money `json:"ticket_types,omitempty"`
}
