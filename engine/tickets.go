package engine

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/billing"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/ticketcode"
	"github.com/usherhq/usher/engine/internal/tickets"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Ticket admits to one seat of a booking, or to one place in an area. Shops print it.
type Ticket struct {
	TicketID string `json:"ticket_id"` // unguessable, even from another ticket of the booking
	EventID  string `json:"event_id"`
	SeatID   string `json:"seat_id,omitempty"` // empty for a place in an area
	AreaID   string `json:"area_id,omitempty"` // empty for a seat
	Section  string `json:"section,omitempty"` // this and the next three are as in the chart
	Row      string `json:"row,omitempty"`
	Number   string `json:"number,omitempty"`
	Category string `json:"category,omitempty"`
	// TicketType is that of the claim, such as child; empty: none.
	TicketType string `json:"ticket_type,omitempty"`
	Name       string `json:"name,omitempty"` // the attendee's name, from OrderDetails.Names
	// Price is what was paid for the ticket, with its fees and minus its share of a discount. It is nil if the event has
	// no prices, if the booking was imported without any, and at the door.
	Price *Money `json:"price,omitempty"`

	CheckedInAt *time.Time `json:"checked_in_at,omitempty"` // nil: not checked in
}

// SignedTicket is a ticket with the text of its code.
type SignedTicket struct {
	Ticket
	// Signed is the text for the ticket's QR code: a JWT that scanners can verify with the event's TicketKeys, even
	// offline.
	Signed string `json:"ticket"`
}

// TicketKey is a public key that verifies signed tickets: a JWK of RFC 7517 and RFC 8037.
type TicketKey struct {
	KeyType   string `json:"kty"` // OKP
	Curve     string `json:"crv"` // Ed25519
	X         string `json:"x"`   // the key in base64url
	KeyID     string `json:"kid"` // matches the kid in the header of the tickets that it verifies
	Algorithm string `json:"alg"` // EdDSA
	Use       string `json:"use"` // sig
}

// ticketsOf returns the tickets of one event's booking, without their names.
func ticketsOf(v txn.View, booking uint32) ([]Ticket, error) {
	places, err := billing.PaidPlaces(v, booking)
	if err != nil {
		return nil, err
	}
	b := v.Office.Seats().Event(v.No).Booking(booking)
	list, err := v.PricesAt(b.Hold)
	if err != nil {
		return nil, err
	}
	currency := list.Currency
	if b.Money == inventory.MoneyElsewhere {
		if currency = ""; slices.ContainsFunc(places, func(p boxoffice.Place) bool { return p.Amount > 0 }) {
			currency = strings.TrimRight(string(b.Currency[:]), "\x00")
		}
	}
	out := make([]Ticket, len(places))
	for i, p := range places {
		out[i] = ticketOf(v, boxoffice.TicketRef{Event: v.No, Booking: booking, Code: p.Seat})
		if out[i].TicketType = p.Type; currency != "" {
			out[i].Price = &Money{Amount: p.Amount, Currency: currency}
		}
	}
	return out, nil
}

// ticketOf returns a ticket without its type, name and price.
func ticketOf(v txn.View, t boxoffice.TicketRef) Ticket {
	out := Ticket{TicketID: v.Ciphers.Ticket(v.Group, v.No, t.Booking, t.Code), EventID: v.ID}
	if no, _, inArea := inventory.SplitCode(t.Code); inArea {
		a := &v.Chart.Areas()[no]
		out.AreaID, out.Category = a.AreaID, a.Category
	} else {
		s := v.Chart.Seat(t.Code)
		out.SeatID, out.Section, out.Row, out.Number, out.Category = s.SeatID, v.Chart.Section(t.Code), v.Chart.Row(t.Code), s.Number, s.Category
	}
	if c, in := v.Office.CheckinOf(t); in {
		out.CheckedInAt = new(unixMilli(c.At))
	}
	return out
}

// ticketAtDoor returns a ticket with what the staff at a door checks: its type and its name.
func ticketAtDoor(v txn.View, t boxoffice.TicketRef) (Ticket, error) {
	places, err := billing.PaidPlaces(v, t.Booking)
	if err != nil {
		return Ticket{}, err
	}
	return ticketAmong(v, t, places), nil
}

// ticketAmong is ticketAtDoor for a caller that has the places of the ticket's booking.
func ticketAmong(v txn.View, t boxoffice.TicketRef, places []boxoffice.Place) Ticket {
	out := ticketOf(v, t)
	if i, ok := slices.BinarySearchFunc(places, t.Code, func(p boxoffice.Place, code uint32) int { return cmp.Compare(p.Seat, code) }); ok {
		out.TicketType = places[i].Type
	}
	out.Name = v.Office.NameOn(t)
	return out
}

// TicketKeys returns the public keys that verify an event's signed tickets. They never change. Errors: ErrUnknownEvent,
// read errors.
func (e *Engine) TicketKeys(ctx context.Context, eventID string) ([]TicketKey, error) {
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return nil, err
	}
	key, err := tickets.Key(ctx, e.access, ref.ID)
	return []TicketKey{TicketKey(key.JWK())}, err
}

// SignedTickets returns the tickets of a booking, for those seats and places that it has now. Errors: as BookingByID.
func (e *Engine) SignedTickets(ctx context.Context, bookingID string) ([]SignedTicket, error) {
	b, err := e.BookingByID(ctx, bookingID)
	if err != nil {
		return nil, err
	}
	return e.sign(ctx, b.Tickets)
}

func (e *Engine) sign(ctx context.Context, list []Ticket) ([]SignedTicket, error) {
	out := make([]SignedTicket, len(list))
	var key ticketcode.Key
	for i, t := range list {
		if i == 0 || t.EventID != list[i-1].EventID {
			var err error
			if key, err = tickets.Key(ctx, e.access, t.EventID); err != nil {
				return nil, err
			}
		}
		text, err := key.Sign(ticketcode.Said{TicketID: t.TicketID, EventID: t.EventID, SeatID: t.SeatID, AreaID: t.AreaID, Type: t.TicketType})
		if err != nil {
			return nil, err
		}
		out[i] = SignedTicket{t, text}
	}
	return out, nil
}

// TicketByText returns the ticket that a signed text or a ticket's id names. Errors: ErrTicketInvalid, ErrTicketEnded,
// ErrEventCancelled, read errors.
func (e *Engine) TicketByText(ctx context.Context, text string) (SignedTicket, error) {
	var t boxoffice.TicketRef
	var ref *catalog.Event
	found, err := read(ctx, e, e.ticket(text, &t), func(v txn.View, _ uint32) (Ticket, error) {
		ref = v.Event
		if err := v.Office.RefuseTicket(t); err != nil {
			return Ticket{}, err
		}
		return ticketAtDoor(v, t)
	})
	if err == nil {
		err = checkOtherEvents(ctx, ref, t, [16]byte{})
	}
	if err != nil {
		return SignedTicket{}, err
	}
	signed, err := e.sign(ctx, []Ticket{found})
	if err != nil {
		return SignedTicket{}, err
	}
	return signed[0], nil
}

// ticket is the target for a signed ticket or a ticket's id. It writes the ticket to t.
func (e *Engine) ticket(text string, t *boxoffice.TicketRef) catalog.Target {
	return func(ctx context.Context, c *catalog.Catalog) (ref *catalog.Event, _ uint32, err error) {
		ref, *t, err = tickets.Find(ctx, c, e.access, text)
		return ref, t.Booking, err
	}
}
