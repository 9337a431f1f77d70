package onsale

// Requests is what the people in the lobby and the line of a waiting room have asked for.
type Requests struct {
	People   int            `json:"people"`   // including those without a request
	Requests int            `json:"requests"` // the sum over Items
	Tickets  int            `json:"tickets"`  // that the requests are for
	Items    []RequestCount `json:"items"`    // ordered by event, category and quantity
}

// RequestCount counts the requests that have the same first choices.
type RequestCount struct {
	EventID  string `json:"event_id,omitempty"` // empty: any night
	Category string `json:"category,omitempty"` // empty: any category
	Quantity int    `json:"quantity"`           // the size of the party
	Requests int    `json:"requests"`
}
