// Package onsale defines the live numbers of one event's sale, which boxoffice.Office.OnSale returns, and its [Summary].
//
// All but [Latency] and [Line] come from the replicated state, so they are the same on every node, also after a restart. For a
// rate, divide the difference between two readings by that of ServerTime.
package onsale

import "time"

// Figures is an event's sale at one moment.
type Figures struct {
	EventID    string    `json:"event_id"`
	ServerTime time.Time `json:"server_time"`

	Places     Places     `json:"places"`
	Categories []Category `json:"categories"` // those that have places, in chart order

	// Bookings counts all ever made, including imported and cancelled ones.
	Bookings           int `json:"bookings"`
	BookingsLastMinute int `json:"bookings_last_minute"` // in the last 60 s

	Recent  Checkouts `json:"recent"`   // of the last 4 to 5 minutes
	LastDay Checkouts `json:"last_day"` // of the last 24 hours, less at most a minute

	// Latency is nil if the event has granted no hold within its window, or if the leader does not respond in time.
	Latency *Latency `json:"latency,omitempty"`
}

// Places counts seats and standing places. Free, Held, Booked and Blocked add up to Total.
type Places struct {
	Total   int `json:"total"`
	Free    int `json:"free"` // on general sale
	Held    int `json:"held"` // held, and not paid for yet
	Booked  int `json:"booked"`
	Blocked int `json:"blocked"` // including the unsold seats that are reserved for a channel, such as a presale
}

// Category counts the places of a price category.
type Category struct {
	Name string `json:"name"` // empty for places without a category
	Places
	Standing int `json:"standing"` // how many of Total are standing places
}

// Checkouts counts the outcomes of the attempts to buy from Since on, which is the start of a minute. The payment of a multi-event
// booking counts for only one of its events.
type Checkouts struct {
	Since    time.Time `json:"since"`
	Booked   int       `json:"booked"`   // bookings, as in Figures.Bookings
	Declined int       `json:"declined"` // payments that the provider has declined
	Failed   int       `json:"failed"`   // payments that it has rejected as invalid, cancelled, or could not capture
}

// Latency is the time from a claim's arrival at the leader to its result, without the network or the HTTP server. It is sampled
// over all events of the group, since their claims wait for each other.
type Latency struct {
	P99MS         float64 `json:"p99_ms"` // the 99th percentile, in milliseconds
	WindowSeconds int     `json:"window_seconds"`
}
