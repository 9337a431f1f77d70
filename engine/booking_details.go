package engine

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// BookingChange updates a booking's order details. Nil and absent fields are unchanged.
type BookingChange struct {
	BookingID      string
	OrderReference *string           // empty: remove it
	Email          *string           // empty: remove it
	BuyerName      *string           `json:",omitempty"` // empty: remove it. The tag keeps idempotency fingerprints stable
	Names          map[string]string // as in OrderDetails, or by ticket_id; an empty name is removed
	NoNames        bool              // remove all existing names first
	Metadata       map[string]any    // a field with the value nil is removed
	NoMetadata     bool              // remove all existing metadata first
	IdempotencyKey string
	IfRevision     string `json:"-"` // as in CancelRequest. The tag keeps it out of the fingerprint
}

// ChangeBooking updates a booking's order details. The feed then shows the booking as changed. Errors:
// ErrUnknownBooking, ErrBookingChanged, *InvalidError, idempotency errors, and consensus errors.
func (eng *Engine) ChangeBooking(ctx context.Context, r BookingChange) (Booking, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return Booking{}, err
	}

	cmd := &boxoffice.ChangeOrder{Event: ref.No, Booking: n}
	change := &cmd.Change
	details := billing.OrderDetails{Names: r.Names, Metadata: r.Metadata}
	change.SetReference = r.OrderReference != nil
	if change.SetReference {
		details.OrderReference = *r.OrderReference
	}
	change.SetEmail = r.Email != nil
	if change.SetEmail {
		details.Email = *r.Email
	}
	change.SetBuyerName = r.BuyerName != nil
	if change.SetBuyerName {
		details.BuyerName = *r.BuyerName
	}
	change.NoNames = r.NoNames
	change.NoFree = r.NoMetadata // Free is the log's name for metadata.

	request, err := json.Marshal(r)
	if err != nil {
		return Booking{}, err
	}

	return commit(ctx, ifRevision(ctx, txn.Op[Booking]{
		Event: ref, Key: idempotencyKey(ctx, "change order", r.IdempotencyKey), Fields: []string{string(request)},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			nameable, err := tickets.Nameable(ctx, ref, n)
			cmd.Key = key
			if err == nil && r.IfRevision != "" {
				cmd.IfStamp, err = stampOf(ctx, ref, n)
			}
			if err == nil {
				change.Order, err = billing.ConvertOrder(ctx, e.catalog, &details, nameable)
			}
			if err == nil {
				err = checkNewEmail(ctx, ref, n, change.Order.Email)
			}
			return cmd, err
		},
		Rejected: func(_ *catalog.Event, res *shard.Result) error {
			if errors.Is(res.Err, inventory.ErrBadRequest) {
				return billing.ErrOrderTooLarge
			}
			return nil
		},
		ReadBack: bookingAfter(ctx, n),
	}, n, r.IfRevision))
}

// checkNewEmail rejects an address to which no mail can be sent, unless the booking already has it: a form sends it back unchanged.
func checkNewEmail(ctx context.Context, ref *catalog.Event, n uint32, email string) error {
	invalid := input.CheckRecipient("email", email)
	if invalid == nil {
		return nil
	}
	return txn.Read(ctx, ref, func(v txn.View) error {
		if v.Office.Order(v.No, n).Email == email {
			return nil
		}
		return invalid
	})
}

func seatsToName(it HoldItem) billing.OrderSeats {
	s := billing.OrderSeats{EventID: it.EventID, SeatIDs: it.SeatIDs}
	if len(it.Areas) > 0 {
		s.Areas = make(map[string]int)
	}
	for _, a := range it.Areas {
		s.Areas[a.AreaID] += a.Quantity
	}
	return s
}

func addOrder(b *Booking, c *catalog.Catalog, order *boxoffice.OrderInfo) {
	b.OrderReference = order.Reference
	b.Email = order.Email
	b.BuyerName = order.BuyerName
	b.Language = order.Language
	if len(order.Terms) > 0 {
		b.AcceptedTerms = slices.Clone(order.Terms)
		b.TermsAcceptedAt = new(unixMilli(order.TermsAt))
	}
	b.Imported = order.Imported
	if order.Imported {
		b.BookedAt = unixMilli(order.BookedAt)
	}

	// The log stores metadata as text.
	for _, field := range order.Free {
		if b.Metadata == nil {
			b.Metadata = make(map[string]any)
		}
		switch {
		case field.Kind == boxoffice.FreeText:
			b.Metadata[field.Key] = field.Value
		case field.Value == "true", field.Value == "false":
			b.Metadata[field.Key] = field.Value == "true"
		case billing.OrderOverflows(field.Value): // Only an earlier release could store a number too large for a float64.
			b.Metadata[field.Key] = field.Value
			c.Logger.Warn("usher: a booking's metadata has a number beyond ±1.8e308, which is shown as a string: change or remove it", "booking", b.BookingID, "key", field.Key)
		default:
			b.Metadata[field.Key] = json.Number(field.Value)
		}
	}
}
