package boxoffice

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	shardoffice "github.com/usherhq/usher/shard/boxoffice"
)

// Pass is a season pass: one code for a place on all nights of a package. [engine.Engine.CheckIn] takes it for that night's ticket.
type Pass struct {
	PassID string `json:"pass_id"` // unguessable
	// Signed is the text for the pass's QR code. It changes only when the whole booking is reissued.
	Signed    string   `json:"ticket"`
	Package   string   `json:"package"`    // its name; empty for a span
	EventIDs  []string `json:"event_ids"`  // the nights that the pass admits to
	TicketIDs []string `json:"ticket_ids"` // its tickets on these nights

	// The following fields describe the place, as in engine.SignedTicket. If it differs between nights, as after an exchange,
	// they show the place held on most of the remaining nights.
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

// PassID returns the id in the scanned or typed text of a season pass, without verifying it. ok is false for any other text.
func PassID(text string) (id string, ok bool) { return tickets.PassID(text) }

// PassHash returns the first 16 bytes of the SHA-256 of a pass's id, in hex. A door list has the hash, because the id would also
// admit its reader on other nights.
func PassHash(passID string) string { return tickets.PassHash(passID) }

// DoorPass tells an offline scanner what a season pass stands for.
type DoorPass struct {
	PassHash string `json:"pass_hash"`           // see the function PassHash
	TicketID string `json:"ticket_id,omitempty"` // empty: the pass does not admit
	Reason   string `json:"reason,omitempty"`    // why not, as in engine.PassError
}

// Passes returns the season passes of a booking that admit to some night; none unless it is of a package or a span. Errors: as
// [engine.Engine.BookingByID].
func (o *Office) Passes(ctx context.Context, bookingID string) ([]Pass, error) {
	e := instanceOf(o)
	ref, n, err := e.Find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return nil, err
	}
	return e.passes(ctx, ref, n, func(shardoffice.Pass) bool { return true })
}

// PassByText returns the season pass that a signed text or an id names. Errors: engine.ErrTicketInvalid, engine.ErrTicketEnded if it
// admits to no night, read errors.
func (o *Office) PassByText(ctx context.Context, text string) (found Pass, _ error) {
	e := instanceOf(o)
	var pass shardoffice.TicketRef
	ref, n, err := e.Find(ctx, tickets.PassTarget(e.Access, text, &pass))
	if err != nil {
		return found, err
	}

	err = txn.Confirm(ctx, ref, func(ref *catalog.Event) error {
		all, err := e.passes(ctx, ref, n, func(p shardoffice.Pass) bool { return p.Code() == pass.Code })
		if len(all) == 0 {
			return cmp.Or(err, engine.ErrTicketEnded)
		}
		found = all[0]
		return nil
	})
	return found, err
}

func (e *instance) passes(ctx context.Context, first *catalog.Event, booking uint32, wanted func(shardoffice.Pass) bool) (all []Pass, _ error) {
	signed, err := tickets.Passes(ctx, e.Access, first, booking, wanted)
	for _, p := range signed {
		all = append(all, Pass{
			PassID: p.TicketID, Signed: p.Signed, Package: p.Package, EventIDs: p.EventIDs, TicketIDs: p.TicketIDs,
			SeatID: p.SeatID, AreaID: p.AreaID, Section: p.Section, Row: p.Row, Number: p.Number, Category: p.Category,
			TicketType: p.TicketType, Name: p.Name, BookingCode: first.BookingCode(booking),
		})
	}
	return all, err
}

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
