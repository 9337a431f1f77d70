package onsale

import (
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/progress"
)

// MaxMinutes is the highest SummaryQuery.Minutes: a year.
const MaxMinutes = 366 * 24 * 60

// SummaryQuery asks boxoffice.Office.SaleSummary for a Summary.
type SummaryQuery struct {
	EventID string
	Minutes int // the history covers only this many recent minutes; 0 means the whole sale
}

// Summary holds a sale's totals, forecast and history, computed from all its bookings.
type Summary struct {
	// Revenue is the event's net revenue in each currency, the most common currency first. It is empty if nothing has a price.
	Revenue []payment.Money `json:"revenue"`
	// Tickets and Bookings count sales, also those that were cancelled since, but no imports and no sales whose payment has failed.
	Tickets            int `json:"tickets"`
	Bookings           int `json:"bookings"`
	TicketsLastMinute  int `json:"tickets_last_minute"` // sold in the last 60 s, as are BookingsLastMinute
	BookingsLastMinute int `json:"bookings_last_minute"`

	Demand *Demand `json:"demand,omitempty"` // nil without a waiting room
	// SellOutSeconds estimates the time until the free and held places are all sold, if sales go on as in the last minute. It is 0
	// unless that minute had five orders, the line moves, and its demand covers all remaining places. Without a waiting room, it
	// looks at most 30 minutes ahead.
	SellOutSeconds int `json:"sell_out_seconds,omitempty"`

	// History has at most 200 points, the oldest first. It is empty until somebody has booked or joined the waiting room. If Minutes
	// is 0 and nothing has happened for an hour, it ends at the last change instead of now.
	History     []Point `json:"history"`
	StepSeconds int     `json:"step_seconds"` // between two points; the last one may be nearer
}

// Demand compares the people in a waiting room with the places of all events that share it.
type Demand struct {
	People     int `json:"people"`      // in the lobby, in line and inside
	Tickets    int `json:"tickets"`     // as requested; a person without a request counts as the average booking, or as 1 before the first sale
	PlacesLeft int `json:"places_left"` // free or held, in the events whose sale has not ended
	// Wait is how long the last person will wait, counted from the opening if that is still to come. It is nil if nobody waits, or
	// nobody is admitted.
	Wait *progress.Span `json:"wait_seconds,omitempty"`
}

// A Point holds the running totals of a sale up to a moment.
type Point struct {
	At       time.Time `json:"at"`
	Tickets  int       `json:"tickets"` // this and Bookings are as in Summary
	Bookings int       `json:"bookings"`
	Revenue  int64     `json:"revenue"` // in minor units of the first currency of Summary.Revenue
	// Line holds the waiting room's highest counts since the previous point. They are not stored: each node samples them while it runs.
	Line *Line `json:"line,omitempty"`
}

// Line counts the people in a waiting room.
type Line struct {
	Waiting        int `json:"waiting"`              // in the lobby and in line
	Inside         int `json:"inside"`               // with a valid admission
	AdmittedMinute int `json:"admitted_last_minute"` // in the 60 s before
}
