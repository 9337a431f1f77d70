package catalog

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Target resolves the id in a request to an event, and to the number of the hold, booking or other record in it.
type Target func(context.Context, *Catalog) (ref *Event, number uint32, err error)

// EventID is the Target for an event's id. An event that the caller may not see is unknown.
func EventID(id string) Target {
	return func(ctx context.Context, c *Catalog) (*Event, uint32, error) {
		ref, err := c.visibleAtLevel(ctx, id)
		return ref, 0, err
	}
}

// HoldID fails with ErrUnknownHold for a forged or malformed id.
func HoldID(id string) Target {
	return func(ctx context.Context, c *Catalog) (*Event, uint32, error) {
		return c.find(ctx, publicid.Hold, id, inventory.ErrUnknownHold)
	}
}

// BookingID fails with ErrUnknownBooking for a forged or malformed id.
func BookingID(id string) Target {
	return func(ctx context.Context, c *Catalog) (*Event, uint32, error) {
		return c.find(ctx, publicid.Booking, id, inventory.ErrUnknownBooking)
	}
}

func (c *Catalog) find(ctx context.Context, kind publicid.Kind, id string, notFoundErr error) (*Event, uint32, error) {
	if id == "" {
		return nil, 0, input.Missing(kind.Field(), notFoundErr)
	}
	raw, ok := publicid.Parse(kind, id)
	ref, err := c.Owner(ctx, raw.Group, raw.Event, ok, notFoundErr)
	if err == nil && !raw.MadeWith(&ref.Ciphers) {
		return nil, 0, notFoundErr
	}
	return ref, raw.Number, err
}

// Owner returns the event whose group and number are in an id, or notFoundErr. The caller must still verify the id with the
// event's ciphers.
func (c *Catalog) Owner(ctx context.Context, group int, event uint32, parsed bool, notFoundErr error) (*Event, error) {
	if !parsed {
		return nil, notFoundErr
	}
	ref, err := c.ByNumber(ctx, group, event)
	if errors.Is(err, shard.ErrUnknownEvent) {
		return nil, notFoundErr
	}
	if err == nil {
		ref.Preload() // the caller is about to read one of its records
	}
	return ref, err
}
