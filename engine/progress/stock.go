package progress

// Stock says what an event has for those who wait in a line.
type Stock struct {
	Left       int        `json:"left"`               // free seats and places; held ones may come back
	Currency   string     `json:"currency,omitempty"` // empty: nothing costs anything
	Categories []Category `json:"categories"`         // the first 63
}

// Category is the stock of one price category. Its prices are those of an order of one ticket with all fees, in minor units.
type Category struct {
	Name       string `json:"name"`
	Left       int    `json:"left"`
	Price      int64  `json:"price"`                 // the lowest of what is left, or of the category if nothing is
	MaxPrice   int64  `json:"max_price,omitempty"`   // the highest of the category, if that differs
	PlusTax    bool   `json:"plus_tax,omitempty"`    // a tax is added
	TicketType string `json:"ticket_type,omitempty"` // the preselected type that has these prices; empty: the base type

	// TypeLeft is how many tickets remain under the cap of TicketType, such as 100 early-bird tickets for all categories
	// together. It is 0 unless that is fewer than Left.
	TypeLeft int `json:"type_left,omitempty"`
	// LaterPrice and LaterMaxPrice replace Price and MaxPrice once the TypeLeft tickets are sold.
	LaterPrice    int64 `json:"later_price,omitempty"`
	LaterMaxPrice int64 `json:"later_max_price,omitempty"`
}

// RequestedAhead returns how many tickets the people ahead of a waiting ticket have requested, for any night, interpolated from
// Requested. Holders without a request do not count.
func (d *Document) RequestedAhead(t Ticket) int {
	ahead := int64(max(d.Position(t)-1, 0))
	var position, tickets int64
	for i := 0; i+1 < len(d.Requested); i += 2 {
		nextPosition, nextTickets := int64(d.Requested[i]), int64(d.Requested[i+1])
		if ahead < nextPosition {
			return int(tickets + (ahead-position)*(nextTickets-tickets)/(nextPosition-position))
		}
		position = nextPosition
		tickets = nextTickets
	}
	return int(tickets)
}

// Left returns the free seats and places of all nights, to compare with RequestedAhead.
func (d *Document) Left() (left int) {
	for _, n := range d.Nights {
		if n.Stock != nil {
			left += n.Stock.Left
		}
	}
	return left
}
