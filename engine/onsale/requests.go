package onsale

// Requests sums up the seats that the people in a waiting room have asked for in advance. It covers both the lobby, where people
// wait before the opening, and the line.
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
