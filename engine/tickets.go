package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/ticketcode"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Ticket admits to one seat of a booking, or to one place in an area. Shops print it.
type Ticket struct {
	TicketID string `json:"ticket_id"` // cannot be guessed, not even from another ticket of the booking
	EventID  string `json:"event_id"`
	SeatID   string `json:"seat_id,omitempty"` // empty for a place in an area
	AreaID   string `json:"area_id,omitempty"` // empty for a seat
	Section  string `json:"section,omitempty"` // this and the next three are as in the chart
	Row      string `json:"row,omitempty"`
	Number   string `json:"number,omitempty"`
	Category string `json:"category,omitempty"`
	// TicketType is that of the claim, such as child; empty: none.
	TicketType string `json:"ticket_type,omitempty"`
	Name       string `json:"name,omitempty"` // of who will use the seat, from OrderDetails.Names
	// Price is what was paid for the ticket, with its fees and less its share of a discount. It is nil if the event has no prices,
	// if the booking was imported, and at the door.
	Price *Money `json:"price,omitempty"`

	CheckedInAt *time.Time `json:"checked_in_at,omitempty"` // nil: nobody has come in with it
}

// SignedTicket is a ticket with the text of its code.
type SignedTicket struct {
	Ticket
	// Signed is the text for the ticket's code (QR): a JWT that scanners can check with the event's TicketKeys, also without a
	// network.
	Signed string `json:"ticket"`
}

// TicketKey is a public key that checks signed tickets: a JWK of RFC 7517 and RFC 8037.
type TicketKey struct {
	KeyType   string `json:"kty"` // OKP
	Curve     string `json:"crv"` // Ed25519
	X         string `json:"x"`   // the key in base64url
	KeyID     string `json:"kid"` // as in the header of the tickets that it checks
	Algorithm string `json:"alg"` // EdDSA
	Use       string `json:"use"` // sig
}

// ticketsOf returns the tickets of one event's booking, without their names.
func (e *Engine) ticketsOf(ctx context.Context, ref *eventRef, booking uint32) (tickets []Ticket, err error) {
	err = e.readPrice(ctx, ref, func(ref *eventRef, o *boxoffice.Office) error {
		tickets, err = ref.tickets(o, booking)
		return err
	})
	return tickets, err
}

func (ref *eventRef) tickets(o *boxoffice.Office, booking uint32) ([]Ticket, error) {
	places, err := ref.paidPlaces(o, booking)
	if err != nil {
		return nil, err
	}
	b := o.Seats().Event(ref.no).Booking(booking)
	list, err := ref.pricesAt(b.Hold)
	if err != nil {
		return nil, err
	}
	tickets := make([]Ticket, len(places))
	for i, p := range places {
		tickets[i] = ref.ticket(o, boxoffice.TicketRef{Event: ref.no, Booking: booking, Code: p.Seat})
		if tickets[i].TicketType = p.Type; list.currency != "" && b.Money != inventory.MoneyElsewhere {
			tickets[i].Price = &Money{Amount: p.Amount, Currency: list.currency}
		}
	}
	return tickets, nil
}

// ticket returns a ticket without its type, name and price.
func (ref *eventRef) ticket(o *boxoffice.Office, t boxoffice.TicketRef) Ticket {
	out := Ticket{TicketID: ref.ciphers.Ticket(ref.group, ref.no, t.Booking, t.Code), EventID: ref.id}
	if no, _, inArea := inventory.SplitCode(t.Code); inArea {
		a := &ref.chart.Areas()[no]
		out.AreaID, out.Category = a.AreaID, a.Category
	} else {
		s := ref.chart.Seat(t.Code)
		out.SeatID, out.Section, out.Row, out.Number, out.Category = s.SeatID, ref.chart.Section(t.Code), ref.chart.Row(t.Code), s.Number, s.Category
	}
	if c, in := o.CheckinOf(t); in {
		at := unixMilli(c.At)
		out.CheckedInAt = &at
	}
	return out
}

// ticketAtDoor returns a ticket with what the staff at a door checks: its type and its name.
func (ref *eventRef) ticketAtDoor(o *boxoffice.Office, t boxoffice.TicketRef) (Ticket, error) {
	places, err := ref.paidPlaces(o, t.Booking)
	if err != nil {
		return Ticket{}, err
	}
	return ref.ticketAmong(o, t, places), nil
}

// ticketAmong is ticketAtDoor for a caller that has the places of the ticket's booking.
func (ref *eventRef) ticketAmong(o *boxoffice.Office, t boxoffice.TicketRef, places []boxoffice.Place) Ticket {
	out := ref.ticket(o, t)
	if i := slices.IndexFunc(places, func(p boxoffice.Place) bool { return p.Seat == t.Code }); i >= 0 {
		out.TicketType = places[i].Type
	}
	out.Name = o.NameOn(t)
	return out
}

// ticketKey returns the key that signs an event's tickets.
func (e *Engine) ticketKey(ctx context.Context, eventID string) (ticketcode.Key, error) {
	secret, known, err := e.access.EventSecret(ctx, eventID, "ticket signature")
	if err == nil && !known {
		err = fmt.Errorf("%w: %s", ErrUnknownEvent, eventID)
	}
	return ticketcode.New(secret), err
}

// TicketKeys returns the public keys that check an event's signed tickets. They never change. Errors: ErrUnknownEvent, those
// of reads.
func (e *Engine) TicketKeys(ctx context.Context, eventID string) ([]TicketKey, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return nil, err
	}
	key, err := e.ticketKey(ctx, ref.id)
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

func (e *Engine) sign(ctx context.Context, tickets []Ticket) ([]SignedTicket, error) {
	out := make([]SignedTicket, len(tickets))
	var key ticketcode.Key
	for i, t := range tickets {
		if i == 0 || t.EventID != tickets[i-1].EventID {
			var err error
			if key, err = e.ticketKey(ctx, t.EventID); err != nil {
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
// ErrEventCancelled, those of reads.
func (e *Engine) TicketByText(ctx context.Context, text string) (SignedTicket, error) {
	if err := e.check(ctx); err != nil {
		return SignedTicket{}, err
	}
	ref, t, err := e.readTicket(ctx, text)
	if err != nil {
		return SignedTicket{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return SignedTicket{}, err
	}
	var found Ticket
	if err := e.readPrice(ctx, ref, func(ref *eventRef, o *boxoffice.Office) (err error) {
		if err = o.RefuseTicket(t); err == nil {
			found, err = ref.ticketAtDoor(o, t)
		}
		return err
	}); err != nil {
		return SignedTicket{}, err
	}
	signed, err := e.sign(ctx, []Ticket{found})
	if err != nil {
		return SignedTicket{}, err
	}
	return signed[0], nil
}

// readTicket finds the event of a signed ticket or a ticket's id, and checks that Usher made it.
func (e *Engine) readTicket(ctx context.Context, text string) (*eventRef, boxoffice.TicketRef, error) {
	none := boxoffice.TicketRef{}
	text = strings.TrimSpace(text) // scanners end a text as a keyboard does
	if text == "" {
		return nil, none, missing("ticket", ErrTicketInvalid)
	}
	signed, id := strings.Contains(text, "."), strings.ToLower(text) // people type ids in capitals
	if signed {
		var err error
		if id, err = ticketcode.TicketID(text); err != nil {
			return nil, none, ErrTicketInvalid
		}
	}
	raw, ok := publicid.ParseTicket(id)
	if !ok {
		return nil, none, ErrTicketInvalid
	}
	ref, err := e.catalogue.eventByNumber(ctx, raw.Group, raw.Event)
	if errors.Is(err, ErrUnknownEvent) || err == nil && !raw.MadeWith(&ref.ciphers) {
		return nil, none, ErrTicketInvalid
	}
	if err != nil {
		return nil, none, err
	}
	if signed {
		key, err := e.ticketKey(ctx, ref.id)
		if err != nil {
			return nil, none, err
		}
		if key.Check(text) != nil {
			return nil, none, ErrTicketInvalid
		}
	}
	return ref, boxoffice.TicketRef{Event: ref.no, Booking: raw.Booking, Code: raw.Code}, nil
}
