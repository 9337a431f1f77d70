package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// The log numbers a booking's tickets by a code, from which the public id is derived. A moved or reissued ticket gets a new code,
// but keeps the Key under which its check-in and name are stored.

// SignedTicket is a ticket with the text of its code.
type SignedTicket struct {
	Ticket
	// Signed is the text for the ticket's QR code: a JWT that scanners can verify with the event's TicketKeys, even
	// offline.
	Signed string `json:"ticket"`
	// BookingCode is the Booking.Code, to print beside the QR code.
	BookingCode string `json:"booking_code,omitempty"`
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

// TicketKeys returns the public keys that verify an event's signed tickets. They never change. Errors: ErrUnknownEvent,
// read errors.
func (eng *Engine) TicketKeys(ctx context.Context, eventID string) ([]TicketKey, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err == nil {
		err = ref.Settings.NeedTickets("event_id")
	}
	if err != nil {
		return nil, err
	}
	key, err := tickets.Key(ctx, e.access, ref.ID)
	return []TicketKey{TicketKey(key.JWK())}, err
}

// SignedTickets returns the tickets of a booking, for those seats and places that it has now. Errors: as BookingByID.
func (eng *Engine) SignedTickets(ctx context.Context, bookingID string) ([]SignedTicket, error) {
	b, err := eng.BookingByID(ctx, bookingID)
	if err != nil {
		return nil, err
	}
	return instanceOf(eng).sign(ctx, b.Tickets, b.Code)
}

func (e *instance) sign(ctx context.Context, list []Ticket, bookingCode string) ([]SignedTicket, error) {
	out := make([]SignedTicket, len(list))
	var key tickets.SigningKey
	for i, t := range list {
		if i == 0 || t.EventID != list[i-1].EventID {
			var err error
			key, err = tickets.Key(ctx, e.access, t.EventID)
			if err != nil {
				return nil, err
			}
		}
		text, err := key.Sign(tickets.Payload{TicketID: t.TicketID, EventID: t.EventID, SeatID: t.SeatID, AreaID: t.AreaID, Type: t.TicketType})
		if err != nil {
			return nil, err
		}
		out[i] = SignedTicket{t, text, bookingCode}
	}
	return out, nil
}

// TicketByText returns the ticket that a signed text or a ticket's id names. Errors: ErrTicketInvalid, ErrTicketEnded,
// ErrEventCancelled, read errors.
func (eng *Engine) TicketByText(ctx context.Context, text string) (SignedTicket, error) {
	e := instanceOf(eng)

	var ticketRef boxoffice.TicketRef
	var ref *catalog.Event
	found, err := read(ctx, e, e.ticket(text, &ticketRef), func(v txn.View, _ uint32) (Ticket, error) {
		ref = v.Event
		if err := v.Office.RefuseTicket(ticketRef); err != nil {
			return Ticket{}, tickets.Explain(v, ticketRef, err)
		}
		t, err := tickets.WithCode(v, ticketRef)
		return Ticket(t), err
	})
	if err == nil {
		var noIdempotencyKey [16]byte
		err = checkOtherEvents(ctx, ref, ticketRef, noIdempotencyKey)
	}
	if err != nil {
		return SignedTicket{}, err
	}

	bookingCode, err := records.Code(ctx, records.Ref{Event: ref, Number: ticketRef.Booking})
	if err != nil {
		return SignedTicket{}, err
	}
	signed, err := e.sign(ctx, []Ticket{found}, bookingCode)
	if err != nil {
		return SignedTicket{}, err
	}
	return signed[0], nil
}

// ticket returns a Target for a signed ticket or a ticket's id. Resolving it writes the ticket to t.
func (e *instance) ticket(text string, t *boxoffice.TicketRef) catalog.Target {
	return func(ctx context.Context, c *catalog.Catalog) (ref *catalog.Event, _ uint32, err error) {
		ref, *t, err = tickets.Find(ctx, c, e.access, text)
		return ref, t.Booking, err
	}
}

// addTickets adds the names and, with withTickets, the tickets of money.Nights[index], whose event v shows.
func addTickets(booking *Booking, v txn.View, money *account.Booking, index int, order *boxoffice.Order, withTickets bool) {
	withTickets = withTickets && !v.Settings.IsStock()
	if !withTickets && len(order.Names) == 0 {
		return
	}
	night := &money.Nights[index]
	valid := night.Valid()
	if withTickets {
		booking.Tickets = slices.Grow(booking.Tickets, len(valid))
	}
	for _, paid := range valid {
		ticket := Ticket(tickets.Describe(v, night.Record, &paid.Ticket))
		if night.Currency != "" {
			ticket.Price = &Money{Amount: paid.Amount, Currency: night.Currency}
			ticket.Tax = paid.Tax()
		}
		ticket.Name = order.NameOn(index, paid.Key)
		if ticket.Name != "" {
			if booking.Names == nil {
				booking.Names = make(map[string]string)
			}
			booking.Names[cmp.Or(ticket.SeatID, ticket.TicketID)] = ticket.Name
		}
		if withTickets {
			booking.Tickets = append(booking.Tickets, ticket)
		}
	}
}
