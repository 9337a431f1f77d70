// Package mail defines the messages that an engine sends to buyers and staff. A [Sender] writes the text and delivers it. Package
// transport/mailer has one for SMTP.
package mail

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/engine/venue"
)

// ErrOff means that the engine has no Sender.
var ErrOff = errors.New("usher: this server sends no mail")

// Sender delivers messages. Send is called concurrently, and must return when ctx ends.
type Sender interface {
	// Send returns nil once a mail server has accepted the message, and a *RejectedError if the message or its recipient is at
	// fault. Any other error means that the server is down or misconfigured, and makes all messages wait. Errors are logged, so
	// they must not contain the recipient.
	Send(ctx context.Context, m *Message) error
}

// RejectedError means that the mail server works, but does not accept one message.
type RejectedError struct {
	// Code is the SMTP reply code. After a 4xx, the message is retried.
	Code int
	// Reason is for the log.
	Reason string
	// Unexplained means that the reply does not blame the recipient, so the sender's account may be at fault. After 20 such
	// rejections in a row, their messages wait and are retried, whatever their Code.
	Unexplained bool
}

func (e *RejectedError) Error() string {
	return fmt.Sprintf("the message was rejected with %d: %s", e.Code, e.Reason)
}

// Kind says what a message is about.
type Kind string

// The kinds of messages. The first six have one element in Message.Orders, with all tickets that are valid now.
const (
	Tickets        Kind = "tickets"
	OrderChanged   Kind = "order_changed"
	OrderCancelled Kind = "order_cancelled"
	EventPostponed Kind = "event_postponed" // to any other time, even an earlier one
	EventCancelled Kind = "event_cancelled" // an order for several events may still have tickets for the others
	RefundChanged  Kind = "refund_changed"  // only the order's money has changed, as by a payout
	WaitlistOffer  Kind = "waitlist_offer"  // has Event, Quantity, Link and ExpiresAt
	QueueAdmitted  Kind = "queue_admitted"  // has Event, Link and ExpiresAt; with a hold also Event.Tickets, Quantity and Amount
	RenewalOffer   Kind = "renewal_offer"   // has Package, and the fields of an admission with a hold; Event is the first night
	OrderLinks     Kind = "order_links"     // the response to "Find my tickets": has Orders, whose tickets lack QRCode
	GuestCode      Kind = "guest_code"      // has Event, Code and ExpiresAt
	StaffSignIn    Kind = "staff_sign_in"   // has Name, Link and ExpiresAt, and no Venue
)

// Message is one message to one person. Its Kind decides which fields are set. A Sender must escape its texts, which come from
// buyers and organizers.
type Message struct {
	// ID has only letters and digits, and stays the same on a retry.
	ID   string
	Kind Kind
	// To is the recipient's address as typed. It may be malformed, and must never be read as a list.
	To       string
	Name     string // of the recipient; may be empty
	Language string // a BCP 47 tag; empty: that of Venue, or else English
	Venue    venue.Profile
	Logo     venue.Logo

	// Orders is set in the messages about bookings.
	Orders []Order
	// ZoneCorrected, for the kind Tickets, means that the tickets are sent again because staff have corrected an event's time
	// zone. The event's local date and time have not changed.
	ZoneCorrected bool
	// LinkOnly, for the kind OrderChanged, means that the order has caused so much mail that further messages about it are deferred for
	// up to a day. This message must show the order's Link and none of its tickets, which the next change may end.
	LinkOnly bool

	// The remaining fields are for offers from the waiting list, admissions, renewals, and codes or links to sign in.
	Event    *Event // of the offer, the admission or the code
	Quantity int    // tickets in the offer
	Code     string // what a guest types to confirm their address
	// Link is the token that opens the offer or the admission, or that signs in. A shop's buyer gets none.
	Link      string
	ExpiresAt time.Time
	// TypesDropped means that some offered tickets have the standard price, because their types were unavailable.
	TypesDropped bool
	// Amount is the price of what an admission holds; nil: it holds nothing, or the event has no prices.
	Amount *payment.Money
	// NoHoldReason is an engine.NoHoldReason. It says why an admission holds no seats although the buyer has requested some.
	NoHoldReason string
	Guaranteed   int     // how many places the waiting room keeps for an admitted buyer, without a hold
	Package      Package // of a renewal
	Missed       int     // how many of last season's places a renewal could not hold
}

// Package is a season ticket's package.
type Package struct {
	Name        string // as in URLs; empty: there is none
	DisplayName string // never empty if Name is set
}

// Order is a booking as its buyer sees it.
type Order struct {
	BookingID string
	Code      string // short, for people to read out
	Link      string // the token that opens the order
	Events    []Event
	ForResale int // tickets that were returned for resale, and are not sold yet. Events lacks them
	// Sequence counts the earlier messages about the order, so that calendars can replace their entries.
	Sequence int
	Package  Package
	// Passes lists the passes of a package or a span, with their ids in TicketID.
	Passes []Ticket
	// IsSpan means that the order was sold as a span, such as a stay. After a change, Events also has the nights that have ended,
	// and is not sorted by date.
	IsSpan bool
	// CalendarIDs is for a span. It has the id of a calendar entry for each of Runs, and then those of earlier messages' entries that are
	// to be cancelled. An id is SpanEntry or that of an event.
	CalendarIDs []string

	Amount   *payment.Money // what was paid; nil: nothing
	Refunded *payment.Money // what has been paid back, or is due through the payment provider: see Refunds; nil: nothing
	Owed     *payment.Money // what the venue has yet to pay back itself, as at its counter; nil: nothing
	// The tax in Amount, Refunded and Owed; nil: none. After a move to another rate, some values may be negative.
	Tax, RefundedTax, OwedTax *tax.Breakdown

	Refunds     Refunds
	ChargedBack *payment.Money // what the buyer's bank has taken back; nil: nothing
	// Net is Amount less Refunded, Owed and ChargedBack, and may be negative. It is nil if those three are.
	Net    *payment.Money
	NetTax *tax.Breakdown // the tax in Net; nil: none
	Kept   *payment.Money // the part of Net that was paid for cancelled tickets; nil: nothing
	// Balance and Kept add up to Net, or to Amount if that is nil.
	Balance Balance
}

// Balance says what an order's money is for. An amount of 0 is nil.
type Balance struct {
	Tickets   *payment.Money // the prices of the tickets that are not cancelled
	Fees      *payment.Money // the fees per booking that are still charged
	ForResale *payment.Money // it is refunded once the listed tickets are resold
	Other     *payment.Money // the rest, such as a chargeback, which is negative
}

// SpanEntry is the id of the first calendar entry of an order that was sold as a span.
const SpanEntry = "span"

// ByDate returns the order's events, the earliest first.
func (o *Order) ByDate() []Event {
	return slices.SortedStableFunc(slices.Values(o.Events), func(a, b Event) int { return a.StartsAt.Compare(b.StartsAt) })
}

// Runs returns the nights of a span to which the order admits, by date. Each run has consecutive nights, and a gap before the next.
func (o *Order) Runs() (runs [][]Event) {
	inRun := false
	for _, ev := range o.ByDate() {
		switch {
		case !ev.Admits():
		case inRun && !ev.AfterGap:
			runs[len(runs)-1] = append(runs[len(runs)-1], ev)
		default:
			runs = append(runs, []Event{ev})
		}
		inRun = ev.Admits()
	}
	return runs
}

// Refunds divides Order.Refunded by state. An amount of 0 is nil.
type Refunds struct {
	Made      *payment.Money // by a provider, or paid out by staff
	Requested *payment.Money // the provider has yet to make it, and may still refuse
	OnHold    *payment.Money // it waits for the outcome of a dispute
	Refused   *payment.Money // the provider keeps refusing it
}

// Event is an event that a message is about.
type Event struct {
	EventID  string
	Name     string // may be empty
	Venue    venue.Profile
	StartsAt time.Time // in the event's time zone
	AllDay   bool      // it has a date, but no time
	Tickets  []Ticket  // those of the order that are valid, or the held places, without ids and prices

	Cancelled    bool
	CancelReason string
	Refunds      bool // the cancellation refunds all orders

	Refunded   *payment.Money // its share of Order.Refunds.Made; nil: nothing
	Refundable bool           // some of what was paid for its tickets is neither refunded, owed, kept nor charged back

	// The places of the tickets that are offered for resale, and of those that were resold, without ids and prices.
	ListedPlaces, ResoldPlaces []Ticket

	ForResale         int  // its share of Order.ForResale
	Resold, Exchanged bool // why it has no tickets, if they were not cancelled
	// Unchanged means that the message is about a change to the order's other events. The order's passes have not changed either.
	Unchanged bool
	// AfterGap, for a span, means that the order has an earlier event, but never had the one just before this in the series.
	AfterGap bool
}

// Admits reports whether the event takes place, and the order has valid tickets for it.
func (ev *Event) Admits() bool { return !ev.Cancelled && len(ev.Tickets) > 0 }

// Ticket admits one person.
type Ticket struct {
	TicketID string
	QRCode   string // the text to encode
	OnPass   bool   // one of Order.Passes admits in its place, so it has no QRCode
	// A ticket has a seat or, for standing room, the name of an area. All names are those that buyers see.
	Section, Row, Number, Area string
	SeatID                     string
	RowKind                    string // table, booth or box; empty for an ordinary row
	Category                   string
	Type                       string         // the display name of its ticket type; may be empty
	Name                       string         // of the attendee; may be empty
	Price                      *payment.Money // nil: unknown, or the event has no prices
}
