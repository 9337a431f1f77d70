package boxoffice

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	shardoffice "github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// DoorListQuery selects a page of the list that a scanner keeps.
type DoorListQuery struct {
	EventID string
	After   string // DoorList.Next of the previous page; empty: from the beginning
	Name    string // if set, one page with the bookings whose buyer or attendee has each word of it
	Limit   int    // the page ends with the booking that reaches this many tickets: 1…1000; 0 means 100
}

// DoorList is a page of bookings that a scanner adds to its copy of the list, or replaces in it.
type DoorList struct {
	Items []DoorBooking `json:"items"`
	Next  string        `json:"next,omitempty"`  // of the next page or, after the last one, of later changes; empty in a search
	More  bool          `json:"more,omitempty"`  // the next page is there already
	Reset bool          `json:"reset,omitempty"` // the list begins again, and the scanner must empty its copy first
	// SoldAfter is set on the last page. Only the ids of tickets that are sold later sort after it, so an offline scanner can
	// tell a new ticket from one that is no longer valid.
	SoldAfter string `json:"sold_after,omitempty"`
	Cancelled bool   `json:"cancelled,omitempty"` // the event is cancelled, so no ticket admits
	// SectionNames and AreaNames come with Reset, and map Ticket.Section and Ticket.AreaID to display names.
	SectionNames map[string]string `json:"section_names,omitempty"`
	AreaNames    map[string]string `json:"area_names,omitempty"`
	// Lost comes with Reset. A validly signed ticket in one of these ranges was sold, but a restore has lost the sale.
	Lost []TicketRange `json:"lost,omitempty"`
}

// TicketRange is the range of ticket ids that sort between From and To.
type TicketRange struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// DoorBooking is what door staff may know of a booking.
type DoorBooking struct {
	BookingID   string       `json:"booking_id"`
	BookingCode string       `json:"booking_code,omitempty"`
	BuyerName   string       `json:"buyer_name,omitempty"`
	Tickets     []DoorTicket `json:"tickets"`          // the valid ones
	Passes      []DoorPass   `json:"passes,omitempty"` // the booking's season passes
}

// DoorTicket is a valid ticket with its newest scan.
type DoorTicket struct {
	engine.Ticket
	LastScan *DoorScan `json:"last_scan,omitempty"` // nil: the ticket has not been scanned
}

// DoorScan is an entry or an exit.
type DoorScan struct {
	At   time.Time `json:"at"`
	Door string    `json:"door,omitempty"`
	Exit bool      `json:"exit,omitempty"`
}

// DoorList lists an event's bookings with their valid tickets, and then those that have changed, which keeps a scanner's copy
// current. Errors: engine.ErrUnknownEvent, *engine.InvalidError, read errors.
func (o *Office) DoorList(ctx context.Context, q DoorListQuery) (DoorList, error) {
	e := instanceOf(o)
	invalid := input.PageLimit(&q.Limit)
	if q.Name != "" && q.After != "" {
		invalid = input.Invalid("after", "cannot be used with name")
	}
	if err := e.Check(ctx); err != nil {
		return DoorList{}, err
	}

	ctx = replicas.OneRead(ctx)
	ref, _, err := e.Find(ctx, tickets.EventToList(q.EventID, q.After), invalid)
	if err != nil {
		return DoorList{}, err
	}
	foundElsewhere, err := namedElsewhere(ctx, ref, q.Name)
	if err != nil {
		return DoorList{}, err
	}

	var list DoorList
	corrections := make(records.Corrections)
	err = txn.Read(ctx, ref, func(v txn.View) (err error) {
		list, err = doorListPage(v, &q, foundElsewhere, corrections)
		return err
	})

	// A change that another group has relayed comes only once, so this node must have what that group has.
	if q.After != "" && replicas.LevelOf(ctx) != replicas.Local {
		ctx = replicas.OneRead(replicas.WithLevel(ctx, replicas.Linearizable))
	}
	if err == nil {
		err = corrections.Read(ctx)
	}
	if err != nil {
		return DoorList{}, err
	}

	// Only a booking's other events may know its code, its cancellation and its names.
	for i := range list.Items {
		item := &list.Items[i]
		c := corrections[item.BookingID]
		if c == nil {
			continue
		}
		item.BookingCode = c.Code
		if c.Cancelled {
			item.Tickets = []DoorTicket{}
		}
		if len(item.Tickets) > 0 {
			item.BuyerName = c.Order.BuyerName
		}
		for k := range item.Tickets {
			item.Tickets[k].Name = c.NameOn(item.Tickets[k].TicketID)
		}
	}
	return list, nil
}

// namedElsewhere searches the event's bookings whose orders are in other groups. It finds none for an empty name.
func namedElsewhere(ctx context.Context, ref *catalog.Event, name string) (found []uint32, err error) {
	if name == "" {
		return nil, nil
	}
	var candidates []uint32
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		candidates = tickets.OrderedElsewhere(v)
		return nil
	}); err != nil {
		return nil, err
	}
	for _, booking := range candidates {
		matches, err := records.OrderMatches(ctx, records.Ref{Event: ref, Number: booking}, &shardoffice.OrderQuery{Name: name})
		if err != nil {
			return nil, err
		}
		if matches {
			found = append(found, booking)
		}
	}
	return found, nil
}

func doorListPage(v txn.View, q *DoorListQuery, foundElsewhere []uint32, corrections records.Corrections) (list DoorList, err error) {
	list.Items = []DoorBooking{}
	list.Cancelled = v.Office.IsCancelled(v.No)

	ticketsLeft := q.Limit
	add := func(booking uint32) bool {
		var b DoorBooking
		b, err = doorBooking(v, booking, corrections.Note(v, booking))
		list.Items = append(list.Items, b)
		ticketsLeft -= max(len(b.Tickets), 1)
		return ticketsLeft > 0 && err == nil
	}

	if q.Name != "" {
		for _, booking := range foundElsewhere {
			if !add(booking) {
				return list, err
			}
		}
		tickets.Named(v, q.Name, add)
		return list, err
	}

	// A round walks the bookings that have changed since the previous round, and may take several pages. The first round lists all.
	round, err := tickets.Resume(v, q.After)
	if err != nil {
		return list, err
	}
	round.Changed(v, add)

	if round.Reset {
		list.SectionNames, list.AreaNames = tickets.DisplayNames(v.Chart.Chart())
		for from, to := range v.Ciphers.LostTickets(v.Group, v.No) {
			list.Lost = append(list.Lost, TicketRange{from, to})
		}
	}

	list.Next = round.Cursor(v)
	list.More = !round.Done
	list.Reset = round.Reset
	if round.Done {
		list.SoldAfter = v.Ciphers.SoldAfter(v.Group, v.No, v.Inventory().Bookings()+1)
	}
	return list, err
}

func doorBooking(v txn.View, booking uint32, correction *records.Correction) (DoorBooking, error) {
	passes, err := doorPasses(v, booking)
	b := DoorBooking{BookingID: v.BookingID(booking), BookingCode: v.BookingCode(booking), Tickets: []DoorTicket{}, Passes: passes}
	if err != nil {
		return b, err
	}
	if v.Inventory().Booking(booking).State != inventory.BookingBooked || v.Office.IsCancelled(v.No) {
		return b, nil
	}
	b.BuyerName = v.Office.Order(v.No, booking).BuyerName
	all, err := billing.Tickets(v, booking)
	for _, t := range all.List.Valid() {
		listed := DoorTicket{Ticket: engine.Ticket(tickets.AtDoor(v, booking, &t))}
		if last, ok := v.Office.ScansOf(shardoffice.TicketRef{Event: v.No, Booking: booking, Code: t.Key}).Last(); ok {
			listed.LastScan = &DoorScan{At: localtime.FromLog(last.At), Door: last.Door, Exit: last.Kind == shardoffice.ScanExit}
		}
		correction.NoteTicket(listed.TicketID, t.Key)
		b.Tickets = append(b.Tickets, listed)
	}
	return b, err
}
