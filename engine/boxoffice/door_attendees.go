package boxoffice

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	shardoffice "github.com/usherhq/usher/shard/boxoffice"
)

// GuestQuery selects a page of an event's door list.
type GuestQuery struct {
	EventID  string
	Sections []string // names of sections and areas, or lists of them with commas; empty: all
	After    string   // GuestPage.Next of the previous page
	Limit    int      // 1…1000; 0 means 100
}

// Guest is a valid ticket in the door list.
type Guest struct {
	engine.Ticket
	BookingID      string `json:"booking_id"`
	BookingCode    string `json:"booking_code,omitempty"`    // as in engine.Booking.Code
	HolderID       string `json:"holder_id"`                 // "(hidden)" for the role door, if it is an e-mail address
	OrderReference string `json:"order_reference,omitempty"` // as in engine.OrderDetails
	Door           string `json:"door,omitempty"`            // where the ticket was checked in
	// LeftAt is the time of the ticket's exit, if it has not come in since.
	LeftAt *time.Time `json:"left_at,omitempty"`
	// PassHash is set if a season pass stands for the ticket: see the function PassHash.
	PassHash string `json:"pass_hash,omitempty"`
}

// GuestPage is one page of the list.
type GuestPage struct {
	Items []Guest `json:"items"`
	Next  string  `json:"next,omitempty"` // empty on the last page
}

// Guests lists an event's valid tickets in chart order, areas last. It is for offline scanners and printed lists. A
// cancelled event has none. Errors: engine.ErrUnknownEvent, engine.ErrUnknownSection, *engine.InvalidError, read errors.
func (o *Office) Guests(ctx context.Context, q GuestQuery) (GuestPage, error) {
	e := instanceOf(o)
	invalid := input.PageLimit(&q.Limit)
	if err := e.Check(ctx); err != nil {
		return GuestPage{}, err
	}

	ctx = replicas.OneRead(ctx)
	corrections := make(records.Corrections)
	page, err := backstage.Read(ctx, e.Find, tickets.EventToList(q.EventID, q.After), func(v txn.View, _ uint32) (GuestPage, error) {
		return e.attendeePage(v, &q, corrections)
	}, invalid)
	if err == nil {
		err = corrections.Read(ctx)
	}
	if err != nil {
		return GuestPage{}, err
	}

	// Only a booking's other events may know its cancellation, its code and its order.
	page.Items = slices.DeleteFunc(page.Items, func(g Guest) bool {
		c := corrections[g.BookingID]
		return c != nil && c.Cancelled
	})
	for i := range page.Items {
		attendee := &page.Items[i]
		if c := corrections[attendee.BookingID]; c != nil {
			attendee.BookingCode = c.Code
			attendee.OrderReference = c.Order.Reference
			attendee.Name = c.NameOn(attendee.TicketID)
		}
	}
	if !engine.CallerFrom(ctx).Identity.May(access.Read) {
		hideAddresses(page.Items)
	}
	return page, nil
}

// hideAddresses keeps e-mail addresses from the door. The holder of an imported order is its buyer's address by default.
func hideAddresses(attendees []Guest) {
	for i := range attendees {
		if strings.Contains(attendees[i].HolderID, "@") {
			attendees[i].HolderID = "(hidden)"
		}
	}
}

func (e *instance) attendeePage(v txn.View, q *GuestQuery, corrections records.Corrections) (GuestPage, error) {
	found, next, err := e.DoorLists.List(v, q.Sections, q.After, q.Limit)
	page := GuestPage{Items: make([]Guest, len(found)), Next: next}
	passes := make(map[uint32][]DoorPass) // by booking
	for i := 0; i < len(found) && err == nil; i++ {
		booking := found[i].Booking
		if passes[booking] == nil {
			passes[booking], err = doorPasses(v, booking)
		}
		page.Items[i] = describeAttendee(v, &found[i], passes[booking])
		corrections.Note(v, booking).NoteTicket(page.Items[i].TicketID, found[i].Key)
	}
	return page, err
}

func describeAttendee(v txn.View, listed *tickets.Listed, passes []DoorPass) Guest {
	booking := listed.Booking
	ticket := shardoffice.TicketRef{Event: v.No, Booking: booking, Code: listed.Key}
	checkin, _ := v.Office.CheckinOf(ticket)
	attendee := Guest{
		Ticket:         engine.Ticket(tickets.AtDoor(v, booking, &listed.Ticket)),
		BookingID:      v.BookingID(booking),
		BookingCode:    v.BookingCode(booking),
		Door:           checkin.Door,
		HolderID:       string(v.Inventory().BookingHolder(booking)),
		OrderReference: v.Office.Order(v.No, booking).Reference,
	}

	if last, _ := v.Office.ScansOf(ticket).Last(); last.Kind == shardoffice.ScanExit {
		attendee.LeftAt = new(localtime.FromLog(last.At))
	}
	if at := slices.IndexFunc(passes, func(p DoorPass) bool { return p.TicketID == attendee.TicketID }); at >= 0 {
		attendee.PassHash = passes[at].PassHash
	}
	return attendee
}
