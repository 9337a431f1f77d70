// Package renewal defines the requests and results of renewals, which hold last season's seats for each subscriber until a deadline.
// Start at boxoffice.Office.StartRenewals.
package renewal

import (
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// Request starts the renewals of a package, or another round of them.
type Request struct {
	EventID     string // any event of the new series
	Package     string // the package to hold
	FromEventID string // any event of last season
	// FromPackage defaults to last season's package of the same name. If there is none, the subscribers are the multi-event
	// bookings that include FromEventID.
	FromPackage string
	// Deadline is a time as in RFC 3339, a local time in the event's zone, or a date, which means the end of that day.
	Deadline       string
	Channel        string // the channel that keeps the seats for subscribers; optional
	DryRun         bool   // only count the subscribers
	IdempotencyKey string // optional
}

// Query selects a page of a Report.
type Query struct {
	EventID, Package string // as in Request
	Status           Status // empty: any
	After            string // Report.Next of the previous page
	Limit            int    // 1…1000; 0 means 100
}

// Progress says how far the latest Request has come.
type Progress string

// The values of Progress.
const (
	None    Progress = "none"
	Running Progress = "running"
	Done    Progress = "done"
	Stopped Progress = "stopped" // the deadline passed, or the package or last season went away, before it was done
)

// Status says what has become of a subscriber's renewal.
type Status string

// The states of a renewal.
const (
	Held     Status = "held"
	Renewed  Status = "renewed"
	Declined Status = "declined" // the hold was released
	Expired  Status = "expired"
	NotHeld  Status = "not_held" // none of the places could be held
	// Incomplete is only for a Query. It selects the renewals for which some places could not be held: see Item.Missed.
	Incomplete Status = "incomplete"
)

// Reason says why a place was not held.
type Reason string

// The reasons.
const (
	Missing   Reason = "missing" // the new chart lacks it
	Blocked   Reason = "blocked"
	InChannel Reason = "channel" // it is kept for a channel other than Request.Channel
	Taken     Reason = "taken"
	Unpriced  Reason = "unpriced" // the package has no price for its category
	Whole     Reason = "whole"    // it is only a part of a table or box that is sold whole
	TooMany   Reason = "too_many" // it exceeds the size of a hold
	Erased    Reason = "erased"   // the subscriber's personal data was erased
)

// Report describes the latest Request for a package, and the results of all its requests.
type Report struct {
	Package     string    `json:"package"`
	Status      Progress  `json:"status"`
	FromEventID string    `json:"from_event_id,omitempty"`
	FromPackage string    `json:"from_package,omitempty"`
	Channel     string    `json:"channel,omitempty"`
	Deadline    time.Time `json:"deadline,omitzero"`
	Counts      Counts    `json:"counts"`
	Items       []Item    `json:"items"`
	Next        string    `json:"next,omitempty"` // empty on the last page
}

// Counts counts subscribers by Status.
type Counts struct {
	Total      int `json:"total"`      // grows while the holds are being made
	Held       int `json:"held"`       // can still be paid
	Renewed    int `json:"renewed"`    // paid
	Declined   int `json:"declined"`   // released
	Expired    int `json:"expired"`    // unpaid at the deadline
	NotHeld    int `json:"not_held"`   // without any place
	Incomplete int `json:"incomplete"` // these have one of the other states too
}

// Item is one subscriber's renewal. Its first five fields are those of last season's booking.
type Item struct {
	FromBookingID string `json:"from_booking_id"`
	FromCode      string `json:"from_code"`
	HolderID      string `json:"holder_id"`
	BuyerName     string `json:"buyer_name,omitempty"`
	Email         string `json:"email,omitempty"`

	Status       Status         `json:"status"`
	EventID      string         `json:"event_id,omitempty"` // the hold's first night
	SeatIDs      []string       `json:"seat_ids"`           // that the hold has, or had last
	Areas        []Area         `json:"areas,omitempty"`
	Missed       []Missed       `json:"missed,omitempty"`
	TypesDropped bool           `json:"types_dropped,omitempty"` // a ticket type was not available, so its place has the standard price
	HoldID       string         `json:"hold_id,omitempty"`       // only while it is held, like the next two
	Amount       *payment.Money `json:"amount,omitempty"`        // what the hold costs
	ExpiresAt    time.Time      `json:"expires_at,omitzero"`
	BookingID    string         `json:"booking_id,omitempty"`
	Link         string         `json:"link,omitempty"` // for boxoffice.Office.OpenLink; only for callers who may run sales
}

// Area is a number of places in a standing area.
type Area struct {
	AreaID   string `json:"area_id"`
	Quantity int    `json:"quantity"` // at least 1
}

// Missed is a seat, or one place in an area, that could not be held.
type Missed struct {
	SeatID  string `json:"seat_id,omitempty"`
	AreaID  string `json:"area_id,omitempty"`
	Reason  Reason `json:"reason"`
	EventID string `json:"event_id,omitempty"` // the first night to which the reason applies
}

// Offer is a renewal as the subscriber sees it after opening Item.Link.
type Offer struct {
	Status    Status    `json:"status"`
	Package   string    `json:"package"`
	Deadline  time.Time `json:"deadline"`
	Places    int       `json:"places"`            // the most that the subscriber can give the hold
	HoldID    string    `json:"hold_id,omitempty"` // while it is held
	BookingID string    `json:"booking_id,omitempty"`
	BuyerName string    `json:"buyer_name,omitempty"`
}
