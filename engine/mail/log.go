package mail

import "time"

// Status says what has become of a message.
type Status string

// The states of a message.
const (
	Queued   Status = "queued"
	Sent     Status = "sent"     // the mail server has accepted it
	Deferred Status = "deferred" // the mail server has rejected it for now
	Rejected Status = "rejected"
)

// Log lists the latest messages about a booking, oldest first.
type Log struct {
	BookingID string     `json:"booking_id"`
	Items     []LogEntry `json:"items"`
}

// LogEntry is a message about a booking.
type LogEntry struct {
	Kind   Kind   `json:"kind"`
	Status Status `json:"status"`
	// To is empty if the order's address has changed since. Earlier addresses are not stored.
	To        string    `json:"to,omitempty"`
	At        time.Time `json:"at,omitzero"`          // zero while it is queued
	ReplyCode int       `json:"reply_code,omitempty"` // of SMTP, if it was deferred or rejected
}

// Resend asks for a booking's tickets, or the notice of its cancellation, to be sent again.
type Resend struct {
	BookingID      string
	IdempotencyKey string
}

// OrderSearch asks for links to the orders that an address has for a venue's coming events.
type OrderSearch struct {
	VenueID  string
	Email    string
	Language string // optional
}

// Failed is a dead-lettered message, which is listed for staff.
type Failed struct {
	EventID   string    `json:"event_id"`
	BookingID string    `json:"booking_id,omitempty"` // empty for an offer from the waiting list
	Status    Status    `json:"status"`               // Deferred while it is still retried, and otherwise Rejected
	ReplyCode int       `json:"reply_code,omitempty"` // 0: there was no reply
	At        time.Time `json:"at"`                   // of the last attempt
}

// FailedQuery selects a page of dead-lettered messages.
type FailedQuery struct {
	After string // FailedPage.Next of the previous page
	Limit int    // 1…1000; 0 means 100
}

// FailedPage is one page of dead-lettered messages, oldest first.
type FailedPage struct {
	Items []Failed `json:"items"`
	Next  string   `json:"next,omitempty"` // empty on the last page
	// Incomplete means that items may be missing, because a group has stopped on this node.
	Incomplete bool `json:"incomplete,omitempty"`
}
