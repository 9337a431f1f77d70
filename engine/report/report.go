// Package report adds up what was sold, paid, refunded and checked in. boxoffice.Office.Reports returns an engine's [Service].
//
// Every amount comes from the bookings' ledgers, and a report's items add up to its total. docs/reference/reports.md has the
// rules by which money is divided among the items.
//
// The sums of one event are its tally, which has a cell for each item of each grouping. Start reading at tally.go.
package report

import (
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
)

// By says what the items of a report are.
type By string

// Groupings by a property of tickets. A booking's money is divided among its tickets.
const (
	ByCategory   By = "category"
	BySection    By = "section" // a standing area is a section of its own, whose key is its id
	ByTicketType By = "ticket_type"
	ByChannel    By = "channel"
)

// Groupings by a property of bookings.
const (
	ByVoucher By = "voucher" // callers who may not read vouchers get "(hidden 1)" and so on in place of the codes
	ByEvent   By = "event"   // only for a venue
)

// Groupings by a property of ledger entries. A ticket is counted under the method, seller and day of the payment that bought it.
const (
	ByPaymentMethod By = "payment_method"
	BySeller        By = "seller"
	ByDay           By = "day" // YYYY-MM-DD in the event's time zone
)

// ByTax has an item for each tax rate, whose key is its TaxKey and whose money is its base plus its tax. Money that no tax applies to
// has the empty key. A ticket counts, with its Fees and Discounts, under the first of its own taxes by name.
const ByTax By = "tax"

// TaxOverlap is the key of an item of ByTax. Taxes that apply together each list their common base, so this item subtracts what
// was counted more than once.
const TaxOverlap = "overlap"

// Groupings by a property of check-ins. These are only for attendance.
const (
	ByDoor By = "door"
	ByTime By = "time" // the start of a period of five minutes, in RFC 3339 with the offset of the event's time zone
)

// NoCurrency is the currency of a report in which nothing has a price, as ISO 4217 defines it.
const NoCurrency = "XXX"

// EventQuery asks for a report about one event.
type EventQuery struct {
	EventID string
	By      By  // empty: the report has no items
	Top     int // of sales: list only this many items, those with the highest net; 0: all
}

// VenueQuery asks for a report about the events of a venue that the caller may see.
type VenueQuery struct {
	VenueID  string
	From, To string // the events' dates as YYYY-MM-DD, inclusive; empty: no limit
	By       By     // empty: the report has no items
	Top      int    // as in EventQuery
}

// Report holds the sales of an event or a venue. Amounts in different currencies are never added up: Sales is in the currency
// of most bookings, and OtherCurrencies has the rest.
type Report struct {
	By     By  `json:"by,omitempty"`
	Events int `json:"events"` // how many it covers
	Sales
	OtherCurrencies []Sales `json:"other_currencies,omitempty"`
}

// Sales holds the sums of the bookings in one currency.
type Sales struct {
	Total Figures `json:"total"`
	Items []Item  `json:"items"` // never nil
	// With a query's Top, Omitted is how many items are not listed. Rest has their sums, so that Items and Rest add up to Total.
	Omitted int      `json:"omitted,omitempty"`
	Rest    *Figures `json:"rest,omitempty"`
}

// Item holds the sums for one category, seller, day and so on.
type Item struct {
	Key  string `json:"key"`  // empty for what has none, such as the sales without a voucher
	Name string `json:"name"` // for people: the display name, or else Key
	Figures
}

// Figures are sums over bookings. Paid to Kept are as in ledger.Ledger.
type Figures struct {
	Tickets   int `json:"tickets"`            // that are valid now; a cancelled event has none
	CheckedIn int `json:"checked_in"`         // of Tickets
	Capacity  int `json:"capacity,omitempty"` // seats and standing places; only in totals, categories, sections and events
	// Bookings counts those that are not cancelled. One whose tickets are in several items counts with its first valid ticket. A
	// venue's report counts a booking over several events once, except in the items of ByEvent.
	Bookings int `json:"bookings"`

	Paid        payment.Money `json:"paid"`
	Refunded    payment.Money `json:"refunded"`
	ChargedBack payment.Money `json:"charged_back"`
	Net         payment.Money `json:"net"`
	Owed        payment.Money `json:"owed"`
	Kept        payment.Money `json:"kept"`
	Fees        payment.Money `json:"fees"`      // in the prices of Tickets, and of their bookings
	Discounts   payment.Money `json:"discounts"` // how much more Tickets would have cost without vouchers

	// Transferred is the part of Net from exchanges: the money of tickets moved here from other nights, less that of those moved
	// away. If that is 0, it has no currency.
	Transferred payment.Money `json:"transferred,omitzero"`

	// Tax is the tax in Net; nil if no ledger in this currency has any, and in the items of groupings by a property of tickets.
	Tax *tax.Breakdown `json:"tax,omitempty"`
}

// Attendance compares an event's valid tickets with their check-ins.
type Attendance struct {
	By    By               `json:"by,omitempty"`
	Total Turnout          `json:"total"`
	Items []AttendanceItem `json:"items"` // never nil
}

// AttendanceItem holds the counts for one door, period, category and so on. Key and Name are as in [Item].
type AttendanceItem struct {
	Key  string `json:"key"`
	Name string `json:"name"`
	Turnout
}

// Turnout holds the counts of [Figures]. An unused ticket has no door and no time, so it is in no such item.
type Turnout struct {
	Tickets   int `json:"tickets"`
	CheckedIn int `json:"checked_in"`
	Capacity  int `json:"capacity,omitempty"`
}
