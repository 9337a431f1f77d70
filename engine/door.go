package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/keyboard"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file serves the door of a venue. It checks tickets in and out, and lists the valid tickets, either for print (Guests) or for
// scanners that keep a copy and work offline (DoorList). A pass is one code for the same seat on every night of a package. A
// booking that covers several events is a bundle, with a record in each event; whether it is cancelled, and its code, may be known
// only to another of those events.

// Errors at the door.
var (
	ErrAlreadyCheckedIn = boxoffice.ErrAlreadyCheckedIn // *CheckedInError says when and where
	ErrTicketEnded      = boxoffice.ErrTicketEnded      // it was cancelled or given back, or another id has replaced this one
	ErrUnknownCheckin   = boxoffice.ErrUnknownCheckin
	// ErrTicketInvalid means that the text is neither a signed ticket nor a ticket id, or that this server did not issue
	// it.
	ErrTicketInvalid = tickets.ErrInvalid
	// ErrTicketLost means that the ticket is genuine, but that a restore has lost it. The error also matches ErrTicketInvalid if
	// its sale was lost, and ErrTicketEnded if only a move or a reissue was.
	ErrTicketLost = tickets.ErrLost
	// ErrTicketForeign means that the ticket is not for the event that the door admits to.
	ErrTicketForeign = tickets.ErrForeign
)

// CheckedInError holds the ticket's existing check-in, with CheckedInAt in the event's time zone.
type CheckedInError struct{ Checkin Checkin }

func (e *CheckedInError) Error() string {
	at := ""
	if e.Checkin.Door != "" {
		at = " at " + strconv.Quote(e.Checkin.Door)
	}
	return fmt.Sprintf("usher: the ticket was checked in%s, %s", at, FormatTime(e.Checkin.CheckedInAt))
}

// Is makes errors.Is(err, ErrAlreadyCheckedIn) true.
func (e *CheckedInError) Is(target error) bool { return target == ErrAlreadyCheckedIn }

// CheckinRequest is a request to check a ticket in.
type CheckinRequest struct {
	Ticket string // SignedTicket.Signed or Ticket.TicketID, or the same of a Pass
	Door   string // up to 64 characters; may be empty
	// EventID, if set, is the event that the door admits to. Tickets for other events are rejected. Without it, a season pass
	// is for the only event in the caller's scope, or else for its night on the day of the scan.
	EventID string
	// ScannedAt is the time of an earlier offline scan. The zero time means now. If the ticket has got another id since the door's
	// list was made, such a scan counts for that id, unless the ticket had been reissued before the scan.
	ScannedAt time.Time
	// IdempotencyKey makes it safe to retry the request. Without one, a retry is rejected because the ticket is already
	// checked in.
	IdempotencyKey string
	// Exit means that the holder leaves, so that the ticket admits once more. It needs cluster version 16.
	Exit bool
}

// Checkin records that a ticket was used to enter or, with Exit, that its holder has left.
type Checkin struct {
	CheckinID string `json:"checkin_id"`
	BookingID string `json:"booking_id"`
	Ticket
	Door        string     `json:"door,omitempty"`
	CheckedInAt time.Time  `json:"checked_in_at"`       // the time of this scan
	UndoneAt    *time.Time `json:"undone_at,omitempty"` // nil unless it was undone
	Exit        bool       `json:"exit,omitempty"`
	Reentry     bool       `json:"reentry,omitempty"`    // the ticket had come in before
	NotInside   bool       `json:"not_inside,omitempty"` // of an exit: as far as is known, the ticket was not inside
	// ScannerFault tells staff what to correct if the ticket was typed with the wrong keyboard layout. Only CheckIn sets it.
	ScannerFault keyboard.Fault `json:"scanner_fault,omitempty"`
}

const maxDoorName = 64 // characters

var _ [boxoffice.MaxDoor - maxDoorName*utf8.UTFMax]struct{} // compiles only if the longest name fits into a command

func checkDoor(name string) error {
	if utf8.RuneCountInString(name) > maxDoorName || !utf8.ValidString(name) || strings.ContainsFunc(name, func(c rune) bool { return !input.AllowedInNames(c) }) {
		return input.Invalid("door", "must have at most %d printable characters", maxDoorName)
	}
	return nil
}

// CheckIn admits the holder of a ticket, or records an exit. If one ticket is checked in concurrently, even at different doors,
// exactly one request succeeds. Errors: ErrTicketInvalid, ErrTicketForeign, ErrTicketEnded, ErrEventCancelled, *CheckedInError,
// *PassError, *InvalidError.
func (eng *Engine) CheckIn(ctx context.Context, r CheckinRequest) (Checkin, error) {
	e := instanceOf(eng)
	cmd := &boxoffice.CheckIn{Door: input.NFC(strings.TrimSpace(r.Door))}
	if _, ok := PassID(r.Ticket); ok {
		return e.checkInPass(ctx, &r, cmd)
	}
	ref, _, err := e.find(ctx, e.ticket(r.Ticket, &cmd.Ticket), checkDoor(cmd.Door))
	if err != nil {
		return Checkin{}, err
	}
	return e.checkIn(ctx, ref, &r, cmd)
}

// checkIn completes and commits a command that has its ticket and its door.
func (e *instance) checkIn(ctx context.Context, ref *catalog.Event, r *CheckinRequest, cmd *boxoffice.CheckIn) (Checkin, error) {
	if !identityFrom(ctx).Reaches(ref.ID) {
		return Checkin{}, ErrTicketForeign
	}

	// An offline scan brings its own time, which must be recent.
	if !r.ScannedAt.IsZero() {
		if age := e.cfg.Clock.Wall().Sub(r.ScannedAt); age > maxScanAge || age < -maxScanLead {
			return Checkin{}, input.Invalid("scanned_at", "must be within the last %d days: %s", maxScanAge/(24*time.Hour), ref.Settings.Format(r.ScannedAt))
		}
		cmd.At = r.ScannedAt.UnixMilli()
	}

	if r.EventID != "" && r.EventID != ref.ID {
		return Checkin{}, fmt.Errorf("%w: %s (%s)", ErrTicketForeign, ref.ID, ref.Settings.Title())
	}

	// Commit the scan. The log stores a late scan even if it conflicts with another, since an exit may still come between them. The
	// caller is told of the conflict all the same.
	var duplicate error
	in, err := commit(ctx, txn.Op[Checkin]{
		Event: ref, Key: idempotencyKey(ctx, "check-in", r.IdempotencyKey),
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd.Once = key.Hash
			if r.Exit {
				return &boxoffice.CheckOut{CheckIn: *cmd}, nil
			}
			return cmd, checkOtherEvents(WithConsistency(ctx, Linearizable), ref, cmd.Ticket, cmd.Once)
		},
		Rejected: func(ref *catalog.Event, res *shard.Result) error {
			if !errors.Is(res.Err, ErrTicketEnded) {
				return checkedInError(ctx, ref, res)
			}
			return txn.Local(ctx, ref, func(v txn.View) error { return tickets.Explain(v, cmd.Ticket, res.Err) })
		},
		ReadBack: func(ref *catalog.Event, res *shard.Result) (Checkin, error) {
			if res.Count != 0 { // Count is the number of the conflicting check-in here
				other, err := localCheckin(ctx, ref, res.Count)
				other.CheckedInAt = ref.Settings.Local(other.CheckedInAt)
				duplicate = &CheckedInError{other}
				return Checkin{}, err
			}
			c, err := localCheckin(ctx, ref, res.Number)
			_, c.ScannerFault = keyboard.Recover(strings.TrimSpace(r.Ticket))
			return c, err
		},
	})
	return in, cmp.Or(err, duplicate)
}

// checkOtherEvents returns ErrTicketEnded for a ticket that its own event still considers valid, although its multi-event booking
// is cancelled. The retry of an earlier check-in is not rejected; keyHash is the hash of its idempotency key.
func checkOtherEvents(ctx context.Context, ref *catalog.Event, t boxoffice.TicketRef, keyHash [16]byte) error {
	if cancelled, err := records.CancelledElsewhere(ctx, records.Ref{Event: ref, Number: t.Booking}); !cancelled {
		return err
	}
	return txn.Local(ctx, ref, func(v txn.View) error {
		if v.Office.HasCheckinWith(v.No, keyHash) || v.Office.IsCancelled(v.No) { // the log has a more specific response
			return nil
		}
		return ErrTicketEnded
	})
}

// checkedInError returns the *CheckedInError for a command that was rejected because of a check-in, and otherwise nil.
func checkedInError(ctx context.Context, ref *catalog.Event, res *shard.Result) error {
	if !errors.Is(res.Err, ErrAlreadyCheckedIn) {
		return nil
	}
	c, err := txn.Cause(ctx, ref, func(v txn.View) (Checkin, error) { return checkinOf(v, res.Number) })
	c.CheckedInAt = ref.Settings.Local(c.CheckedInAt)
	return cmp.Or[error](err, &CheckedInError{c})
}

const (
	maxScanAge  = 7 * 24 * time.Hour
	maxScanLead = time.Minute // how far a scanner's clock may be ahead
)

// UndoCheckin makes a checked-in ticket usable again, or takes an exit back. Undoing twice is not an error. Errors: ErrUnknownCheckin.
func (eng *Engine) UndoCheckin(ctx context.Context, checkinID string) (Checkin, error) {
	cmd := new(boxoffice.UndoCheckIn)
	ref, n, err := instanceOf(eng).find(ctx, tickets.CheckinID(checkinID, &cmd.Booking))
	if err != nil {
		return Checkin{}, err
	}
	cmd.Event = ref.No
	cmd.Checkin = n
	return commit(ctx, txn.Op[Checkin]{
		Event: ref, Command: txn.Fixed(cmd),
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (Checkin, error) { return localCheckin(ctx, ref, n) },
	})
}

// CheckinByID returns a check-in. Errors: ErrUnknownCheckin, read errors.
func (eng *Engine) CheckinByID(ctx context.Context, checkinID string) (Checkin, error) {
	return read(ctx, instanceOf(eng), tickets.CheckinID(checkinID, new(uint32)), checkinOf)
}

// localCheckin reads check-in n from this node's replica.
func localCheckin(ctx context.Context, ref *catalog.Event, n uint32) (Checkin, error) {
	return txn.Get(ctx, ref, func(v txn.View) (Checkin, error) { return checkinOf(v, n) })
}

// checkinOf converts the record of check-in n. The ticket's earlier scans show whether it is a re-entry, or an exit without an
// entry.
func checkinOf(v txn.View, n uint32) (out Checkin, err error) {
	c, known := v.Office.Checkin(v.No, n)
	if !known {
		return out, ErrUnknownCheckin
	}
	out = Checkin{
		CheckinID: v.Ciphers.Checkin(v.Group, v.No, n, c.Ticket.Booking, c.At), BookingID: v.BookingID(c.Ticket.Booking),
		Door: c.Door, CheckedInAt: unixMilli(c.At), UndoneAt: localtime.Optional(c.Undone),
	}
	before := v.Office.ScansOf(c.Ticket).Before(c.Scan(n))
	_, came := before.Arrival()
	out.Exit = c.Kind == boxoffice.ScanExit
	out.Reentry = !out.Exit && came
	out.NotInside = out.Exit && !before.Inside()
	out.Ticket, err = ticketWithCode(v, c.Ticket)
	return out, err
}

// CheckinCounts counts an event's check-ins.
type CheckinCounts struct {
	EventID   string       `json:"event_id"`
	Tickets   int          `json:"tickets"`    // the tickets that are valid now
	CheckedIn int          `json:"checked_in"` // including tickets that have left, or were cancelled since
	Inside    int          `json:"inside"`     // the tickets in CheckedIn that have not left
	Doors     []DoorCounts `json:"doors"`      // by name
}

// DoorCounts counts the tickets that first came in at one door.
type DoorCounts struct {
	Door      string `json:"door"`
	CheckedIn int    `json:"checked_in"`
}

// Checkins counts an event's check-ins. Errors: ErrUnknownEvent, read errors.
func (eng *Engine) Checkins(ctx context.Context, eventID string) (CheckinCounts, error) {
	return read(ctx, instanceOf(eng), catalog.EventID(eventID), func(v txn.View, _ uint32) (CheckinCounts, error) {
		ev := v.Inventory()
		counts := CheckinCounts{EventID: v.ID, Tickets: int(ev.Counts().Booked), Inside: v.Office.Inside(v.No), Doors: []DoorCounts{}}
		for i := range ev.Areas() {
			counts.Tickets += int(ev.Area(i).Booked)
		}
		for door, n := range v.Office.Doors(v.No) {
			counts.CheckedIn += int(n)
			counts.Doors = append(counts.Doors, DoorCounts{door, int(n)})
		}
		slices.SortFunc(counts.Doors, func(a, b DoorCounts) int { return strings.Compare(a.Door, b.Door) })
		return counts, nil
	})
}

// GuestQuery selects a page of an event's door list.
type GuestQuery struct {
	EventID  string
	Sections []string // names of sections and areas, or lists of them with commas; empty: all
	After    string   // GuestPage.Next of the previous page
	Limit    int      // 1…1000; 0 means 100
}

// Guest is a valid ticket in the door list.
type Guest struct {
	Ticket
	BookingID      string `json:"booking_id"`
	BookingCode    string `json:"booking_code,omitempty"` // as in Booking.Code
	HolderID       string `json:"holder_id"`
	OrderReference string `json:"order_reference,omitempty"` // as in OrderDetails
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
// cancelled event has none. Errors: ErrUnknownEvent, ErrUnknownSection, *InvalidError, read errors.
func (eng *Engine) Guests(ctx context.Context, q GuestQuery) (GuestPage, error) {
	e := instanceOf(eng)
	invalid := input.PageLimit(&q.Limit)
	if err := e.check(ctx); err != nil {
		return GuestPage{}, err
	}

	// Read a page of tickets from this event, and note the bookings that also cover other events.
	ctx = replicas.OneRead(ctx)
	multiEvent := make(map[string]records.Ref) // by booking id
	page, err := read(ctx, e, tickets.EventToList(q.EventID, q.After), func(v txn.View, _ uint32) (GuestPage, error) {
		found, next, err := e.doorLists.List(v, q.Sections, q.After, q.Limit)
		page := GuestPage{Items: make([]Guest, len(found)), Next: next}
		passes := make(map[uint32][]DoorPass) // by booking
		for i := 0; i < len(found) && err == nil; i++ {
			t := &found[i]
			if passes[t.Booking] == nil {
				passes[t.Booking], err = doorPasses(v, t.Booking)
			}
			if v.Inventory().Booking(t.Booking).Bundle != 0 {
				multiEvent[v.BookingID(t.Booking)] = records.Ref{Event: v.Event, Number: t.Booking}
			}
			ticket := boxoffice.TicketRef{Event: v.No, Booking: t.Booking, Code: t.Key}
			in, _ := v.Office.CheckinOf(ticket)
			page.Items[i] = Guest{
				Ticket: ticketAtDoor(v, t.Booking, &t.Ticket), BookingID: v.BookingID(t.Booking), BookingCode: v.BookingCode(t.Booking), Door: in.Door,
				HolderID: string(v.Inventory().BookingHolder(t.Booking)), OrderReference: tickets.OrderOf(v, t.Booking).Reference,
			}

			// Add the exit, if that was the last scan, and the pass that stands for the ticket.
			if last, _ := v.Office.ScansOf(ticket).Last(); last.Kind == boxoffice.ScanExit {
				page.Items[i].LeftAt = new(unixMilli(last.At))
			}
			if at := slices.IndexFunc(passes[t.Booking], func(p DoorPass) bool { return p.TicketID == page.Items[i].TicketID }); at >= 0 {
				page.Items[i].PassHash = passes[t.Booking][at].PassHash
			}
		}
		return page, err
	}, invalid)

	// For each multi-event booking, drop its tickets if it was cancelled through another event, and show the whole booking's code.
	for id, b := range multiEvent {
		if cancelled, err := records.CancelledElsewhere(ctx, b); err != nil {
			return GuestPage{}, err
		} else if cancelled {
			page.Items = slices.DeleteFunc(page.Items, func(g Guest) bool { return g.BookingID == id })
		}
		code, err := records.Code(ctx, b)
		if err != nil {
			return GuestPage{}, err
		}
		for i := range page.Items {
			if page.Items[i].BookingID == id {
				page.Items[i].BookingCode = code
			}
		}
	}
	return page, err
}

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
	// SoldAfter is on the last page. The ids of tickets that are sold later sort after it, and all others before.
	SoldAfter string `json:"sold_after,omitempty"`
	Cancelled bool   `json:"cancelled,omitempty"` // the event is cancelled, so no ticket admits
	// SectionNames and AreaNames come with Reset. They map Ticket.Section and Ticket.AreaID to the names that buyers see.
	SectionNames map[string]string `json:"section_names,omitempty"`
	AreaNames    map[string]string `json:"area_names,omitempty"`
	// Lost comes with Reset. A ticket with a valid signature and an id in one of these ranges was sold, but a restore has lost the sale.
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
	Passes      []DoorPass   `json:"passes,omitempty"` // of a package
}

// DoorTicket is a valid ticket with its newest scan.
type DoorTicket struct {
	Ticket
	LastScan *DoorScan `json:"last_scan,omitempty"` // nil: the ticket has not been scanned
}

// DoorScan is an entry or an exit.
type DoorScan struct {
	At   time.Time `json:"at"`
	Door string    `json:"door,omitempty"`
	Exit bool      `json:"exit,omitempty"`
}

// DoorList lists an event's bookings with their valid tickets, and then those that have changed, so that a scanner keeps its
// copy current without downloading it again. Errors: ErrUnknownEvent, *InvalidError, read errors.
func (eng *Engine) DoorList(ctx context.Context, q DoorListQuery) (DoorList, error) {
	e := instanceOf(eng)
	invalid := input.PageLimit(&q.Limit)
	if q.Name != "" && q.After != "" {
		invalid = input.Invalid("after", "cannot be used with name")
	}
	if err := e.check(ctx); err != nil {
		return DoorList{}, err
	}

	// Read a page of bookings from this event, and note those that also cover other events.
	ctx = replicas.OneRead(ctx)
	multiEvent := make(map[int]records.Ref) // by index in the page
	list, err := read(ctx, e, tickets.EventToList(q.EventID, q.After), func(v txn.View, _ uint32) (list DoorList, err error) {
		list.Items = []DoorBooking{}
		list.Cancelled = v.Office.IsCancelled(v.No)

		// add appends a booking to the page, and reports whether there is room for more.
		ticketsLeft := q.Limit
		add := func(booking uint32) bool {
			if v.Inventory().Booking(booking).Bundle != 0 {
				multiEvent[len(list.Items)] = records.Ref{Event: v.Event, Number: booking}
			}
			var b DoorBooking
			b, err = doorBooking(v, booking)
			list.Items = append(list.Items, b)
			ticketsLeft -= max(len(b.Tickets), 1)
			return ticketsLeft > 0 && err == nil
		}

		// A search by name is one page without a cursor.
		if q.Name != "" {
			tickets.Named(v, q.Name, add)
			return list, err
		}

		// Otherwise continue from the cursor with the bookings that have changed since.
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
	}, invalid)
	if err != nil {
		return DoorList{}, err
	}

	// Complete each multi-event booking with what only its other events may know: its cancellation, its code and its buyer's name.
	for i, b := range multiEvent {
		if cancelled, err := records.CancelledElsewhere(ctx, b); err != nil {
			return DoorList{}, err
		} else if cancelled {
			list.Items[i].Tickets = []DoorTicket{}
		}
		item := &list.Items[i]
		item.BookingCode, err = records.Code(ctx, b)
		if err == nil && len(item.Tickets) > 0 {
			item.BuyerName, err = records.BuyerName(ctx, b)
		}
		if err != nil {
			return DoorList{}, err
		}
	}
	return list, nil
}

// doorBooking describes a booking for a scanner. It has no tickets if it or its event is cancelled.
func doorBooking(v txn.View, booking uint32) (DoorBooking, error) {
	passes, err := doorPasses(v, booking)
	b := DoorBooking{BookingID: v.BookingID(booking), BookingCode: v.BookingCode(booking), Tickets: []DoorTicket{}, Passes: passes}
	if err != nil || v.Inventory().Booking(booking).State != inventory.BookingBooked || v.Office.IsCancelled(v.No) {
		return b, err
	}
	b.BuyerName = v.Office.Order(v.No, booking).BuyerName
	all, err := billing.Tickets(v, booking)
	for _, t := range all.List.Valid() {
		listed := DoorTicket{Ticket: ticketAtDoor(v, booking, &t)}
		if last, ok := v.Office.ScansOf(boxoffice.TicketRef{Event: v.No, Booking: booking, Code: t.Key}).Last(); ok {
			listed.LastScan = &DoorScan{At: unixMilli(last.At), Door: last.Door, Exit: last.Kind == boxoffice.ScanExit}
		}
		b.Tickets = append(b.Tickets, listed)
	}
	return b, err
}
