// Package tickets finds the ticket that a scanned or typed text names, and lists an event's valid tickets for the door.
package tickets

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/internal/keyboard"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// ErrInvalid means that a text is not a ticket, or that this cluster did not issue it.
var ErrInvalid = errors.New("usher: this ticket was not issued by this server")

// ErrLost means that a ticket is genuine, but from after the backup that was restored.
var ErrLost = errors.New("usher: this ticket is genuine, but its sale or its last change was lost when the data was restored from a backup")

var ErrForeign = errors.New("usher: the ticket is for a different event")

func Foreign(ref *catalog.Event, advice string) error {
	return &invalid.ForeignTicketError{EventID: ref.ID, Err: fmt.Errorf("%w: %s (%s)%s", ErrForeign, ref.ID, ref.Settings.Title(), advice)}
}

// lostError is an ErrLost that also matches kind, for callers that do not know ErrLost.
type lostError struct{ kind error }

func (lostError) Error() string     { return ErrLost.Error() }
func (e lostError) Unwrap() []error { return []error{ErrLost, e.kind} }

func Key(ctx context.Context, secrets *access.Access, eventID string) (SigningKey, error) {
	secret, known, err := secrets.EventSecret(ctx, eventID, "ticket signature")
	if err == nil && !known {
		err = fmt.Errorf("%w: %s", shard.ErrUnknownEvent, eventID)
	}
	return signingKeyOf(secret), err
}

// Find verifies a signed ticket or a ticket's id. The ticket may have ended.
func Find(ctx context.Context, c *catalog.Catalog, secrets *access.Access, text string) (*catalog.Event, boxoffice.TicketRef, error) {
	return find(ctx, c, secrets, text, publicid.ParseTicket)
}

// FindPass is Find for a pass. It returns the booking's first event and record, with a boxoffice.Pass.Code.
func FindPass(ctx context.Context, c *catalog.Catalog, secrets *access.Access, text string) (*catalog.Event, boxoffice.TicketRef, error) {
	return find(ctx, c, secrets, text, publicid.ParsePass)
}

func find(ctx context.Context, c *catalog.Catalog, secrets *access.Access, text string, parse func(string) (publicid.TicketID, bool)) (event *catalog.Event, none boxoffice.TicketRef, err error) {
	// A scanner types like a keyboard, and a wrong layout garbles the text.
	text, fault := keyboard.Recover(strings.TrimSpace(text)) // scanners append Enter or Tab
	defer func() {
		if fault != "" && errors.Is(err, ErrInvalid) && !errors.Is(err, ErrLost) {
			err = fmt.Errorf("%w, or it was misread: %s", err, fault)
		}
	}()
	if text == "" {
		return nil, none, input.Missing("ticket", ErrInvalid)
	}

	signed := strings.Contains(text, ".")
	id := strings.ToLower(text) // people type ids in capitals
	if signed {
		id, err = signedTicketID(text)
		if err != nil {
			return nil, none, ErrInvalid
		}
	}
	parsed, ok := parse(id)
	event, err = c.Owner(ctx, parsed.Group, parsed.Event, ok, ErrInvalid)
	if err != nil {
		return nil, none, err
	}

	// A restore gives later sales new ciphers. So an id that is not current is forged, or belongs to a sale that a restore has
	// lost. The signature or an earlier cipher tells the two apart.
	current := parsed.MadeWith(&event.Ciphers)
	if signed {
		key, err := Key(ctx, secrets, event.ID)
		if err != nil {
			return nil, none, err
		}
		if key.Check(text) != nil {
			return nil, none, ErrInvalid
		}
	} else if !current && !parsed.MadeEarlier(&event.Ciphers) {
		return nil, none, ErrInvalid
	}
	if !current {
		return nil, none, lostError{ErrInvalid}
	}
	return event, boxoffice.TicketRef{Event: event.No, Booking: parsed.Booking, Code: parsed.Code}, nil
}

// Explain wraps rejection as an ErrLost if a restore has lost the ticket's move or reissue.
func Explain(v txn.View, t boxoffice.TicketRef, rejection error) error {
	if errors.Is(rejection, boxoffice.ErrTicketEnded) && v.Inventory().WasRestored() && v.Office.Tickets(v.No, t.Booking).List.Lacks(t.Code) {
		return lostError{rejection}
	}
	return rejection
}

// CheckinID returns the target for a check-in's id. Resolving it also stores the ticket's booking in *booking.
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
