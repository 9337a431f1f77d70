package onsale

// Requests sums up the requests of the people in a waiting room, both in the lobby before the opening and in the line.
type Requests struct {
	People   int            `json:"people"`   // including those without a request
	Requests int            `json:"requests"` // the sum over Items
	Tickets  int            `json:"tickets"`  // how many tickets the requests ask for
	Items    []RequestCount `json:"items"`    // ordered by event, category and quantity
}

// RequestCount counts the requests that have the same first choices.
type RequestCount struct {
	EventID  string `json:"event_id,omitempty"` // empty: any of the room's events
	Category string `json:"category,omitempty"` // empty: any category
	Quantity int    `json:"quantity"`           // the size of the party
	Requests int    `json:"requests"`
}
