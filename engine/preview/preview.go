// Package preview defines the results of dry runs. See Engine.PreviewCancellation, Engine.PreviewChartChange and
// Engine.PreviewUpload in package engine.
package preview

import "github.com/usherhq/usher/engine/chart"

// Cancellation is what cancelling an event would do to its bookings.
type Cancellation struct {
	Bookings           int `json:"bookings"`             // that would be cancelled, also free ones
	Tickets            int `json:"tickets"`              // that they have for this event
	MultiEventBookings int `json:"multi_event_bookings"` // those of Bookings that would lose their tickets for other events too
	// SeriesBookings is how many of Bookings lose only this night, and keep others of its series.
	SeriesBookings int       `json:"series_bookings,omitempty"`
	Refunds        []Refunds `json:"refunds"` // by currency; never nil
}

// Refunds sums the refunds in one currency, in minor units: ByProvider + ByStaff == Amount. They leave out what was refunded
// or kept earlier, and what a chargeback has taken.
type Refunds struct {
	Currency   string `json:"currency"`
	Bookings   int    `json:"bookings"` // that would get a refund
	Amount     int64  `json:"amount"`
	ByProvider int64  `json:"by_provider"` // that payment providers would refund, or release if they have not captured it yet
	ByStaff    int64  `json:"by_staff"`    // that the shop, the box office or an earlier system would have to pay out
}

// ChartChange is what moving an event to another chart would do. A renamed seat is neither added nor removed.
type ChartChange struct {
	Seats        int `json:"seats"`    // of the new chart
	Standing     int `json:"standing"` // places in its areas, with the event's adjustments
	AddedSeats   int `json:"added_seats"`
	RemovedSeats int `json:"removed_seats"`
	// Relabeled lists the present ids of the held, booked and listed seats whose section, row or number would change.
	Relabeled []string `json:"relabeled,omitempty"`
	// NeedsOverride means that the move would drop blocks, allotments, prices or limits, which Warnings names. It is rejected unless it
	// renames their places, or has an override.
	NeedsOverride bool `json:"needs_override,omitempty"`
	// Warnings are those that the move would return.
	Warnings []chart.Problem `json:"-"`
}

// Move is what moving one of several events to a chart would do.
type Move struct {
	EventID string
	// ChartChange is also set if Err is due only to the state of the sale, such as booked seats that the chart lacks.
	ChartChange
	Err error // that the move would return; nil: it is possible
}
