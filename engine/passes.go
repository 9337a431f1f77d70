package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file issues season passes and checks them in. A booking of a package or a span has a ticket for each place on each night,
// and a pass is one code for all the tickets of one place. A pass is not stored: it is derived from the booking, the place's
// position among the booking's tickets, and an issue number that grows when the booking is reissued.
//
// A package is a named set of events of a series, and a span is a range of consecutive ones; each event is a night. A place is a
// seat, or room for one person in a standing area. The booking has one record, its part, in each night.

// Pass is a season pass: one code for a place on all nights of a package. [Engine.CheckIn] takes it for that night's ticket.
type Pass struct {
	PassID string `json:"pass_id"` // unguessable
	// Signed is the text for the pass's QR code. It changes only when the whole booking is reissued.
	Signed    string   `json:"ticket"`
	Package   string   `json:"package"`    // its name; empty for a span
	EventIDs  []string `json:"event_ids"`  // the nights that the pass admits to
	TicketIDs []string `json:"ticket_ids"` // its tickets on these nights

	// The following fields describe the place, as in SignedTicket. The place can differ between nights, for example after an exchange.
	// The pass then shows the place that its holder has on most of the nights that are still to come.
	SeatID      string `json:"seat_id,omitempty"`
	AreaID      string `json:"area_id,omitempty"`
	Section     string `json:"section,omitempty"`
	Row         string `json:"row,omitempty"`
	Number      string `json:"number,omitempty"`
	Category    string `json:"category,omitempty"`
	TicketType  string `json:"ticket_type,omitempty"`
	Name        string `json:"name,omitempty"`
	BookingCode string `json:"booking_code,omitempty"`
}

// PassError says why a season pass does not admit to one of its nights.
type PassError struct {
	// Reason says what has become of the night's ticket: "listed" (for resale), "resold", "exchanged", "cancelled" or "reissued".
	// Reason is "replaced" if the booking has newer passes than this one.
	Reason string
}

var passRefusals = map[string]string{
	tickets.PassListed:    "its ticket for this event is listed for resale",
	tickets.PassResold:    "its ticket for this event was resold",
	tickets.PassExchanged: "its ticket for this event was exchanged for another date",
	tickets.PassCancelled: "its ticket for this event was cancelled",
	tickets.PassReissued:  "its ticket for this event was reissued with a code of its own",
	tickets.PassReplaced:  "a newer pass has replaced it",
}

func (e *PassError) Error() string {
	return "usher: the pass does not admit: " + passRefusals[e.Reason]
}

// Is makes errors.Is(err, ErrTicketEnded) true.
func (e *PassError) Is(target error) bool { return target == ErrTicketEnded }

// PassID returns the id in the scanned or typed text of a season pass, without verifying it. ok is false for any other text.
func PassID(text string) (id string, ok bool) { return tickets.PassID(text) }

// PassHash returns the first 16 bytes of the SHA-256 of a pass's id, in hex. A door list, which a scanner downloads for one night,
// has this hash instead of the id, because whoever read the id there could use it to enter on other nights.
func PassHash(passID string) string { return tickets.PassHash(passID) }

// DoorPass tells an offline scanner what a season pass stands for.
type DoorPass struct {
	PassHash string `json:"pass_hash"`           // see the function PassHash
	TicketID string `json:"ticket_id,omitempty"` // empty: the pass does not admit
	Reason   string `json:"reason,omitempty"`    // why not, as in PassError
}

// Passes returns the season passes of a booking that admit to some night; none unless it is of a package or a span. Errors: as
// BookingByID.
func (eng *Engine) Passes(ctx context.Context, bookingID string) ([]Pass, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return nil, err
	}
	return e.passes(ctx, ref, n, func(boxoffice.Pass) bool { return true })
}

// PassByText returns the season pass that a signed text or an id names. Errors: ErrTicketInvalid, ErrTicketEnded if it admits to
// no night, read errors.
func (eng *Engine) PassByText(ctx context.Context, text string) (found Pass, _ error) {
	e := instanceOf(eng)
	var pass boxoffice.TicketRef
	ref, n, err := e.find(ctx, e.pass(text, &pass))
	if err != nil {
		return found, err
	}

	// If this replica finds no such pass, Confirm catches up with the leader and looks again.
	err = txn.Confirm(ctx, ref, func(ref *catalog.Event) error {
		all, err := e.passes(ctx, ref, n, func(p boxoffice.Pass) bool { return p.Code() == pass.Code })
		if len(all) == 0 {
			return cmp.Or(err, ErrTicketEnded)
		}
		found = all[0]
		return nil
	})
	return found, err
}

// pass returns the catalog.Target with which e.find locates the booking of a scanned or typed pass. When the target is resolved,
// it also stores the pass's event, booking and code in *t.
func (e *instance) pass(text string, t *boxoffice.TicketRef) catalog.Target {
	return func(ctx context.Context, c *catalog.Catalog) (ref *catalog.Event, _ uint32, err error) {
		ref, *t, err = tickets.FindPass(ctx, c, e.access, text)
		if err == nil {
			ref.Preload()
		}
		return ref, t.Booking, err
	}
}

// passTicket is a pass's ticket on one night.
type passTicket struct {
	Ticket
	event *catalog.Event
	// weight is the ticket's vote in the choice of the place that the pass shows, in case the place differs between nights.
	weight int
}

// passes returns the signed passes of a booking that admit to some night, and for which wanted is true. first is the booking's
// first event. There are none unless the booking is of a package or a span.
func (e *instance) passes(ctx context.Context, first *catalog.Event, booking uint32, wanted func(boxoffice.Pass) bool) (all []Pass, _ error) {
	soldAs, err := tickets.PackageOf(ctx, first, booking)
	if soldAs == nil {
		return nil, err
	}

	// Collect, for each position, the tickets that a pass still stands for. t.Reissue is a ticket's issue number. IsPassIssue is
	// false for a ticket that was reissued alone, and so has a code of its own.
	byPosition := make(map[int][]passTicket)
	var issue uint32 // the newest issue number; nights that are long over may still have an earlier one
	if err := records.EachPart(ctx, records.Ref{Event: first, Number: booking}, func(v txn.View, n uint32) error {
		night, err := tickets.NightOf(v, n)
		issue = max(issue, night.Issue())
		for position, t := range night.Tickets {
			pass := boxoffice.Pass{Position: position, Issue: t.Reissue}
			admitsByPass := boxoffice.IsPassIssue(pass.Issue) && night.Refusal(pass) == ""
			if admitsByPass {
				ticket := passTicket{Ticket: ticketAtDoor(v, n, t), event: v.Event, weight: passWeight(v, t)}
				byPosition[position] = append(byPosition[position], ticket)
			}
		}
		return err
	}); err != nil {
		return nil, err
	}

	// Build and sign one pass for each position.
	key, err := tickets.Key(ctx, e.access, first.ID)
	if err != nil {
		return nil, err
	}
	for _, position := range slices.Sorted(maps.Keys(byPosition)) {
		pass := boxoffice.Pass{Position: position, Issue: issue}
		if !wanted(pass) {
			continue
		}
		if soldAs.IsSpan() { // a stay may have gained earlier nights
			slices.SortFunc(byPosition[position], func(a, b passTicket) int { return catalog.InOrder(a.event, b.event) })
		}
		signed := passFor(byPosition[position])
		signed.PassID = first.Ciphers.Pass(first.Group, first.No, booking, pass.Code())
		signed.Package = soldAs.Name
		signed.BookingCode = first.BookingCode(booking)
		signed.Signed, err = key.Sign(tickets.Payload{TicketID: signed.PassID, EventID: tickets.PassAudience})
		if err != nil {
			return nil, err
		}
		all = append(all, signed)
	}
	return all, nil
}

// passWeight returns passTicket.weight for a ticket of the night in v. A night that is still on sale weighs most. Having the place
// that was originally sold only breaks a tie.
func passWeight(v txn.View, t *boxoffice.Ticket) (weight int) {
	if t.Seat == boxoffice.TicketPlace(t.Key) {
		weight++
	}
	if !v.Inventory().SaleOver(v.Now) {
		weight += MaxItems
	}
	return weight
}

// passFor returns a pass that lists the given tickets, and shows the place whose tickets weigh most together.
func passFor(nights []passTicket) (pass Pass) {
	weights := make(map[[3]string]int)
	bestWeight := 0
	for _, ticket := range nights {
		pass.EventIDs = append(pass.EventIDs, ticket.EventID)
		pass.TicketIDs = append(pass.TicketIDs, ticket.TicketID)
		pass.Name = cmp.Or(pass.Name, ticket.Name)
		place := [...]string{ticket.SeatID, ticket.AreaID, ticket.TicketType}
		weights[place] += ticket.weight
		if weights[place] >= bestWeight {
			bestWeight = weights[place]
			pass.SeatID = ticket.SeatID
			pass.AreaID = ticket.AreaID
			pass.Section = ticket.Section
			pass.Row = ticket.Row
			pass.Number = ticket.Number
			pass.Category = ticket.Category
			pass.TicketType = ticket.TicketType
		}
	}
	return pass
}

// checkInPass finds the ticket that a season pass stands for on the night of the scan, and checks it in. cmd has its door, but no
// ticket yet.
func (e *instance) checkInPass(ctx context.Context, r *CheckinRequest, cmd *boxoffice.CheckIn) (Checkin, error) {
	var pass boxoffice.TicketRef
	first, _, err := e.find(ctx, e.pass(r.Ticket, &pass), checkDoor(cmd.Door))
	if err != nil {
		return Checkin{}, err
	}

	// Find the night that the scan is for.
	night, err := tickets.NightAt(ctx, first, pass, r.EventID, e.timeOfScan(r))
	if err != nil {
		return Checkin{}, err
	}

	// Find the pass's ticket on that night. resolve puts the ticket into cmd, and sets refusal if the pass does not admit.
	var refusal string
	resolve := func(v txn.View) (err error) {
		cmd.Ticket, refusal, err = tickets.ResolvePass(v, pass)
		return err
	}
	if err := txn.Read(ctx, night, resolve); err != nil {
		return Checkin{}, err
	}

	// Check the ticket in. Moving a booking to other seats gives its tickets new codes, and this replica may still have had the old
	// code. So if the ticket has ended, look it up again in the leader's current state, and retry.
	for range txn.MaxTries {
		in, err := e.checkIn(ctx, night, r, cmd)
		if !errors.Is(err, ErrTicketEnded) {
			return in, err
		}
		if err := txn.Read(WithConsistency(ctx, Linearizable), night, resolve); err != nil {
			return Checkin{}, err
		}
		if refusal != "" {
			return Checkin{}, &PassError{refusal}
		}
	}
	return Checkin{}, ErrTicketEnded
}

// doorPasses lists a booking's passes for the event in v, each with its ticket or with the reason why it does not admit.
func doorPasses(v txn.View, booking uint32) (all []DoorPass, _ error) {
	night, err := tickets.NightOf(v, booking)
	for id, p := range night.Passes {
		listed := DoorPass{PassHash: PassHash(id), Reason: night.Refusal(p)}
		if listed.Reason == "" {
			listed.TicketID = v.Ciphers.Ticket(v.Group, v.No, booking, night.Ticket(p).Code)
		}
		all = append(all, listed)
	}
	return all, err
}
