// Package tickets finds the ticket that a scanned or typed text names, and lists an event's valid tickets for the door.
// Package ticketcode has the signed format.
package tickets

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/ticketcode"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/engine/keyboard"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// ErrInvalid means that a text is neither a signed ticket nor a ticket's id, or that this cluster did not issue it.
var ErrInvalid = errors.New("usher: this ticket was not issued by this server")

// Key returns the key that signs an event's tickets.
func Key(ctx context.Context, secrets *access.Access, eventID string) (ticketcode.Key, error) {
	secret, known, err := secrets.EventSecret(ctx, eventID, "ticket signature")
	if err == nil && !known {
		err = fmt.Errorf("%w: %s", shard.ErrUnknownEvent, eventID)
	}
	return ticketcode.New(secret), err
}

// Find verifies a signed ticket or a ticket's id, and returns the ticket with its event. The ticket may have ended.
func Find(ctx context.Context, c *catalog.Catalog, secrets *access.Access, text string) (ref *catalog.Event, t boxoffice.TicketRef, err error) {
	text, fault := keyboard.Recover(strings.TrimSpace(text)) // scanners end a text as a keyboard does
	defer func() {
		if fault != "" && errors.Is(err, ErrInvalid) {
			err = fmt.Errorf("%w, or it was misread: %s", err, fault)
		}
	}()
	if text == "" {
		return nil, t, input.Missing("ticket", ErrInvalid)
	}
	signed, id := strings.Contains(text, "."), strings.ToLower(text) // people type ids in capitals
	if signed {
		if id, err = ticketcode.TicketID(text); err != nil {
			return nil, t, ErrInvalid
		}
	}
	raw, ok := publicid.ParseTicket(id)
	if ref, err = c.Owner(ctx, raw.Group, raw.Event, ok, ErrInvalid); err != nil {
		return nil, t, err
	}
	if !raw.MadeWith(&ref.Ciphers) {
		return nil, t, ErrInvalid
	}
	if signed {
		key, err := Key(ctx, secrets, ref.ID)
		if err != nil {
			return nil, t, err
		}
		if key.Check(text) != nil {
			return nil, t, ErrInvalid
		}
	}
	return ref, boxoffice.TicketRef{Event: ref.No, Booking: raw.Booking, Code: raw.Code}, nil
}

// CheckinID is the catalog.Target for a check-in's id. It writes the number of the ticket's booking to booking.
func CheckinID(text string, booking *uint32) catalog.Target {
	return func(ctx context.Context, c *catalog.Catalog) (*catalog.Event, uint32, error) {
		if text == "" {
			return nil, 0, input.Missing("checkin_id", boxoffice.ErrUnknownCheckin)
		}
		id, ok := publicid.ParseCheckin(strings.TrimSpace(text))
		ref, err := c.Owner(ctx, id.Group, id.Event, ok, boxoffice.ErrUnknownCheckin)
		if err != nil {
			return nil, 0, err
		}
		return ref, id.Number, txn.Read(ctx, ref, func(v txn.View) error {
			in, known := v.Office.Checkin(id.Event, id.Number)
			if !known || !id.Names(&v.Ciphers, in.Ticket.Booking, in.At) {
				return boxoffice.ErrUnknownCheckin
			}
			*booking = in.Ticket.Booking
			return nil
		})
	}
}
